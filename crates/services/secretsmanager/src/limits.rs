//! The limits of this service. `proto` checks those that AWS's model states.
//!
//! Quotas: <https://docs.aws.amazon.com/secretsmanager/latest/userguide/reference_limits.html>. Those per account or
//! secret are in `access::quota`.

use state_machine::DAY_MILLIS;
use std::time::Duration;

/// Longest value, in bytes. AWS's model limits the characters.
pub(crate) const VALUE_BYTES_MAX: usize = 65_536;
/// Random characters at the end of an ARN.
pub(crate) const SUFFIX_CHARS: usize = 6;
/// Shortest recovery window of DeleteSecret, in days.
pub(crate) const RECOVERY_WINDOW_DAYS_MIN: i64 = 7;
/// Longest and default recovery window of DeleteSecret, in days.
pub(crate) const RECOVERY_WINDOW_DAYS_MAX: i64 = 30;
/// Minimum age of a version, in milliseconds, before it can be deleted to make room for a new one.
pub(crate) const VERSION_AGE_MIN_MILLIS: u64 = DAY_MILLIS;
/// Versions that a secret keeps above its quota, because they are younger than a day. AWS recommends at most one new
/// version every ten minutes.
pub(crate) const YOUNG_VERSIONS_MAX: u64 = 24 * 6;
/// Ids of deleted versions that a secret keeps, to tell them from unknown ones.
pub(crate) const DELETED_VERSIONS_MAX: usize = 100;
/// Ids of destroyed versions that a secret keeps: twice the versions that it can have by default, in about 33 KB.
pub(crate) const DESTROYED_VERSIONS_MAX: usize = 500;
/// Shortest time between scheduled rotations, in hours.
pub(crate) const ROTATION_HOURS_MIN: u64 = 4;
/// Longest time between rotations by a `rate()` expression in hours.
pub(crate) const ROTATION_HOURS_MAX: u64 = 23;
/// Longest time between rotations by a `rate()` expression in days.
pub(crate) const ROTATION_DAYS_MAX: u64 = 999;
/// Earlier versions that a rotation reads to state which of them it ends. Without changes by hand, there is at most one.
pub(crate) const STATED_VERSIONS_MAX: usize = 10;
/// Versions of a secret whose validity is recorded: twice AWS's quota, since deleted versions stay in the audit trail.
pub(crate) const KNOWN_LOGINS_MAX: usize = 200;
/// Retries of a rotation step. After that, the rotation starts again in its next window.
pub(crate) const ROTATION_FAILURES_MAX: u32 = 5;
/// Base of the exponential backoff of a rotation step, in milliseconds: the delay after n failures is this times 2^n.
pub(crate) const ROTATION_RETRY_MILLIS: u64 = 30_000;
/// Secrets on a page of ListSecrets and versions on a page of ListSecretVersionIds, by default and at most.
pub(crate) const LIST_PAGE_MAX: usize = 100;
/// Secrets on a page of BatchGetSecretValue, by default and at most.
pub(crate) const BATCH_PAGE_MAX: usize = 20;
/// Values of all filters of BatchGetSecretValue together. AWS calls each of them a filter:
/// <https://github.com/block/ftl/issues/1937>.
pub(crate) const BATCH_FILTER_VALUES_MAX: usize = 10;
/// Rows that one page of a listing reads at most. The page may then be short.
pub(crate) const LIST_ROWS_EXAMINED_MAX: usize = 1_000;
/// Bytes that one page of a listing filters at most, counted once per filter value: some tens of milliseconds on a
/// shared thread. The page may then be short.
pub(crate) const LIST_BYTES_EXAMINED_MAX: usize = 2 * 1_024 * 1_024;
/// Most candidates that ListSecrets takes from the index of a filter. With more, it scans the secrets instead.
pub(crate) const LIST_FEW_MAX: usize = 300;
/// Rows that a listing reads at a time.
pub(crate) const LIST_ROWS_PIECE: usize = 50;
/// Secrets whose new LastAccessedDate a node buffers in memory until it is in the tables, about 300 bytes each.
/// One account can take at most half of the buffer.
pub(crate) const NOTED_SECRETS_MAX: usize = 100_000;
/// Bytes of an account's records that a node examines per second to update LastAccessedDate. Each update rewrites
/// the whole record, which can have 60 KB, at every node.
pub(crate) const READ_RECORDS_BYTES_MAX: usize = 1024 * 1024;
/// Secrets whose LastAccessedDate one command updates. Its apply takes some milliseconds.
pub(crate) const RECORDED_SECRETS_MAX: usize = 200;
/// Bytes of values in one message to the Region of a replica, unless it has a single value. A message between clusters
/// has at most 256 KiB. Half of it is for the policy, tags and versions.
pub(crate) const REPLICA_VALUES_BYTES_MAX: usize = 100 * 1_024;
/// Maximum time for a message to another Region to arrive, in milliseconds. Longer than all timeouts on its way.
pub(crate) const MESSAGE_UNDER_WAY_MILLIS: u64 = 120_000;
/// Longest wait of a write for its replicas. Terraform reads a replica right after it has written the primary secret.
pub(crate) const REPLICA_WAIT: Duration = Duration::from_secs(2);
/// Entries of the due queue that are read to count the changes not yet replicated to other Regions.
pub(crate) const UNSENT_MAX: usize = 1_000;
/// The default length of a generated password, in characters.
pub(crate) const PASSWORD_CHARS_DEFAULT: i64 = 32;

/// Length of the reason why a rotation failed, in characters: that of a tag's value.
pub(crate) const ROTATION_FAILURE_CHARS_MAX: usize = 256;
/// Copy commands that a write proposes for a cross-account replica before it responds. The due queue copies the rest.
pub(crate) const COPIES_PER_CALL: usize = 4;
/// Bytes of the values with which a missing secret comes back, besides those with labels. They share one log entry.
pub(crate) const RECREATED_BYTES_MAX: usize = 8 << 20;
