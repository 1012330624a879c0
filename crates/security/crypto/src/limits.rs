//! Limits of this crate, each with its reason.

use std::time::Duration;

/// Entries in each of the caches for key material and signing keys: about 1 MiB at most, and more keys than one node uses in half
/// a minute.
pub(crate) const CACHE_ENTRIES_MAX: usize = 4096;

/// Maximum time that decrypted material stays in memory. The threat model sets this limit for plaintext keys.
pub(crate) const CACHE_AGE_MAX: Duration = Duration::from_secs(30);

/// Maximum number of cached private keys, a few KiB each. A node can load about this many RSA keys within
/// [`PRIVATE_KEY_AGE_MAX`].
pub(crate) const PRIVATE_KEYS_MAX: usize = 1024;

/// Maximum time that a decrypted private key stays in memory. It is short, because the memory is not locked. With the cache, an RSA
/// key signs five times as fast from its second signature on.
pub(crate) const PRIVATE_KEY_AGE_MAX: Duration = Duration::from_secs(1);

/// Memory for keys that is locked against swapping at the start: enough for the caches of key material and signing
/// keys, and for some generations (epochs) of the domain keys of all [`BUCKETS`].
pub(crate) const LOCKED_BYTES_RESERVED: usize = 512 * 1024;

/// Step in which the memory for keys grows: the default limit of locked memory in many containers.
pub(crate) const LOCKED_BYTES_PER_GROWTH: usize = 64 * 1024;

/// Number of shards (buckets) of the keyring, each with its own domain keys. Retiring one bucket's key re-encrypts
/// only 1/256 of the stored keys.
pub(crate) const BUCKETS: u16 = 256;

/// Maximum size of a keyring file: 1,400 epochs in every bucket. A larger file is not read, so that a wrong path costs no memory.
pub(crate) const KEYRING_FILE_BYTES_MAX: u64 = 16 << 20;

/// Accounts that the fair queue for RSA key pairs remembers. The account that was served least recently goes first.
pub(crate) const SERVED_ACCOUNTS_MAX: usize = 256;

/// Length of a secret access key, as in AWS.
pub(crate) const SECRET_ACCESS_KEY_CHARACTERS: usize = 40;

/// Length of the seed of an MFA device. AWS shows 64 characters in base32.
pub(crate) const MFA_SEED_BYTES: usize = 40;

/// Certificates are backdated by this time, so that a peer with a slow clock accepts them.
pub(crate) const CERTIFICATE_BACKDATE: Duration = Duration::from_secs(60 * 60);

/// Lifetime of a node's certificate: a cluster that was off for months must still start.
pub(crate) const NODE_CERTIFICATE_LIFETIME: Duration = Duration::from_secs(365 * 24 * 60 * 60);

/// Lifetime of the cluster's certificate authority: longer than that of the hardware.
pub(crate) const CA_CERTIFICATE_LIFETIME: Duration = Duration::from_secs(20 * 365 * 24 * 60 * 60);

/// Messages after which a process takes the next subkey of its disk key. NIST SP 800-38D allows 2^32 with random nonces. The
/// margin of 16 is for processes that happen to take the same one of the 65,536 subkeys.
pub(crate) const DISK_SUBKEY_MESSAGES: u64 = 1 << 28;
