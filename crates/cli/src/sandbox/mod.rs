//! The precautions of `check` and `bench`, which put load on clusters in production.
//!
//! A run has a random id. Its parameters and secrets have the id in their names, and its keys in a tag. Nothing without the id is
//! ever changed. A run notes each key and secret in a record in the cluster *before* it creates them, so any machine can clean up
//! after a crash. It rewrites the record regularly, which tells other runs that it is alive.

mod calls;
mod deletion;
mod endpoints;
mod leftovers;
mod lifecycle;
mod limits;
mod names;
mod policy;
mod resources;
mod stop;

pub(crate) use calls::{Retrying, call};
pub(crate) use endpoints::Endpoint;
pub(crate) use lifecycle::run;
pub use names::RunId;
pub(crate) use names::Tool;
pub(crate) use resources::Sandbox;
pub(crate) use stop::Stop;
