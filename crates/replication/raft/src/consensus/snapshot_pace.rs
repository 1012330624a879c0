//! Defers large snapshots until the log has grown by their size (Ongaro's dissertation, 5.1.2).
//!
//! A snapshot copies all tables. At a fixed interval, the cost of each write would grow with them.
//!
//! `docs/decisions/0184-large-snapshots-are-paced.md` has the reasons.

/// A snapshot up to this size is cheap, and never deferred.
const SMALL_BYTES: u64 = 16 << 20;
/// Added to the size of each entry. It bounds the number of small entries that a new node applies after the snapshot.
const ENTRY_OVERHEAD_BYTES: u64 = 256;

/// The growth of the log since the last snapshot.
#[derive(Default)]
pub(super) struct SnapshotPace {
    /// Unknown after a start. The first snapshot is not deferred, so restarts cannot keep the log from being purged.
    log_bytes: Option<u64>,
}

impl SnapshotPace {
    /// Counts an applied command.
    pub(super) fn count(&mut self, command_bytes: usize) {
        self.log_bytes = self.log_bytes.map(|bytes| bytes + command_bytes as u64 + ENTRY_OVERHEAD_BYTES);
    }

    /// Returns true, and counts from zero, if it is time to replace a snapshot of this size.
    pub(super) fn try_begin(&mut self, snapshot_bytes: u64) -> bool {
        let is_due = snapshot_bytes <= SMALL_BYTES || self.log_bytes.is_none_or(|bytes| bytes >= snapshot_bytes);
        if is_due {
            self.log_bytes = Some(0);
        }
        is_due
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::SNAPSHOT_EVERY;

    #[test]
    fn snapshots_of_growing_tables_have_a_linear_total_size() {
        // Each entry adds a row of 400 bytes. `last` counts the rows of the last snapshot, and `total` those of all.
        let mut pace = SnapshotPace::default();
        let mut last = 0;
        let mut total = 0;
        for entries in 1..=100 * SNAPSHOT_EVERY {
            pace.count(400);
            if entries % SNAPSHOT_EVERY == 0 && pace.try_begin(last * 400) {
                last = entries;
                total += entries;
            }
            assert!(total <= 3 * entries, "{total} rows were copied for {entries} entries");
            // An entry counts as 400 + 256 bytes, so the log reaches the snapshot's size within 2/3 as many entries.
            assert!(entries - last <= SNAPSHOT_EVERY + last * 2 / 3, "no snapshot from {last} to {entries}");
        }
    }

    #[test]
    fn the_first_snapshot_and_small_ones_are_not_deferred() {
        let mut pace = SnapshotPace::default();
        // The first is due despite its size. Then, without log growth, a large one is deferred and a small one is due.
        assert_eq!([1 << 30, SMALL_BYTES + 1, SMALL_BYTES].map(|bytes| pace.try_begin(bytes)), [true, false, true]);
    }
}
