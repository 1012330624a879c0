//! Moves parameters and secrets with their guards: the tags, policies, keys and types that decide who can read them.
//!
//! A source only reads, and describes each value as a [`resource::Resource`]: `update` has files and other places, and `route` has AWS
//! and Vault. [`plan::plan`] turns a source and its copy into writes, and a [`Destination`] sends them.
//!
//! This crate calls servers through [`api::Api`]. It prints nothing and reads no files, so the program and the node can both use it.
//!
//! `docs/decisions/0188-one-planner-moves-values-with-their-guards.md` has the reasons.

mod describe;
pub mod earlier;
mod error;
mod execute;
pub mod file;
pub mod folder;
#[cfg(test)]
mod kit;
pub mod limits;
mod note;
pub mod object;
pub mod organization;
pub mod place;
pub mod plan;
mod record;
pub mod resource;
pub mod route;
pub mod update;
pub mod variable;

pub use error::{Error, ReadError, abridged, describe_change};
pub use execute::{AfterFailure, Destination, Failure, Outcome, Report, Size};
pub use note::{Fate, GuardName, Note};
pub use record::{Record, Records};
pub use resource::Kind;

/// Is told how many more values are done.
pub type Progress<'a> = &'a (dyn Fn(usize) + Send + Sync);
