//! A write-behind buffer for facts that reads produce, such as the last use of a key. An entry is called a note.
//!
//! Reads do not go through the log. The node buffers the fact in memory, where later reads see it. Once per second it
//! proposes the buffered notes in batches. A node that crashes before that loses them.
//!
//! `docs/decisions/0023-reads-of-secrets-are-recorded-by-the-day.md` has the reasons.

use std::borrow::Borrow;
use std::collections::HashMap;
use std::hash::Hash;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The notes of a node, by key.
pub struct Notes<K, V> {
    max: usize,
    /// The minimum number of rounds between two recordings of a note.
    pause: u64,
    entries: Mutex<Entries<K, V>>,
}

struct Entries<K, V> {
    /// The number of calls to [`Notes::unrecorded`].
    round: u64,
    notes: HashMap<K, Note<V>>,
}

struct Note<V> {
    value: V,
    is_recorded: bool,
    /// The last round in which a value was recorded.
    recorded_in: Option<u64>,
}

impl<K: Clone + Eq + Hash, V: Clone + PartialEq> Notes<K, V> {
    /// Holds at most `max` notes. A note that keeps changing is recorded once per `pause` rounds.
    pub fn new(max: usize, pause: u64) -> Self {
        Self { max, pause, entries: Mutex::new(Entries { round: 0, notes: HashMap::new() }) }
    }

    /// Updates a note with the result of `change`, unless that is `None`. If `max` notes wait to be recorded, a new one is lost.
    pub fn update<Q>(&self, key: &Q, change: impl FnOnce(Option<&V>) -> Option<V>)
    where
        K: Borrow<Q>,
        Q: Eq + Hash + ToOwned<Owned = K> + ?Sized,
    {
        let notes = &mut self.lock().notes;
        if let Some(note) = notes.get_mut(key) {
            if let Some(value) = change(Some(&note.value)) {
                note.value = value;
                note.is_recorded = false;
            }
            return;
        }

        let Some(value) = change(None) else { return };
        if notes.len() >= self.max {
            // Evict only the notes that the tables already have.
            notes.retain(|_, note| !note.is_recorded);
        }
        if notes.len() < self.max {
            notes.insert(key.to_owned(), Note { value, is_recorded: false, recorded_in: None });
        }
    }

    /// The note for `key`. The tables may have a later one from another node.
    pub fn get<Q>(&self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
        Q: Eq + Hash + ?Sized,
    {
        self.lock().notes.get(key).map(|note| note.value.clone())
    }

    /// Begins a round, and returns the notes to record.
    pub fn unrecorded(&self) -> Vec<(K, V)> {
        let mut entries = self.lock();
        entries.round += 1;
        let round = entries.round;
        let is_due = |note: &Note<V>| note.recorded_in.is_none_or(|recorded| round >= recorded + self.pause);
        let notes = entries.notes.iter().filter(|(_, note)| !note.is_recorded && is_due(note));
        notes.map(|(key, note)| (key.clone(), note.value.clone())).collect()
    }

    /// Marks notes as recorded. A note that has changed meanwhile is recorded again.
    pub fn set_recorded(&self, recorded: &[(K, V)]) {
        let mut entries = self.lock();
        let round = entries.round;
        for (key, value) in recorded {
            if let Some(note) = entries.notes.get_mut(key) {
                note.is_recorded = note.value == *value;
                note.recorded_in = Some(round);
            }
        }
    }

    fn lock(&self) -> MutexGuard<'_, Entries<K, V>> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn put(notes: &Notes<u32, u32>, key: u32, value: u32) {
        notes.update(&key, |_| Some(value));
    }

    #[test]
    fn a_note_is_recorded_once_and_again_when_it_has_changed() {
        let notes = Notes::new(9, 0);
        put(&notes, 1, 7);
        let first = notes.unrecorded();
        assert_eq!(first, [(1, 7)]);
        put(&notes, 1, 8);
        notes.set_recorded(&first);
        let second = notes.unrecorded();
        assert_eq!(second, [(1, 8)], "it changed while the first one was proposed");
        notes.set_recorded(&second);
        notes.update(&1, |previous| (previous != Some(&8)).then_some(9));
        assert_eq!(notes.unrecorded(), []);
        assert_eq!(notes.get(&1), Some(8));
    }

    #[test]
    fn a_note_that_changes_all_the_time_is_recorded_after_every_pause() {
        let notes = Notes::new(9, 3);
        let recorded = |round| {
            put(&notes, 1, round);
            let unrecorded = notes.unrecorded();
            notes.set_recorded(&unrecorded);
            unrecorded.len()
        };
        assert_eq!((1..=7).map(recorded).collect::<Vec<_>>(), [1, 0, 0, 1, 0, 0, 1]);
        assert_eq!((notes.unrecorded(), notes.unrecorded()), (vec![], vec![]));
        put(&notes, 1, 9);
        assert_eq!(notes.unrecorded(), [(1, 9)], "the last one is recorded, too");
    }

    #[test]
    fn recorded_notes_give_way_to_new_ones() {
        let notes = Notes::new(2, 0);
        (1..=3).for_each(|key| put(&notes, key, key));
        assert_eq!([1, 2, 3].map(|key| notes.get(&key)), [Some(1), Some(2), None]);
        put(&notes, 1, 7);
        notes.set_recorded(&[(2, 2)]);
        put(&notes, 3, 3);
        assert_eq!([1, 2, 3].map(|key| notes.get(&key)), [Some(7), None, Some(3)]);
    }
}
