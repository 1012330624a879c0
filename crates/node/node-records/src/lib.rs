//! The messages of a node, and the replicated tables about the cluster itself: nodes, join tokens, root keys and isolation.
//!
//! It reads views and applies commands. It knows no file, connection or running member.

pub mod admission;
pub mod isolation;
pub mod limits;
pub mod materials;
mod messages;
mod promotion;
pub mod records;
pub mod roles;
pub mod root_keys;

pub use messages::v1;
