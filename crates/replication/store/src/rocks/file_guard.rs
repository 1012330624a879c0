//! Restores files that another program deletes while the database is open.
//!
//! Writes and syncs of a deleted file succeed, and its data is lost when the process ends. So a sync counts only after a check of
//! the files. The guard holds each file open that the next start needs:
//!
//! | deleted | remedy |
//! | --- | --- |
//! | a write-ahead log | the memtables have its content. A flush writes them to SST files, and starts a new log |
//! | an SST file, the snapshot, `CURRENT` | they never change, so they are copied back |
//! | the manifest | RocksDB keeps appending to the deleted file. It is copied after each change, until the database is reopened |

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::thread::sleep;
use std::time::SystemTime;

use super::generation::flush_all;
use super::held_file::{HeldFile, INCOMPLETE_COPY, close_in_background, if_found};
use super::layout::Directory;
use super::open::read_current;
use super::snapshots::lock;
use super::{Db, files};
use crate::limits::{RESTORE_PASSES_MAX, RESTORE_PAUSE};
use crate::{RestoredFiles, StoreError};

/// The guard of one database.
pub(super) struct FileGuard(Mutex<Files>);

struct Files {
    db: Arc<Db>,
    directory: Directory,
    immutable: BTreeMap<PathBuf, HeldFile>,
    /// The write-ahead logs, by number.
    wals: BTreeMap<u64, HeldFile>,
    manifest: Option<HeldFile>,
    /// The size of the last copy of a deleted manifest.
    manifest_copy_bytes: Option<u64>,
    /// The modification times of the directories before the last check that found every file.
    checked: Option<DirectoryTimes>,
    /// Restored files that were not reported yet.
    restored: Vec<PathBuf>,
}

type DirectoryTimes = [Option<SystemTime>; 2];

impl FileGuard {
    /// Opens the files of a database.
    pub(super) fn open(db: Arc<Db>, directory: Directory) -> Result<FileGuard, StoreError> {
        let mut files = Files {
            db,
            directory,
            immutable: BTreeMap::new(),
            wals: BTreeMap::new(),
            manifest: None,
            manifest_copy_bytes: None,
            checked: None,
            restored: Vec::new(),
        };
        files.restore_once()?;
        Ok(FileGuard(Mutex::new(files)))
    }

    /// Makes sure that the next start finds what was just synced. Takes a few system calls unless a directory has changed.
    pub(super) fn confirm_sync(&self) -> Result<(), StoreError> {
        let mut files = lock(&self.0);
        if files.are_unchanged()? { Ok(()) } else { files.restore() }
    }

    /// Closes the files that the engine has deleted, and removes a copy that a crash has left.
    pub(super) fn release_obsolete(&self) -> Result<(), StoreError> {
        let mut guarded = lock(&self.0);
        guarded.restore()?;
        files::remove(&guarded.directory.database().join(INCOMPLETE_COPY))
    }

    /// Checks every file. Returns those that were restored since the last call.
    pub(super) fn restore(&self) -> Result<RestoredFiles, StoreError> {
        let mut files = lock(&self.0);
        files.restore()?;
        let paths = std::mem::take(&mut files.restored);
        Ok(RestoredFiles { paths, needs_reopen: files.manifest_copy_bytes.is_some() })
    }
}

impl Files {
    fn are_unchanged(&mut self) -> Result<bool, StoreError> {
        if self.manifest_copy_bytes.is_some() || self.checked != Some(self.directory_times()?) {
            return Ok(false);
        }
        // A directory's time is coarse, and does not show that a file was emptied.
        Ok(self.newest_lost_wal()?.is_none())
    }

    fn directory_times(&self) -> Result<DirectoryTimes, StoreError> {
        let modified = |path: PathBuf| if_found(fs::metadata(path).and_then(|metadata| metadata.modified()));
        Ok([modified(self.directory.database())?, modified(self.directory.snapshots())?])
    }

    /// Repeats until a pass finds every file, because the other program may still be deleting.
    fn restore(&mut self) -> Result<(), StoreError> {
        self.checked = None;
        let mut failure = StoreError::engine("restore deleted files", "another program keeps deleting them");
        for _ in 0..RESTORE_PASSES_MAX {
            let times = self.directory_times()?;
            let restored_before = self.restored.len();
            match self.restore_once() {
                Ok(()) if self.restored.len() == restored_before => {
                    self.checked = Some(times);
                    return Ok(());
                }
                Ok(()) => {}
                // A flood of connections must not end a healthy node. The next check opens the new files.
                Err(error) if error.is_exhaustion() && self.are_held_files_in_place()? => return Ok(()),
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }

    /// The part of the check that opens no file.
    fn are_held_files_in_place(&mut self) -> Result<bool, StoreError> {
        for held in self.immutable.values().chain(&self.manifest) {
            if !held.is_at_path()? {
                return Ok(false);
            }
        }
        Ok(self.newest_lost_wal()? < Some(self.first_needed_wal()?))
    }

    fn restore_once(&mut self) -> Result<(), StoreError> {
        self.restore_directories()?;
        self.restore_immutable()?;
        self.restore_manifest()?;
        self.restore_wals()
    }

    fn restore_directories(&mut self) -> Result<(), StoreError> {
        for path in [self.directory.database(), self.directory.snapshots()] {
            if path.exists() {
                continue;
            }
            sleep(RESTORE_PAUSE);
            let missing: Vec<&Path> = path.ancestors().take_while(|ancestor| !ancestor.exists()).collect();
            let created = DirBuilder::new().recursive(true).mode(0o700).create(&path);
            created.map_err(StoreError::during("restore a deleted directory"))?;
            missing.into_iter().filter_map(Path::parent).try_for_each(files::sync_directory)?;
            self.restored.push(path);
        }
        Ok(())
    }

    fn restore_immutable(&mut self) -> Result<(), StoreError> {
        let needed = self.needed_immutable()?;
        let obsolete = self.immutable.extract_if(.., |path, _| !needed.contains(path));
        close_in_background(obsolete.map(|(_, file)| file).collect());

        for path in needed {
            if let Some(held) = self.immutable.get(&path)
                && held.is_at_path()?
            {
                continue;
            }
            if let Some(file) = HeldFile::open(&path)? {
                self.immutable.insert(path, file);
                continue;
            }
            // The engine itself deletes a file that has become obsolete since the first look.
            if !self.needed_immutable()?.contains(&path) {
                continue;
            }

            let Some(held) = self.immutable.get_mut(&path) else { return Err(unrestorable(&path)) };
            held.copy_back()?;
            self.restored.push(path);
        }
        Ok(())
    }

    fn needed_immutable(&self) -> Result<BTreeSet<PathBuf>, StoreError> {
        let database = self.directory.database();
        let live = self.db.live_files().map_err(StoreError::during("list the SST files"))?;
        let mut needed: BTreeSet<_> =
            live.iter().map(|file| database.join(file.name.trim_start_matches('/'))).collect();
        needed.insert(database.join("CURRENT"));

        let snapshot = read_current(&self.db)?.snapshot;
        needed.extend((snapshot > 0).then(|| self.directory.snapshot(snapshot)));
        Ok(needed)
    }

    fn restore_manifest(&mut self) -> Result<(), StoreError> {
        if let Some(manifest) = &self.manifest
            && manifest.is_at_path()?
        {
            return Ok(());
        }

        // RocksDB itself replaces a large manifest, and names the new one in `CURRENT` first.
        let database = self.directory.database();
        let name = fs::read_to_string(database.join("CURRENT")).map_err(StoreError::during("find the manifest"))?;
        let path = database.join(name.trim());
        let Some(manifest) = self.manifest.as_mut().filter(|manifest| manifest.path == path) else {
            self.manifest = Some(HeldFile::open(&path)?.ok_or_else(|| unrestorable(&path))?);
            return Ok(());
        };

        let is_lost = self.manifest_copy_bytes.is_none() || !path.exists();
        if is_lost {
            // The copy lags behind each flush and compaction. It stays valid as long as the files that it names exist.
            self.db.disable_file_deletions().map_err(StoreError::during("keep obsolete files"))?;
        }
        if is_lost || self.manifest_copy_bytes != Some(manifest.bytes()?) {
            self.manifest_copy_bytes = Some(manifest.copy_back()?);
        }
        self.restored.extend(is_lost.then_some(path));

        // If the directory was deleted too, RocksDB still syncs the deleted one.
        files::sync_directory(&database)
    }

    fn restore_wals(&mut self) -> Result<(), StoreError> {
        let first_needed = self.first_needed_wal()?;
        self.hold_wals(first_needed)?;

        // There is always a current log. If none is held, it was deleted right after its creation.
        let lost = if self.wals.is_empty() { Some(first_needed) } else { self.newest_lost_wal()? };
        let Some(lost) = lost else { return Ok(()) };
        // RocksDB itself deletes a log that has become obsolete since the first look.
        if lost < self.first_needed_wal()? {
            return Ok(());
        }

        sleep(RESTORE_PAUSE);
        // A flush that fails is final, and it would fail without its directory.
        self.restore_directories()?;
        flush_all(&self.db, "save the content of a deleted write-ahead log")?;
        self.restored.push(self.directory.database().join(format!("{lost:06}.log")));
        Ok(())
    }

    fn first_needed_wal(&self) -> Result<u64, StoreError> {
        let number = self.db.property_int_value("rocksdb.min-log-number-to-keep");
        Ok(number.map_err(StoreError::during("find the write-ahead log"))?.expect("RocksDB has this property"))
    }

    /// Opens the new logs, and closes the obsolete ones.
    fn hold_wals(&mut self, first_needed: u64) -> Result<(), StoreError> {
        const ACTION: &str = "list the database";
        let obsolete = self.wals.extract_if(..first_needed, |_, _| true);
        close_in_background(obsolete.map(|(_, file)| file).collect());

        for entry in fs::read_dir(self.directory.database()).map_err(StoreError::during(ACTION))? {
            let path = entry.map_err(StoreError::during(ACTION))?.path();
            let is_new = |number: &u64| *number >= first_needed && !self.wals.contains_key(number);
            if let Some(number) = wal_number(&path).filter(is_new)
                && let Some(file) = HeldFile::open(&path)?
            {
                self.wals.insert(number, file);
            }
        }
        Ok(())
    }

    fn newest_lost_wal(&mut self) -> Result<Option<u64>, StoreError> {
        for (number, wal) in self.wals.iter_mut().rev() {
            if !wal.is_at_path()? || wal.was_emptied()? {
                return Ok(Some(*number));
            }
        }
        Ok(None)
    }
}

fn wal_number(path: &Path) -> Option<u64> {
    path.file_name()?.to_str()?.strip_suffix(".log")?.parse().ok()
}

/// The error for a file that was deleted before the guard could open it.
fn unrestorable(path: &Path) -> StoreError {
    StoreError::damaged(format!("the database, which lacks {},", path.display()))
}
