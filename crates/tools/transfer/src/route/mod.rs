//! The sources that carry histories, for `lockstep import` and `lockstep mirror`: a server with AWS's API, and Vault.
//!
//! They read the source and the copies, and return plans. [`crate::Destination`] makes the writes.

mod aws;
mod deletion;
mod listed;
mod vault;

pub use aws::Route;
pub use deletion::Deletion;
pub use listed::{Listed, list};
pub use vault::{FromVault, from_vault};

use crate::plan::Conflict;
use api::CallError;

/// Why a value has no plan.
#[derive(Debug, Clone)]
pub enum Obstacle {
    /// The source or the copy could not be read.
    Read(CallError),
    /// The planner leaves the copy alone.
    Conflict(Conflict),
}
