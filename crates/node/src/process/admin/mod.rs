//! The admin socket, for local operators: everybody who may enter the data folder.

mod audit;
mod client;
mod events;
mod server;
mod support_bundle;

pub(crate) use audit::record_hang_up;
pub use client::{AdminClient, connect};
pub(crate) use server::serve;
