//! The objects of backups in their bucket.
//!
//! ```text
//! lockstep/<region>/index.json                           where the newest incarnation has its backups, and which nodes have keys
//! lockstep/<region>/<cluster>-<incarnation>/keys/<node>  keys of all backups that have not expired, sealed by the node's seal
//!                                          /keys/_catalogue  the same keys under the membership key, for later incarnations
//!                                          /alive        changes every few seconds while the incarnation has a leader
//!                                          /last         the time of the last backup, for a node whose seal decrypts only older ones
//!                                          /superseded   exists after a restore or recovery has replaced this incarnation
//!                                          /backups/<n>  the manifest of a backup
//!                                          /rows/<id>    a chunk of rows
//! ```
//!
//! After a revert, an incarnation goes on in `<cluster>-<incarnation>.<branch>`. Only `alive` and `superseded` stay in its first directory.

use crate::HostError;
use crate::UnknownFormat;
use crate::limits;
use async_trait::async_trait;
use raft::{ClusterId, Incarnation};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The object with the time of the last backup.
const LAST: &str = "last";

/// The object with a `BackupCatalogue`.
pub const CATALOGUE: &str = "keys/_catalogue";

/// A directory, or a bucket of a server with S3's API.
#[async_trait]
pub trait Bucket: Send + Sync {
    /// Its name in the configuration.
    fn name(&self) -> &str;
    /// Creates or replaces an object.
    async fn write(&self, key: &str, body: Vec<u8>) -> Result<(), HostError>;
    /// Reads an object; `None` if there is none.
    async fn read(&self, key: &str) -> Result<Option<Vec<u8>>, HostError>;
    /// Returns true if an object exists.
    async fn has(&self, key: &str) -> Result<bool, HostError>;
    /// Deletes an object, if it exists.
    async fn delete(&self, key: &str) -> Result<(), HostError>;
    /// Returns true if the bucket keeps previous versions of an object that exists.
    async fn is_versioned(&self, key: &str) -> Result<bool, HostError>;
}

/// Why an object could not be read or changed.
#[derive(Debug, thiserror::Error)]
#[allow(missing_docs, reason = "each variant has its message")]
pub enum BucketError {
    #[error("failed to {verb} {name} in the bucket {bucket}: {cause}")]
    Request { verb: &'static str, name: String, bucket: String, cause: HostError },
    #[error("the bucket {bucket} has no {key}")]
    Missing { bucket: String, key: String },
    #[error("the index of backups is damaged")]
    DamagedIndex,
    #[error(transparent)]
    UnknownFormat(#[from] UnknownFormat),
}

/// The objects of one cluster and incarnation.
#[derive(Clone)]
pub struct Objects {
    bucket: Arc<dyn Bucket>,
    region: String,
    /// The directory of the incarnation.
    pub folder: String,
}

/// The object that a node without any data begins with.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Index {
    /// Hexadecimal.
    pub cluster_id: String,
    /// True for a development cluster.
    pub dev: bool,
    /// The directory of the incarnation.
    pub folder: String,
    /// The nodes that have an object with keys.
    pub nodes: Vec<String>,
    /// The directories of the incarnations before it, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former: Vec<PreviousDirectory>,
}

/// The directory of a previous incarnation. Only this schedule deletes its backups.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreviousDirectory {
    /// The directory of the incarnation.
    pub folder: String,
    /// The nodes that have an object with keys.
    pub nodes: Vec<String>,
    /// When its last backup expires, in milliseconds since the Unix epoch.
    pub expires_at: u64,
}

impl Objects {
    /// The objects in one directory of a Region's backups.
    pub fn new(bucket: Arc<dyn Bucket>, region: String, folder: String) -> Self {
        Self { bucket, region, folder }
    }

    /// The same bucket with another directory.
    pub fn in_directory(&self, folder: String) -> Self {
        Self { folder, ..self.clone() }
    }

    /// The first directory of the same incarnation.
    pub fn of_incarnation(&self) -> Self {
        self.in_directory(split_directory(&self.folder).0.to_owned())
    }

    /// Creates or replaces an object.
    pub async fn put(&self, name: &str, body: Vec<u8>) -> Result<(), BucketError> {
        self.bucket.write(&self.path(name), body).await.map_err(self.failed("write", name))
    }

    /// Reads an object; `None` if there is none.
    pub async fn find(&self, name: &str) -> Result<Option<Vec<u8>>, BucketError> {
        let object = self.bucket.read(&self.path(name)).await.map_err(self.failed("read", name))?;
        // Report an object of a later format as such, before a caller takes it for damaged.
        for magic in crypto::BackupKey::MAGICS {
            UnknownFormat::check_magic(self.path(name), object.as_deref().unwrap_or_default(), magic)?;
        }
        Ok(object)
    }

    /// Returns true if an object exists.
    pub async fn has(&self, name: &str) -> Result<bool, BucketError> {
        self.bucket.has(&self.path(name)).await.map_err(self.failed("read", name))
    }

    /// Reads an object that must exist.
    pub async fn get(&self, name: &str) -> Result<Vec<u8>, BucketError> {
        let found = self.find(name).await?;
        found.ok_or_else(|| BucketError::Missing { bucket: self.bucket.name().to_owned(), key: self.path(name) })
    }

    /// Deletes an object, if it exists.
    pub async fn delete(&self, name: &str) -> Result<(), BucketError> {
        self.bucket.delete(&self.path(name)).await.map_err(self.failed("delete", name))
    }

    /// Deletes objects of a failed save, on a best-effort basis.
    pub async fn discard(&self, names: &[String]) {
        let deleting = async {
            for name in names {
                self.delete(name).await?;
            }
            Ok::<_, BucketError>(())
        };
        let _ = tokio::time::timeout(limits::BACKUP_DISCARD_TIMEOUT, deleting).await;
    }

    /// Reads the Region's index; `None` if it has no backups.
    pub async fn index(&self) -> Result<Option<Index>, BucketError> {
        let found = self.bucket.read(&self.index_path()).await.map_err(self.failed("read", "index"))?;
        let parse = |bytes: Vec<u8>| serde_json::from_slice(&bytes).map_err(|_| BucketError::DamagedIndex);
        found.map(parse).transpose()
    }

    /// Replaces the Region's index.
    pub async fn set_index(&self, index: &Index) -> Result<(), BucketError> {
        let bytes = serde_json::to_vec_pretty(index).expect("strings serialise");
        self.bucket.write(&self.index_path(), bytes).await.map_err(self.failed("write", "index"))
    }

    /// The time of the last backup in this directory, in milliseconds since the Unix epoch. `None` if it is missing or damaged.
    pub async fn last(&self) -> Result<Option<u64>, BucketError> {
        Ok(self.find(LAST).await?.and_then(|bytes| str::from_utf8(&bytes).ok()?.parse().ok()))
    }

    /// Returns true if the bucket kept versions when the last backup in this directory was saved.
    pub async fn is_versioned(&self) -> Result<bool, BucketError> {
        self.bucket.is_versioned(&self.path(LAST)).await.map_err(self.failed("read", LAST))
    }

    /// Records the time of the last backup in this directory.
    pub async fn set_last(&self, saved_at: u64) -> Result<(), BucketError> {
        self.put(LAST, saved_at.to_string().into_bytes()).await
    }

    /// The key of the index in the bucket.
    pub fn index_path(&self) -> String {
        format!("lockstep/{}/index.json", self.region)
    }

    /// The key of an object in the bucket.
    pub fn path(&self, name: &str) -> String {
        format!("lockstep/{}/{}/{name}", self.region, self.folder)
    }

    fn failed(&self, verb: &'static str, name: &str) -> impl FnOnce(HostError) -> BucketError {
        move |cause| BucketError::Request { verb, name: name.to_owned(), bucket: self.bucket.name().to_owned(), cause }
    }
}

/// The directory of a cluster's incarnation. It has the random id and not the number: two restores of the same backup have the same number,
/// and the second one would replace the keys of the first one's backups.
pub fn directory_of(cluster: ClusterId, incarnation: Incarnation) -> String {
    if incarnation.is_restored() { format!("{cluster}-{incarnation}") } else { format!("{cluster}-1") }
}

/// The directory of a branch of an incarnation. `first` is from [`directory_of`], and is that of branch 0.
pub fn branch_directory(first: String, branch: u64) -> String {
    if branch == 0 { first } else { format!("{first}.{branch}") }
}

/// The arguments of [`branch_directory`].
pub fn split_directory(directory: &str) -> (&str, u64) {
    let split = directory.split_once('.').and_then(|(first, branch)| Some((first, branch.parse().ok()?)));
    split.unwrap_or((directory, 0))
}

/// The object with the keys that a node has sealed.
pub fn keys_of(node: &str) -> String {
    format!("keys/{node}")
}

/// The object with the manifest of a backup.
pub fn manifest_of(saved_at: u64) -> String {
    format!("backups/{saved_at}")
}

/// The object with a chunk of rows.
pub fn rows_of(chunk: &str) -> String {
    format!("rows/{chunk}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_restore_of_a_backup_has_a_directory_of_its_own() {
        let folder = |incarnation| directory_of(ClusterId([7; 16]), incarnation);
        let first = Incarnation::generated([8; 16]);
        let second = Incarnation::generated([9; 16]);
        assert_eq!(folder(Incarnation::default()), format!("{}-1", "07".repeat(16)));
        assert_eq!(folder(first), format!("{}-{}", "07".repeat(16), "08".repeat(16)));
        assert_ne!(folder(first), folder(second));
        for branch in [0, 7] {
            assert_eq!(split_directory(&branch_directory(folder(first), branch)), (folder(first).as_str(), branch));
        }
    }
}
