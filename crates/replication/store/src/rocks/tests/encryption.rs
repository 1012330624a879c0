//! An encrypted database rejects changed, moved and plaintext values, and opens only with its key.

use crypto::{DiskKey, DiskValue};

use crate::rocks::codec::Codec;
use crate::rocks::{DiskKeys, RocksEngine, RocksOptions, preview};
use crate::suite::{Harness, RocksHarness, append, copy_directory, put};
use crate::{Engine, StoreError, checksum};

fn filled(harness: RocksHarness) -> RocksHarness {
    append(&*harness.engine, 0..2).unwrap();
    harness.engine.commit(vec![put("a1", "Deny"), put("a2", "Allow"), put("b1", "")], b"meta".to_vec()).unwrap();
    harness.engine.put_record("vote", b"1", true).unwrap();
    harness.engine.put_record("meta", b"2", true).unwrap();
    harness
}

fn stored(harness: &RocksHarness, family: &str, key: &[u8]) -> Vec<u8> {
    let db = harness.engine.database();
    db.get_cf(&db.cf_handle(family).unwrap(), key).unwrap().unwrap()
}

/// Writes through RocksDB, so that its own checksums are valid.
fn overwrite(harness: &RocksHarness, family: &str, key: &[u8], value: &[u8]) {
    let db = harness.engine.database();
    db.put_cf(&db.cf_handle(family).unwrap(), key, value).unwrap();
}

fn is_damaged_at_open(harness: &RocksHarness, keys: &DiskKeys) -> bool {
    let copy = copy_directory(harness.directory.path());
    let opened = RocksEngine::open_with_keys(copy.path(), &RocksOptions::default(), keys);
    matches!(opened, Err(StoreError::Damaged { .. }))
}

/// The error of each call that reads the value of this kind.
fn read_errors(engine: &RocksEngine, kind: DiskValue) -> Vec<Option<StoreError>> {
    let view = engine.view();
    match kind {
        DiskValue::Row => vec![
            view.get(b"a1").err(),
            view.get_many(&[b"a2", b"a1"]).err(),
            view.scan(b"a", b"", 9).err(),
            engine.build_snapshot("one").err(),
        ],
        DiskValue::Entry => vec![engine.entries(0, 2, 100).err(), engine.last_entry().err()],
        DiskValue::Record => vec![engine.record("vote").err()],
        DiskValue::Meta => vec![view.meta().err()],
    }
}

#[test]
fn a_changed_moved_or_plaintext_value_is_damage_after_a_migration() {
    let mut harness = filled(RocksHarness::new());
    harness.rekey();
    let moved = [
        stored(&harness, "tables-1", b"a2"),
        stored(&harness, "tables-1", b"b1"),
        stored(&harness, "log-1", &[0; 8]),
        stored(&harness, "records", b"meta"),
    ];

    for (kind, family, key, what) in [
        (DiskValue::Row, "tables-1", b"a1".as_slice(), "a row of table 97"),
        (DiskValue::Entry, "log-1", &[0, 0, 0, 0, 0, 0, 0, 1], "log entry 1"),
        (DiskValue::Record, "records", b"vote", "the record vote"),
        (DiskValue::Meta, "default", b"meta", "the record meta"),
    ] {
        let original = stored(&harness, family, key);
        let mut changed = original.clone();
        changed[0] ^= 1;
        let encoded = |disk_key| Codec { key: disk_key }.encoder().encode(kind, key, &[7; 40]).to_vec();
        let forged = [changed, Vec::new(), encoded(None), encoded(Some(DiskKey::generate()))];

        for value in forged.iter().chain(&moved) {
            overwrite(&harness, family, key, value);
            for error in read_errors(&harness.engine, kind) {
                assert_eq!(error, Some(StoreError::damaged(what)));
            }
            assert_eq!(harness.engine.scrub(&|| false), Err(StoreError::damaged(what)));
        }
        overwrite(&harness, family, key, &original);
        harness.engine.scrub(&|| false).unwrap();
    }
}

#[test]
fn rekey_does_not_make_a_forged_row_valid() {
    let harness = filled(RocksHarness::encrypted());
    overwrite(&harness, "tables-0", b"a1", b"Allow");
    let outcome = harness.engine.rekey(&DiskKey::generate(), 0, &|| false);
    assert_eq!(outcome, Err(StoreError::damaged("a row of table 97")));
}

#[test]
fn a_database_opens_only_with_its_key() {
    let encrypted = filled(RocksHarness::encrypted());
    assert!(!is_damaged_at_open(&encrypted, &encrypted.keys));
    assert!(is_damaged_at_open(&encrypted, &DiskKeys::default()));
    assert!(is_damaged_at_open(&encrypted, &DiskKeys { current: Some(DiskKey::generate()), next: None }));

    // Without its format record, a database looks like a new one.
    let plaintext = filled(RocksHarness::new());
    assert!(is_damaged_at_open(&plaintext, &encrypted.keys));
    plaintext.engine.database().delete("form").unwrap();
    assert!(is_damaged_at_open(&plaintext, &encrypted.keys));
}

#[test]
fn an_encrypted_database_has_format_2_and_names_its_key() {
    let mut harness = RocksHarness::encrypted();
    for log_generation in [0_u64, 1] {
        let id = harness.keys.current.as_ref().unwrap().id();
        let record = [id.to_be_bytes(), log_generation.to_be_bytes()].concat();
        assert_eq!(stored(&harness, "default", b"disk-key"), checksum::seal(b"disk-key", &record));
        assert_eq!(stored(&harness, "default", b"form"), checksum::seal(b"form", &2_u64.to_be_bytes()));
        harness.rekey();
    }
}

#[test]
fn preview_shows_values_only_with_the_key() {
    let mut harness = filled(RocksHarness::new());
    harness.rekey();
    let copy = copy_directory(harness.directory.path());
    let values = |keys: &DiskKeys| {
        let found = preview(copy.path(), &RocksOptions::default(), b"a1", keys).unwrap();
        assert!(found.is_encrypted);
        [found.meta, found.last_entry, found.row]
    };
    assert_eq!(values(&harness.keys), ["meta", "entry 1", "Deny"].map(|value| Some(value.as_bytes().to_vec())));
    assert_eq!(values(&DiskKeys::default()), [None, None, None]);
}
