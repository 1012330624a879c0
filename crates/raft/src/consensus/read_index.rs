//! The position up to which a read has to wait: everything acknowledged before the read is at or below it.
//!
//! One rule confirms it: after the read began, a quorum has stated that its last saved vote is for this leader. No lease, heartbeat
//! or acknowledgement of entries counts. The proof is in `docs/decisions/0044-a-followers-question-is-its-vote.md`.

use super::codec;
use super::core::{Consensus, Observed};
use super::types::LogId;
use crate::connections::{ConnectionKind, PeerConnections};
use crate::wire::exchange_request::Call;
use crate::wire::exchange_response::Reply;
use crate::{Member, Role, wire};
use faults::Bug;
use std::sync::Arc;

/// This node does not lead, or cannot reach a quorum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct NotLeading;

/// What a leader believes. It holds for a read if a quorum still has its vote for `leader` after the read has begun.
struct UnconfirmedRead {
    leader: wire::LeaderId,
    index: u64,
}

impl Consensus {
    /// Returns the read index once a quorum has confirmed that this node still leads. The caller sets the timeout.
    pub(crate) async fn read_index(&self) -> Result<u64, NotLeading> {
        let mut observed = self.observed();
        let mut progress = self.progress();

        // The voters must come from the same observation as the index.
        let (read, voter_sets) = loop {
            {
                let now = observed.borrow_and_update();
                if let Some(read) = self.unconfirmed_read(&now) {
                    break (read, now.quorums.clone());
                }
            }
            let changed = tokio::select! {
                changed = observed.changed() => changed,
                changed = progress.changed() => changed,
            };
            changed.map_err(|_stopped| NotLeading)?;
        };

        let ask = |voter: u64| {
            let connections = Arc::clone(&self.connections);
            let member = observed.borrow().members.get(&voter).cloned();
            async move {
                let Some(member) = member else { return false };
                tokio::select! {
                    confirms = votes_for(&connections, &member, read.leader) => confirms,
                    () = connections.late_acks.credited(voter), if faults::planted(Bug::CreditLateAck) => true,
                }
            }
        };
        let is_confirmed = self.confirmation.collect(self.member.node_id, &voter_sets, ask).await;
        is_confirmed.then_some(read.index).ok_or(NotLeading)
    }

    /// Returns the read index for reads at `peer`, if the vote that it has stated since they began is a quorum with this node's own.
    /// `None` if others have to be asked.
    pub(crate) fn read_index_for(&self, peer: u64, voted_for: Option<wire::LeaderId>) -> Option<u64> {
        let observed = self.observed.borrow();
        if !observed.is_quorum(&[self.member.node_id, peer]) && !faults::planted(Bug::ReplicaConfirmsRead) {
            return None;
        }

        let read = self.unconfirmed_read(&observed)?;
        (voted_for == Some(read.leader)).then_some(read.index)
    }

    /// Returns the read index if this node's own vote is a quorum.
    pub(crate) fn read_index_alone(&self) -> Option<u64> {
        let observed = self.observed.borrow();
        if !observed.is_quorum(&[self.member.node_id]) {
            return None;
        }

        self.unconfirmed_read(&observed).map(|read| read.index)
    }

    /// The leader that this node's last saved vote is for, whether elected or not. A node that has stopped confirms nobody.
    pub(crate) fn voted_for(&self) -> Option<wire::LeaderId> {
        let vote = self.log.vote().filter(|_| !self.stopping.is_cancelled())?;
        Some(codec::leader_id(&vote.leader_id))
    }

    /// Returns the index that a read must wait for, if this node may still be the leader. This is its own statement in the quorum.
    fn unconfirmed_read(&self, observed: &Observed) -> Option<UnconfirmedRead> {
        let leader = wire::LeaderId { term: observed.term, node: self.member.node_id };
        let is_own = |id: &LogId| codec::leader_id(&id.leader_id) == leader;

        // `observed` can lag behind a vote for another node, so check the saved vote as well.
        let has_own_vote = self.voted_for() == Some(leader) || faults::planted(Bug::LaggingTerm);
        if observed.role != Role::Leader || !has_own_vote {
            return None;
        }

        // The quorum is computed from `observed`, which must include every membership that this leader has sent.
        let marks = self.connections.exposed.marks();
        if marks.membership.filter(is_own) > observed.membership {
            return None;
        }

        // A new leader knows what its predecessors committed only once it has committed an entry of its own term.
        let index = match faults::planted(Bug::LeadBeforeOwnEntry) {
            false => marks.committed.filter(is_own)?.index,
            true => self.applied()?,
        };
        Some(UnconfirmedRead { leader, index })
    }
}

/// Asks `voter` whether its last saved vote is for `leader`. The response belongs to this request: see [`crate::exchange`].
async fn votes_for(connections: &PeerConnections, voter: &Member, leader: wire::LeaderId) -> bool {
    let call = Call::GetVote(wire::GetVoteRequest { header: Some(connections.header(voter.node_id)) });
    match connections.exchange(voter, ConnectionKind::Control, call).await {
        Ok(Reply::GetVote(vote)) => vote.voted_for == Some(leader) || faults::planted(Bug::ConfirmAnyVote),
        _ => false,
    }
}
