//! The steps that make Raft's membership follow the table of nodes.
//!
//! Read replicas and standby nodes stay learners. In a switchover, the standby gets all votes but the leader's, the leader hands over, and
//! its successor takes that last vote. So no election needs the link between the sites.
//!
//! `docs/decisions/0012-a-node-takes-the-place-of-another.md` has the reasons.

use crate::nodes::{self, Node, Role, predecessors};
use crate::voters::Change;
use state_machine::NodeId;
use std::collections::BTreeSet;

/// Raft's membership, as its leader has it.
#[derive(Debug, Clone)]
pub struct Members {
    /// The leader.
    pub leader: NodeId,
    /// The members that vote.
    pub voters: BTreeSet<NodeId>,
    /// The other members.
    pub learners: BTreeSet<NodeId>,
    /// True during a joint membership.
    pub is_changing: bool,
}

/// One change of the membership.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// Takes a removed node out of the membership.
    Remove(NodeId),
    /// Hands leadership over: the leader is to lose its vote.
    Yield,
    /// Completes a change that a previous leader began.
    Settle,
    /// Adds a node without a vote.
    AddLearner(NodeId),
    /// Gives a learner a vote.
    Promote(NodeId),
    /// Gives a learner the vote of another node, and removes that one.
    Replace {
        /// The learner.
        new: NodeId,
        /// The voter.
        old: NodeId,
    },
    /// Makes these nodes the voters, and the others learners.
    Switch(BTreeSet<NodeId>),
    /// Removes a replaced node, as [`crate::removal`] plans it.
    Retire(NodeId),
    /// Copies the addresses of a node that has moved.
    Update(NodeId),
}

impl Step {
    /// The change that has to pass [`Change::check`] before this step.
    pub fn change(&self, voters: &BTreeSet<NodeId>) -> Option<Change> {
        let present = voters.iter().copied();
        let to = match self {
            Self::Promote(new) => present.chain([*new]).collect(),
            Self::Replace { new, old } => present.filter(|voter| voter != old).chain([*new]).collect(),
            Self::Switch(to) => to.clone(),
            // These only lower the number of votes that a quorum needs.
            Self::Remove(_) | Self::Settle => return None,
            Self::Yield | Self::AddLearner(_) | Self::Retire(_) | Self::Update(_) => return None,
        };
        Some(Change { from: voters.clone(), to })
    }

    /// True if the leader has to hand over, and leave the step to its successor.
    pub fn needs_other_leader(&self, leader: NodeId) -> bool {
        match self {
            Self::Replace { old, .. } | Self::Retire(old) => *old == leader,
            other => *other == Self::Yield,
        }
    }
}

/// The steps that are possible now. Each of them can outdate the others.
pub fn steps(nodes: &[Node], members: &Members) -> Vec<Step> {
    if members.is_changing {
        return vec![Step::Settle];
    }

    let Members { leader, voters, learners, .. } = members;
    let is_member = |id| voters.contains(&id) || learners.contains(&id);
    // A replacement is complete once the new node has its role.
    let has_role = |node: &&Node| match node.role {
        Role::Voter => voters.contains(&node.id),
        Role::Learner => is_member(node.id),
        Role::Removed => false,
    };
    let replaced: Vec<NodeId> =
        nodes.iter().filter(has_role).flat_map(|node| predecessors(nodes, node.replaces)).collect();
    // A voter that should not vote means that a switchover is under way.
    let is_switching = nodes.iter().any(|node| node.role == Role::Learner && voters.contains(&node.id));

    let mut next = Vec::new();
    for node in nodes {
        let id = node.id;
        if !node.belongs() {
            if is_member(id) {
                next.push(if id == *leader { Step::Yield } else { Step::Remove(id) });
            }
        } else if replaced.contains(&id) {
            next.push(Step::Retire(id));
        } else if !is_member(id) {
            next.push(Step::AddLearner(id));
        } else if learners.contains(&id) && node.role == Role::Voter && !is_switching {
            next.push(promotion_step(node, nodes, voters));
        }
    }

    if is_switching {
        let ids = nodes.iter().filter(|node| node.role == Role::Voter).map(|node| node.id);
        let active = ids.filter(|id| is_member(*id) && !replaced.contains(id)).collect();
        next.extend(switchover_step(active, members));
    }
    next
}

/// The next step of a switchover to the nodes `active`.
fn switchover_step(mut active: BTreeSet<NodeId>, members: &Members) -> Option<Step> {
    if active.is_empty() {
        return None;
    }
    // The leader keeps its vote at first. Once all other votes have moved, it hands leadership over.
    active.insert(members.leader);
    Some(if active == members.voters { Step::Yield } else { Step::Switch(active) })
}

/// A learner gets the vote of the node that it replaces, or a new one. The only voter keeps its vote until there is a second one.
fn promotion_step(learner: &Node, nodes: &[Node], voters: &BTreeSet<NodeId>) -> Step {
    let has_vote = |id: &NodeId| voters.contains(id) && !nodes::is_removed(nodes, *id);
    match predecessors(nodes, learner.replaces).find(has_vote) {
        Some(old) if voters.len() > 1 => Step::Replace { new: learner.id, old },
        _ => Step::Promote(learner.id),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Rows: node, whether it was removed.
    fn check(nodes: &[(u64, bool)], voters: &[u64], learners: &[u64], expected: &[Step]) {
        let nodes: Vec<_> = nodes.iter().map(|&(node, removed)| (node, removed, 0)).collect();
        check_places(&nodes, voters, learners, expected);
    }

    /// Rows: node, whether it was removed, whom it replaces.
    fn check_places(nodes: &[(u64, bool, u64)], voters: &[u64], learners: &[u64], expected: &[Step]) {
        let node = |&(id, removed, replaces): &(u64, bool, u64)| Node {
            id: NodeId(id),
            role: if removed { Role::Removed } else { Role::Voter },
            replaces: (replaces != 0).then_some(NodeId(replaces)),
        };
        let nodes: Vec<Node> = nodes.iter().map(node).collect();
        assert_eq!(steps(&nodes, &members(voters, learners, 1)), expected);
    }

    fn members(voters: &[u64], learners: &[u64], leader: u64) -> Members {
        Members { leader: NodeId(leader), voters: ids(voters), learners: ids(learners), is_changing: false }
    }

    fn ids(ids: &[u64]) -> BTreeSet<NodeId> {
        ids.iter().copied().map(NodeId).collect()
    }

    #[test]
    fn the_membership_follows_the_tables() {
        let id = NodeId;
        check(&[(1, false)], &[1], &[], &[]);
        check(&[(1, false), (2, false)], &[1], &[], &[Step::AddLearner(id(2))]);
        check(&[(1, false), (2, false)], &[1], &[2], &[Step::Promote(id(2))]);
        check(&[(1, false), (2, false)], &[1, 2], &[], &[]);
        check(&[(1, false), (2, true)], &[1, 2], &[], &[Step::Remove(id(2))]);
        check(&[(1, false), (2, true)], &[1], &[2], &[Step::Remove(id(2))]);
        check(&[(1, false), (2, true)], &[1], &[], &[]);
        check(&[(1, true), (2, false)], &[1, 2], &[], &[Step::Yield]);
        check(&[(1, false), (2, false), (3, false)], &[1], &[3], &[Step::AddLearner(id(2)), Step::Promote(id(3))]);
    }

    #[test]
    fn replicas_stay_learners_and_a_switchover_keeps_the_leader_until_the_other_site_has_a_majority() {
        let role = |id| if [3, 4].contains(&id) { Role::Voter } else { Role::Learner };
        let nodes = [1, 2, 3, 4, 5].map(|id| Node { id: NodeId(id), role: role(id), replaces: None });
        let next = |voters: &[u64], learners: &[u64], leader| steps(&nodes, &members(voters, learners, leader));
        let switchover_step = |voters: &[u64]| [Step::Switch(ids(voters))];
        assert_eq!(next(&[1, 2], &[3, 4, 5], 1), switchover_step(&[1, 3, 4]));
        assert_eq!(next(&[1, 3, 4], &[2, 5], 1), [Step::Yield]);
        assert_eq!(next(&[1, 3, 4], &[2, 5], 3), switchover_step(&[3, 4]));
        assert_eq!(next(&[3, 4], &[1, 2, 5], 3), []);
    }

    #[test]
    fn a_node_is_replaced_in_one_change_and_then_removed() {
        let id = NodeId;
        let of_three = [(1, false, 0), (2, false, 0), (3, false, 0), (4, false, 3)];
        let replace = |new, old| Step::Replace { new: id(new), old: id(old) };
        check_places(&of_three, &[1, 2, 3], &[], &[Step::AddLearner(id(4))]);
        check_places(&of_three, &[1, 2, 3], &[4], &[replace(4, 3)]);
        check_places(&of_three, &[1, 2, 4], &[], &[Step::Retire(id(3))]);
        let retired = [(1, false, 0), (2, false, 0), (3, true, 0), (4, false, 3)];
        check_places(&retired, &[1, 2, 4], &[], &[]);
        check_places(&retired, &[1, 2], &[4], &[Step::Promote(id(4))]); // it was removed by an operator meanwhile
        check_places(&[(1, false, 0), (2, false, 1)], &[1], &[2], &[Step::Promote(id(2))]);
        check_places(&[(1, false, 0), (2, false, 1)], &[1, 2], &[], &[Step::Retire(id(1))]);
        // One that died before it had the place is replaced in turn.
        let again = [(1, false, 0), (2, false, 0), (3, false, 0), (4, false, 3), (5, false, 4)];
        check_places(&again, &[1, 2, 3], &[4, 5], &[replace(4, 3), replace(5, 3)]);
        check_places(&again, &[1, 2, 5], &[4], &[Step::Retire(id(3)), Step::Retire(id(4))]);
        check_places(
            &[(1, false, 0), (2, false, 1), (3, false, 2)],
            &[1],
            &[2, 3],
            &[Step::Promote(id(2)), Step::Promote(id(3))],
        );
    }
}
