//! The parameters below a path as one unit: their history, and changes to all of them.
//!
//! Every read shows one moment, by GetValues, and every change is one call of WriteValues. Nothing falls back to single calls, and a
//! parameter that the caller cannot read is an error. A [`Proposal`] holds the planner's writes between their preview and their commit.

mod edit;
mod error;
mod history;
pub(crate) mod listing;
mod proposal;
mod rollback;

pub use edit::Document;
pub use error::Error;
pub use history::{Change, History, Written};
pub use proposal::{Committed, Proposal, Step};
pub use rollback::{Doubt, Kept, Obstacle, Rollback};
