//! Takes a voter's vote before its key is revoked.
//!
//! A change of the membership needs a majority of the old voters too. With an odd number of voters, a majority of those that stay is
//! one. With an even number, it may take the vote of the leaving node. But no peer connects to a revoked node, so a restart between
//! the revocation and the change would stop the cluster for good.
//!
//! If the leader fails between the two steps, the node is a learner, and the reconciler gives its vote back.

use crate::NodeError;
use crate::base::messages::v1::RemoveVoterRequest;
use crate::state::member::Member;
use crate::state::peers::records;
use state_machine::{NodeId, ProposeError, Replica as _};
use std::collections::BTreeSet;
use tokio::sync::MutexGuard;
use tonic::Code;

impl Member {
    /// Has the leader run [`Self::demote_and_remove`]. Even a learner needs that, because it may be about to get a vote.
    pub(super) async fn remove_voter(&self, node: NodeId) -> Result<(), NodeError> {
        // A read waits for the end of an election.
        self.node.read().await.map_err(ProposeError::from)?;
        let leader = self.node.leader().ok_or_else(|| NodeError::Refused("no leader is known".to_owned()))?;
        if leader == node && self.node.status().voters.len() == 1 {
            // Apply rejects the removal of the last voter.
            return self.propose_removal(node).await;
        }
        if leader == self.identity.node {
            return self.demote_and_remove(node, &self.changing_membership.lock().await).await;
        }

        let (name, mut peer) = self.dial_leader(leader).await?;
        match peer.remove_voter(RemoveVoterRequest { node_id: node.0 }).await {
            Ok(_) => Ok(()),
            // A leader of 0.2.0 or earlier can only revoke first.
            Err(status) if status.code() == Code::Unimplemented => self.propose_removal(node).await,
            Err(status) => Err(NodeError::peer(&name, status.message())),
        }
    }

    /// Removes another node, after taking its vote if the change may need it. Runs on the leader, with the lock of `changing_membership`.
    pub(crate) async fn demote_and_remove(&self, node: NodeId, _locked: &MutexGuard<'_, ()>) -> Result<(), NodeError> {
        if !self.leads() || node == self.identity.node {
            return Err(NodeError::Refused("the leader has changed: try again".to_owned()));
        }
        if self.node.status().is_changing {
            self.node.settle().await?;
        }

        let mut voters = self.unrevoked_voters();
        let counts = [voters.len(), self.node.status().voters.len()];
        if voters.remove(&node) && counts.iter().any(|count| count.is_multiple_of(2)) {
            self.node.set_voters(voters).await?;
            faults::point("node.removal.demoted");
        }
        self.propose_removal(node).await
    }

    fn unrevoked_voters(&self) -> BTreeSet<NodeId> {
        let view = self.node.local();
        let voters = self.node.status().voters;
        voters.iter().map(raft::Member::id).filter(|id| !records::is_removed(&*view, *id)).collect()
    }
}
