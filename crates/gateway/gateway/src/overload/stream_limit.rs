//! Shares the memory for streams of changes among accounts, and lets only a few streams open at once.
//!
//! When a node fails, all its streams arrive at the others together. They wait here, and not in the queues of
//! [`crate::overload::admission`], which stay free for calls.
//!
//! `docs/decisions/0212-memory-limits-streams.md` has the reasons.

use crate::failure::Failure;
use crate::limits;
use fair_share::{Place, Pool};
use operation::{Fault, FaultKind};
use state_machine::AccountId;

const GAUGE: &str = "lockstep_change_streams";

/// The streams of a gateway.
#[derive(Debug)]
pub(crate) struct StreamLimit {
    /// A place for each [`limits::CHANGE_STREAM_BYTES`].
    memory: Pool<AccountId>,
    /// A place for each stream whose first call is running.
    openings: Pool<AccountId>,
}

/// The memory of one stream. Dropping it returns it.
#[derive(Debug)]
pub(crate) struct StreamPermit {
    pub account: AccountId,
    /// Never empty.
    places: Vec<Place<AccountId>>,
}

impl StreamLimit {
    /// Creates the limit. Nothing is open yet.
    pub fn new(bytes_max: usize) -> Self {
        metrics::gauge!(GAUGE).increment(0.0);
        Self {
            memory: Pool::elastic(bytes_max / limits::CHANGE_STREAM_BYTES),
            openings: Pool::elastic(limits::OPENING_STREAMS_MAX),
        }
    }

    /// `None` if the node has no room, and the account has its share of it.
    pub fn acquire(&self, account: &AccountId, request_bytes: usize) -> Option<StreamPermit> {
        let count = 1 + request_bytes / limits::CHANGE_STREAM_REQUEST_BYTES;
        let places = (0..count).map(|_| self.memory.try_acquire(account.clone())).collect::<Option<_>>()?;
        metrics::gauge!(GAUGE).increment(1.0);
        Some(StreamPermit { account: account.clone(), places })
    }

    /// Waits until the account may run the first call of a stream.
    ///
    /// # Errors
    /// Unavailable after [`limits::WAIT_MAX`]. Clients of every release then try again, unlike after throttling.
    pub async fn wait_to_open(&self, account: &AccountId) -> Result<Place<AccountId>, Failure> {
        let place = tokio::time::timeout(limits::WAIT_MAX, self.openings.acquire(account.clone())).await;
        let text = "Too many streams are being opened at this node. Try again.";
        place.map_err(|_| Fault::new(FaultKind::Unavailable, "ServiceUnavailable", text).into())
    }
}

impl StreamPermit {
    /// True if the stream has to end, because another account has claimed its share.
    pub fn is_excess(&self) -> bool {
        self.places[0].is_excess()
    }
}

impl Drop for StreamPermit {
    fn drop(&mut self) {
        metrics::gauge!(GAUGE).decrement(1.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accounts_share_the_memory_and_long_requests_take_more() {
        let limit = StreamLimit::new(16 * limits::CHANGE_STREAM_BYTES);
        let open_all = |account: &str, request_bytes| -> Vec<StreamPermit> {
            std::iter::from_fn(|| limit.acquire(&account.parse().unwrap(), request_bytes)).collect()
        };

        let first = open_all("111122223333", 100);
        let second = open_all("444455556666", limits::CHANGE_STREAM_REQUEST_BYTES);
        assert_eq!((first.len(), second.len()), (16, 4));
        assert!(first[0].is_excess() && !second[0].is_excess());
    }
}
