//! The other nodes: their addresses and keys, and calls to them.

pub(crate) mod dial;
mod issuer;
pub(crate) mod join_token;
pub(crate) mod known_peers;
pub(crate) mod leadership;
pub(crate) mod member_keys;
pub(crate) mod records;
pub mod relay;
pub(crate) mod roles;
