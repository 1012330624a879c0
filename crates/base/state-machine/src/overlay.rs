//! A view with pending writes on top. Apply uses it while earlier entries of the same batch are not committed yet.

use crate::{Key, RequestId, Row, View, Write, Writes, deduplication};
use foldhash::fast::RandomState;
use std::collections::{BTreeSet, HashMap};
use std::ops::{Deref, RangeInclusive};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

/// A scan or a batched lookup has a high fixed cost, so a few rows are read one by one.
const READAHEAD_ROWS_MIN: usize = 8;
/// Bounds the memory of rows that no entry may need.
const READAHEAD_ROWS_MAX: usize = 64;
/// Rows that an entry typically adds to those that the batch knows.
const ROWS_PER_ENTRY: usize = 7;

/// The view `base` as if the pending writes were committed.
///
/// Rows of the base are read once, even if every entry of a batch reads them.
pub struct Overlay<'a> {
    base: Base<'a>,
    /// The pending rows, and the rows of the base that were read.
    rows: Mutex<KnownRows>,
    /// The keys of the pending rows, from the first scan on. Most batches have no scan.
    pending_keys: OnceLock<BTreeSet<Vec<u8>>>,
    /// The calls of [`Self::push`] that are still expected.
    entries_left: usize,
    /// Ranges of keys in which `rows` has every row of the base.
    read_ahead: Mutex<Vec<RangeInclusive<Vec<u8>>>>,
}

enum Base<'a> {
    Borrowed(&'a dyn View),
    Shared(Arc<dyn View>),
}

impl<'a> Deref for Base<'a> {
    type Target = dyn View + 'a;

    fn deref(&self) -> &Self::Target {
        match self {
            Self::Borrowed(view) => *view,
            Self::Shared(view) => &**view,
        }
    }
}

/// Their order differs between nodes, so no result may depend on it.
type KnownRows = HashMap<Vec<u8>, KnownRow, RandomState>;

struct KnownRow {
    /// `None` if the row does not exist.
    value: Option<Vec<u8>>,
    is_pending: bool,
}

impl<'a> Overlay<'a> {
    /// `base` with nothing pending.
    pub fn new(base: &'a dyn View) -> Self {
        Self::for_batch(base, 0)
    }

    /// As [`Self::new`], for a batch of `entries` log entries. The number affects only the speed.
    pub fn for_batch(base: &'a dyn View, entries: usize) -> Self {
        Self::with_base(Base::Borrowed(base), entries)
    }

    /// As [`Self::new`], for an overlay that outlives its creator.
    pub(crate) fn shared(base: Arc<dyn View>) -> Self {
        Self::with_base(Base::Shared(base), 0)
    }

    fn with_base(base: Base<'a>, entries: usize) -> Self {
        let rows = Mutex::new(KnownRows::with_capacity_and_hasher(entries * ROWS_PER_ENTRY, RandomState::default()));
        Self { base, rows, pending_keys: OnceLock::new(), entries_left: entries, read_ahead: Mutex::default() }
    }

    /// Looks up the earlier outcomes of these proposals in one call of the base. It affects only the speed.
    pub fn prefetch_outcomes(&mut self, ids: impl Iterator<Item = RequestId>) {
        if self.entries_left < READAHEAD_ROWS_MIN {
            return;
        }

        let keys: Vec<Key> = ids.map(deduplication::by_id).collect();
        let values = self.base.get_many(&keys);
        let mut rows = self.lock();
        for (key, value) in keys.into_iter().zip(values) {
            rows.entry(key.into()).or_insert(KnownRow { value, is_pending: false });
        }
    }

    /// Adds `writes` on top.
    pub fn push(&mut self, writes: Writes) {
        self.entries_left = self.entries_left.saturating_sub(1);
        let rows = self.rows.get_mut().unwrap_or_else(PoisonError::into_inner);
        for write in writes.into_list() {
            let (key, value) = match write {
                Write::Put { key, value } => (key, Some(value)),
                Write::Delete { key } => (key, None),
            };
            if let Some(keys) = self.pending_keys.get_mut() {
                keys.insert(key.clone());
            }
            rows.insert(key, KnownRow { value, is_pending: true });
        }
    }

    /// The pending writes: the last one of each row, in the order of their keys.
    pub fn into_writes(self) -> impl Iterator<Item = Write> {
        let rows = self.rows.into_inner().unwrap_or_else(PoisonError::into_inner);
        let mut pending = Vec::with_capacity(rows.len());
        pending.extend(rows.into_iter().filter(|(_, row)| row.is_pending));
        pending.sort_unstable_by(|(one, _), (other, _)| one.cmp(other));
        pending.into_iter().map(|(key, row)| match row.value {
            Some(value) => Write::Put { key, value },
            None => Write::Delete { key },
        })
    }

    /// Returns true if `key` is in a range that was read ahead. Reads one from `key` on if enough entries follow.
    fn try_read_ahead(&self, key: &[u8]) -> bool {
        let mut ranges = self.read_ahead.lock().unwrap_or_else(PoisonError::into_inner);
        if ranges.iter().rev().any(|range| range.start().as_slice() <= key && key <= range.end().as_slice()) {
            return true;
        }

        if self.entries_left < READAHEAD_ROWS_MIN {
            return false;
        }

        // Only the last byte varies, so a scan of numbered rows passes at most 255 tombstones.
        let Some((_, prefix)) = key.split_last() else { return false };

        let limit = self.entries_left.min(READAHEAD_ROWS_MAX);
        let scanned = self.base.scan(prefix, key, limit);
        // A full scan covers the keys up to its last row. A shorter one covers the rest of the prefix.
        let last = scanned.get(limit - 1).map_or_else(|| [prefix, &[u8::MAX]].concat(), |(last, _)| last.clone());
        ranges.push(key.to_vec()..=last);

        let mut rows = self.lock();
        for (key, value) in scanned {
            rows.entry(key).or_insert(KnownRow { value: Some(value), is_pending: false });
        }
        true
    }

    fn lock(&self) -> MutexGuard<'_, KnownRows> {
        self.rows.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl View for Overlay<'_> {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        let mut copy = None;
        self.with_value(key, &mut |value| copy = Some(value.to_vec()));
        copy
    }

    fn with_value(&self, key: &[u8], read: &mut dyn FnMut(&[u8])) {
        let mut rows = self.lock();
        let row = match rows.get(key) {
            Some(row) => row,
            None => rows.entry(key.to_vec()).or_insert(KnownRow { value: self.base.get(key), is_pending: false }),
        };
        if let Some(value) = &row.value {
            read(value);
        }
    }

    fn value_len(&self, key: &[u8]) -> Option<usize> {
        match self.lock().get(key) {
            Some(row) => row.value.as_ref().map(Vec::len),
            None => self.base.value_len(key),
        }
    }

    fn get_sequential(&self, key: &[u8]) -> Option<Vec<u8>> {
        if self.try_read_ahead(key) { self.lock().get(key)?.value.clone() } else { self.get(key) }
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        let mut start = if from > prefix { from } else { prefix }.to_vec();
        let known = self.lock();
        let sort_keys = || known.iter().filter(|(_, row)| row.is_pending).map(|(key, _)| key.clone()).collect();
        let keys = self.pending_keys.get_or_init(sort_keys).range(start.clone()..);
        let mut pending = keys.take_while(|key| key.starts_with(prefix)).map(|key| (key, &known[key])).peekable();

        // Merge the sorted pending rows into pages of the base. For the same key, the pending row wins.
        let mut rows = Vec::new();
        let mut page_rows = limit;
        while rows.len() < limit {
            let base = self.base.scan(prefix, &start, page_rows);
            let is_last = base.len() < page_rows;
            if let Some((last, _)) = base.last() {
                start = [last.as_slice(), &[0]].concat();
            }

            for (key, value) in base {
                while rows.len() < limit
                    && let Some((key, row)) = pending.next_if(|(pending, _)| **pending < key)
                {
                    rows.extend(row.value.clone().map(|value| (key.clone(), value)));
                }
                let value = match pending.next_if(|(pending, _)| **pending == key) {
                    Some((_, row)) => row.value.clone(),
                    None => Some(value),
                };
                rows.extend(value.map(|value| (key, value)));
            }

            if is_last {
                let rest = pending.filter_map(|(key, row)| Some((key.clone(), row.value.clone()?)));
                rows.extend(rest.take(limit.saturating_sub(rows.len())));
                break;
            }

            // Pending deletions hid some rows, and may hide many more.
            page_rows = page_rows.saturating_mul(2);
        }
        rows.truncate(limit);
        rows
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Tables;
    use proptest::prelude::*;
    use std::sync::atomic::{AtomicUsize, Ordering};

    /// Counts its calls, and the rows that scans read.
    #[derive(Default)]
    struct CountingView {
        tables: Tables,
        calls: AtomicUsize,
        rows: AtomicUsize,
    }

    impl View for CountingView {
        fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
            self.calls.fetch_add(1, Ordering::Relaxed);
            self.tables.get(key)
        }

        fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
            let rows = self.tables.scan(prefix, from, limit);
            self.calls.fetch_add(1, Ordering::Relaxed);
            self.rows.fetch_add(rows.len(), Ordering::Relaxed);
            rows
        }
    }

    /// The event log does so for each event, behind all events of its batch.
    #[test]
    fn a_scan_of_one_row_does_not_read_as_many_as_are_pending() {
        let mut base = CountingView::default();
        let mut old = Writes::new();
        let mut new = Writes::new();
        for key in 0..=255 {
            old.put(vec![b'p', key], vec![]);
            new.put(vec![b'p', 255, key], vec![]);
        }
        base.tables.commit(&old);
        let mut overlay = Overlay::new(&base);
        overlay.push(new);
        assert_eq!(overlay.scan(b"p", b"p", 1), [(vec![b'p', 0], vec![])]);
        assert_eq!(base.rows.load(Ordering::Relaxed), 1);
    }

    #[test]
    fn only_a_large_batch_reads_ahead() {
        for (entries, calls, scanned) in [(7, 14, 0), (50, 2, 50), (100, 3, 100)] {
            let mut base = CountingView::default();
            base.tables.commit(&(0..=255).map(|n| Write::Put { key: vec![b'p', n], value: vec![n] }).collect());
            let mut overlay = Overlay::for_batch(&base, entries.into());
            for n in 0..entries {
                assert_eq!(overlay.get_sequential(&[b'p', n]), Some(vec![n]));
                assert_eq!(overlay.get_sequential(&[b'q', n]), None);
                overlay.push(Writes::new());
            }
            assert_eq!([&base.calls, &base.rows].map(|count| count.load(Ordering::Relaxed)), [calls, scanned]);
        }
    }

    #[test]
    fn prefetched_outcomes_are_not_read_again_and_hide_no_pending_one() {
        let ids = [0, 1, 2, 3].map(|n| RequestId([n; 16]));
        let put = |n: u8| {
            Writes::from_iter([Write::Put { key: deduplication::by_id(ids[usize::from(n)]).into(), value: vec![n] }])
        };
        let mut base = CountingView::default();
        base.tables.commit(&put(1));
        let mut overlay = Overlay::for_batch(&base, 50);
        overlay.push(put(2));
        overlay.prefetch_outcomes(ids.into_iter());
        overlay.push(put(3));
        base.calls.store(0, Ordering::Relaxed);
        let values = ids.map(|id| overlay.get(deduplication::by_id(id).as_bytes()));
        assert_eq!(values, [None, Some(vec![1]), Some(vec![2]), Some(vec![3])]);
        assert_eq!(base.calls.load(Ordering::Relaxed), 0);
    }

    fn any_key() -> impl Strategy<Value = Vec<u8>> {
        prop::collection::vec(prop::sample::select(vec![0, 1, 2, 255]), 0..4)
    }

    proptest! {
        /// Nodes form different batches of the same entries.
        #[test]
        fn readahead_changes_no_result(
            base in prop::collection::vec(any_key(), 0..120),
            steps in prop::collection::vec((any_key(), any::<bool>(), prop::collection::vec(any_key(), 0..8)), 0..16),
            entries in 0usize..20,
        ) {
            let mut committed = Tables::default();
            committed.commit(&base.into_iter().map(|key| Write::Put { key, value: vec![0] }).collect());
            let under = committed.clone();
            let mut overlay = Overlay::for_batch(&under, entries);
            for (key, is_put, reads) in steps {
                let writes = Writes::from_iter([if is_put { Write::Put { key, value: vec![1] } } else { Write::Delete { key } }]);
                committed.commit(&writes);
                overlay.push(writes);
                for key in reads { prop_assert_eq!(overlay.get_sequential(&key), committed.get(&key)); }
            }
            let mut merged = under.clone();
            merged.commit(&overlay.into_writes().collect());
            prop_assert_eq!(merged, committed);
        }

        /// An overlay reads like the tables after a commit of its writes.
        #[test]
        fn overlay_equals_committed(
            base in prop::collection::vec((0u8..12, 0u8..4), 0..12),
            entries in prop::collection::vec(prop::collection::vec((0u8..12, prop::option::of(0u8..4)), 0..12), 1..4),
            from in 0u8..12, limit in 0usize..14,
        ) {
            let key = |k: u8| vec![b'p', k];
            let mut committed = Tables::default();
            let mut writes = Writes::new();
            for (k, v) in base { writes.put(key(k), vec![v]); }
            committed.commit(&writes);
            let under = committed.clone();
            let mut overlay = Overlay::new(&under);
            for entry in entries {
                let mut writes = Writes::new();
                for (k, v) in entry {
                    match v { Some(v) => writes.put(key(k), vec![v]), None => writes.delete(key(k)) }
                }
                committed.commit(&writes);
                overlay.push(writes);
                prop_assert_eq!(overlay.scan(b"p", &key(from), limit), committed.scan(b"p", &key(from), limit));
                for k in (0..12).chain(0..12) { prop_assert_eq!(overlay.get(&key(k)), committed.get(&key(k))); }
            }
            let mut merged = under.clone();
            let pending = overlay.into_writes().collect::<Writes>();
            prop_assert!(pending.as_slice().is_sorted_by_key(Write::key));
            merged.commit(&pending);
            prop_assert_eq!(merged, committed);
        }
    }
}
