//! A node of the cluster.

use crate::admission::Admission;
use crate::clocks::{ClockCheck, Clocks};
use crate::connections::PeerConnections;
use crate::consensus::Consensus;
use crate::forward::Forwarder;
use crate::limits::{CLOCK_SKEW_MAX, PEER_HEARD_MAX};
use crate::read_barrier::{ReadRounds, rounds};
use crate::view::EngineView;
use crate::{Config, DiskSpace, Member, Parts, PeerProgress, Role, Status, Voters, disk_space};
use async_trait::async_trait;
use futures::future::BoxFuture;
use state_machine::{NodeId, Outcome, Proposal, Replica, Unavailable, View};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

/// How often a leader checks whether it should hand over: the clocks and its disk change at any time.
const HANDOVER_CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// How often a follower makes sure that its connections to the other followers are open.
const LINK_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// The same on a follower that is not ready yet.
const LINK_CHECK_INTERVAL_FIRST: Duration = Duration::from_secs(1);
/// Time of a membership change before it is reported as failed.
const CHANGE_TIME_MAX: Duration = Duration::from_secs(10);

/// A running node of the cluster.
///
/// Its tasks run in the runtime in which it was started, so that busy callers in another runtime do not delay heartbeats. Its
/// futures are boxed, so that openraft is compiled in this crate only.
pub struct Node {
    pub(crate) config: Config,
    pub(crate) parts: Parts,
    pub(crate) connections: Arc<PeerConnections>,
    pub(crate) consensus: Arc<Consensus>,
    pub(crate) rounds: ReadRounds,
    pub(crate) forwarder: Forwarder,
    pub(crate) admission: Mutex<Admission>,
    /// Slots for requests that wait for a leader.
    pub(crate) waiting: Arc<Semaphore>,
    /// Peers whose lag was exported last.
    lags_exported: Mutex<BTreeSet<NodeId>>,
    stop: CancellationToken,
}

/// Why a node did not start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The disk is damaged, or older than what a peer once saw on it. It must not be used again.
    #[error("{0}")]
    Distrusted(String),
    /// Anything else.
    #[error("{0}")]
    Failed(String),
}

/// Why a membership change failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ManageError {
    /// This node does not lead. Holds the leader, if it is known.
    #[error("this node does not lead the cluster")]
    NotLeader(Option<NodeId>),
    /// The cluster exists already.
    #[error("the cluster is initialized already")]
    AlreadyInitialized,
    /// No member has this number, or the member does not vote.
    #[error("node {0} is not a member")]
    NoSuchMember(NodeId),
    /// The change did not finish in time.
    #[error("not done in time: {0}")]
    TimedOut(String),
    /// The consensus rejected the change.
    #[error("{0}")]
    Refused(String),
}

impl Node {
    /// Starts a node with the state in its engine, which may be empty. A node with an empty log waits until it is initialized or
    /// added as a learner. It never starts an election.
    ///
    /// # Errors
    /// If the engine's state cannot be read, or the timing is invalid.
    pub fn start(config: Config, parts: Parts) -> BoxFuture<'static, Result<Arc<Self>, StartError>> {
        Box::pin(Self::start_here(config, parts))
    }

    async fn start_here(config: Config, parts: Parts) -> Result<Arc<Self>, StartError> {
        register_counters();
        let clocks = Arc::new(Clocks::new(Arc::clone(&parts.clock)));
        let connections = Arc::new(PeerConnections::new(&config, Arc::clone(&parts.transport), clocks));
        let consensus = Arc::new(Consensus::start(&config, &parts, Arc::clone(&connections)).await?);
        let node = Arc::new(Self {
            rounds: rounds(&consensus, &connections),
            forwarder: Forwarder::new(&consensus, &connections),
            waiting: Arc::new(Semaphore::new(config.waiting_max)),
            admission: Mutex::default(),
            lags_exported: Mutex::default(),
            stop: CancellationToken::new(),
            config,
            parts,
            connections,
            consensus,
        });

        tokio::spawn(maintain(Arc::downgrade(&node), node.stop.clone()));
        Ok(node)
    }

    /// The node's number.
    pub fn id(&self) -> NodeId {
        self.config.member.id()
    }

    /// Creates a cluster with this node as its only member.
    ///
    /// # Errors
    /// [`ManageError::AlreadyInitialized`]
    pub fn initialize(&self) -> BoxFuture<'_, Result<(), ManageError>> {
        Box::pin(self.consensus.initialize())
    }

    /// Adds a node that receives the log and does not vote. Returns when the change is committed. On the leader.
    ///
    /// # Errors
    /// [`ManageError::NotLeader`], [`ManageError::TimedOut`], [`ManageError::Refused`]
    pub fn add_learner(&self, member: Member) -> BoxFuture<'_, Result<(), ManageError>> {
        Box::pin(self.consensus.add_learner(member, CHANGE_TIME_MAX))
    }

    /// Makes a learner a voter. On the leader. The caller makes sure that the learner has caught up: a voter that lags behind
    /// counts for the majority without helping it.
    ///
    /// # Errors
    /// As [`Node::add_learner`].
    pub fn promote(&self, node: NodeId) -> BoxFuture<'_, Result<(), ManageError>> {
        Box::pin(self.consensus.promote(node, CHANGE_TIME_MAX))
    }

    /// Replaces the voter `old` by the learner `new` in one membership change. On the leader, which must not be `old`.
    ///
    /// # Errors
    /// As [`Node::add_learner`].
    pub fn replace(&self, new: NodeId, old: NodeId) -> BoxFuture<'_, Result<(), ManageError>> {
        Box::pin(self.consensus.replace(new, old, CHANGE_TIME_MAX))
    }

    /// Makes these members the voters, in one membership change. Previous voters stay as learners. On the leader.
    ///
    /// # Errors
    /// As [`Node::add_learner`].
    pub fn set_voters(&self, voters: BTreeSet<NodeId>) -> BoxFuture<'_, Result<(), ManageError>> {
        Box::pin(self.consensus.set_voters(voters.into_iter().map(|id| id.0).collect(), CHANGE_TIME_MAX))
    }

    /// Waits until a member has caught up. On the leader.
    ///
    /// # Errors
    /// [`ManageError::NotLeader`], [`ManageError::NoSuchMember`], [`ManageError::TimedOut`]
    pub fn wait_caught_up(&self, node: NodeId, wait_max: Duration) -> BoxFuture<'_, Result<(), ManageError>> {
        Box::pin(self.consensus.wait_caught_up(node, wait_max))
    }

    /// Finishes a membership change that a previous leader left unfinished. On the leader.
    ///
    /// # Errors
    /// As [`Node::add_learner`].
    pub fn settle(&self) -> BoxFuture<'_, Result<(), ManageError>> {
        Box::pin(self.consensus.settle(CHANGE_TIME_MAX))
    }

    /// Removes a member. On the leader. A leader that removes itself hands over.
    ///
    /// # Errors
    /// As [`Node::add_learner`], and [`ManageError::NoSuchMember`].
    pub fn remove(&self, node: NodeId) -> BoxFuture<'_, Result<(), ManageError>> {
        Box::pin(self.consensus.remove(node, CHANGE_TIME_MAX))
    }

    /// Transfers the lead to a voter. On the leader. Returns the new leader, which is another node if the voter did not take over
    /// in time.
    ///
    /// # Errors
    /// As [`Node::add_learner`], and [`ManageError::NoSuchMember`].
    pub fn transfer_leader(&self, to: NodeId) -> BoxFuture<'_, Result<NodeId, ManageError>> {
        Box::pin(self.consensus.transfer_leader(to))
    }

    /// Every member, voters and learners, with the address at which this node calls it. [`Node::status`] has the membership's.
    pub fn members(&self) -> Vec<Member> {
        let with_current_address =
            |member: &Member| Member { peer_addr: self.connections.address_of(member), ..member.clone() };
        self.consensus.observed().borrow().members.values().map(with_current_address).collect()
    }

    /// Calls a member at another address, until the membership has a new one for it. Needs no leader. Connections authenticate the
    /// member, so a wrong address only makes it unreachable.
    pub fn redirect(&self, node: NodeId, address: String) {
        if let Some(member) = self.consensus.observed().borrow().members.get(&node.0) {
            self.connections.redirect(member, address);
        }
    }

    /// Changes the addresses of a member in the membership. On the leader.
    ///
    /// # Errors
    /// As [`Node::add_learner`], and [`ManageError::NoSuchMember`].
    pub fn update_member(&self, member: Member) -> BoxFuture<'_, Result<(), ManageError>> {
        Box::pin(self.consensus.update_member(member, CHANGE_TIME_MAX))
    }

    /// The leader that this node knows.
    pub fn leader(&self) -> Option<NodeId> {
        self.consensus.observed().borrow().leader.map(NodeId)
    }

    /// True if this node remembers enough of a peer's disk to know that its own log has every entry that the peer has
    /// acknowledged. `synced` is the last index that the peer has synced, if that is known.
    pub fn has_all_entries_of(&self, peer: NodeId, synced: Option<u64>) -> bool {
        let observed = self.consensus.observed();
        let now = observed.borrow();
        let led_term = (now.role == crate::Role::Leader).then_some(now.term);
        self.connections.disk_history.has_all_entries_of(peer.0, synced, led_term)
    }

    /// True when the node is a member of a cluster.
    pub fn is_initialized(&self) -> bool {
        !self.consensus.observed().borrow().voters.is_empty()
    }

    /// The status of this node.
    pub fn status(&self) -> Status {
        self.consensus.status()
    }

    /// Which voters are alive. `None` on a follower: it hears the leader only.
    pub fn voters(&self) -> Option<Voters> {
        self.consensus.voters()
    }

    /// Uses new connections for all following calls to peers, with the current certificate. Running calls finish on the old
    /// connections.
    pub fn reconnect(&self) {
        self.connections.forget();
    }

    /// Waits until the entry at `index` is applied on this node. Returns `false` after `wait_max`.
    pub fn wait_applied(&self, index: u64, wait_max: Duration) -> BoxFuture<'static, bool> {
        let mut progress = self.consensus.progress();
        Box::pin(async move {
            let applied = timeout(wait_max, progress.wait_for(|now| now.applied >= Some(index))).await;
            matches!(applied, Ok(Ok(_)))
        })
    }

    /// Waits for the entry at `index`, and returns the stored tables exactly after it. `None` if apply has passed it.
    pub fn view_at(&self, index: u64) -> BoxFuture<'_, Option<Box<dyn store::TableView + '_>>> {
        Box::pin(self.consensus.view_at(index))
    }

    /// Stops the node. Afterwards nothing is proposed, appended or applied, and the engine can be opened again.
    pub fn shutdown(&self) -> BoxFuture<'_, ()> {
        self.stop.cancel();
        Box::pin(self.consensus.shutdown())
    }

    /// A leader whose clock is off hands over to the peer whose clock is nearest to the median.
    async fn hand_over_if_clock_is_off(&self) {
        let observed = self.consensus.observed().borrow().clone();
        if observed.role != Role::Leader {
            return;
        }

        let me = self.id().0;
        let clocks = &self.connections.clocks;
        let ClockCheck::Off(millis) = clocks.check(me, &observed.voters) else { return };
        let Some(to) = clocks.best_peer(me, &observed.voters) else { return };

        tracing::error!(behind_millis = millis, to, "transferring leadership: this node's clock is skewed");
        metrics::counter!("lockstep_raft_clock_handovers_total").increment(1);
        if let Err(error) = self.consensus.transfer_leader(NodeId(to)).await {
            tracing::warn!(%error, to, "failed to transfer leadership");
        }
    }

    /// Milliseconds by which the clock of this node is behind the cluster's, or ahead of it if negative. A leader compares with the
    /// median of the voters. A follower hears only its leader.
    fn clock_behind(&self) -> Option<i64> {
        let observed = self.consensus.observed();
        let now = observed.borrow();
        let me = self.id().0;
        let clocks = &self.connections.clocks;
        match now.leader.filter(|leader| *leader != me) {
            Some(leader) => clocks.behind_peer(leader),
            None => clocks.behind(me, &now.voters),
        }
    }

    /// Milliseconds by which this node's clock is behind the cluster's, or ahead of it if negative. `None` unless the
    /// skew exceeds two seconds.
    pub fn clock_off(&self) -> Option<i64> {
        self.clock_behind().filter(|millis| millis.unsigned_abs() > CLOCK_SKEW_MAX.as_millis() as u64)
    }

    /// Sets the free space on the disk of this node.
    pub fn set_disk_space(&self, space: DiskSpace) {
        if self.connections.disk_spaces.set(space) {
            tracing::warn!(?space, "the free space on the disk has changed");
        }
    }

    /// The free space on the disk of this node.
    pub fn disk_space(&self) -> DiskSpace {
        self.connections.disk_spaces.own()
    }

    /// Builds a snapshot, and purges every entry that is applied by now. The caller has checked that the snapshot fits on the disk.
    /// Returns false if the entries are still there.
    pub fn purge_log(&self) -> BoxFuture<'_, bool> {
        Box::pin(self.consensus.purge_log())
    }

    /// Checks whether this node, if it leads, may accept a change that needs this much space.
    pub(crate) fn check_disk_space(&self, needed: DiskSpace) -> disk_space::WriteCheck {
        let observed = self.consensus.observed();
        let now = observed.borrow();
        let clocks = &self.connections.clocks;
        let is_new = now.since.elapsed() <= PEER_HEARD_MAX;
        self.connections.disk_spaces.check(self.id().0, needed, &now.quorums, |peer| clocks.hears(peer), is_new)
    }

    /// Followers keep connections to every peer open, so that a new leader can start at once. Returns when to check again.
    fn keep_links_open(&self) -> Duration {
        let status = self.status();
        if !status.ready {
            return LINK_CHECK_INTERVAL_FIRST;
        }

        let others =
            status.voters.into_iter().filter(|peer| peer.id() != self.id() && Some(peer.id()) != status.leader);
        for peer in others {
            let connections = Arc::clone(&self.connections);
            tokio::spawn(async move { connections.connect(&peer).await });
        }
        LINK_CHECK_INTERVAL
    }

    /// Returns the live voter that has most of this leader's log.
    pub(crate) fn best_successor(&self, status: &Status) -> Option<NodeId> {
        let is_voter = |node: NodeId| status.voters.iter().any(|voter| voter.id() == node);
        let heard =
            status.peers.iter().filter(|peer| is_voter(peer.node) && self.connections.clocks.hears(peer.node.0));
        heard.max_by_key(|peer| peer.matched).map(|peer| peer.node)
    }

    /// A leader without a vote hands over. A node can win an election until it learns that its demotion is committed, and openraft
    /// lets it lead from then on.
    async fn hand_over_if_demoted(&self) {
        let status = self.status();
        if !status.learners.iter().any(|learner| learner.id() == self.id()) {
            return;
        }

        let Some(to) = self.best_successor(&status) else { return };
        tracing::info!(%to, "transferring leadership: this node is not a voter");
        if let Err(error) = self.consensus.transfer_leader(to).await {
            tracing::warn!(%error, %to, "failed to transfer leadership");
        }
    }

    /// A leader with a full disk hands over to a voter with the `needed` space.
    async fn hand_over_if_disk_is_full(&self, needed: DiskSpace) {
        let observed = self.consensus.observed().borrow().clone();
        if observed.role != Role::Leader || self.check_disk_space(needed) != disk_space::WriteCheck::Elsewhere {
            return;
        }

        let me = self.id().0;
        let connections = &self.connections;
        let can_lead = |id: &&u64| {
            **id != me && connections.clocks.hears(**id) && connections.disk_spaces.of(me, **id).space <= needed
        };
        let Some(to) = observed.voters.iter().find(can_lead).copied() else { return };

        tracing::error!(to, "transferring leadership: this node's disk is full");
        if let Err(error) = self.consensus.transfer_leader(NodeId(to)).await {
            tracing::warn!(%error, to, "failed to transfer leadership");
        }
    }

    /// Sets the gauges of this node. Gauges are sampled at scrape time.
    pub fn export_gauges(&self) {
        let position = |index: Option<u64>| index.map_or(0.0, |index| index as f64);
        let status = self.status();
        metrics::gauge!("lockstep_raft_applied_index").set(position(status.applied));
        metrics::gauge!("lockstep_raft_committed_index").set(position(status.committed));
        metrics::gauge!("lockstep_raft_last_log_index").set(position(status.last_log));
        metrics::gauge!("lockstep_raft_purged_index").set(position(status.purged));
        metrics::gauge!("lockstep_raft_ready").set(f64::from(u8::from(status.ready)));

        // Without peers to compare with, the deviation is unknown and exported as 0. Other alerts cover that case.
        let behind = self.clock_behind().unwrap_or(0);
        metrics::gauge!("lockstep_raft_clock_behind_seconds").set(behind as f64 / 1_000.0);

        // Only the leader hears all voters. The others export NaN instead of a value that looks healthy.
        let voters = self.voters();
        let survivable = voters.as_ref().map_or(f64::NAN, |voters| voters.failures_survivable as f64);
        let dead = voters.as_ref().map_or(f64::NAN, |voters| voters.dead.len() as f64);
        metrics::gauge!("lockstep_raft_failures_survivable").set(survivable);
        metrics::gauge!("lockstep_raft_voters_dead").set(dead);

        let mut exported = self.lags_exported.lock().unwrap_or_else(PoisonError::into_inner);
        for (peer, lag) in lags(&mut exported, &status.peers) {
            metrics::gauge!("lockstep_raft_peer_lag", "peer" => peer.to_string()).set(lag as f64);
        }
    }
}

/// The lags to export. A gauge keeps its last value, so the gauges of previous peers, and of all peers once this node does not
/// lead, are reset to 0.
fn lags(exported: &mut BTreeSet<NodeId>, peers: &[PeerProgress]) -> BTreeMap<NodeId, u64> {
    let mut lags: BTreeMap<NodeId, u64> = std::mem::take(exported).into_iter().map(|gone| (gone, 0)).collect();
    lags.extend(peers.iter().map(|peer| (peer.node, peer.lag)));
    exported.extend(peers.iter().map(|peer| peer.node));
    lags
}

/// Periodic work of a node: a leader checks whether it should hand over, a follower keeps its connections open.
async fn maintain(node: Weak<Node>, stop: CancellationToken) {
    loop {
        let Some(running) = node.upgrade() else { return };
        let mut observed = running.consensus.observed();
        let is_leader = observed.borrow_and_update().role == Role::Leader;
        let pause = if is_leader {
            running.hand_over_if_clock_is_off().await;
            running.hand_over_if_disk_is_full(DiskSpace::Enough).await;
            running.hand_over_if_disk_is_full(DiskSpace::Low).await;
            running.hand_over_if_disk_is_slow().await;
            running.hand_over_if_demoted().await;
            running.cut_off_slow_learners();
            HANDOVER_CHECK_INTERVAL
        } else {
            running.consensus.syncs().forget();
            // Close the pooled streams: an open one is pinged, even if it is never used again.
            running.connections.streams.close();
            running.keep_links_open()
        };

        // Do not keep the node alive during the pause.
        drop(running);
        tokio::select! {
            () = stop.cancelled() => return,
            () = sleep(pause) => {}
            // A follower may lead now, or have new peers.
            Ok(()) = observed.changed(), if !is_leader => {}
        }
    }
}

#[async_trait]
impl Replica for Node {
    fn local(&self) -> Box<dyn View + '_> {
        let (tables, revisions) = self.consensus.revisions().of(|| self.parts.engine.view());
        Box::new(EngineView::new(tables, &self.parts.fatal).at(revisions))
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        self.barrier().await?;
        Ok(self.local())
    }

    async fn propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
        self.propose_counted(proposal).await
    }
}

/// Initializes the error counters: Prometheus detects an increase only from a known value.
fn register_counters() {
    for name in [
        "lockstep_raft_clock_handovers_total",
        "lockstep_raft_connect_failures_total",
        "lockstep_raft_poison_total",
        "lockstep_raft_slow_disk_handovers_total",
        "lockstep_raft_snapshot_received_bytes_total",
        "lockstep_raft_snapshots_built_total",
        "lockstep_raft_snapshots_installed_total",
        "lockstep_raft_snapshots_refused_total",
    ] {
        metrics::counter!(name).increment(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_peer_that_is_gone_lags_no_longer() {
        let mut shown = BTreeSet::new();
        let mut check = |peers: &[(u64, u64)], expected: &[(u64, u64)]| {
            let progress = |&(node, lag): &(u64, u64)| PeerProgress { node: NodeId(node), matched: None, lag };
            let peers: Vec<_> = peers.iter().map(progress).collect();
            let lags: Vec<_> = lags(&mut shown, &peers).into_iter().map(|(peer, lag)| (peer.0, lag)).collect();
            assert_eq!(lags, expected);
        };
        check(&[(2, 0), (3, 12_000)], &[(2, 0), (3, 12_000)]);
        check(&[(2, 5)], &[(2, 5), (3, 0)]);
        check(&[(2, 6)], &[(2, 6)]);
        check(&[], &[(2, 0)]); // it leads no longer
        check(&[], &[]);
        check(&[(3, 7)], &[(3, 7)]);
    }
}
