//! Reads what is left of a database that no engine has open, without changing any file.

use std::path::Path;

use crypto::DiskValue;
use rocksdb::{DBRecoveryMode, ReadOptions};

use super::encryption::{DiskKeys, log_generation};
use super::generation::Generation;
use super::layout::{Directory, number, own_key};
use super::open::read_current;
use super::options::RocksOptions;
use super::{Db, high_water, preview};
use crate::{LogEntry, Row, StoreError, TableView};

/// The tables and the log of a closed database. As a [`TableView`], it leaves out what [`Self::damage`] lists.
pub struct StoppedDatabase {
    db: Db,
    tables: Generation,
    log: Generation,
    /// False after a block of an encrypted database has failed its checksum. Each row has its own tag, so the others in that
    /// block can still be trusted.
    verifies_blocks: bool,
    damage: Vec<Damage>,
}

/// A part of a database that cannot be read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Damage {
    /// The row with this key.
    Row(Vec<u8>),
    /// The rows of this key's table, from the key on.
    RestOfTable(Vec<u8>),
    /// Anything else.
    Other(StoreError),
}

/// The last index that the engine in this directory has synced; `None` if that is unknown.
pub fn synced_index(root: &Path) -> Option<u64> {
    high_water::read(&Directory::new(root).high_water())
}

impl StoppedDatabase {
    /// Opens a directory, and reads all rows once.
    ///
    /// # Errors
    /// If not even a part of it can be read.
    pub fn open(root: &Path, options: &RocksOptions, keys: &DiskKeys) -> Result<Self, StoreError> {
        let directory = Directory::new(root);
        let mut damage = Vec::new();
        let db = preview::open_read_only(&directory, options, options.database()).or_else(|cause| {
            damage.push(Damage::Other(cause));
            // Ends the write-ahead log at its first damaged record, and reports a missing table file only when it is read.
            let mut lenient = options.database();
            lenient.set_wal_recovery_mode(DBRecoveryMode::PointInTime);
            lenient.set_paranoid_checks(false);
            preview::open_read_only(&directory, options, lenient)
        })?;
        preview::check_form(&db.get(own_key::FORM).map_err(StoreError::during("read a record"))?.unwrap_or_default())?;

        let codec = keys.codec(&db)?;
        let tables = Generation::tables(read_current(&db)?.generation, codec.clone());
        let log = Generation::log(log_generation(&db)?, codec);
        if [&tables, &log].iter().any(|generation| db.cf_handle(&generation.name).is_none()) {
            return Err(StoreError::damaged("the database, which lacks its log or its tables,"));
        }

        let mut stopped = Self { db, tables, log, verifies_blocks: true, damage };
        let mut found = stopped.survey();
        if found.iter().any(|damage| matches!(damage, Damage::RestOfTable(_))) && stopped.tables.codec.key.is_some() {
            stopped.verifies_blocks = false;
            found = stopped.survey();
            // A changed key hides its row without a trace, and an older version of that row takes its place.
            found.push(Damage::Other(StoreError::damaged("a block of the tables, which may hide a change,")));
        }
        stopped.damage.extend(found);
        Ok(stopped)
    }

    /// What cannot be read.
    pub fn damage(&self) -> &[Damage] {
        &self.damage
    }

    /// The entries after `index`, up to the first one that cannot be read. The error says why they end there.
    pub fn entries_after(&self, index: u64) -> (Vec<LogEntry>, Option<StoreError>) {
        let mut entries = Vec::new();
        let failure = self.read_entries(index + 1, &mut entries).err();
        (entries, failure)
    }

    fn read_entries(&self, first: u64, entries: &mut Vec<LogEntry>) -> Result<(), StoreError> {
        let mut iterator = self.db.raw_iterator_cf(&self.log.family(&self.db));
        iterator.seek(first.to_be_bytes());
        while let Some((key, stored)) = iterator.item() {
            let index = first + entries.len() as u64;
            if number(key) != Some(index) {
                return Err(StoreError::damaged(format!("the log, which lacks entry {index},")));
            }
            entries.push(LogEntry { index, bytes: self.log.codec.decode(DiskValue::Entry, key, stored.to_vec())? });
            iterator.next();
        }
        iterator.status().map_err(StoreError::during("read the log"))
    }

    fn survey(&self) -> Vec<Damage> {
        let mut damage = Vec::new();
        self.walk(&[], &[], |found| {
            damage.extend(found.err());
            true
        });
        damage
    }

    /// Calls `visit` with each row under `prefix` from the key `from` on, and with each damaged part, while it returns true.
    fn walk(&self, prefix: &[u8], from: &[u8], mut visit: impl FnMut(Result<Row, Damage>) -> bool) {
        // No valid row below this key is left.
        let mut next = prefix.max(from).to_vec();
        loop {
            let mut iterator = self.db.raw_iterator_cf_opt(&self.tables.family(&self.db), self.read_options());
            iterator.seek(&next);
            while let Some((key, stored)) = iterator.item() {
                // A changed key also puts the rows behind it out of order.
                let value = self.tables.codec.decode(DiskValue::Row, key, stored.to_vec());
                let found = match value.ok().filter(|_| key >= next.as_slice()) {
                    Some(_) if !key.starts_with(prefix) => return,
                    Some(value) => {
                        next = [key, &[0]].concat();
                        Ok((key.to_vec(), value))
                    }
                    None => Err(Damage::Row(key.to_vec())),
                };
                if !visit(found) {
                    return;
                }
                iterator.next();
            }

            // After a failure, go on with the next table.
            let next_table = next.first().map_or(Some(1), |table| table.checked_add(1));
            if iterator.status().is_ok() || !visit(Err(Damage::RestOfTable(next))) {
                return;
            }
            let Some(table) = next_table.filter(|_| prefix.is_empty()) else { return };
            next = vec![table];
        }
    }

    fn read_options(&self) -> ReadOptions {
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        options.set_verify_checksums(self.verifies_blocks);
        options
    }
}

impl TableView for StoppedDatabase {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        let stored = self.db.get_cf_opt(&self.tables.family(&self.db), key, &self.read_options());
        let value = stored
            .map_err(StoreError::during("read the tables"))
            .and_then(|stored| stored.map(|stored| self.tables.codec.decode(DiskValue::Row, key, stored)).transpose());
        if self.damage.is_empty() { value } else { Ok(value.unwrap_or_default()) }
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Result<Vec<Row>, StoreError> {
        let mut rows = Vec::new();
        let mut has_failed = false;
        self.walk(prefix, from, |found| {
            has_failed |= found.is_err();
            rows.extend(found);
            rows.len() < limit
        });
        if has_failed && self.damage.is_empty() {
            return Err(StoreError::damaged("the database, which has changed since it was opened,"));
        }
        rows.truncate(limit);
        Ok(rows)
    }

    fn meta(&self) -> Result<Option<Vec<u8>>, StoreError> {
        let stored = self.db.get(own_key::META).map_err(StoreError::during("read the tables"))?;
        stored.map(|stored| self.tables.codec.decode(DiskValue::Meta, own_key::META.as_bytes(), stored)).transpose()
    }
}
