//! Delays the limit on growth after an upgrade. Accounts that grow pass the alert on their way to the capacity, but those of an earlier release
//! can be above both when they are first counted.

use crate::base::limits::{SHARE_GRACE, SHARE_GRACE_DIVISOR};
use tokio::time::Instant;

/// Only a process that has seen uncounted bytes has a grace period. Otherwise each restart would give a runaway account more room.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Grace {
    #[default]
    Over,
    Uncounted,
    Running {
        ends_at: Instant,
        /// The bytes of all accounts when it began.
        counted: u64,
    },
}

impl Grace {
    /// The state after a measurement. `stored` is `None` until the bytes are counted.
    pub(super) fn next(self, stored: Option<u64>, capacity: u64, now: Instant) -> Self {
        let Some(stored) = stored else { return Self::Uncounted };
        let growth_max = capacity / SHARE_GRACE_DIVISOR;
        match self {
            Self::Uncounted => Self::Running { ends_at: now + SHARE_GRACE, counted: stored },
            Self::Running { ends_at, counted } if now < ends_at && stored <= counted + growth_max => self,
            Self::Running { .. } | Self::Over => Self::Over,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CAPACITY: u64 = 10 * SHARE_GRACE_DIVISOR;

    #[test]
    fn grace_follows_the_count_and_ends_by_time_or_growth() {
        let now = Instant::now();
        assert_eq!(Grace::default().next(Some(500), CAPACITY, now), Grace::Over, "after a restart");

        let running = Grace::default().next(None, CAPACITY, now).next(Some(500), CAPACITY, now);
        assert_ne!(running.next(Some(510), CAPACITY, now + SHARE_GRACE / 2), Grace::Over);
        assert_eq!(running.next(Some(511), CAPACITY, now), Grace::Over);
        assert_eq!(running.next(Some(500), CAPACITY, now + SHARE_GRACE), Grace::Over);
    }
}
