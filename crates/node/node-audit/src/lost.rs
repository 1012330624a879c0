//! Closes the audit trails that nobody writes any longer: those of removed nodes, and those that a node has abandoned.

use crate::key;
use crate::key::{named_blocks, sign};
use crate::serve::inventory;
use crate::source::Source;
use audit_trail::{Holding, Inventory, TrailName};
use node_base::NodeError;
use node_records::records::is_removed;
use node_state::MemberState;
use state_machine::{NodeId, Region, Replica as _};

/// Signs the last records of each such trail, once every other member has sent its copy of them.
pub(crate) async fn end_trails(member: &MemberState, region: &Region) -> Result<(), NodeError> {
    let candidates = candidates(member);
    if candidates.is_empty() {
        return Ok(());
    }

    let mut peers = Vec::new();
    for peer in member.others() {
        peers.push(fetch_from(member, &peer, &candidates).await?);
    }

    let own = inventory(member).await.map_err(member.audit.failed())?;
    for trail in candidates {
        if own.may_end(&trail, &peers) {
            end(member, region.clone(), trail).await?;
        }
    }
    Ok(())
}

/// The open trails whose node was removed, or has another open one.
fn candidates(member: &MemberState) -> Vec<TrailName> {
    let archive = &member.audit.archive;
    let mut open = archive.offered();
    open.retain(|trail| !archive.has_ended(trail));

    let view = member.node.local();
    let has_sibling = |trail: &TrailName| open.iter().any(|other| other != trail && other.node() == trail.node());
    open.iter().filter(|trail| is_removed(&*view, NodeId(trail.node())) || has_sibling(trail)).cloned().collect()
}

/// Fetches what a peer has of `trails`, and returns its inventory.
async fn fetch_from(member: &MemberState, peer: &raft::Member, trails: &[TrailName]) -> Result<Inventory, NodeError> {
    let mut source = Source::of(member, peer).await?;
    let listing = source.list().await?;
    for trail in trails {
        source.fetch(&listing, trail).await?;
    }

    // A peer up to release 0.3.0 has just sent all that it has, and signs any later records itself.
    Ok(listing.inventory.unwrap_or_else(|| Inventory {
        node: peer.node_id,
        trails: [(listing.own, Holding { is_own: true, ..Holding::default() })].into(),
        dismissed: trails.iter().map(TrailName::node).collect(),
    }))
}

async fn end(member: &MemberState, region: Region, trail: TrailName) -> Result<(), NodeError> {
    let key = key::audit_key(member, &region).await?;
    // The last block of each trail, as recorded in the tables.
    let others = named_blocks(&*member.node.local());
    let vault = member.vault.clone();
    let ended = member.audit.run(move |archive| {
        let sign = |header: &[u8]| sign(&vault, &region, &key, header);
        archive.end(&trail, &others, &sign)
    });
    ended.await.map_err(member.audit.failed())
}
