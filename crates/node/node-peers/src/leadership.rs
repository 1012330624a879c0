//! Transfers leadership to another voter.

use futures::future::BoxFuture;
use raft::{ManageError, Node};
use state_machine::NodeId;

/// Hands leadership to `to`, or for `None` to the voter with the least lag. Must be called on the leader. Never chooses a dead
/// voter: this node stops accepting writes when the transfer begins, so no node would accept any.
///
/// # Errors
/// [`ManageError`]
pub fn hand_over(node: &Node, to: Option<NodeId>) -> BoxFuture<'_, Result<NodeId, ManageError>> {
    Box::pin(async move {
        let status = node.status();
        let me = status.member.id();
        let dead = node.voters().map(|voters| voters.dead).unwrap_or_default();
        let is_dead = |id: &NodeId| dead.iter().any(|dead| dead.member.id() == *id);
        let lag = |id: NodeId| status.peers.iter().find(|peer| peer.node == id).map_or(u64::MAX, |peer| peer.lag);

        let mut voters = status.voters.iter().map(raft::Member::id).filter(|id| *id != me);
        let chosen = match to {
            None => {
                let least_lagging = voters.filter(|id| !is_dead(id)).min_by_key(|id| lag(*id));
                least_lagging.ok_or_else(|| ManageError::Refused("no other voter is alive".to_owned()))?
            }
            Some(to) => voters.find(|id| *id == to).ok_or(ManageError::NoSuchMember(to))?,
        };
        if is_dead(&chosen) {
            return Err(ManageError::Refused(format!("node {chosen} does not respond")));
        }
        node.transfer_leader(chosen).await
    })
}
