//! The keys that identity providers sign their tokens with: from a file of the configuration, or from the provider itself. And
//! the OAuth flows of single sign-on.

mod cache;
mod fetch;
mod oauth;
mod tls;

pub(crate) use cache::ProviderKeyCache;
