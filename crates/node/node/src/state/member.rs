//! A running member of a cluster: its [`MemberState`], and the parts that only this crate's tasks use. `start` builds it.

use crate::base::limits;
use crate::base::messages::v1::{DiskEncryption, StatusResponse, TableComparison};
use crate::state::peer_clusters::PeerClusters;
use crate::state::recent_calls::RecentCalls;
use crate::state::threads::Threads;
use access::Rates;
use kms::KeyCounts;
use node_peers::leadership::hand_over;
use node_state::{MemberState, succession};
use operation::Jobs;
use state_machine::NodeId;
use std::ops::Deref;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, OnceLock};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

/// Responds to a peer that asks for this node's status. Empty until the supervisor has taken the member.
pub(crate) type StatusSlot = Arc<OnceLock<StatusSource>>;
/// `None` once the node has stopped.
pub(crate) type StatusSource = Box<dyn Fn() -> Option<StatusResponse> + Send + Sync>;

/// A running member of a cluster.
pub(crate) struct Member {
    /// What the crates below this one see of the member.
    pub(crate) state: Arc<MemberState>,
    /// Only the first Region of a process has any.
    pub(crate) peer_clusters: Arc<PeerClusters>,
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
    /// Kept current by the rekey task.
    pub(crate) disk_encryption: Mutex<DiskEncryption>,
    /// In the first Region of a development cluster: the members of the other Regions in this process.
    pub(crate) further_regions: tokio::sync::Mutex<Vec<std::sync::Weak<Member>>>,
    pub(crate) status: StatusSlot,
    /// Notified when the vault was emptied: by the installation of a snapshot, a reset, or the closure of an account.
    pub(crate) all_evicted: Arc<Notify>,
    /// The last comparison of the tables with those of peers. `None` while its result is unknown.
    pub(crate) table_comparison: Mutex<Option<TableComparison>>,
    /// Limits the scans of the tables that peers ask for.
    pub(crate) digest_slots: tokio::sync::Semaphore,
    /// Held while the node records a promotion, or saves the data of an incarnation that has ended.
    pub(crate) fencing: tokio::sync::Mutex<()>,
    /// Held by the leader while it changes the membership, so that the reconciler does not promote a voter that is being removed.
    pub(crate) changing_membership: tokio::sync::Mutex<()>,
    /// Cancelled when the node has to start anew, in the same process and with its seal open.
    pub(crate) restart: CancellationToken,
    /// Raft and the peers' port run here.
    pub(crate) threads: Threads,
}

impl Deref for Member {
    type Target = MemberState;

    fn deref(&self) -> &MemberState {
        &self.state
    }
}

impl Member {
    /// Whether the database is encrypted, and why a rekey is not finished.
    pub(crate) fn disk_encryption(&self) -> DiskEncryption {
        let shown = self.disk_encryption.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clone();
        DiskEncryption { problem: self.problems.found().remove(&node_base::problems::Problem::DiskKey), ..shown }
    }

    /// The oldest epoch on this node's disk; `None` if there may be previous copies of the keyring.
    pub(crate) fn oldest_epoch_stored(&self) -> Option<u32> {
        // Snapshot files of previous incarnations contain old keyrings, too.
        let has_files = !succession::kept_files(&self.data_dir).is_empty()
            || succession::kept_file_copy(&self.data_dir).exists()
            || succession::rejoin_file(&self.data_dir).exists();
        self.keyring.oldest_epoch_stored().filter(|_| !has_files)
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
