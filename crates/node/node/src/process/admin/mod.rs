//! The admin socket, for local operators: anyone with access to the data directory.

mod audit;
mod client;
mod events;
mod server;
mod support_bundle;

pub(crate) use audit::record_hang_up;
pub use client::{AdminClient, connect};
pub(crate) use server::serve;
