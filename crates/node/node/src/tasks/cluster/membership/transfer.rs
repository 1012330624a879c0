//! Transfers leadership. The operator may send the request to any member.

use crate::NodeError;
use crate::base::messages::v1::HandOverRequest;
use crate::state::member::Member;
use node_peers::dial::{Peer, dial};
use node_peers::leadership::hand_over;
use raft::PeerName;
use state_machine::{NodeId, Replica as _};

impl Member {
    /// Hands leadership to `to`, or for `None` to the voter with the least lag. Returns the new leader.
    ///
    /// # Errors
    /// When no leader is known, or it rejects the transfer.
    pub(crate) async fn transfer(&self, to: Option<NodeId>) -> Result<NodeId, NodeError> {
        if self.node.leader().is_none() {
            // A read waits for the end of an election.
            let _ = self.node.read().await;
        }
        if to.is_some() && self.node.leader() == to {
            // The target seems to lead already, but may have been deposed. A read confirms the leader with a quorum.
            self.node.read().await.map_err(state_machine::ProposeError::from)?;
        }

        let leader = self.node.leader().ok_or_else(|| NodeError::Refused("no leader is known".to_owned()))?;
        if Some(leader) == to {
            return Ok(leader);
        }
        if leader == self.identity.node {
            return Ok(hand_over(&self.node, to).await?);
        }

        // Forward the request to the leader. The node id 0 lets it choose the target.
        let (name, mut peer) = self.dial_leader(leader).await?;
        let reply = peer.hand_over(HandOverRequest { node_id: to.map_or(0, |to| to.0) }).await;
        let reply = reply.map_err(|status| NodeError::peer(&name, status.message()))?;
        Ok(NodeId(reply.into_inner().leader_id))
    }

    /// Connects to another node that leads. Returns its name for errors, and its client.
    pub(super) async fn dial_leader(&self, leader: NodeId) -> Result<(String, Peer), NodeError> {
        let found = self.others().into_iter().find(|member| member.id() == leader);
        let found = found.ok_or_else(|| NodeError::Refused("the leader is not a known member".to_owned()))?;
        let name = PeerName { node: leader, cluster: self.cluster() };
        let peer = dial(&found.peer_addr, &name.to_string(), self.client_tls()).await?;
        Ok((found.name, peer))
    }
}
