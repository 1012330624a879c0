//! Stops the nodes of an incarnation that a promotion has ended. Otherwise they would acknowledge writes that the cluster never gets.
//!
//! Nodes tell each other of the last promotion whenever replication between them fails. The former site's nodes then save what the
//! new incarnation lacks, and restart in order to rejoin.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{KnownSuccession, NodeRecord, Succession};
use crate::state::member::Member;
use crate::state::peers::{records, roles};
use crate::state::succession::{self, Next};
use crate::tasks::snapshot_file;
use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use state_machine::Replica as _;
use std::sync::Arc;
use tokio::time::{sleep, timeout};

const FENCED: &str = "the standby site was promoted. This node serves no clients until it has rejoined the cluster";

/// Runs on every node, until the node stops or has to restart.
pub(crate) async fn run(member: Arc<Member>) {
    let work = async {
        let succession = tokio::select! {
            () = watch(&member) => return,
            succession = member.succession.wait() => succession,
        };

        while let Err(cause) = prepare_restart(&member, succession).await {
            tracing::error!(%cause, "failed to save what the promoted site lacks; retrying");
            sleep(limits::UNSEAL_RETRY).await;
        }
        member.restart.cancel();
    };
    member.stopping().run_until_cancelled(work).await;
}

async fn watch(member: &Member) {
    let (mut trigger, mut idle) = (member.trigger(), limits::RECONCILE_INTERVAL);
    while trigger.next(limits::RECONCILE_INTERVAL, idle).await {
        let nodes = records::nodes(&member.node.local());
        let has_sites = roles::standby(&nodes).next().is_some();
        idle = if has_sites { limits::RECONCILE_INTERVAL } else { limits::IDLE_INTERVAL };
        if has_sites {
            member.ask_for_successor(&out_of_touch(member, nodes)).await;
        }
    }
}

/// The nodes that may be of another incarnation: for the leader those without a vote that it does not hear, and without a leader all.
fn out_of_touch(member: &Member, mut nodes: Vec<NodeRecord>) -> Vec<NodeRecord> {
    let status = member.node.status();
    let learners = member.node.learners();
    nodes.retain(|node| match &learners {
        Some(learners) => {
            let silent = learners
                .iter()
                .find(|learner| learner.member.node_id == node.node_id)
                .and_then(|learner| learner.silent);
            status.voters.iter().all(|voter| voter.node_id != node.node_id)
                && silent.is_none_or(|silent| silent > limits::STANDBY_SILENCE_MAX)
        }
        None => !status.hears_quorum,
    });
    nodes
}

async fn prepare_restart(member: &Arc<Member>, succession: &Succession) -> Result<(), NodeError> {
    if !matches!(succession::read(&member.data_dir)?, Some((_, Next::Save))) {
        return Ok(());
    }
    // The other nodes of this site would elect a leader that does not know yet.
    let nodes = records::nodes(&member.node.local());
    let site = nodes.iter().find(|node| node.node_id == member.identity.node.0).map(|own| &own.site);
    let others = nodes.iter().filter(|node| member.is_other(node) && Some(&node.site) == site);
    join_all(others.map(|node| member.exchange_succession(node, Some(succession)))).await;
    let end = raft::log_end(&member.engine, &member.fatal)?;
    if end > succession.fork() {
        if member.node.status().applied < Some(end.index) {
            return Ok(()); // the rest of the log may have been acknowledged, and the next start applies it
        }
        let path = succession::next_kept_file(&member.data_dir);
        snapshot_file::save_to(member.clone(), path.clone()).await?;
        faults::point("node.succession.saved");
        tracing::warn!(file = %path.display(), "saved the changes that the promoted site lacks");
    }
    succession::write(&member.data_dir, succession, Next::Rejoin)
}

impl Member {
    /// Returns true if the incarnation of this starting node has ended, as its disk or a peer says.
    pub(crate) async fn is_fenced(&self) -> Result<bool, NodeError> {
        match succession::read(&self.data_dir)?.filter(|(succession, _)| succession.ends(self.identity.incarnation)) {
            Some((succession, _)) => self.end_incarnation(&succession).await?,
            None => {
                let nodes = records::nodes(&self.node.local());
                // The standby serves nothing without a leader, and must not wait for a lost site.
                let votes = nodes.iter().any(|node| node.node_id == self.identity.node.0 && node.votes());
                if votes && roles::standby(&nodes).next().is_some() {
                    self.ask_for_successor(&nodes).await;
                }
            }
        }
        Ok(self.succession.initialized())
    }

    /// Tells `nodes` of the last promotion, and hears of theirs.
    async fn ask_for_successor(&self, nodes: &[NodeRecord]) {
        let last = self.known_succession();
        let others = nodes.iter().filter(|node| self.is_other(node));
        let mut answers: FuturesUnordered<_> =
            others.map(|node| self.exchange_succession(node, last.as_ref())).collect();
        while let Some(theirs) = answers.next().await {
            if let Err(cause) = self.hear_of(theirs).await {
                tracing::error!(%cause, "failed to record the promotion of the standby site");
            }
        }
    }

    pub(super) fn is_other(&self, node: &NodeRecord) -> bool {
        node.belongs() && node.node_id != self.identity.node.0
    }

    pub(super) async fn exchange_succession(&self, node: &NodeRecord, own: Option<&Succession>) -> Option<Succession> {
        let exchange = async {
            let told = KnownSuccession { succession: own.cloned() };
            self.dial_node(node).await.ok()?.exchange_succession(told).await.ok()?.into_inner().succession
        };
        timeout(limits::SITE_PROBE_TIMEOUT, exchange).await.ok()?
    }

    /// The last promotion that this node knows of.
    pub(crate) fn known_succession(&self) -> Option<Succession> {
        let on_disk = succession::read(&self.data_dir).ok().flatten().map(|(succession, _)| succession);
        on_disk.into_iter().chain(succession::last(&self.node.local())).max_by_key(|known| known.former_ids.len())
    }

    /// Stops this node if `theirs` ends its incarnation.
    pub(crate) async fn hear_of(&self, theirs: Option<Succession>) -> Result<(), NodeError> {
        let Some(succession) = theirs.filter(|theirs| theirs.ends(self.identity.incarnation)) else { return Ok(()) };
        if faults::planted(faults::Bug::IgnoreSuccessor) && !succession.follower_ids.contains(&self.identity.node.0) {
            return Ok(());
        }
        // Of its own promotion it hears if it has crashed in the middle. The node that tells it is a majority with it only among three.
        if succession.founder_id == self.identity.node.0
            && roles::standby(&records::nodes(&self.node.local())).count() > 3
        {
            return Ok(());
        }
        self.end_incarnation(&succession).await
    }

    /// Stops the consensus, and records what this node does at its next start. Nothing is acknowledged afterwards.
    pub(super) async fn end_incarnation(&self, succession: &Succession) -> Result<(), NodeError> {
        let _one = self.fencing.lock().await;
        if self.succession.initialized() {
            return Ok(());
        }
        let _ = self.superseded.set(FENCED.to_owned());
        // From here on the log does not grow.
        self.node.shutdown().await;
        let end = raft::log_end(&self.engine, &self.fatal)?;
        let next = if succession.keeps(self.identity.node, self.identity.incarnation, end) {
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
