//! Saves a backup: the rows of one view, in chunks. Chunks that the previous backup has are not written again.

use super::chunks::{Chunker, content_hash};
use super::objects::{BucketError, Objects, manifest_of, rows_of};
use super::open_backup::OpenBackup;
use crate::Host;
use crate::backup_catalogue;
use crate::messages::{BackupChunk, BackupHead, BackupManifest, BackupRecord, progress::Stage};
use crypto::{BackupKey, CryptoError, Vault, sha256};
use lz4_flex::block::compress_prepend_size;
use prost::Message as _;
use raft::SavedState;
use std::collections::BTreeMap;
use store::{Row, StoreError, TableView};
use tokio::runtime::Handle;

/// Rows that are read at once.
const ROWS_AT_ONCE: usize = 128;

/// The content and the times of a backup that is about to be saved.
pub struct NewBackup<'a> {
    /// The tables.
    pub view: &'a dyn TableView,
    /// Their position.
    pub head: BackupHead,
    /// The keyring that they need.
    pub keyring: &'a Vault,
    /// A backup whose chunks can be reused.
    pub previous: Option<OpenBackup>,
    /// Milliseconds since the Unix epoch. Also the backup's number.
    pub saved_at: u64,
    /// Milliseconds since the Unix epoch.
    pub expires_at: u64,
}

/// Why no backup was saved.
#[derive(Debug, thiserror::Error)]
#[allow(missing_docs, reason = "each variant has its message")]
pub enum SaveError {
    #[error(transparent)]
    Bucket(#[from] BucketError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Crypto(#[from] CryptoError),
    #[error("the tables have no position")]
    NoAppliedState,
    #[error("the node is stopping")]
    Stopping,
}

/// Saves a backup. Also returns the names of the new objects. Runs on a blocking thread.
pub fn save(
    host: &dyn Host,
    objects: &Objects,
    backup: NewBackup<'_>,
    runtime: &Handle,
) -> Result<(BackupRecord, Vec<String>), SaveError> {
    let mut written = Vec::new();
    let saved = write(host, objects, &mut written, backup, runtime);
    if saved.is_err() {
        runtime.block_on(objects.discard(&written));
    }
    Ok((saved?, written))
}

fn write(
    host: &dyn Host,
    objects: &Objects,
    written: &mut Vec<String>,
    backup: NewBackup<'_>,
    runtime: &Handle,
) -> Result<BackupRecord, SaveError> {
    let NewBackup { view, head, keyring, previous, saved_at, expires_at } = backup;
    let standing = SavedState::read(&head.standing).ok_or(SaveError::NoAppliedState)?;
    let key = BackupKey::generate();
    let mut writer = ChunkWriter {
        objects,
        written,
        key: &key,
        previous: previous.map(PreviousBackup::new),
        runtime,
        chunks: vec![],
        new_bytes: 0,
    };

    let mut chunker = Chunker::default();
    let mut count = 0;
    let mut from = Vec::new();
    let saved = host.stages().begin(Stage::SavingRows, None);
    loop {
        let rows = view.scan(&[], &from, ROWS_AT_ONCE)?;
        for row in rows.iter().filter(|(key, _)| backup_catalogue::is_saved(key)) {
            if let Some(chunk) = chunker.add(row) {
                writer.add(&chunk)?;
            }
            count += 1;
            saved.add(1);
        }
        let Some((last, _)) = rows.last() else { break };
        from = [last.as_slice(), &[0]].concat(); // the least key above it
        if host.stopping().is_cancelled() {
            return Err(SaveError::Stopping);
        }
    }
    if let Some(chunk) = chunker.end() {
        writer.add(&chunk)?;
    }

    let ChunkWriter { chunks, new_bytes, written, .. } = writer;
    let record = BackupRecord {
        saved_at,
        expires_at,
        key_sealed: host.vault().seal_backup_key(saved_at, &key)?,
        applied: standing.applied(),
        chain: standing.chain().to_vec(),
        content: content_hash(chunks.iter().map(|chunk| chunk.sha256.as_slice())),
        rows: count,
        bytes: chunks.iter().map(|chunk| chunk.bytes).sum(),
        new_bytes,
        saved_by: head.saved_by.clone(),
        folder: objects.folder.clone(),
        ..BackupRecord::default()
    };

    let keyring = keyring.keyring_sealed_by(&key)?;
    let manifest = BackupManifest { head: Some(head), keyring, chunks };
    let name = manifest_of(saved_at);
    written.push(name.clone());
    runtime.block_on(objects.put(&name, key.encrypt(&name, &manifest.encode_to_vec())))?;
    Ok(record)
}

/// The chunks of the previous backup, by the hashes of their rows.
struct PreviousBackup {
    backup: OpenBackup,
    chunks: BTreeMap<Vec<u8>, BackupChunk>,
}

impl PreviousBackup {
    fn new(backup: OpenBackup) -> Self {
        let chunks = backup.manifest.chunks.iter().map(|chunk| (chunk.sha256.clone(), chunk.clone())).collect();
        Self { backup, chunks }
    }
}

struct ChunkWriter<'a> {
    objects: &'a Objects,
    /// The names of the new objects.
    written: &'a mut Vec<String>,
    key: &'a BackupKey,
    previous: Option<PreviousBackup>,
    runtime: &'a Handle,
    chunks: Vec<BackupChunk>,
    new_bytes: u64,
}

impl ChunkWriter<'_> {
    fn add(&mut self, rows: &[u8]) -> Result<(), BucketError> {
        let sha256 = sha256(rows).to_vec();
        let chunk = match self.reuse(&sha256) {
            Some(chunk) => chunk,
            None => self.write(rows, sha256)?,
        };
        self.chunks.push(chunk);
        Ok(())
    }

    /// The same chunk of the previous backup, with its key wrapped for this one.
    fn reuse(&self, sha256: &[u8]) -> Option<BackupChunk> {
        let previous = self.previous.as_ref()?;
        let chunk = previous.chunks.get(sha256)?;
        let name = rows_of(&chunk.name);
        let key = previous.backup.key.unwrap_key(&name, &chunk.key_wrapped).ok()?;
        Some(BackupChunk { key_wrapped: self.key.wrap_key(&name, &key), ..chunk.clone() })
    }

    fn write(&mut self, rows: &[u8], sha256: Vec<u8>) -> Result<BackupChunk, BucketError> {
        let id = hex::encode(crypto::random_bytes::<16>());
        let key = BackupKey::generate();
        let name = rows_of(&id);
        let object = key.encrypt(&name, &compress_prepend_size(rows));
        let bytes = object.len() as u64;

        // The name is recorded first: an upload that reports a failure may still have created the object.
        self.written.push(name.clone());
        self.runtime.block_on(self.objects.put(&name, object))?;
        self.new_bytes += bytes;
        Ok(BackupChunk { key_wrapped: self.key.wrap_key(&name, &key), name: id, sha256, bytes })
    }
}

/// The hash over all rows, and their number, as [`save`] records them.
pub(super) fn measure(
    mut page: impl FnMut(&[u8]) -> Result<Vec<Row>, StoreError>,
) -> Result<(Vec<u8>, u64), StoreError> {
    let mut chunker = Chunker::default();
    let mut hashes = Vec::new();
    let mut count = 0;
    let mut from = Vec::new();
    loop {
        let rows = page(&from)?;
        let Some((last, _)) = rows.last() else { break };
        // The next page begins at the least key above `last`.
        from = [last.as_slice(), &[0]].concat();
        count += rows.len() as u64;
        hashes.extend(rows.iter().filter_map(|row| chunker.add(row)).map(|chunk| sha256(&chunk)));
    }
    hashes.extend(chunker.end().map(|chunk| sha256(&chunk)));
    Ok((content_hash(hashes.iter().map(<[u8; 32]>::as_slice)), count))
}
