//! A keeper copies the trails of all other nodes, so that it can search all records, and none is lost with a disk.
//!
//! It follows the trail that each peer writes, and every few seconds fetches whatever else that peer has and it lacks.
//! A node's directory is marked as partial from before it stops copying until it has caught up again.

use crate::keepers::{is_asked_to_keep_all, keepers};
use crate::source::Source;
use crate::{limits, lost};
use futures::future::BoxFuture;
use node_base::NodeError;
use node_state::MemberState;
use state_machine::{NodeId, Region, Replica as _};
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tokio::time::Instant;
use tokio_util::sync::{CancellationToken, DropGuard};

/// One task for each peer and address.
type Copiers = BTreeMap<(NodeId, String), Copier>;

/// The task that copies from one peer. Dropping it cancels the task.
struct Copier {
    progress: Arc<Progress>,
    /// Since when the peer is no member at this address.
    left_at: Option<Instant>,
    _stop: DropGuard,
}

#[derive(Default)]
struct Progress {
    /// This node has caught up with the peer.
    caught_up: AtomicBool,
    /// The peer had the records of all nodes then.
    has_all_trails: AtomicBool,
}

/// Copies from every other member while this node is a keeper. Runs until the node stops.
pub fn run(member: Arc<MemberState>, region: Region) -> BoxFuture<'static, ()> {
    Box::pin(async move {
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
            let is_lingering = copiers.values().any(|copier| copier.left_at.is_some());
            let idle = if is_catching_up || is_lingering {
                node_base::limits::RECONCILE_INTERVAL
            } else {
                node_base::limits::IDLE_INTERVAL
            };
            if !trigger.next(node_base::limits::RECONCILE_INTERVAL, idle).await {
                return;
            }
        }
    })
}

/// Makes the copiers and the partial mark follow the membership.
async fn reconcile(member: &Arc<MemberState>, region: &Region, copiers: &mut Copiers) -> Result<(), NodeError> {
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
    copiers.retain(|(id, address), copier| {
        let is_member = others.iter().any(|peer| peer.id() == *id && peer.peer_addr == *address);
        copier.left_at = (!is_member).then(|| copier.left_at.unwrap_or_else(Instant::now));
        copier.left_at.is_none_or(|left_at| left_at.elapsed() < limits::AUDIT_COPY_LINGER)
    });
    for peer in others {
        copiers.entry((peer.id(), peer.peer_addr.clone())).or_insert_with(|| start_copier(member, peer));
    }

    if has_caught_up(copiers, &other_keepers) {
        set_partial(member, false).await?;
    }

    // One keeper signs the end of a trail and the others copy it, so that all have the same chain.
    let is_first_keeper = is_keeper && other_keepers.iter().all(|other| *other > member.identity.node.0);
    if !is_first_keeper || member.audit.archive.is_partial() {
        return Ok(());
    }
    lost::end_trails(member, region).await
}

fn start_copier(member: &Arc<MemberState>, peer: raft::Member) -> Copier {
    let progress = Arc::new(Progress::default());
    let stop = member.stop.child_token();
    member.tasks.spawn(copy_from(member.clone(), peer, progress.clone(), stop.clone()));
    Copier { progress, left_at: None, _stop: stop.drop_guard() }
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

async fn set_partial(member: &MemberState, is_partial: bool) -> Result<(), NodeError> {
    let audit = &member.audit;
    if audit.archive.is_partial() == is_partial {
        return Ok(());
    }
    let marked = audit.run(move |archive| archive.set_partial(is_partial)).await;
    marked.map_err(audit.failed())
}

async fn copy_from(member: Arc<MemberState>, peer: raft::Member, progress: Arc<Progress>, stop: CancellationToken) {
    // Also between two connections.
    let _guard = member.audit.add_source(peer.id());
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

/// Alternates between an exchange of all trails and the new records of the peer's own trail.
async fn follow(member: &MemberState, peer: &raft::Member, progress: &Progress) -> Result<Infallible, NodeError> {
    let mut source = Source::of(member, peer).await?;
    loop {
        let (listing, _) = source.exchange().await?;
        progress.caught_up.store(true, Ordering::Release);
        progress.has_all_trails.store(!listing.is_partial, Ordering::Release);

        // The peer holds each request for a while if it has no new records, so this loop does not spin.
        let exchanged_at = Instant::now();
        while exchanged_at.elapsed() < limits::AUDIT_EXCHANGE_INTERVAL {
            source.follow(&listing.own).await?;
        }
    }
}
