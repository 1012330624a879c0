//! Creates, changes and deletes the resources of a template, by the calls that any client of AWS would make. An [`Api`] makes the calls: over
//! the network for `lockstep apply`, and inside a node for stacks.
//!
//! A [`Plan`] has no state: it finds resources by their names, and deletes nothing. A stack remembers each resource as a [`Physical`], and
//! takes one step of [`managed`] at a time.

mod account;
mod api;
pub mod custody;
mod inputs;
pub mod managed;
mod physical;
mod plan;
mod prior;
mod protection;
mod resources;
mod settings;

pub use ::api::CallError;
pub use account::{Account, partition};
pub use api::{Api, Effect, Request};
pub use inputs::{environment, resolve, resolve_public};
pub use physical::Physical;
pub use plan::Plan;
pub use prior::Prior;
pub use protection::{Protection, StoredVersion};
pub use settings::Setting;
