//! The parts of a running member that all of its tasks share, and the methods on them.

use crate::NodeError;
use crate::base::config::Seals;
use crate::base::messages::v1::{NodeRecord, Succession};
use crate::base::problems::Problems;
use crate::state::audit::Audit;
use crate::state::disk::checked_view::CheckedView;
use crate::state::isolation;
use crate::state::keys::identity::Identity;
use crate::state::keys::keyring::Keyring;
use crate::state::keys::own_identity::OwnIdentity;
use crate::state::peers::dial::{Peer, dial};
use crate::state::peers::member_keys::MemberKeys;
use crate::state::peers::records;
use crate::state::recovery_claim::RecoveryClaim;
use crate::state::trigger::Trigger;
use crypto::{RootSeal, Vault};
use iam::Iam;
use raft::{ClusterId, DiskSpace, Fatal, Node, PeerName, Role, SharedTls};
use recovery::progress::Stages;
use state_machine::trusted_time::{self, Hold};
use state_machine::{Clock, Command, Machine, NodeId, Replica as _, RequestId, Timestamp, cluster, feature_level};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use store::Engine;
use tokio::sync::SetOnce;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// A running member's Raft node, keys, disk and health.
pub(crate) struct MemberState {
    pub(crate) identity: Identity,
    pub(crate) node: Arc<Node>,
    pub(crate) vault: Arc<Vault>,
    pub(crate) keyring: Arc<Keyring>,
    pub(crate) tls: Arc<SharedTls>,
    pub(crate) iam: Arc<Iam>,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) engine: Arc<dyn Engine>,
    /// Ends the process when the disk fails.
    pub(crate) fatal: Fatal,
    pub(crate) audit: Arc<Audit>,
    pub(crate) own_identity: Arc<OwnIdentity>,
    pub(crate) seal: Arc<RootSeal>,
    /// The seals that can or may unseal this node.
    pub(crate) seals: Mutex<Seals>,
    pub(crate) data_dir: PathBuf,
    pub(crate) member_keys: Arc<MemberKeys>,
    /// Held while a snapshot is saved for the operator.
    pub(crate) saving: Arc<tokio::sync::Mutex<()>>,
    pub(crate) stages: Stages,
    /// What this member's tasks have found.
    pub(crate) problems: Problems,
    /// True while the configuration has `[backup]`.
    pub(crate) has_backup_schedule: AtomicBool,
    pub(crate) draining: AtomicBool,
    /// The survivor that recovers the cluster.
    pub(crate) recovery: Arc<RecoveryClaim>,
    /// Set once a peer has reported this node's removal: a node that was away does not get the log entry that removes it.
    pub(crate) removal_reported: AtomicBool,
    /// Set once another incarnation has replaced this one. With the advice for the operator.
    pub(crate) superseded: OnceLock<String>,
    /// The promotion that has ended this incarnation, once it is on disk.
    pub(crate) succession: SetOnce<Succession>,
    /// The times of the backups that the bucket lacks, as far as this node has found as the leader.
    pub(crate) missing_backups: Mutex<BTreeSet<u64>>,
    pub(crate) stop: CancellationToken,
    pub(crate) tasks: TaskTracker,
    /// Why this node cannot serve calls through its leader. Set until the first probe has succeeded.
    pub(crate) probe_failure: Mutex<Option<raft::ProbeError>>,
    /// Why the peers' port failed.
    pub(crate) peer_port_failure: Arc<OnceLock<String>>,
    /// Builds the state machine with the commands of every service.
    pub(crate) machine: fn() -> Machine,
}

impl MemberState {
    /// Why this node should get no requests; `None` when it is ready.
    pub(crate) fn unready(&self) -> Option<String> {
        if self.draining.load(Ordering::Acquire) {
            return Some("the node is stopping".to_owned());
        }
        if let Some(reason) = self.peer_port_failure.get() {
            return Some(reason.clone());
        }
        if self.is_removed() {
            return Some("the node was removed from the cluster".to_owned());
        }
        if let Some(reason) = self.superseded.get() {
            return Some(reason.clone());
        }

        let status = self.node.status();
        if !status.hears_quorum {
            let is_leader = status.role == Role::Leader;
            let reason = if is_leader { "no majority of the voters responds" } else { "no leader is known" };
            let own = &status.member;
            let has_moved =
                status.voters.iter().any(|voter| voter.id() == own.id() && voter.peer_addr != own.peer_addr);
            let advice =
                ". This node has a new address. If all have, give it theirs: lockstep operator reconnect HOST:PORT...";
            return Some([reason, if has_moved { advice } else { "" }].concat());
        }

        if self.node.disk_space() == DiskSpace::Critical && status.applied < status.committed {
            return Some("the disk is full: the node takes no log and falls behind".to_owned());
        }
        if !status.ready {
            return Some("the node is catching up".to_owned());
        }
        if !self.keyring.is_current(&self.node.local()) {
            return Some("the node does not hold the committed keyring".to_owned());
        }

        let probe_failure = self.probe_failure.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        probe_failure.as_ref().filter(|_| status.role != Role::Leader).map(ToString::to_string)
    }

    /// The stored tables, for work that survives a failed read. Damage still quarantines the node.
    pub(crate) fn stored_tables(&self) -> Box<dyn store::TableView + '_> {
        Box::new(CheckedView { tables: self.engine.view(), fatal: &self.fatal })
    }

    /// The cluster's time, which apply compares with what is due.
    pub(crate) fn time(&self) -> Timestamp {
        cluster::time(&self.node.local(), self.clock.now())
    }

    /// Why irreversible work has to wait; `None` if it may run.
    pub(crate) fn hold(&self) -> Option<Hold> {
        trusted_time::hold(&self.node.local(), self.time())
    }

    /// Irreversible work that was due until this time may run.
    pub(crate) fn settled_time(&self) -> Timestamp {
        trusted_time::settled(&self.node.local(), self.time())
    }

    /// The seals that unseal this node.
    pub(crate) fn seals(&self) -> Seals {
        self.seals.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// True in a copy that may call no other system.
    pub(crate) fn is_isolated(&self) -> bool {
        isolation::is_isolated(&self.node.local())
    }

    /// True if this node is the leader.
    pub(crate) fn leads(&self) -> bool {
        // A consensus that was stopped keeps its last state.
        self.node.leader() == Some(self.identity.node) && self.superseded.get().is_none()
    }

    /// True if this node was removed from the cluster, as far as it knows.
    pub(crate) fn is_removed(&self) -> bool {
        self.removal_reported.load(Ordering::Acquire) || records::is_removed(&*self.node.local(), self.identity.node)
    }

    /// The client's end of links to peers.
    pub(crate) fn client_tls(&self) -> Arc<rustls::ClientConfig> {
        self.tls.get().client.clone()
    }

    /// The cluster that this node belongs to.
    pub(crate) fn cluster(&self) -> ClusterId {
        self.identity.cluster
    }

    /// The other members.
    pub(crate) fn others(&self) -> Vec<raft::Member> {
        let me = self.identity.node;
        self.node.members().into_iter().filter(|member| member.id() != me).collect()
    }

    /// The other members. Before this node knows the membership, the nodes that the tables list as admitted.
    pub(crate) fn others_or_admitted(&self) -> Vec<raft::Member> {
        let others = self.others();
        if !others.is_empty() {
            return others;
        }
        let nodes = records::nodes(&self.node.local());
        let belongs = nodes.iter().filter(|node| node.belongs() && node.node_id != self.identity.node.0);
        belongs.map(records::to_member).collect()
    }

    /// The address at which this node calls another one.
    pub(crate) fn address_of(&self, node: &NodeRecord) -> String {
        let known = self.node.members().into_iter().find(|member| member.node_id == node.node_id);
        known.map_or_else(|| node.peer_address.clone(), |member| member.peer_addr)
    }

    /// Connects to another node.
    ///
    /// # Errors
    /// [`NodeError::Peer`]
    pub(crate) async fn dial_node(&self, node: &NodeRecord) -> Result<Peer, NodeError> {
        let name = PeerName { node: NodeId(node.node_id), cluster: self.cluster() };
        dial(&self.address_of(node), &name.to_string(), self.client_tls()).await
    }

    /// Rejects work of a feature level that the cluster has not reached.
    ///
    /// # Errors
    /// [`NodeError::Refused`]
    pub(crate) fn require_level(&self, level: u32) -> Result<(), NodeError> {
        if feature_level::of(&self.node.local()) >= level {
            return Ok(());
        }
        let text = "this needs the present version on every node: finish the upgrade (lockstep operator upgrade plan)";
        Err(NodeError::Refused(text.to_owned()))
    }

    /// Proposes a command, and waits until this node has applied it.
    ///
    /// # Errors
    /// [`NodeError::Propose`], and [`NodeError::Refused`] when apply rejects the command.
    pub(crate) async fn propose<C: Command>(&self, command: C) -> Result<C::Reply, NodeError> {
        self.require_level(C::LEVEL)?;
        let reply = state_machine::propose(&*self.node, RequestId(crypto::random_bytes()), vec![], command).await?;
        if !self.leads() {
            // The command has taken effect even if the barrier fails.
            let _ = self.node.read().await;
        }
        reply.map_err(|rejected| NodeError::Refused(records::rejected(&rejected)))
    }

    /// Wakes a task that follows this node's state.
    pub(crate) fn trigger(&self) -> Trigger {
        Trigger::new(&self.node, self.stop.clone())
    }

    /// Cancelled when the node is told to stop.
    pub(crate) fn stopping(&self) -> &CancellationToken {
        &self.stop
    }
}
