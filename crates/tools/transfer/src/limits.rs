//! The limits of the commands on many values. Those of AWS are repeated here, to validate everything before the first write.

/// Largest imported file. It is parsed in memory.
pub const FILE_BYTES_MAX: usize = 16 * 1024 * 1024;
/// Settings in a file: the default quota of advanced parameters.
pub const SETTINGS_MAX: usize = 100_000;
/// Maps, lists and scalars of a JSON or YAML file. A map takes about 700 bytes, so this bounds the memory of its tree.
pub const NODES_MAX: usize = 3 * SETTINGS_MAX;
/// Levels of a parameter's name, and of nesting in a file.
pub const LEVELS_MAX: usize = 16;
/// Longest name in a file, and longest ARN of a parameter.
pub const NAME_BYTES_MAX: usize = 1_011;
/// Longest name of a secret.
pub const SECRET_NAME_BYTES_MAX: usize = 512;
/// Longest value of a secret.
pub const SECRET_BYTES_MAX: usize = 65_536;
/// Longest value that a standard parameter of any type can have. Unless it is a SecureString, the limit counts characters.
pub const STANDARD_BYTES_MAX: usize = 4_096;
/// Longest value of an advanced parameter.
pub const ADVANCED_CHARS_MAX: usize = 8_192;
/// Parameters on a page of DescribeParameters.
pub const DESCRIBED_MAX: i32 = 50;
/// Names in a call of GetParameters.
pub const FETCHED_MAX: usize = 10;
/// Secrets on a page of ListSecrets.
pub const LISTED_SECRETS_MAX: i32 = 100;
/// Concurrent writes, or reads of secrets. The client pauses a throttled call, so a job slows down to the account's rate.
pub const CALLS_MAX: usize = 8;
/// Calls of GetValues for one place. The first only lists the names, and each later one is wasted if these have changed.
pub const VIEW_ROUNDS_MAX: usize = 6;
/// Problems or names that one message lists.
pub const REPORTED_MAX: usize = 20;
/// Tags of a parameter or a secret.
pub const TAGS_MAX: usize = 50;
/// Entries of one page: the most that every list allows. AWS limits the rate of calls.
pub const PAGE_ENTRIES: i32 = 50;
/// Reads in a call of GetValues that need not be one view. A denied read counts ten times against the rate.
pub const READS_PER_CALL: usize = 500;
/// Parameters in a batch of an import that is not its last: even the longest values fill a request only with more than these.
pub const FULL_BATCH_PARAMETERS_MIN: usize = 64;
/// Time between two batches of an import, with pauses for throttling.
pub const BATCH_GAP_MS_MAX: i64 = 60_000;
