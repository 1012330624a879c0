//! Backups that the leader saves by a schedule, their drills, and restores from them. `backup_catalogue` has their records.

mod chunks;
mod cluster_restore;
mod drill;
mod guard_comparison;
mod inheritance;
mod key_restore;
pub(crate) mod lost_writes;
mod notice;
mod objects;
mod open_backup;
mod past_replica;
pub(crate) mod presence;
mod resource_restore;
mod restore_record;
mod save;
mod schedule;
mod scratch_database;
pub(crate) mod sign_of_life;
pub(crate) mod supersession;
mod value_restore;

pub(crate) use cluster_restore::{SnapshotFile, find};
pub(crate) use key_restore::request_key;
pub(crate) use past_replica::{Past, open_backup, open_file, open_past};
pub(crate) use resource_restore::{RestoreContext, Wanted, describe_fault, restore_resources};
pub(crate) use restore_record::RestoreLog;
pub(crate) use schedule::run;

/// Formats a time in milliseconds by RFC 3339.
pub(crate) fn time(millis: u64) -> String {
    jiff::Timestamp::from_millisecond(millis.cast_signed()).unwrap_or_default().to_string()
}
