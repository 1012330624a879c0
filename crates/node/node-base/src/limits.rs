//! The limits of this crate, and those that several parts of a node share, each with its reason.

use std::time::Duration;

/// Log lines that wait for standard error, in bytes: a second of audit records on a busy node. Further ones are dropped.
pub(crate) const LOG_QUEUE_BYTES: usize = 8 << 20;
/// The latest log lines that are kept for a support bundle, in bytes.
pub(crate) const LOG_RECENT_BYTES: usize = 1 << 20;
/// A process that ends waits this long for its log.
pub const LOG_FLUSH_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a node reports that log lines were lost: longer than the interval of a scrape.
pub(crate) const LOG_LOSS_TIME: Duration = Duration::from_secs(60);
/// Pause before the next write to a standard error that is non-blocking and full.
pub(crate) const LOG_RETRY: Duration = Duration::from_millis(10);

/// How long the log writer waits to batch audit records. A wake-up and a write for each would cost a tenth of a call.
pub(crate) const LOG_LINGER: Duration = Duration::from_millis(10);

/// Shortest pause between two runs of a task that follows the node's state.
pub const RECONCILE_INTERVAL: Duration = Duration::from_millis(200);
/// Longest pause between them. A change that only the clock or the disk shows is noticed this late.
pub const IDLE_INTERVAL: Duration = Duration::from_secs(2);

/// The leader reads the due queue this often, and every node runs its periodic jobs. Rows are due by the day.
pub const JOB_INTERVAL: Duration = Duration::from_secs(1);

/// A sealed node tries its seals again after this pause.
pub const UNSEAL_RETRY: Duration = Duration::from_secs(2);

/// A node that joins asks its peers for this long: one may be electing, or may not have applied the admission yet.
pub const ADMISSION_TIMEOUT: Duration = Duration::from_secs(10);
/// The pause before a joining node asks all its peers again.
pub const ADMISSION_RETRY: Duration = Duration::from_millis(50);
