//! Every limit of this crate, with its reason.

use std::time::Duration;

/// Interval at which a node checks whether a backup task is due.
pub(crate) const BACKUP_INTERVAL: Duration = Duration::from_secs(1);
/// The pause after a backup task failed.
pub(crate) const BACKUP_RETRY: Duration = Duration::from_secs(10);
/// Shortest time between two reports of failures that no operator waits for.
pub(crate) const BACKUP_REPORT_INTERVAL: Duration = Duration::from_secs(60 * 60);
/// Objects of an expired backup are given up after this time. Without its key, they are useless.
pub(crate) const BACKUP_DELETION_TIMEOUT: Duration = Duration::from_secs(60 * 60);
/// The pause after an expired backup could not be deleted.
pub(crate) const BACKUP_DELETION_RETRY: Duration = Duration::from_secs(60);
/// An operator who asks for a backup waits this long for it and its drill (a test restore). The backup goes on anyway.
pub(crate) const BACKUP_TIMEOUT: Duration = Duration::from_secs(10 * 60);
/// Interval at which a node looks into the bucket: whether its cluster was superseded, and whether the last backup is there.
pub(crate) const BUCKET_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// Interval at which the leader looks for every object of every backup.
pub(crate) const BUCKET_FULL_CHECK_INTERVAL: Duration = Duration::from_secs(60 * 60);
/// Concurrent requests to the bucket during that full check.
pub(crate) const BUCKET_REQUESTS_MAX: usize = 16;
/// Time for the bucket to say whether the cluster was superseded. A start waits for it.
pub(crate) const SUPERSESSION_TIMEOUT: Duration = Duration::from_secs(3);
/// A node that has announced its recovery waits for a rival's read and write to time out, and this much longer.
pub(crate) const RECOVERY_SETTLE_TIME: Duration = Duration::from_secs(1);

/// A save or restore ends when the operator's side moves nothing for this long.
pub const SNAPSHOT_STALL_TIMEOUT: Duration = Duration::from_secs(60);

/// Longest interval of backups while new key material is not backed up. With the save, it stays below five minutes.
pub(crate) const BACKUP_MATERIAL_INTERVAL: Duration = Duration::from_secs(4 * 60);

/// How long a restore watches the bucket for a leader's sign of life: more than two [`BUCKET_CHECK_INTERVAL`].
pub(crate) const SIGN_OF_LIFE_WAIT: Duration = Duration::from_secs(12);

/// How many membership keys the tables keep, and how many recent backups have keys with which a restored cluster can
/// prove that it supersedes this one.
pub(crate) const PROVING_KEYS_MAX: usize = 16;

/// Backups that one `InheritBackups` command adds to the catalogue.
pub(crate) const INHERITED_AT_ONCE: usize = 200;
