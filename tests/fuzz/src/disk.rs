//! Fuzzes the readers of an encrypted data directory: its stored values, and its snapshot file.

use crate::changes::changed;
use crypto::{DiskKey, DiskValue, FileEncryptor};
use std::path::PathBuf;
use std::sync::{LazyLock, Mutex, PoisonError};
use store::rocks::{DiskKeys, RocksEngine, RocksOptions};
use store::{Change, Engine as _, StoreError};
use tempfile::TempDir;

const ID: &str = "snapshot-1";
const KINDS: [DiskValue; 4] = [DiskValue::Row, DiskValue::Entry, DiskValue::Record, DiskValue::Meta];
/// The magic and the salt of a snapshot file.
const HEADER_BYTES: usize = 8 + FileEncryptor::SALT_BYTES;
/// Three such rows fill two chunks and a part of the third.
const ROW_BYTES: usize = 50_000;
/// No multiple of it ends a chunk, so some pieces span two.
const PIECE_BYTES: usize = 40_000;

static KEY: LazyLock<DiskKey> = LazyLock::new(DiskKey::generate);
static DATABASE: LazyLock<Mutex<Database>> = LazyLock::new(|| Mutex::new(Database::create()));

/// The first byte selects what the rest is: changes of a stored value (`v`) or of the snapshot file (`f`), or the numbers of the
/// chunks that make up that file (`c`).
pub(crate) fn run(input: &[u8]) {
    let database = || DATABASE.lock().unwrap_or_else(PoisonError::into_inner);
    match input {
        [b'v', kind, place, changes @ ..] => check_value(KINDS[usize::from(*kind) % KINDS.len()], *place, changes),
        [b'f', changes @ ..] => {
            let mut database = database();
            let stored = changed(&database.stored, changes);
            database.check_snapshot(&stored);
        }
        [b'c', numbers @ ..] => {
            let mut database = database();
            let stored = with_chunks(&database.stored, numbers);
            database.check_snapshot(&stored);
        }
        _ => {}
    }
}

/// Checks that a row decrypts if and only if it is unchanged, and is read as a row with its own key.
fn check_value(kind: DiskValue, place: u8, changes: &[u8]) {
    static GENUINE: LazyLock<Vec<u8>> = LazyLock::new(|| {
        let mut stored = Vec::new();
        KEY.encryptor().encrypt(DiskValue::Row, b"a", b"Deny", &mut stored);
        stored
    });

    let stored = changed(&GENUINE, changes);
    let is_genuine = stored == *GENUINE && kind == DiskValue::Row && place == b'a';
    assert_eq!(KEY.decrypt(kind, &[place], stored), is_genuine.then(|| b"Deny".to_vec()));
}

/// A closed database with a snapshot.
struct Database {
    directory: TempDir,
    snapshot_path: PathBuf,
    /// The file.
    stored: Vec<u8>,
    /// What a peer gets.
    plaintext: Vec<u8>,
}

impl Database {
    fn create() -> Self {
        let directory = tempfile::tempdir().expect("a directory");
        let engine = open(&directory).expect("a new database");
        let rows = (1..=3).map(|key| Change::Put(vec![key], vec![key; ROW_BYTES])).collect();
        engine.commit(rows, b"meta".to_vec()).expect("there is space");
        engine.build_snapshot(ID).expect("there is space");

        let mut plaintext = Vec::new();
        read_snapshot(&engine, &mut plaintext).expect("the snapshot is whole");
        let mut files = std::fs::read_dir(directory.path().join("snapshots")).expect("the snapshots");
        let snapshot_path = files.next().expect("one file").expect("an entry").path();
        let stored = std::fs::read(&snapshot_path).expect("a readable file");
        Self { directory, snapshot_path, stored, plaintext }
    }

    /// Checks that a changed file is discarded or reported as damage, and that no wrong byte is read before.
    fn check_snapshot(&mut self, stored: &[u8]) {
        std::fs::write(&self.snapshot_path, stored).expect("there is space");
        let mut received = Vec::new();
        let outcome = open(&self.directory).and_then(|engine| {
            read_snapshot(&engine, &mut received)?;
            let is_whole = received == self.plaintext;
            assert!(is_whole || !self.snapshot_path.exists(), "a snapshot ends early without an error");
            engine.scrub(&|| false)
        });
        let is_discarded = !self.snapshot_path.exists();

        assert!(self.plaintext.starts_with(&received), "a peer gets a wrong piece");
        if stored == self.stored {
            assert_eq!((outcome, is_discarded), (Ok(()), false));
        } else {
            assert!(
                is_discarded || matches!(outcome, Err(StoreError::Damaged { .. })),
                "a changed file gives {outcome:?}"
            );
            // The engine has forgotten the snapshot.
            *self = Self::create();
        }
    }
}

fn open(directory: &TempDir) -> Result<RocksEngine, StoreError> {
    let keys = DiskKeys { current: Some(KEY.clone()), next: None };
    RocksEngine::open_with_keys(directory.path(), &RocksOptions::default(), &keys)
}

/// Ends early if the engine has discarded the snapshot.
fn read_snapshot(engine: &RocksEngine, received: &mut Vec<u8>) -> Result<(), StoreError> {
    loop {
        let piece = engine.read_snapshot(ID, received.len() as u64, PIECE_BYTES)?.unwrap_or_default();
        if piece.is_empty() {
            return Ok(());
        }
        received.extend(piece);
    }
}

/// Returns the header of a file, followed by its chunks with these numbers.
fn with_chunks(stored: &[u8], numbers: &[u8]) -> Vec<u8> {
    let (header, mut rest) = stored.split_at(HEADER_BYTES);
    let mut chunks = Vec::new();
    while let Some(length) = rest.first_chunk::<4>() {
        let (chunk, after) = rest.split_at(length.len() + u32::from_be_bytes(*length) as usize);
        chunks.push(chunk);
        rest = after;
    }
    assert_eq!(chunks.len(), 3);

    let selected = numbers.iter().map(|number| chunks[usize::from(*number) % chunks.len()]);
    std::iter::once(header).chain(selected).collect::<Vec<_>>().concat()
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let seeds: [&[u8]; 9] = [
        b"v\x00a",
        b"v\x00a\x00\x03\x01",
        b"v\x02a",
        b"f",
        // The salt, and the length of the first chunk.
        b"f\x00\x0a\x01",
        b"f\x00\x1b\x01",
        b"c\x00\x01\x02",
        b"c\x01\x00\x02",
        b"c\x00\x01",
    ];
    seeds.map(<[u8]>::to_vec).to_vec()
}
