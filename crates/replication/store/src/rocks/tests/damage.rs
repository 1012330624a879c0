//! Damaged bytes, torn tails, and disks that were rolled back.

use std::fs;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use tempfile::TempDir;

use crate::rocks::{LostEntries, RocksEngine, RocksOptions, layout::Directory};
use crate::suite::{Harness, RocksHarness, append, copy_directory, put};
use crate::{Engine, StoreError};

fn open(directory: &Path) -> Result<RocksEngine, StoreError> {
    RocksEngine::open(directory, &RocksOptions::default())
}

fn last(engine: &RocksEngine) -> Option<u64> {
    engine.last_entry().unwrap().map(|entry| entry.index)
}

#[test]
fn a_changed_value_is_damage_and_not_data() {
    let harness = RocksHarness::new();
    let engine = &harness.engine;
    let db = harness.engine.database();
    append(&**engine, 0..3).unwrap();
    engine.put_record("vote", b"1", true).unwrap();
    engine.commit(Vec::new(), b"meta".to_vec()).unwrap();

    // Write to RocksDB directly, so that the engine's checksums do not match.
    let log = db.cf_handle("log").unwrap();
    let records = db.cf_handle("records").unwrap();
    let entry = db.get_cf(&log, 0_u64.to_be_bytes()).unwrap().unwrap();
    // A valid entry at the wrong index is damage, too.
    db.put_cf(&log, 1_u64.to_be_bytes(), entry).unwrap();
    db.put_cf(&records, "vote", b"????????2").unwrap();
    db.put("meta", b"short").unwrap();

    let damaged = |what: &str| StoreError::damaged(what);
    assert_eq!(engine.entries(0, 1, 100).unwrap().len(), 1);
    assert_eq!(engine.entries(0, 3, 100).unwrap_err(), damaged("log entry 1"));
    assert_eq!(engine.record("vote").unwrap_err(), damaged("the record vote"));
    assert_eq!(engine.view().meta().unwrap_err(), damaged("the record meta"));
}

#[test]
fn a_hole_in_the_log_is_damage() {
    let harness = RocksHarness::new();
    let engine = &harness.engine;
    let db = harness.engine.database();
    append(&**engine, 0..5).unwrap();
    db.delete_cf(&db.cf_handle("log").unwrap(), 2_u64.to_be_bytes()).unwrap();
    assert_eq!(engine.entries(0, 2, 100).unwrap().len(), 2);
    assert_eq!(engine.entries(0, 5, 100).unwrap_err(), StoreError::damaged("the log, which lacks entry 2,"));
    assert_eq!(engine.entries(2, 5, 100).unwrap_err(), StoreError::damaged("the log, which lacks entry 2,"));
}

#[test]
fn a_database_that_was_rolled_back_is_reported() {
    let harness = RocksHarness::new();
    append(&*harness.engine, 0..3).unwrap();
    let earlier = copy_directory(harness.directory.path());
    append(&*harness.engine, 3..6).unwrap();
    let RocksHarness { directory, engine, .. } = harness;
    assert_eq!(engine.lost_entries(), None);
    drop(engine);

    // Roll back only the database. The high-water file beside it still says that entry 5 was synced.
    let database = Directory::new(directory.path()).database();
    fs::remove_dir_all(&database).unwrap();
    fs::rename(Directory::new(earlier.path()).database(), &database).unwrap();
    for _ in 0..2 {
        let engine = open(directory.path()).unwrap();
        assert_eq!(engine.lost_entries(), Some(LostEntries { synced: 5, found: Some(2) }), "and at every open");
    }

    // A database that is gone is reported, too.
    fs::remove_dir_all(&database).unwrap();
    assert_eq!(open(directory.path()).unwrap().lost_entries(), Some(LostEntries { synced: 5, found: None }));
}

#[test]
fn a_log_that_was_shortened_on_purpose_is_not_reported() {
    let check = |shorten: &dyn Fn(&RocksEngine), expected| {
        let mut harness = RocksHarness::new();
        append(&*harness.engine, 0..6).unwrap();
        shorten(&harness.engine);
        harness.crash(0);
        assert_eq!((harness.engine.lost_entries(), last(&harness.engine)), (None, expected));
    };

    check(&|engine| engine.truncate_from(2).unwrap(), Some(1));
    check(&|engine| engine.truncate_from(0).unwrap(), None);
    check(&|engine| engine.purge_to(5).unwrap(), None);
    check(&|engine| engine.purge_to(50).unwrap(), None);
    check(&|engine| [engine.purge_to(2), engine.truncate_from(3)].into_iter().for_each(Result::unwrap), None);
}

/// A directory with six synced entries and a commit, as a killed process left it, and its write-ahead log.
fn directory_after_kill() -> (TempDir, PathBuf) {
    let harness = RocksHarness::new();
    for index in 0..6 {
        harness.engine.commit(vec![put("row", &index.to_string())], vec![index as u8]).unwrap();
        append(&*harness.engine, index..index + 1).unwrap();
    }
    let directory = copy_directory(harness.directory.path());
    let files = fs::read_dir(Directory::new(directory.path()).database()).unwrap().map(|file| file.unwrap().path());
    let logs: Vec<_> = files.filter(|path| path.extension().is_some_and(|extension| extension == "log")).collect();
    let [log] = logs.as_slice() else { panic!("one write-ahead log: {logs:?}") };
    let log = log.clone();
    (directory, log)
}

#[test]
fn a_torn_tail_is_cut_off_and_reported_if_it_was_synced() {
    let (directory, log) = directory_after_kill();
    let bytes = fs::read(&log).unwrap();
    for torn in [1, 10, 30] {
        let copy = copy_directory(directory.path());
        let log = Directory::new(copy.path()).database().join(log.file_name().unwrap());
        fs::write(&log, &bytes[..bytes.len() - torn]).unwrap();
        let engine = open(copy.path()).unwrap();
        assert_eq!(last(&engine), Some(4), "torn by {torn}");
        assert_eq!(engine.lost_entries(), Some(LostEntries { synced: 5, found: Some(4) }), "torn by {torn}");
    }
}

#[test]
fn a_lost_vote_is_damage_although_no_entry_is_missing() {
    let harness = RocksHarness::new();
    append(&*harness.engine, 0..3).unwrap();
    harness.engine.put_record("vote", b"term 7", true).unwrap();
    let before = copy_directory(harness.directory.path());
    harness.engine.put_record("committed", b"2", false).unwrap();
    harness.engine.put_record("vote", b"term 8", true).unwrap();
    let after = copy_directory(harness.directory.path());
    assert_eq!(open(after.path()).unwrap().record("vote").unwrap().as_deref(), Some(b"term 8".as_slice()));

    // The same directory with a database that ends before the second vote.
    let database = Directory::new(after.path()).database();
    fs::remove_dir_all(&database).unwrap();
    fs::rename(Directory::new(before.path()).database(), &database).unwrap();
    let rejected = open(after.path()).err().expect("the node could vote twice in a term");
    assert_eq!(rejected, StoreError::damaged("the database, which lacks a record that was synced,"));
}

/// Opens on a separate thread, so that the test ends even if RocksDB hangs.
fn open_in_time(directory: &TempDir) -> Result<RocksEngine, StoreError> {
    let (sender, receiver) = mpsc::channel();
    let path = directory.path().to_owned();
    thread::spawn(move || sender.send(open(&path)).ok());
    receiver.recv_timeout(Duration::from_secs(30)).expect("the open ends")
}

/// A RocksDB log record whose length is beyond the end of the file: checksum (4 bytes), length (2), type, some data.
fn torn_header(record_type: u8) -> [u8; 9] {
    [1, 2, 3, 4, 0xff, 0x7f, record_type, 8, 9]
}

#[test]
fn a_torn_tail_of_any_type_is_cut_off() {
    let (directory, log) = directory_after_kill();
    let bytes = fs::read(&log).unwrap();
    for record_type in (0..=13).chain(127..=133).chain([u8::MAX]) {
        fs::write(&log, [bytes.as_slice(), &torn_header(record_type)].concat()).unwrap();
        let copy = copy_directory(directory.path());
        let engine = open_in_time(&copy).unwrap();
        assert_eq!((last(&engine), engine.lost_entries()), (Some(5), None), "type {record_type}");
    }
}

#[test]
fn a_flipped_bit_in_any_header_ends_the_open() {
    let (directory, log) = directory_after_kill();
    let database = Directory::new(directory.path()).database();
    let manifest = database.join(fs::read_to_string(database.join("CURRENT")).unwrap().trim());
    for (file, name) in [(log, "the write-ahead log"), (manifest, "MANIFEST")] {
        let bytes = fs::read(&file).unwrap();
        // The type byte of the second record. A header has 7 bytes: checksum (4), length (2), type (1).
        let place = 7 + usize::from(u16::from_le_bytes([bytes[4], bytes[5]])) + 6;
        for bit in 0..8 {
            let mut flipped = bytes.clone();
            flipped[place] ^= 1 << bit;
            fs::write(&file, flipped).unwrap();
            let copy = copy_directory(directory.path());
            let rejected = open_in_time(&copy).err().unwrap_or_else(|| panic!("{name}, bit {bit}"));
            assert!(rejected.to_string().contains(name), "bit {bit}: {rejected}");
        }
        fs::write(&file, bytes).unwrap();
    }
}

#[test]
fn damage_before_the_tail_fails_the_open() {
    let (directory, log) = directory_after_kill();
    let mut bytes = fs::read(&log).unwrap();
    let position = bytes.windows(7).position(|window| window == b"entry 2").unwrap();
    bytes[position] ^= 1;
    fs::write(&log, bytes).unwrap();
    let error = open(directory.path()).err().expect("acknowledged entries are not dropped in silence");
    assert_eq!(error.to_string(), "the write-ahead log (Corruption: checksum mismatch) is damaged");
}

#[test]
fn a_derived_file_that_is_gone_empty_or_changed_is_made_again() {
    let pristine = populated_directory();
    let expected = contents(&open(copy_directory(pristine.path()).path()).unwrap()).unwrap();
    let harms: [fn(&Path); 3] =
        [|file| fs::remove_file(file).unwrap(), |file| fs::write(file, b"").unwrap(), |file| flip(file, None)];
    let derived: [fn(&Directory) -> PathBuf; 3] =
        [|directory| directory.snapshot(1), Directory::high_water, Directory::synced_records];

    for (harm, file) in harms.into_iter().flat_map(|harm| derived.map(|file| (harm, file))) {
        let copy = copy_directory(pristine.path());
        harm(&file(&Directory::new(copy.path())));
        let engine = open(copy.path()).unwrap();
        assert_eq!(contents(&engine).unwrap(), expected);
        assert_eq!(engine.snapshots.check(&|| false), Ok(()));
    }
}

#[test]
fn a_running_engine_replaces_a_decayed_write_ahead_log_and_reports_a_decayed_manifest() {
    let harness = RocksHarness::new();
    let engine = &harness.engine;
    let database = Directory::new(harness.directory.path()).database();
    append(&**engine, 0..3).unwrap();
    assert_eq!(engine.decayed_files().unwrap(), [] as [PathBuf; 0]);
    append(&**engine, 3..6).unwrap();

    let log = files(&database).into_iter().find(|path| path.extension().is_some_and(|extension| extension == "log"));
    flip(&log.unwrap(), Some(20));
    assert_eq!(engine.decayed_files().unwrap(), [] as [PathBuf; 0]);
    assert_eq!(last(&open(copy_directory(harness.directory.path()).path()).unwrap()), Some(5));

    let current = database.join("CURRENT");
    let manifest = database.join(fs::read_to_string(&current).unwrap().trim());
    flip(&manifest, Some(20));
    flip(&current, Some(3));
    for _ in 0..2 {
        assert_eq!(engine.decayed_files().unwrap(), [manifest.clone(), current.clone()]);
    }
}

/// Flips a bit in place, by default in the middle of the file.
pub(super) fn flip(file: &Path, offset: Option<usize>) {
    let bytes = fs::read(file).unwrap();
    let offset = offset.unwrap_or(bytes.len() / 2);
    let file = fs::OpenOptions::new().write(true).open(file).unwrap();
    file.write_all_at(&[bytes[offset] ^ 1], offset as u64).unwrap();
}

#[test]
fn a_directory_cannot_be_opened_twice() {
    let harness = RocksHarness::new();
    assert!(open(harness.directory.path()).is_err());
    let RocksHarness { directory, engine, .. } = harness;
    drop(engine);
    open(directory.path()).unwrap();
}

/// The whole content of a directory.
#[derive(Debug, PartialEq, Eq)]
struct Contents {
    entries: Vec<crate::LogEntry>,
    vote: Option<Vec<u8>>,
    committed: Option<Vec<u8>>,
    rows: Vec<crate::Row>,
    meta: Option<Vec<u8>>,
}

fn contents(engine: &RocksEngine) -> Result<Contents, StoreError> {
    engine.scrub(&|| false)?;
    let view = engine.view();
    Ok(Contents {
        // `populated_directory` purges the entries up to 5.
        entries: engine.entries(6, u64::MAX, usize::MAX)?,
        vote: engine.record("vote")?,
        committed: engine.record("committed")?,
        rows: view.scan(b"", b"", usize::MAX)?,
        meta: view.meta()?,
    })
}

/// A directory with data in each kind of file: tables and log, partly in files and partly in the write-ahead log, records, a purged
/// log and a snapshot. The last write is a synced entry.
fn populated_directory() -> TempDir {
    let harness = RocksHarness::new();
    let engine = &harness.engine;
    let db = harness.engine.database();
    let write = |index: u64| {
        let value = format!("value {index} {}", "x".repeat(300));
        engine.commit(vec![put(&format!("row {index}"), &value)], vec![index as u8; 40]).unwrap();
        engine.put_record("committed", &index.to_be_bytes(), false).unwrap();
        append(&**engine, index..index + 1).unwrap();
    };

    (0..20).for_each(write);
    engine.put_record("vote", b"vote of term 7", true).unwrap();
    engine.build_snapshot("one").unwrap();
    engine.purge_to(5).unwrap();
    for family in ["default", "log", "records", "tables-0"] {
        db.flush_cf(&db.cf_handle(family).unwrap()).unwrap();
    }

    (20..40).for_each(write);
    engine.put_record("vote", b"vote of term 8", true).unwrap();
    (40..45).for_each(write);
    copy_directory(harness.directory.path())
}

/// Every file below a directory.
pub(super) fn files(directory: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    entries.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

/// How a flipped bit shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Symptom {
    OpenFails,
    EntriesLost,
    ReadFails,
    Harmless,
}

/// Flips a bit in a copy of the directory. Panics if the content changes undetected.
fn flip_bit(pristine: &Path, file: &Path, offset: usize, expected: &Contents) -> Symptom {
    let copy = copy_directory(pristine);
    let target = copy.path().join(file);
    let mut bytes = fs::read(&target).unwrap();
    bytes[offset] ^= 1 << (offset % 8);
    fs::write(&target, &bytes).unwrap();
    let place = || format!("{} at {offset} of {}", file.display(), bytes.len());

    let engine = match open(copy.path()) {
        Ok(engine) => engine,
        Err(StoreError::Damaged { .. }) => return Symptom::OpenFails,
        Err(other) => panic!("{}: {other:?} does not say that it is damaged", place()),
    };
    if engine.lost_entries().is_some() {
        return Symptom::EntriesLost;
    }
    match contents(&engine) {
        Ok(found) => {
            assert_eq!(&found, expected, "{}", place());
            Symptom::Harmless
        }
        Err(StoreError::Damaged { .. }) => Symptom::ReadFails,
        Err(other) => panic!("{}: {other:?} does not say that it is damaged", place()),
    }
}

#[test]
fn a_changed_byte_in_any_file_is_found_or_harmless() {
    const OFFSETS: usize = 12;
    let pristine = populated_directory();
    let reference = copy_directory(pristine.path());
    let expected = contents(&open(reference.path()).unwrap()).unwrap();
    assert_eq!((expected.entries.len(), expected.rows.len()), (39, 45));

    // Flip bits at evenly spaced offsets of each file, and count the outcomes by kind of file.
    let mut outcomes = std::collections::BTreeMap::<(String, Symptom), u32>::new();
    for path in files(pristine.path()) {
        let file = path.strip_prefix(pristine.path()).unwrap();
        let length = fs::metadata(&path).unwrap().len() as usize;
        let kind = path.extension().or(path.file_name()).unwrap().to_string_lossy().into_owned();
        let kind = kind.split_once('-').map_or(kind.clone(), |(kind, _)| kind.to_owned());
        for step in 0..OFFSETS.min(length) {
            let outcome = flip_bit(pristine.path(), file, step * length / OFFSETS.min(length), &expected);
            *outcomes.entry((kind.clone(), outcome)).or_default() += 1;
        }
    }

    // Each kind of file with data must have had a flip that was detected.
    let found = |kind: &str| {
        [Symptom::OpenFails, Symptom::EntriesLost, Symptom::ReadFails]
            .iter()
            .any(|outcome| outcomes.contains_key(&(kind.to_owned(), *outcome)))
    };
    for kind in ["log", "sst", "MANIFEST", "CURRENT"] {
        assert!(found(kind), "no change in a {kind} was found: {outcomes:?}");
    }
}
