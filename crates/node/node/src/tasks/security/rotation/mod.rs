//! Keys and certificates that are replaced while the node runs.

pub(crate) mod ca;
pub(crate) mod epoch_retirement;
pub(crate) mod new_keyring;
pub(crate) mod node_certificate;
pub(crate) mod node_key;
pub(crate) mod root_key;
pub(crate) mod seals;
pub(crate) mod server_certificate;
mod shred_request;
pub(crate) mod shredding;
