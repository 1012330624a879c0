//! The resources that this cluster shares with other Regions, after a disaster on either side.

pub(crate) mod commands;
pub(crate) mod comparison;
mod error;
mod resources;
