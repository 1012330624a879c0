//! `lockstep access offboard`: ends a person's access, and reports what is still valid afterwards.

mod command;
mod created;
mod person;
mod report;
mod sessions;

pub(super) use command::run;
