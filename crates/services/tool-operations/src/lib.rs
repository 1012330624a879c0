//! Lockstep's own operations that run the jobs of its tools on a node, for the console and the commands: access reviews, access
//! histories, grants, and imports and changes of many values. AWS has none of them.
//!
//! This crate has no tables and no commands. It knows neither the gateway nor the async runtime: `node` gives it a [`Runtime`].

mod access_grants;
mod access_history;
mod access_review;
mod caller_api;
mod import_values;
mod limits;
mod own_access;
mod reader_summaries;
mod runtime;
mod service;

pub use access_review::Reviewed;
pub use runtime::{Gateway, Job, Runtime, ThreadError};
pub use service::{job_handlers, review_handlers};
