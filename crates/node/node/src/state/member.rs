//! A running member of a cluster: its parts, and the methods that its tasks and services call. `start` builds it.

use crate::NodeError;
use crate::base::config::Seals;
use crate::base::limits;
use crate::base::messages::v1::{DiskEncryption, NodeRecord, StatusResponse, Succession, TableComparison};
use crate::base::problems::Problems;
use crate::state::audit::Audit;
use crate::state::disk::checked_view::CheckedView;
use crate::state::isolation;
use crate::state::keys::identity::Identity;
use crate::state::keys::keyring::Keyring;
use crate::state::keys::own_identity::OwnIdentity;
use crate::state::peer_clusters::PeerClusters;
use crate::state::peers::dial::{Peer, dial};
use crate::state::peers::leadership::hand_over;
use crate::state::peers::member_keys::MemberKeys;
use crate::state::peers::records;
use crate::state::recent_calls::RecentCalls;
use crate::state::recovery_claim::RecoveryClaim;
use crate::state::succession;
use crate::state::threads::Threads;
use crate::state::trigger::Trigger;
use access::Rates;
use crypto::{RootSeal, Vault};
use iam::Iam;
use kms::KeyCounts;
use operation::Jobs;
use raft::{ClusterId, DiskSpace, Fatal, Node, PeerName, Role, SharedTls};
use recovery::progress::Stages;
use state_machine::trusted_time::{self, Hold};
use state_machine::{Clock, Command, NodeId, Replica as _, RequestId, Timestamp, cluster, feature_level};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use store::Engine;
use tokio::sync::{Notify, SetOnce};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// Responds to a peer that asks for this node's status. Empty until the supervisor has taken the member.
pub(crate) type StatusSlot = Arc<OnceLock<StatusSource>>;
/// `None` once the node has stopped.
pub(crate) type StatusSource = Box<dyn Fn() -> Option<StatusResponse> + Send + Sync>;

/// A running member of a cluster.
pub(crate) struct Member {
    pub(crate) identity: Identity,
    pub(crate) node: Arc<Node>,
    pub(crate) vault: Arc<Vault>,
    pub(crate) keyring: Arc<Keyring>,
    pub(crate) tls: Arc<SharedTls>,
    pub(crate) iam: Arc<Iam>,
    /// Only the first Region of a process has any.
    pub(crate) peer_clusters: Arc<PeerClusters>,
    pub(crate) clock: Arc<dyn Clock>,
    /// The jobs of the services, once these run.
    pub(crate) jobs: Arc<OnceLock<Jobs>>,
    pub(crate) rates: Arc<Rates>,
    /// Wakes the task that reports admitted calls to the other nodes.
    pub(crate) rate_uses: Arc<Notify>,
    pub(crate) recent_calls: Arc<RecentCalls>,
    /// The KMS keys, as last counted.
    pub(crate) key_counts: Mutex<KeyCounts>,
    /// Held while this node changes the keyring.
    pub(crate) rotating: tokio::sync::Mutex<()>,
    pub(crate) engine: Arc<dyn Engine>,
    /// Ends the process when the disk fails.
    pub(crate) fatal: Fatal,
    pub(crate) audit: Arc<Audit>,
    /// Kept current by the rekey task.
    pub(crate) disk_encryption: Mutex<DiskEncryption>,
    pub(crate) own_identity: Arc<OwnIdentity>,
    pub(crate) seal: Arc<RootSeal>,
    /// The seals that can or may unseal this node.
    pub(crate) seals: Mutex<Seals>,
    pub(crate) data_dir: PathBuf,
    pub(crate) member_keys: Arc<MemberKeys>,
    /// Held while a snapshot is saved for the operator.
    pub(crate) saving: Arc<tokio::sync::Mutex<()>>,
    /// In the first Region of a development cluster: the members of the other Regions in this process.
    pub(crate) further_regions: tokio::sync::Mutex<Vec<std::sync::Weak<Member>>>,
    pub(crate) status: StatusSlot,
    pub(crate) stages: Stages,
    /// What this member's tasks have found.
    pub(crate) problems: Problems,
    /// Notified when the vault was emptied: by the installation of a snapshot, a reset, or the closure of an account.
    pub(crate) all_evicted: Arc<Notify>,
    /// The last comparison of the tables with those of peers. `None` while its result is unknown.
    pub(crate) table_comparison: Mutex<Option<TableComparison>>,
    /// Limits the scans of the tables that peers ask for.
    pub(crate) digest_slots: tokio::sync::Semaphore,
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
    /// Held while the node records a promotion, or saves the data of an incarnation that has ended.
    pub(crate) fencing: tokio::sync::Mutex<()>,
    /// Held by the leader while it changes the membership, so that the reconciler does not promote a voter that is being removed.
    pub(crate) changing_membership: tokio::sync::Mutex<()>,
    /// Cancelled when the node has to start anew, in the same process and with its seal open.
    pub(crate) restart: CancellationToken,
    /// The times of the backups that the bucket lacks, as far as this node has found as the leader.
    pub(crate) missing_backups: Mutex<BTreeSet<u64>>,
    pub(crate) stop: CancellationToken,
    pub(crate) tasks: TaskTracker,
    /// Why this node cannot serve calls through its leader. Set until the first probe has succeeded.
    pub(crate) probe_failure: Mutex<Option<raft::ProbeError>>,
    /// Why the peers' port failed.
    pub(crate) peer_port_failure: Arc<OnceLock<String>>,
    /// Raft and the peers' port run here.
    pub(crate) threads: Threads,
}

impl Member {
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

    /// Whether the database is encrypted, and why a rekey is not finished.
    pub(crate) fn disk_encryption(&self) -> DiskEncryption {
        let shown = self.disk_encryption.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clone();
        DiskEncryption { problem: self.problems.found().remove(&crate::base::problems::Problem::DiskKey), ..shown }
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

    /// The oldest epoch on this node's disk; `None` if there may be previous copies of the keyring.
    pub(crate) fn oldest_epoch_stored(&self) -> Option<u32> {
        // Snapshot files of previous incarnations contain old keyrings, too.
        let has_files = !succession::kept_files(&self.data_dir).is_empty()
            || succession::kept_file_copy(&self.data_dir).exists()
            || succession::rejoin_file(&self.data_dir).exists();
        self.keyring.oldest_epoch_stored().filter(|_| !has_files)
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

    /// The first step of the shutdown: the node is not ready any longer, and hands leadership over.
    pub(crate) async fn hand_over_and_drain(&self) {
        self.draining.store(true, Ordering::Release);
        if self.leads() && !self.others().is_empty() {
            match tokio::time::timeout(limits::HAND_OVER_TIMEOUT, hand_over(&self.node, None)).await {
                Ok(Ok(leader)) => tracing::info!(%leader, "transferred leadership"),
                Ok(Err(cause)) => tracing::warn!(%cause, "failed to transfer leadership"),
                Err(_) => tracing::warn!("timed out transferring leadership"),
            }
        }
    }

    /// The last step of the shutdown, after the last client: ends Raft, then the peers' port.
    pub(crate) async fn end(&self) {
        self.stop.cancel();
        self.node.shutdown().await;
        self.tasks.close();
        self.tasks.wait().await;
        self.threads.end().await;
    }
}

/// The node as Raft's membership holds it.
pub(crate) fn raft_member(config: &crate::Config, id: NodeId) -> raft::Member {
    raft::Member {
        node_id: id.0,
        name: config.name.clone(),
        zone: config.zone.clone(),
        peer_addr: config.peers_advertised(),
        client_addr: config.listen.clients.to_string(),
    }
}
