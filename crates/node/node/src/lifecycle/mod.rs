//! The lifecycle of each node in the process, from an empty directory to a running member.

pub(crate) mod host;
pub(crate) mod ports;
pub(crate) mod start;
pub(crate) mod supervisor;
