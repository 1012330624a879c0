//! Streams under faults: clients that record a history, and its checker. The chaos tests and the simulation both compile this
//! module, and each supplies a [`Node`]. So it uses nothing else of its crate.

pub(crate) mod checker;
pub(crate) mod coverage;
pub(crate) mod history;
mod node;
mod workload;

pub(crate) use node::{AccessKey, Node, Stream, decode, encode};
pub(crate) use workload::Workload;
