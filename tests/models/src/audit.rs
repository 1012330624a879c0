//! Audit copying: no record is lost while one keeper has it, and a search is complete or fails.
//!
//! All nodes are voters. One writes a trail, and may be removed. The decisions are those of `audit_trail`: what to fetch,
//! what is a hole, when to search, to remove and to end a trail. An exchange works from an inventory that may be long out of
//! date, and can break off after any piece. A paused node is one that takes no step.

mod disk;

use audit_trail::{Holding, Inventory, TrailName, has_heard_enough};
use disk::{Disk, Records};
use stateright::{Model, Property};
use std::collections::BTreeSet;

/// Only a damaged or lost last copy takes a record from the members.
pub const NOTHING_IS_DROPPED: &str = "nothing is dropped";
/// The copying rests only when all running members have the same records.
const COPIES_CONVERGE: &str = "copies converge";
/// The same, for the case that release 0.3.0 got wrong: the writer is a member, and is down.
pub const DEAD_WRITER_IS_COPIED: &str = "the records of a dead writer reach every keeper";
/// A search that succeeds has what a majority has, and every block that a responding voter knows of.
pub const SEARCHES_ARE_COMPLETE: &str = "searches are complete";

const WRITER: usize = 0;
/// The keeper with the lowest id once the writer is removed.
const ENDER: usize = 1;

/// The bounds of the model.
#[derive(Debug, Clone, Copy)]
pub struct Audit {
    /// The number of nodes.
    pub nodes: usize,
    /// How many records are written, up to 4. Each can be the last of its block.
    pub records: u8,
    /// How often a node crashes or a block is damaged.
    pub failures: u8,
    /// Replaces one rule.
    pub fault: Option<Fault>,
}

/// A rule of release 0.3.0.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// A keeper fetches a peer's copies once for each connection, and then follows only the trail that the peer writes.
    ExchangesOnlyOnConnect,
    /// A keeper searches what it has.
    SearchesAtOnce,
    /// A removal does not wait for the copies.
    RemovesAtOnce,
    /// A trail is ended while a peer may still get records from the removed writer.
    EndsAtOnce,
}

/// The cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct State {
    nodes: Vec<Node>,
    /// The one exchange that is delayed. Any number of others can overtake it.
    delayed: Option<Exchange>,
    /// For [`Fault::ExchangesOnlyOnConnect`]: the keepers and peers whose connection is new.
    reconnected: BTreeSet<(usize, usize)>,
    is_writer_removed: bool,
    written: u8,
    failures: u8,
    /// The records of each block that the writer has signed.
    signed: Vec<Records>,
    /// The records that the members have to have.
    owed: Records,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
struct Node {
    disk: Disk,
    is_down: bool,
    has_dismissed_writer: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Exchange {
    keeper: usize,
    peer: usize,
    listed: Holding,
}

/// One step. Of two nodes, the first copies from the second.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// The writer records a call.
    Write,
    /// The writer makes a block.
    Sign,
    /// A whole exchange.
    Exchange(usize, usize),
    /// The delayed exchange gets its inventory.
    List(usize, usize),
    /// It gets its next piece.
    Fetch,
    /// It ends, or a message of it is lost.
    Finish,
    /// A node stops.
    Crash(usize),
    /// It starts again.
    Restart(usize),
    /// A block of a node is damaged.
    Damage(usize, u64),
    /// The writer is removed. It may serve a little longer.
    Remove,
    /// A keeper stops copying from the removed writer.
    Dismiss(usize),
    /// A keeper signs the end of the trail.
    End,
}

impl Model for Audit {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let mut nodes = vec![Node::default(); self.nodes];
        nodes[WRITER].disk.holding.is_own = true;
        vec![State { nodes, ..State::default() }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        let writer = &state.nodes[WRITER];
        if !writer.is_down {
            actions.extend((state.written < self.records).then_some(Action::Write));
            actions.extend(writer.disk.holding.journals.contains_key(&writer.disk.next()).then_some(Action::Sign));
        }
        actions.push(if state.is_writer_removed { Action::End } else { Action::Remove });

        for (keeper, peer) in self.links(state) {
            actions.push(Action::Exchange(keeper, peer));
            if state.delayed.is_none() && !state.holding(keeper).covers(state.holding(peer)) {
                actions.push(Action::List(keeper, peer));
            }
        }
        if state.delayed.is_some() {
            actions.extend([Action::Fetch, Action::Finish]);
        }

        for id in state.members() {
            let node = &state.nodes[id];
            if node.is_down {
                actions.push(Action::Restart(id));
                continue;
            }
            if state.failures < self.failures {
                actions.push(Action::Crash(id));
                actions.extend(node.disk.blocks.keys().map(|number| Action::Damage(id, *number)));
            }
            let is_copying = state.delayed.as_ref().is_some_and(|open| open.keeper == id && open.peer == WRITER);
            if state.is_writer_removed && !node.has_dismissed_writer && !is_copying {
                actions.push(Action::Dismiss(id));
            }
        }
    }

    fn next_state(&self, before: &State, action: Action) -> Option<State> {
        let mut state = before.clone();
        match action {
            Action::Write => {
                let disk = &mut state.nodes[WRITER].disk;
                let number = disk.next();
                *disk.holding.journals.entry(number).or_default() += 1;
                state.written += 1;
            }
            Action::Sign => state.signed.push(state.nodes[WRITER].disk.sign(false)),
            Action::Exchange(keeper, peer) => {
                state.nodes[keeper].disk.catch_up(&before.nodes[peer].disk);
                state.reconnected.remove(&(keeper, peer));
            }
            Action::List(keeper, peer) => {
                state.delayed = Some(Exchange { keeper, peer, listed: before.holding(peer).clone() });
            }
            Action::Fetch => {
                let Exchange { keeper, peer, listed } = before.delayed.as_ref()?;
                let (number, _) = before.holding(*keeper).next_wanted(listed, 0)?;
                state.nodes[*keeper].disk.copy(&before.nodes[*peer].disk, number);
            }
            Action::Finish => {
                let Exchange { keeper, listed, .. } = state.delayed.take()?;
                state.nodes[keeper].disk.learn(&listed);
            }
            Action::Crash(id) => {
                state.nodes[id].is_down = true;
                state.delayed.take_if(|open| open.keeper == id);
                state.failures += 1;
            }
            Action::Restart(id) => {
                state.nodes[id].is_down = false;
                if self.fault == Some(Fault::ExchangesOnlyOnConnect) {
                    state.reconnected.extend((0..self.nodes).flat_map(|other| [(id, other), (other, id)]));
                }
            }
            Action::Damage(id, number) => {
                state.nodes[id].disk.damage(number);
                state.owed &= state.records();
                state.failures += 1;
            }
            Action::Remove => self.remove(&mut state)?,
            Action::Dismiss(id) => state.nodes[id].has_dismissed_writer = true,
            Action::End => self.end(&mut state)?,
        }

        state.owed |= state.records();
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::<Self>::always(NOTHING_IS_DROPPED, |_, state| state.owed == state.records()),
            Property::always(COPIES_CONVERGE, Self::converges),
            Property::<Self>::always(DEAD_WRITER_IS_COPIED, |model, state| {
                !state.nodes[WRITER].is_down || state.is_writer_removed || model.converges(state)
            }),
            Property::always(SEARCHES_ARE_COMPLETE, Self::are_searches_complete),
            Property::<Self>::sometimes("every member has a hole", |_, state| {
                state.members().all(|id| state.nodes[id].disk.has_holes())
            }),
            Property::<Self>::sometimes("every member has the end of the trail", |_, state| {
                state.owed != 0 && state.members().all(|id| state.holding(id).has_ended)
            }),
        ]
    }
}

impl Audit {
    /// Each keeper, with each peer from which it can copy now.
    fn links(&self, state: &State) -> Vec<(usize, usize)> {
        let mut links = Vec::new();
        for keeper in state.running() {
            for peer in (0..self.nodes).filter(|peer| *peer != keeper && !state.nodes[*peer].is_down) {
                let is_open = if peer == WRITER {
                    !state.nodes[keeper].has_dismissed_writer
                } else {
                    self.fault != Some(Fault::ExchangesOnlyOnConnect) || state.reconnected.contains(&(keeper, peer))
                };
                links.extend(is_open.then_some((keeper, peer)));
            }
        }
        links
    }

    fn remove(&self, state: &mut State) -> Option<()> {
        state.is_writer_removed = true;
        state.delayed.take_if(|open| open.keeper == WRITER);
        if state.nodes[WRITER].is_down {
            state.owed &= state.records();
            return Some(());
        }

        let leaving = state.inventory(WRITER);
        let is_copied = state.running().any(|id| state.inventory(id).covers(&leaving));
        (is_copied || self.fault == Some(Fault::RemovesAtOnce)).then_some(())
    }

    fn end(&self, state: &mut State) -> Option<()> {
        if state.members().any(|id| state.nodes[id].is_down) {
            return None;
        }

        let mut peers: Vec<Inventory> =
            state.members().filter(|id| *id != ENDER).map(|id| state.inventory(id)).collect();
        for peer in &mut peers {
            state.nodes[ENDER].disk.learn(&peer.trails[&trail()]);
            if self.fault == Some(Fault::EndsAtOnce) {
                peer.dismissed.insert(trail().node());
            }
        }
        if !state.inventory(ENDER).may_end(&trail(), &peers) {
            return None;
        }
        state.nodes[ENDER].disk.sign(true);
        Some(())
    }

    fn converges(&self, state: &State) -> bool {
        let is_resting =
            self.links(state).iter().all(|(keeper, peer)| state.holding(*keeper).covers(state.holding(*peer)));
        let distinct: BTreeSet<Records> = state.running().map(|id| state.nodes[id].disk.records()).collect();
        !is_resting || distinct.len() <= 1
    }

    /// Tries a search at each running node, with each set of voters that may respond.
    fn are_searches_complete(&self, state: &State) -> bool {
        let voters = state.members().count();
        let running: Vec<&Disk> = state.running().map(|id| &state.nodes[id].disk).collect();
        let at_majority = state.records_at_majority();

        for set in 1_u32..1 << running.len() {
            let chosen = running.iter().enumerate().filter(|(index, _)| set & (1 << index) != 0);
            let heard: Vec<&Disk> = chosen.map(|(_, disk)| *disk).collect();
            if !has_heard_enough(heard.len(), voters) {
                continue;
            }

            let expected = at_majority | state.signed_records_known_to(&heard);
            if heard.iter().filter_map(|disk| self.search(disk, &heard)).any(|found| expected & !found != 0) {
                return false;
            }
        }
        true
    }

    /// The records that a search finds; `None` if it fails.
    fn search(&self, own: &Disk, heard: &[&Disk]) -> Option<Records> {
        if self.fault == Some(Fault::SearchesAtOnce) {
            return Some(own.records());
        }

        let mut disk = own.clone();
        for peer in heard.iter().filter(|peer| **peer != own) {
            disk.catch_up(peer);
        }
        (!disk.has_holes()).then(|| disk.records())
    }
}

impl State {
    fn members(&self) -> std::ops::Range<usize> {
        usize::from(self.is_writer_removed)..self.nodes.len()
    }

    fn running(&self) -> impl Iterator<Item = usize> {
        self.members().filter(|id| !self.nodes[*id].is_down)
    }

    fn holding(&self, id: usize) -> &Holding {
        &self.nodes[id].disk.holding
    }

    fn inventory(&self, id: usize) -> Inventory {
        let dismissed = self.nodes[id].has_dismissed_writer.then_some(trail().node()).into_iter().collect();
        Inventory { node: id as u64, trails: [(trail(), self.holding(id).clone())].into(), dismissed }
    }

    /// The records that some member has.
    fn records(&self) -> Records {
        self.members().fold(0, |all, id| all | self.nodes[id].disk.records())
    }

    fn records_at_majority(&self) -> Records {
        let held: Vec<Records> = self.members().map(|id| self.nodes[id].disk.records()).collect();
        let copies = |record: Records| held.iter().filter(|records| *records & record != 0).count();
        (0..Records::BITS).map(|bit| 1 << bit).filter(|record| 2 * copies(*record) > held.len()).sum()
    }

    /// The records of the writer's blocks that one of these nodes knows to exist.
    fn signed_records_known_to(&self, disks: &[&Disk]) -> Records {
        let known = disks.iter().map(|disk| disk.holding.signed()).max().unwrap_or(0);
        // The end can have the number of a block that the removed writer signed too late.
        let has_end = disks.iter().any(|disk| disk.holding.has_ended);
        self.signed.iter().take(known as usize - usize::from(has_end)).sum()
    }
}

fn trail() -> TrailName {
    TrailName::new(WRITER as u64, [0; 4])
}
