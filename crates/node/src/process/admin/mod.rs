//! The admin socket, for local operators: everybody who may enter the data folder.

mod client;
mod events;
mod server;

pub use client::{AdminClient, connect};
pub(crate) use server::serve;
