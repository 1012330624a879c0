//! A token bucket that several nodes fill in step, stored as the time at which it will be full again (the generic cell rate
//! algorithm, ITU-T I.371). Times are in nanoseconds. No library is used, because time is an argument here and a bucket can be in debt.

use super::Rate;

const SECOND: u64 = 1_000_000_000;
/// Calls are reported once they are worth this much of the rate. So an account far below its rate causes few messages.
const REPORT_AFTER: u64 = SECOND / 20;
/// A bucket counts as shared for this long after another node's report: the window over which the sum of all nodes is bounded.
const SHARED_TIME: u64 = 10 * SECOND;
/// Shortest time between two log lines about a bucket.
const LOG_INTERVAL: u64 = 60 * SECOND;

/// A rate in a cluster.
#[derive(Clone, Copy)]
pub(super) struct Pace {
    /// Time per call.
    interval: u64,
    /// The largest burst: a second, or one call.
    capacity: u64,
    /// The time that one request can take beyond that of a call.
    overdraft: u64,
    nodes: u64,
}

impl Pace {
    pub(super) fn of(rate: Rate, nodes: u64) -> Self {
        let interval = rate.seconds * SECOND / rate.calls;
        Self { interval, capacity: interval.max(SECOND), overdraft: (rate.cost_max - 1) * interval, nodes }
    }
}

/// A new bucket is full.
#[derive(Default)]
pub(super) struct Bucket {
    full_at: u64,
    /// Admitted calls that the other nodes do not know of.
    unreported: u64,
    is_report_pending: bool,
    /// When another node last reported calls.
    shared_at: u64,
    logged_at: u64,
}

impl Bucket {
    /// Returns false if the bucket is empty.
    pub(super) fn has_room(&mut self, pace: Pace, now: u64) -> bool {
        self.advance(pace, now);

        // While other nodes use the bucket too, each may admit only its part of a burst without reporting it. So the
        // calls that any one node has not heard of add up to at most one burst.
        let is_shared = pace.nodes > 1 && now.abs_diff(self.shared_at) < SHARED_TIME;
        if is_shared
            && self.is_report_pending
            && (self.unreported + 1).saturating_mul(pace.interval) > pace.capacity / (pace.nodes - 1)
        {
            return false;
        }

        // The bucket is empty if refilling it after this call would take longer than its capacity.
        self.full_at + pace.interval - now <= pace.capacity
    }

    /// Takes calls of this node, also from an empty bucket.
    pub(super) fn take(&mut self, pace: Pace, calls: u64, now: u64) {
        self.advance(pace, now);
        self.full_at = self.full_at.saturating_add(calls.saturating_mul(pace.interval));
        if pace.nodes > 1 {
            self.unreported += calls;
        }
    }

    /// Takes calls of another node, also from an empty bucket.
    pub(super) fn add_use(&mut self, pace: Pace, calls: u64, now: u64) {
        self.advance(pace, now);
        self.full_at = self.full_at.saturating_add(calls.saturating_mul(pace.interval));
        self.shared_at = now;
    }

    /// Fills the bucket up to `now`. The debt is at most a burst of each node, so a clock that was set back locks nobody out.
    fn advance(&mut self, pace: Pace, now: u64) {
        self.full_at = self.full_at.clamp(now, now.saturating_add((pace.capacity + pace.overdraft) * pace.nodes));
    }

    pub(super) fn is_full(&self, now: u64) -> bool {
        self.full_at <= now
    }

    /// Returns true once for each report.
    pub(super) fn is_report_due(&mut self, pace: Pace) -> bool {
        let is_due = !self.is_report_pending && self.unreported.saturating_mul(pace.interval) >= REPORT_AFTER;
        self.is_report_pending |= is_due;
        is_due
    }

    pub(super) fn take_unreported(&mut self) -> u64 {
        self.is_report_pending = false;
        std::mem::take(&mut self.unreported)
    }

    /// Returns true once for each log line.
    pub(super) fn is_log_due(&mut self, now: u64) -> bool {
        let is_due = now.abs_diff(self.logged_at) >= LOG_INTERVAL;
        if is_due {
            self.logged_at = now;
        }
        is_due
    }
}
