//! Every limit of this crate, with its reason.

use std::time::Duration;

/// Time to write an object to a bucket on another server.
pub(crate) const BUCKET_TIMEOUT: Duration = Duration::from_secs(60);
/// Longest response to an object upload, in bytes: it is empty, or an error.
pub(crate) const BUCKET_RESPONSE_BYTES_MAX: usize = 16 * 1024;
/// Length of the part of such an error that operators see, in characters. It is in the tables, too.
pub(crate) const BUCKET_ERROR_CHARS: usize = 500;
/// Length of an object that is read from a bucket: the manifest of a large backup.
pub(crate) const BUCKET_OBJECT_BYTES_MAX: usize = 256 << 20;
