//! openraft and the traits that it requires. Only this module names openraft's types.

mod applied_state;
mod codec;
mod commit_notice;
mod confirmation;
mod core;
mod disk_history;
mod election_timer;
mod exposed;
mod formats;
mod group_commit;
mod late_acks;
mod log;
mod machine;
mod management;
mod network;
mod own_sync;
mod protocol;
mod read_index;
mod recent;
mod recovery;
mod rollback_check;
mod runtime;
mod saved_state;
mod snapshot;
mod snapshot_pace;
mod types;

pub(crate) use applied_state::Progress;
pub(crate) use commit_notice::CommitNotices;
pub(crate) use core::{Consensus, Observed, WriteFailure};
pub(crate) use disk_history::DiskHistory;
pub(crate) use exposed::Exposed;
pub use formats::{StoredFormat, stored_formats};
pub(crate) use late_acks::LateAcks;
pub(crate) use read_index::NotLeading;
pub use recovery::{LogEnd, commands_after, continue_alone, log_end};
pub use saved_state::SavedState;
