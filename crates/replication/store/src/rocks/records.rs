//! The engine's own records, each after a checksum of name and value, and the small records of the caller.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, RwLock, RwLockReadGuard};

use crypto::{DiskKey, DiskValue};
use rocksdb::{BoundColumnFamily, IteratorMode, WriteBatch, WriteOptions};

use super::Db;
use super::codec::Codec;
use super::high_water::HighWater;
use super::layout::{family, number, own_key};
use crate::{Row, StoreError, checksum};

/// Write options that sync the whole write-ahead log up to this write.
pub(super) fn synced() -> WriteOptions {
    let mut options = WriteOptions::default();
    options.set_sync(true);
    options
}

/// An empty batch with room for records of these sizes. One that grows copies itself several times.
pub(super) fn batch_for(sizes: impl Iterator<Item = usize>) -> WriteBatch {
    const HEADER_BYTES: usize = 32;
    WriteBatch::with_capacity_bytes(sizes.map(|size| size + HEADER_BYTES + DiskKey::OVERHEAD_BYTES).sum())
}

/// Adds one of the engine's own records to a batch.
pub(super) fn put(batch: &mut WriteBatch, name: &str, value: &[u8]) {
    batch.put(name, checksum::seal(name.as_bytes(), value));
}

/// Verifies the checksum of a stored value and removes it.
fn open(name: &str, sealed: Option<Vec<u8>>) -> Result<Option<Vec<u8>>, StoreError> {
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

/// The caller's records, such as a vote. A count in the database and one beside it detect the loss of the last synced record.
pub(super) struct Records {
    db: Arc<Db>,
    /// Locked while a record is read or written, so that a rekey never switches in the middle of that.
    codec: RwLock<Codec>,
    mark: Mutex<HighWater>,
}

impl Records {
    pub(super) fn new(db: Arc<Db>, codec: Codec, mark: HighWater) -> Self {
        Self { db, codec: RwLock::new(codec), mark: Mutex::new(mark) }
    }

    /// Reads all records, the engine's own and the caller's.
    pub(super) fn check(&self) -> Result<(), StoreError> {
        let codec = self.codec();
        for record in self.db.iterator(IteratorMode::Start) {
            let (name, stored) = record.map_err(StoreError::during("read the records"))?;
            if *name == *own_key::META.as_bytes() {
                codec.decode(DiskValue::Meta, &name, stored.into_vec())?;
            } else {
                open(&String::from_utf8_lossy(&name), Some(stored.into_vec()))?;
            }
        }
        self.all(&codec).map(drop)
    }

    /// Compares the two counts.
    ///
    /// # Errors
    /// [`StoreError::Damaged`] if the database contains fewer records than were synced.
    pub(super) fn check_count(&self) -> Result<(), StoreError> {
        let synced = self.mark.lock().expect("no code panics while it holds this lock").index();
        if get_number(&self.db, own_key::SYNCED)? < synced && !faults::planted(faults::Bug::TruncatingRecovery) {
            return Err(StoreError::damaged("the database, which lacks a record that was synced,"));
        }
        Ok(())
    }

    /// See [`HighWater::restore`].
    pub(super) fn restore_mark(&self) -> Result<Option<PathBuf>, StoreError> {
        self.mark.lock().expect("no code panics while it holds this lock").restore()
    }

    /// Writes a record. Durable on return.
    pub(super) fn put_synced(&self, name: &str, value: &[u8]) -> Result<(), StoreError> {
        // Held during the write, so that the counts rise in the order of the writes.
        let mut mark = self.mark.lock().expect("no code panics while it holds this lock");
        let count = get_number(&self.db, own_key::SYNCED)?.unwrap_or(0) + 1;

        let codec = self.codec();
        let mut batch = WriteBatch::default();
        self.add(&mut batch, &codec, name.as_bytes(), value);
        put(&mut batch, own_key::SYNCED, &count.to_be_bytes());
        self.db.write_opt(batch, &synced()).map_err(StoreError::during("write a record"))?;

        // The mark rises only after the sync, so that a crash in between does not look like a lost record.
        mark.raise(count)
    }

    /// Writes a record that may be lost with the tail of the write-ahead log.
    pub(super) fn put_unsynced(&self, name: &str, value: &[u8]) -> Result<(), StoreError> {
        let codec = self.codec();
        let mut batch = batch_for([name.len() + value.len()].into_iter());
        self.add(&mut batch, &codec, name.as_bytes(), value);
        self.db.write(batch).map_err(StoreError::during("write a record"))
    }

    pub(super) fn get(&self, name: &str) -> Result<Option<Vec<u8>>, StoreError> {
        let codec = self.codec();
        let stored = self.db.get_cf(&self.family(), name).map_err(StoreError::during("read a record"))?;
        stored.map(|stored| codec.decode(DiskValue::Record, name.as_bytes(), stored)).transpose()
    }

    /// Adds all records to `batch` in the form of `next`, which applies once `write` has succeeded.
    pub(super) fn switch(
        &self,
        next: Codec,
        mut batch: WriteBatch,
        write: impl FnOnce(WriteBatch) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let mut codec = self.codec.write().expect("no code panics while it holds this lock");
        for (name, value) in self.all(&codec)? {
            self.add(&mut batch, &next, &name, &value);
        }
        write(batch)?;
        *codec = next;
        Ok(())
    }

    fn all(&self, codec: &Codec) -> Result<Vec<Row>, StoreError> {
        let mut records = Vec::new();
        for record in self.db.iterator_cf(&self.family(), IteratorMode::Start) {
            let (name, stored) = record.map_err(StoreError::during("read the records"))?;
            let value = codec.decode(DiskValue::Record, &name, stored.into_vec())?;
            records.push((name.into_vec(), value));
        }
        Ok(records)
    }

    fn add(&self, batch: &mut WriteBatch, codec: &Codec, name: &[u8], value: &[u8]) {
        batch.put_cf(&self.family(), name, codec.encoder().encode(DiskValue::Record, name, value));
    }

    fn codec(&self) -> RwLockReadGuard<'_, Codec> {
        self.codec.read().expect("no code panics while it holds this lock")
    }

    fn family(&self) -> Arc<BoundColumnFamily<'_>> {
        self.db.cf_handle(family::RECORDS).expect("the family is made when the database is opened")
    }
}
