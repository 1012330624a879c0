//! A keeper copies the trails of all other nodes, so that it can search all records, and none is lost with a disk.
//!
//! A node's directory is marked as partial from before it stops copying until it has caught up again.

use super::keepers::{is_asked_to_keep_all, keepers};
use super::lost;
use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{CopyAuditTrailRequest, CopyAuditTrailResponse};
use crate::state::member::Member;
use crate::state::peers::dial::{Peer, dial};
use audit_trail::{Piece, TrailName};
use raft::PeerName;
use state_machine::{NodeId, Region, Replica as _};
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tokio_util::sync::{CancellationToken, DropGuard};

/// One task for each peer and address.
type Copiers = BTreeMap<(NodeId, String), Copier>;

/// The task that copies from one peer. Dropping it cancels the task.
struct Copier {
    progress: Arc<Progress>,
    _stop: DropGuard,
}

#[derive(Default)]
struct Progress {
    /// This node has caught up with the peer.
    caught_up: AtomicBool,
    /// The peer had the records of all nodes then.
    has_all_trails: AtomicBool,
}

/// Whether a peer without new records holds a request.
#[derive(PartialEq, Eq)]
enum Wait {
    No,
    ForRecords,
}

/// What was copied, from the least to the most.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Copied {
    Nothing,
    Lines,
    Blocks,
}

/// Copies from every other member while this node is a keeper. Runs until the node stops.
pub(crate) async fn run(member: Arc<Member>, region: Region) {
    let mut trigger = member.trigger();
    let mut reported = false;
    let mut copiers = Copiers::new();
    loop {
        match member.stop.run_until_cancelled(reconcile(&member, &region, &mut copiers)).await {
            // Not worth a warning: a removed node's trail is not ended while a peer that may have more of it is down.
            None | Some(Ok(()) | Err(NodeError::Peer { .. })) => reported = false,
            Some(Err(cause)) => {
                if !reported {
                    tracing::warn!(%cause, "failed to update the copies of audit trails; retrying");
                }
                reported = true;
            }
        }

        // The progress of copiers does not wake the trigger.
        let is_catching_up = member.audit.archive.is_partial() && !copiers.is_empty();
        let idle = if is_catching_up { limits::RECONCILE_INTERVAL } else { limits::IDLE_INTERVAL };
        if !trigger.next(limits::RECONCILE_INTERVAL, idle).await {
            return;
        }
    }
}

/// Makes the copiers and the partial mark follow the membership.
async fn reconcile(member: &Arc<Member>, region: &Region, copiers: &mut Copiers) -> Result<(), NodeError> {
    if member.is_removed() {
        // Its directory stays valid for the time until its removal.
        copiers.clear();
        return Ok(());
    }

    let mut other_keepers: BTreeSet<u64> = keepers(&*member.node.local()).iter().map(|node| node.node_id).collect();
    let is_keeper = other_keepers.remove(&member.identity.node.0);
    // A node with empty tables knows no keeper, and would count as caught up at once.
    let keeps_all = is_keeper || (!other_keepers.is_empty() && is_asked_to_keep_all(&member.audit.archive));
    if !keeps_all {
        // Its copies stay until they expire, because the new keepers may not have them yet.
        set_partial(member, true).await?;
        copiers.clear();
        return Ok(());
    }

    let others = member.others();
    copiers.retain(|(id, address), _| others.iter().any(|peer| peer.id() == *id && peer.peer_addr == *address));

    // A new keeper asks the keepers first. Another node's own trail can begin earlier or later than their copies,
    // and copying from both at once would skip the blocks between.
    let copies_from_all = !member.audit.archive.is_partial() || has_caught_up(copiers, &other_keepers);
    for peer in others {
        if copies_from_all || other_keepers.contains(&peer.node_id) {
            copiers.entry((peer.id(), peer.peer_addr.clone())).or_insert_with(|| start_copier(member, peer));
        }
    }

    if copies_from_all && has_caught_up(copiers, &other_keepers) {
        set_partial(member, false).await?;
    }
    if member.audit.archive.is_partial() {
        return Ok(());
    }
    lost::end_trails(member, region).await
}

fn start_copier(member: &Arc<Member>, peer: raft::Member) -> Copier {
    let progress = Arc::new(Progress::default());
    let stop = member.stop.child_token();
    member.tasks.spawn(copy_from(member.clone(), peer, progress.clone(), stop.clone()));
    Copier { progress, _stop: stop.drop_guard() }
}

/// True once this node has copied from a peer with all trails, or else from every peer that has a copier.
fn has_caught_up(copiers: &Copiers, other_keepers: &BTreeSet<u64>) -> bool {
    if copiers.values().any(|copier| copier.progress.has_all_trails.load(Ordering::Acquire)) {
        return true;
    }

    // A joining node can have the tables before it knows the membership, and then has no copiers.
    let covers_keepers = other_keepers.iter().all(|keeper| copiers.keys().any(|(id, _)| id.0 == *keeper));
    covers_keepers && copiers.values().all(|copier| copier.progress.caught_up.load(Ordering::Acquire))
}

async fn set_partial(member: &Member, is_partial: bool) -> Result<(), NodeError> {
    let audit = &member.audit;
    if audit.archive.is_partial() == is_partial {
        return Ok(());
    }
    let marked = audit.run(move |archive| archive.set_partial(is_partial)).await;
    marked.map_err(NodeError::file("cannot write the audit trail in", audit.archive.directory()))
}

async fn copy_from(member: Arc<Member>, peer: raft::Member, progress: Arc<Progress>, stop: CancellationToken) {
    let copying = async {
        let mut reported = false;
        loop {
            let Err(cause) = follow(&member, &peer, &progress).await;
            // A peer that is down is in the status already.
            if !reported && !matches!(cause, NodeError::Peer { .. }) {
                tracing::warn!(%cause, peer = peer.name, "failed to copy the audit trail of a peer");
                reported = true;
            }
            tokio::time::sleep(limits::AUDIT_COPY_RETRY).await;
        }
    };
    stop.run_until_cancelled(copying).await;
}

/// Copies all trails that a peer has, and then the new records of its own trail.
async fn follow(member: &Member, peer: &raft::Member, progress: &Progress) -> Result<Infallible, NodeError> {
    let mut client = connect(member, peer).await?;
    let own = catch_up(member, &mut client, peer, progress).await?;

    // The peer holds each request for a while if it has no new records, so this loop does not spin.
    loop {
        copy(member, &mut client, peer, &own, Wait::ForRecords).await?;

        // The peer may have got the other trails meanwhile.
        if member.audit.archive.is_partial() {
            catch_up(member, &mut client, peer, progress).await?;
        }
    }
}

/// Copies the trails that a peer has now. Returns the one that it writes.
async fn catch_up(
    member: &Member,
    client: &mut Peer,
    peer: &raft::Member,
    progress: &Progress,
) -> Result<TrailName, NodeError> {
    // A request without a trail lists the peer's trails.
    let CopyAuditTrailResponse { own, trails, partial, .. } =
        ask(client, peer, CopyAuditTrailRequest::default()).await?;
    let parse_name = |text: String| text.parse::<TrailName>().map_err(|cause| NodeError::peer(&peer.peer_addr, cause));
    let own = parse_name(own)?;

    let others = member.others();
    for trail in trails {
        let trail = parse_name(trail)?;
        // A previous keeper's copy may end long before the blocks that the writer still has. That would leave a gap.
        let has_better_source = partial && others.iter().any(|writer| writer.node_id == trail.node());
        if trail != own && trail != *member.audit.archive.own() && !has_better_source {
            copy_to_end(member, client, peer, &trail).await?;
        }
    }

    // A busy peer always has more, so reaching its journal has to be enough.
    while copy(member, client, peer, &own, Wait::No).await? == Copied::Blocks {}

    progress.caught_up.store(true, Ordering::Release);
    progress.has_all_trails.store(!partial, Ordering::Release);
    Ok(own)
}

pub(super) async fn connect(member: &Member, peer: &raft::Member) -> Result<Peer, NodeError> {
    let name = PeerName { node: peer.id(), cluster: member.cluster() }.to_string();
    let client = dial(&peer.peer_addr, &name, member.client_tls()).await?;
    Ok(client.max_decoding_message_size(limits::AUDIT_MESSAGE_BYTES_MAX))
}

/// Copies a trail until the peer has no more.
pub(super) async fn copy_to_end(
    member: &Member,
    client: &mut Peer,
    peer: &raft::Member,
    trail: &TrailName,
) -> Result<Copied, NodeError> {
    let mut most = Copied::Nothing;
    loop {
        match copy(member, client, peer, trail, Wait::No).await? {
            Copied::Nothing => return Ok(most),
            copied => most = most.max(copied),
        }
    }
}

/// Copies the next piece of a trail.
async fn copy(
    member: &Member,
    client: &mut Peer,
    peer: &raft::Member,
    trail: &TrailName,
    wait: Wait,
) -> Result<Copied, NodeError> {
    let audit = &member.audit;
    let failed = || NodeError::file("cannot copy an audit trail to", audit.archive.directory());
    let (block, offset) = audit.archive.copied(trail).map_err(failed())?;
    let request = CopyAuditTrailRequest { trail: trail.to_string(), block, offset, no_wait: wait == Wait::No };
    let CopyAuditTrailResponse { blocks, lines, partial, first_block, .. } = ask(client, peer, request).await?;
    let (piece, copied) = match (blocks.is_empty(), lines.is_empty()) {
        (true, true) => return Ok(Copied::Nothing),
        (true, false) => (Piece::Lines { number: block, offset, lines }, Copied::Lines),
        (false, _) => (Piece::Blocks(blocks), Copied::Blocks),
    };

    let trail = trail.clone();
    let written = audit.run(move |archive| {
        archive.copy(&trail, &piece)?;
        if archive.is_partial() && !partial {
            archive.remove_stale_copy(&trail, first_block)?;
        }
        Ok(())
    });
    written.await.map_err(failed())?;
    Ok(copied)
}

pub(super) async fn ask(
    client: &mut Peer,
    peer: &raft::Member,
    request: CopyAuditTrailRequest,
) -> Result<CopyAuditTrailResponse, NodeError> {
    let response = client.copy_audit_trail(request).await;
    Ok(response.map_err(|status| NodeError::peer(&peer.peer_addr, status.message()))?.into_inner())
}
