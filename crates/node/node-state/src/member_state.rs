//! The parts of a running member that all of its tasks share, and the methods on them.

use crate::audit::Audit;
use crate::recovery_claim::RecoveryClaim;
use crypto::{RootSeal, Vault};
use iam::Iam;
use node_base::NodeError;
use node_base::problems::Problems;
use node_base::trigger::Trigger;
use node_config::Seals;
use node_disk::checked_view::CheckedView;
use node_keys::identity::Identity;
use node_keys::keyring::Keyring;
use node_keys::own_identity::OwnIdentity;
use node_peers::dial::{Peer, dial};
use node_peers::member_keys::MemberKeys;
use node_records::v1::{NodeRecord, Succession};
use node_records::{isolation, records};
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
pub struct MemberState {
    /// As read at the start. `own_identity` has a renewed certificate.
    pub identity: Identity,
    /// This node's Raft, with the replicated tables.
    pub node: Arc<Node>,
    /// Encrypts and decrypts under the keyring.
    pub vault: Arc<Vault>,
    /// The keyring file, which unlocks `vault`.
    pub keyring: Arc<Keyring>,
    /// Both ends of links to peers. Replaced when the certificate is renewed.
    pub tls: Arc<SharedTls>,
    /// The identities of all accounts. It runs before the other services, which need it.
    pub iam: Arc<Iam>,
    /// This node's wall clock. [`Self::time`] is the cluster's.
    pub clock: Arc<dyn Clock>,
    /// The database with the log and the tables.
    pub engine: Arc<dyn Engine>,
    /// Ends the process when the disk fails.
    pub fatal: Fatal,
    /// This node's audit trail, and its copies of other nodes' trails.
    pub audit: Arc<Audit>,
    /// The identity file, which changes when the certificate is renewed.
    pub own_identity: Arc<OwnIdentity>,
    /// The root key, which encrypts the node's secrets on disk.
    pub seal: Arc<RootSeal>,
    /// The seals that can or may unseal this node.
    pub seals: Mutex<Seals>,
    /// The data directory of this member's Region.
    pub data_dir: PathBuf,
    /// The public keys by which peers are authenticated.
    pub member_keys: Arc<MemberKeys>,
    /// Held while a snapshot is saved for the operator.
    pub saving: Arc<tokio::sync::Mutex<()>>,
    /// The progress of long commands, for the operator who waits.
    pub stages: Stages,
    /// What this member's tasks have found.
    pub problems: Problems,
    /// True while the configuration has `[backup]`.
    pub has_backup_schedule: AtomicBool,
    /// Set at the first step of the shutdown. The node is not ready from then on.
    pub draining: AtomicBool,
    /// The survivor that recovers the cluster.
    pub recovery: Arc<RecoveryClaim>,
    /// Set once a peer has reported this node's removal: a node that was away does not get the log entry that removes it.
    pub removal_reported: AtomicBool,
    /// Set once another incarnation has replaced this one. With the advice for the operator.
    pub superseded: OnceLock<String>,
    /// The promotion that has ended this incarnation, once it is on disk.
    pub succession: SetOnce<Succession>,
    /// The times of the backups that the bucket lacks, as far as this node has found as the leader.
    pub missing_backups: Mutex<BTreeSet<u64>>,
    /// Cancelled at the last step of the shutdown, to end all tasks.
    pub stop: CancellationToken,
    /// The tasks that the shutdown waits for.
    pub tasks: TaskTracker,
    /// Why this node cannot serve calls through its leader. Set until the first probe has succeeded.
    pub probe_failure: Mutex<Option<raft::ProbeError>>,
    /// Why the peers' port failed.
    pub peer_port_failure: Arc<OnceLock<String>>,
    /// Builds the state machine with the commands of every service.
    pub machine: fn() -> Machine,
}

impl MemberState {
    /// Why this node should get no requests; `None` when it is ready.
    pub fn unready(&self) -> Option<String> {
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
    pub fn stored_tables(&self) -> Box<dyn store::TableView + '_> {
        Box::new(CheckedView { tables: self.engine.view(), fatal: &self.fatal })
    }

    /// The cluster's time, which apply compares with what is due.
    pub fn time(&self) -> Timestamp {
        cluster::time(&self.node.local(), self.clock.now())
    }

    /// Why irreversible work has to wait; `None` if it may run.
    pub fn hold(&self) -> Option<Hold> {
        trusted_time::hold(&self.node.local(), self.time())
    }

    /// Irreversible work that was due until this time may run.
    pub fn settled_time(&self) -> Timestamp {
        trusted_time::settled(&self.node.local(), self.time())
    }

    /// The seals that unseal this node.
    pub fn seals(&self) -> Seals {
        self.seals.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// True in a copy that may call no other system.
    pub fn is_isolated(&self) -> bool {
        isolation::is_isolated(&self.node.local())
    }

    /// True if this node is the leader.
    pub fn leads(&self) -> bool {
        // A consensus that was stopped keeps its last state.
        self.node.leader() == Some(self.identity.node) && self.superseded.get().is_none()
    }

    /// True if this node was removed from the cluster, as far as it knows.
    pub fn is_removed(&self) -> bool {
        self.removal_reported.load(Ordering::Acquire) || records::is_removed(&*self.node.local(), self.identity.node)
    }

    /// The client's end of links to peers.
    pub fn client_tls(&self) -> Arc<rustls::ClientConfig> {
        self.tls.get().client.clone()
    }

    /// The cluster that this node belongs to.
    pub fn cluster(&self) -> ClusterId {
        self.identity.cluster
    }

    /// The other members.
    pub fn others(&self) -> Vec<raft::Member> {
        let me = self.identity.node;
        self.node.members().into_iter().filter(|member| member.id() != me).collect()
    }

    /// The other members. Before this node knows the membership, the nodes that the tables list as admitted.
    pub fn others_or_admitted(&self) -> Vec<raft::Member> {
        let others = self.others();
        if !others.is_empty() {
            return others;
        }
        let nodes = records::nodes(&self.node.local());
        let belongs = nodes.iter().filter(|node| node.belongs() && node.node_id != self.identity.node.0);
        belongs.map(records::to_member).collect()
    }

    /// The address at which this node calls another one.
    pub fn address_of(&self, node: &NodeRecord) -> String {
        let known = self.node.members().into_iter().find(|member| member.node_id == node.node_id);
        known.map_or_else(|| node.peer_address.clone(), |member| member.peer_addr)
    }

    /// Connects to another node.
    ///
    /// # Errors
    /// [`NodeError::Peer`]
    pub async fn dial_node(&self, node: &NodeRecord) -> Result<Peer, NodeError> {
        let name = PeerName { node: NodeId(node.node_id), cluster: self.cluster() };
        dial(&self.address_of(node), &name.to_string(), self.client_tls()).await
    }

    /// Rejects work of a feature level that the cluster has not reached.
    ///
    /// # Errors
    /// [`NodeError::Refused`]
    pub fn require_level(&self, level: u32) -> Result<(), NodeError> {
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
    pub async fn propose<C: Command>(&self, command: C) -> Result<C::Reply, NodeError> {
        self.require_level(C::LEVEL)?;
        let reply = state_machine::propose(&*self.node, RequestId(crypto::random_bytes()), vec![], command).await?;
        if !self.leads() {
            // The command has taken effect even if the barrier fails.
            let _ = self.node.read().await;
        }
        reply.map_err(|rejected| NodeError::Refused(records::rejected(&rejected)))
    }

    /// Wakes a task that follows this node's state.
    pub fn trigger(&self) -> Trigger {
        Trigger::new(&self.node, self.stop.clone())
    }

    /// Cancelled when the node is told to stop.
    pub fn stopping(&self) -> &CancellationToken {
        &self.stop
    }
}
