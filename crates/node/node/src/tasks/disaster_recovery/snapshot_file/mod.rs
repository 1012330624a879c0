//! Saves a member's snapshot files, and checks a cluster before it is restored from one. `recovery` has their format.

mod running_cluster;
mod save;
mod whole_log;

pub(crate) use running_cluster::{Liveness, RESTORE_ADVICE, probe_member, reject_if_cluster_runs};
pub(crate) use save::{Pieces, begin, save};
pub(crate) use whole_log::save_to;
