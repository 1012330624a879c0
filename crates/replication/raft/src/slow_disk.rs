//! A leader whose disk is slower than the others hands over. A quorum of faster disks commits entries before the leader has
//! synced them, so a slow disk alone does not cost the lead. But votes and snapshots wait for the disk, and then every caller
//! waits.
//!
//! A failing disk ends the node instead.

use crate::Node;
use crate::limits::{SLOW_DISK_CHECKS, SLOW_DISK_PAUSE};
use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// Appends that the disk of this node has to sync.
#[derive(Default)]
pub(crate) struct Syncs(Mutex<State>);

#[derive(Default)]
struct State {
    /// Invariant: in the order of the appends.
    pending: VecDeque<UnsyncedAppend>,
    /// Consecutive checks that found the disk slow.
    slow_checks: u32,
    handed_over: Option<Instant>,
}

struct UnsyncedAppend {
    last_index: u64,
    started_at: Instant,
}

impl Syncs {
    /// An append up to `index` has started.
    pub(crate) fn begun(&self, index: u64) {
        self.lock().pending.push_back(UnsyncedAppend { last_index: index, started_at: Instant::now() });
    }

    /// The oldest append is synced, or has failed.
    pub(crate) fn ended(&self) {
        self.lock().pending.pop_front();
    }

    /// Returns true if the disk was slow for long enough to hand over: at each of the last checks, an entry was unsynced for
    /// longer than `time_max` although the others had committed it.
    fn is_slow(&self, time_max: Duration, committed: Option<u64>, now: Instant) -> bool {
        let mut state = self.lock();
        let overdue = state.pending.front().filter(|append| now.duration_since(append.started_at) > time_max);
        // If the other disks are slow as well, a handover gains nothing.
        let is_slow = overdue.is_some_and(|append| committed >= Some(append.last_index));
        state.slow_checks = if is_slow { state.slow_checks + 1 } else { 0 };

        let is_pause_over = state.handed_over.is_none_or(|at| now.duration_since(at) > SLOW_DISK_PAUSE);
        state.slow_checks >= SLOW_DISK_CHECKS && is_pause_over
    }

    /// Resets the count of slow checks. Called on followers.
    pub(crate) fn forget(&self) {
        self.lock().slow_checks = 0;
    }

    /// Records the time of a handover, which starts the pause before the next one.
    fn record_handover(&self, now: Instant) {
        self.lock().handed_over = Some(now);
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Node {
    /// A leader whose disk takes longer than an election hands over to the voter that has synced most.
    pub(crate) async fn hand_over_if_disk_is_slow(&self) {
        let syncs = self.consensus.syncs();
        let status = self.status();
        let now = Instant::now();
        if !syncs.is_slow(self.config.timing.election_max, status.committed, now) {
            return;
        }

        let Some(best) = self.best_successor(&status) else { return };
        tracing::error!(to = %best, "transferring leadership: this node's disk is slow");
        metrics::counter!("lockstep_raft_slow_disk_handovers_total").increment(1);
        syncs.record_handover(now);
        if let Err(error) = self.consensus.transfer_leader(best).await {
            tracing::warn!(%error, to = %best, "failed to transfer leadership");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: Duration = Duration::from_millis(300);

    /// Starts one append per element of `synced_at`, each synced after that many milliseconds. Checks the disk `SLOW_DISK_CHECKS`
    /// times, 250 ms apart, and compares the last result with `expected`.
    fn check(synced_at: &[u64], committed: u64, expected: bool) {
        let syncs = Syncs::default();
        (1..).zip(synced_at).for_each(|(index, _)| syncs.begun(index));
        let begun = Instant::now();
        let mut ended = 0;
        let mut slow = false;
        for check_number in 0..u64::from(SLOW_DISK_CHECKS) {
            let millis = 310 + 250 * check_number;
            while synced_at.get(ended).is_some_and(|at| *at <= millis) {
                syncs.ended();
                ended += 1;
            }
            slow = syncs.is_slow(LIMIT, Some(committed), begun + Duration::from_millis(millis));
        }
        assert_eq!(slow, expected, "{synced_at:?}, {committed} agreed");
    }

    #[test]
    fn a_disk_is_slow_when_the_others_agree_again_and_again_without_it() {
        check(&[5_000], 1, true);
        check(&[600, 1_200, 1_800], 3, true);
        // The others have not synced it either.
        check(&[5_000], 0, false);
        // It was slow, and is not any more.
        check(&[700], 1, false);
        check(&[], 0, false);
    }

    #[test]
    fn after_handing_over_a_while_passes_before_the_next_time() {
        let syncs = Syncs::default();
        syncs.begun(1);
        let slow_at = |at| (0..SLOW_DISK_CHECKS).any(|_| syncs.is_slow(LIMIT, Some(1), at));
        let later = Instant::now() + Duration::from_secs(1);
        assert!(slow_at(later));
        syncs.record_handover(later);
        assert!(!slow_at(later + SLOW_DISK_PAUSE / 2));
        assert!(slow_at(later + SLOW_DISK_PAUSE * 2));
    }
}
