//! The leader's part of a removal, in the order of [`membership::removal`].
//!
//! If the leader fails after a demotion, the reconciler gives the node its vote back. After the revocation, it completes the removal.

use super::voter_change::ChangeError;
use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::RemoveVoterRequest;
use crate::state::member::Member;
use membership::removal::{self, Removal};
use node_records::records;
use state_machine::{NodeId, Replica as _};
use tokio::sync::MutexGuard;
use tokio::time::{Instant, sleep};
use tonic::Code;

impl Member {
    /// Has the leader run [`Self::remove_as_leader`]. Even a learner needs that, because it may be about to get a vote.
    pub(super) async fn remove_at_leader(&self, node: NodeId, force: bool) -> Result<(), NodeError> {
        self.catch_up().await?;
        let leader = self.node.leader().ok_or(ChangeError::NoLeader)?;
        if leader == node && self.voter_ids().len() == 1 {
            // Apply rejects the removal of the last voter.
            return self.propose_removal(node).await;
        }
        if leader == self.identity.node {
            return self.remove_as_leader(node, force, &self.changing_membership.lock().await).await;
        }

        let (name, mut peer) = self.dial_leader(leader).await?;
        match peer.remove_voter(RemoveVoterRequest { node_id: node.0, force }).await {
            Ok(_) => Ok(()),
            // A leader of 0.2.0 or earlier can only revoke first.
            Err(status) if status.code() == Code::Unimplemented => self.propose_removal(node).await,
            Err(status) if status.code() == Code::FailedPrecondition => {
                Err(NodeError::Refused(status.message().to_owned()))
            }
            Err(status) => Err(NodeError::peer(&name, status.message())),
        }
    }

    /// Removes another node, with the lock of `changing_membership`. Returns once a membership without it is committed.
    pub(crate) async fn remove_as_leader(
        &self,
        node: NodeId,
        force: bool,
        locked: &MutexGuard<'_, ()>,
    ) -> Result<(), NodeError> {
        self.catch_up().await?;
        if !self.leads() || node == self.identity.node {
            return Err(NodeError::Refused("the leader has changed: try again".to_owned()));
        }
        if self.node.status().is_changing {
            self.node.settle().await?;
        }

        if let Some(Removal { change, demotes_first }) = self.plan_removal(node) {
            if !force {
                wait_until_removable(node, || self.prepare_change(&change, locked)).await?;
            }
            if demotes_first {
                self.node.set_voters(change.to).await?;
                faults::point("node.removal.demoted");
            }
        }

        self.propose_removal(node).await?;
        match self.node.remove(node).await {
            Ok(()) | Err(raft::ManageError::NoSuchMember(_)) => Ok(()),
            Err(cause) => Err(NodeError::Refused(format!("{} ({cause})", vote_still_counts(node)))),
        }
    }

    /// As [`removal::plan`], for this node's tables and membership.
    pub(super) fn plan_removal(&self, node: NodeId) -> Option<Removal> {
        let nodes = records::nodes(&self.node.local());
        removal::plan(&records::roster(&nodes), &self.voter_ids(), node)
    }
}

/// Repeats a check for a while: healthy voters are not ready for a moment after an election or a change of the keyring.
pub(super) async fn wait_until_removable<Check>(node: NodeId, check: impl Fn() -> Check) -> Result<(), NodeError>
where
    Check: Future<Output = Result<(), ChangeError>>,
{
    let deadline = Instant::now() + limits::VOTERS_TIMEOUT;
    while let Err(cause) = check().await {
        if Instant::now() >= deadline {
            return Err(NodeError::Refused(format!(
                "node {node} was not removed: {cause}. Bring the other voters back or remove them first; --force removes the node anyway"
            )));
        }
        sleep(node_base::limits::RECONCILE_INTERVAL).await;
    }
    Ok(())
}

/// Tells an operator of a removal that is only half done.
pub(super) fn vote_still_counts(node: NodeId) -> String {
    format!("node {node} was removed, but its vote still counts: stop it once `lockstep status` does not list it")
}
