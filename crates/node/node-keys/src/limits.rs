//! Every limit of this crate, with its reason.

use std::time::Duration;

/// A running node wipes shares this long after the last one. Several people have to enter theirs, and then one runs commands.
pub const GIVEN_SHARES_LIFETIME: Duration = Duration::from_mins(30);
/// Sets of shares that files or a new configuration have asked for. Files are not trusted, so only the last ones are kept.
pub(crate) const ASKED_SETS_MAX: usize = 16;
/// Time for a request to the KMS of a seal.
pub(crate) const SEAL_TIMEOUT: Duration = Duration::from_secs(5);
/// Longest response of that KMS, in bytes.
pub(crate) const SEAL_RESPONSE_BYTES_MAX: usize = 64 * 1024;
