//! Saves a member's snapshot files, and checks a cluster before it is restored from one. `recovery` has their format.

mod running_cluster;
mod save;
mod stopped_node;
mod whole_log;

pub(crate) use running_cluster::RESTORE_ADVICE;
pub use running_cluster::{Liveness, probe_member, reject_if_cluster_runs};
pub(crate) use save::begin;
pub use save::{Pieces, save};
pub use stopped_node::StoppedNode;
pub use whole_log::save_to;
