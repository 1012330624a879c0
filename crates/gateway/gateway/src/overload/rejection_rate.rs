//! Limits the rate of rejected calls, per account or, before authentication, per network.
//!
//! Every response is recorded. A full log stops every account, but a rejected call costs its caller nothing. Therefore a
//! rejection beyond the rate waits until the rate allows its record. If too many rejections of a caller already wait, the
//! next one gets neither a record nor a response: its stream is reset, or its connection closed.
//!
//! `docs/decisions/0025-refused-calls-have-a-rate.md` has the reasons.

use crate::overload::network::Network;
use crate::{limits, metrics};
use state_machine::AccountId;
use std::collections::HashMap;
use std::fmt;
use std::sync::{LazyLock, Mutex, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// The caller for which a rejection counts.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) enum RejectedCaller {
    /// The signature was valid.
    Account(AccountId),
    /// The signature was valid, and the call asked for a stream. A fleet that reconnects must not delay the errors of other calls.
    Streams(AccountId),
    /// The signature was invalid or not checked.
    Network(Network),
}

/// The call gets no response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CallDropped;

impl fmt::Display for CallDropped {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("too many refusals of this caller wait to be recorded")
    }
}

impl std::error::Error for CallDropped {
    /// The reason with which HTTP/2 resets the stream. gRPC clients see RESOURCE_EXHAUSTED.
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        static CALM: LazyLock<h2::Error> = LazyLock::new(|| h2::Reason::ENHANCE_YOUR_CALM.into());
        Some(&*CALM)
    }
}

/// Callers with recently rejected calls, each with the time at which its rate allows the next rejection.
#[derive(Debug, Default)]
pub(crate) struct RejectionRate {
    /// A leaky bucket: each rejection adds time to its caller's debt, which is paid off at this instant.
    paid_at: Mutex<HashMap<RejectedCaller, Instant>>,
}

impl RejectionRate {
    /// Returns how long the rejection of a request of this length must wait until it may be recorded. The length matters
    /// because a record contains the request's members.
    ///
    /// # Errors
    /// [`CallDropped`] if it would wait for longer than [`limits::REJECTION_WAIT_MAX`].
    pub fn delay(&self, caller: RejectedCaller, request_bytes: usize) -> Result<Duration, CallDropped> {
        self.delay_at(caller, request_bytes, Instant::now()).inspect_err(|_| metrics::dropped())
    }

    fn delay_at(&self, caller: RejectedCaller, request_bytes: usize, now: Instant) -> Result<Duration, CallDropped> {
        let mut paid_at = self.paid_at.lock().unwrap_or_else(PoisonError::into_inner);
        if paid_at.len() >= limits::REJECTED_CALLERS_MAX {
            paid_at.clear();
        }

        let units = u32::try_from(1 + request_bytes / limits::REJECTION_BYTES).unwrap_or(u32::MAX);
        let debt = paid_at.get(&caller).map_or(Duration::ZERO, |paid_at| paid_at.saturating_duration_since(now));
        // A burst of `REJECTION_BURST` does not wait.
        let wait = debt.saturating_sub(limits::REJECTION_INTERVAL * limits::REJECTION_BURST);
        if wait > limits::REJECTION_WAIT_MAX {
            return Err(CallDropped);
        }

        paid_at.insert(caller, now + debt + limits::REJECTION_INTERVAL * units);
        Ok(wait)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn address(last: u8) -> RejectedCaller {
        RejectedCaller::Network(Network::of([192, 0, 2, last].into()))
    }

    #[test]
    fn rejections_are_rate_limited() {
        let rate = RejectionRate::default();
        let begun = Instant::now();
        let reject = |caller, at| rate.delay_at(caller, 0, begun + at);
        for _ in 0..=limits::REJECTION_BURST {
            assert_eq!(reject(address(1), Duration::ZERO), Ok(Duration::ZERO));
        }
        let waits: Vec<_> = std::iter::from_fn(|| reject(address(1), Duration::ZERO).ok()).collect();
        let evenly =
            (1..).map(|n| limits::REJECTION_INTERVAL * n).take_while(|wait| *wait <= limits::REJECTION_WAIT_MAX);
        assert!(
            waits.into_iter().eq(evenly),
            "one after the other, and none for longer than {:?}",
            limits::REJECTION_WAIT_MAX
        );
        assert_eq!(reject(address(2), Duration::ZERO), Ok(Duration::ZERO), "another address");
        let account = RejectedCaller::Account("111122223333".parse().unwrap());
        assert_eq!(reject(account, Duration::ZERO), Ok(Duration::ZERO), "an account at the same address");
        let rested = limits::REJECTION_WAIT_MAX + limits::REJECTION_INTERVAL;
        assert_eq!(reject(address(1), rested), Ok(Duration::ZERO));
    }

    #[test]
    fn long_requests_count_by_their_length() {
        let rate = RejectionRate::default();
        let now = Instant::now();
        let long = limits::REJECTION_BYTES * usize::try_from(limits::REJECTION_BURST).unwrap();
        assert_eq!(rate.delay_at(address(1), long, now), Ok(Duration::ZERO));
        assert_eq!(rate.delay_at(address(1), 0, now), Ok(limits::REJECTION_INTERVAL));
    }

    #[test]
    fn memory_is_bounded() {
        let rate = RejectionRate::default();
        let now = Instant::now();
        for number in 0..=limits::REJECTED_CALLERS_MAX {
            let account = RejectedCaller::Account(format!("{number:012}").parse().unwrap());
            assert_eq!(rate.delay_at(account, 0, now), Ok(Duration::ZERO));
        }
        assert_eq!(rate.paid_at.lock().unwrap().len(), 1);
    }
}
