//! Files that another program deletes while the database is open.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use crate::suite::{Harness, RocksHarness, append, put};
use crate::{Engine, RestoredFiles};

/// An engine with SST files, a snapshot, and writes that are only in its write-ahead log.
fn filled() -> RocksHarness {
    let mut harness = RocksHarness::new();
    append(&*harness.engine, 0..2).unwrap();
    harness.engine.build_snapshot("first").unwrap();
    // The next open writes SST files.
    harness.crash(0);
    harness.engine.database().wait_for_compact(&rocksdb::WaitForCompactOptions::default()).unwrap();
    harness.engine.commit(vec![put("row", "value")], b"meta".to_vec()).unwrap();
    append(&*harness.engine, 2..4).unwrap();
    harness.engine.restore_files().unwrap();
    harness
}

/// The files whose names contain `part`. There must be one.
fn files(harness: &RocksHarness, part: &str) -> Vec<PathBuf> {
    let directories = ["", "database", "snapshots"].map(|name| harness.directory.path().join(name));
    let entries = directories.iter().flat_map(|directory| fs::read_dir(directory).unwrap()).map(Result::unwrap);
    let matching = entries.filter(|entry| entry.file_name().to_string_lossy().contains(part));
    let paths: Vec<_> = matching.map(|entry| entry.path()).collect();
    assert!(!paths.is_empty(), "no file has {part} in its name");
    paths
}

fn assert_whole_after_crash(mut harness: RocksHarness, entries: usize) {
    harness.crash(0);
    let engine = &harness.engine;
    assert_eq!(engine.lost_entries(), None);
    assert_eq!(engine.entries(0, u64::MAX, usize::MAX).unwrap().len(), entries);
    assert_eq!(engine.view().get(b"row").unwrap(), Some(b"value".to_vec()));
    engine.scrub(&|| false).unwrap();
}

fn delete(path: &Path) {
    fs::remove_file(path).unwrap();
}

fn empty(path: &Path) {
    File::create(path).unwrap();
}

fn rotate(path: &Path) {
    fs::rename(path, path.with_extension("log.1")).unwrap();
    empty(path);
}

#[test]
fn an_append_after_the_loss_of_the_write_ahead_log_survives() {
    for lose in [delete, empty, rotate] {
        let harness = filled();
        for index in 4..6 {
            lose(files(&harness, ".log").iter().max().unwrap());
            append(&*harness.engine, index..index + 1).unwrap();
            // The new log is empty, and emptying it would lose nothing.
            harness.engine.put_record("vote", b"1", true).unwrap();
        }
        assert_eq!(harness.engine.restore_files().unwrap().paths.len(), 2);
        assert_whole_after_crash(harness, 6);
    }
}

#[test]
fn a_vote_after_the_loss_of_the_write_ahead_log_survives() {
    let mut harness = filled();
    files(&harness, ".log").iter().for_each(|path| delete(path));
    harness.engine.put_record("vote", b"2", true).unwrap();
    harness.crash(0);
    assert_eq!(harness.engine.record("vote").unwrap(), Some(b"2".to_vec()));
}

#[test]
fn restore_files_saves_each_kind_of_file_without_a_write() {
    for part in [".log", ".sst", ".snapshot", "CURRENT", "MANIFEST", "high-water", "synced-records"] {
        let harness = filled();
        files(&harness, part).iter().for_each(|path| delete(path));
        let restored = harness.engine.restore_files().unwrap();
        assert!(!restored.paths.is_empty(), "{part}");
        assert_eq!(restored.needs_reopen, part == "MANIFEST", "{part}");
        assert_whole_after_crash(harness, 4);
    }
}

#[test]
fn a_deleted_directory_is_restored_and_survives_a_later_flush() {
    let harness = filled();
    fs::remove_dir_all(harness.directory.path()).unwrap();
    append(&*harness.engine, 4..5).unwrap();
    append(&*harness.engine, 5..6).unwrap();

    // The copy of the manifest does not know of this flush.
    let db = harness.engine.database();
    db.flush_cf(&db.cf_handle("log").unwrap()).unwrap();
    assert_whole_after_crash(harness, 6);
}

#[test]
fn files_that_the_engine_deletes_itself_are_not_restored() {
    let harness = filled();
    let db = harness.engine.database();
    for index in 4..16 {
        append(&*harness.engine, index..index + 1).unwrap();
        for name in ["log", "default", "tables-0"] {
            db.flush_cf(&db.cf_handle(name).unwrap()).unwrap();
        }
        harness.engine.build_snapshot("next").unwrap();
        harness.engine.purge_to(index - 1).unwrap();
    }
    assert_eq!(harness.engine.restore_files().unwrap(), RestoredFiles::default());
}
