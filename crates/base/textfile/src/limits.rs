//! Fixed limits.

/// Size of a file, in bytes. Far more than any CA bundle has; it ends the reading of a wrong path such as `/dev/zero`.
pub(crate) const FILE_BYTES_MAX: u64 = 64 * 1024 * 1024;
