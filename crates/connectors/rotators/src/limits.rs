//! The limits of this crate.

use std::time::Duration;

/// Maximum time of one step. A database responds within a second. A step that takes longer is stopped and tried again later.
pub(crate) const STEP_TIMEOUT: Duration = Duration::from_secs(30);
/// Maximum time of a statement in a database. It is shorter than the step's time, so that a statement of a stopped step
/// does not take effect later.
pub(crate) const STATEMENT_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum time of the logins of one probe. A caller waits for it.
pub(crate) const PROBE_TIMEOUT: Duration = Duration::from_secs(10);
/// Length of a new password, as in AWS's functions.
pub(crate) const PASSWORD_CHARS: usize = 32;
/// Longest response of Redis, in bytes. INFO has a line for each replica.
pub(crate) const REDIS_RESPONSE_BYTES_MAX: usize = 256 * 1024;
/// Servers of one secret. A step visits each twice.
pub(crate) const SERVERS_MAX: usize = 100;
/// Longest response of MongoDB, in bytes. It contains the list of a user's roles.
pub(crate) const DOCUMENT_BYTES_MAX: usize = 1 << 20;
