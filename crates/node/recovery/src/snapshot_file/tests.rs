//! Tests that a snapshot file round-trips, that its header is pinned, and that any corruption is detected and located.

use super::format::FRAME_BYTES;
use super::write::{RowFormat, Writer};
use super::{BackupError, Inspection, Reader, encrypt, inspect};
use crate::messages::BackupHead;
use crypto::{KeyFileSeal, KeyringFile, Vault};
use raft::SavedState;
use store::Row;

/// The encoded applied state at entry 7 of term 3, as `raft` writes it. Every byte of its chain hash is 7.
fn standing() -> Vec<u8> {
    hex::decode(format!("080112080a0408031002100722002a20{}3005", "07".repeat(32))).expect("hexadecimal")
}

fn head() -> BackupHead {
    BackupHead {
        format: 1,
        cluster_id: vec![0xab; 16],
        incarnation: 1,
        region: "eu-central-1".to_owned(),
        saved_at: 1_800_000_000_000,
        saved_by: "zone-a".to_owned(),
        version: "0".to_owned(),
        standing: standing(),
        keyring_held: 2,
        keyring_needed: 2,
        next_node: 4,
        ..BackupHead::default()
    }
}

fn encode_file(rows: &[Row]) -> Vec<u8> {
    encode_file_with(&head(), rows, |_| b"proof".to_vec())
}

fn encode_file_with(head: &BackupHead, rows: &[Row], prove: impl FnOnce(&[u8; 32]) -> Vec<u8>) -> Vec<u8> {
    let mut writer = Writer::begin(Vec::new(), head, b"sealed", RowFormat::Plain).expect("memory");
    for (key, value) in rows {
        writer.row(key, value).expect("memory");
    }
    let (bytes, count, length) = writer.end(|hash| Ok(prove(hash))).expect("memory");
    assert_eq!((count, length), (rows.len() as u64, bytes.len() as u64));
    bytes
}

/// Returns the head, the keyring and the rows.
fn read(bytes: &[u8]) -> Result<(BackupHead, Vec<u8>, Vec<Row>), BackupError> {
    let mut reader = Reader::begin(bytes)?;
    let mut rows = Vec::new();
    while let Some(more) = reader.rows(&Vault::locked())? {
        rows.extend(more);
    }
    assert_eq!((reader.bytes(), reader.rows_read()), (bytes.len() as u64, rows.len() as u64));
    Ok((reader.head, reader.keyring, rows))
}

fn row(key: &str, value: &[u8]) -> Row {
    (key.as_bytes().to_vec(), value.to_vec())
}

#[test]
fn a_written_snapshot_is_read_back() {
    let large = vec![7; 3 * FRAME_BYTES];
    for rows in [
        vec![],
        vec![row("", b"")],
        vec![row("a", b"1"), row("a\0", b""), row("b", &large), row("c", b"2"), row("d", &large)],
        (0..5_000).map(|n| row(&format!("{n:05}"), &[9; 40])).collect(),
    ] {
        let (found, keyring, read) = read(&encode_file(&rows)).expect("whole");
        assert_eq!((found, keyring.as_slice()), (head(), &b"sealed"[..]));
        assert!(read == rows);
    }
}

#[test]
fn every_changed_byte_or_length_is_detected_and_located() {
    let rows: Vec<Row> = (0..3).map(|n| row(&format!("key {n}"), &[n; 40_000])).collect();
    let good = encode_file(&rows);

    // The offsets of the magic (8 bytes), of each frame, and of the file's end.
    // A frame has 5 bytes of kind and length, the payload, and a check of 32 bytes.
    let mut frames = vec![0, 8];
    let mut offset = 8;
    while let Some(length) = good.get(offset + 1..offset + 5) {
        let length = u32::from_be_bytes(length.try_into().expect("four bytes")) as usize;
        offset += 5 + length + 32;
        frames.push(offset);
    }
    assert_eq!((frames.len(), frames.last()), (7, Some(&good.len())), "head, keyring, two of rows, tail");

    // Asserts that the error names the frame that contains `position`. Byte 7 is the format's version.
    let assert_located = |bytes: &[u8], position: usize, what: &str| match read(bytes) {
        Err(BackupError::Damaged { at, .. }) => {
            let frame = frames.iter().rev().find(|frame| **frame <= position).expect("a frame");
            assert_eq!(at, *frame as u64, "{what} {position}");
        }
        Err(BackupError::UnknownFormat(_)) if position == 7 => {}
        other => panic!("{what} {position}: {:?}", other.map(|_| "taken")),
    };

    // Every byte outside the rows' values, and some bytes inside them.
    for position in
        (0..good.len()).filter(|at| *at < 400 || at % 97 == 0 || frames.iter().any(|f| f.abs_diff(*at) < 80))
    {
        let mut bad = good.clone();
        bad[position] ^= 1 << (position % 8);
        assert_located(&bad, position, "byte");
        assert_located(&good[..position], position, "cut at");
    }
    assert_located(&[&good[..], b"x"].concat(), good.len(), "longer than");
}

#[test]
fn frames_of_another_file_do_not_pass() {
    let original = encode_file(&[row("a", b"1")]);
    let other = encode_file(&[row("a", b"2")]);
    assert_eq!(original.len(), other.len());

    // The tail frame has kind and length (5), the row count (8), "proof" (5) and the check (32).
    let tail = original.len() - (5 + 8 + 5 + 32);
    let mixed = [&original[..tail], &other[tail..]].concat();
    assert!(matches!(read(&mixed), Err(BackupError::Damaged { at, .. }) if at == tail as u64));

    // Descending and duplicate keys are damage, too.
    for rows in [[row("b", b"1"), row("a", b"2")], [row("a", b"1"), row("a", b"2")]] {
        assert!(matches!(read(&encode_file(&rows)), Err(BackupError::Damaged { .. })), "rows out of order");
    }
}

/// Magic; head, keyring, rows and tail with their checks.
const GOLDEN: &[&str] = &[
    "4c4f434b42414b02",
    "010000007008011210abababababababababababababababab18012a0c65752d63656e7472616c2d313880a0f1c2b1344206",
    "7a6f6e652d614a01305232080112080a0408031002100722002a200707070707070707070707070707070707070707070707",
    "0707070707070707073005580260026804",
    "419fcbb78f3667789448bd773d787945aa7763653126dd901d82d14bedd0f2eb",
    "02000000067365616c6564",
    "3a690c31ed503a68d466e4d9f3293e70e55d6047606affa7d278f2ade76f60c3",
    "030000000a00000001610000000131",
    "e1cbb8ec482fa3ce26f4884e4a927823cca0285aebd2e1820439eaea56d30ea3",
    "040000000d000000000000000170726f6f66",
    "2cffa61a302c7ecaf9ac3bf689cd005b716ce229e715ebe8e5a393ce3df28933",
];

#[test]
fn snapshot_format_2_is_pinned() {
    assert_eq!(hex::encode(encode_file(&[row("a", b"1")])), GOLDEN.concat());
}

fn new_vault() -> Vault {
    let temp = tempfile::tempdir().expect("temp");
    let key = temp.path().join("seal.key");
    KeyFileSeal::make(&key).expect("made");
    let file = KeyringFile { path: temp.path().join("keyring"), region: "r".to_owned(), cluster_id: "c".to_owned() };
    let vault = Vault::locked();
    vault.generate(&KeyFileSeal::open(&key).expect("a seal"), &file).expect("a keyring");
    vault
}

#[test]
fn tampering_with_recomputed_checksums_is_detected() {
    let vault = new_vault();
    let verified = |bytes: &[u8]| {
        let mut reader = Reader::begin(bytes).expect("a head");
        while reader.rows(&vault).expect("every checksum fits").is_some() {}
        reader.verify(&vault)
    };

    let rows = [row("a", b"1"), row("b", b"2")];
    let mut proof = Vec::new();
    let good = encode_file_with(&head(), &rows, |hash| {
        proof = vault.prove_snapshot(hash).expect("open");
        proof.clone()
    });
    verified(&good).expect("as it was saved");

    // Each changed file has valid checksums, and the proof of the original.
    let dev = BackupHead { dev: true, ..head() };
    for (what, head, rows) in [
        ("another head", &dev, &rows[..]),
        ("another value", &head(), &[row("a", b"1"), row("b", b"3")]),
        ("a row less", &head(), &rows[..1]),
    ] {
        let changed = encode_file_with(head, rows, |_| proof.clone());
        assert!(matches!(verified(&changed), Err(BackupError::Changed)), "{what}");
        assert!(matches!(encrypted(&changed, &vault), Err(BackupError::Changed)), "{what} gets a new proof");
    }
}

fn encrypted(plain: &[u8], vault: &Vault) -> Result<Vec<u8>, BackupError> {
    let mut bytes = Vec::new();
    encrypt(Reader::begin(plain)?, vault, &mut bytes)?;
    Ok(bytes)
}

fn inspect_bytes(bytes: &[u8]) -> Inspection {
    let file = tempfile::NamedTempFile::new().expect("temp");
    std::fs::write(&file, bytes).expect("written");
    inspect(file.path()).expect("whole")
}

#[test]
fn format_3_hides_its_rows_and_is_inspected_like_format_2() {
    let vault = new_vault();
    // Three tables, over several frames.
    let rows: Vec<Row> = (0..3_000).map(|n| row(&format!("{n:04} canary"), &b"canary".repeat(10))).collect();
    let plain = encode_file_with(&head(), &rows, |hash| vault.prove_snapshot(hash).expect("open"));
    let bytes = encrypted(&plain, &vault).expect("genuine");
    assert!(bytes.starts_with(b"LOCKBAK\x03"));
    assert!(!bytes.windows(6).any(|window| window == b"canary"));

    let inspection = inspect_bytes(&bytes);
    let sha256 = hex::encode(&bytes[bytes.len() - 32..]);
    assert_eq!(inspection, Inspection { bytes: bytes.len() as u64, sha256, ..inspect_bytes(&plain) });

    let mut reader = Reader::begin(bytes.as_slice()).expect("a head");
    let decrypted: Vec<Row> = std::iter::from_fn(|| reader.rows(&vault).expect("whole")).flatten().collect();
    assert!(decrypted == rows);
    reader.verify(&vault).expect("as it was saved");

    let mut reader = Reader::begin(bytes.as_slice()).expect("a head");
    assert!(matches!(reader.rows(&new_vault()), Err(BackupError::Changed)), "another keyring");
}

#[test]
fn a_later_format_is_named_and_not_called_damage() {
    let mut later = encode_file(&[]);
    // The last byte of the magic is the format's version.
    later[7] = 4;
    let later_head = encode_file_with(&BackupHead { format: 4, ..head() }, &[], |_| Vec::new());
    for (file, found, known) in [(later, "has format 4", "up to 3"), (later_head, "has format 4", "up to 2")] {
        let message = read(&file).expect_err("rejected").to_string();
        assert!(message.contains(found) && message.contains(known) && !message.contains("damaged"), "{message}");
    }
}

#[test]
fn an_inspection_lists_the_files_content() {
    let temp = tempfile::tempdir().expect("temp");
    let path = temp.path().join("file");
    // The first byte of a key is its table: Settings, SsmParameters twice, AlarmConfigurations, and an unknown one.
    let rows: Vec<Row> = [&[1, 1][..], &[48, 1], &[48, 2], &[181], &[200]].map(|key| (key.to_vec(), vec![1])).into();
    let bytes = encode_file(&rows);
    std::fs::write(&path, &bytes).expect("written");

    let found = inspect(&path).expect("whole");
    assert_eq!(found.cluster_id, "ab".repeat(16));
    assert_eq!((found.applied, found.term, found.chain), (7, 3, "07".repeat(32)));
    assert_eq!((found.rows, found.bytes, found.keyring_version), (5, bytes.len() as u64, 2));
    let tables: Vec<(&str, u64)> = found.tables.iter().map(|(name, count)| (name.as_str(), *count)).collect();
    assert_eq!(tables, [("AlarmConfigurations", 1), ("Settings", 1), ("SsmParameters", 2), ("table 200", 1)]);
    assert_eq!(found.sha256, hex::encode(&bytes[bytes.len() - 32..]));
    assert!(SavedState::read(&[]).is_none());
}
