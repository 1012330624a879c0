//! The keys that identity providers sign their tokens with: from a file of the configuration, or from the provider itself.

mod cache;
mod fetch;
mod tls;

pub(crate) use cache::ProviderKeyCache;
