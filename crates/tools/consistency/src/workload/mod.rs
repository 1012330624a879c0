//! The workload: which calls are made, and how they are sent.

mod errors;
pub mod folder_calls;
pub mod grpc_caller;
pub mod names;
pub mod resource_pool;
mod rng;
pub mod worker;
mod write_budget;

pub use errors::TOO_SLOW;
