//! The denials of a call by policies that are not enforced, for the headers of its response. Only development clusters have
//! policies that are not enforced.

use futures::FutureExt as _;
use std::cell::RefCell;

/// Maximum number of denials in one response. Clients limit the size of headers.
const DENIALS_MAX: usize = 8;

tokio::task_local! {
    static DENIALS: RefCell<Vec<String>>;
}

/// Adds a denial, such as `kms:Encrypt` and an ARN, to the response of the call that runs on this task.
pub fn add_soft_denial(denial: String) {
    // A background job runs outside of `collect`. It has no response, so its denials are dropped.
    let _ = DENIALS.try_with(|denials| {
        let mut denials = denials.borrow_mut();
        if denials.len() < DENIALS_MAX && !denials.contains(&denial) {
            denials.push(denial);
        }
    });
}

/// Runs a call. Also returns its denials.
pub(super) fn collect<T>(call: impl Future<Output = T>) -> impl Future<Output = (T, Vec<String>)> {
    // This is not an `async fn`, whose future would be three times the size of `call`.
    DENIALS.scope(RefCell::default(), call.map(|ended| (ended, DENIALS.with(RefCell::take))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn each_call_has_its_own_denials() {
        add_soft_denial("of no call".to_owned());
        let call = |names: &'static [&'static str]| {
            collect(async move {
                for name in names {
                    add_soft_denial((*name).to_owned());
                    tokio::task::yield_now().await;
                }
            })
        };
        let (one, other) = tokio::join!(call(&["a", "b", "a"]), call(&["c"]));
        assert_eq!((one.1, other.1), (vec!["a".to_owned(), "b".to_owned()], vec!["c".to_owned()]));
    }
}
