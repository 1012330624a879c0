//! The other nodes of the cluster: their addresses and public keys, join tokens, and connections to them.
//!
//! It holds no private key. Callers pass the TLS configuration that `node-keys` builds.
//!
//! # Invariants
//!
//! - A node identifies a peer by its public key in the tables, not by the CA's signature. The exception is a node of the legacy
//!   release, until it has registered its key. (Decision 29)

pub mod dial;
mod issuer;
pub mod join_token;
pub mod known_peers;
pub mod leadership;
pub mod limits;
pub mod member_keys;
pub mod relay;
