//! Commands that only development clusters accept.

pub(crate) mod advance;
pub(crate) mod reset;
