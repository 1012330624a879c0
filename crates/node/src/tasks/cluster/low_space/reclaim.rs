//! Gives back the space of the log, and of rows that were overwritten or deleted. Each node does so by itself.

use super::budget;
use super::watch::Measurement;
use crate::base::limits::{RECLAIM_BYTES_MIN, RECLAIM_PAUSE, RECLAIM_PAUSE_FACTOR};
use crate::state::disk::space::Space;
use crate::state::member::Member;
use raft::DiskSpace;
use std::sync::Arc;
use store::StoreError;
use tokio::sync::watch;
use tokio::task::{JoinError, spawn_blocking};
use tokio::time::{Instant, sleep};

/// The rows of one scan.
const SCAN_ROWS: usize = 128;
/// What a snapshot or an SST file adds to a row, in bytes.
const ROW_OVERHEAD_BYTES: usize = 16;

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
        let peak = stored.max(stored_peak.unwrap_or_else(|| files.tables.max(snapshot_bytes(member))));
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

/// 0 if it is unknown. Raft reports errors of the disk.
fn snapshot_bytes(member: &Member) -> u64 {
    member.engine.current_snapshot().ok().flatten().map_or(0, |snapshot| snapshot.bytes)
}

async fn reclaim(member: &Arc<Member>, space: &Space) -> Result<(), ReclaimError> {
    check_room(member, space).await?;
    let is_purged = member.stop.run_until_cancelled(member.node.purge_log()).await.ok_or(ReclaimError::Stopping)?;

    check_room(member, space).await?;
    let engine = member.engine.clone();
    spawn_blocking(move || engine.compact()).await??;
    if is_purged { Ok(()) } else { Err(ReclaimError::NotPurged) }
}

/// Checks that a copy of all rows fits on the disk. It reads them, because the counts omit the cluster's own rows, and can be unknown.
async fn check_room(member: &Arc<Member>, space: &Space) -> Result<(), ReclaimError> {
    let room = space.room(0).ok_or(ReclaimError::NoRoom)?.temporary;
    let member = member.clone();
    spawn_blocking(move || check_rows_fit(&member, room)).await?
}

fn check_rows_fit(member: &Member, mut room: u64) -> Result<(), ReclaimError> {
    let mut from = Vec::new();
    while !member.stop.is_cancelled() {
        let mut rows = member.engine.view().scan(&[], &from, SCAN_ROWS)?;
        let bytes: usize = rows.iter().map(|(key, value)| key.len() + value.len() + ROW_OVERHEAD_BYTES).sum();
        room = room.checked_sub(bytes as u64).ok_or(ReclaimError::NoRoom)?;

        let Some((last, _)) = rows.pop() else { return Ok(()) };
        from = last;
        from.push(0);
    }
    Err(ReclaimError::Stopping)
}
