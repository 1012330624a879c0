//! The secrets of a node: its identity, its seal, its keyring, and the TLS configurations built from them.
//!
//! It knows no running member and proposes no command: `node` decides when a key is rotated.

pub mod disk_keys;
pub mod expiry;
pub mod identity;
pub mod keyring;
pub mod limits;
pub mod own_identity;
pub mod peer_tls;
pub mod seal;
