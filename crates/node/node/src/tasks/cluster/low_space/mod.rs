//! Keeps the accounts from filling the disk, and gives the space of deleted data back.

mod budget;
mod grace;
mod grower;
mod reclaim;
mod watch;

pub(crate) use watch::run;
