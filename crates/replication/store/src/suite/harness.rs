//! An engine under test that can crash.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc;

use crypto::DiskKey;
use tempfile::TempDir;

use crate::rocks::{DiskKeys, RocksEngine, RocksOptions};
use crate::simulated::{SimulatedDisk, SimulatedEngine};
use crate::{Change, Engine, LogEntry, RekeyOutcome, Row, StoreError, TableView};

/// An engine under test.
pub(crate) trait Harness {
    /// The open engine.
    fn engine(&self) -> Arc<dyn Engine>;

    /// Simulates a crash and opens the engine again. Unsynced writes may be lost. On a simulated disk, the first `kept` percent
    /// of them survive. Earlier handles do not work any more.
    fn crash(&mut self, kept: usize);

    /// Syncs appends, if the engine does not do it by itself.
    fn sync(&self) {}

    /// Replaces the disk key, and forgets the previous one, if the engine has files.
    fn rekey(&mut self) {}
}

/// A simulated disk.
pub(crate) struct SimulatedHarness {
    pub(crate) disk: SimulatedDisk,
    engine: SimulatedEngine,
}

impl SimulatedHarness {
    pub(crate) fn new() -> SimulatedHarness {
        let disk = SimulatedDisk::new();
        SimulatedHarness { engine: disk.open(), disk }
    }
}

impl Harness for SimulatedHarness {
    fn engine(&self) -> Arc<dyn Engine> {
        Arc::new(self.engine.clone())
    }

    fn crash(&mut self, kept: usize) {
        self.disk.crash(self.disk.unsynced() * kept / 100);
        self.engine = self.disk.open();
    }

    fn sync(&self) {
        self.disk.sync();
    }
}

/// RocksDB in a directory. A crash copies the directory while it is open, which gives the files that a killed process would leave.
pub(crate) struct RocksHarness {
    pub(crate) directory: TempDir,
    pub(crate) engine: Arc<RocksEngine>,
    pub(crate) keys: DiskKeys,
}

impl RocksHarness {
    pub(crate) fn new() -> RocksHarness {
        RocksHarness::open(tempfile::tempdir().unwrap())
    }

    pub(crate) fn encrypted() -> RocksHarness {
        let keys = DiskKeys { current: Some(DiskKey::generate()), next: None };
        RocksHarness::open_with_keys(tempfile::tempdir().unwrap(), keys)
    }

    /// Opens the store in a directory.
    pub(crate) fn open(directory: TempDir) -> RocksHarness {
        RocksHarness::open_with_keys(directory, DiskKeys::default())
    }

    fn open_with_keys(directory: TempDir, keys: DiskKeys) -> RocksHarness {
        let engine = RocksEngine::open_with_keys(directory.path(), &RocksOptions::default(), &keys).unwrap();
        RocksHarness { engine: Arc::new(engine), directory, keys }
    }

    /// Opens what a crash at this moment would leave.
    pub(crate) fn crashed_copy(&self) -> RocksHarness {
        RocksHarness::open_with_keys(copy_directory(self.directory.path()), self.keys.clone())
    }

    /// The key of the rekey that is not done yet, or a new one.
    pub(crate) fn next_key(&mut self) -> DiskKey {
        self.keys.next.get_or_insert_with(DiskKey::generate).clone()
    }
}

impl Harness for RocksHarness {
    fn engine(&self) -> Arc<dyn Engine> {
        self.engine.clone()
    }

    fn crash(&mut self, _kept: usize) {
        *self = self.crashed_copy();
    }

    fn rekey(&mut self) {
        let key = self.next_key();
        assert_eq!(self.engine.rekey(&key, 0, &|| false), Ok(RekeyOutcome::Done));
        self.keys.current = self.keys.next.take();
    }
}

/// A consistent copy of a directory. RocksDB changes files in the background, so the copy is retried until the directory did not
/// change meanwhile.
pub(crate) fn copy_directory(from: &Path) -> TempDir {
    loop {
        let copy = tempfile::tempdir().unwrap();
        let before = files_below(from);
        let copied = before.iter().all(|(path, _)| {
            let target = copy.path().join(path.strip_prefix(from).unwrap());
            fs::create_dir_all(target.parent().unwrap()).unwrap();
            fs::copy(path, target).is_ok()
        });
        if copied && files_below(from) == before {
            return copy;
        }
    }
}

/// Files with their lengths, without RocksDB's info log, which always grows.
pub(crate) fn files_below(directory: &Path) -> Vec<(PathBuf, u64)> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        // A file that is being removed counts as a change.
        match fs::metadata(&path) {
            Ok(found) if found.is_dir() => files.extend(files_below(&path)),
            Ok(found) if path.file_name() != Some("LOG".as_ref()) => files.push((path, found.len())),
            _ => {}
        }
    }
    files.sort();
    files
}

/// Appends entries that contain their index, and waits until they are synced.
pub(crate) fn append(engine: &dyn Engine, indexes: std::ops::Range<u64>) -> Result<(), StoreError> {
    append_all(engine, indexes.map(|index| LogEntry { index, bytes: format!("entry {index}").into_bytes() }).collect())
}

/// Appends entries, and waits until they are synced.
pub(crate) fn append_all(engine: &dyn Engine, entries: Vec<LogEntry>) -> Result<(), StoreError> {
    let (sender, outcome) = mpsc::channel();
    engine.append(entries, Box::new(move |outcome| sender.send(outcome).unwrap()));
    outcome.recv().unwrap()
}

/// A change that sets a row.
pub(crate) fn put(key: &str, value: &str) -> Change {
    Change::Put(key.into(), value.into())
}

/// Every row of a view.
pub(crate) fn rows_of(view: &dyn TableView) -> Vec<Row> {
    view.scan(b"", b"", usize::MAX).unwrap()
}

/// Sends the current snapshot of one engine to another in pieces, without installing it. Returns its bytes.
pub(crate) fn receive_all(from: &dyn Engine, to: &dyn Engine) -> Vec<u8> {
    let info = from.current_snapshot().unwrap().expect("there is a snapshot to hand over");
    to.begin_receive(&info.id).unwrap();
    let mut all = Vec::new();
    loop {
        let piece = from.read_snapshot(&info.id, all.len() as u64, 1000).unwrap().expect("it is still current");
        if piece.is_empty() {
            assert_eq!(all.len() as u64, info.bytes);
            return all;
        }
        to.receive(&piece).unwrap();
        all.extend(piece);
    }
}
