//! A backup that was decrypted with its key.

use super::chunks;
use super::objects::{BucketError, Objects, manifest_of, rows_of};
use crate::messages::{BackupChunk, BackupHead, BackupManifest, progress::Stage};
use crate::progress::{Counter, Stages};
use crypto::{BackupKey, CryptoError, Vault, sha256};
use lz4_flex::block::decompress_size_prepended;
use prost::Message as _;
use raft::ClusterId;
use std::sync::Arc;
use store::Row;

/// Why a backup cannot be used. `name` is that of an object in the bucket.
#[derive(Debug, thiserror::Error)]
#[allow(missing_docs, reason = "each variant has its message")]
pub enum ReadError {
    /// The object could not be fetched, which says nothing about its integrity.
    #[error(transparent)]
    Bucket(#[from] BucketError),
    #[error("{name} is damaged, or another backup's")]
    UnauthenticManifest { name: String },
    #[error("{name} is malformed")]
    MalformedManifest { name: String },
    #[error("{name} is damaged")]
    DamagedChunk { name: String },
    #[error("the backup names no cluster")]
    NoClusterId,
    #[error("the keyring of the backup: {0}")]
    Keyring(CryptoError),
}

/// A backup with its manifest. Its rows are still in the bucket.
pub struct OpenBackup {
    /// Its directory.
    pub objects: Objects,
    pub(super) key: BackupKey,
    /// Its head, keyring and chunks.
    pub manifest: BackupManifest,
}

impl OpenBackup {
    /// Downloads and decrypts the manifest of a backup.
    pub async fn open(objects: Objects, saved_at: u64, key: BackupKey) -> Result<Self, ReadError> {
        let name = manifest_of(saved_at);
        let object = objects.get(&name).await?;
        Self::decrypt(objects, key, name, &object)
    }

    /// As [`Self::open`], but returns `None` if the manifest is absent or damaged.
    ///
    /// # Errors
    /// If the manifest cannot be fetched. The backup may still be intact.
    pub async fn find(objects: Objects, saved_at: u64, key: BackupKey) -> Result<Option<Self>, BucketError> {
        let name = manifest_of(saved_at);
        let Some(object) = objects.find(&name).await? else { return Ok(None) };
        Ok(Self::decrypt(objects, key, name, &object).ok())
    }

    /// Decrypts the manifest `object`, which was fetched under `name`.
    fn decrypt(objects: Objects, key: BackupKey, name: String, object: &[u8]) -> Result<Self, ReadError> {
        let plaintext =
            key.decrypt(&name, object).map_err(|_| ReadError::UnauthenticManifest { name: name.clone() })?;
        let manifest =
            BackupManifest::decode(plaintext.expose_secret()).map_err(|_| ReadError::MalformedManifest { name })?;
        Ok(Self { objects, key, manifest })
    }

    /// The cluster and the position that it was saved from.
    pub fn head(&self) -> BackupHead {
        self.manifest.head.clone().unwrap_or_default()
    }

    /// Begins a stage that reads all chunks.
    pub fn begin(&self, stages: &Stages, stage: Stage) -> Arc<Counter> {
        stages.begin(stage, Some(self.manifest.chunks.iter().map(|chunk| chunk.bytes).sum()))
    }

    /// Downloads a chunk of rows.
    pub async fn rows(&self, chunk: &BackupChunk) -> Result<Vec<Row>, ReadError> {
        let name = rows_of(&chunk.name);
        let object = self.objects.get(&name).await?;
        let damaged = || ReadError::DamagedChunk { name: name.clone() };
        let key = self.key.unwrap_key(&name, &chunk.key_wrapped).map_err(|_| damaged())?;
        let rows = key.decrypt(&name, &object).map_err(|_| damaged())?;
        let rows = decompress_size_prepended(rows.expose_secret()).map_err(|_| damaged())?;
        if sha256(&rows).as_slice() != chunk.sha256 {
            return Err(damaged());
        }
        chunks::rows(&rows).ok_or_else(damaged)
    }

    /// A vault with the keyring of that time.
    pub fn vault(&self) -> Result<Vault, ReadError> {
        let head = self.head();
        let cluster = head.cluster_id.as_slice().try_into().map(ClusterId);
        let cluster = cluster.map_err(|_| ReadError::NoClusterId)?.to_string();
        let vault = Vault::of_sealed_keyring(&self.key, &head.region, &cluster, &self.manifest.keyring);
        vault.map_err(ReadError::Keyring)
    }
}
