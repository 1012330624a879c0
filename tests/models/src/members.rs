//! Changes of the voters beside changes of the keyring and a shred run.
//!
//! Raft is assumed: there is one log, which grows only while a leader and a quorum run. Everything above it takes separate steps, in
//! any order. A message that is never delivered is lost, and its sender may give up at any time.

mod keyrings;
mod voters;

use crate::node_set::NodeSet;
use keyrings::{KeyringAction, Keyrings};
use membership::nodes::{Node, Role};
use state_machine::NodeId;
use stateright::{Model, Property};
use voters::{Job, VoterAction};

/// No quorum consists of nodes that lack the key of the live row.
pub const QUORUMS_DECRYPT: &str = "every quorum can decrypt every live row";
/// A majority of the new voters has run at some time since the change began.
pub const MAJORITY_RESPONDED: &str = "a change leaves a majority of voters that responded";
/// No member has a key of a run that has ended.
pub const SHREDDED_IS_GONE: &str = "no member can decrypt a shredded key";

/// The model, with its bounds.
#[derive(Debug, Clone, Copy, Default)]
pub struct Members {
    /// Voters at the start.
    pub voters: u64,
    /// Standby nodes. If there are any, the operator may switch over to them.
    pub standby: u64,
    /// How often things may happen.
    pub budget: Budget,
    /// True if the operator may have deleted keys shredded. That takes two versions of the keyring.
    pub shreds: bool,
    /// A rule that differs from the product's.
    pub fault: Option<Fault>,
}

/// The number of events that may still happen.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Budget {
    /// Crashes, and elections that depose a running leader. A crashed node may restart.
    pub failures: u8,
    /// Removals by the operator.
    pub removals: u8,
    /// New nodes, each of which may replace any other.
    pub admissions: u8,
    /// Announced versions of the keyring, at most three.
    pub versions: u8,
}

/// Rules of 0.3.0, and a planted fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// A removal counts the voters that the leader has not yet noticed to be dead.
    StaleListOfVoters,
    /// A voter counts without the committed keyring.
    AnyKeyringCounts,
    /// The announced version stays valid when the voters change.
    NoWithdrawal,
    /// The leader confirms a version in the middle of a change.
    LeaderConfirmsAtOnce,
    /// A shred run ignores the nodes that are down.
    ShredUnasked,
}

/// The cluster.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct State {
    budget: Budget,
    /// The table of nodes. Ids are positions in it.
    nodes: Vec<Node>,
    running: NodeSet,
    /// Crashed nodes that the leader still lists as alive. Tracked only for [`Fault::StaleListOfVoters`].
    unnoticed: NodeSet,
    leader: Option<NodeId>,
    members: NodeSet,
    voters: NodeSet,
    /// The second set of a joint membership.
    next_voters: Option<NodeSet>,
    /// What the leader does with the lock of the membership.
    job: Option<Job>,
    has_switched: bool,
    keyrings: Keyrings,
}

/// An event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    /// A node loses what it has in memory.
    Crash(NodeId),
    /// It runs again.
    Restart(NodeId),
    /// The leader notices the crashes.
    Notice,
    /// A voter becomes the leader.
    Elect(NodeId),
    /// A step of a change of the membership.
    Voters(VoterAction),
    /// A step of a change of the keyring, or of a shred run.
    Keyring(KeyringAction),
}

impl Model for Members {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let all: NodeSet = (0..self.voters + self.standby).map(NodeId).collect();
        let voters: NodeSet = (0..self.voters).map(NodeId).collect();
        let role = |id| if voters.contains(id) { Role::Voter } else { Role::Learner };
        vec![State {
            budget: self.budget,
            nodes: all.iter().map(|id| Node { id, role: role(id), replaces: None }).collect(),
            running: all,
            unnoticed: NodeSet::default(),
            leader: Some(NodeId(0)),
            members: all,
            voters,
            next_voters: None,
            job: None,
            has_switched: false,
            keyrings: Keyrings::new(all),
        }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        let may_fail = state.budget.failures > 0;
        let has_quorum = state.is_quorum(state.running);
        for node in state.unrevoked().iter() {
            if !state.running.contains(node) {
                actions.push(Action::Restart(node));
                continue;
            }
            if may_fail {
                actions.push(Action::Crash(node));
            }
            if has_quorum && state.votes(node) && state.leader.is_none_or(|leader| may_fail && leader != node) {
                actions.push(Action::Elect(node));
            }
        }
        if state.unnoticed.len() > 0 {
            actions.push(Action::Notice);
        }

        if let Some(leader) = state.leader.filter(|_| has_quorum) {
            actions.extend(self.voter_actions(state, leader).into_iter().map(Action::Voters));
            actions.extend(self.keyring_actions(state, leader).into_iter().map(Action::Keyring));
        }
    }

    fn next_state(&self, previous: &State, action: Action) -> Option<State> {
        let mut state = previous.clone();
        match action {
            Action::Crash(node) => {
                state.budget.failures -= 1;
                state.stop(node);
                if self.fault == Some(Fault::StaleListOfVoters) {
                    state.unnoticed = state.unnoticed.with(node);
                }
            }
            Action::Restart(node) => {
                state.running = state.running.with(node);
                if let Some(job) = &mut state.job {
                    job.note_restart(node);
                }
            }
            Action::Notice => state.unnoticed = NodeSet::default(),
            Action::Elect(node) => {
                state.budget.failures -= u8::from(state.leader.is_some());
                state.set_leader(Some(node));
            }
            Action::Voters(action) => self.change_voters(&mut state, action)?,
            Action::Keyring(action) => self.change_keyrings(&mut state, action)?,
        }
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let always = Property::<Self>::always;
        let sometimes = Property::<Self>::sometimes;
        let mut properties = vec![
            always(QUORUMS_DECRYPT, |_, state| !state.is_quorum(state.unable_to_decrypt())),
            always(MAJORITY_RESPONDED, |_, state| state.job.as_ref().is_none_or(Job::is_justified)),
            always(SHREDDED_IS_GONE, |_, state| !state.keyrings.holds_shredded_key()),
            always("the nodes that are not revoked are a quorum", |_, state| state.is_quorum(state.unrevoked())),
        ];

        if self.budget.removals > 0 {
            properties.push(sometimes("every removal completes", |_, state| {
                state.budget.removals == 0
                    && state.members == state.unrevoked()
                    && state.members.len() < state.nodes.len()
            }));
        }
        if self.budget.admissions > 0 {
            properties.push(sometimes("the first leader is replaced", |_, state| {
                let has_its_vote = |node: &Node| node.replaces == Some(NodeId(0)) && state.voters.contains(node.id);
                state.nodes.iter().any(has_its_vote) && !state.unrevoked().contains(NodeId(0))
            }));
        }
        if self.standby > 0 {
            properties.push(sometimes("only the standby votes", |model, state| {
                state.voters.iter().all(|voter| voter.0 >= model.voters)
            }));
        }
        if self.budget.versions > 0 {
            properties
                .push(sometimes("a member lacks the key of a row", |_, state| state.unable_to_decrypt().len() > 0));
        }
        if self.shreds {
            properties.push(sometimes("a shred run ends", |_, state| state.keyrings.has_shredded()));
        }
        properties
    }
}

impl State {
    fn unrevoked(&self) -> NodeSet {
        self.nodes.iter().filter(|node| node.belongs()).map(|node| node.id).collect()
    }

    fn unable_to_decrypt(&self) -> NodeSet {
        self.unrevoked().iter().filter(|node| !self.keyrings.decrypts_rows(*node)).collect()
    }

    fn votes(&self, node: NodeId) -> bool {
        self.voters.contains(node) || self.next_voters.is_some_and(|next| next.contains(node))
    }

    fn is_quorum(&self, nodes: NodeSet) -> bool {
        nodes.has_majority_of(self.voters) && self.next_voters.is_none_or(|next| nodes.has_majority_of(next))
    }

    fn set_leader(&mut self, leader: Option<NodeId>) {
        self.leader = leader;
        self.job = None;
    }

    fn stop(&mut self, node: NodeId) {
        self.running = self.running.without(node);
        if self.leader == Some(node) {
            self.set_leader(None);
        }
    }
}
