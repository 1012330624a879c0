//! Receives a snapshot in pieces, verifies it, and passes it to openraft. A transfer that breaks off resumes where it ended.

use super::applied_state::AppliedState;
use super::codec::{self, Undecodable};
use super::core::Consensus;
use super::protocol::{DISK_FULL, stopped};
use super::rollback_check::Distrust;
use super::snapshot::SnapshotData;
use super::types::Vote;
use crate::blocking::run_blocking;
use crate::limits::{PROGRESS_INTERVAL, STREAM_STALL_MAX};
use crate::wire::snapshot_progress::Step;
use crate::{DiskSpace, wire};
use openraft::Snapshot;
use std::pin::pin;
use std::sync::Arc;
use store::{Engine, StoreError};
use tokio::sync::{OwnedMutexGuard, mpsc};
use tokio::time::timeout;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Status, Streaming};

type Pieces = Streaming<wire::SnapshotPiece>;

/// The beginning of a snapshot, which the engine has from a transfer that broke off.
pub(super) struct PartialSnapshot {
    id: String,
    bytes: u64,
}

/// One call that delivers a snapshot.
pub(crate) struct Reception {
    consensus: Arc<Consensus>,
    partial: OwnedMutexGuard<Option<PartialSnapshot>>,
    id: String,
    vote: Vote,
    announced: AppliedState,
}

impl Reception {
    /// Accepts the first piece, which describes the snapshot.
    pub(crate) fn begin(consensus: Arc<Consensus>, first: wire::SnapshotPiece) -> Result<Self, Status> {
        let Ok(partial) = Arc::clone(&consensus.receiving).try_lock_owned() else {
            return Err(Status::unavailable("another snapshot is coming in"));
        };
        if consensus.connections.disk_spaces.own() != DiskSpace::Enough {
            return Err(Status::resource_exhausted(DISK_FULL));
        }

        // The snapshot would replace the only copy of this node's last writes.
        let (_, own) = consensus.log.applied().map_err(|error| stopped(consensus.fatal.disk(&error)))?;
        if codec::read_history(first.history)?.is_some_and(|leaders| own.parts_from(&leaders)) {
            consensus.fatal.distrust(Distrust::Abandoned);
            return Err(stopped(Distrust::Abandoned));
        }

        let vote = codec::read_vote(first.vote)?;
        let announced = AppliedState::from_message(first.state.ok_or(Undecodable("applied state"))?)?;
        Ok(Self { consensus, partial, id: first.id, vote, announced })
    }

    /// Tells the sender where to resume, and reports to it until the snapshot is installed or the transfer fails.
    pub(crate) fn resume(self, pieces: Pieces) -> ReceiverStream<Result<wire::SnapshotProgress, Status>> {
        let offset = self.partial.as_ref().filter(|partial| partial.id == self.id).map_or(0, |partial| partial.bytes);
        let progress = |step| wire::SnapshotProgress { step };
        let (reports, receiver) = mpsc::channel(1);

        // Reports fail if the sender is gone. Its pieces end then too.
        tokio::spawn(async move {
            let _ = reports.send(Ok(progress(Some(Step::ResumeAt(offset))))).await;
            let mut installing = pin!(self.receive_and_install(offset, pieces));
            let installed = loop {
                match timeout(PROGRESS_INTERVAL, &mut installing).await {
                    Ok(installed) => break installed,
                    Err(_) => drop(reports.try_send(Ok(progress(None)))),
                }
            };
            let _ = reports.send(installed.map(|response| progress(Some(Step::Installed(response))))).await;
        });
        ReceiverStream::new(receiver)
    }

    /// Serves a sender whose version always starts at the first byte.
    pub(crate) async fn receive_whole(self, pieces: Pieces) -> Result<wire::SnapshotResponse, Status> {
        tokio::spawn(self.receive_and_install(0, pieces)).await.map_err(stopped)?
    }

    /// Needs a task of its own: the installation continues if the sender disconnects, and no other snapshot may be received before
    /// it ends.
    async fn receive_and_install(mut self, offset: u64, pieces: Pieces) -> Result<wire::SnapshotResponse, Status> {
        tracing::info!(id = self.id, applied = ?self.announced.applied, offset, "receiving a snapshot");
        self.receive(offset, pieces).await?;
        faults::point("raft.install.received");
        self.consensus.verify_received_snapshot(&self.id, &self.announced).await?;

        let snapshot = Snapshot { meta: self.announced.snapshot_meta(), snapshot: SnapshotData::Received };
        let response = self.consensus.raft.install_full_snapshot(self.vote, snapshot).await.map_err(stopped)?;
        Ok(wire::SnapshotResponse { vote: Some(codec::vote(&response.vote)) })
    }

    async fn receive(&mut self, mut offset: u64, mut pieces: Pieces) -> Result<(), Status> {
        // Only a failure of the network leaves something to resume. After a failed write or check, the next transfer starts over.
        *self.partial = None;
        if offset == 0 {
            let id = self.id.clone();
            self.consensus.engine_step(move |engine| engine.begin_receive(&id)).await?;
        }

        loop {
            let wire::SnapshotPiece { bytes, last, .. } = match next_piece(&mut pieces).await {
                Ok(piece) => piece,
                Err(status) => {
                    tracing::warn!(
                        id = self.id,
                        offset,
                        cause = status.message(),
                        "a snapshot transfer was interrupted"
                    );
                    *self.partial = Some(PartialSnapshot { id: self.id.clone(), bytes: offset });
                    return Err(status);
                }
            };
            if !bytes.is_empty() {
                offset += bytes.len() as u64;
                metrics::counter!("lockstep_raft_snapshot_received_bytes_total").increment(bytes.len() as u64);
                self.consensus.engine_step(move |engine| engine.receive(&bytes)).await?;
            }
            if last {
                return Ok(());
            }
        }
    }
}

async fn next_piece(pieces: &mut Pieces) -> Result<wire::SnapshotPiece, Status> {
    let next = timeout(STREAM_STALL_MAX, pieces.message()).await;
    let piece = next.map_err(|_| Status::deadline_exceeded("the snapshot stopped coming"))??;
    piece.ok_or_else(|| Status::aborted("the snapshot broke off"))
}

impl Consensus {
    /// Rejects an invalid snapshot. The sender retries. Nothing was installed, and the disk of this node is not at fault.
    async fn verify_received_snapshot(&self, id: &str, announced: &AppliedState) -> Result<(), Status> {
        let checked = run_blocking(&self.engine, |engine| engine.check_received()).await.map_err(stopped)?;
        let refused = match checked {
            Ok(info) if AppliedState::decode(Some(&info.meta)).as_ref() == Ok(announced) => return Ok(()),
            Ok(_) => "it is not the one that was announced".to_owned(),
            Err(StoreError::Rejected { cause }) => cause.to_owned(),
            Err(StoreError::Full { .. }) => return Err(Status::resource_exhausted(DISK_FULL)),
            Err(error) => return Err(stopped(self.fatal.disk(&error))),
        };
        tracing::warn!(id, refused, "rejected a snapshot from a peer");
        metrics::counter!("lockstep_raft_snapshots_refused_total").increment(1);
        Err(Status::data_loss(format!("the snapshot is refused: {refused}")))
    }

    /// Runs a blocking step of receiving a snapshot. Any store error except a full disk is fatal for the node.
    async fn engine_step(
        &self,
        step: impl FnOnce(&dyn Engine) -> Result<(), StoreError> + Send + 'static,
    ) -> Result<(), Status> {
        let done = run_blocking(&self.engine, step).await.map_err(stopped)?;
        done.map_err(|error| match error {
            // The next attempt discards the received pieces.
            StoreError::Full { .. } => Status::resource_exhausted(error.to_string()),
            error => stopped(self.fatal.disk(&error)),
        })
    }
}
