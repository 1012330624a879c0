//! The limits of this service. `proto` checks those that AWS's model states.
//!
//! Quotas: <https://docs.aws.amazon.com/general/latest/gr/ssm.html>

/// Longest value of a standard parameter, in characters.
pub(crate) const STANDARD_VALUE_CHARS_MAX: usize = 4_096;
/// Longest value of a standard SecureString, in bytes: the longest plaintext of Encrypt.
pub(crate) const STANDARD_SECURE_BYTES_MAX: usize = 4_096;
/// Longest value of an advanced parameter, in characters.
pub(crate) const ADVANCED_VALUE_CHARS_MAX: usize = 8_192;
/// Longest value of any request, in characters. A longer one gets a generic validation error instead of that of its
/// tier. AWS's model does not state this limit.
pub(crate) const VALUE_CHARS_MAX: usize = 32_768;
/// Levels of a path. A parameter's name has one more, below its path.
pub(crate) const LEVELS_MAX: usize = 15;
/// Longest name, in characters, including the ARN before it.
pub(crate) const NAME_WITH_ARN_CHARS_MAX: usize = 1_011;
/// Largest compiled AllowedPattern, in bytes. `[\w.-]{1,256}` takes some 60 KB, as does the class of Unicode letters.
pub(crate) const PATTERN_COMPILED_BYTES_MAX: usize = 128 * 1024;
/// Memory for matching a value against an AllowedPattern, in bytes. This also limits the time.
pub(crate) const PATTERN_STATES_BYTES_MAX: usize = 512 * 1024;
/// Character classes in an AllowedPattern with Unicode case folding. A large class takes 4 ms to compile.
pub(crate) const PATTERN_FOLDED_CLASSES_MAX: usize = 16;
/// Parameters on a page of GetParametersByPath, by default and at most.
pub(crate) const PATH_PAGE_MAX: usize = 10;
/// Parameters on a page of DescribeParameters, and versions on a page of GetParameterHistory, by default and at most.
pub(crate) const PAGE_MAX: usize = 50;
/// Rows that one page of a listing reads at most. The page may then be short.
pub(crate) const ROWS_EXAMINED_MAX: usize = 1_000;
/// A row counts once more against [`ROWS_EXAMINED_MAX`] for each multiple of this size. A parameter with 1,000 labels
/// has a row of 100 KB.
pub(crate) const ROW_BYTES: usize = 16 * 1024;
/// Rows that a listing reads at a time.
pub(crate) const ROWS_PER_BATCH: usize = 50;
/// Longest resource policy, in bytes.
pub(crate) const RESOURCE_POLICY_BYTES_MAX: usize = 1_024;
/// Policies of a parameter, such as its expiration.
pub(crate) const POLICIES_MAX: usize = 10;
/// Longest host name, in characters.
pub(crate) const HOSTNAME_CHARS_MAX: usize = 253;
/// Longest label, in characters.
pub(crate) const LABEL_CHARS_MAX: usize = 100;
/// Labels of a parameter together, in bytes. Each change of the parameter writes all of them at every node.
pub(crate) const LABELS_BYTES_MAX: usize = 16 * 1024;
/// Bytes of the previous versions with which a missing parameter comes back. They share one log entry.
pub(crate) const RECREATED_BYTES_MAX: usize = 8 << 20;
