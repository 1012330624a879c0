//! Databases of other versions: the legacy checksums are valid, and a later format is rejected without a change on disk.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use crate::rocks::layout::{Directory, own_key};
use crate::rocks::{DiskKeys, RocksEngine, RocksOptions, preview};
use crate::suite::{append, put};
use crate::{Engine, StoreError, checksum};

/// A closed database with a log, a row and a snapshot. `form` replaces the record with its format version.
fn database(form: Option<&[u8]>) -> tempfile::TempDir {
    let root = tempfile::tempdir().unwrap();
    let engine = RocksEngine::open(root.path(), &RocksOptions::default()).unwrap();
    append(&engine, 0..2).unwrap();
    engine.commit(vec![put("key", "value")], b"meta".to_vec()).unwrap();
    engine.build_snapshot("one").unwrap();
    if let Some(form) = form {
        engine.database().put(own_key::FORM, form).unwrap();
    }
    root
}

fn files(directory: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let paths = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    let read =
        |path: PathBuf| if path.is_dir() { files(&path) } else { [(path.clone(), fs::read(path).unwrap())].into() };
    paths.flat_map(read).collect()
}

#[test]
fn a_preview_reads_values_and_changes_no_file() {
    let root = database(None);
    let before = files(root.path());
    let found = preview(root.path(), &RocksOptions::default(), b"key", &DiskKeys::default()).unwrap();
    let values = [found.meta, found.last_entry, found.row].map(|value| String::from_utf8(value.unwrap()).unwrap());
    assert_eq!(values, ["meta", "entry 1", "value"]);
    assert!(!found.is_legacy && files(root.path()) == before);
}

#[test]
fn a_later_format_is_rejected_whatever_its_checksum() {
    let form = 3_u64.to_be_bytes();
    // Format 3 with a valid checksum, and with an arbitrary one.
    for stored in [checksum::seal(b"form", &form), [[7; 8], form].concat()] {
        let root = database(Some(&stored));
        let before = files(root.path());
        let expected = Some(StoreError::UnknownFormat { what: "the database", found: 3, known: 2 });
        assert_eq!(preview(root.path(), &RocksOptions::default(), b"key", &DiskKeys::default()).err(), expected);
        assert!(files(root.path()) == before);
        assert_eq!(RocksEngine::open(root.path(), &RocksOptions::default()).err(), expected);
    }
}

#[test]
fn a_snapshot_of_a_later_format_is_rejected() {
    let root = database(None);
    fs::write(Directory::new(root.path()).snapshot(1), b"LOCKSNP\x03").unwrap();
    let error = preview(root.path(), &RocksOptions::default(), b"key", &DiskKeys::default()).unwrap_err();
    assert!(matches!(error, StoreError::UnknownFormat { found: 3, known: 2, .. }), "{error}");
}

#[test]
fn a_legacy_database_opens_and_is_closed_to_its_own_program() {
    let stored = |form: u64| [checksum::legacy(b"form", &form.to_be_bytes()), form.to_be_bytes()].concat();
    let root = database(Some(&stored(1)));

    // The first open changes the format from 1 to 0 (`FORM_MIXED`), which the legacy release rejects.
    for _ in 0..2 {
        assert!(preview(root.path(), &RocksOptions::default(), b"key", &DiskKeys::default()).unwrap().is_legacy);
        let engine = RocksEngine::open(root.path(), &RocksOptions::default()).unwrap();
        assert_eq!(engine.database().get(own_key::FORM).unwrap(), Some(stored(0)));
    }
}
