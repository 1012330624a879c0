//! A generation of the log or the tables: one column family, whose values are all under one key.

use std::sync::Arc;

use crypto::DiskValue;
use rocksdb::{BoundColumnFamily, DBRawIteratorWithThreadMode, FlushOptions, Options, ReadOptions};

use super::Db;
use super::codec::Codec;
use super::encryption::log_generation;
use super::layout::{family, own_key};
use super::open::read_current;
use crate::limits::{PAGE_BYTES, PAGE_ROWS};
use crate::{Row, StoreError};

/// A column family, and the form of its values.
#[derive(Clone)]
pub(super) struct Generation {
    pub(super) name: String,
    pub(super) kind: DiskValue,
    pub(super) codec: Codec,
}

/// A position in a generation at one moment. Creating it reads nothing, so that may happen under a lock.
pub(super) struct Cursor<'a> {
    iterator: DBRawIteratorWithThreadMode<'a, Db>,
    generation: Generation,
    _family: Arc<BoundColumnFamily<'a>>,
}

/// Consecutive keys with their plaintext.
#[derive(PartialEq, Eq)]
pub(super) struct Page {
    pub(super) rows: Vec<Row>,
    /// The first key of the next page, if there is one.
    pub(super) next: Option<Vec<u8>>,
}

impl Generation {
    pub(super) fn tables(number: u64, codec: Codec) -> Generation {
        Generation { name: family::tables(number), kind: DiskValue::Row, codec }
    }

    pub(super) fn log(number: u64, codec: Codec) -> Generation {
        Generation { name: family::log(number), kind: DiskValue::Entry, codec }
    }

    /// Creates an empty family, in place of any leftover of an earlier attempt.
    pub(super) fn create(&self, db: &Db, options: &Options) -> Result<(), StoreError> {
        drop_family(db, &self.name)?;
        db.create_cf(&self.name, options).map_err(StoreError::during("create a column family"))
    }

    pub(super) fn family<'a>(&self, db: &'a Db) -> Arc<BoundColumnFamily<'a>> {
        db.cf_handle(&self.name).expect("a family is dropped only after it went out of use")
    }

    pub(super) fn cursor<'a>(&self, db: &'a Db, from: &[u8]) -> Cursor<'a> {
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        options.set_iterate_lower_bound(from);
        let family = self.family(db);
        Cursor { iterator: db.raw_iterator_cf_opt(&family, options), generation: self.clone(), _family: family }
    }
}

impl Cursor<'_> {
    /// Reads and verifies one page. A cursor that lived longer would keep overwritten rows on disk.
    pub(super) fn read(mut self) -> Result<Page, StoreError> {
        let Generation { kind, codec, .. } = &self.generation;
        let mut rows = Vec::new();
        let mut bytes = 0;
        self.iterator.seek_to_first();
        while rows.len() < PAGE_ROWS
            && bytes < PAGE_BYTES
            && let Some((key, stored)) = self.iterator.item()
        {
            let value = codec.decode(*kind, key, stored.to_vec())?;
            bytes += key.len() + value.len();
            rows.push((key.to_vec(), value));
            self.iterator.next();
        }

        let action = if *kind == DiskValue::Entry { "read the log" } else { "read the tables" };
        self.iterator.status().map_err(StoreError::during(action))?;
        Ok(Page { rows, next: self.iterator.key().map(<[u8]>::to_vec) })
    }
}

/// Drops a column family if it exists. Its files are deleted when its last view ends.
pub(super) fn drop_family(db: &Db, name: &str) -> Result<(), StoreError> {
    // Without this handle, `drop_cf` would delete the files under a lock that every read needs.
    let Some(_family) = db.cf_handle(name) else { return Ok(()) };
    db.drop_cf(name).map_err(StoreError::during("drop a column family"))
}

/// Writes all memtables to SST files, which makes every existing write-ahead log obsolete.
pub(super) fn flush_all(db: &Db, action: &'static str) -> Result<(), StoreError> {
    // RocksDB starts a new log only if the current one is not empty.
    db.delete(own_key::ABSENT).map_err(StoreError::during(action))?;

    // During an installation or a rekey, the previous or the next generation exists too.
    let around = |generation: u64| generation.saturating_sub(1)..=generation + 1;
    let tables = around(read_current(db)?.generation).map(family::tables);
    let logs = around(log_generation(db)?).map(family::log);
    let names = tables.chain(logs).chain([family::DEFAULT, family::RECORDS].map(str::to_owned));
    let handles: Vec<_> = names.filter_map(|name| db.cf_handle(&name)).collect();
    let families: Vec<_> = handles.iter().collect();
    db.flush_cfs_opt(&families, &FlushOptions::default()).map_err(StoreError::during(action))
}
