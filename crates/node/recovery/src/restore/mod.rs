//! Restores single keys, secrets and parameters into the running cluster.

mod audit;
pub(crate) mod guard_comparison;
mod keys;
pub(crate) mod resources;
pub(crate) mod values;

pub use audit::RestoreLog;
pub use keys::request_key;
pub use resources::{RestoreContext, Wanted, restore_resources};
