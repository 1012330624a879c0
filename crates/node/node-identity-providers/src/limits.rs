//! Every limit of this crate, with its reason.

use std::time::Duration;

/// Timeout for fetching an identity provider's keys. A call that needs them waits.
pub(crate) const PROVIDER_TIMEOUT: Duration = Duration::from_secs(5);
/// Keys of an identity provider are used for this long: a key that the provider withdraws is rejected after it.
pub(crate) const PROVIDER_KEYS_AGE_MAX: Duration = Duration::from_secs(10 * 60);
/// Shortest pause between two fetches of an identity provider's keys. Anybody can send a token with an unknown key id.
pub(crate) const PROVIDER_RETRY_PAUSE: Duration = Duration::from_secs(10);
/// Largest document of an identity provider, in bytes. A key set has some kilobytes.
pub(crate) const PROVIDER_DOCUMENT_BYTES_MAX: usize = 256 * 1024;
/// Identity providers whose keys a node remembers.
pub(crate) const PROVIDERS_CACHED_MAX: usize = 1_000;
