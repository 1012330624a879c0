//! Notes say which rows the cluster has taken from lost writes. A later merge can then tell them from a client's changes.
//!
//! They are stored with the originals of a fork, and expire with them.

use super::position::incarnation;
use crate::codes::command;
use crate::messages::{MergedRow, NoteMergedRows};
use crate::originals::Original;
use crate::restore::RestoreContext;
use crate::{Host, RestoreError, limits, tracked_tables};
use state_machine::{
    Applied, Command, Key, Refusal, Replica as _, Table, Timestamp, View, Writes, feature_level, forks, get_message,
    scan_lazily,
};

/// Stands for the incarnation in the note of a row that was copied outside of a merge. No state is before or after it.
pub(super) const UNKNOWN_SOURCE: &[u8] = b"unknown";

/// Notes rows before they are copied from another Region, or by a restore. A later lost write may have revoked them, and
/// its merge would take them for the cluster's own.
///
/// # Errors
/// If the cluster is unavailable.
pub async fn note_copied_rows(host: &dyn Host, mut rows: Vec<Vec<u8>>) -> Result<(), RestoreError> {
    if host.require_level(feature_level::COMPLETE_MERGES).is_err() {
        return Ok(());
    }

    rows.retain(|row| tracked_tables::of_row(row).is_some());
    let note = |row| MergedRow { row, incarnation_id: Some(UNKNOWN_SOURCE.to_vec()), ..MergedRow::default() };
    let rows: Vec<MergedRow> = rows.into_iter().map(note).collect();
    let forks = forks::all(&*host.replica().local());
    for (index, fork) in (0..).zip(forks) {
        if fork.has_originals {
            store(host, &NoteMergedRows { fork: index, rows: rows.clone() }).await?;
        }
    }
    Ok(())
}

/// The rows of a key, its grants and its aliases. Empty if the source is of the cluster's own incarnation.
pub(crate) fn rows_of_lost_key(context: &RestoreContext<'_>, key: &kms::SavedKey) -> Vec<Vec<u8>> {
    let past = context.past.local();
    if is_own_incarnation(context) {
        return Vec::new();
    }

    let rows_of = |table| scan_lazily(&*past, Key::of(table, &context.account).text(key.key_id())).map(|(row, _)| row);
    let aliases = rows_of(Table::KmsKeyAliases).filter_map(|index_row| {
        let (_, mut parts) = tracked_tables::split_account(&index_row);
        let _key_id = parts.text()?;
        Some(Vec::from(Key::of(Table::KmsAliases, &context.account).text(&parts.text()?)))
    });
    rows_of(Table::KmsGrants).chain(aliases).chain([key.row()]).collect()
}

/// The row of a secret or parameter, if lost writes may have created it. After their deletion it would look unchanged.
pub(crate) fn rows_of_lost_value(context: &RestoreContext<'_>, row: Vec<u8>) -> Vec<Vec<u8>> {
    let present = context.host.replica().local();
    let existed_at = |fork| match Original::read(&*present, fork, &row) {
        Some(original) => original.existed(),
        None => present.get(&row).is_some(),
    };
    if is_own_incarnation(context) || (0..forks::all(&*present).len()).all(existed_at) {
        return Vec::new();
    }
    vec![row]
}

fn is_own_incarnation(context: &RestoreContext<'_>) -> bool {
    incarnation(&*context.past.local()).id == incarnation(&*context.host.replica().local()).id
}

pub(super) async fn store(host: &dyn Host, notes: &NoteMergedRows) -> Result<(), RestoreError> {
    for rows in notes.rows.chunks(limits::MERGED_ROWS_AT_ONCE) {
        host.propose(NoteMergedRows { fork: notes.fork, rows: rows.to_vec() }).await?;
    }
    Ok(())
}

impl MergedRow {
    /// False for a note from before feature level 4, which has only a time and the hashes of whole rows.
    pub(super) fn has_fields(&self) -> bool {
        self.incarnation_id.is_some()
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
            // Before feature level 4, a note for the same state adds to the hashes. Any other replaces them.
            let repeated = get_message::<MergedRow>(view, key.as_bytes())
                .filter(|earlier| !note.has_fields() && earlier.position == note.position);
            note.hashes.extend(repeated.unwrap_or_default().hashes);
            note.hashes.sort();
            note.hashes.dedup();
            writes.put_message(key, &note);
        }
        Ok(writes.into())
    }
}
