//! The tables: one column family per generation, and the meta value.

use std::sync::{Arc, RwLock};

use rocksdb::{BoundColumnFamily, DBRawIteratorWithThreadMode, ReadOptions, SnapshotWithThreadMode, WriteBatch};

use super::layout::{family, own_key};
use super::{Db, records};
use crate::{Change, Row, StoreError, TableView, limits};

/// The tables.
pub(super) struct Tables {
    db: Arc<Db>,
    /// Name of the current family. Locked while a view is taken or a commit is written, so that a switch never happens in the
    /// middle of one.
    family: RwLock<String>,
}

impl Tables {
    pub(super) fn open(db: Arc<Db>, generation: u64) -> Tables {
        Tables { db, family: RwLock::new(family::tables(generation)) }
    }

    pub(super) fn commit(&self, changes: &[Change], meta: &[u8]) -> Result<(), StoreError> {
        let name = self.family.read().expect("no code panics while it holds this lock");
        let tables = find(&self.db, &name);

        let mut batch = records::batch_for(changes.iter().map(change_bytes).chain([meta.len()]));
        for change in changes {
            match change {
                Change::Put(key, value) => batch.put_cf(&tables, key, value),
                Change::Delete(key) => batch.delete_cf(&tables, key),
            }
        }
        records::put(&mut batch, own_key::META, meta);
        faults::point("store.commit.begun");
        self.db.write(batch).map_err(StoreError::during("commit to the tables"))
    }

    pub(super) fn view(&self) -> RocksView<'_> {
        let name = self.family.read().expect("no code panics while it holds this lock");
        let snapshot = self.db.snapshot();
        let mut options = ReadOptions::default();
        options.set_snapshot(&snapshot);
        RocksView { db: &self.db, tables: find(&self.db, &name), snapshot, options }
    }

    /// The column family of the current generation.
    pub(super) fn current_family(&self) -> Arc<BoundColumnFamily<'_>> {
        let name = self.family.read().expect("no code panics while it holds this lock");
        find(&self.db, &name)
    }

    /// Reads all rows: their blocks have checksums.
    pub(super) fn check(&self, stop: &dyn Fn() -> bool) -> Result<(), StoreError> {
        let mut from = Vec::new();
        // Takes a new view for each batch: one long-lived view would keep all overwritten rows on disk.
        while !stop() {
            let view = self.view();
            let Some(last) = view.skip(&from, limits::SCRUB_ROWS)? else { break };
            // Appending a zero byte gives the smallest key after `last`.
            from = last;
            from.push(0);
        }
        Ok(())
    }

    /// Makes another generation current, with a synced `batch` that records it. Views of the previous generation stay valid.
    pub(super) fn switch(&self, generation: u64, batch: WriteBatch) -> Result<(), StoreError> {
        let mut name = self.family.write().expect("no code panics while it holds this lock");
        self.db.write_opt(batch, &records::synced()).map_err(StoreError::during("switch the tables"))?;
        *name = family::tables(generation);
        Ok(())
    }
}

fn change_bytes(change: &Change) -> usize {
    match change {
        Change::Put(key, value) => key.len() + value.len(),
        Change::Delete(key) => key.len(),
    }
}

fn find<'a>(db: &'a Db, name: &str) -> Arc<BoundColumnFamily<'a>> {
    db.cf_handle(name).expect("a family is dropped only after another took its place")
}

/// The tables at one moment. Stays valid when its column family is dropped.
pub(super) struct RocksView<'a> {
    db: &'a Db,
    tables: Arc<BoundColumnFamily<'a>>,
    snapshot: SnapshotWithThreadMode<'a, Db>,
    /// For reads of single rows in the snapshot.
    options: ReadOptions,
}

impl RocksView<'_> {
    /// Calls `take` with every row, ascending.
    pub(super) fn each(&self, mut take: impl FnMut(&[u8], &[u8]) -> Result<(), StoreError>) -> Result<(), StoreError> {
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        let mut iterator = self.snapshot.raw_iterator_cf_opt(&self.tables, options);
        iterator.seek_to_first();
        while let Some((key, value)) = iterator.item() {
            take(key, value)?;
            iterator.next();
        }
        check(&iterator)
    }
}

impl RocksView<'_> {
    /// Reads up to `count` rows from `from` on. Returns the last key.
    fn skip(&self, from: &[u8], count: usize) -> Result<Option<Vec<u8>>, StoreError> {
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        let mut iterator = self.snapshot.raw_iterator_cf_opt(&self.tables, options);
        iterator.seek(from);
        let mut last = None;
        for _ in 0..count {
            let Some(key) = iterator.key() else { break };
            last = Some(key.to_vec());
            iterator.next();
        }
        check(&iterator)?;
        Ok(last)
    }
}

impl TableView for RocksView<'_> {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        self.db.get_cf_opt(&self.tables, key, &self.options).map_err(StoreError::during("read the tables"))
    }

    fn get_many(&self, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>, StoreError> {
        let rows = self.db.batched_multi_get_cf_opt(&self.tables, keys.iter().copied(), false, &self.options);
        let rows = rows.into_iter().map(|row| row.map(|row| row.map(|value| value.to_vec())));
        rows.collect::<Result<_, _>>().map_err(StoreError::during("read the tables"))
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Result<Vec<Row>, StoreError> {
        let mut options = ReadOptions::default();
        if let Some(end) = end_of(prefix) {
            options.set_iterate_upper_bound(end);
        }
        let mut iterator = self.snapshot.raw_iterator_cf_opt(&self.tables, options);
        iterator.seek(prefix.max(from));

        let mut rows = Vec::new();
        while rows.len() < limit
            && let Some((key, value)) = iterator.item()
        {
            rows.push((key.to_vec(), value.to_vec()));
            // A step beyond the last row would pass all tombstones and old versions that follow it.
            if rows.len() < limit {
                iterator.next();
            }
        }
        check(&iterator)?;
        Ok(rows)
    }

    fn meta(&self) -> Result<Option<Vec<u8>>, StoreError> {
        records::open(own_key::META, self.snapshot.get(own_key::META).map_err(StoreError::during("read the tables"))?)
    }
}

/// Returns the error that ended an iterator, if any.
fn check(iterator: &DBRawIteratorWithThreadMode<'_, Db>) -> Result<(), StoreError> {
    iterator.status().map_err(StoreError::during("read the tables"))
}

/// The first key after all keys with `prefix`, or `None` if there is none.
fn end_of(prefix: &[u8]) -> Option<Vec<u8>> {
    let last = prefix.iter().rposition(|byte| *byte != 0xff)?;
    let mut end = prefix[..=last].to_vec();
    end[last] += 1;
    Some(end)
}
