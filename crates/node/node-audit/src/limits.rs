//! Every limit of this crate, with its reason.

use std::time::Duration;

/// Interval at which records of the audit trail are synced. Peers copy them then, so that a second node has each within a second.
pub(crate) const AUDIT_SYNC_INTERVAL: Duration = Duration::from_millis(400);
/// Records of the audit trail are signed after this time at the latest.
pub(crate) const AUDIT_BLOCK_AGE: Duration = Duration::from_secs(60);
/// Interval at which a node records in the Raft log which block of its audit trail is the last.
pub(crate) const AUDIT_NAME_INTERVAL: Duration = Duration::from_secs(60);
/// Interval at which old audit records are deleted.
pub(crate) const AUDIT_RETENTION_INTERVAL: Duration = Duration::from_secs(600);
/// Interval at which the size of the audit trails is checked. A flood exceeds their space by what it writes in this time.
pub(crate) const AUDIT_SHARE_INTERVAL: Duration = Duration::from_secs(2);
/// Audit records take at most this fraction of a disk's usable space: half.
pub(crate) const AUDIT_LARGE_DISK_DIVISOR: u64 = 2;
/// On a disk that cannot hold `[limits] audit_bytes`, audit records get this fraction of the usable space: a quarter.
pub(crate) const AUDIT_DISK_DIVISOR: u64 = 4;
/// They get at least this much, in bytes: the largest block of a busy node.
pub(crate) const AUDIT_SMALL_DISK_BYTES_MIN: u64 = 8 << 20;
/// Time to make the key for audit trails. A stopping node may have no leader.
pub(crate) const AUDIT_KEY_TIMEOUT: Duration = Duration::from_secs(1);
/// A peer that copies an audit trail waits this long for new records. It has `PEER_CALL_TIMEOUT` for the call.
pub(crate) const AUDIT_COPY_WAIT: Duration = Duration::from_secs(5);
/// The pause after a failed attempt to copy an audit trail.
pub(crate) const AUDIT_COPY_RETRY: Duration = Duration::from_millis(500);
/// A keeper that searches for a peer waits this long for the peer's last records. It covers several [`AUDIT_COPY_RETRY`].
pub(crate) const AUDIT_SEARCH_COPY_TIMEOUT: Duration = Duration::from_secs(2);
/// Interval at which it looks for them: about the time to copy them.
pub(crate) const AUDIT_SEARCH_COPY_POLL: Duration = Duration::from_millis(10);
/// Before a search, a node has this long to catch up with the voters. It passes the search on otherwise. With
/// [`AUDIT_SEARCH_COPY_TIMEOUT`], it fits into `PEER_CALL_TIMEOUT`.
pub(crate) const AUDIT_CATCH_UP_TIMEOUT: Duration = Duration::from_secs(5);
/// Once a majority of the voters has responded, a search waits this long for the others. A silent voter adds it to each page.
pub(crate) const AUDIT_CATCH_UP_GRACE: Duration = Duration::from_millis(250);
/// Shortest interval at which a keeper compares all trails with a peer. With an idle one, it is [`AUDIT_COPY_WAIT`].
pub(crate) const AUDIT_EXCHANGE_INTERVAL: Duration = Duration::from_secs(2);
/// A hole in an audit trail is reported once it has lasted this long: longer than [`AUDIT_COPY_WAIT`].
pub(crate) const AUDIT_HOLE_INTERVAL: Duration = Duration::from_secs(8);
/// A removal waits this long for the copies of the node's audit records: two exchanges with an idle node.
pub(crate) const AUDIT_HANDOVER_TIMEOUT: Duration = Duration::from_secs(12);
/// Keepers copy from a node for this long after it has left, so that they get the records of its last calls.
pub(crate) const AUDIT_COPY_LINGER: Duration = Duration::from_secs(1);
/// Passes over a keeper's trails for `lockstep audit`. Each is shorter than the last, but a busy cluster always has new blocks.
pub(crate) const AUDIT_FETCH_PASSES_MAX: usize = 8;
/// Interval at which the retention of audit records is measured. That walks the index of all blocks.
pub(crate) const AUDIT_MEASURE_INTERVAL: Duration = Duration::from_secs(15);
/// Length of a piece of an audit trail, in bytes: a block that waited for its signature can be long.
pub(crate) const AUDIT_MESSAGE_BYTES_MAX: usize = 64 << 20;

/// Threads that read audit records for trails, and those that read them for rules.
pub(crate) const SIGNED_READS_MAX: usize = 4;

/// A replaced key of audit trails stays valid for this long, until every node has applied the next one.
pub(crate) const AUDIT_KEY_GRACE_SECONDS: u64 = 60;
