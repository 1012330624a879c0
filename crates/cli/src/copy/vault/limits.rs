//! The limits of an import from Vault. Those of Secrets Manager are checked here too, so that a dry run finds them.

use std::time::Duration;

/// Timeout of a request with its retries. The `vault` command has the same.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
/// Pause after a request that exceeded a rate quota. By default, Vault does not say how long to wait.
pub const THROTTLED_PAUSE: Duration = Duration::from_secs(2);
/// Such pauses for one request. They outlast a quota per minute.
pub const THROTTLED_PAUSES_MAX: usize = 40;
/// Longest response. Vault lists a directory in one piece.
pub const RESPONSE_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Secrets and directories of one import, whose paths are kept in memory.
pub const PATHS_MAX: usize = 500_000;
/// Versions of one secret: the default quota of Secrets Manager.
pub const VERSIONS_MAX: usize = 100;
/// Longest value in Secrets Manager.
pub const VALUE_BYTES_MAX: usize = 65_536;
/// Longest name in Secrets Manager.
pub const NAME_BYTES_MAX: usize = 512;
/// The values that are read before they are compared with their copies: those of one atomic write.
pub const ROUND_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Longest value of a tag. Vault allows 512 bytes, and limits keys as AWS does.
pub const TAG_VALUE_CHARS_MAX: usize = 256;
