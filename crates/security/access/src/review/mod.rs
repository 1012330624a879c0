//! Access reviews: everybody who can read a resource, and all that one identity can read.
//!
//! A service describes the authorizations of a read as a [`Target`]. [`readers`] evaluates them for every principal, and a
//! [`Planner`] for one identity. A condition key that the target does not fix can have any value, so a forgotten key adds a
//! condition and hides no reader.

mod actor;
mod bypass;
mod evaluation;
mod folder;
mod own;
mod plan;
mod scope;
mod search;
mod target;

pub use actor::Identity;
pub use evaluation::Route;
pub use folder::{Folder, FolderReader, folder_readers};
pub use own::Impossible;
pub use plan::{Access, Plan, Planner, Verdict};
pub use scope::{Purpose, Scope};
pub use search::{Reader, TooLarge, readers};
pub use target::{Check, Grant, Reach, Target};

#[cfg(test)]
mod tests;
