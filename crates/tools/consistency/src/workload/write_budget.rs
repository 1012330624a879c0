//! Keeps the writes of a run below the account's request rates.

use crate::limits::WRITE_BURST;
use std::time::Duration;
use tokio::time::Instant;

/// A token bucket.
pub(super) struct WriteBudget {
    interval: Duration,
    /// When the bucket is full again.
    full_at: Instant,
}

impl WriteBudget {
    pub(super) fn per_second(writes: u32) -> Self {
        Self { interval: Duration::from_secs(1) / writes, full_at: Instant::now() }
    }

    pub(super) fn has_room(&self) -> bool {
        self.full_at <= Instant::now() + self.interval * (WRITE_BURST - 1)
    }

    pub(super) fn spend(&mut self) {
        self.full_at = self.full_at.max(Instant::now()) + self.interval;
    }
}
