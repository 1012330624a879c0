//! A temporary database with the rows of a backup. Its disk key exists only in memory, so nobody can decrypt the files that a killed
//! process leaves.

use crate::backup::{OpenBackup, ReadError};
use crate::limits;
use crate::progress::Counter;
use crate::snapshot_file::BackupError;
use crypto::DiskKey;
use raft::{EngineView, Fatal};
use state_machine::Writes;
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};
use store::rocks::{DiskKeys, RocksEngine};
use store::{Change, Engine, SnapshotWriter, StoreError, TableView};
use tokio::runtime::Handle;
use tokio_util::sync::CancellationToken;

/// Rows go to the engine in pieces of this many bytes.
const LOAD_BYTES: usize = 1 << 20;

/// The directories below a node's data directory.
const DRILL: &str = "drill";
const PAST: &str = "past";

/// Why a backup or snapshot file could not be loaded.
#[derive(Debug, thiserror::Error)]
#[allow(missing_docs, reason = "each variant has its message")]
pub enum LoadError {
    #[error(transparent)]
    Backup(#[from] ReadError),
    #[error(transparent)]
    File(#[from] BackupError),
    #[error("the temporary database: {0}")]
    Store(#[from] StoreError),
    #[error("the temporary database: {0}")]
    Io(#[from] io::Error),
    #[error("the disk has too little space for the restored tables")]
    DiskFull,
    #[error("the node is stopping")]
    Stopping,
}

/// Where a temporary database is, beside the node's own.
#[derive(Clone)]
pub struct ScratchPlace {
    directory: PathBuf,
    /// Free space that the node itself needs, in bytes.
    reserve: u64,
}

impl ScratchPlace {
    /// The place for the leader's drills. `reserve` is the free space that the node itself needs, in bytes.
    pub fn drill(data_dir: &Path, reserve: u64) -> Self {
        Self { directory: data_dir.join(DRILL), reserve }
    }

    /// The place for the operator's restores and merges.
    pub fn past(data_dir: &Path, reserve: u64) -> Self {
        Self { directory: data_dir.join(PAST), reserve }
    }

    /// Fails rather than fill the disk, which would block the node's writes. The engine copies the received bytes once more.
    fn reject_full_disk(&self, received: u64) -> Result<(), LoadError> {
        let disk = rustix::fs::statvfs(&self.directory);
        let free = disk.map_or(u64::MAX, |disk| disk.f_bavail.saturating_mul(disk.f_frsize));
        // With the margin of a quarter that the node requires after a shortage of space.
        let needed = received.saturating_add(self.reserve.saturating_add(self.reserve / 4));
        if free >= needed { Ok(()) } else { Err(LoadError::DiskFull) }
    }
}

/// Deletes the temporary databases of a killed process.
pub fn remove_leftovers(data_dir: &Path) {
    for name in [DRILL, PAST] {
        if let Err(cause) = remove_directory(&data_dir.join(name)) {
            tracing::warn!(%cause, "failed to delete a temporary database");
        }
    }
}

/// Needs no sync: the next start deletes what a power failure has brought back.
fn remove_directory(path: &Path) -> io::Result<()> {
    match std::fs::remove_dir_all(path) {
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

/// The database. Dropping it deletes its files.
pub(crate) struct Scratch {
    /// `None` only during `drop`.
    engine: Option<RocksEngine>,
    directory: PathBuf,
    fatal: Fatal,
}

impl Scratch {
    /// Loads a backup into a new database. Runs on a blocking thread.
    pub(crate) fn load(
        backup: &OpenBackup,
        place: &ScratchPlace,
        read: &Counter,
        runtime: &Handle,
        stop: &CancellationToken,
    ) -> Result<Self, LoadError> {
        let chunks = backup.manifest.chunks.iter().map(|chunk| {
            read.add(chunk.bytes);
            Ok(runtime.block_on(backup.rows(chunk))?)
        });
        Self::of_rows(&backup.head().standing, chunks, place, stop)
    }

    /// Loads ascending rows into a new database. Runs on a blocking thread.
    pub(crate) fn of_rows(
        standing: &[u8],
        chunks: impl Iterator<Item = Result<Vec<store::Row>, LoadError>>,
        place: &ScratchPlace,
        stop: &CancellationToken,
    ) -> Result<Self, LoadError> {
        let directory = place.directory.clone();
        remove_directory(&directory)?;
        let keys = DiskKeys { current: Some(DiskKey::generate()), next: None };
        let engine = RocksEngine::open_with_keys(&directory, &limits::SCRATCH_ENGINE, &keys)?;
        // An error ends the call that reads, and not the node.
        let fatal = Fatal::hook(|reason| tracing::error!(reason, "failed to use a temporary database"));
        let scratch = Self { engine: Some(engine), directory, fatal };

        // The engine receives the rows as it would a leader's snapshot. After an error, dropping `scratch` cleans up.
        let engine = scratch.engine();
        let id = hex::encode(crypto::random_bytes::<16>());
        engine.begin_receive(&id)?;
        let sink = BufWriter::with_capacity(LOAD_BYTES, Sink(engine));
        let mut writer = SnapshotWriter::begin(sink, &id, standing)?;

        let mut received = 0;
        for chunk in chunks {
            if stop.is_cancelled() {
                return Err(LoadError::Stopping);
            }
            let chunk = chunk?;
            received += chunk.iter().map(|(key, value)| (key.len() + value.len()) as u64).sum::<u64>();
            place.reject_full_disk(received)?;
            for (key, value) in chunk {
                writer.row(&key, &value)?;
            }
        }

        writer.end()?;
        engine.install_received()?;
        Ok(scratch)
    }

    fn engine(&self) -> &RocksEngine {
        self.engine.as_ref().expect("it is there until it is dropped")
    }

    /// Changes the tables.
    pub(crate) fn write(&self, writes: Writes) -> Result<(), StoreError> {
        let change = |write| match write {
            state_machine::Write::Put { key, value } => Change::Put(key, value),
            state_machine::Write::Delete { key } => Change::Delete(key),
        };
        let meta = self.tables().meta()?.unwrap_or_default();
        self.engine().commit(writes.into_list().into_iter().map(change).collect(), meta)
    }

    /// The tables of that time.
    pub(crate) fn tables(&self) -> Box<dyn TableView + '_> {
        self.engine().view()
    }

    /// The same, as services read them.
    pub(crate) fn view(&self) -> EngineView<'_> {
        EngineView::new(self.tables(), &self.fatal)
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // Close the database before its files are deleted.
        drop(self.engine.take());
        if let Err(cause) = remove_directory(&self.directory) {
            tracing::warn!(%cause, "failed to delete a temporary database");
        }
    }
}

/// Writes into the snapshot that the engine receives.
struct Sink<'a>(&'a RocksEngine);

impl Write for Sink<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.receive(bytes).map_err(io::Error::other)?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
