//! The revisions of this node's tables: a number for each kind of [`SharedRows`], which rises when such rows change. That of
//! [`SharedRows::Authorization`] is the auth revision: see [`View::auth_revision`](state_machine::View::auth_revision).
//!
//! No lock covers a commit and a number together. So the number is raised before and after each commit that changes such rows.
//! A view gets a revision only if the number was even and unchanged while the view was taken. A view taken during such a commit has
//! none, and its reader reads the tables.
//!
//! Nearly every call reads rows that other calls have just read, and many of them do not exist. So views of the newest revision share
//! the rows that they read.

use bytes::Bytes;
use foldhash::fast::RandomState;
use state_machine::SharedRows;
use std::array;
use std::collections::{BTreeSet, HashMap};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, PoisonError, RwLock};

const KINDS: usize = SharedRows::ALL.len();

/// Maximum number of shared rows of a kind. Above it, all are dropped and read again.
const SHARED_ROWS_MAX: usize = 10_000;

/// The same for their size in bytes. The row of a key with a long policy has 64 KB.
const SHARED_BYTES_MAX: usize = 4 << 20;

/// The revisions of the tables, and the rows that were read under them.
#[derive(Debug, Clone, Default)]
pub(crate) struct Revisions(Arc<[Shared; KINDS]>);

#[derive(Debug, Default)]
struct Shared {
    /// Odd while a commit that changes such rows is under way.
    number: AtomicU64,
    rows: RwLock<Rows>,
}

/// Rows of one revision by key; `None` for a row that does not exist.
#[derive(Debug, Default)]
struct Rows {
    number: u64,
    by_key: HashMap<Vec<u8>, Option<Bytes>, RandomState>,
    bytes: usize,
}

/// The revisions of a view. A kind of rows has none if a commit was changing them.
pub(crate) struct ViewRevisions {
    shared: Revisions,
    numbers: [Option<u64>; KINDS],
}

/// A commit that changes shared rows; it ends when dropped.
pub(crate) struct Change {
    revisions: Revisions,
    changed: BTreeSet<SharedRows>,
}

impl Revisions {
    /// Begins a commit that changes these kinds of rows. There is one writer, so commits do not overlap.
    pub(crate) fn begin_change(&self, changed: BTreeSet<SharedRows>) -> Change {
        for rows in &changed {
            let before = self.number(*rows).fetch_add(1, Ordering::SeqCst);
            assert!(before.is_multiple_of(2), "commits do not overlap");
        }
        Change { revisions: self.clone(), changed }
    }

    /// Returns the result of `take`, and its revisions.
    pub(crate) fn of<V>(&self, take: impl FnOnce() -> V) -> (V, ViewRevisions) {
        let numbers = || SharedRows::ALL.map(|rows| self.number(rows).load(Ordering::SeqCst));
        let before = numbers();
        let view = take();
        let after = numbers();
        let same = |kind: usize| Some(before[kind]).filter(|number| *number == after[kind] && number.is_multiple_of(2));
        (view, ViewRevisions { shared: self.clone(), numbers: array::from_fn(same) })
    }

    fn number(&self, rows: SharedRows) -> &AtomicU64 {
        &self.0[rows as usize].number
    }
}

impl ViewRevisions {
    /// Reads a kind of rows from the tables alone.
    pub(crate) fn without(mut self, rows: SharedRows) -> Self {
        self.numbers[rows as usize] = None;
        self
    }

    /// The auth revision.
    pub(crate) fn authorization(&self) -> Option<u64> {
        let number = self.numbers[SharedRows::Authorization as usize]?;
        Some(if faults::planted(faults::Bug::StaleAuthRevision) { 0 } else { number })
    }

    /// Returns the row at `key`. `read` reads it from the view, unless another view of the same revision has read it.
    pub(crate) fn row(&self, key: &[u8], read: impl FnOnce() -> Option<Vec<u8>>) -> Option<Bytes> {
        let read = || read().map(Bytes::from);
        let kind = SharedRows::of(key).map(|rows| rows as usize);
        let Some((kind, number)) = kind.and_then(|kind| Some((kind, self.numbers[kind]?))) else { return read() };
        let shared = &self.shared.0[kind].rows;
        {
            let rows = shared.read().unwrap_or_else(PoisonError::into_inner);
            if let Some(row) = rows.by_key.get(key).filter(|_| rows.number == number) {
                return row.clone();
            }
        }
        let row = read();
        let mut rows = shared.write().unwrap_or_else(PoisonError::into_inner);
        let is_full = rows.by_key.len() >= SHARED_ROWS_MAX || rows.bytes >= SHARED_BYTES_MAX;
        let empty = Rows { number: number.max(rows.number), ..Rows::default() };
        let _former = (rows.number < number || is_full).then(|| std::mem::replace(&mut *rows, empty));
        // Other views may be of a newer revision by now.
        if rows.number == number {
            rows.bytes += key.len() + row.as_ref().map_or(0, Bytes::len);
            rows.by_key.insert(key.to_vec(), row.clone());
        }
        drop(rows); // before the former rows are wiped, which can take a millisecond
        row
    }
}

impl Drop for Change {
    fn drop(&mut self) {
        for rows in &self.changed {
            self.revisions.number(*rows).fetch_add(1, Ordering::SeqCst);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::{Key, Table};

    #[test]
    fn a_view_taken_during_a_change_has_no_revision() {
        let revisions = Revisions::default();
        let begin = || revisions.begin_change([SharedRows::Authorization].into());
        let (_, first) = revisions.of(|| ());
        let (change, begun_meanwhile) = revisions.of(begin);
        let (_, during) = revisions.of(|| ());
        let (_, ended_meanwhile) = revisions.of(|| drop(change));
        let (_, whole_meanwhile) = revisions.of(|| drop(begin()));
        let (_, last) = revisions.of(|| ());
        for view in [begun_meanwhile, during, ended_meanwhile, whole_meanwhile] {
            assert_eq!((view.authorization(), view.numbers[SharedRows::Keys as usize]), (None, Some(0)));
        }
        assert!(last.authorization() > first.authorization());
    }

    #[test]
    fn a_row_is_read_once_per_revision() {
        let revisions = Revisions::default();
        let view = || revisions.of(|| ()).1;
        let key = Key::cluster(Table::Settings).text("a");
        let read = |view: &ViewRevisions, value: Option<u8>| {
            let mut reads = 0;
            let row = view.row(key.as_bytes(), || {
                reads += 1;
                value.map(|value| vec![value])
            });
            (row.map(Vec::from), reads)
        };
        let old = view();
        assert_eq!(read(&old, None), (None, 1));
        assert_eq!(read(&old, Some(9)), (None, 0), "also a row that does not exist");
        drop(revisions.begin_change([SharedRows::Keys].into()));
        assert_eq!(read(&view(), Some(9)), (None, 0), "other rows have changed");
        drop(revisions.begin_change([SharedRows::Authorization].into()));
        let new = view();
        assert_eq!(read(&new, Some(1)), (Some(vec![1]), 1));
        // A view that was taken before the change finds nothing of the newer revision, and leaves nothing behind.
        assert_eq!(read(&old, None), (None, 1));
        assert_eq!(read(&new, Some(9)), (Some(vec![1]), 0));
    }

    #[test]
    fn the_size_of_shared_rows_is_limited() {
        let revisions = Revisions::default();
        let (_, view) = revisions.of(|| ());
        for number in 0..3 {
            let key = Key::cluster(Table::KmsKeys).number(number);
            view.row(key.as_bytes(), || Some(vec![0; SHARED_BYTES_MAX / 2]));
        }
        let rows = revisions.0[SharedRows::Keys as usize].rows.read().expect("no test panicked");
        assert_eq!(rows.by_key.len(), 1);
    }
}
