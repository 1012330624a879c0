//! A node's calls to identity providers: for the keys that sign their tokens, and for the OAuth flows of single sign-on.
//!
//! It knows nothing of the cluster. `iam` calls it through a trait, and decides what a token is worth.

mod cache;
mod fetch;
mod limits;
mod oauth;
mod tls;

pub use cache::ProviderKeyCache;
