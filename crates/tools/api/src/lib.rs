//! Typed calls of the API, for a remote cluster, AWS and the node itself.
//!
//! An [`Api`] carries JSON to a server. [`call`], [`call_if`] and [`pages`] take and return the messages of `proto`, so a misspelt
//! member does not compile. This crate does no I/O, so services can use it.

pub mod audit_loss;
mod call;
mod change_id;
mod condition;
mod error;
mod pages;
#[cfg(test)]
mod tests;
mod transport;

pub use call::{call, call_if, decode, encode, required};
pub use change_id::change_id;
pub use condition::Condition;
pub use error::{CallError, rejected};
pub use pages::{List, Pages, pages};
pub use transport::{Api, Request};
