//! Scheduled backups and snapshot files: the leader saves, drills and expires backups, and nodes find them for a restore.
//!
//! `recovery` has their format. This crate does not start a restored cluster, and gets the list of services from `node`.
//!
//! # Invariants
//!
//! - A scheduled backup can only be opened with its own key, which is deleted when it expires. The last complete backup stays until
//!   there is a later one. (Decision 112)
//! - No node replaces or deletes a key in the bucket that its cluster does not know. (Decision 224)

mod cluster_restore;
pub mod inheritance;
pub mod limits;
pub mod membership_key;
mod notice;
mod past_replica;
pub mod presence;
pub mod revert;
mod schedule;
pub mod shares_mac;
pub mod sign_of_life;
pub mod snapshot_file;
mod storage;
pub mod supersession;

pub use cluster_restore::{SnapshotFile, find};
pub use past_replica::{open_backup, open_file, open_past};
pub use schedule::{run, run_backup};

/// The commands that this crate applies, from `proto/state/lockstep/node/v1`.
#[allow(missing_docs, clippy::all)]
pub mod v1 {
    tonic::include_proto!("lockstep.node.v1");
}
