//! Keeps the accounts from filling the disk, and gives the space of deleted data back.
//!
//! `docs/decisions/0205-accounts-share-the-disk.md` has the reasons.

mod budget;
mod grace;
mod grower;
mod reclaim;
mod watch;

pub(crate) use watch::run;
