//! What every other module builds on: configuration, limits, errors and messages.

pub(crate) mod aws_regions;
pub(crate) mod clock;
pub(crate) mod commit;
pub(crate) mod config;
pub(crate) mod error;
pub(crate) mod limits;
pub(crate) mod log_writer;
pub(crate) mod messages;
pub(crate) mod pace;
pub(crate) mod problems;
pub(crate) mod redaction;
pub(crate) mod resources;
