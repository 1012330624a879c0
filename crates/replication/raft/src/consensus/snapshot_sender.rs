//! Sends the snapshot to a peer that is behind the log. A transfer may take any time, and fails when the peer falls silent.

use super::codec;
use super::snapshot::{Snapshot, SnapshotData};
use super::types::{Types, Vote};
use crate::blocking::run_blocking;
use crate::connections::{ConnectionKind, PeerClient, PeerConnections};
use crate::limits::{SNAPSHOT_INSTALL_TIME_MAX, SNAPSHOT_PIECE_BYTES, STREAM_STALL_MAX};
use crate::wire::snapshot_progress::Step;
use crate::{EngineView, Fatal, Member, wire};
use futures::{Stream, StreamExt as _};
use openraft::errors::{NetworkError, ReplicationClosed, StreamingError, Unreachable};
use prost::Message as _;
use state_machine::history::History;
use std::sync::Arc;
use store::Engine;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::{Code, Status};

/// The engine with the snapshot, and the reaction if that is damaged.
#[derive(Clone)]
pub(super) struct SnapshotSource {
    pub(super) engine: Arc<dyn Engine>,
    pub(super) fatal: Fatal,
}

/// Sends the current snapshot to a peer. Returns its response after it has installed the snapshot.
pub(super) async fn send(
    source: &SnapshotSource,
    connections: &PeerConnections,
    peer: &Member,
    vote: Vote,
    snapshot: Snapshot,
) -> Result<wire::SnapshotResponse, StreamingError<Types>> {
    let SnapshotData::Current { id, bytes } = snapshot.snapshot else {
        return Err(StreamingError::Closed(ReplicationClosed::new("only a snapshot at rest is sent")));
    };
    let info = source.engine.current_snapshot().inspect_err(|error| source.fatal.if_damaged(error)).ok().flatten();
    let Some(info) = info.filter(|info| info.id == id) else {
        return Err(StreamingError::Network(NetworkError::from_string("the snapshot was replaced by a newer one")));
    };

    tracing::info!(peer = peer.node_id, id, bytes, "sending a snapshot");
    // The first piece only describes the snapshot. The bytes follow.
    let first = wire::SnapshotPiece {
        header: Some(connections.header(peer.node_id)),
        vote: Some(codec::vote(&vote)),
        id,
        state: prost::Message::decode(info.meta.as_slice()).ok(),
        history: Some(History::of(&EngineView::new(source.engine.view(), &source.fatal)).encode_to_vec()),
        ..Default::default()
    };

    let response = match resume(connections.client(peer, ConnectionKind::Bulk), source, first.clone()).await {
        Err(status) if status.code() == Code::Unimplemented => {
            // Without reports, only the pings of this connection detect a dead peer.
            send_whole(connections.client(peer, ConnectionKind::Log), source, first).await
        }
        response => response,
    };
    response.map_err(|status| StreamingError::Unreachable(Unreachable::new(&status)))
}

/// Sends the bytes that the peer does not have yet.
async fn resume(
    mut client: PeerClient,
    source: &SnapshotSource,
    first: wire::SnapshotPiece,
) -> Result<wire::SnapshotResponse, Status> {
    // The connection's task polls the pieces. It has to stop with this call, or it would keep the peer from the next transfer.
    let ended = CancellationToken::new();
    let _end_on_drop = ended.clone().drop_guard();
    let (resume_at, offset) = mpsc::channel(1);
    let stream = resumed_pieces(source.clone(), first, offset, ended);

    let stalled = |_| Status::deadline_exceeded("the receiver of a snapshot fell silent");
    let mut reports = timeout(STREAM_STALL_MAX, client.transfer_snapshot(stream)).await.map_err(stalled)??.into_inner();
    while let Some(report) = timeout(STREAM_STALL_MAX, reports.message()).await.map_err(stalled)?? {
        match report.step {
            Some(Step::ResumeAt(offset)) => {
                // If the pieces have ended, the reports end with the reason.
                let _ = resume_at.try_send(offset);
            }
            Some(Step::Installed(response)) => return Ok(response),
            None => {}
        }
    }
    Err(Status::aborted("the receiver of a snapshot ended the call"))
}

/// The first piece, and once the peer has named an offset, the bytes from there.
fn resumed_pieces(
    source: SnapshotSource,
    first: wire::SnapshotPiece,
    offset: mpsc::Receiver<u64>,
    ended: CancellationToken,
) -> impl Stream<Item = wire::SnapshotPiece> + Send + 'static {
    let id = first.id.clone();
    let pieces_from = move |offset| pieces(source.clone(), id.clone(), offset);
    let rest = ReceiverStream::new(offset).take(1).flat_map(pieces_from);
    futures::stream::iter([first]).chain(rest).take_until(ended.cancelled_owned())
}

/// Sends all bytes to a peer whose version cannot resume.
async fn send_whole(
    mut client: PeerClient,
    source: &SnapshotSource,
    first: wire::SnapshotPiece,
) -> Result<wire::SnapshotResponse, Status> {
    let rest = pieces(source.clone(), first.id.clone(), 0);
    let stream = futures::stream::iter([first]).chain(rest);
    let sent = timeout(SNAPSHOT_INSTALL_TIME_MAX, client.install_snapshot(stream)).await;
    Ok(sent.map_err(|_| Status::deadline_exceeded("a snapshot took too long"))??.into_inner())
}

/// The bytes of a snapshot from `offset`. Ends early on a read error, and the receiver rejects the incomplete snapshot.
fn pieces(source: SnapshotSource, id: String, offset: u64) -> impl Stream<Item = wire::SnapshotPiece> + Send + 'static {
    // The state is the next offset, or `None` after the empty piece that marks the end.
    futures::stream::unfold(Some(offset), move |offset| {
        let SnapshotSource { engine, fatal } = source.clone();
        let id = id.clone();
        async move {
            let offset = offset?;
            let read = run_blocking(&engine, move |engine| engine.read_snapshot(&id, offset, SNAPSHOT_PIECE_BYTES));
            let bytes = read.await.ok()?.inspect_err(|error| fatal.if_damaged(error)).ok()??;
            let next = (!bytes.is_empty()).then_some(offset + bytes.len() as u64);
            let piece = wire::SnapshotPiece { bytes: bytes.into(), last: next.is_none(), ..Default::default() };
            Some((piece, next))
        }
    })
}
