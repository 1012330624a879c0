//! The interface to identity providers, which returns the keys that sign their tokens.

use access::WebKeySet;
use async_trait::async_trait;
use std::sync::Arc;

/// Fetches the keys of identity providers. The crate `node` implements it.
#[async_trait]
pub trait IdentityProviders: Send + Sync + 'static {
    /// The keys of the provider with this URL, given without its scheme. `thumbprints` are further trusted certificates
    /// of its servers (SHA-1, lower-case hex). The keys may come from a cache some minutes old, unless it has no key
    /// for `key_id`.
    ///
    /// # Errors
    /// [`ProviderError`]
    async fn keys(
        &self,
        url: &str,
        thumbprints: &[String],
        key_id: Option<&str>,
    ) -> Result<Arc<WebKeySet>, ProviderError>;
}

/// Why the keys could not be fetched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProviderError {
    /// The provider did not return a key set in time.
    Unreachable,
    /// Neither the system's root certificates nor the thumbprints match its certificate.
    UntrustedCertificate,
    /// Its certificate is for other hosts.
    WrongName,
    /// Its certificate is not valid at this time.
    Expired,
}
