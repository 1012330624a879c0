//! Which errors a retry can cure, and the pauses between retries. They are those of `proto/api/service_config.json`, with full jitter.

use crate::limits::{BACKOFF_MAX, BACKOFF_MIN};
use std::error::Error as _;
use std::time::Duration;
use tonic::{Code, Status};

/// What the error of a stream means for its next attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum FailureKind {
    /// The node asks for a later retry.
    Throttled,
    /// The node or the connection has failed. Another one may work.
    Broken,
    /// A retry gets the same error, such as a denial.
    Rejected,
}

impl FailureKind {
    /// Classifies an error.
    pub fn of(status: &Status) -> Self {
        match status.code() {
            Code::ResourceExhausted if pushback(status).is_some() => Self::Throttled,
            // HTTP/2's ENHANCE_YOUR_CALM. An error that a node has sent as a status has no source.
            Code::ResourceExhausted if status.source().is_some() => Self::Broken,
            // tonic reports a broken connection with any of these.
            Code::Unavailable | Code::Unknown | Code::Internal | Code::Cancelled => Self::Broken,
            _ => Self::Rejected,
        }
    }
}

/// The pauses after consecutive failures. They are random, because all clients of a node fail at the same moment.
pub(crate) struct Backoff {
    ceiling: Duration,
}

impl Backoff {
    pub(crate) fn new() -> Self {
        Self { ceiling: BACKOFF_MIN }
    }

    pub(crate) fn pause_after(&mut self, status: &Status) -> Duration {
        let pause = pushback(status).unwrap_or_default() + random_up_to(self.ceiling);
        self.ceiling = BACKOFF_MAX.min(self.ceiling * 2);
        pause
    }
}

pub(crate) fn random_up_to(ceiling: Duration) -> Duration {
    ceiling * u32::from(random()) / u32::from(u16::MAX)
}

pub(crate) fn random() -> u16 {
    let mut bytes = [0; 2];
    aws_lc_rs::rand::fill(&mut bytes).expect("the system has random numbers");
    u16::from_le_bytes(bytes)
}

/// The pause that the node asks for. `None` for a negative one, which marks an exceeded quota or size.
fn pushback(status: &Status) -> Option<Duration> {
    let millis: u32 = status.metadata().get("grpc-retry-pushback-ms")?.to_str().ok()?.parse().ok()?;
    Some(Duration::from_millis(millis.into()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn exhausted(pushback_millis: i32) -> Status {
        let mut status = Status::resource_exhausted("");
        status.metadata_mut().insert("grpc-retry-pushback-ms", pushback_millis.into());
        status
    }

    #[test]
    fn denials_quotas_and_sizes_are_not_retried() {
        for (status, expected) in [
            (exhausted(250), FailureKind::Throttled),
            (exhausted(-1), FailureKind::Rejected),
            (Status::resource_exhausted("the response is too large"), FailureKind::Rejected),
            (Status::permission_denied(""), FailureKind::Rejected),
            (Status::unavailable(""), FailureKind::Broken),
        ] {
            assert_eq!(FailureKind::of(&status), expected, "{status}");
        }
    }

    #[test]
    fn pauses_are_spread_above_the_pushback() {
        let pushback = Duration::from_millis(250);
        let mut backoff = Backoff::new();
        assert!(backoff.pause_after(&exhausted(250)) <= pushback + BACKOFF_MIN);

        let pauses: BTreeSet<_> = (0..1_000).map(|_| backoff.pause_after(&exhausted(250))).collect();
        assert!(pauses.len() > 500);
        assert!(pauses.iter().all(|pause| (pushback..=pushback + BACKOFF_MAX).contains(pause)));
        assert!(pauses.iter().any(|pause| *pause > BACKOFF_MAX));
    }
}
