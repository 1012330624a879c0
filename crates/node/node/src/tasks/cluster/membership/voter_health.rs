//! Which voters are alive, and how far the other nodes are behind. Only the leader hears them all, so every other node asks it.

use crate::base::limits;
use crate::base::messages::v1::{DeadVoter, NodeRecord, ReplicaStanding, ReportRequest, VotersStanding};
use crate::state::member::Member;
use node_records::records;
use state_machine::Replica as _;
use std::time::Duration;

impl Member {
    /// The voters as the leader sees them; `None` when no leader responds.
    pub(crate) async fn voters(&self) -> Option<VotersStanding> {
        match self.own_voters() {
            Some(standing) => Some(standing),
            None => tokio::time::timeout(limits::LEADER_STATUS_TIMEOUT, self.leaders_voters()).await.ok()?,
        }
    }

    /// The voters as this node sees them; `None` unless it leads.
    pub(crate) fn own_voters(&self) -> Option<VotersStanding> {
        standing(&self.node)
    }

    async fn leaders_voters(&self) -> Option<VotersStanding> {
        let (_, mut peer) = self.dial_leader(self.node.leader()?).await.ok()?;
        peer.report(ReportRequest {}).await.ok()?.into_inner().voters
    }
}

/// The health of the voters and replicas; `None` unless `node` leads.
pub(crate) fn standing(node: &raft::Node) -> Option<VotersStanding> {
    let voters = node.voters()?;
    let dead = voters.dead.into_iter().map(|dead| DeadVoter {
        node_id: dead.member.node_id,
        name: dead.member.name,
        zone: dead.member.zone,
        silent_ms: dead.silent.map(millis),
    });
    Some(VotersStanding {
        failures_survivable: voters.failures_survivable,
        dead: dead.collect(),
        replicas: replicas(node),
    })
}

/// The nodes that are not meant to vote. One that the leader has not reached yet is down, and its lag is unknown.
fn replicas(node: &raft::Node) -> Vec<ReplicaStanding> {
    let learners = node.learners().unwrap_or_default();
    let voters = node.status().voters;
    let standing = |record: &NodeRecord| {
        let member = Some(record.listed(false));
        let Some(found) = learners.iter().find(|learner| learner.member.node_id == record.node_id) else {
            return ReplicaStanding { member, ..ReplicaStanding::default() };
        };
        ReplicaStanding {
            member,
            lag: found.lag,
            lag_ms: millis(found.behind),
            silent_ms: found.silent.map(millis),
            up: found.is_up,
        }
    };
    let is_replica = |record: &&NodeRecord| {
        record.belongs() && !record.votes() && voters.iter().all(|voter| voter.node_id != record.node_id)
    };
    records::nodes(&node.local()).iter().filter(is_replica).map(standing).collect()
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
