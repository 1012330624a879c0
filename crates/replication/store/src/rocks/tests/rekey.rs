//! What a rekey leaves on disk, and how it ends when something gets in its way.

use std::cell::{Cell, RefCell};
use std::fs;
use std::sync::Barrier;
use std::thread;

use rocksdb::IteratorMode;

use crate::rocks::layout::Directory;
use crate::rocks::rekey::{Rekey, RekeyStep};
use crate::rocks::{Db, RocksOptions};
use crate::suite::{Harness, RocksHarness, append_all, copy_directory, files_below, put, receive_all, rows_of};
use crate::{Change, Engine, LogEntry, RekeyOutcome, StoreError};

/// Has no repetition, so its first occurrence in a block survives compression.
const CANARY: &str = "q7Zk2Vx9Lm4Rw8Tb";

/// Puts the canary into each kind of value, in SST files, the write-ahead log and the snapshot.
fn filled(mut harness: RocksHarness) -> RocksHarness {
    let engine = &harness.engine;
    for index in 0..2 {
        engine.compact().unwrap();
        append_all(&**engine, vec![LogEntry { index, bytes: CANARY.into() }]).unwrap();
        engine.commit(vec![put("kept", CANARY), put("deleted", CANARY)], CANARY.into()).unwrap();
        engine.put_record("vote", CANARY.as_bytes(), true).unwrap();
    }
    engine.commit(vec![Change::Delete("deleted".into())], CANARY.into()).unwrap();
    engine.build_snapshot("one").unwrap();
    harness.next_key();
    harness
}

pub(super) fn rekey_with(
    harness: &RocksHarness,
    stop: &dyn Fn() -> bool,
    reached: &dyn Fn(RekeyStep),
) -> Result<RekeyOutcome, StoreError> {
    let key = harness.keys.next.as_ref().unwrap();
    Rekey { engine: &harness.engine, key, reserve_bytes: 0, stop, reached }.run()
}

fn families(harness: &RocksHarness) -> Vec<String> {
    Db::list_cf(&RocksOptions::default().database(), harness.engine.database().path()).unwrap()
}

/// Bytes that identify the present values in a file: the canary, or its ciphertexts.
fn traces(harness: &RocksHarness) -> Vec<Vec<u8>> {
    if harness.keys.current.is_none() {
        return vec![CANARY.into()];
    }
    let db = harness.engine.database();
    let snapshot = fs::read(Directory::new(harness.directory.path()).snapshot(1)).unwrap();
    let mut values = vec![db.get("meta").unwrap().unwrap(), snapshot[32..].to_vec()];
    for name in ["log", "records", "tables-0"] {
        let rows = db.iterator_cf(&db.cf_handle(name).unwrap(), IteratorMode::Start);
        values.extend(rows.map(|row| row.unwrap().1.into_vec()));
    }
    // Compression can take the first and last bytes into a match with their neighbours.
    values.iter().map(|value| value[4..20].to_vec()).collect()
}

fn is_on_disk(harness: &RocksHarness, trace: &[u8]) -> bool {
    let copy = copy_directory(harness.directory.path());
    let mut contents = files_below(copy.path()).into_iter().map(|(path, _)| fs::read(path).unwrap());
    contents.any(|content| content.windows(trace.len()).any(|window| window == trace))
}

fn assert_whole_without_leftovers(harness: &RocksHarness) {
    let engine = &harness.engine;
    assert_eq!(rows_of(&*engine.view()), [(b"kept".to_vec(), CANARY.as_bytes().to_vec())]);
    assert_eq!(engine.entries(0, 9, usize::MAX).unwrap().len(), 2);
    assert_eq!(engine.record("vote").unwrap().unwrap(), CANARY.as_bytes());
    engine.scrub(&|| false).unwrap();
    assert_eq!(families(harness).len(), 4);
    assert_eq!(files_below(&Directory::new(harness.directory.path()).snapshots()).len(), 1);
}

#[test]
fn no_file_of_a_new_encrypted_database_has_a_value() {
    assert!(!is_on_disk(&filled(RocksHarness::encrypted()), CANARY.as_bytes()));
}

#[test]
fn rekey_leaves_no_old_value_in_any_file_even_after_a_crash() {
    for harness in [RocksHarness::new(), RocksHarness::encrypted()].map(filled) {
        let traces = traces(&harness);
        assert!(traces.iter().all(|trace| is_on_disk(&harness, trace)));
        let resume_after_crash = |step| {
            let mut crashed = harness.crashed_copy();
            assert_whole_without_leftovers(&crashed);
            crashed.rekey();
            assert!(!traces.iter().any(|trace| is_on_disk(&crashed, trace)), "{step:?}");
            assert_whole_without_leftovers(&crashed.crashed_copy());
        };

        assert_eq!(rekey_with(&harness, &|| false, &resume_after_crash), Ok(RekeyOutcome::Done));
        assert!(!traces.iter().any(|trace| is_on_disk(&harness, trace)));
        assert_whole_without_leftovers(&harness);
    }
}

#[test]
fn an_earlier_view_stays_readable_and_delays_the_end_of_rekey() {
    let mut harness = filled(RocksHarness::new());
    let engine = harness.engine();
    let view = engine.view();
    let is_dropped = Cell::new(false);
    let outcome = rekey_with(&harness, &|| is_dropped.get(), &|step| is_dropped.set(step == RekeyStep::Dropped));
    assert_eq!(outcome, Ok(RekeyOutcome::Interrupted));
    assert_eq!(view.get(b"kept").unwrap().unwrap(), CANARY.as_bytes());
    assert_eq!(view.meta().unwrap().unwrap(), CANARY.as_bytes());

    drop(view);
    let _later_view = engine.view();
    harness.rekey();
    assert!(!is_on_disk(&harness, CANARY.as_bytes()));
}

#[test]
fn rekey_deletes_the_output_of_a_compaction_that_the_drop_has_ended() {
    let harness = filled(RocksHarness::new());
    let leave_output = |step| {
        if step == RekeyStep::Dropped {
            fs::write(harness.engine.database().path().join("000001.sst"), CANARY).unwrap();
        }
    };
    assert_eq!(rekey_with(&harness, &|| false, &leave_output), Ok(RekeyOutcome::Done));
    assert!(!is_on_disk(&harness, CANARY.as_bytes()));
    assert_whole_without_leftovers(&harness);
}

#[test]
fn rekey_can_be_stopped_at_each_check() {
    let harness = filled(RocksHarness::new());
    for allowed in 0.. {
        let checks = Cell::new(0);
        let outcome = rekey_with(&harness, &|| checks.replace(checks.get() + 1) >= allowed, &|_| {}).unwrap();
        assert_whole_without_leftovers(&harness);
        if outcome == RekeyOutcome::Done {
            assert!(allowed >= 7, "three passes over log and tables, and one over the snapshot");
            break;
        }
    }
}

#[test]
fn rekey_without_room_writes_nothing() {
    let mut harness = filled(RocksHarness::new());
    let key = harness.next_key();
    let sequence = harness.engine.database().latest_sequence_number();
    let outcome = harness.engine.rekey(&key, u64::MAX / 2, &|| false).unwrap();
    assert!(matches!(outcome, RekeyOutcome::NoRoom { .. }), "{outcome:?}");
    assert_eq!(harness.engine.database().latest_sequence_number(), sequence);
    assert_whole_without_leftovers(&harness);
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_during_the_copy_of_the_snapshot_leaves_the_old_tables() {
    let mut harness = filled(RocksHarness::new());
    std::os::unix::fs::symlink("/dev/full", Directory::new(harness.directory.path()).building()).unwrap();
    let outcome = rekey_with(&harness, &|| false, &|_| {});
    assert!(matches!(outcome, Err(StoreError::Full { .. })), "{outcome:?}");
    assert_whole_without_leftovers(&harness);
    harness.rekey();
}

#[test]
fn a_faulty_copy_never_becomes_current() {
    let mut harness = filled(RocksHarness::new());
    let db = harness.engine.database();
    for (name, key) in [("tables-1", b"kept".as_slice()), ("log-1", &[0; 8])] {
        for value in [None, Some("other")] {
            let spoil = |step| match (step, value) {
                (RekeyStep::Copied, None) => db.delete_cf(&db.cf_handle(name).unwrap(), key).unwrap(),
                (RekeyStep::Copied, Some(value)) => db.put_cf(&db.cf_handle(name).unwrap(), key, value).unwrap(),
                _ => {}
            };
            let outcome = rekey_with(&harness, &|| false, &spoil);
            assert!(matches!(outcome, Err(StoreError::Engine { action: "verify the encrypted copy", .. })));
            assert_whole_without_leftovers(&harness);
        }
    }
    harness.rekey();
}

#[test]
fn an_installation_interrupts_rekey() {
    let mut harness = filled(RocksHarness::new());
    let engine = &*harness.engine;
    receive_all(engine, engine);
    engine.commit(vec![put("replaced", "1")], Vec::new()).unwrap();

    let begun = Barrier::new(2);
    let wait_for_installation = |_| {
        begun.wait();
        while !engine.turns.is_installation_waiting() {
            thread::yield_now();
        }
    };
    thread::scope(|scope| {
        scope.spawn(|| {
            begun.wait();
            engine.install_received().unwrap();
        });
        assert_eq!(rekey_with(&harness, &|| false, &wait_for_installation), Ok(RekeyOutcome::Interrupted));
    });
    harness.rekey();
    assert_whole_without_leftovers(&harness);
}

#[test]
fn the_transfer_of_a_snapshot_continues_across_rekeys() {
    let mut harness = filled(RocksHarness::new());
    let engine = harness.engine();
    let received = Directory::new(harness.directory.path()).received();
    engine.begin_receive("one").unwrap();
    for (offset, bytes_max) in [(0, 50), (50, 1000)] {
        engine.receive(&engine.read_snapshot("one", offset, bytes_max).unwrap().unwrap()).unwrap();
        harness.rekey();
        assert!(!received.exists());
    }
    engine.check_received().unwrap();
    harness.rekey();
    engine.install_received().unwrap();
    assert!(!is_on_disk(&harness, CANARY.as_bytes()));
    assert_whole_without_leftovers(&harness.crashed_copy());
}

#[test]
fn a_write_ahead_log_that_is_deleted_during_rekey_loses_nothing() {
    let harness = filled(RocksHarness::new());
    let engine = &*harness.engine;
    let crashed = RefCell::new(Vec::new());
    let delete_logs = |step| {
        if ![RekeyStep::Verified, RekeyStep::Dropped].contains(&step) {
            return;
        }
        engine.truncate_from(1).unwrap();
        append_all(engine, vec![LogEntry { index: 1, bytes: CANARY.into() }]).unwrap();
        for (path, _) in files_below(engine.database().path()) {
            if path.extension().is_some_and(|extension| extension == "log") {
                crate::rocks::files::remove(&path).unwrap();
            }
        }
        assert!(!engine.restore_files().unwrap().paths.is_empty());
        crashed.borrow_mut().push(harness.crashed_copy());
    };
    assert_eq!(rekey_with(&harness, &|| false, &delete_logs), Ok(RekeyOutcome::Done));
    crashed.borrow().iter().for_each(assert_whole_without_leftovers);
}
