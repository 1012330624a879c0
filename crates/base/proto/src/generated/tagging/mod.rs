//! The tables of tagging.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

mod enumerations;
pub(crate) mod errors;
mod messages;
pub(crate) mod operations;
