//! Promotions of the standby site, fencing, rejoins and recoveries.
//!
//! Raft is assumed: each incarnation has one leader, whose log the others copy at any later time, or never. The operator may promote or
//! recover while the other site only seems to be lost. Every step of a node ends on its disk, so a crash between two steps is a pause,
//! except that it ends a founder's attempt and repeats a save.

mod disk;
mod steps;

use crate::node_set::NodeSet;
use disk::{Disk, Keys, LogEnd, Stage};
use state_machine::NodeId;
use stateright::{Model, Property};

/// A key is on some disk, unless a disaster has destroyed its last copy.
pub const NO_LAST_COPY_DELETED: &str = "no last copy of a key is deleted";
/// A recovery at a node that has begun to rejoin continues neither an empty nor a partial database.
pub const RECOVERY_IS_WHOLE: &str = "a leader has the keys from before all forks";

type Incarnation = u8;
type Promotion = membership::promotion::Promotion<Incarnation, LogEnd>;

/// The model, with its bounds.
#[derive(Debug, Clone, Copy, Default)]
pub struct Sites {
    /// Nodes of the first site.
    pub active: u64,
    /// Nodes of the standby site.
    pub standby: u64,
    /// How often things may happen.
    pub budget: Budget,
    /// A rule that differs from the product's.
    pub fault: Option<Fault>,
}

/// The number of events that may still happen.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Budget {
    /// Keys that clients create, at any leader.
    pub keys: u8,
    /// Attempts to promote the standby.
    pub promotions: u8,
    /// Recoveries at a fenced or rejoining node.
    pub recoveries: u8,
    /// Nodes that are destroyed with their disks.
    pub losses: u8,
}

/// Planted faults, and a rule of 0.3.0.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// The file of a rejoin is deleted once the node is admitted.
    DeleteFileEarly,
    /// A recovery always continues the database.
    RecoverDatabase,
    /// As in 0.3.0, a node assumes that the incarnation that admits it has the fork that it has heard of.
    TrustAnySuccessor,
}

/// Both sites.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct State {
    budget: Budget,
    /// Ids are positions in this list.
    disks: Vec<Disk>,
    attempts: Vec<Attempt>,
    /// The keys that must still exist.
    owed: Keys,
}

/// A promotion that its founder has sent to the other standby nodes.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Attempt {
    promotion: Promotion,
    recorded_by: NodeSet,
}

/// What a node does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// Acknowledges a new key.
    CreateKey,
    /// Copies its leader's log.
    Replicate,
    /// Copies the log without its own admission.
    ReplicatePart,
    /// Proposes itself as the founder.
    Propose,
    /// Counts the records of its attempt with this number, and adds its own.
    Found(usize),
    /// Hears of an attempt.
    Hear(usize),
    /// Saves its history for a rejoin.
    Save,
    /// Records that it has saved it.
    RecordSave,
    /// Is admitted by this leader, and deletes its database.
    Rejoin(NodeId),
    /// Deletes the file of its rejoin.
    EndRejoin,
    /// Continues alone.
    Recover,
    /// Is destroyed.
    Vanish,
}

impl Model for Sites {
    type State = State;
    type Action = (NodeId, Action);

    fn init_states(&self) -> Vec<State> {
        let disks = self.nodes().map(|node| Disk::new(if node.0 == 0 { Stage::Leading } else { Stage::Following }));
        vec![State { budget: self.budget, disks: disks.collect(), attempts: Vec::new(), owed: disk::FIRST_KEY }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Self::Action>) {
        for node in self.nodes() {
            actions.extend(self.actions_of(state, node).into_iter().map(|action| (node, action)));
        }
    }

    fn next_state(&self, previous: &State, (node, action): Self::Action) -> Option<State> {
        let mut state = previous.clone();
        self.step(&mut state, node, action)?;
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let always = Property::<Self>::always;
        let sometimes = Property::<Self>::sometimes;
        let mut properties = vec![
            always(NO_LAST_COPY_DELETED, |_, state| state.owed & !state.stored() == 0),
            always(RECOVERY_IS_WHOLE, |_, state| {
                state.disks.iter().all(|disk| disk.stage != Stage::Leading || disk.log.keys & disk::FIRST_KEY != 0)
            }),
            always("one promotion of an incarnation succeeds", |_, state| !state.has_rival_founders()),
            sometimes("a rejoin ends, and only a kept file has a key", |_, state| {
                let in_logs = state.disks.iter().fold(0, |keys, disk| keys | disk.log.keys);
                state.disks.iter().any(|disk| disk.rejoin_file.is_none() && disk.kept & !in_logs != 0)
            }),
            sometimes("a rejoin ends without a kept file", |_, state| {
                let first = state.disks[0];
                first.stage == Stage::Following && first.rejoin_file.is_none() && first.kept == 0
            }),
        ];

        if self.budget.promotions > 1 && self.standby > 2 {
            properties.push(sometimes("a second promotion follows the first", |_, state| {
                state.founded().any(|promotion| promotion.ended.len() > 1)
            }));
        }
        if self.budget.recoveries > 0 {
            properties.push(sometimes("a recovery keeps a key of the promoted site", |_, state| {
                state.disks.iter().any(|disk| disk.stage == Stage::Leading && disk.kept & !disk.log.keys != 0)
            }));
        }
        properties
    }
}

impl Sites {
    fn nodes(&self) -> impl Iterator<Item = NodeId> {
        (0..self.active + self.standby).map(NodeId)
    }

    fn standby_nodes(&self) -> NodeSet {
        self.nodes().filter(|node| node.0 >= self.active).collect()
    }
}

impl State {
    fn stored(&self) -> Keys {
        self.disks.iter().fold(0, |keys, disk| keys | disk.keys())
    }

    fn founded(&self) -> impl Iterator<Item = &Promotion> {
        let is_founded = |attempt: &&Attempt| attempt.recorded_by.contains(attempt.promotion.founder);
        self.attempts.iter().filter(is_founded).map(|attempt| &attempt.promotion)
    }

    fn has_rival_founders(&self) -> bool {
        self.founded().any(|first| self.founded().any(|second| first != second && first.ended == second.ended))
    }
}
