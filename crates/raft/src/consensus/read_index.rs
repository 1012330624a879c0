//! The position up to which a read has to wait: everything acknowledged before the read is at or below it.
//!
//! Why the votes of a quorum are enough: `docs/decisions/0044-a-followers-question-is-its-vote.md`.

use super::core::{Consensus, Observed};
use crate::connections::ConnectionKind;
use crate::limits::READ_ROUND_TIME_MAX;
use crate::wire::exchange_request::Call;
use crate::wire::exchange_response::Reply;
use crate::{Member, Role, wire};
use faults::Bug;
use futures::future::join_all;
use openraft::{LinearizerOption, ReadPolicy};
use std::collections::BTreeSet;

/// This node does not lead, or cannot reach a quorum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct NotLeading;

/// What a leader believes. It holds for a read if a quorum still has its vote for `leader` after the read has begun.
struct Lead {
    leader: wire::LeaderId,
    index: u64,
}

impl Consensus {
    /// Asks just enough voters whether this node still leads, and all of them if these fail or are slow. On the leader.
    pub(crate) async fn read_index(&self) -> Result<u64, NotLeading> {
        let found = {
            let now = self.observed.borrow();
            self.lead(&now).map(|lead| (lead, enough(&now, self.member.node_id, self.hedge.turn())))
        };
        let Some((lead, voters)) = found else { return Box::pin(self.ask_all()).await };
        let confirmed = async {
            let answers = join_all(voters.iter().map(|voter| self.confirms(voter, lead.leader))).await;
            answers.into_iter().all(|yes| yes).then_some(lead.index)
        };
        self.hedge.run(confirmed, || self.ask_all()).await
    }

    async fn confirms(&self, voter: &Member, leader: wire::LeaderId) -> bool {
        let call = Call::GetVote(wire::GetVoteRequest { header: Some(self.connections.header(voter.node_id)) });
        match self.connections.exchange(voter, ConnectionKind::Control, call).await {
            Ok(Reply::GetVote(vote)) => vote.voted_for == Some(leader) || faults::planted(Bug::ConfirmAnyVote),
            _ => false,
        }
    }

    /// openraft's ReadIndex, which sends a heartbeat to every member.
    async fn ask_all(&self) -> Result<u64, NotLeading> {
        let option = LinearizerOption::from(ReadPolicy::ReadIndex).with_wait_timeout(READ_ROUND_TIME_MAX);
        match self.raft.get_read_log_id(option).await {
            Ok((read_log_id, _)) if !faults::planted(Bug::LeadBeforeOwnEntry) => Ok(read_log_id.index()),
            Ok(_) => Ok(self.applied().unwrap_or(0)),
            Err(_) => Err(NotLeading),
        }
    }

    /// The leader that this node's last saved vote is for, whether elected or not. A node that has stopped confirms nobody.
    pub(crate) fn voted_for(&self) -> Option<wire::LeaderId> {
        let leader = self.log.voted_for().filter(|_| !self.stopping.is_cancelled())?;
        Some(wire::LeaderId { term: leader.term, node: leader.node_id })
    }

    /// The read index, if the vote of `peer` and this node's own are a quorum for this node. `None` when others have to be asked.
    pub(crate) fn read_index_for(&self, peer: u64, voted_for: Option<wire::LeaderId>) -> Option<u64> {
        let now = self.observed.borrow();
        let is_enough =
            is_quorum(&now.quorums, &[self.member.node_id, peer]) || faults::planted(Bug::ReplicaConfirmsRead);
        self.lead(&now).filter(|lead| is_enough && Some(lead.leader) == voted_for).map(|lead| lead.index)
    }

    /// The read index of the only voter.
    pub(crate) fn read_index_alone(&self) -> Option<u64> {
        let now = self.observed.borrow();
        is_quorum(&now.quorums, &[self.member.node_id]).then(|| self.lead(&now)).flatten().map(|lead| lead.index)
    }

    /// `None` on other nodes than the leader, and while `now` lags. A new leader does not know what its predecessors committed until it
    /// has committed its own first entry.
    fn lead(&self, now: &Observed) -> Option<Lead> {
        let leader = wire::LeaderId { term: now.term, node: self.member.node_id };
        let leads = now.role == Role::Leader && (self.voted_for() == Some(leader) || faults::planted(Bug::LaggingTerm));
        let marks = self.connections.exposed.marks();
        let is_own = |id: &super::types::LogId| (id.leader_id.term, id.leader_id.node_id) == (leader.term, leader.node);
        let committed = marks.committed.filter(is_own)?;
        (leads && marks.membership.filter(is_own) <= now.membership).then_some(Lead { leader, index: committed.index })
    }
}

fn is_quorum(quorums: &[BTreeSet<u64>], nodes: &[u64]) -> bool {
    quorums.iter().all(|set| set.iter().filter(|id| nodes.contains(id)).count() > set.len() / 2)
}

/// Other voters that are a quorum with `me`, from the one at `turn` on.
fn enough(now: &Observed, me: u64, turn: usize) -> Vec<Member> {
    let others = now.voters.iter().filter(|id| **id != me);
    let count = others.clone().count();
    let mut chosen = vec![me];
    for id in others.cycle().skip(turn.checked_rem(count).unwrap_or(0)).take(count) {
        if !is_quorum(&now.quorums, &chosen) {
            chosen.push(*id);
        }
    }
    chosen[1..].iter().map(|id| now.members[id].clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_asks_just_enough_voters_of_each_set() {
        let check = |quorums: &[&[u64]], turn, expected: &[u64]| {
            let now = Observed {
                role: Role::Leader,
                term: 1,
                since: tokio::time::Instant::now(),
                leader: Some(1),
                members: (1..=7).map(|node_id| (node_id, Member { node_id, ..Member::default() })).collect(),
                voters: quorums.concat().into_iter().collect(),
                quorums: quorums.iter().map(|set| set.iter().copied().collect()).collect(),
                membership: None,
            };
            let asked: Vec<u64> = enough(&now, 1, turn).iter().map(|voter| voter.node_id).collect();
            assert_eq!(asked, expected, "{quorums:?} at turn {turn}");
        };
        check(&[&[1]], 3, &[]);
        check(&[&[1, 2, 3]], 0, &[2]);
        check(&[&[1, 2, 3]], 1, &[3]);
        check(&[&[1, 2, 3, 4, 5]], 3, &[5, 2]);
        check(&[&[1, 2, 3], &[4, 5, 6]], 1, &[3, 4, 5]);
        check(&[&[2, 3, 4]], 0, &[2, 3]); // a leader that has removed itself
    }
}
