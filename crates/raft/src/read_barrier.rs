//! The read barrier: asks for the leader's read index in shared rounds, then waits until this node has applied it.

use crate::connections::{ConnectionKind, PeerConnections};
use crate::consensus::{Consensus, NotLeading};
use crate::leader_wait::LeaderWait;
use crate::limits::READ_ROUND_TIME_MAX;
use crate::rounds::Rounds;
use crate::wire::exchange_request::Call;
use crate::wire::exchange_response::Reply;
use crate::{Member, Node, Role, wire};
use state_machine::{NodeId, Unavailable};
use std::sync::Arc;
use tokio::time::{Instant, timeout, timeout_at};
use tracing::Instrument as _;

/// Rounds that ask for the read index.
pub(crate) type ReadRounds = Rounds<Result<u64, NotLeading>>;

pub(crate) fn rounds(consensus: &Arc<Consensus>, connections: &Arc<PeerConnections>) -> ReadRounds {
    let (consensus, connections) = (Arc::clone(consensus), Arc::clone(connections));
    Rounds::new(move || {
        let (consensus, connections) = (Arc::clone(&consensus), Arc::clone(&connections));
        Box::pin(async move {
            let index = timeout(READ_ROUND_TIME_MAX, ask(&consensus, &connections)).await.unwrap_or(Err(NotLeading));
            faults::point("raft.read.asked");
            let outcome = if index.is_ok() { "ok" } else { "failed" };
            metrics::counter!("lockstep_raft_read_rounds_total", "outcome" => outcome).increment(1);
            index
        })
    })
}

/// One round: a leader asks a quorum, and a follower asks the leader. A learner asks a follower, whose rounds it shares with the other
/// learners, so that their number does not load the leader.
async fn ask(consensus: &Consensus, connections: &PeerConnections) -> Result<u64, NotLeading> {
    let mut observed = consensus.observed();
    let (leader, relay, term) = {
        let now = observed.borrow_and_update();
        if now.role == Role::Leader {
            (None, None, now.term)
        } else {
            let leader = now.leader.and_then(|id| now.members.get(&id)).cloned();
            let followers = now.voters.iter().filter(|id| now.role == Role::Learner && Some(**id) != now.leader);
            let place =
                consensus.hedge.turn().wrapping_add(connections.me.0 as usize).checked_rem(followers.clone().count());
            let relay = place.and_then(|place| now.members.get(followers.clone().nth(place)?)).cloned();
            (Some(leader.ok_or(NotLeading)?), relay, now.term)
        }
    };
    let Some(leader) = leader else {
        return tokio::select! {
            index = consensus.read_index() => index,
            // A deposed leader never gets an answer from a quorum.
            _ = observed.wait_for(|now| now.term != term || now.role != Role::Leader) => Err(NotLeading),
        };
    };
    let voted_for = match faults::planted(faults::Bug::LaggingTerm) {
        false => consensus.voted_for(),
        true => Some(wire::LeaderId { term, node: leader.node_id }),
    };
    let asking = async {
        let of_leader = || ask_voter(connections, &leader, voted_for);
        match &relay {
            Some(relay) => {
                consensus.hedge.run(async { ask_voter(connections, relay, None).await.ok() }, of_leader).await
            }
            None => of_leader().await,
        }
    };
    tokio::select! {
        index = asking => index,
        // The answer of a deposed leader would still be valid, but may never arrive.
        _ = observed.wait_for(|now| now.term != term || now.leader != Some(leader.node_id)) => Err(NotLeading),
    }
}

async fn ask_voter(
    connections: &PeerConnections,
    voter: &Member,
    voted_for: Option<wire::LeaderId>,
) -> Result<u64, NotLeading> {
    let header = Some(connections.header(voter.node_id));
    let request = wire::ReadIndexRequest { header, voted_for, traceparent: telemetry::context() };
    match connections.exchange(voter, ConnectionKind::Control, Call::ReadIndex(request)).await {
        Ok(Reply::ReadIndex(wire::ReadIndexResponse {
            result: Some(wire::read_index_response::Result::Index(index)),
        })) => Ok(index),
        _ => Err(NotLeading),
    }
}

impl Node {
    /// Answers a peer that asks for the read index; `None` unless this node leads, or follows and the peer is a learner. If the vote
    /// of the peer does not confirm the lead, a round of this node does.
    pub(crate) async fn read_index_for(&self, peer: NodeId, voted_for: Option<wire::LeaderId>) -> Option<u64> {
        if let Some(index) = self.consensus.read_index_for(peer.0, voted_for) {
            return Some(index);
        }
        let answers = {
            let observed = self.consensus.observed();
            let now = observed.borrow();
            now.role == Role::Leader || (now.role == Role::Follower && !now.voters.contains(&peer.0))
        };
        if answers { self.rounds.join().await?.ok() } else { None }
    }

    /// Waits until this node has applied everything that any node acknowledged before this call.
    pub(crate) async fn barrier(&self) -> Result<(), Unavailable> {
        let span = telemetry::within(|| telemetry::span!("read barrier"));
        self.pass_barrier().instrument(span).await
    }

    async fn pass_barrier(&self) -> Result<(), Unavailable> {
        if faults::planted(faults::Bug::ReadWithoutBarrier) {
            return Ok(());
        }
        let deadline = Instant::now() + self.config.leader_wait_max;
        if let Some(index) = self.consensus.read_index_alone() {
            return self.applied_by(index, deadline).await;
        }
        let mut leader_wait = LeaderWait::new(&self.waiting, self.consensus.observed(), deadline);
        loop {
            if self.is_initialized()
                && let Ok(Some(Ok(index))) = timeout_at(deadline, self.rounds.join()).await
            {
                faults::point("raft.read.passed");
                return self.applied_by(index, deadline).await;
            }
            leader_wait.wait().await?;
        }
    }

    async fn applied_by(&self, index: u64, deadline: Instant) -> Result<(), Unavailable> {
        if self.consensus.applied() >= Some(index) {
            return Ok(());
        }
        let mut progress = self.consensus.progress();
        let applied = timeout_at(deadline, progress.wait_for(|now| now.applied >= Some(index))).await;
        match applied {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(_)) | Err(_) => Err(Unavailable::NoLeader),
        }
    }
}
