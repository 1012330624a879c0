//! The tasks around scheduled backups: the leader saves, drills and expires them, and nodes find them for a restore.

mod cluster_restore;
pub(crate) mod inheritance;
mod notice;
mod past_replica;
pub(crate) mod presence;
mod schedule;
pub(crate) mod sign_of_life;
mod storage;
pub(crate) mod supersession;

pub(crate) use cluster_restore::{SnapshotFile, find};
pub(crate) use past_replica::{open_backup, open_file, open_past};
pub(crate) use schedule::{run, run_backup};
