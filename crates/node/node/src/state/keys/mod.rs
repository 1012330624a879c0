//! The secrets of a node: its identity, its seal, its keyring, and the TLS configurations built from them.

pub(crate) mod client_port_certificate;
pub(crate) mod client_tls;
pub(crate) mod disk_keys;
pub(crate) mod expiry;
pub(crate) mod identity;
pub(crate) mod keyring;
pub(crate) mod own_identity;
pub(crate) mod peer_tls;
pub(crate) mod seal;
