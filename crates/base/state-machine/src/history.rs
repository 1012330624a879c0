//! Tells whether two states of a cluster lie on one log.
//!
//! Raft's positions cannot tell. Machines that start from images of their disks hand out the same terms and indexes a second
//! time, for other entries. So the first command of each term leaves a row, with its random request id and the time of the entry
//! before it. A node that starts never resumes its term as the leader. So two logs part where a term begins in one of them, and
//! that row is in this log alone.

use crate::cluster::setting;
use crate::{Envelope, Key, View, Writes, feature_level, get_message, scan_all, trusted_time};
use prost::Message as _;

pub use crate::envelope::state::{History, Term};

/// The number of terms that the tables keep. Nobody can tell whether an older state lies on their log.
const TERMS_MAX: u64 = 1_024;

impl History {
    /// The history of these tables.
    pub fn of(view: &(impl View + ?Sized)) -> Self {
        let rows = scan_all(view, rows().as_bytes());
        let terms = rows.iter().map(|(_, row)| Term::decode(row.as_slice()).expect("a row of terms is one"));
        Self { terms: terms.collect(), time: trusted_time::position(view) }
    }

    /// True if `other` is known to be this state, or an earlier one of its log.
    pub fn includes(&self, other: &Self) -> bool {
        let next_number = other.last_number() + 1;
        let end = match self.term(next_number) {
            Some(next) => next.previous_time,
            None if self.last_number() == other.last_number() => self.time,
            None => return false,
        };

        // All terms are compared. A node that has gone on from the end of another log has the same last term.
        let first_number = self.terms.first().map_or(0, |first| first.number);
        let mut comparable = other.terms.iter().filter(|term| term.number >= first_number);
        self.overlaps(other) && other.time <= end && comparable.all(|term| self.term(term.number) == Some(term))
    }

    /// True if each of the two is known to have entries that the other lacks.
    pub fn parts_from(&self, other: &Self) -> bool {
        self.overlaps(other) && other.overlaps(self) && !self.includes(other) && !other.includes(self)
    }

    /// True if `other` has parted from this history, and has gone on until later. Its machines were reverted.
    pub fn is_abandoned_by(&self, other: &Self) -> bool {
        self.parts_from(other) && other.time > self.time
    }

    /// This history as it was at the entry with this time.
    #[must_use]
    pub fn until(&self, time: u64) -> Self {
        let terms = self.terms.iter().filter(|term| term.previous_time < time);
        Self { terms: terms.cloned().collect(), time }
    }

    /// False if this history has forgotten the last term of `other`.
    fn overlaps(&self, other: &Self) -> bool {
        self.terms.first().is_none_or(|first| first.number <= other.last_number().max(1))
    }

    fn last_number(&self) -> u64 {
        self.terms.last().map_or(0, |last| last.number)
    }

    fn term(&self, number: u64) -> Option<&Term> {
        let index = number.checked_sub(self.terms.first()?.number)?;
        self.terms.get(usize::try_from(index).ok()?)
    }
}

/// Adds the row of a term, if this is its first command. `view` has the tables before the entry.
pub(crate) fn note_term(view: &dyn View, writes: &mut Writes, envelope: &Envelope) {
    let last: Term = get_message(view, last_row().as_bytes()).unwrap_or_default();
    if envelope.term == last.term || !feature_level::is_reached(view, feature_level::REVERTS) {
        return;
    }

    let term = Term {
        number: last.number + 1,
        term: envelope.term,
        id: envelope.proposal.id.0.to_vec(),
        previous_time: trusted_time::position(view),
    };
    if term.number > TERMS_MAX {
        writes.delete(rows().number(term.number - TERMS_MAX));
    }
    writes.put_message(rows().number(term.number), &term);
    writes.put_message(last_row(), &term);
}

fn rows() -> Key {
    setting("terms")
}

/// A copy of the last row, which each command reads.
fn last_row() -> Key {
    setting("term")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Tables;
    use crate::{NodeId, Proposal, RequestId, Timestamp, cluster};
    use proptest::prelude::*;

    /// Tables, and the times of all their entries. No two entries have the same time.
    #[derive(Clone)]
    struct State {
        tables: Tables,
        entries: Vec<u64>,
        term: u64,
    }

    impl State {
        fn new(level: u32) -> Self {
            let mut tables = Tables::default();
            tables.set_level(level);
            Self { tables, entries: Vec::new(), term: 1 }
        }

        fn write(&mut self, time: u64) {
            let id = RequestId(u128::from(time).to_be_bytes());
            let proposal = Proposal { id, is_retry: false, access: Vec::new(), kind: 0, body: Vec::new() };
            let stamped_at = Timestamp::from_millis(time);
            let envelope =
                Envelope { proposal, origin: NodeId(1), stamped_at, term: self.term, traceparent: String::new() };

            let mut writes = Writes::new();
            note_term(&self.tables, &mut writes, &envelope);
            cluster::set_applied_at(&mut writes, stamped_at);
            self.tables.commit(&writes);
            self.entries.push(time);
        }

        fn history(&self) -> History {
            History::of(&self.tables)
        }
    }

    #[derive(Debug, Clone)]
    enum Step {
        Write,
        Elect,
        Revert(prop::sample::Index),
    }

    fn any_step() -> impl Strategy<Value = Step> {
        prop_oneof![3 => Just(Step::Write), 1 => Just(Step::Elect), 1 => any::<prop::sample::Index>().prop_map(Step::Revert)]
    }

    proptest! {
        #[test]
        fn a_history_includes_exactly_the_earlier_states_of_its_log(steps in prop::collection::vec(any_step(), 1..40)) {
            let mut state = State::new(feature_level::REVERTS);
            let mut images = vec![state.clone()];
            for (step, time) in steps.into_iter().zip(1..) {
                match step {
                    Step::Write => state.write(time),
                    Step::Elect => state.term += 1,
                    Step::Revert(image) => {
                        state = image.get(&images).clone();
                        state.term += 1;
                    }
                }
                images.push(state.clone());
            }

            for (one, other) in images.iter().flat_map(|one| images.iter().map(move |other| (one, other))) {
                let is_included = one.entries.starts_with(&other.entries);
                let have_parted = !is_included && !other.entries.starts_with(&one.entries);
                prop_assert_eq!(one.history().includes(&other.history()), is_included);
                prop_assert_eq!(one.history().parts_from(&other.history()), have_parted);
                if is_included {
                    prop_assert_eq!(one.history().until(other.history().time), other.history());
                }
            }
        }
    }

    #[test]
    fn a_state_from_before_the_kept_terms_is_neither_included_nor_parted() {
        let mut state = State::new(feature_level::REVERTS);
        state.write(1);
        let old = state.history();
        for time in 2..=TERMS_MAX + 1 {
            assert!(state.history().includes(&old));
            state.term += 1;
            state.write(time);
        }

        let new = state.history();
        assert_eq!(new.terms.len() as u64, TERMS_MAX);
        assert!(!new.includes(&old) && !new.parts_from(&old) && !old.is_abandoned_by(&new));
    }

    #[test]
    fn no_term_is_noted_while_a_node_of_an_earlier_release_may_run() {
        let mut state = State::new(feature_level::REVERTS - 1);
        state.write(7);
        assert_eq!(state.history(), History { terms: Vec::new(), time: 7 });
    }
}
