//! Restores single keys, secrets and parameters into the running cluster.

mod audit;
mod dry_run;
pub(crate) mod guard_comparison;
mod keys;
pub(crate) mod resources;
mod selection;
pub(crate) mod values;

pub use audit::RestoreLog;
pub use dry_run::DryRun;
pub use keys::request_key;
pub use resources::{RestoreContext, Wanted, restore_resources};
