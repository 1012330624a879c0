//! Every limit of this crate, with its reason.

/// Length of a node's name and of its zone, in bytes: a DNS label (RFC 1035).
pub(crate) const LABEL_BYTES_MAX: usize = 63;

/// Default number of client connections. The limits of memory and open files usually lower it.
pub const CONNECTIONS_DEFAULT: usize = CONNECTIONS_MAX;
/// Highest number of client connections that may be configured: below the usual hard limit of open files.
pub(crate) const CONNECTIONS_MAX: usize = 200_000;
/// Default of `[limits] idle_timeout_ms`. Load balancers close idle connections after 60 s by default.
pub(crate) const IDLE_MILLIS_DEFAULT: u64 = 300_000;
/// Minimum of `[limits] idle_timeout_ms`.
pub(crate) const IDLE_MILLIS_MIN: u64 = 1_000;
/// Maximum of `[limits] idle_timeout_ms`.
pub(crate) const IDLE_MILLIS_MAX: u64 = 24 * 3_600_000;

/// Default time that a stopping node waits for calls under way.
pub(crate) const DRAIN_MILLIS_DEFAULT: u64 = 5_000;
/// Longest drain time that may be configured: service managers kill after 90 s.
pub(crate) const DRAIN_MILLIS_MAX: u64 = 60_000;
/// Maximum of `[limits] snapshot_entries` and `log_tail_entries`: some gigabytes of Raft log, and minutes of replay.
pub(crate) const LOG_ENTRIES_MAX: u64 = 10_000_000;

/// Default free disk space, in bytes, below which a node takes no changes. Elections, apply and RocksDB's own files need
/// space even then.
pub(crate) const DISK_RESERVE_DEFAULT: u64 = 64 << 20;
/// Largest disk reserve that may be configured, in bytes.
pub(crate) const DISK_RESERVE_MAX: u64 = 1 << 40;

/// Default time that audit records are kept, in days: as long as CloudTrail's LookupEvents finds them.
pub(crate) const AUDIT_DAYS_DEFAULT: u64 = 90;
/// Longest time that may be configured, in days: ten years.
pub(crate) const AUDIT_DAYS_MAX: u64 = 3_660;
/// Default size of the audit records of all nodes on one node, compressed, in bytes.
pub(crate) const AUDIT_BYTES_DEFAULT: u64 = 4 << 30;
/// Minimum of `[limits] audit_bytes`.
pub(crate) const AUDIT_BYTES_MIN: u64 = 64 << 20;
/// Maximum of `[limits] audit_bytes`.
pub(crate) const AUDIT_BYTES_MAX: u64 = 1 << 40;

/// Default of the minutes between two scheduled backups.
pub(crate) const BACKUP_MINUTES_DEFAULT: u64 = 60;
/// Maximum of the minutes between two scheduled backups.
pub(crate) const BACKUP_MINUTES_MAX: u64 = 7 * 24 * 60;
/// Default of the days that a backup is kept. It is the shortest waiting period of a KMS key.
pub(crate) const BACKUP_DAYS_DEFAULT: u64 = 7;
/// Maximum of the days that a backup is kept.
pub(crate) const BACKUP_DAYS_MAX: u64 = 366;

/// Nodes of a peer cluster that the configuration may name.
pub(crate) const PEER_CLUSTER_ADDRESSES_MAX: usize = 16;

/// Default of `[limits] heartbeat_ms`.
pub(crate) const HEARTBEAT_MILLIS_DEFAULT: u64 = 100;
/// Minimum of `[limits] heartbeat_ms`.
pub(crate) const HEARTBEAT_MILLIS_MIN: u64 = 50;
/// Maximum of `[limits] heartbeat_ms`. An election still ends before the calls that wait for it give up.
pub(crate) const HEARTBEAT_MILLIS_MAX: u64 = 400;

/// Heartbeats of the further Regions of a development cluster: a new leader takes about 2 s there.
pub(crate) const FURTHER_REGION_HEARTBEAT_MILLIS: u64 = 400;

/// Longest retention of expired certificates that may be configured, in days: ten years.
pub(crate) const EXPIRED_CERTIFICATE_DAYS_MAX: u64 = 3_660;
