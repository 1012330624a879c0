//! Brings a place up to date: with the settings of a file by [`import`], or with another place by [`copy`].
//!
//! Both only read, and return a [`Job`]. Its rows and notes are a preview, and [`Job::run`] makes the writes.

mod check;
mod copy;
mod draft;
mod fingerprint;
mod guards;
mod import;
mod job;
mod names;
mod nested;
mod options;
mod unread;

pub use copy::{Selection, copy};
pub use import::{Input, import};
pub use job::{Action, Job, Rejection, Row};
pub use options::{Existing, Options};
