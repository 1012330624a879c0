//! The storage engine trait: a log, tables, small records and snapshots, all as opaque bytes.

use std::path::PathBuf;

use crypto::DiskKey;

use crate::StoreError;

/// An entry of the log: its position and its bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogEntry {
    /// Position. Within the log there are no gaps.
    pub index: u64,
    /// Content.
    pub bytes: Vec<u8>,
}

/// A row of the tables: key and value.
pub type Row = (Vec<u8>, Vec<u8>);

/// One change of one row of the tables.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Change {
    /// Sets the row.
    Put(Vec<u8>, Vec<u8>),
    /// Removes the row.
    Delete(Vec<u8>),
}

/// Called once, when an append is on disk or has failed.
pub type Done = Box<dyn FnOnce(Result<(), StoreError>) + Send>;

/// A snapshot at rest.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SnapshotInfo {
    /// Its name.
    pub id: String,
    /// The meta value of its tables; empty if there was none.
    pub meta: Vec<u8>,
    /// Its size in bytes.
    pub bytes: u64,
}

/// Files that another program has deleted, and whose data the engine has written again.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RestoredFiles {
    /// Their paths.
    pub paths: Vec<PathBuf>,
    /// True if the engine frees no disk space until it is opened again.
    pub needs_reopen: bool,
}

/// The space that an engine takes on its disk, in bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct DiskUsage {
    /// All files, including incomplete ones.
    pub total: u64,
    /// The files of the log, without the write-ahead log.
    pub log: u64,
    /// The files of the tables, including rows that were overwritten or deleted.
    pub tables: u64,
}

/// How a call of [`Engine::rekey`] has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RekeyOutcome {
    /// Everything is under the new key, and no file has a value from before. The caller may forget the previous key.
    Done,
    /// It was stopped, gave way to the installation of a snapshot, or found old files still in use.
    Interrupted,
    /// The disk has too little free space.
    NoRoom {
        /// The free space that it needs, including the caller's reserve.
        needed_bytes: u64,
        /// The free space that it found.
        free_bytes: u64,
    },
}

/// The tables at one moment. Later commits and installations do not change it.
pub trait TableView: Send + Sync {
    /// The row at `key`.
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError>;

    /// The rows at `keys`, in the same order. Reads them in one pass.
    fn get_many(&self, keys: &[&[u8]]) -> Result<Vec<Option<Vec<u8>>>, StoreError> {
        keys.iter().map(|key| self.get(key)).collect()
    }

    /// Rows with `prefix` whose keys are not below `from`, ascending, at most `limit`.
    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Result<Vec<Row>, StoreError>;

    /// The meta value of the last commit (see [`Engine::commit`]).
    fn meta(&self) -> Result<Option<Vec<u8>>, StoreError>;
}

impl<V: TableView + ?Sized> TableView for &V {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        (**self).get(key)
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Result<Vec<Row>, StoreError> {
        (**self).scan(prefix, from, limit)
    }

    fn meta(&self) -> Result<Option<Vec<u8>>, StoreError> {
        (**self).meta()
    }
}

/// A storage engine with a log, tables and small records. Methods may be called from any thread, and block.
///
/// Invariant: log and tables share one write-ahead log. Syncing a log entry therefore also syncs all earlier commits to the
/// tables, which need no sync of their own.
pub trait Engine: Send + Sync + 'static {
    /// Returns true if calls may block on hardware. Async tasks then run them on other threads.
    fn waits(&self) -> bool {
        true
    }

    /// Reads all stored data and fails if any of it is damaged. Replaces a damaged snapshot. Stops early when `stop` returns true. An engine in memory has
    /// nothing to check.
    fn scrub(&self, stop: &dyn Fn() -> bool) -> Result<(), StoreError> {
        let _ = stop;
        Ok(())
    }

    /// The files that have changed on the disk since an earlier call, so that the next start would fail. Replaces those that it
    /// can. An engine in memory has no files.
    fn decayed_files(&self) -> Result<Vec<PathBuf>, StoreError> {
        Ok(Vec::new())
    }

    /// Restores files that another program has deleted. Every sync does so too, before it counts. Returns what was restored since
    /// the last call. An engine in memory has no files.
    fn restore_files(&self) -> Result<RestoredFiles, StoreError> {
        Ok(RestoredFiles::default())
    }

    /// The space that the files take. An engine in memory has none.
    fn disk_usage(&self) -> Result<DiskUsage, StoreError> {
        Ok(DiskUsage::default())
    }

    /// Frees the space of purged entries, and of overwritten and deleted rows. Needs room for a copy of the remaining rows.
    fn compact(&self) -> Result<(), StoreError> {
        Ok(())
    }

    /// Encrypts log, tables, records and the current snapshot under `key` while the engine is in use, and removes all files with
    /// earlier values. Leaves `reserve_bytes` of the disk free. An engine in memory has no files to encrypt.
    ///
    /// Until a call returns [`RekeyOutcome::Done`], the data may be under either key. The caller must keep both on disk, and retry
    /// with the same `key`.
    fn rekey(&self, key: &DiskKey, reserve_bytes: u64, stop: &dyn Fn() -> bool) -> Result<RekeyOutcome, StoreError> {
        let _ = (key, reserve_bytes, stop);
        Ok(RekeyOutcome::Done)
    }

    /// Writes a small named record, such as the vote. With `sync`, it is on disk on return. Without, a crash may lose it, but
    /// never tears it.
    fn put_record(&self, name: &'static str, value: &[u8], sync: bool) -> Result<(), StoreError>;

    /// A small record.
    fn record(&self, name: &'static str) -> Result<Option<Vec<u8>>, StoreError>;

    /// Appends entries, which are readable at once. `done` runs when they are synced, in the order of the appends, on any thread.
    /// It may call the engine.
    ///
    /// Panics if the entries do not continue the log without a gap.
    fn append(&self, entries: Vec<LogEntry>, done: Done);

    /// Removes every entry with `index` or above, synced.
    fn truncate_from(&self, index: u64) -> Result<(), StoreError>;

    /// Removes every entry up to and including `index`, synced. If that empties the log, its next entry is `index + 1`.
    fn purge_to(&self, index: u64) -> Result<(), StoreError>;

    /// Entries of `first..end`, ascending and without gaps: about `bytes_max` bytes, but at least one entry. Empty if the log
    /// does not hold `first`.
    fn entries(&self, first: u64, end: u64, bytes_max: usize) -> Result<Vec<LogEntry>, StoreError>;

    /// The last entry of the log.
    fn last_entry(&self) -> Result<Option<LogEntry>, StoreError>;

    /// Commits changes to the tables together with a meta value: the position of the state machine. Not synced.
    fn commit(&self, changes: Vec<Change>, meta: Vec<u8>) -> Result<(), StoreError>;

    /// The current tables.
    fn view(&self) -> Box<dyn TableView + '_>;

    /// Writes the current tables and their meta value to a snapshot, which replaces the previous one. Synced.
    fn build_snapshot(&self, id: &str) -> Result<SnapshotInfo, StoreError>;

    /// The current snapshot.
    fn current_snapshot(&self) -> Result<Option<SnapshotInfo>, StoreError>;

    /// A piece of the current snapshot: at most `bytes_max` bytes from `offset`, empty at its end. `None` if `id` is not the
    /// current snapshot any more.
    fn read_snapshot(&self, id: &str, offset: u64, bytes_max: usize) -> Result<Option<Vec<u8>>, StoreError>;

    /// Starts to receive a snapshot. Discards a previous one that was not installed.
    fn begin_receive(&self, id: &str) -> Result<(), StoreError>;

    /// Appends a piece to the received snapshot.
    fn receive(&self, piece: &[u8]) -> Result<(), StoreError>;

    /// Verifies the received snapshot without installing it. An incomplete one, or one with another id, is
    /// [`StoreError::Rejected`].
    fn check_received(&self) -> Result<SnapshotInfo, StoreError>;

    /// Verifies the received snapshot and replaces the tables and their meta value by it in one synced step. After a crash,
    /// either the previous or the new tables are complete. The snapshot becomes the current one. An incomplete one, or one with
    /// another id, is [`StoreError::Rejected`].
    fn install_received(&self) -> Result<SnapshotInfo, StoreError>;
}
