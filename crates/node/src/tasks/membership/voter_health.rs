//! Which voters are alive. Only the leader hears them all, so every other node asks it.

use crate::base::limits;
use crate::base::messages::v1::{DeadVoter, ReportRequest, VotersStanding};
use crate::state::member::Member;
use crate::state::peers::dial::dial;
use raft::PeerName;

impl Member {
    /// The voters as the leader sees them; `None` when no leader answers.
    pub(crate) async fn voters(&self) -> Option<VotersStanding> {
        match self.own_voters() {
            Some(standing) => Some(standing),
            None => tokio::time::timeout(limits::LEADER_STATUS_TIMEOUT, self.leaders_voters()).await.ok()?,
        }
    }

    /// The same on the leader; `None` on other nodes.
    pub(crate) fn own_voters(&self) -> Option<VotersStanding> {
        self.node.voters().map(standing)
    }

    async fn leaders_voters(&self) -> Option<VotersStanding> {
        let leader = self.node.leader()?;
        let found = self.others().into_iter().find(|member| member.id() == leader)?;
        let name = PeerName { node: leader, cluster: self.cluster() };
        let mut peer = dial(&found.peer_addr, &name.to_string(), self.client_tls()).await.ok()?;
        peer.report(ReportRequest {}).await.ok()?.into_inner().voters
    }
}

pub(crate) fn standing(voters: raft::Voters) -> VotersStanding {
    let dead = voters.dead.into_iter().map(|dead| DeadVoter {
        node_id: dead.member.node_id,
        name: dead.member.name,
        zone: dead.member.zone,
        silent_ms: dead.silent.map(|silent| u64::try_from(silent.as_millis()).unwrap_or(u64::MAX)),
    });
    VotersStanding { failures_survivable: voters.failures_survivable, dead: dead.collect() }
}
