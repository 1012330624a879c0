//! Every node of the process, and each from its empty directory to a running member.

pub(crate) mod host;
pub(crate) mod ports;
pub(crate) mod start;
pub(crate) mod supervisor;
