//! New versions of the keyring: with one more epoch, or without retired ones.
//!
//! The log announces a version, a majority of the voters store it beside the committed one, and the log commits it. Each node
//! replaces its file when it applies the commit. A node that was down fetches the version then. An interrupted change has sealed
//! nothing; the next change generates a new version. [`membership::keyring`] has the rules for a change of the voters meanwhile.
//!
//! `docs/decisions/0031-the-log-names-the-next-keyring-before-any-node-stores-it.md` has the reasons.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::TakeKeyringRequest;
use crate::state::member::Member;
use crypto::{Expected, KeyringStatus};
use membership::keyring::{CommitError, Distribution};
use node_keys::keyring;
use node_keys::seal::FailingSeal;
use node_peers::dial::dial;
use node_records::{records, roles};
use node_state::MemberState;
use raft::PeerName;
use state_machine::cluster::{self, AnnounceKeyring, AnnouncedKeyring, CommitKeyring};
use state_machine::{Command, NodeId, Replica as _, RequestId};
use tokio::time::{Instant, sleep};

impl Member {
    /// Adds an epoch to the keyring. New records are sealed under it from then on. Returns the new version.
    ///
    /// # Errors
    /// When no majority stores it, or the keyring has too many epochs.
    pub(crate) async fn rotate_keyring(&self) -> Result<u64, NodeError> {
        let started_at = Instant::now();
        loop {
            let root_keys = self.reject_unreplaced_root_keys().await;
            if root_keys.is_ok()
                && self.has_room_for_epoch()
                && let Some(version) = self.change_keyring(true).await?
            {
                return Ok(version);
            }
            if started_at.elapsed() >= limits::ROTATION_TIMEOUT {
                root_keys?;
                let text = "the keyring is being changed, or records of older epochs are still being sealed anew; see \
                            `lockstep status`, and try again";
                return Err(NodeError::Refused(text.to_owned()));
            }
            sleep(node_base::limits::RECONCILE_INTERVAL).await;
        }
    }

    /// Adds the first epoch that only a restored copy has. It may be one above [`limits::EPOCHS_MAX`], because a copy that is still
    /// being restored cannot wait for a retirement.
    pub(crate) async fn add_epoch_of_copy(&self) -> Result<(), NodeError> {
        let version = self.change_keyring(true).await?;
        version.map(drop).ok_or_else(|| NodeError::Refused("the keyring changed during the restore".to_owned()))
    }

    /// Removes retired epochs from the keyring.
    pub(crate) async fn drop_retired_epochs(&self) -> Result<(), NodeError> {
        self.change_keyring(false).await.map(drop)
    }

    fn has_room_for_epoch(&self) -> bool {
        let keyring = cluster::keyring(&self.node.local()).unwrap_or_default();
        keyring.newest_epoch.saturating_sub(keyring.oldest_epoch) + 1 < limits::EPOCHS_MAX
    }

    /// Makes the next version. Returns `None` when the keyring or the voters changed at the same time.
    async fn change_keyring(&self, new_epoch: bool) -> Result<Option<u64>, NodeError> {
        let _rotating = self.rotating.lock().await;
        let committed = self.committed_keyring().await?;
        let previous = committed.status.version;
        if let Some(version) = self.commit_version_after(committed, new_epoch).await? {
            return Ok(Some(version));
        }

        // The other node goes first. A new announcement would cancel its version, and its retry would cancel ours.
        let deadline = Instant::now() + limits::RIVAL_KEYRING_TIMEOUT;
        while self.announced_keyring().await?.is_some_and(|rival| rival.version == previous + 1)
            && Instant::now() < deadline
        {
            sleep(node_base::limits::RECONCILE_INTERVAL).await;
        }
        Ok(None)
    }

    /// Generates, announces, distributes and commits a version. Returns `None` if another one takes its place.
    async fn commit_version_after(&self, committed: Expected, new_epoch: bool) -> Result<Option<u64>, NodeError> {
        let next = self.keyring.generate_after(&committed, new_epoch)?;
        let status = next.status();
        let version = status.version;
        let hash = status.hash.to_vec();
        let keyring = Some(AnnouncedKeyring { version, hash: hash.clone(), newest_epoch: next.newest_epoch() });
        if !self.agree_on_keyring(AnnounceKeyring { keyring }).await? {
            return Ok(None);
        }
        faults::point("node.rotation.announced");

        // This node may not have applied its own announcement yet.
        drop(self.node.read().await.map_err(state_machine::ProposeError::from)?);
        self.replace_root_key_if_due(FailingSeal::IsAnError).await?;
        if !self.keyring.keep_next(next, || is_announced(&self.node, &status))? {
            return Ok(None);
        }
        faults::point("node.rotation.prepared");

        let holders = self.send_keyring_to_peers(&status).await;
        self.wait_for_voter_change().await;
        faults::point("node.rotation.spread");
        let leader = self.node.leader();

        // Another node may have announced its own version meanwhile, which replaces this one on the nodes' disks.
        if self.announced_keyring().await? != Some(status) {
            return Ok(None);
        }

        // The voters are counted after the barrier of that read, because they may have changed since they were asked.
        let held = match self.count_holders(&holders, leader) {
            Ok(held) => held,
            Err(CommitError::VotersMayChange) => return self.withdraw_keyring().await.map(|()| None),
            Err(cause) => return Err(NodeError::Refused(cause.to_string())),
        };
        if !self.agree_on_keyring(CommitKeyring { hash }).await? {
            return Ok(None);
        }
        faults::point("node.rotation.committed");

        self.keyring.adopt(&Expected { status, ..committed })?;
        tracing::info!(version, held, "committed a new keyring version");
        Ok(Some(version))
    }

    async fn committed_keyring(&self) -> Result<Expected, NodeError> {
        let view = self.node.read().await.map_err(state_machine::ProposeError::from)?;
        keyring::committed(&view).ok_or_else(|| NodeError::Refused("the cluster has no keyring yet".to_owned()))
    }

    async fn announced_keyring(&self) -> Result<Option<KeyringStatus>, NodeError> {
        let view = self.node.read().await.map_err(state_machine::ProposeError::from)?;
        Ok(keyring::announced(&view).map(|announced| announced.status))
    }

    /// Proposes a change of the keyring. False when another node changed it meanwhile.
    async fn agree_on_keyring<C: Command>(&self, command: C) -> Result<bool, NodeError> {
        let reply = state_machine::propose(&*self.node, RequestId(crypto::random_bytes()), vec![], command).await?;
        Ok(reply.is_ok())
    }

    /// Sends the next version to every other voter. Returns the nodes that hold it. Standby nodes that respond get it too,
    /// because they could not fetch it after the loss of this site.
    async fn send_keyring_to_peers(&self, next: &KeyringStatus) -> Vec<NodeId> {
        let raft::Status { voters, mut learners, .. } = self.node.status();
        let nodes = records::nodes(&self.node.local());
        learners.retain(|learner| roles::standby(&nodes).any(|node| node.node_id == learner.node_id));
        let peers: Vec<_> = voters.iter().chain(&learners).filter(|peer| peer.id() != self.identity.node).collect();

        let outcomes = futures::future::join_all(peers.iter().map(|peer| self.send_keyring(next, peer))).await;
        let mut holders = vec![self.identity.node];
        for (peer, outcome) in peers.iter().zip(outcomes) {
            match outcome {
                Ok(()) => holders.push(peer.id()),
                Err(cause) => tracing::warn!(peer = peer.name, %cause, "failed to send the new keyring to a node"),
            }
        }
        holders
    }

    /// Waits for the end of a change of the voters that this node makes as the leader. Its next change sees the announcement.
    pub(crate) async fn wait_for_voter_change(&self) {
        drop(self.changing_membership.lock().await);
    }

    /// Returns the number of voters among the `holders` of a new keyring, if it may be committed.
    fn count_holders(&self, holders: &[NodeId], leader: Option<NodeId>) -> Result<usize, CommitError> {
        let status = self.node.status();
        let voters = status.voters.iter().map(raft::Member::id).collect();
        Distribution { holders, voters: &voters, is_changing: status.is_changing, leader }.check()
    }

    /// Withdraws the announced version, so that the next attempt does not wait for its commit.
    async fn withdraw_keyring(&self) -> Result<(), NodeError> {
        let keyring = cluster::keyring(&self.node.local()).unwrap_or_default();
        match membership::keyring::withdrawal(&keyring) {
            Some(withdrawal) => self.agree_on_keyring(withdrawal).await.map(drop),
            None => Ok(()),
        }
    }

    async fn send_keyring(&self, next: &KeyringStatus, voter: &raft::Member) -> Result<(), NodeError> {
        let name = PeerName { node: voter.id(), cluster: self.cluster() };
        let mut peer = dial(&voter.peer_addr, &name.to_string(), self.client_tls()).await?;
        let request = TakeKeyringRequest { version: next.version, hash: next.hash.to_vec() };
        let taken = peer.take_keyring(request).await;
        taken.map_err(|status| NodeError::peer(&voter.name, status.message()))?;
        Ok(())
    }
}

/// Stores the next version of the keyring on behalf of the peer that made it, if the log announces that version.
pub(crate) async fn take(member: &Member, from: &PeerName, next: KeyringStatus) -> Result<(), NodeError> {
    let MemberState { keyring, node, .. } = &*member.state;
    let (peer, committed, announced) = {
        // This node may not have applied the announcement yet.
        let view = node.read().await.map_err(state_machine::ProposeError::from)?;
        (records::node(&view, from.node), keyring::committed(&view), keyring::announced(&view))
    };
    let (Some(peer), Some(committed)) = (peer, committed) else {
        return Err(NodeError::Refused("this node does not know the peer, or the cluster's keyring".to_owned()));
    };
    let Some(announced) = announced.filter(|announced| announced.status == next) else {
        return Err(NodeError::Refused("this is not the version that was announced last".to_owned()));
    };

    // A stored next version may have been committed by now. Adopt it before the new one takes its place.
    keyring.adopt(&committed)?;
    member.replace_root_key_if_due(FailingSeal::IsAnError).await?;
    let name = from.to_string();
    keyring.fetch_next(&announced, &peer.peer_address, &name, &member.client_tls(), || is_announced(node, &next)).await
}

/// True if this node's tables announce this version of the keyring last.
fn is_announced(node: &raft::Node, next: &KeyringStatus) -> bool {
    keyring::announced(&node.local()).is_some_and(|announced| announced.status == *next)
}
