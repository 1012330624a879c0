//! Random ids of requests and audit records. Each thread draws the bytes of many at once.

use std::cell::RefCell;
use uuid::Uuid;

const AT_ONCE: usize = 64;

thread_local! {
    static DRAWN: RefCell<Vec<[u8; 16]>> = const { RefCell::new(Vec::new()) };
}

/// A random UUID, version 4. It was drawn in advance, so it is no secret, and by itself not unique enough for a proposal.
pub fn call_uuid() -> Uuid {
    DRAWN.with_borrow_mut(|drawn| {
        if drawn.is_empty() {
            drawn.extend_from_slice(crypto::random_bytes::<{ 16 * AT_ONCE }>().as_chunks().0);
        }
        uuid::Builder::from_random_bytes(drawn.pop().expect("it was filled")).into_uuid()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn no_id_repeats() {
        let ids: BTreeSet<Uuid> = (0..3 * AT_ONCE).map(|_| call_uuid()).collect();
        assert_eq!(ids.len(), 3 * AT_ONCE);
    }
}
