//! The arithmetic of disk space. All numbers are bytes.
//!
//! The data is on disk up to three times: in the tables, in the snapshot, and in the next snapshot or a compaction. Without room for
//! the third copy, no space can be freed. So the accounts share a quarter of the database's room, and stop at a third. Only the
//! tables are compressed, and what that saves counts as room.

use crate::base::limits::RECLAIM_BYTES_MIN;
use raft::SMALL_ACCOUNT_BYTES;

const COPIES: u64 = 3;

/// What all accounts together may store in a database with this room.
pub(super) fn capacity(room: u64) -> u64 {
    room / (COPIES + 1)
}

/// What compression saves in the tables, at least. Rows in the memtables have no file yet, and may not compress at all.
pub(super) fn saved_by_compression(stored: u64, table_files: u64, memtables: u64) -> u64 {
    stored.saturating_sub(table_files + memtables)
}

/// True from three quarters of the capacity on, so that the alert precedes the first rejection.
pub(super) fn is_low(capacity: u64, stored: u64) -> bool {
    stored >= capacity.max(SMALL_ACCOUNT_BYTES) / 4 * 3
}

/// What audit records may take of `room_max`, so that they never bring the accounts to the size at which none can grow. They keep
/// an eighth in any case, so that a runaway cannot erase them.
pub(super) fn audit_room(room_max: u64, stored: u64) -> u64 {
    room_max.saturating_sub(stored * COPIES + stored / 2).max(room_max / 8)
}

/// The size at which the log is purged: an eighth of the room beside the copies. Overwritten rows take as much again.
pub(super) fn log_max(room: u64, stored: u64) -> u64 {
    let beside_copies = room.saturating_sub(stored * COPIES).max(capacity(room));
    (beside_copies / 8).max(RECLAIM_BYTES_MIN)
}

/// True if the purge is so late that the alert fires.
pub(super) fn is_purge_late(log: u64, log_max: u64) -> bool {
    log >= log_max / 2 * 3
}

/// True if it is so late that writers are slowed.
pub(super) fn is_log_long(log: u64, log_max: u64) -> bool {
    log >= log_max * 2
}

/// The amount of deleted data at which the files are rewritten.
pub(super) fn deleted_max(room: u64) -> u64 {
    (capacity(room) / 8).max(RECLAIM_BYTES_MIN)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn audit_records_leave_full_accounts_room_to_grow_and_lose_nothing_to_them() {
        const ROOM: u64 = 8_000;
        for records in (0..=ROOM / 2).step_by(100) {
            let stored = capacity(ROOM - records) / 100 * 101;
            let flood = audit_room(ROOM, stored);
            assert!(flood >= records && stored / 10 * 11 * COPIES <= ROOM - flood, "{records}");
        }
    }

    #[test]
    fn an_account_stops_where_the_next_snapshot_takes_most_of_the_room() {
        let room = 6_000;
        // The size of the tables' files, in percent of the rows.
        for (percent, expected) in [(100, 4_500), (50, 4_285), (0, 4_000)] {
            let tables = |stored| stored * percent / 100;
            let fits = |stored: &u64| *stored <= capacity(room + saved_by_compression(*stored, tables(*stored), 0));
            let stored = (0..room).take_while(fits).last().unwrap();
            assert_eq!(2 * stored + tables(stored), expected, "{percent} %");
        }
    }
}
