//! Asks the voters before they change, and sees the change committed. [`membership::voters`] has the rule.
//!
//! `docs/decisions/0203-voters-are-asked-before-they-change.md` has the reasons.

use super::status;
use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::Phase;
use crate::state::member::Member;
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use membership::voters::{Change, NoMajority, Response};
use state_machine::cluster::{self, KeyringRecord};
use state_machine::{NodeId, ProposeError, Replica as _};
use std::collections::BTreeSet;
use tokio::sync::MutexGuard;
use tokio::time::{sleep, timeout};

/// Why the voters stay as they are.
#[derive(Debug, thiserror::Error)]
pub(super) enum ChangeError {
    #[error("{0}: the cluster would stop")]
    NoMajority(#[from] NoMajority),
    #[error("no leader with a majority responds")]
    NoLeader,
    #[error("the keyring is being changed")]
    KeyringChanged,
}

impl From<ChangeError> for NodeError {
    fn from(error: ChangeError) -> Self {
        Self::Refused(error.to_string())
    }
}

impl Member {
    /// The members that vote, in the newest membership of this node's log.
    pub(super) fn voter_ids(&self) -> BTreeSet<NodeId> {
        self.node.status().voters.iter().map(raft::Member::id).collect()
    }

    /// Checks a change on the leader, which may make it while it keeps the lock of `changing_membership`.
    pub(super) async fn prepare_change(
        &self,
        change: &Change,
        _locked: &MutexGuard<'_, ()>,
    ) -> Result<(), ChangeError> {
        let keyring = self.ask_voters(change).await?;
        // The holders of an announced version may have been counted among the present voters.
        if let Some(withdrawal) = membership::keyring::withdrawal(&keyring) {
            self.propose(withdrawal).await.map_err(|_| ChangeError::KeyringChanged)?;
            tracing::info!("withdrew the announced keyring version before a change of the voters");
        }
        Ok(())
    }

    /// Asks the voters whether the cluster would continue after a change. Returns the keyring that a majority of them has.
    pub(super) async fn ask_voters(&self, change: &Change) -> Result<KeyringRecord, ChangeError> {
        let keyring = {
            let view = self.node.read().await.map_err(|_| ChangeError::NoLeader)?;
            cluster::keyring(&view).unwrap_or_default()
        };

        let mut pending = self.ask_members(&change.from | &change.to);
        let mut responses = Vec::new();
        // Stop at the first majority. Its responses would age during the timeout of a silent node.
        while let Err(no_majority) = change.check(&responses, keyring.version) {
            responses.extend(pending.next().await.ok_or(no_majority)?);
        }
        Ok(keyring)
    }

    /// Hands leadership from `leader` to a voter that responds now. No node accepts writes during a transfer to a dead one.
    pub(super) async fn replace_leader(&self, leader: NodeId) -> Result<(), NodeError> {
        let mut candidates = self.voter_ids();
        candidates.remove(&leader);

        let mut pending = self.ask_members(candidates);
        let mut successor = None;
        while let Some(response) = pending.next().await {
            let Some(response) = response else { continue };
            successor = Some(response.node);
            if response.is_ready {
                break;
            }
        }
        let successor = successor.ok_or_else(|| NodeError::Refused("no other voter is alive".to_owned()))?;
        self.transfer(Some(successor)).await.map(drop)
    }

    /// Asks members for their state, all at once.
    pub(super) fn ask_members(
        &self,
        ids: BTreeSet<NodeId>,
    ) -> FuturesUnordered<impl Future<Output = Option<Response>>> {
        let members = self.node.members().into_iter().filter(|member| ids.contains(&member.id()));
        members.map(|member| self.ask_member(member)).collect()
    }

    /// Returns `None` for a member that is silent, is stopping, or takes no part in this incarnation any longer.
    async fn ask_member(&self, member: raft::Member) -> Option<Response> {
        let status = if member.id() == self.identity.node {
            self.status.get()?()?
        } else {
            timeout(limits::PEER_STATUS_TIMEOUT, status::of_peer(self, &member)).await.ok()?.ok()?
        };

        let theirs = status.membership.as_ref()?;
        let takes_part = status.phase() == Phase::Member
            && !status.removed
            && !status.superseded
            && theirs.incarnation == self.identity.incarnation.to_string();
        takes_part.then_some(Response {
            node: member.id(),
            is_ready: status.ready && !status.disk_full,
            keyring_version: theirs.keyring_held,
        })
    }

    /// Waits until a committed membership meets a condition. The caller sets the timeout.
    pub(crate) async fn wait_for_membership(&self, is_done: impl Fn(&raft::Status) -> bool) -> raft::Status {
        let settled = || Some(self.node.status()).filter(|status| !status.is_changing && is_done(status));
        loop {
            // A status shows a membership as soon as it is appended. The log of the next status has that entry.
            if settled().is_some()
                && self
                    .node
                    .wait_applied(self.node.status().last_log.unwrap_or(0), node_base::limits::IDLE_INTERVAL)
                    .await
                && let Some(status) = settled()
            {
                return status;
            }
            sleep(node_base::limits::RECONCILE_INTERVAL).await;
        }
    }

    /// Waits for the end of an election, and until the tables have every committed change.
    pub(super) async fn catch_up(&self) -> Result<(), ProposeError> {
        Ok(self.node.read().await.map(drop)?)
    }
}
