//! Reads of a closed database, also of a damaged one.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use crypto::DiskKey;
use tempfile::TempDir;

use super::damage::{files, flip};
use crate::rocks::{Damage, DiskKeys, RocksEngine, RocksOptions, StoppedDatabase, synced_index};
use crate::suite::{append, copy_directory, put};
use crate::{Engine, StoreError, TableView};

const ROWS: u64 = 60;

/// An encrypted database as a killed process left it. Half of its rows and entries are only in the write-ahead log.
fn populated() -> (TempDir, DiskKeys) {
    let keys = DiskKeys { current: Some(DiskKey::generate()), next: None };
    let directory = tempfile::tempdir().unwrap();
    let engine = RocksEngine::open_with_keys(directory.path(), &RocksOptions::default(), &keys).unwrap();
    for index in 0..ROWS {
        engine.commit(vec![put(&format!("row {index:02}"), &"x".repeat(300))], vec![index as u8]).unwrap();
        append(&engine, index..index + 1).unwrap();
        if index == ROWS / 2 {
            crate::rocks::generation::flush_all(engine.database(), "flush").unwrap();
        }
    }
    (copy_directory(directory.path()), keys)
}

fn open(directory: &Path, keys: &DiskKeys) -> Result<StoppedDatabase, StoreError> {
    StoppedDatabase::open(directory, &RocksOptions::default(), keys)
}

fn bytes_of(directory: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    files(directory).into_iter().map(|file| (file.clone(), fs::read(file).unwrap())).collect()
}

fn largest(directory: &Path, extension: &str) -> PathBuf {
    let of_kind = files(directory).into_iter().filter(|file| file.extension().is_some_and(|own| own == extension));
    of_kind.max_by_key(|file| file.metadata().unwrap().len()).unwrap()
}

#[test]
fn a_closed_database_is_read_whole_and_stays_as_it_is() {
    let (directory, keys) = populated();
    let before = bytes_of(directory.path());
    let stopped = open(directory.path(), &keys).unwrap();

    assert_eq!(stopped.damage(), []);
    assert_eq!(stopped.scan(b"", b"", usize::MAX).unwrap().len() as u64, ROWS);
    assert_eq!(stopped.scan(b"row 1", b"row 15", 3).unwrap().last().unwrap().0, b"row 17");
    assert_eq!(stopped.meta().unwrap(), Some(vec![ROWS as u8 - 1]));
    let (entries, failure) = stopped.entries_after(9);
    assert_eq!((entries[0].index, entries.len() as u64, failure), (10, ROWS - 10, None));
    assert_eq!(synced_index(directory.path()), Some(ROWS - 1));
    drop(stopped);
    assert_eq!(bytes_of(directory.path()), before);
}

#[test]
fn a_flipped_bit_in_a_value_costs_one_row_which_is_named() {
    let (directory, keys) = populated();
    flip(&largest(directory.path(), "sst"), Some(150));
    let stopped = open(directory.path(), &keys).unwrap();

    assert_eq!(stopped.damage()[0], Damage::Row(b"row 00".to_vec()));
    assert_eq!(stopped.get(b"row 00"), Ok(None));
    assert_eq!(stopped.scan(b"", b"", usize::MAX).unwrap().len() as u64, ROWS - 1);
}

#[test]
fn no_flipped_bit_loses_or_changes_a_row_in_silence() {
    const OFFSETS: usize = 16;
    let (pristine, keys) = populated();
    let expected = open(pristine.path(), &keys).unwrap().scan(b"", b"", usize::MAX).unwrap();

    let mut partly_read = 0;
    for file in files(pristine.path()) {
        let length = file.metadata().unwrap().len() as usize;
        for step in 0..OFFSETS.min(length) {
            let copy = copy_directory(pristine.path());
            let offset = step * length / OFFSETS.min(length);
            flip(&copy.path().join(file.strip_prefix(pristine.path()).unwrap()), Some(offset));
            let before = bytes_of(copy.path());

            if let Ok(stopped) = open(copy.path(), &keys) {
                let rows = stopped.scan(b"", b"", usize::MAX).unwrap();
                let has_whole_log = stopped.entries_after(ROWS - 2).0.len() == 1;
                assert!(rows.iter().all(|row| expected.contains(row)), "{file:?} at {offset}");
                assert!(rows == expected || !stopped.damage().is_empty() || !has_whole_log, "{file:?} at {offset}");
                partly_read += usize::from(rows != expected);
            }
            assert!(bytes_of(copy.path()) == before, "{file:?} at {offset}");
        }
    }
    assert!(partly_read >= OFFSETS, "{partly_read}");
}
