//! The workload: which calls are made, and how they are sent.

pub mod api_caller;
mod errors;
pub mod folder_calls;
pub(crate) mod materials;
pub mod names;
mod protocol;
pub mod resource_pool;
mod rng;
pub mod worker;
mod write_budget;

pub use errors::TOO_SLOW;
