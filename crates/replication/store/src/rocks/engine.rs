//! Implements [`Engine`] on RocksDB. Each method calls the part that does the work.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use crypto::DiskKey;
use rocksdb::Cache;

use super::decay::{DecayCheck, is_write_ahead_log};
use super::encryption::DiskKeys;
use super::file_guard::FileGuard;
use super::generation::flush_all;
use super::install::InstallStep;
use super::log::Log;
use super::open::{self, Opened};
use super::options::RocksOptions;
use super::records::Records;
use super::rekey::{Rekey, Turns};
use super::snapshots::{self, Snapshots, lock};
use super::tables::Tables;
use super::{Db, space};
use crate::{
    Change, DiskUsage, Done, Engine, LogEntry, RekeyOutcome, RestoredFiles, SnapshotInfo, StoreError, TableView,
};

/// Log, tables and snapshots in a directory.
pub struct RocksEngine {
    // Dropped first, so that the flusher ends before the database closes.
    pub(super) log: Log,
    pub(super) tables: Tables,
    pub(super) snapshots: Snapshots,
    pub(super) records: Records,
    pub(super) guard: Arc<FileGuard>,
    pub(super) db: Arc<Db>,
    pub(super) turns: Turns,
    pub(super) options: RocksOptions,
    pub(super) cache: Cache,
    lost: Option<LostEntries>,
    decay: Mutex<DecayCheck>,
    #[cfg(test)]
    pub(super) observer: Mutex<Option<Observer>>,
}

/// Called at each step of an installation. Tests copy the directory there.
#[cfg(test)]
type Observer = Box<dyn Fn(InstallStep) + Send>;

/// The log is shorter than at its last sync: the disk was rolled back, or lost data. A node that votes with it could undo
/// acknowledged entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LostEntries {
    /// The log was synced at least up to this index.
    pub synced: u64,
    /// The last index now; `None` if the log is empty and was never purged.
    pub found: Option<u64>,
}

impl RocksEngine {
    /// As [`RocksEngine::open_with_keys`], for a database in plaintext.
    pub fn open(directory: &Path, options: &RocksOptions) -> Result<RocksEngine, StoreError> {
        RocksEngine::open_with_keys(directory, options, &DiskKeys::default())
    }

    /// Opens a directory, and creates it if it is missing. Fails if another process has it open. Reads and checks the whole log and
    /// all records. That is fast because the log is short. [`Engine::scrub`] checks the tables and the snapshot.
    ///
    /// # Errors
    /// [`StoreError::Damaged`] also if the database is under none of the `keys`.
    pub fn open_with_keys(
        directory: &Path,
        options: &RocksOptions,
        keys: &DiskKeys,
    ) -> Result<RocksEngine, StoreError> {
        let Opened { log, tables, snapshots, records, guard, db, cache } = open::open(directory, options, keys)?;
        log.check(&|| false)?;

        let lost = match log.ends() {
            _ if faults::planted(faults::Bug::TruncatingRecovery) => None,
            (found, Some(synced)) if found < Some(synced) => Some(LostEntries { synced, found }),
            _ => None,
        };

        // If log entries are missing too, that report is more precise.
        if lost.is_none() {
            records.check_count()?;
        }

        Ok(RocksEngine {
            log,
            tables,
            snapshots,
            records,
            guard,
            db,
            turns: Turns::default(),
            options: options.clone(),
            cache,
            lost,
            decay: Mutex::default(),
            #[cfg(test)]
            observer: Mutex::default(),
        })
    }

    /// Log entries that were missing when the directory was opened. A node with missing entries must not vote.
    pub fn lost_entries(&self) -> Option<LostEntries> {
        self.lost
    }

    /// The database itself, to damage it.
    #[cfg(test)]
    pub(super) fn database(&self) -> &Db {
        &self.db
    }

    /// The last index of the log, and the index in its high-water mark.
    #[cfg(test)]
    pub(super) fn log_ends(&self) -> (Option<u64>, Option<u64>) {
        self.log.ends()
    }

    /// Builds the snapshot anew if `read` has found it damaged, and returns `instead` then.
    fn replace_damaged_snapshot<T>(&self, read: Result<T, StoreError>, instead: T) -> Result<T, StoreError> {
        if !read.as_ref().is_err_and(|cause| *cause == snapshots::damaged()) {
            return read;
        }
        tracing::warn!("the snapshot is damaged: building another");
        // A peer must not resume the transfer of the previous one.
        let id = format!("{:032x}", u128::from_be_bytes(crypto::random_bytes()));
        self.build_snapshot(&id).map(|_| instead)
    }

    fn reached(&self, step: InstallStep) {
        tracing::debug!(?step, "installing a snapshot");
        #[cfg(test)]
        if let Some(observer) = self.observer.lock().unwrap().as_ref() {
            observer(step);
        }
    }
}

impl Engine for RocksEngine {
    fn scrub(&self, stop: &dyn Fn() -> bool) -> Result<(), StoreError> {
        self.records.check()?;
        self.log.check(stop)?;
        self.tables.check(stop)?;
        self.replace_damaged_snapshot(self.snapshots.check(stop), ())
    }

    fn decayed_files(&self) -> Result<Vec<PathBuf>, StoreError> {
        let mut decayed = lock(&self.decay).run(&self.snapshots.directory.database())?;
        // The memtables have all that the write-ahead logs had.
        if decayed.iter().any(|path| is_write_ahead_log(path)) {
            tracing::warn!("a write-ahead log is damaged: flushing its content");
            flush_all(&self.db, "replace a damaged write-ahead log")?;
            self.guard.confirm_sync()?;
        }
        decayed.retain(|path| !is_write_ahead_log(path));
        Ok(decayed)
    }

    fn restore_files(&self) -> Result<RestoredFiles, StoreError> {
        let mut restored = self.guard.restore()?;
        restored.paths.extend(self.log.restore_mark()?);
        restored.paths.extend(self.records.restore_mark()?);
        Ok(restored)
    }

    fn disk_usage(&self) -> Result<DiskUsage, StoreError> {
        let directory = &self.snapshots.directory;
        Ok(DiskUsage {
            total: space::allocated_bytes(&directory.database())? + space::allocated_bytes(&directory.snapshots())?,
            log: space::family_bytes(&self.db, &self.log.family())?,
            tables: space::family_bytes(&self.db, &self.tables.current_family())?,
        })
    }

    fn compact(&self) -> Result<(), StoreError> {
        for family in [self.log.family(), self.tables.current_family()] {
            space::compact(&self.db, &family);
            // The guard holds the obsolete files open until its next check.
            self.guard.confirm_sync()?;
        }
        Ok(())
    }

    fn rekey(&self, key: &DiskKey, reserve_bytes: u64, stop: &dyn Fn() -> bool) -> Result<RekeyOutcome, StoreError> {
        let reached = &|step| tracing::trace!(?step, "replacing the disk key");
        let outcome = Rekey { engine: self, key, reserve_bytes, stop, reached }.run();
        self.replace_damaged_snapshot(outcome, RekeyOutcome::Interrupted)
    }

    fn put_record(&self, name: &'static str, value: &[u8], sync: bool) -> Result<(), StoreError> {
        if !sync {
            return self.records.put_unsynced(name, value);
        }
        self.records.put_synced(name, value)?;
        self.guard.confirm_sync()
    }

    fn record(&self, name: &'static str) -> Result<Option<Vec<u8>>, StoreError> {
        self.records.get(name)
    }

    fn append(&self, entries: Vec<LogEntry>, done: Done) {
        self.log.append(&entries, done);
    }

    fn truncate_from(&self, index: u64) -> Result<(), StoreError> {
        self.log.truncate_from(index)?;
        self.guard.confirm_sync()
    }

    fn purge_to(&self, index: u64) -> Result<(), StoreError> {
        self.log.purge_to(index)?;
        self.guard.confirm_sync()
    }

    fn entries(&self, first: u64, end: u64, bytes_max: usize) -> Result<Vec<LogEntry>, StoreError> {
        self.log.entries(first, end, bytes_max)
    }

    fn last_entry(&self) -> Result<Option<LogEntry>, StoreError> {
        self.log.last_entry()
    }

    fn commit(&self, changes: Vec<Change>, meta: Vec<u8>) -> Result<(), StoreError> {
        self.tables.commit(&changes, &meta)
    }

    fn view(&self) -> Box<dyn TableView + '_> {
        Box::new(self.tables.view())
    }

    fn build_snapshot(&self, id: &str) -> Result<SnapshotInfo, StoreError> {
        let info = self.snapshots.build(&self.tables, id)?;
        self.guard.confirm_sync()?;
        Ok(info)
    }

    fn current_snapshot(&self) -> Result<Option<SnapshotInfo>, StoreError> {
        Ok(self.snapshots.info())
    }

    fn read_snapshot(&self, id: &str, offset: u64, bytes_max: usize) -> Result<Option<Vec<u8>>, StoreError> {
        self.replace_damaged_snapshot(self.snapshots.read(id, offset, bytes_max), None)
    }

    fn begin_receive(&self, id: &str) -> Result<(), StoreError> {
        self.snapshots.begin_receive(id)
    }

    fn receive(&self, piece: &[u8]) -> Result<(), StoreError> {
        self.snapshots.receive(piece)
    }

    fn check_received(&self) -> Result<SnapshotInfo, StoreError> {
        self.snapshots.check_received()
    }

    fn install_received(&self) -> Result<SnapshotInfo, StoreError> {
        let family = self.options.tables_family(&self.cache);
        let install = || self.snapshots.install(&self.tables, &family, &self.guard, |step| self.reached(step));
        let info = self.turns.install(install)?;
        self.guard.confirm_sync()?;
        Ok(info)
    }
}
