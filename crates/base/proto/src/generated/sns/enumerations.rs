//! AWS's strings for the enumerations of sns, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.
