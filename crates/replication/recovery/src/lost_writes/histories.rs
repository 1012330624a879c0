//! A three-way comparison of the cluster's tables, those of a backup or snapshot file, and the rows at their fork.
//!
//! A restore, recovery or promotion forks the history: what the previous incarnation wrote afterwards is lost. The first
//! change of a row after a fork stores its "original", the hash that it had at the fork. So while originals are kept, a
//! row without one is unchanged. A "position" orders the states of one history.

use crate::codes::command;
use crate::messages::{IncarnationId, MergedRow, NoteMergedRows, SettleLostWrites};
use crate::tracked_tables::{Tracked, hash};
use state_machine::forks::{self, Fork};
use state_machine::{
    AccountId, Applied, Command, Key, Refusal, Table, Timestamp, View, Writes, feature_level, get_message, get_number,
    scan_lazily, trusted_time,
};

/// Two states of one cluster.
pub(super) struct Histories<'a> {
    /// The tables of the backup or file, which may have lost writes.
    pub(super) past: &'a dyn View,
    /// The tables of the running cluster.
    pub(super) present: &'a dyn View,
    /// The fork at which the cluster left the history of `past`, with its index in `forks::all`. `None` if unknown.
    fork: Option<(usize, Fork)>,
    /// The index of the fork at which `past` left the cluster's history, if it left first.
    their_fork: Option<usize>,
}

/// A row that the lost writes have changed, or may have.
#[derive(Clone)]
pub(super) struct Change {
    pub(super) account: AccountId,
    pub(super) name: String,
    pub(super) row: Vec<u8>,
    pub(super) past: Option<Vec<u8>>,
    pub(super) present: Option<Vec<u8>>,
    /// True if the cluster has changed it since, too, or if nobody can tell.
    pub(super) is_contested: bool,
    /// True if the cluster's row is as the merge of an earlier state has left it.
    pub(super) is_merged: bool,
}

impl<'a> Histories<'a> {
    pub(super) fn new(past: &'a dyn View, present: &'a dyn View) -> Self {
        let theirs = forks::all(past);
        let ours = forks::all(present);
        let past_id = incarnation_id(past);

        // The two lists of forks first differ at the index `fork_index`.
        let fork_index = ours.iter().zip(&theirs).take_while(|(ours, theirs)| ours == theirs).count();
        let has_left_first = ours.get(fork_index).zip(theirs.get(fork_index)).is_some_and(|(ours, theirs)| {
            ours.ended_id == theirs.ended_id && theirs.position < ours.position && theirs.has_originals
        });

        // Our fork there is the common base if `past` is of the incarnation that it ended, or has left that one no earlier.
        let fork = ours.into_iter().nth(fork_index).filter(|fork| match theirs.get(fork_index) {
            None => fork.ended_id == past_id,
            Some(later) => fork.ended_id == later.ended_id && fork.position <= later.position,
        });
        Self {
            past,
            present,
            fork: fork.map(|fork| (fork_index, fork)),
            their_fork: has_left_first.then_some(fork_index),
        }
    }

    /// True if `past` is an earlier state of the cluster itself. What the cluster lacks of that, somebody has deleted.
    pub(super) fn is_ancestor(&self) -> bool {
        incarnation_id(self.past) == incarnation_id(self.present)
            || self.fork.as_ref().is_some_and(|(_, fork)| trusted_time::position(self.past) < fork.position)
    }

    /// True if the cluster has had this state of that history or a later one, by the fork or by an operator's merge or discard.
    pub(super) fn is_settled(&self) -> bool {
        let SettleLostWrites { incarnation_id, position } = settlement(self.past);
        let forked_at = self.fork.as_ref().map(|(_, fork)| fork.position);
        // `None` is less than any position, so this is false if neither is known.
        Some(position) <= get_number(self.present, &settled_row(&incarnation_id)).max(forked_at)
    }

    /// The time of the fork, if it is known.
    pub(super) fn forked_at(&self) -> Option<u64> {
        self.fork.as_ref().map(|(_, fork)| fork.last_change_at)
    }

    /// True if the cluster is known to have changed a row since the fork.
    pub(super) fn has_changed(&self, row: &[u8]) -> bool {
        self.fork.as_ref().is_some_and(|(fork_index, _)| forks::original(self.present, *fork_index, row).is_some())
    }

    /// True if a row existed at the fork, and both histories are known to have changed it.
    pub(super) fn has_lost_change(&self, row: &[u8]) -> bool {
        let original = self.fork.as_ref().and_then(|(fork_index, _)| forks::original(self.present, *fork_index, row));
        let past = self.past.get(row);
        let was_merged_and_deleted = past.is_none() && self.note(row).is_some();
        was_merged_and_deleted
            || original.is_some_and(|original| !original.is_empty() && original != hash(past.as_deref()))
    }

    /// The index of the fork, while its originals are kept.
    fn fork_index(&self) -> Option<usize> {
        self.fork.as_ref().filter(|(_, fork)| fork.has_originals).map(|(fork_index, _)| *fork_index)
    }

    /// What an earlier merge has recorded about a row.
    fn note(&self, row: &[u8]) -> Option<MergedRow> {
        get_message(self.present, forks::merge_note(self.fork_index()? as u64, row).as_bytes())
    }

    /// What a merge of these changes notes before it begins.
    pub(super) fn notes<'c>(&self, changes: impl Iterator<Item = &'c Change>) -> NoteMergedRows {
        let Some(fork_index) = self.fork_index() else { return NoteMergedRows::default() };
        let position = trusted_time::position(self.past);
        let rows = changes.map(|change| {
            // A contested row gets no hashes, so that it stays contested in the merge of a later state.
            let states = [&change.past, &change.present].into_iter().filter(|_| !change.is_contested);
            MergedRow {
                row: change.row.clone(),
                position,
                hashes: states.map(|state| hash(state.as_deref())).collect(),
            }
        });
        NoteMergedRows { fork: fork_index as u64, rows: rows.collect() }
    }

    /// The changes of a table.
    pub(super) fn changes(&self, table: &Tracked) -> Vec<Change> {
        let rows = |view| scan_lazily(view, Key::cluster(table.table)).map(|(row, _)| row);
        let deleted = rows(self.present).filter(|row| self.past.get(row).is_none());
        rows(self.past).chain(deleted).filter_map(|row| self.change(table, row)).collect()
    }

    fn change(&self, table: &Tracked, row: Vec<u8>) -> Option<Change> {
        let (account, name) = table.parse(&row)?;
        let past = self.past.get(&row);
        let present = self.present.get(&row);
        // Nothing is lost if the rows are equal, or if `past` has not changed the row since its own fork.
        if past == present
            || self.their_fork.is_some_and(|fork_index| forks::original(self.past, fork_index, &row).is_none())
        {
            return None;
        }

        // Another state of the lost history was merged before. If that one was later, this one has nothing to add.
        // Otherwise this one may overwrite the row, unless a client has changed it since that merge.
        let position = trusted_time::position(self.past);
        if let Some(note) = self.note(&row).filter(|note| note.position != position) {
            if note.position > position {
                return None;
            }
            let is_merged = note.hashes.contains(&hash(present.as_deref()));
            return Some(Change { account, name, row, past, present, is_contested: !is_merged, is_merged });
        }

        // If `past` still has the row as it was at the fork, only the cluster has changed it.
        let fork_index = self.fork_index();
        let original = fork_index.and_then(|fork_index| forks::original(self.present, fork_index, &row));
        if original == Some(hash(past.as_deref())) && self.note(&row).is_none() {
            return None;
        }
        Some(Change {
            account,
            name,
            row,
            past,
            present,
            is_contested: fork_index.is_none() || original.is_some(),
            is_merged: false,
        })
    }
}

/// The command that settles the lost writes up to `past`. An older file or backup would bring back what they have deleted.
pub fn settlement(past: &dyn View) -> SettleLostWrites {
    SettleLostWrites { incarnation_id: incarnation_id(past), position: trusted_time::position(past) }
}

fn incarnation_id(view: &dyn View) -> Vec<u8> {
    let row = Key::cluster(Table::Settings).text("incarnation");
    get_message::<IncarnationId>(view, row.as_bytes()).unwrap_or_default().id
}

fn settled_row(incarnation_id: &[u8]) -> Key {
    Key::cluster(Table::Settings).text("lost-writes").bytes(incarnation_id)
}

impl Command for SettleLostWrites {
    const KIND: u32 = command::SETTLE_LOST_WRITES;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let row = settled_row(&self.incarnation_id);
        let position = get_number(view, &row).unwrap_or_default().max(self.position);
        let mut writes = Writes::new();
        writes.put(row, position.to_be_bytes());
        Ok(writes.into())
    }
}

impl Command for NoteMergedRows {
    const KIND: u32 = command::NOTE_MERGED_ROWS;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        for mut note in self.rows {
            let key = forks::merge_note(self.fork, &note.row);
            // A note for the same state adds to the hashes. One for another state replaces them.
            let repeated =
                get_message::<MergedRow>(view, key.as_bytes()).filter(|earlier| earlier.position == note.position);
            note.hashes.extend(repeated.unwrap_or_default().hashes);
            note.hashes.sort();
            note.hashes.dedup();
            writes.put_message(key, &note);
        }
        Ok(writes.into())
    }
}
