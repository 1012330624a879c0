//! How commands that keep running wait. Thousands of them can start, fail and read at the same moment.

use crate::output;
use anyhow::Result;
use client::{CallError, ReferenceError};
use std::time::Duration;

/// Returns 50 to 100% of a pause, so that machines that failed together do not retry together.
pub fn jittered(pause: Duration) -> Duration {
    let [random] = crypto::random_bytes();
    pause / 2 + pause * u32::from(random) / 512
}

/// Runs `read` until it is not throttled. The client pauses between its attempts.
///
/// # Errors
/// Any other error of `read`.
pub async fn retry_while_throttled<T>(read: impl AsyncFn() -> Result<T>) -> Result<T> {
    loop {
        match read().await {
            Err(cause) if is_throttled(&cause) => output::complain(&format!("trying again: {cause:#}")),
            outcome => return outcome,
        }
    }
}

/// True if a call has failed only because of a request rate or the node's load.
pub fn is_throttled(error: &anyhow::Error) -> bool {
    let call_error = match error.downcast_ref::<ReferenceError>() {
        Some(ReferenceError::NoValue { cause, .. }) => Some(cause),
        _ => error.downcast_ref::<CallError>(),
    };
    call_error.is_some_and(|cause| cause.is("Throttling"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn throttling_is_found_in_the_errors_of_exec_and_render() {
        for (code, expected) in [("ThrottlingException", true), ("AccessDeniedException", false)] {
            let cause = CallError::Refused { code: code.to_owned(), message: String::new() };
            let of_reference = ReferenceError::NoValue { reference: String::new(), cause: cause.clone() };
            for error in [anyhow::Error::from(cause), of_reference.into()] {
                assert_eq!(is_throttled(&error.context("db")), expected, "{code}");
            }
        }
    }
}
