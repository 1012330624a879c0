//! The limits of a run in production, each with its reason.

use std::time::Duration;

/// Concurrent clients that write. The work of a search is exponential in the calls that overlap on one resource.
pub const CLIENTS: usize = 12;
/// Names of secrets. They are reused, so that a clean-up finds them without the permission to list all secrets.
pub const SECRETS: u32 = 24;

/// Changes of keys per second. An account's default rate is 5 for each operation.
pub(crate) const KEY_WRITES_PER_SECOND: u32 = 2;
/// Writes of parameters per second, and of secrets. The default rates are 40 and 50.
pub(crate) const VALUE_WRITES_PER_SECOND: u32 = 15;
/// Writes of one kind that can start together, so that some of them race.
pub(crate) const WRITE_BURST: u32 = 3;
/// Pause of a client after a rejection, such as throttling. It leaves the rate to the account's applications.
pub(crate) const REJECTION_PAUSE: Duration = Duration::from_secs(1);
/// Deadline of a client that only reads. A paused node then finds reads waiting that began after the others had gone on.
pub(crate) const READ_DEADLINE: Duration = Duration::from_millis(500);
/// Rotations of one key. The default quota is 25.
pub(crate) const ROTATIONS_MAX: u32 = 10;

/// A parameter or secret is replaced after this many writes with an unknown outcome. Each multiplies the work of its search.
pub(crate) const UNKNOWN_WRITES_MAX: u32 = 3;
/// Replaced resources that wait for their last read, so that a later fault can still lose their writes.
pub(crate) const RETIRED_KEPT: usize = 16;
/// With this many waiting, no more are replaced. It bounds the memory, and the use of the account's quotas.
pub(crate) const RETIRED_MAX: usize = 48;
/// With this many ciphertexts waiting for their decryption, a key encrypts no more.
pub(crate) const CIPHERTEXTS_MAX: usize = 64;

/// Calls that the checker gets at a time. Each batch wakes another thread.
pub(crate) const BATCH_CALLS: usize = 1_000;
/// Time between two collections of ended calls, and between two searches for a resource to delete.
pub(crate) const CHECK_INTERVAL: Duration = Duration::from_millis(100);
/// Pause before a last read is retried.
pub(crate) const RETRY_PAUSE: Duration = Duration::from_millis(250);
/// How often a key is enabled for its last decryptions. A DisableKey with an unknown outcome can still take effect.
pub(crate) const FINAL_ENABLES_MAX: usize = 5;

/// Steps of one search. A step stores at most one hash of 16 bytes.
pub(crate) const SEARCH_STEPS_MAX: usize = 3_000_000;
/// Configurations that a frontier tries for one response.
pub(crate) const CONFIGURATIONS_MAX: usize = 4_000;
/// Recent writes of a key that are kept as evidence, and recent reads.
pub(crate) const RECENT_CALLS: usize = 64;
/// Reported violations, and reported searches that gave up. One fault usually shows on many resources.
pub(crate) const FINDINGS_MAX: usize = 10;
/// A history with fewer successful calls proves too little.
pub(crate) const SUCCESSES_MIN: u64 = 100;
