//! A three-way comparison of the cluster's tables, those of a backup or snapshot file, and the rows at their fork.
//!
//! A restore, recovery or promotion forks the history: what the previous incarnation wrote afterwards is lost. A row that
//! differs is a lost change, unless its [`Original`] or a [`Position`] proves that it is not.
//!
//! # Why the cases are complete
//!
//! The tables list every fork that led to them. Both lists begin with the same forks, and so both sides have been in the
//! incarnation that follows those. Each side is still in it, or has left it by its next fork. Within that incarnation, the two
//! either lie on one log, or a revert has parted them: [`state_machine::history`] tells. That leaves these cases:
//!
//! | one log | `past` has left | the cluster has left | verdict |
//! | --- | --- | --- | --- |
//! | no | any | any | `Unknown`: no row was kept as it was at the revert |
//! | yes | no | no | `past` is an ancestor. It cannot be ahead: a read barrier precedes the comparison |
//! | yes | no | yes | `Ours`. `past` is before the fork (an ancestor), at it, or after it |
//! | yes | yes | yes | the earlier fork is the last common state, and that side has the originals: `Theirs` or `Ours` |
//! | yes | yes | no | `Unknown`: the cluster has gone on, and has kept no originals |
//!
//! Releases up to 0.2.0 recorded no forks, so ids of incarnations that do not fit are `Unknown`, too. Those up to 0.3.0 recorded no
//! log position, so an order can be unknown. Those up to 0.4.0 recorded no terms, so a revert before the upgrade shows only in a
//! `past` that is later than the cluster.
//!
//! Only a proof drops a difference or lets a merge overwrite: that `past` is an ancestor or settled, or that a row is as its
//! original. So whatever is unknown costs the operator a decision, and loses nothing. Keys are compared in every case but the first
//! of these.

use super::change::Change;
use super::notes::UNKNOWN_SOURCE;
use super::position::{Position, common_forks, incarnation};
use crate::messages::{MergedRow, NoteMergedRows};
use crate::originals::{self, Original};
use crate::tracked_tables;
use state_machine::forks::{self, Fork};
use state_machine::{Key, Table, View, event_log, feature_level, get_message, scan_lazily};
use std::cmp::Ordering;

/// Two states of one cluster.
pub(super) struct Histories<'a> {
    /// The tables of the backup or file, which may have lost writes.
    pub(super) past: &'a dyn View,
    /// The tables of the running cluster.
    pub(super) present: &'a dyn View,
    /// The position of `past`.
    position: Position,
    /// The number of forks that both have, and so the index of the one at which they part.
    fork_index: usize,
    parting: Parting,
}

/// Where two histories part.
enum Parting {
    /// At a fork of the cluster. `order` compares `past` with the state at that fork, if that is known.
    Ours {
        fork: Fork,
        order: Option<Ordering>,
    },
    /// At a fork of `past`, which left the common history first.
    Theirs(Fork),
    Unknown,
}

impl<'a> Histories<'a> {
    pub(super) fn new(past: &'a dyn View, position: Position, present: &'a dyn View) -> Self {
        let theirs = forks::all(past);
        let ours = forks::all(present);
        let fork_index = common_forks(past, present);

        let parting = match (ours.into_iter().nth(fork_index), theirs.into_iter().nth(fork_index)) {
            _ if position.is_abandoned(past) => Parting::Unknown,
            (Some(fork), None) if fork.ended_id == position.incarnation_id => {
                // A fork of 0.3.0 has no log position, but a later event proves a later entry.
                let has_later_event = event_log::next_position(past) > fork.last_event + 1;
                let order = position.order(&Position::of_fork(&fork)).or(has_later_event.then_some(Ordering::Greater));
                Parting::Ours { fork, order }
            }
            (Some(fork), Some(their_fork)) if fork.ended_id == their_fork.ended_id => {
                match Position::of_fork(&their_fork).order(&Position::of_fork(&fork)) {
                    Some(Ordering::Less) => Parting::Theirs(their_fork),
                    order => Parting::Ours { fork, order: order.and(Some(Ordering::Greater)) },
                }
            }
            _ => Parting::Unknown,
        };
        Self { past, present, position, fork_index, parting }
    }

    /// True if `past` is an earlier state of the cluster itself. What the cluster lacks of that, somebody has deleted.
    pub(super) fn is_ancestor(&self) -> bool {
        self.position.incarnation_id == incarnation(self.present).id || self.order_to_fork() == Some(Ordering::Less)
    }

    /// True if the cluster has had this state of that history or a later one, by the fork or by an operator's merge or discard.
    pub(super) fn is_settled(&self) -> bool {
        self.is_ancestor() || self.order_to_fork() == Some(Ordering::Equal) || self.position.is_settled(self.present)
    }

    /// True if `past` has had a restore, recovery or promotion that the cluster has not.
    pub(super) fn has_past_forked(&self) -> bool {
        forks::all(self.past).len() > self.fork_index
    }

    fn order_to_fork(&self) -> Option<Ordering> {
        match self.parting {
            Parting::Ours { order, .. } => order,
            Parting::Theirs(_) | Parting::Unknown => None,
        }
    }

    /// True if the cluster is known to have changed a row since the fork.
    pub(super) fn has_changed(&self, row: &[u8]) -> bool {
        matches!(self.parting, Parting::Ours { .. }) && Original::read(self.present, self.fork_index, row).is_some()
    }

    /// True if a row existed at the fork, and the lost writes are known to have changed it.
    pub(super) fn has_lost_change(&self, row: &[u8]) -> bool {
        self.original(row).is_some_and(|original| original.existed() && !original.is(self.past.get(row).as_deref()))
    }

    /// A tracked row as it was at the fork, if that is known.
    pub(super) fn original(&self, row: &[u8]) -> Option<Original> {
        let (view, fork) = match &self.parting {
            Parting::Ours { fork, .. } => (self.present, fork),
            Parting::Theirs(fork) => (self.past, fork),
            Parting::Unknown => return None,
        };
        let unchanged = || Original::of(view.get(row).as_deref());
        originals::is_kept(fork, row).then(|| Original::read(view, self.fork_index, row).unwrap_or_else(unchanged))
    }

    /// The changes of all tracked tables.
    pub(super) fn changes(&self) -> impl Iterator<Item = Change> {
        tracked_tables::tables().flat_map(move |table| {
            let rows = |view| scan_lazily(view, Key::cluster(table)).map(|(row, _)| row);
            let deleted = rows(self.present).filter(|row| self.past.get(row).is_none());
            rows(self.past).chain(deleted).filter_map(move |row| self.change(table, row))
        })
    }

    fn change(&self, table: Table, row: Vec<u8>) -> Option<Change> {
        let tracked = tracked_tables::of_row(&row)?;
        let past = self.past.get(&row);
        let present = self.present.get(&row);
        if past == present {
            return None;
        }

        // If `past` still has the row as it was at the fork, only the cluster has changed it.
        let original = self.original(&row);
        let note = self.note(&row);
        if note.is_none() && original.as_ref().is_some_and(|original| original.is(past.as_deref())) {
            return None;
        }

        let is_after_fork = self.order_to_fork() == Some(Ordering::Greater);
        let (account, name) = tracked.parse(&row);
        let change = Change {
            is_contested: original.is_none() || !is_after_fork || self.has_changed(&row),
            baselines: Vec::from_iter(original.clone().filter(|_| is_after_fork)),
            is_value_merged: false,
            follows_merge: false,
            table,
            tracked,
            account,
            name,
            row,
            past,
            present,
            original,
            is_after_fork,
        };
        match note {
            Some(note) => self.after_merge(change, note),
            None => Some(change),
        }
    }

    /// What is left of a change whose row an earlier merge has noted.
    fn after_merge(&self, mut change: Change, note: MergedRow) -> Option<Change> {
        let merged = self.position_of(&note);
        let is_same_state = self.is_of_this_state(&note);
        if is_same_state && !note.has_fields() {
            return Some(change);
        }

        // A later state has decided already.
        let is_outdated = match merged.incarnation_id.as_slice() {
            UNKNOWN_SOURCE => iam::AccountMerge::has_covered(self.present, self.past, &change.row),
            _ => !is_same_state && merged.includes(&self.position),
        };
        if is_outdated {
            return None;
        }

        // This state may overwrite what an earlier one has brought, unless a client has changed that since.
        let may_overwrite = is_same_state || self.position.includes(&merged);
        change.baselines = note.hashes.into_iter().filter(|_| may_overwrite).map(Original).collect();
        change.is_contested = !change.baselines.iter().any(|baseline| baseline.is(change.present.as_deref()));
        change.follows_merge = note.follows_merge || !is_same_state;
        change.is_value_merged = note.has_value && is_same_state;
        Some(change)
    }

    /// Notes are stored with the originals of the cluster's fork, and expire with them.
    fn keeps_note(&self, row: &[u8]) -> bool {
        matches!(&self.parting, Parting::Ours { fork, .. } if originals::is_kept(fork, row))
    }

    /// What an earlier merge has recorded about a row.
    fn note(&self, row: &[u8]) -> Option<MergedRow> {
        let key = forks::merge_note(self.fork_index as u64, row);
        get_message(self.present, key.as_bytes()).filter(|_| self.keeps_note(row))
    }

    fn position_of(&self, note: &MergedRow) -> Position {
        let incarnation_id = note.incarnation_id.as_ref().unwrap_or(&self.position.incarnation_id).clone();
        Position { incarnation_id, log_end: note.log_end, time: note.position }
    }

    fn is_of_this_state(&self, note: &MergedRow) -> bool {
        // A note from before feature level 4 has only the time.
        Position { log_end: note.log_end.or(self.position.log_end), ..self.position_of(note) } == self.position
    }

    /// What a merge of these changes notes before it begins.
    pub(super) fn notes(&self, changes: &[Change]) -> NoteMergedRows {
        let has_level = feature_level::is_reached(self.present, feature_level::COMPLETE_MERGES);
        let rows = changes.iter().filter(|change| self.keeps_note(&change.row)).map(|change| MergedRow {
            row: change.row.clone(),
            position: self.position.time,
            hashes: change.next_baselines(change.present.as_deref(), has_level),
            has_value: change.is_value_merged,
            log_end: self.position.log_end.filter(|_| has_level),
            incarnation_id: has_level.then(|| self.position.incarnation_id.clone()),
            follows_merge: has_level && change.follows_merge,
        });
        NoteMergedRows { fork: self.fork_index as u64, rows: rows.collect() }
    }
}
