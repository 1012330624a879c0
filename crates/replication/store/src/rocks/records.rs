//! The engine's own records, and the small records of the caller. Each value is stored after a checksum of name and value.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use rocksdb::{BoundColumnFamily, WriteBatch, WriteOptions};

use super::Db;
use super::high_water::HighWater;
use super::layout::{family, number, own_key};
use crate::{StoreError, checksum};

/// Write options that sync the whole write-ahead log up to this write.
pub(super) fn synced() -> WriteOptions {
    let mut options = WriteOptions::default();
    options.set_sync(true);
    options
}

/// An empty batch with room for records of these sizes. One that grows copies itself several times.
pub(super) fn batch_for(sizes: impl Iterator<Item = usize>) -> WriteBatch {
    const HEADER_BYTES: usize = 32;
    WriteBatch::with_capacity_bytes(sizes.map(|size| size + HEADER_BYTES).sum())
}

/// Adds one of the engine's own records to a batch.
pub(super) fn put(batch: &mut WriteBatch, name: &str, value: &[u8]) {
    batch.put(name, checksum::seal(name.as_bytes(), value));
}

/// Verifies the checksum of a stored value and removes it.
pub(super) fn open(name: &str, sealed: Option<Vec<u8>>) -> Result<Option<Vec<u8>>, StoreError> {
    let Some(sealed) = sealed else { return Ok(None) };
    match checksum::open(name.as_bytes(), &sealed) {
        Some(value) => Ok(Some(value.to_vec())),
        None => Err(StoreError::damaged(format!("the record {name}"))),
    }
}

/// Reads one of the engine's own records.
pub(super) fn get(db: &Db, name: &str) -> Result<Option<Vec<u8>>, StoreError> {
    open(name, db.get(name).map_err(StoreError::during("read a record"))?)
}

/// Reads one of the engine's own records as a number.
pub(super) fn get_number(db: &Db, name: &str) -> Result<Option<u64>, StoreError> {
    let Some(value) = get(db, name)? else { return Ok(None) };
    number(&value).map(Some).ok_or_else(|| StoreError::damaged(format!("the record {name}")))
}

/// Reads all records, the engine's own and the caller's.
pub(super) fn check(db: &Db) -> Result<(), StoreError> {
    for name in [family::DEFAULT, family::RECORDS] {
        let family = db.cf_handle(name).expect("the family is made when the database is opened");
        let mut iterator = db.raw_iterator_cf(&family);
        iterator.seek_to_first();
        while let Some((name, sealed)) = iterator.item() {
            if checksum::open(name, sealed).is_none() {
                return Err(StoreError::damaged(format!("the record {}", String::from_utf8_lossy(name))));
            }
            iterator.next();
        }
        iterator.status().map_err(StoreError::during("read the records"))?;
    }
    Ok(())
}

/// The caller's synced records, such as a vote. A count in the database and one beside it detect the loss of the last record.
pub(super) struct SyncedRecords {
    mark: Mutex<HighWater>,
}

impl SyncedRecords {
    pub(super) fn new(mark: HighWater) -> Self {
        Self { mark: Mutex::new(mark) }
    }

    /// Compares the two counts.
    ///
    /// # Errors
    /// [`StoreError::Damaged`] if the database contains fewer records than were synced.
    pub(super) fn check(&self, db: &Db) -> Result<(), StoreError> {
        let synced = self.mark.lock().expect("no code panics while it holds this lock").index();
        if get_number(db, own_key::SYNCED)? < synced && !faults::planted(faults::Bug::TruncatingRecovery) {
            return Err(StoreError::damaged("the database, which lacks a record that was synced,"));
        }
        Ok(())
    }

    /// See [`HighWater::restore`].
    pub(super) fn restore_mark(&self) -> Result<Option<PathBuf>, StoreError> {
        self.mark.lock().expect("no code panics while it holds this lock").restore()
    }

    /// Writes a record. Durable on return.
    pub(super) fn put(&self, db: &Db, name: &str, value: &[u8]) -> Result<(), StoreError> {
        // Held during the write, so that the counts rise in the order of the writes.
        let mut mark = self.mark.lock().expect("no code panics while it holds this lock");
        let count = get_number(db, own_key::SYNCED)?.unwrap_or(0) + 1;

        let mut batch = WriteBatch::default();
        batch.put_cf(&records(db), name, checksum::seal(name.as_bytes(), value));
        put(&mut batch, own_key::SYNCED, &count.to_be_bytes());
        db.write_opt(batch, &synced()).map_err(StoreError::during("write a record"))?;

        // The mark rises only after the sync, so that a crash in between does not look like a lost record.
        mark.raise(count)
    }
}

/// Writes a record of the caller that may be lost with the tail of the write-ahead log.
pub(super) fn put_unsynced(db: &Db, name: &str, value: &[u8]) -> Result<(), StoreError> {
    let sealed = checksum::seal(name.as_bytes(), value);
    db.put_cf(&records(db), name, sealed).map_err(StoreError::during("write a record"))
}

fn records(db: &Db) -> Arc<BoundColumnFamily<'_>> {
    db.cf_handle(family::RECORDS).expect("the family is made when the database is opened")
}

/// Reads a record of the caller.
pub(super) fn record(db: &Db, name: &str) -> Result<Option<Vec<u8>>, StoreError> {
    open(name, db.get_cf(&records(db), name).map_err(StoreError::during("read a record"))?)
}
