//! Reconciles Raft's membership with the table of nodes. An admitted node becomes a learner once it responds and holds the
//! committed keyring. A learner becomes a voter once it has caught up and still holds it. A removed node leaves the membership. A
//! node that replaces another takes its vote in the same change; the other is removed then.
//!
//! Read replicas and standby nodes stay learners. In a switchover, the standby gets all votes but the leader's, the leader hands over, and
//! its successor takes that last vote. So no election needs the link between the sites.
//!
//! The reconciler keeps no state. The leader compares tables and membership and takes the next step, so a new leader continues
//! where the last one died.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{NodeRecord, ReportRequest};
use crate::state::keys::keyring;
use crate::state::member::Member;
use crate::state::peers::dial::dial;
use crate::state::peers::leadership::hand_over;
use crate::state::peers::records;
use futures::StreamExt as _;
use futures::future::try_join_all;
use futures::stream::FuturesUnordered;
use raft::PeerName;
use state_machine::{NodeId, Replica as _, feature_level};
use std::collections::BTreeSet;
use std::pin::pin;
use std::sync::Arc;

/// One change of the membership.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Step {
    /// Removes a node from the membership.
    Remove(NodeId),
    /// Hands leadership over: this node is to lose its vote.
    Yield,
    /// Completes a change that a previous leader began.
    Settle,
    /// Adds a node without a vote.
    AddLearner(NodeId),
    /// Gives a learner a vote.
    Promote(NodeId),
    /// Gives a learner the vote of another node.
    Replace { new: NodeId, old: NodeId },
    /// Makes these nodes the voters, and the others learners.
    Switch(BTreeSet<NodeId>),
    /// Marks a replaced node as removed.
    Retire(NodeId),
    /// Copies the addresses of a node that has moved.
    Update(NodeId),
}

impl Step {
    fn gives_vote_to(&self, matches: impl Fn(NodeId) -> bool) -> bool {
        match self {
            Self::Promote(id) | Self::Replace { new: id, .. } => matches(*id),
            Self::Switch(voters) => voters.iter().copied().any(matches),
            Self::Remove(_) | Self::Yield | Self::Settle | Self::AddLearner(_) | Self::Retire(_) | Self::Update(_) => {
                false
            }
        }
    }
}

/// Runs on every node and acts on the leader.
pub(crate) async fn run(member: Arc<Member>) {
    let mut trigger = member.trigger();
    let mut logged = Vec::new();
    let mut idle = limits::RECONCILE_INTERVAL;
    while trigger.next(limits::RECONCILE_INTERVAL, idle).await {
        let steps = if member.leads() { next_steps(&member) } else { Vec::new() };
        // A peer may not be ready yet: try again soon.
        idle = if steps.is_empty() { limits::IDLE_INTERVAL } else { limits::RECONCILE_INTERVAL };

        let checked: FuturesUnordered<_> = steps.into_iter().map(|step| check_precondition(&member, step)).collect();
        // In the order of the responses, so that a node that does not respond delays no other.
        let executed = checked.then(|(step, checked)| execute_if_ready(&member, step, checked));
        let mut executed = pin!(executed);

        // A step that fails in every round is logged once.
        let logged_before = std::mem::take(&mut logged);
        while let Some((step, outcome)) = executed.next().await {
            let description = match outcome {
                Ok(()) => format!("{step:?}"),
                Err(cause) => format!("{step:?}: {cause}"),
            };
            if !logged_before.contains(&description) {
                tracing::info!(step = description, "membership");
            }
            logged.push(description);
        }
    }
}

/// Compares the table of nodes with the membership.
fn next_steps(member: &Member) -> Vec<Step> {
    let status = member.node.status();
    if status.is_changing {
        return vec![Step::Settle];
    }

    let voters: Vec<NodeId> = status.voters.iter().map(raft::Member::id).collect();
    let learners: Vec<NodeId> = status.learners.iter().map(raft::Member::id).collect();
    let nodes = records::nodes(&member.node.local());
    let mut next = steps(&nodes, &voters, &learners, member.identity.node);

    let has_moved = |known: &&raft::Member| {
        let record = nodes.iter().find(|node| node.node_id == known.node_id && node.belongs());
        record
            .is_some_and(|record| record.peer_address != known.peer_addr || record.client_address != known.client_addr)
    };
    if feature_level::of(&member.node.local()) >= feature_level::MOVING_NODES {
        next.extend(
            status.voters.iter().chain(&status.learners).filter(has_moved).map(|known| Step::Update(known.id())),
        );
    }
    next
}

fn steps(nodes: &[NodeRecord], voters: &[NodeId], learners: &[NodeId], me: NodeId) -> Vec<Step> {
    let belonging = || nodes.iter().filter(|node| node.belongs());
    // A replacement is complete once the new node has its role: voter, or learner if it is not meant to vote.
    let has_role = |node: &NodeRecord| {
        voters.contains(&NodeId(node.node_id)) || (!node.votes() && learners.contains(&NodeId(node.node_id)))
    };
    // `votes()` is what the table wants. A Raft voter that should not vote means that a switchover is under way.
    let is_switching = belonging().any(|node| !node.votes() && voters.contains(&NodeId(node.node_id)));
    let has_place_of =
        |replacement: &NodeRecord, id: NodeId| records::place(nodes, replacement.replaces).contains(&id.0);
    let is_replaced = |id| belonging().any(|replacement| has_role(replacement) && has_place_of(replacement, id));

    let mut next = Vec::new();
    for record in nodes {
        let id = NodeId(record.node_id);
        let is_learner = learners.contains(&id);
        let is_in_raft = is_learner || voters.contains(&id);
        if !record.belongs() {
            if is_in_raft {
                next.push(if id == me { Step::Yield } else { Step::Remove(id) });
            }
        } else if is_replaced(id) {
            next.push(Step::Retire(id));
        } else if !is_in_raft {
            next.push(Step::AddLearner(id));
        } else if is_learner && record.votes() && !is_switching {
            next.push(promotion_step(record, nodes, voters));
        }
    }

    let ids = nodes.iter().filter(|node| node.votes()).map(|node| NodeId(node.node_id));
    let active: BTreeSet<NodeId> =
        ids.filter(|id| (voters.contains(id) || learners.contains(id)) && !is_replaced(*id)).collect();
    if is_switching && !active.is_empty() {
        next.push(switchover_step(active, voters, me));
    }
    next
}

/// The next step of a switchover to the nodes `active`.
fn switchover_step(mut active: BTreeSet<NodeId>, voters: &[NodeId], me: NodeId) -> Step {
    // The leader keeps its vote at first. Once all other votes have moved, it hands leadership over.
    active.insert(me);
    if active == voters.iter().copied().collect() { Step::Yield } else { Step::Switch(active) }
}

/// A learner gets the vote of the node that it replaces, or a new one. The only voter keeps its vote until there is a second one.
fn promotion_step(record: &NodeRecord, nodes: &[NodeRecord], voters: &[NodeId]) -> Step {
    let new = NodeId(record.node_id);
    let belongs = |id: u64| nodes.iter().any(|node| node.node_id == id && node.belongs());
    let mut predecessors = records::place(nodes, record.replaces).into_iter();
    match predecessors.find(|id| belongs(*id) && voters.contains(&NodeId(*id))) {
        Some(old) if voters.len() > 1 => Step::Replace { new, old: NodeId(old) },
        _ => Step::Promote(new),
    }
}

/// Checks the precondition of a step: a new learner holds the keyring, and a new voter has also caught up.
async fn check_precondition(member: &Member, step: Step) -> (Step, Result<(), NodeError>) {
    let ready = async {
        match step {
            Step::AddLearner(id) => holds_keyring(member, id).await,
            Step::Promote(id) | Step::Replace { new: id, .. } => may_vote(member, id).await,
            Step::Switch(ref voters) => {
                let learners = member.node.status().learners.into_iter().map(|learner| learner.id());
                try_join_all(learners.filter(|id| voters.contains(id)).map(|id| may_vote(member, id))).await.map(drop)
            }
            Step::Remove(_) | Step::Yield | Step::Settle | Step::Retire(_) | Step::Update(_) => Ok(()),
        }
    };
    // A node of another site needs most of a second for the connection alone.
    let ready = tokio::time::timeout(limits::CATCH_UP_TIMEOUT + limits::SITE_PROBE_TIMEOUT, ready).await;
    (step, ready.unwrap_or_else(|_| Err(NodeError::Refused("the node does not respond".to_owned()))))
}

async fn may_vote(member: &Member, id: NodeId) -> Result<(), NodeError> {
    holds_keyring(member, id).await?;
    Ok(member.node.wait_caught_up(id, limits::CATCH_UP_TIMEOUT).await?)
}

async fn execute_if_ready(
    member: &Member,
    step: Step,
    precondition: Result<(), NodeError>,
) -> (Step, Result<(), NodeError>) {
    let executed = match precondition {
        Ok(()) => execute(member, &step).await,
        rejected => rejected,
    };
    (step, executed)
}

async fn execute(member: &Member, step: &Step) -> Result<(), NodeError> {
    let node = &member.node;
    let locked = member.changing_membership.lock().await;
    if step.gives_vote_to(|id| records::is_removed(&*node.local(), id)) {
        return Err(NodeError::Refused("a node was removed meanwhile".to_owned()));
    }

    match *step {
        Step::Remove(id) => node.remove(id).await?,
        // The leader itself is replaced, and the new node has caught up. The next leader makes the change.
        Step::Replace { old, .. } if old == member.identity.node => drop(hand_over(node, None).await?),
        Step::Yield => drop(hand_over(node, None).await?),
        Step::Settle => node.settle().await?,
        Step::Switch(ref voters) => node.set_voters(voters.clone()).await?,
        Step::AddLearner(id) => {
            let record = records::node(&node.local(), id);
            let record = record.ok_or_else(|| NodeError::Refused(format!("node {id} was never admitted")))?;
            faults::point("node.reconciler.adding");
            node.add_learner(records::to_member(&record)).await?;
        }
        Step::Promote(id) => {
            faults::point("node.reconciler.promoting");
            node.promote(id).await?;
        }
        Step::Replace { new, old } => {
            faults::point("node.reconciler.replacing");
            node.replace(new, old).await?;
            faults::point("node.reconciler.retiring");
            member.propose_removal(old).await?;
        }
        Step::Retire(id) if id == member.identity.node => drop(hand_over(node, None).await?),
        Step::Retire(id) => member.demote_and_remove(id, &locked).await?,
        Step::Update(id) => {
            let record = records::node(&node.local(), id).filter(NodeRecord::belongs);
            let record = record.ok_or_else(|| NodeError::Refused(format!("node {id} was removed")))?;
            node.update_member(records::to_member(&record)).await?;
        }
    }
    Ok(())
}

/// Asks the node for the keyring on its disk. A voter must hold the committed one: otherwise a majority of voters might not have
/// it.
async fn holds_keyring(member: &Member, id: NodeId) -> Result<(), NodeError> {
    let (record, needed) = {
        let view = member.node.local();
        (records::node(&view, id), keyring::committed(&view))
    };
    let (Some(record), Some(needed)) = (record, needed) else {
        return Err(NodeError::Refused(format!("node {id} was never admitted")));
    };

    let name = PeerName { node: id, cluster: member.cluster() };
    let mut peer = dial(&record.peer_address, &name.to_string(), member.client_tls()).await?;
    let report = peer.report(ReportRequest {}).await;
    let report = report.map_err(|status| NodeError::peer(&record.name, status.message()))?.into_inner();

    if report.incarnation_id.is_some_and(|theirs| theirs != member.identity.incarnation.to_wire()) {
        return Err(NodeError::peer(&record.name, "it is of another incarnation"));
    }
    if report.node_id != id.0 || !keyring::may_vote(report.keyring_version, &report.keyring_hash, &needed.status) {
        return Err(NodeError::peer(&record.name, "it does not hold the committed keyring"));
    }
    Ok(())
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
        let record = |&(node_id, removed, replaces): &(u64, bool, u64)| NodeRecord {
            node_id,
            removed_at: u64::from(removed),
            replaces,
            ..NodeRecord::default()
        };
        let nodes: Vec<NodeRecord> = nodes.iter().map(record).collect();
        let ids = |ids: &[u64]| ids.iter().copied().map(NodeId).collect::<Vec<_>>();
        assert_eq!(steps(&nodes, &ids(voters), &ids(learners), NodeId(1)), expected);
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
        let node = |node_id| NodeRecord {
            node_id,
            standby: node_id <= 2,
            read_replica: node_id == 5,
            ..NodeRecord::default()
        };
        let nodes = [1, 2, 3, 4, 5].map(node);
        let ids = |ids: &[u64]| ids.iter().copied().map(NodeId).collect::<Vec<_>>();
        let next = |voters: &[u64], learners: &[u64], me| steps(&nodes, &ids(voters), &ids(learners), NodeId(me));
        let switchover_step = |voters: &[u64]| [Step::Switch(ids(voters).into_iter().collect())];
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
