//! Fuzzes the readers of a node's keyring and snapshot files. A mutated file must be rejected, and an installed
//! snapshot must have the rows that were written.

use crate::changes::changed;
use crate::saved_files;
use crypto::{GeneratedKeySeal, KeyringFile, Vault, sha256, stanzas};
use std::io::Write as _;
use std::sync::LazyLock;
use store::simulated::SimulatedDisk;
use store::{Engine as _, Row, SnapshotWriter, StoreError};
use tempfile::{NamedTempFile, TempDir};

const ID: &str = "snapshot-1";
/// The kinds of a snapshot's frames.
const ROWS: u8 = 2;
const TAIL: u8 = 3;

static KEYRING: LazyLock<Keyring> = LazyLock::new(|| {
    let directory = tempfile::tempdir().expect("a folder");
    let file = keyring_file(directory.path().join("keyring"));
    let (seal, _) = GeneratedKeySeal::generate("fuzz");
    let vault = Vault::locked();
    vault.generate(&seal, &file).expect("a keyring");
    let bytes = std::fs::read(&file.path).expect("the file was written");
    Keyring { directory, seal, bytes, vault }
});

struct Keyring {
    directory: TempDir,
    seal: GeneratedKeySeal,
    bytes: Vec<u8>,
    vault: Vault,
}

/// The first byte selects what the rest is: changes of a keyring (`k`), a snapshot (`s`) or a saved file (`b`),
/// a wrapped key (`w`), or the rows of a snapshot (`r`).
pub(crate) fn run(input: &[u8]) {
    match input.split_first() {
        Some((b'k', changes)) => keyring(&changed(&KEYRING.bytes, changes)),
        Some((b'w', bytes)) => {
            let wrapped = KeyringFile::wrapped_key(bytes);
            assert!(wrapped.is_none_or(|wrapped| wrapped.len() < bytes.len()));
            let _ = stanzas(bytes);
        }
        Some((b's', changes)) => {
            let genuine = snapshot(&[(b"a", b"1"), (b"b", b"2")]);
            let bytes = changed(&genuine, changes);
            assert_eq!(installed(&bytes).is_ok(), bytes == genuine, "a changed snapshot is installed");
        }
        Some((b'b', changes)) => saved_files::check(&KEYRING.vault, changes),
        Some((b'r', payload)) => rows(payload),
        _ => {}
    }
}

/// Checks that a keyring file decrypts if and only if it is unchanged.
fn keyring(bytes: &[u8]) {
    let Keyring { directory, seal, bytes: genuine, .. } = &*KEYRING;
    let mut copy = NamedTempFile::new_in(directory).expect("a file");
    copy.write_all(bytes).expect("there is space");
    let loaded = Vault::locked().load(seal, &keyring_file(copy.path().to_owned()));
    assert_eq!(loaded.is_ok(), bytes == genuine, "a changed keyring opens");
}

fn keyring_file(path: std::path::PathBuf) -> KeyringFile {
    KeyringFile { path, region: "us-east-1".to_owned(), cluster_id: "c-1".to_owned() }
}

/// Installs a snapshot with these bytes in a frame of rows. Its hash is right, which the fuzzer could not guess.
fn rows(payload: &[u8]) {
    let expected = parse_rows(payload);
    let empty = snapshot(&[]);
    // Cut off the tail frame: its kind (1 byte), its length (4), the number of rows (8) and the hash (32).
    let mut bytes = empty[..empty.len() - (1 + 4 + 8 + 32)].to_vec();

    // Appends a frame, and returns the hash of the file so far.
    let mut frame = |kind, payload: &[u8]| {
        bytes.push(kind);
        bytes.extend_from_slice(&u32::try_from(payload.len()).expect("inputs are short").to_be_bytes());
        bytes.extend_from_slice(payload);
        sha256(&bytes)
    };

    let hash = frame(ROWS, payload);
    let count = expected.as_ref().map_or(0, |rows| rows.len() as u64);
    frame(TAIL, &[&count.to_be_bytes()[..], &hash].concat());
    assert_eq!(installed(&bytes).ok(), expected);
}

/// Parses a frame of rows independently of the store. `None` if it is malformed, or if its keys do not ascend.
fn parse_rows(mut payload: &[u8]) -> Option<Vec<Row>> {
    let mut rows: Vec<Row> = Vec::new();
    while !payload.is_empty() {
        let (key, after_key) = split_length_prefixed(payload)?;
        let (value, after_value) = split_length_prefixed(after_key)?;
        if rows.last().is_some_and(|(previous_key, _)| previous_key.as_slice() >= key) {
            return None;
        }
        rows.push((key.to_vec(), value.to_vec()));
        payload = after_value;
    }
    Some(rows)
}

/// Returns the string after a length of four bytes, and the remaining bytes.
fn split_length_prefixed(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = bytes.split_first_chunk::<4>()?;
    rest.split_at_checked(u32::from_be_bytes(*length) as usize)
}

fn snapshot(rows: &[(&[u8], &[u8])]) -> Vec<u8> {
    let mut writer = SnapshotWriter::begin(Vec::new(), ID, b"meta").expect("a Vec takes every byte");
    for (key, value) in rows {
        writer.row(key, value).expect("a Vec takes every byte");
    }
    writer.end().expect("a Vec takes every byte").0
}

/// Installs a snapshot on an empty disk. Returns its rows.
fn installed(bytes: &[u8]) -> Result<Vec<Row>, StoreError> {
    let engine = SimulatedDisk::new().open();
    engine.begin_receive(ID)?;
    engine.receive(bytes)?;
    let checked = engine.check_received();
    let installed = engine.install_received();
    assert_eq!(checked, installed, "the check before an installation has another result");
    installed?;
    engine.view().scan(b"", b"", usize::MAX)
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let wrapped = KeyringFile::wrapped_key(&KEYRING.bytes).expect("a keyring");
    vec![
        b"k".to_vec(),
        b"k\x00\x09\x01".to_vec(),
        b"k\x01\x00\x00".to_vec(),
        b"b".to_vec(),
        // Format 2 claims to be format 1, which has no proof.
        b"b\x00\x07\x03".to_vec(),
        b"b\x00\xaa\x01".to_vec(),
        b"s".to_vec(),
        b"s\x00\x0c\x80".to_vec(),
        b"r\x00\x00\x00\x01a\x00\x00\x00\x011\x00\x00\x00\x02aa\x00\x00\x00\x00".to_vec(),
        [b"w", &KEYRING.bytes[..200]].concat(),
        [b"w", wrapped].concat(),
    ]
}
