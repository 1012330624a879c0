//! The rollback check: asks the peers what they know of this node's disk, before and after it starts.
//!
//! Raft assumes that a node never forgets a vote or a synced entry. Each response comes from a peer that has proved its key, and
//! can show one of four things:
//!
//! | the peer | so |
//! | --- | --- |
//! | remembers a term or a committed entry on this disk ([`super::disk_history`]) that it lacks now | this disk was rolled back |
//! | has recorded that this node replaced the link key that it shows | this disk was rolled back |
//! | has gone on from an earlier state of this node's tables | the other disks were rolled back, and this one has lost writes |
//! | has applied more of the same log | no node without those entries may lead |
//!
//! Only the first is kept in memory. A rollback of a majority goes unnoticed while no other node runs.

use super::codec::{self, Undecodable};
use super::disk_history::{RolledBack, Seen};
use super::log::Log;
use super::types::LogId;
use crate::connections::{ConnectionKind, PeerConnections, cause};
use crate::limits::{
    ROLLBACK_CHECK_CALL_TIME_MAX, ROLLBACK_CHECK_INTERVAL, ROLLBACK_CHECK_RETRY_PAUSE, ROLLBACK_CHECK_TIME_MAX,
};
use crate::{Member, wire};
use futures::future::join_all;
use state_machine::history::History;
use std::io;
use std::time::Duration;
use store::StoreError;
use tokio::time::{Instant, sleep, timeout};
use tonic::{Code as C, Status};

/// Why this node must not go on with its disk.
#[derive(Debug, thiserror::Error)]
pub(super) enum Distrust {
    #[error("{0}")]
    RolledBack(RolledBack),
    #[error("the disk was rolled back: node {peer} knows that this node has replaced the link key on it")]
    RetiredKey { peer: u64 },
    #[error("the disks of other nodes were rolled back, and they have gone on without the last writes on this one")]
    Abandoned,
}

/// Why the check has failed.
#[derive(Debug)]
pub(super) enum CheckError {
    Distrusted(Distrust),
    Disk(StoreError),
}

/// What a peer knows.
#[derive(Default)]
struct Knowledge {
    seen: Seen,
    is_key_retired: bool,
    applied: Option<LogId>,
    history: Option<History>,
}

/// The response of a peer.
enum Response {
    Known(Knowledge),
    /// The peer did not respond in time, but may be alive.
    Late,
    /// The peer is down or starting.
    Absent,
}

/// Asks all `peers` before this node starts. Returns the silent peers.
pub(super) async fn check_before_start(
    connections: &PeerConnections,
    peers: Vec<Member>,
    log: &Log,
) -> Result<Vec<Member>, CheckError> {
    ask(connections, peers, ROLLBACK_CHECK_TIME_MAX, log).await
}

/// Asks all `peers` at once. Returns those that did not respond in time.
async fn ask(
    connections: &PeerConnections,
    peers: Vec<Member>,
    retry_time_max: Duration,
    log: &Log,
) -> Result<Vec<Member>, CheckError> {
    let responses = join_all(peers.iter().map(|peer| ask_with_retries(connections, peer, retry_time_max))).await;
    // The disk is read after the responses, so that it covers everything this node has reported meanwhile.
    let found = log.seen().map_err(CheckError::Disk)?;

    let mut silent = Vec::new();
    for (peer, response) in peers.into_iter().zip(responses) {
        let Some(knowledge) = response else {
            silent.push(peer);
            continue;
        };
        let (_, own) = log.applied().map_err(CheckError::Disk)?;
        judge(connections, peer.node_id, knowledge, found, &own).map_err(CheckError::Distrusted)?;
    }
    Ok(silent)
}

/// Compares what a peer knows with the log and the history on this disk.
fn judge(
    connections: &PeerConnections,
    peer: u64,
    Knowledge { seen, is_key_retired, applied, history }: Knowledge,
    found: Seen,
    own: &History,
) -> Result<(), Distrust> {
    if !found.covers(&seen) {
        return Err(Distrust::RolledBack(RolledBack { peer, seen, found }));
    }
    // A node stores its next key before the cluster retires the previous one.
    if is_key_retired && !connections.transport.has_renewed_key() {
        return Err(Distrust::RetiredKey { peer });
    }

    let Some(theirs) = history else { return Ok(()) };
    if own.is_abandoned_by(&theirs) {
        return Err(Distrust::Abandoned);
    }
    if !theirs.parts_from(own) {
        connections.disk_history.record_committed(applied);
    }
    Ok(())
}

/// Asks the silent peers until each has responded or left the membership.
pub(super) async fn retry_until_all_respond(
    connections: &PeerConnections,
    mut peers: Vec<Member>,
    is_member: impl Fn(&Member) -> bool,
    log: &Log,
) -> Result<(), CheckError> {
    while !peers.is_empty() {
        sleep(ROLLBACK_CHECK_INTERVAL).await;
        peers.retain(&is_member);
        peers = ask(connections, peers, Duration::ZERO, log).await?;
    }
    Ok(())
}

async fn ask_with_retries(connections: &PeerConnections, peer: &Member, retry_time_max: Duration) -> Option<Knowledge> {
    let begun = Instant::now();
    loop {
        match ask_one(connections, peer).await {
            Response::Known(knowledge) => return Some(knowledge),
            Response::Late if begun.elapsed() < retry_time_max => sleep(ROLLBACK_CHECK_RETRY_PAUSE).await,
            Response::Late | Response::Absent => return None,
        }
    }
}

async fn ask_one(connections: &PeerConnections, peer: &Member) -> Response {
    let request = wire::RecallRequest { header: Some(connections.header(peer.node_id)) };
    let mut client = connections.client(peer, ConnectionKind::Control);
    match timeout(ROLLBACK_CHECK_CALL_TIME_MAX, client.recall(request)).await {
        Ok(Ok(response)) => read_response(response.into_inner()).map_or(Response::Absent, Response::Known),
        // An older version, or a peer that does not know this node, remembers nothing.
        Ok(Err(status)) if matches!(status.code(), C::Unimplemented | C::PermissionDenied | C::Unauthenticated) => {
            Response::Known(Knowledge::default())
        }
        Ok(Err(status)) if !is_out_of_reach(&status) => Response::Absent,
        Ok(Err(_)) | Err(_) => Response::Late,
    }
}

fn read_response(response: wire::RecallResponse) -> Result<Knowledge, Undecodable> {
    Ok(Knowledge {
        seen: Seen { held: codec::read_log_id_option(response.held)?, term: response.term },
        is_key_retired: response.is_key_retired,
        applied: codec::read_log_id_option(response.applied)?,
        history: codec::read_history(response.history)?,
    })
}

/// Returns true if the connection failed, but was not refused.
fn is_out_of_reach(status: &Status) -> bool {
    cause::<io::Error>(status).is_some_and(|failure| failure.kind() != io::ErrorKind::ConnectionRefused)
}
