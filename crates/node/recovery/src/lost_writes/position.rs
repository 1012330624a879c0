//! Orders the states of one incarnation by the ends of their logs, and records up to which one its writes are settled.
//!
//! Releases up to 0.3.0 recorded only the time of the last entry. That never decreases, but stands still after the clocks
//! were set back. So different times prove an order, and equal times prove nothing.

use crate::Past;
use crate::codes::command;
use crate::messages::{IncarnationId, SettleLostWrites};
use state_machine::forks::{self, Fork, LogPosition};
use state_machine::history::History;
use state_machine::{
    Applied, Command, Key, Refusal, Replica as _, Table, Timestamp, View, Writes, feature_level, get_message,
    get_number,
};
use std::cmp::Ordering;

/// Follows the id of an incarnation in that of an abandoned log.
const ABANDONED: &[u8] = b"abandoned";

/// A state in the history of an incarnation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Position {
    pub(super) incarnation_id: Vec<u8>,
    pub(super) log_end: Option<LogPosition>,
    /// See [`state_machine::trusted_time::position`].
    pub(super) time: u64,
}

impl Position {
    /// The position of a backup or snapshot file. After a revert, its log is not the one that `present` has of its incarnation.
    /// It then counts as an incarnation of its own, so that nothing orders it among the states of that log.
    pub fn of(past: &Past, present: &dyn View) -> Self {
        let view = past.local();
        let history = History::of(&*view);
        let mut incarnation_id = incarnation(&*view).id;
        if past.is_abandoned || !shares_log(&*view, present) {
            incarnation_id.extend(ABANDONED);
            incarnation_id.extend(history.terms.last().into_iter().flat_map(|term| &term.id));
        }
        Self { incarnation_id, log_end: past.log_end, time: history.time }
    }

    /// True for a state that a revert has left behind.
    pub(super) fn is_abandoned(&self, past: &dyn View) -> bool {
        self.incarnation_id != incarnation(past).id
    }

    /// The last state of the ended incarnation that its successor has.
    pub(super) fn of_fork(fork: &Fork) -> Self {
        Self { incarnation_id: fork.ended_id.clone(), log_end: fork.log_end, time: fork.position }
    }

    /// `None` if the order is unknown.
    pub(super) fn order(&self, other: &Self) -> Option<Ordering> {
        if self.incarnation_id != other.incarnation_id {
            return None;
        }
        let by_time = Some(self.time.cmp(&other.time)).filter(|order| order.is_ne());
        let Some((own, other)) = self.log_end.zip(other.log_end) else { return by_time };
        let by_log = rank(&own).cmp(&rank(&other));

        // Along one log the time never decreases. If it does, the logs have diverged, and neither includes the other.
        by_time.is_none_or(|by_time| by_time == by_log).then_some(by_log)
    }

    /// True if this state is known to have every acknowledged write of `other`.
    pub fn includes(&self, other: &Self) -> bool {
        self.order(other).is_some_and(Ordering::is_ge)
    }

    /// True if this state should be merged before `other`. Where the order is unknown, both are compared in full, so a
    /// guess by the time drops nothing.
    pub fn is_merged_before(&self, other: &Self) -> bool {
        self.order(other).map_or(self.time > other.time, Ordering::is_gt)
    }

    /// The command that settles the lost writes up to here. An older file or backup would bring back what they have deleted.
    pub fn settlement(&self, present: &dyn View) -> SettleLostWrites {
        SettleLostWrites {
            incarnation_id: self.incarnation_id.clone(),
            position: self.time,
            log_end: self.log_end.filter(|_| feature_level::is_reached(present, feature_level::COMPLETE_MERGES)),
        }
    }

    /// True if an operator has merged or discarded this state, or a later one.
    pub(super) fn is_settled(&self, present: &dyn View) -> bool {
        let Some(time) = get_number(present, &settled_time_row(&self.incarnation_id)) else { return false };
        let log_end = get_message(present, settled_log_row(&self.incarnation_id).as_bytes());
        Self { incarnation_id: self.incarnation_id.clone(), log_end, time }.includes(self)
    }
}

/// False if the two have parted before either of them has left the last incarnation that they have in common.
fn shares_log(past: &dyn View, present: &dyn View) -> bool {
    let common_forks = common_forks(past, present);
    let until_fork = |view: &dyn View| Some(History::of(view).until(forks::all(view).get(common_forks)?.position));
    match (until_fork(past), until_fork(present)) {
        (None, None) if incarnation(past).id == incarnation(present).id => {
            History::of(present).includes(&History::of(past))
        }
        (theirs, Some(ours)) => {
            let theirs = theirs.unwrap_or_else(|| History::of(past));
            ours.includes(&theirs) || theirs.includes(&ours)
        }
        // Nothing orders these anyway.
        (_, None) => true,
    }
}

/// The number of forks that both have.
pub(super) fn common_forks(past: &dyn View, present: &dyn View) -> usize {
    // The originals of a common fork may have expired on one side only.
    let identities = |view: &dyn View| forks::all(view).into_iter().map(|fork| Fork { has_originals: false, ..fork });
    identities(present).zip(identities(past)).take_while(|(ours, theirs)| ours == theirs).count()
}

/// The term comes first: a deposed leader can have a longer log, whose end was never committed.
fn rank(position: &LogPosition) -> (u64, u64, u64) {
    (position.term, position.leader, position.index)
}

pub(super) fn incarnation(view: &dyn View) -> IncarnationId {
    get_message(view, Key::cluster(Table::Settings).text("incarnation").as_bytes()).unwrap_or_default()
}

fn settled_time_row(incarnation_id: &[u8]) -> Key {
    Key::cluster(Table::Settings).text("lost-writes").bytes(incarnation_id)
}

fn settled_log_row(incarnation_id: &[u8]) -> Key {
    settled_time_row(incarnation_id).text("log")
}

impl Command for SettleLostWrites {
    const KIND: u32 = command::SETTLE_LOST_WRITES;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        let time_row = settled_time_row(&self.incarnation_id);
        let time = get_number(view, &time_row).unwrap_or_default().max(self.position);
        writes.put(time_row, time.to_be_bytes());

        if let Some(log_end) = self.log_end {
            let log_row = settled_log_row(&self.incarnation_id);
            let settled = get_message(view, log_row.as_bytes()).unwrap_or_default();
            writes.put_message(log_row, &std::cmp::max_by_key(settled, log_end, rank));
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Ordering::{Equal, Greater, Less};

    #[test]
    fn only_the_log_or_different_times_prove_an_order() {
        let at = |term, index, time| Position {
            incarnation_id: Vec::new(),
            log_end: Some(LogPosition { term, leader: 1, index }),
            time,
        };
        for (case, position, expected) in [
            ("the same entry", at(2, 10, 5), Some(Equal)),
            ("the time stood still", at(2, 11, 5), Some(Greater)),
            ("a deposed leader", at(1, 99, 5), Some(Less)),
            ("diverged logs", at(1, 99, 6), None),
            ("an earlier file of 0.3.0", Position { log_end: None, ..at(0, 0, 4) }, Some(Less)),
            ("a file of 0.3.0 with the same time", Position { log_end: None, ..at(0, 0, 5) }, None),
            ("another incarnation", Position { incarnation_id: vec![1], ..at(1, 1, 1) }, None),
        ] {
            assert_eq!(position.order(&at(2, 10, 5)), expected, "{case}");
        }
    }
}
