//! Fences the previous active site after a failover. Otherwise its nodes would acknowledge writes that the cluster
//! never gets. Promoting the standby site begins a new Raft history (an incarnation), and a `Succession` records that.
//!
//! Nodes tell each other of the last promotion whenever replication between them fails. The previous site's nodes then save what the
//! new incarnation lacks, and restart in order to rejoin.
//!
//! The order makes this safe. A node stops Raft before it reads the end of its log, so the log that it compares with the fork is final.
//! It writes its next step to disk before it acts, so it stays fenced after a crash. It records `Rejoin`, which discards its database,
//! only after it has saved its data.

use super::kept_history;
use crate::base::limits;
use crate::base::messages::v1::{KnownSuccession, NodeRecord, Succession};
use crate::state::member::Member;
use crate::{DataDirectory, NodeError};
use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use node_peers::known_peers::KnownPeers;
use node_records::{records, roles};
use node_state::succession::{self, Next};
use state_machine::Replica as _;
use std::sync::Arc;
use tokio::time::{sleep, timeout};

const FENCED: &str = "the standby site was promoted. This node serves no clients until it has rejoined the cluster. If that site is \
                      lost, too: lockstep operator recover";
const RECOVERED: &str = "the cluster was recovered on another node";

/// Runs on every node, until the node stops or has to restart.
pub(crate) async fn run(member: Arc<Member>) {
    let work = async {
        let succession = tokio::select! {
            () = watch(&member) => return,
            succession = member.succession.wait() => succession,
        };
        loop {
            match prepare_restart(&member, succession).await {
                // Cancelling this token triggers the restart.
                Ok(true) => return member.restart.cancel(),
                Ok(false) => sleep(limits::REMOVAL_CHECK_INTERVAL).await,
                Err(cause) => {
                    tracing::error!(%cause, "failed to save what the promoted site lacks; retrying");
                    sleep(node_base::limits::UNSEAL_RETRY).await;
                }
            }
        }
    };
    member.stopping().run_until_cancelled(work).await;
}

/// Asks silent peers whether this incarnation has ended. Returns only when the node stops.
async fn watch(member: &Arc<Member>) {
    let mut trigger = member.trigger();
    let mut pause = node_base::limits::RECONCILE_INTERVAL;
    let mut has_saved = false;
    while trigger.next(pause, pause).await {
        let nodes = records::nodes(&member.node.local());
        let has_sites = roles::standby(&nodes).next().is_some();
        pause = if has_sites { node_base::limits::RECONCILE_INTERVAL } else { node_base::limits::IDLE_INTERVAL };
        member.ask_for_successor(&silent_nodes(member, nodes)).await;

        // A restore or a recovery has ended the incarnation, or only the bucket has reported the promotion.
        if !has_saved && member.superseded.get().is_some_and(|reason| reason != FENCED) {
            // The lock keeps a promotion from ending this task in the middle of the save.
            let _fencing = member.fencing.lock().await;
            if member.succession.initialized() {
                continue;
            }
            member.node.shutdown().await;
            let saved = kept_history::keep(member).await;
            has_saved = saved.inspect_err(|cause| tracing::error!(%cause, "failed to save lost writes")).is_ok();
            pause = node_base::limits::UNSEAL_RETRY;
        }
        kept_history::end_rejoin(member).await;
    }
}

/// The nodes that may be of another incarnation: for the leader those that it does not hear, and without a leader all.
fn silent_nodes(member: &Member, mut nodes: Vec<NodeRecord>) -> Vec<NodeRecord> {
    let status = member.node.status();
    if !status.hears_quorum || member.is_removed() || member.superseded.get().is_some() {
        return nodes;
    }
    let Some(learners) = member.node.learners() else { return Vec::new() };
    let dead = member.node.voters().map(|voters| voters.dead).unwrap_or_default();

    let live_learners = learners
        .iter()
        .filter(|learner| learner.silent.is_some_and(|silent| silent <= limits::STANDBY_SILENCE_MAX))
        .map(|learner| &learner.member);
    let live_voters = status.voters.iter().filter(|voter| dead.iter().all(|dead| dead.member.node_id != voter.node_id));
    let heard: Vec<u64> = live_learners.chain(live_voters).map(|node| node.node_id).collect();
    nodes.retain(|node| !heard.contains(&node.node_id));
    nodes
}

/// Returns true once the node can restart into the new incarnation.
async fn prepare_restart(member: &Arc<Member>, succession: &Succession) -> Result<bool, NodeError> {
    if matches!(succession::read(&member.data_dir)?, Some((_, Next::Continue))) {
        return Ok(true);
    }

    // Tell the other nodes of this site first. Otherwise they would elect a leader of the ended incarnation.
    let nodes = records::nodes(&member.node.local());
    let site = nodes.iter().find(|node| node.node_id == member.identity.node.0).map(|own| &own.site);
    let others = nodes.iter().filter(|node| member.is_other(node) && Some(&node.site) == site);
    join_all(others.map(|node| member.exchange_succession(node, Some(succession)))).await;

    let fencing = member.fencing.lock().await;
    if matches!(succession::read(&member.data_dir)?, Some((_, Next::Save))) {
        kept_history::keep_for_rejoin(member, succession).await?;
        succession::write(&member.data_dir, succession, Next::Rejoin)?;
    }
    drop(fencing);
    Ok(member.reaches_successor(succession).await)
}

impl Member {
    /// Returns true if the incarnation of this starting node has ended, as its disk or a peer says.
    pub(crate) async fn is_fenced(&self) -> Result<bool, NodeError> {
        match succession::read(&self.data_dir)?.filter(|(succession, _)| succession.ends(self.identity.incarnation)) {
            Some((succession, _)) => self.end_incarnation(&succession).await?,
            None => {
                let nodes = records::nodes(&self.node.local());
                // Only voters ask. The standby serves nothing without a leader, and must not wait for a lost site.
                let votes = nodes.iter().any(|node| node.node_id == self.identity.node.0 && node.votes());
                if votes && roles::standby(&nodes).next().is_some() {
                    self.ask_for_successor(&nodes).await;
                }
            }
        }
        Ok(self.superseded.get().is_some())
    }

    /// True if a node of the promoted site accepts this one as a member.
    pub(crate) async fn reaches_successor(&self, succession: &Succession) -> bool {
        let peers = KnownPeers::read(&DataDirectory::known_peers_in(&self.data_dir)).named(self.cluster());
        !succession::successors(peers, &self.client_tls(), succession).await.is_empty()
    }

    /// Tells `nodes` of the last promotion, and hears of theirs.
    async fn ask_for_successor(&self, nodes: &[NodeRecord]) {
        let last = self.known_succession();
        let others = nodes.iter().filter(|node| self.is_other(node));
        let mut responses: FuturesUnordered<_> =
            others.map(|node| self.exchange_succession(node, last.as_ref())).collect();

        while let Some(theirs) = responses.next().await {
            let KnownSuccession { succession, ended_ids, .. } = theirs.unwrap_or_default();

            // An incarnation that a peer lists as ended, without a promotion, was replaced by a recovery.
            let is_promoted = succession.as_ref().is_some_and(|theirs| theirs.ends(self.identity.incarnation));
            if !is_promoted
                && ended_ids.contains(&self.identity.incarnation.to_wire())
                && self.superseded.set(RECOVERED.to_owned()).is_ok()
            {
                self.note_removal();
                self.node.shutdown().await;
            }

            if let Err(cause) = self.hear_of(succession).await {
                tracing::error!(%cause, "failed to record the promotion of the standby site");
            }
        }
    }

    pub(super) fn is_other(&self, node: &NodeRecord) -> bool {
        node.belongs() && node.node_id != self.identity.node.0
    }

    pub(super) async fn exchange_succession(
        &self,
        node: &NodeRecord,
        own: Option<&Succession>,
    ) -> Option<KnownSuccession> {
        let exchange = async {
            let request = KnownSuccession { succession: own.cloned(), ..KnownSuccession::default() };
            let mut peer = self.dial_node(node).await.ok()?;
            let response = peer.exchange_succession(request).await.ok()?;
            Some(response.into_inner())
        };
        timeout(limits::SITE_PROBE_TIMEOUT, exchange).await.ok()?
    }

    /// The last promotion that this node knows of.
    pub(crate) fn known_succession(&self) -> Option<Succession> {
        let on_disk = succession::read(&self.data_dir).ok().flatten().map(|(succession, _)| succession);
        // Each promotion appends to `former_ids`, so the longest list is the latest.
        on_disk.into_iter().chain(succession::last(&self.node.local())).max_by_key(|known| known.former_ids.len())
    }

    /// Stops this node if `theirs` ends its incarnation.
    pub(crate) async fn hear_of(&self, theirs: Option<Succession>) -> Result<(), NodeError> {
        let Some(succession) = theirs else { return Ok(()) };
        if faults::planted(faults::Bug::IgnoreSuccessor) && !succession.follower_ids.contains(&self.identity.node.0) {
            return Ok(());
        }

        let standby_nodes = roles::standby(&records::nodes(&self.node.local())).count();
        if !succession.promotion().fences(self.identity.node, &self.identity.incarnation.to_wire(), standby_nodes) {
            return Ok(());
        }
        self.end_incarnation(&succession).await
    }

    /// Stops the consensus, and records what this node does at its next start. Nothing is acknowledged afterwards.
    pub(super) async fn end_incarnation(&self, succession: &Succession) -> Result<(), NodeError> {
        let _fencing = self.fencing.lock().await;
        if self.succession.initialized() {
            return Ok(());
        }

        let _ = self.superseded.set(FENCED.to_owned());
        // From here on the log does not grow.
        self.node.shutdown().await;
        let log_end = raft::log_end(&self.engine, &self.fatal)?;

        let is_saved = succession::read(&self.data_dir)? == Some((succession.clone(), Next::Rejoin));
        let next = if is_saved {
            Next::Rejoin
        } else if succession.promotion().keeps(self.identity.node, &self.identity.incarnation.to_wire(), &log_end) {
            Next::Continue
        } else {
            Next::Save
        };
        succession::write(&self.data_dir, succession, next)?;
        faults::point("node.succession.recorded");

        tracing::warn!(
            ?next,
            founder = succession.founder_id,
            "the standby site was promoted: this incarnation has ended"
        );
        let _ = self.succession.set(succession.clone());
        Ok(())
    }
}
