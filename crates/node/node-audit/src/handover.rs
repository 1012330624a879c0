//! Makes the removal of a node wait until a remaining voter has its audit records.

use crate::limits;
use crate::serve::synced_inventory;
use crate::source::{Listing, Source};
use futures::future::{BoxFuture, select_all};
use node_base::NodeError;
use node_state::MemberState;
use state_machine::NodeId;

/// Waits until another voter has on disk all records that `leaving` has now, of every trail. If `leaving` is down, until
/// another voter has caught up with the keepers.
///
/// # Errors
/// [`NodeError::Refused`] after [`limits::AUDIT_HANDOVER_TIMEOUT`]. The copying goes on, so a retry can succeed.
pub fn wait_for_copies(member: &MemberState, leaving: NodeId) -> BoxFuture<'_, Result<(), NodeError>> {
    Box::pin(async move {
        let mut remaining = member.node.status().voters;
        remaining.retain(|voter| voter.id() != leaving);
        let leaving = member.node.members().into_iter().find(|node| node.id() == leaving);
        // Apply rejects the removal of the last voter.
        let Some(leaving) = leaving.filter(|_| !remaining.is_empty()) else { return Ok(()) };

        let copied = async {
            let records = list(member, &leaving).await.ok();
            select_all(remaining.iter().map(|voter| Box::pin(wait_at(member, voter, records.as_ref())))).await;
        };
        tokio::time::timeout(limits::AUDIT_HANDOVER_TIMEOUT, copied).await.map_err(|_| {
            NodeError::Refused(format!(
                "no other voter has copied the audit records of node {} yet. Keep it running and try again; --force removes \
                 the node anyway",
                leaving.node_id
            ))
        })
    })
}

async fn wait_at(member: &MemberState, voter: &raft::Member, leaving: Option<&Listing>) {
    while !list(member, voter).await.is_ok_and(|remaining| has_copies(&remaining, leaving)) {
        tokio::time::sleep(node_base::limits::RECONCILE_INTERVAL).await;
    }
}

fn has_copies(remaining: &Listing, leaving: Option<&Listing>) -> bool {
    match (&remaining.inventory, leaving.and_then(|leaving| leaving.inventory.as_ref())) {
        (Some(remaining), Some(leaving)) => remaining.covers(leaving),
        // The leaving node is down, or one of the two runs a release up to 0.3.0.
        _ => !remaining.is_partial,
    }
}

async fn list(member: &MemberState, node: &raft::Member) -> Result<Listing, NodeError> {
    if node.id() != member.identity.node {
        return Source::of(member, node).await?.list_synced().await;
    }

    let archive = &member.audit.archive;
    let is_partial = archive.is_partial();
    let inventory = Some(synced_inventory(member).await.map_err(member.audit.failed())?);
    Ok(Listing { own: archive.own().clone(), trails: archive.names(), is_partial, inventory, public_keys: None })
}
