//! The one planner: it compares a source with its copy, and returns the writes that remove the differences. It makes no call.
//!
//! `planner` has the order of the writes. Each other file decides on one part of a value.

mod conflict;
mod key;
mod leftover;
mod mode;
mod numbered;
mod own_arn;
mod parameter;
mod planner;
mod policy;
mod request;
mod secret;
mod staged;
mod tags;
#[cfg(test)]
mod tests;
pub mod vault;
mod write;

pub use conflict::{Conflict, Difference};
pub(crate) use key::is_same as is_same_key;
pub use mode::{Differences, Home, Mode};
pub use own_arn::PolicyError;
pub use planner::plan;
pub(crate) use request::{Request, item_json};
pub use write::Plan;
pub(crate) use write::{Delivery, Write};
