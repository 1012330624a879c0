//! The secrets of a node: its identity, its seal, its keyring, and the TLS configurations built from them.
//!
//! It knows no running member and proposes no command: `node` decides when a key is rotated.
//!
//! # Invariants
//!
//! - A node's data directory alone cannot be decrypted, unless its seal is `dev`. Peers open the ticket of a starting node only if it
//!   is a member, asks from its recorded address, and no other process runs as this member. (Decision 110)
//! - A new keyring replaces the old one only if the log contains its hash, and if it has every key in use.
//! - A file that shares open needs a MAC, or the operator is warned. (Decision 37)

pub mod disk_keys;
pub mod expiry;
pub mod identity;
pub mod keyring;
pub mod limits;
pub mod own_identity;
pub mod peer_tls;
pub mod seal;
