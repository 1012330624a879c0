//! The tables: one column family per generation, and the meta value.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, RwLock, RwLockReadGuard};

use crypto::DiskValue;
use rocksdb::{BoundColumnFamily, DBRawIteratorWithThreadMode, ReadOptions, SnapshotWithThreadMode, WriteBatch};

use super::codec::{Codec, Encoder};
use super::generation::Generation;
use super::layout::own_key;
use super::rekey::{Cursors, Mirrored};
use super::snapshots::lock;
use super::{Db, records};
use crate::{Change, Row, StoreError, TableView};

/// The tables.
pub(super) struct Tables {
    db: Arc<Db>,
    /// Locked during a commit, before `current`.
    mirror: Mutex<Option<Mirror>>,
    /// Locked while a view is taken or a commit is written, so that a switch never happens in the middle of one.
    current: RwLock<Generation>,
}

/// The copy that a rekey makes.
struct Mirror {
    copy: Generation,
    /// While a page is copied, the keys that commits have changed.
    changed: Option<BTreeSet<Vec<u8>>>,
}

impl Tables {
    pub(super) fn open(db: Arc<Db>, current: Generation) -> Tables {
        Tables { db, mirror: Mutex::new(None), current: RwLock::new(current) }
    }

    pub(super) fn commit(&self, changes: &[Change], meta: &[u8]) -> Result<(), StoreError> {
        let mut mirror = lock(&self.mirror);
        let current = self.current();
        let mut encoder = current.codec.encoder();
        let mut batch = records::batch_for(changes.iter().map(change_bytes).chain([meta.len()]));
        put_changes(&mut batch, &current.family(&self.db), &mut encoder, changes);
        put_meta(&mut batch, &mut encoder, meta);

        if let Some(Mirror { copy, changed }) = mirror.as_mut() {
            put_changes(&mut batch, &copy.family(&self.db), &mut copy.codec.encoder(), changes);
            if let Some(changed) = changed {
                changed.extend(changes.iter().map(|(Change::Put(key, _) | Change::Delete(key))| key.clone()));
            }
        }
        faults::point("store.commit.begun");
        self.db.write(batch).map_err(StoreError::during("commit to the tables"))
    }

    pub(super) fn view(&self) -> RocksView<'_> {
        let current = self.current();
        let snapshot = self.db.snapshot();
        let mut options = ReadOptions::default();
        options.set_snapshot(&snapshot);
        RocksView { db: &self.db, tables: current.family(&self.db), codec: current.codec.clone(), snapshot, options }
    }

    /// The column family of the current generation.
    pub(super) fn current_family(&self) -> Arc<BoundColumnFamily<'_>> {
        self.current().family(&self.db)
    }

    pub(super) fn codec(&self) -> Codec {
        self.current().codec.clone()
    }

    /// Reads and decrypts all rows. Rows in plaintext have only the checksums of their blocks.
    pub(super) fn check(&self, stop: &dyn Fn() -> bool) -> Result<(), StoreError> {
        let mut from = Vec::new();
        while !stop() {
            let cursor = self.current().cursor(&self.db, &from);
            let Some(next) = cursor.read()?.next else { break };
            from = next;
        }
        Ok(())
    }

    /// Makes another generation current, with a synced `batch` that records it. Views of the previous generation stay valid.
    pub(super) fn switch(
        &self,
        next: Generation,
        meta: Option<&[u8]>,
        mut batch: WriteBatch,
    ) -> Result<(), StoreError> {
        if let Some(meta) = meta {
            put_meta(&mut batch, &mut next.codec.encoder(), meta);
        }
        let mut current = self.current.write().expect("no code panics while it holds this lock");
        self.db.write_opt(batch, &records::synced()).map_err(StoreError::during("switch the tables"))?;
        *current = next;
        Ok(())
    }

    /// Switches to the copy of a rekey.
    pub(super) fn switch_to_copy(&self, batch: WriteBatch) -> Result<(), StoreError> {
        let mut mirror = lock(&self.mirror);
        let copy = mirror.as_ref().expect(IS_MIRRORED).copy.clone();
        let meta = self.view().meta()?;
        self.switch(copy, meta.as_deref(), batch)?;
        *mirror = None;
        Ok(())
    }

    fn current(&self) -> RwLockReadGuard<'_, Generation> {
        self.current.read().expect("no code panics while it holds this lock")
    }
}

const IS_MIRRORED: &str = "a rekey mirrors the tables first";

impl Mirrored for Tables {
    fn mirror_to(&self, copy: Option<Generation>) {
        *lock(&self.mirror) = copy.map(|copy| Mirror { copy, changed: None });
    }

    fn cursors(&self, from: &[u8]) -> Cursors<'_> {
        let mirror = lock(&self.mirror);
        let copy = mirror.as_ref().map(|mirror| mirror.copy.cursor(&self.db, from));
        Cursors { original: self.current().cursor(&self.db, from), copy }
    }

    fn begin_page(&self) {
        lock(&self.mirror).as_mut().expect(IS_MIRRORED).changed = Some(BTreeSet::new());
    }

    fn end_page(&self, stored: &[Row]) -> Result<(), StoreError> {
        let mut mirror = lock(&self.mirror);
        let Mirror { copy, changed } = mirror.as_mut().expect(IS_MIRRORED);
        let changed = changed.take().expect("the page has begun");

        let family = copy.family(&self.db);
        let mut batch = WriteBatch::default();
        for (key, value) in stored.iter().filter(|(key, _)| !changed.contains(key)) {
            batch.put_cf(&family, key, value);
        }
        self.db.write_without_wal(batch).map_err(StoreError::during("copy the tables"))
    }
}

fn put_changes(
    batch: &mut WriteBatch,
    family: &Arc<BoundColumnFamily<'_>>,
    encoder: &mut Encoder<'_>,
    changes: &[Change],
) {
    for change in changes {
        match change {
            Change::Put(key, value) => batch.put_cf(family, key, encoder.encode(DiskValue::Row, key, value)),
            Change::Delete(key) => batch.delete_cf(family, key),
        }
    }
}

fn put_meta(batch: &mut WriteBatch, encoder: &mut Encoder<'_>, meta: &[u8]) {
    batch.put(own_key::META, encoder.encode(DiskValue::Meta, own_key::META.as_bytes(), meta));
}

fn change_bytes(change: &Change) -> usize {
    match change {
        Change::Put(key, value) => key.len() + value.len(),
        Change::Delete(key) => key.len(),
    }
}

/// The tables at one moment. Stays valid when its column family is dropped.
pub(super) struct RocksView<'a> {
    db: &'a Db,
    tables: Arc<BoundColumnFamily<'a>>,
    codec: Codec,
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
        while let Some((key, stored)) = iterator.item() {
            take(key, &self.decode(key, stored.to_vec())?)?;
            iterator.next();
        }
        check(&iterator)
    }

    fn decode(&self, key: &[u8], stored: Vec<u8>) -> Result<Vec<u8>, StoreError> {
        self.codec.decode(DiskValue::Row, key, stored)
    }
}

impl TableView for RocksView<'_> {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        let row = self.db.get_pinned_cf_opt(&self.tables, key, &self.options);
        let stored = row.map_err(StoreError::during("read the tables"))?;
        stored.map(|stored| self.decode(key, stored.to_vec())).transpose()
    }

    fn get_many(&self, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>, StoreError> {
        let rows = self.db.batched_multi_get_cf_opt(&self.tables, keys.iter().copied(), false, &self.options);
        let mut values = Vec::with_capacity(keys.len());
        for (key, row) in keys.iter().zip(rows) {
            let stored = row.map_err(StoreError::during("read the tables"))?;
            values.push(stored.map(|stored| self.decode(key, stored.to_vec())).transpose()?);
        }
        Ok(values)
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
            && let Some((key, stored)) = iterator.item()
        {
            rows.push((key.to_vec(), self.decode(key, stored.to_vec())?));
            // A step beyond the last row would pass all tombstones and old versions that follow it.
            if rows.len() < limit {
                iterator.next();
            }
        }
        check(&iterator)?;
        Ok(rows)
    }

    fn meta(&self) -> Result<Option<Vec<u8>>, StoreError> {
        let stored = self.snapshot.get(own_key::META).map_err(StoreError::during("read the tables"))?;
        stored.map(|stored| self.codec.decode(DiskValue::Meta, own_key::META.as_bytes(), stored)).transpose()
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
