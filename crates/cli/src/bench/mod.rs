//! `lockstep bench`: the mix of the published headline against the user's cluster.
//!
//! The crate `load-generator` has the method, and [`crate::sandbox`] the precautions.

mod bottleneck;
mod command;
pub(crate) mod limits;
mod report;
mod trial;
mod workload;

pub use command::run;
