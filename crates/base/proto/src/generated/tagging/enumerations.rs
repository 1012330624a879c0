//! AWS's strings for the enumerations of tagging, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.
