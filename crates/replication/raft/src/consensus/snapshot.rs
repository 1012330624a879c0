//! Builds snapshots. Their bytes stay in the engine.

use super::applied_state::AppliedState;
use super::types::{LeaderId, Membership, Types};
use crate::blocking::run_blocking;
use crate::disk_space::DiskSpaces;
use crate::limits::SNAPSHOT_RETRY_PAUSE;
use crate::{Fatal, rng};
use openraft::storage::RaftSnapshotBuilder;
use std::io;
use std::sync::Arc;
use store::{Engine, SnapshotInfo, StoreError};
use tokio::time::sleep;

/// A snapshot in the engine.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum SnapshotData {
    /// The current snapshot.
    Current {
        /// Its name.
        id: String,
        /// Its size.
        bytes: u64,
    },
    /// Received from the leader and not yet installed.
    Received,
}

pub(super) type Snapshot = openraft::Snapshot<LeaderId, Membership, SnapshotData>;

/// Converts the engine's description of a snapshot to openraft's.
pub(super) fn described(info: SnapshotInfo, fatal: &Fatal) -> io::Result<Snapshot> {
    let state = AppliedState::decode(Some(&info.meta)).map_err(|error| fatal.error(error))?;
    let snapshot = SnapshotData::Current { id: info.id, bytes: info.bytes };
    Ok(Snapshot { meta: state.snapshot_meta(), snapshot })
}

/// Builds snapshots of the current tables.
pub(crate) struct Builder {
    pub(super) engine: Arc<dyn Engine>,
    pub(super) disk_spaces: Arc<DiskSpaces>,
    pub(super) fatal: Fatal,
}

impl RaftSnapshotBuilder<Types> for Builder {
    type SnapshotData = SnapshotData;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let id = format!("{:032x}", u128::from_be_bytes(rng::random_bytes()));
        let info = loop {
            // Wait for free disk space: a snapshot is as large as the tables, and not urgent.
            self.disk_spaces.room_for_snapshot().await;
            let id = id.clone();
            let built = run_blocking(&self.engine, move |engine| engine.build_snapshot(&id)).await;
            match built.map_err(io::Error::other)? {
                Ok(info) => break info,
                Err(StoreError::Full { .. }) => {
                    tracing::warn!("failed to build a snapshot: the disk is full; keeping the log");
                    self.disk_spaces.end_purge();
                    sleep(SNAPSHOT_RETRY_PAUSE).await;
                }
                Err(error) => return Err(self.fatal.disk(&error)),
            }
        };

        faults::point("raft.snapshot.built");
        metrics::counter!("lockstep_raft_snapshots_built_total").increment(1);
        tracing::info!(id = info.id, bytes = info.bytes, "built a snapshot");
        described(info, &self.fatal)
    }
}
