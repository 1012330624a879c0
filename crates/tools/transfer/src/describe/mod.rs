//! Reads parameters and secrets of a server as [`crate::resource::Resource`]s, one part of many values at a time.

pub mod parameter;
mod reader;
pub mod secret;

pub use reader::{Described, Reader, Response, non_empty, split_tags};
