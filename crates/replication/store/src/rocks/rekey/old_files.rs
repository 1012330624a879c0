//! The last step of a rekey: RocksDB is made to delete each file with values from before the switch. The step ends when the
//! directory shows that they are gone. It can be repeated, also after a restart.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::Instant;

use rocksdb::{BottommostLevelCompaction, CompactOptions};

use super::run::{Halt, INTERRUPTED, Rekey, RekeyStep};
use crate::StoreError;
use crate::limits::{OLD_FILES_POLL_INTERVAL, OLD_FILES_WAIT_MAX};
use crate::rocks::generation::flush_all;
use crate::rocks::layout::family;
use crate::rocks::{Db, files};

const ACTION: &str = "remove the files of the previous disk key";

impl Rekey<'_> {
    pub(super) fn remove_old_files(&self, switch_sequence: u64) -> Result<(), Halt> {
        let db = &self.engine.db;
        let directory = &self.engine.snapshots.directory;
        self.wait_for("a view of the previous tables", || Ok(!has_view_before(db, switch_sequence)?))?;

        self.check_room(0)?;
        let logs = list(db.path(), "log")?;
        flush_all(db, ACTION)?;
        // The switch has overwritten the meta value and the records within their families.
        rewrite(db, family::DEFAULT)?;
        rewrite(db, family::RECORDS)?;
        self.wait_for("a write-ahead log", || Ok(list(db.path(), "log")?.is_disjoint(&logs)))?;

        // A running compaction of a dropped family can add files during the first round, which lasts until it has ended.
        for _ in 0..2 {
            delete_orphans(db)?;
            let unused = unused_sst_files(db)?;
            self.wait_for("an SST file", || Ok(unused_sst_files(db)?.is_disjoint(&unused)))?;
        }

        self.engine.guard.release_obsolete()?;
        files::sync_directory(&directory.database())?;
        files::sync_directory(&directory.snapshots())?;
        (self.reached)(RekeyStep::Cleaned);
        faults::point("store.rekey.cleaned");
        Ok(())
    }

    fn wait_for(&self, what: &str, is_gone: impl Fn() -> Result<bool, StoreError>) -> Result<(), Halt> {
        let begun = Instant::now();
        while !is_gone()? {
            if self.must_give_way() || begun.elapsed() > OLD_FILES_WAIT_MAX {
                tracing::info!(in_use = what, "cannot remove the files of the previous disk key yet");
                return Err(INTERRUPTED);
            }
            sleep(OLD_FILES_POLL_INTERVAL);
        }
        Ok(())
    }
}

fn has_view_before(db: &Db, sequence: u64) -> Result<bool, StoreError> {
    let oldest = db.property_int_value("rocksdb.oldest-snapshot-sequence").map_err(StoreError::during(ACTION))?;
    // RocksDB reports 0 if there is no view.
    Ok((1..sequence).contains(&oldest.expect("RocksDB has this property")))
}

/// Replaces all files of a family by ones without overwritten values.
fn rewrite(db: &Db, name: &str) -> Result<(), StoreError> {
    let family = db.cf_handle(name).expect("the family is made when the database is opened");
    let before = live_files(db, |owner| owner == name)?;
    let mut options = CompactOptions::default();
    options.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
    db.compact_range_cf_opt(&family, None::<&[u8]>, None::<&[u8]>, &options);

    // RocksDB's C interface does not return the error of a compaction.
    if !live_files(db, |owner| owner == name)?.is_disjoint(&before) {
        return Err(StoreError::engine(ACTION, format!("failed to compact the column family {name}")));
    }
    Ok(())
}

/// Makes RocksDB scan its directory for files that it does not need, which it otherwise does every six hours. Only that finds the
/// output of a compaction whose family was dropped.
fn delete_orphans(db: &Db) -> Result<(), StoreError> {
    // These calls nest, so nothing is deleted while the file guard keeps obsolete files.
    db.disable_file_deletions().map_err(StoreError::during(ACTION))?;
    db.enable_file_deletions().map_err(StoreError::during(ACTION))
}

/// The files that are obsolete, or that RocksDB is still writing.
fn unused_sst_files(db: &Db) -> Result<BTreeSet<PathBuf>, StoreError> {
    let existing = list(db.path(), "sst")?;
    Ok(&existing - &live_files(db, |_| true)?)
}

fn live_files(db: &Db, is_of_family: impl Fn(&str) -> bool) -> Result<BTreeSet<PathBuf>, StoreError> {
    let live = db.live_files().map_err(StoreError::during(ACTION))?;
    let selected = live.iter().filter(|file| is_of_family(&file.column_family_name));
    Ok(selected.map(|file| db.path().join(file.name.trim_start_matches('/'))).collect())
}

fn list(directory: &Path, extension: &str) -> Result<BTreeSet<PathBuf>, StoreError> {
    let mut paths = BTreeSet::new();
    for entry in fs::read_dir(directory).map_err(StoreError::during(ACTION))? {
        let path = entry.map_err(StoreError::during(ACTION))?.path();
        if path.extension().is_some_and(|found| found == extension) {
            paths.insert(path);
        }
    }
    Ok(paths)
}
