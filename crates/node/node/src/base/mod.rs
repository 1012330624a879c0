//! What every other module builds on: limits, messages, and facts about the build and the machine.

pub(crate) mod aws_regions;
pub(crate) mod commit;
pub(crate) mod limits;
pub(crate) mod messages;
pub(crate) mod resources;
