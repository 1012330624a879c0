//! Gives back the space of the log, and of rows that were overwritten or deleted. Each node does so by itself.

use super::budget;
use super::watch::{Measurement, estimate_stored};
use crate::base::limits::{RECLAIM_BYTES_MIN, RECLAIM_PAUSE, RECLAIM_PAUSE_FACTOR};
use crate::state::member::Member;
use node_disk::row_bytes;
use node_disk::space::Space;
use raft::DiskSpace;
use std::sync::Arc;
use store::StoreError;
use tokio::sync::watch;
use tokio::task::{JoinError, spawn_blocking};
use tokio::time::{Instant, sleep};

#[derive(Debug, thiserror::Error)]
enum ReclaimError {
    #[error("a copy of the remaining data does not fit on the disk: delete more, or enlarge the disk")]
    NoRoom,
    #[error("the log was not purged")]
    NotPurged,
    #[error("the node is stopping")]
    Stopping,
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Thread(#[from] JoinError),
}

/// Runs until the measurements end.
pub(super) async fn run(member: &Arc<Member>, space: &Space, mut measurements: watch::Receiver<Measurement>) {
    // The most data that the files have held since they were rewritten.
    let mut stored_peak = None;
    // The applied index at the last rewrite.
    let mut reclaimed_at = None;

    while measurements.changed().await.is_ok() {
        let Measurement { room, files, stored } = *measurements.borrow_and_update();
        let peak = stored.max(stored_peak.unwrap_or_else(|| estimate_stored(member, files)));
        stored_peak = Some(peak);

        let has_waste = files.log >= budget::log_max(room, stored) || peak - stored >= budget::deleted_max(room);
        // On a full disk, any change may be the deletion that helps.
        let is_full = member.node.disk_space() != DiskSpace::Enough && files.log + files.tables >= RECLAIM_BYTES_MIN;
        if !has_waste && (!is_full || member.node.status().applied == reclaimed_at) {
            continue;
        }
        if is_full {
            // Another program may still be filling the disk, and a compaction without space ends the node.
            member.stop.run_until_cancelled(sleep(RECLAIM_PAUSE)).await;
        }

        let begun = Instant::now();
        let applied = member.node.status().applied;
        let result = reclaim(member, space).await;
        match &result {
            Ok(()) => {
                stored_peak = Some(stored);
                reclaimed_at = applied;
                tracing::info!("purged the log and compacted the tables to free disk space");
            }
            Err(ReclaimError::Stopping) => return,
            Err(cause) => tracing::warn!(%cause, "failed to free disk space"),
        }
        if is_full || result.is_err() {
            member.stop.run_until_cancelled(sleep(RECLAIM_PAUSE.max(begun.elapsed() * RECLAIM_PAUSE_FACTOR))).await;
        }
        measurements.mark_unchanged();
    }
}

async fn reclaim(member: &Arc<Member>, space: &Space) -> Result<(), ReclaimError> {
    check_room(member, space).await?;
    let is_purged = member.stop.run_until_cancelled(member.node.purge_log()).await.ok_or(ReclaimError::Stopping)?;

    check_room(member, space).await?;
    let engine = member.engine.clone();
    spawn_blocking(move || engine.compact()).await?.inspect_err(|error| member.fatal.if_damaged(error))?;
    if is_purged { Ok(()) } else { Err(ReclaimError::NotPurged) }
}

/// Checks that a copy of all rows fits on the disk.
async fn check_room(member: &Arc<Member>, space: &Space) -> Result<(), ReclaimError> {
    let room = space.room(0).ok_or(ReclaimError::NoRoom)?.temporary;
    let owned = member.clone();
    let measured = spawn_blocking(move || row_bytes::measure(&*owned.engine, &owned.stop)).await?;
    let bytes = measured.inspect_err(|error| member.fatal.if_damaged(error))?.ok_or(ReclaimError::Stopping)?;
    if bytes <= room { Ok(()) } else { Err(ReclaimError::NoRoom) }
}
