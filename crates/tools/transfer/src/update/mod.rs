//! Brings a place up to date: with the settings of a file by [`import`], or with another place by [`copy`]. [`change`] edits single
//! names of several places.
//!
//! They only read, and return a [`Job`]. Its rows and notes are a preview, and [`Job::run`] makes the writes.

mod change;
mod check;
mod copy;
mod draft;
mod edit;
mod fingerprint;
mod guards;
mod import;
mod job;
mod names;
mod nested;
mod options;
mod prune;
mod renames;
mod replace;
mod seen;
mod unchanged;
mod unread;

pub use change::{Changes, change};
pub use copy::{Selection, copy};
pub use edit::{Edit, Operation};
pub use import::{Input, import};
pub use job::{Action, Job, Rejection, Row, Stored};
pub use options::{Existing, Options};
pub(crate) use replace::{Planned, Replacement};
pub use seen::Seen;
