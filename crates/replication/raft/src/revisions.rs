//! A cache of frequently read rows, shared by all read views of this node and versioned like a seqlock.
//!
//! Each kind of [`SharedRows`] has a revision: a number that rises when such rows change. That of
//! [`SharedRows::Authorization`] is [`View::auth_revision`](state_machine::View::auth_revision).
//!
//! No lock covers a commit and a number together. So the number is raised before and after each commit that changes such rows.
//! A view gets a revision only if the number was even and unchanged while the view was taken. A view taken during such a commit has
//! none, and its reader reads the tables.
//!
//! Nearly every call reads rows that other calls have just read, and many of them do not exist. So views of the newest revision share
//! the rows that they read. A commit updates these rows for the next revision: they are a write-through cache.
//!
//! `docs/decisions/0042-access-keys-are-remembered-per-auth-revision.md` has the reasons.

use bytes::Bytes;
use foldhash::fast::RandomState;
use state_machine::SharedRows;
use std::array;
use std::collections::{BTreeSet, HashMap};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, PoisonError, RwLock};

const KINDS: usize = SharedRows::ALL.len();

/// Maximum number of shared rows of a kind. Above it, all are dropped and read again. A thousand accounts with three
/// keys each need more than 10,000.
const SHARED_ROWS_MAX: usize = 20_000;

/// The same for their size in bytes. The row of a key with a long policy has 64 KB.
const SHARED_BYTES_MAX: usize = 8 << 20;

/// The revisions of the tables, and the rows that were read under them.
#[derive(Debug, Clone, Default)]
pub(crate) struct Revisions(Arc<[VersionedCache; KINDS]>);

#[derive(Debug, Default)]
struct VersionedCache {
    /// Odd while a commit that changes such rows is under way.
    number: AtomicU64,
    rows: RwLock<CachedRows>,
}

/// Rows of one revision by key; `None` for a row that does not exist.
#[derive(Debug, Default)]
struct CachedRows {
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
    /// True if the tables have what was written to the shared rows.
    is_committed: bool,
}

impl Revisions {
    /// Commits `changes` with `commit`, and updates the shared rows.
    pub(crate) fn commit<E>(
        &self,
        changes: Vec<store::Change>,
        commit: impl FnOnce(Vec<store::Change>) -> Result<(), E>,
    ) -> Result<(), E> {
        let rows = changes.iter().map(|change| match change {
            store::Change::Put(key, value) => (key, Some(value.as_slice())),
            store::Change::Delete(key) => (key, None),
        });
        let shared: Vec<_> = rows.filter_map(|(key, value)| Some((SharedRows::of(key)?, key, value))).collect();
        let of_kind = |kind: SharedRows| shared.iter().filter(move |(of, ..)| *of == kind);

        let changed_kinds = SharedRows::ALL.into_iter().filter(|kind| of_kind(*kind).next().is_some()).collect();
        let mut change = self.begin_change(changed_kinds);
        for &kind in &change.changed {
            let during = self.number(kind).load(Ordering::SeqCst);
            let mut rows = self.0[kind as usize].rows.write().unwrap_or_else(PoisonError::into_inner);
            // `during` is odd. The cache can be carried over only if it is of the revision just before this commit.
            if rows.number == during - 1 {
                // No view has this revision before the commit has ended.
                rows.number = during + 1;
                of_kind(kind).for_each(|(_, key, value)| rows.update(key, *value));
            }
        }

        commit(changes)?;
        change.is_committed = true;
        Ok(())
    }

    /// Begins the installation of a snapshot. No shared row outlives it.
    pub(crate) fn begin_install(&self) -> Change {
        self.begin_change(SharedRows::ALL.into())
    }

    /// Begins a commit that changes these kinds of rows. There is one writer, so commits do not overlap.
    fn begin_change(&self, changed: BTreeSet<SharedRows>) -> Change {
        for rows in &changed {
            let before = self.number(*rows).fetch_add(1, Ordering::SeqCst);
            assert!(before.is_multiple_of(2), "commits do not overlap");
        }
        Change { revisions: self.clone(), changed, is_committed: false }
    }

    /// Returns the result of `take`, and its revisions.
    pub(crate) fn of<V>(&self, take: impl FnOnce() -> V) -> (V, ViewRevisions) {
        let before = self.numbers();
        let view = take();
        let after = self.numbers();

        let numbers = array::from_fn(|kind| {
            let is_stable = before[kind] == after[kind] && before[kind].is_multiple_of(2);
            is_stable.then_some(before[kind])
        });
        (view, ViewRevisions { shared: self.clone(), numbers })
    }

    fn numbers(&self) -> [u64; KINDS] {
        SharedRows::ALL.map(|rows| self.number(rows).load(Ordering::SeqCst))
    }

    fn number(&self, rows: SharedRows) -> &AtomicU64 {
        &self.0[rows as usize].number
    }
}

impl CachedRows {
    /// Replaces a row that a view has read, or drops it if there is no room.
    fn update(&mut self, key: &[u8], value: Option<&[u8]>) {
        let Some(row) = self.by_key.get_mut(key) else { return };
        self.bytes -= row.as_ref().map_or(0, Bytes::len);
        if self.bytes < SHARED_BYTES_MAX {
            self.bytes += value.map_or(0, <[u8]>::len);
            *row = value.map(Bytes::copy_from_slice);
        } else {
            self.bytes -= key.len();
            self.by_key.remove(key);
        }
    }
}

impl ViewRevisions {
    /// The auth revision.
    pub(crate) fn authorization(&self) -> Option<u64> {
        let number = self.numbers[SharedRows::Authorization as usize]?;
        Some(if faults::planted(faults::Bug::StaleAuthRevision) { 0 } else { number })
    }

    /// Returns the row at `key`. `read` reads it from the view, unless another view of the same revision has read it.
    pub(crate) fn row(&self, key: &[u8], read: impl FnOnce() -> Option<Vec<u8>>) -> Option<Bytes> {
        let read = || read().map(Bytes::from);
        let Some(kind) = SharedRows::of(key) else { return read() };
        let Some(number) = self.numbers[kind as usize] else { return read() };

        let shared = &self.shared.0[kind as usize].rows;
        {
            let rows = shared.read().unwrap_or_else(PoisonError::into_inner);
            if let Some(row) = rows.by_key.get(key).filter(|_| rows.number == number) {
                return row.clone();
            }
        }

        let row = read();
        let mut rows = shared.write().unwrap_or_else(PoisonError::into_inner);
        // Start an empty cache if the present one is full, or of an older revision.
        let is_full = rows.by_key.len() >= SHARED_ROWS_MAX || rows.bytes >= SHARED_BYTES_MAX;
        let empty = CachedRows { number: number.max(rows.number), ..CachedRows::default() };
        let _previous = (rows.number < number || is_full).then(|| std::mem::replace(&mut *rows, empty));

        // Other views may be of a newer revision by now.
        if rows.number == number {
            rows.bytes += key.len() + row.as_ref().map_or(0, Bytes::len);
            rows.by_key.insert(key.to_vec(), row.clone());
        }
        drop(rows); // before the previous rows are wiped, which can take a millisecond
        row
    }
}

impl Drop for Change {
    fn drop(&mut self) {
        // Both steps make the number even again. After a failed commit, the cache has rows of the next revision that
        // the tables lack, so that revision is skipped.
        let step = if self.is_committed { 1 } else { 3 };
        for rows in &self.changed {
            self.revisions.number(*rows).fetch_add(step, Ordering::SeqCst);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::collection::vec;
    use proptest::prelude::{any, proptest};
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

    fn key(number: u8) -> Vec<u8> {
        Key::cluster(if number < 4 { Table::SsmParameters } else { Table::KmsKeys }).number(number.into()).into()
    }

    #[test]
    fn rows_outlive_a_commit_while_there_is_room() {
        let revisions = Revisions::default();
        let large = vec![0; SHARED_BYTES_MAX / 2];
        let sizes =
            |stored| [0, 1, 2, 3].map(|n| revisions.of(|| ()).1.row(&key(n), || Some(vec![0; stored])).unwrap().len());
        assert_eq!(sizes(1), [1; 4]);
        let changes = [1, 2, 3].map(|n| store::Change::Put(key(n), large.clone()));
        revisions.commit(changes.into(), |_| Ok::<_, ()>(())).unwrap();
        assert_eq!(sizes(2), [1, large.len(), large.len(), 2]);
    }

    #[test]
    fn a_read_that_a_commit_overtakes_leaves_no_stale_row() {
        for other_bytes in [0, SHARED_BYTES_MAX] {
            let revisions = Revisions::default();
            let view = || revisions.of(|| ()).1;
            view().row(&key(1), || Some(vec![0; other_bytes]));
            view().row(&key(0), || {
                revisions.commit(vec![store::Change::Delete(key(0))], |_| Ok::<_, ()>(())).unwrap();
                Some(vec![1])
            });
            assert_eq!(view().row(&key(0), || None), None, "beside {other_bytes} bytes");
        }
    }

    proptest! {
        /// Views of any age read during and after commits, failed commits and installations.
        #[test]
        fn a_view_reads_the_tables_of_its_own_moment(
            steps in vec((vec((0..6_u8, any::<Option<u8>>()), 0..4), 0..5, vec((0..5_usize, 0..6_u8), 0..8)), 0..30),
        ) {
            let revisions = Revisions::default();
            let mut tables = [None; 6];
            let mut views = Vec::new();
            for (rows, kind, reads) in steps {
                let mut check = |tables: [Option<u8>; 6]| {
                    views.insert(0, revisions.of(|| tables));
                    for &(age, n) in &reads {
                        let (tables, view) = &views[age % views.len()];
                        let stored = || tables[usize::from(n)].map(|value| vec![value]);
                        assert_eq!(view.row(&key(n), stored).map(Vec::from), stored());
                    }
                };
                let is_install = kind == 0;
                let fails = kind == 1;
                let mut write = || {
                    check(tables);
                    rows.iter().filter(|_| !fails).for_each(|&(n, value)| tables[usize::from(n)] = value);
                    check(tables);
                    if fails { Err(()) } else { Ok(()) }
                };
                let change = |&(n, value): &(u8, Option<u8>)| match value {
                    Some(value) => store::Change::Put(key(n), vec![value]),
                    None => store::Change::Delete(key(n)),
                };
                let result = if is_install {
                    let _change = revisions.begin_install();
                    write()
                } else {
                    revisions.commit(rows.iter().map(change).collect(), |_| write())
                };
                assert_eq!(result.is_err(), fails);
                check(tables);
            }
        }
    }
}
