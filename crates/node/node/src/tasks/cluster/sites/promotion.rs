//! Promotes the standby site after the loss of the active one. The node with the newest log founds a new incarnation, and the other
//! standby nodes follow it. `lifecycle::start::succession` has the steps after their restart.
//!
//! Two concurrent promotions cannot both succeed: each node records at most one promotion of its incarnation, and the founder records
//! its own only if that makes a majority of the standby nodes. The previous site stops when it hears of the promotion (`fencing`).

use super::standby;
use super::switchover::activate;
use crate::NodeError;
use crate::base::messages::v1::{FoundRequest, IncarnationRecord, NodeRecord, PromotionPlan, Succession, TakeOver};
use crate::state::member::Member;
use futures::future::join_all;
use membership::promotion::{is_agreed, may_found};
use node_records::records::{self, command, refusal};
use node_records::roles;
use node_state::succession::{self, incarnation_key};
use raft::{Incarnation, LogEnd};
use state_machine::{
    Applied, Command, NodeId, Refusal, Replica as _, Timestamp, View, Writes, cluster, feature_level, forks,
};

/// Why the standby site is not promoted.
#[derive(Debug, thiserror::Error)]
enum PromotionError {
    #[error("the standby site was promoted already. If it is lost, too: lockstep operator recover")]
    AlreadyPromoted,
    #[error(
        "site {active_site} is the active one, and this node is not of the standby site. Run the command at the standby if the \
         active site is lost"
    )]
    NotStandby { active_site: String },
    #[error("the cluster works: `lockstep operator site switchover {site}` loses nothing")]
    ClusterWorks { site: String },
    #[error("{names} still run, and are a majority: see why they have no leader")]
    VotersRunning { names: String },
    #[error("{0}. If that cannot be mended, see `lockstep operator recover --help`")]
    Obstacles(String),
    #[error("the standby nodes have changed meanwhile. Repeat the command")]
    PlanOutdated,
    #[error("no majority of the standby nodes has agreed; see `lockstep status`")]
    NoMajority,
}

impl From<PromotionError> for NodeError {
    fn from(error: PromotionError) -> Self {
        Self::Refused(error.to_string())
    }
}

impl Command for TakeOver {
    const KIND: u32 = command::TAKE_OVER;
    const LEVEL: u32 = feature_level::READ_REPLICAS;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let succession = self.succession.unwrap_or_default();
        if succession::last(view).is_some_and(|last| last.incarnation_id == succession.incarnation_id) {
            return Ok(Writes::new().into()); // a crash followed the first attempt
        }

        let id = NodeId(succession.founder_id);
        let (Some(mut cluster), Some(founder)) = (cluster::record(view), records::node(view, id)) else {
            return Err(Refusal::new(refusal::NO_SUCH_NODE, [id.to_string()]));
        };

        let mut writes = activate(view, &founder.site)?;
        cluster.incarnation += 1;
        writes.put_message(cluster::record_row(), &cluster);

        let id = succession.incarnation_id.clone();
        let log_end = succession.fork.map(|end| LogEnd::from(end).into());
        let record = IncarnationRecord {
            id,
            restored_at: at.as_millis(),
            saved_at: 0,
            succession: Some(succession),
            abandoned_id: None,
        };
        if feature_level::of(view) >= feature_level::FORKS {
            forks::begin(view, &mut writes, at, succession::incarnation(view).id, log_end);
        }
        writes.put_message(incarnation_key(), &record);

        // The previous site may have used the join tokens after the fork.
        records::revoke_tokens(&mut writes, view);
        Ok(writes.into())
    }
}

impl Member {
    /// Reports what a promotion of this node's site keeps and loses.
    ///
    /// # Errors
    /// [`NodeError::Refused`] if the cluster works, or if the promotion would fail.
    pub(crate) async fn plan_promotion(&self) -> Result<PromotionPlan, NodeError> {
        let nodes = records::nodes(&self.node.local());
        let own = nodes.iter().find(|node| node.node_id == self.identity.node.0 && !self.is_removed());
        if self.succession.initialized() {
            return Err(PromotionError::AlreadyPromoted.into());
        }
        if own.is_none_or(|own| own.site == roles::active_site(&nodes)) {
            let active_site = roles::site_name(roles::active_site(&nodes)).to_owned();
            return Err(PromotionError::NotStandby { active_site }.into());
        }

        let voters: Vec<&NodeRecord> = nodes.iter().filter(|node| node.votes()).collect();
        let works = async { self.node.status().ready && self.can_read().await };
        let (works, answering, plan) = tokio::join!(works, self.responding(&voters), self.plan());
        let mut plan = plan?;
        plan.warnings.extend(plan.nodes.iter().flat_map(standby::hazards));

        // A promotion can lose acknowledged writes, so it is rejected while the active site can continue.
        if works {
            return Err(PromotionError::ClusterWorks { site: plan.site }.into());
        }
        if answering.len() > voters.len() / 2 {
            return Err(PromotionError::VotersRunning { names: answering.join(", ") }.into());
        }
        if !plan.obstacles.is_empty() {
            return Err(PromotionError::Obstacles(plan.obstacles.join("; ")).into());
        }

        let silent = voters.iter().map(|voter| voter.name.clone()).filter(|name| !answering.contains(name)).collect();
        Ok(PromotionPlan { answering, silent, ..plan })
    }

    /// Asks the first node of a plan, which has the newest log, to start the new incarnation. The promotion is
    /// complete only when this node is ready in that incarnation.
    pub(crate) async fn promote_site(&self, plan: &PromotionPlan) -> Result<Incarnation, NodeError> {
        let founder = NodeId(plan.nodes[0].node_id);
        if founder == self.identity.node {
            return self.found().await;
        }

        let record = records::node(&self.node.local(), founder).unwrap_or_default();
        let id = match self.dial_node(&record).await?.found(FoundRequest {}).await {
            Ok(response) => response.into_inner().incarnation_id,
            Err(status) => {
                // The founder's restart can cut off its response. By then it has told this node of the promotion.
                let is_rejected = status.code() == tonic::Code::FailedPrecondition;
                let begun = self.succession.get().filter(|begun| !is_rejected && begun.founder_id == founder.0);
                begun.ok_or_else(|| NodeError::peer(&record.name, status.message()))?.incarnation_id.clone()
            }
        };
        Incarnation::from_wire(&id).map_err(|cause| NodeError::peer(&record.name, cause))
    }

    /// Founds the new incarnation on this node. Ends the present one at the nodes of this site, which then restart.
    pub(crate) async fn found(&self) -> Result<Incarnation, NodeError> {
        let plan = self.plan().await?;
        let log_end = raft::log_end(&self.engine, &self.fatal)?;
        let nodes = records::nodes(&self.node.local());
        let standby_nodes = roles::standby(&nodes).count();
        let log_ends: Vec<LogEnd> = plan.nodes.iter().map(|node| node.log_end.unwrap_or_default().into()).collect();
        let is_eligible =
            may_found(&log_end, &log_ends, standby_nodes) || faults::planted(faults::Bug::PromoteAskedNode);
        if !plan.obstacles.is_empty() || !is_eligible {
            return Err(PromotionError::PlanOutdated.into());
        }

        let names: Vec<_> = plan.nodes.iter().map(|node| node.name.clone()).collect();
        self.claim_recovery(&names).await?;

        let previous_ids = self.known_succession().unwrap_or_default().former_ids;
        let own_id = self.identity.node.0;
        let site = nodes.iter().find(|node| node.node_id == own_id).map(|own| &own.site);
        let followers: Vec<_> =
            nodes.iter().filter(|node| node.belongs() && Some(&node.site) == site && node.node_id != own_id).collect();
        let incarnation = Incarnation::generated(crypto::random_bytes());
        let succession = Succession {
            incarnation_id: incarnation.to_wire(),
            former_ids: [previous_ids, vec![self.identity.incarnation.to_wire()]].concat(),
            founder_id: own_id,
            fork: Some(log_end.into()),
            follower_ids: followers.iter().map(|node| node.node_id).collect(),
        };

        // Each node records one promotion of its incarnation. This one records its own only when that makes a majority.
        let standby_followers = followers.iter().filter(|follower| follower.standby);
        let responses =
            join_all(standby_followers.map(|follower| self.exchange_succession(follower, Some(&succession)))).await;
        let recorded_by_others =
            responses.iter().flatten().filter(|theirs| theirs.succession.as_ref() == Some(&succession)).count();
        if is_agreed(recorded_by_others, standby_nodes) {
            self.end_incarnation(&succession).await?;
        }

        // `end_incarnation` does nothing if this node has recorded another promotion meanwhile.
        if self.succession.get() != Some(&succession) {
            self.recovery.withdraw();
            return Err(PromotionError::NoMajority.into());
        }

        tracing::warn!(%incarnation, site = plan.site, "promoting the standby site");
        Ok(incarnation)
    }
}
