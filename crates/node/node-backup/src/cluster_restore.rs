//! Finds a backup for a node without any data, and turns it into a snapshot file for the restore.

use crate::storage;
use crypto::{BackupKey, Seal, open_backup_keys, wrapped_backup_keys};
use futures::future::BoxFuture;
use node_base::NodeError;
use node_config::Config;
use node_keys::seal::{self, FileOpener};
use node_records::v1::progress::Stage;
use recovery::backup::OpenBackup;
use recovery::backup::objects::{Objects, keys_of, manifest_of};
use recovery::progress::{Counter, Stages};
use recovery::snapshot_file::{RowFormat, Writer};
use recovery::time;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufWriter, ErrorKind, PipeReader, PipeWriter};
use std::sync::{Arc, OnceLock};
use tokio::runtime::Handle;

/// A backup that this node's seal decrypts.
pub struct RestorableBackup {
    backup: OpenBackup,
    saved_at: u64,
}

/// A backup as a snapshot file, which is written while it is read.
pub struct SnapshotFile {
    /// The reading end of the pipe into which the backup is written.
    pub file: PipeReader,
    /// Has the cause if `file` ends early.
    pub failure: ReadFailure,
}

/// Why a backup could not be read. The reader of the file only sees that it ends early.
pub struct ReadFailure {
    cause: Arc<OnceLock<String>>,
    saved_at: u64,
}

impl ReadFailure {
    /// Explains why a restore failed, and names the way to the backup before.
    pub fn explain(&self, failure: NodeError) -> NodeError {
        self.cause.get().map_or(failure, |cause| unusable(self.saved_at, cause))
    }
}

fn unusable(saved_at: u64, cause: &str) -> NodeError {
    let before = time(saved_at.saturating_sub(1));
    let saved_at = time(saved_at);
    NodeError::Refused(format!(
        "the backup of {saved_at} cannot be restored: {cause}. Restore the one before it with --at {before}"
    ))
}

/// The keys of backups that the seal of a new node decrypts.
pub(crate) struct Keys {
    /// By the time of their backups.
    pub(crate) decrypted: BTreeMap<u64, BackupKey>,
    /// The directories of the incarnations, newest first. Never empty.
    directories: Vec<Objects>,
    /// The nodes of the newest incarnation whose keys were not decrypted.
    undecrypted: Vec<String>,
    /// True if the keys of at least one node of the newest incarnation were decrypted.
    has_keys_of_newest: bool,
    /// The backups whose keys anybody could have written.
    unauthenticated: BTreeSet<u64>,
}

impl Keys {
    /// Reads the keys of every node. `None` if the bucket has no backups of this Region.
    ///
    /// # Errors
    /// When the bucket cannot be read, or the seals decrypt no node's keys.
    pub(crate) async fn read(config: &Config, opener: &FileOpener<'_>) -> Result<Option<Self>, NodeError> {
        let Some(objects) = storage::backup_objects(config, String::new()) else {
            return Err(NodeError::Refused("this node has no [backup] configured".to_owned()));
        };
        let Some(index) = objects.index().await? else { return Ok(None) };
        seal::reject_dev_seal(config, index.dev)?;

        let newest_directory = index.folder.clone();
        let mut directories = vec![(index.folder, index.nodes)];
        directories.extend(index.former.into_iter().rev().map(|previous| (previous.folder, previous.nodes)));

        // Collect the keys of all nodes and incarnations.
        // A node that was down lacks the keys of later backups, and a restored cluster those from before the restore.
        let mut keys = Self {
            decrypted: BTreeMap::new(),
            directories: Vec::new(),
            undecrypted: Vec::new(),
            has_keys_of_newest: false,
            unauthenticated: BTreeSet::new(),
        };
        let mut all_undecrypted = Vec::new();
        for (directory, nodes) in directories {
            let is_newest = directory == newest_directory;
            let incarnation_objects = objects.in_directory(directory);
            for node in nodes {
                let Some(sealed) = incarnation_objects.find(&keys_of(&node)).await? else {
                    continue;
                };
                let wrapped = wrapped_backup_keys(&sealed).unwrap_or_default();
                let description = match opener.open(wrapped, |seal| open_backup_keys(seal, &sealed)).await {
                    Ok(file) => {
                        keys.has_keys_of_newest |= is_newest;
                        keys.add(file.value, file.is_authenticated);
                        continue;
                    }
                    Err(cause) => format!("{node} ({cause})"),
                };
                if is_newest {
                    keys.undecrypted.push(description.clone());
                }
                all_undecrypted.push(description);
            }
            keys.directories.push(incarnation_objects);
        }

        if keys.decrypted.is_empty() && !all_undecrypted.is_empty() {
            let nodes = all_undecrypted.join(", ");
            return Err(NodeError::Refused(format!(
                "this node's seal does not open the backups; give this node a seal with the key of one of {nodes}"
            )));
        }
        Ok(Some(keys))
    }

    /// Adds the keys of one node. One without a MAC never replaces another.
    fn add(&mut self, keys: Vec<(u64, BackupKey)>, is_authenticated: bool) {
        for (saved_at, key) in keys {
            if is_authenticated {
                self.unauthenticated.remove(&saved_at);
            } else if self.decrypted.contains_key(&saved_at) {
                continue;
            } else {
                self.unauthenticated.insert(saved_at);
            }
            self.decrypted.insert(saved_at, key);
        }
    }

    /// Fails if the keys that were not decrypted may include a later backup's. A restore would silently lose its writes.
    async fn require_last_backup(&self) -> Result<(), NodeError> {
        let Some((&last_decrypted, _)) = self.decrypted.last_key_value() else { return Ok(()) };
        if self.undecrypted.is_empty() {
            return Ok(());
        }

        let last_saved = self.directories[0].last().await?;
        if self.has_keys_of_newest && last_saved.is_none_or(|last_saved| last_saved <= last_decrypted) {
            return Ok(());
        }

        let time_suffix = last_saved.map(|last_saved| format!(", of {}", time(last_saved))).unwrap_or_default();
        Err(NodeError::Refused(format!(
            "this node's seal does not open the last backup{time_suffix}. The keys of these nodes may open it: {}. To restore an earlier \
             backup anyway, use --at {}",
            self.undecrypted.join(", "),
            time(last_decrypted)
        )))
    }

    /// The directory of a backup. Those from before a recovery are in that of a previous incarnation.
    pub(crate) async fn directory_with(&self, saved_at: u64) -> Result<Objects, NodeError> {
        for incarnation_objects in &self.directories {
            if incarnation_objects.has(&manifest_of(saved_at)).await? {
                return Ok(incarnation_objects.clone());
            }
        }
        Ok(self.directories[0].clone())
    }
}

/// Finds the last backup that was saved at `at` or before.
///
/// # Errors
/// When there is none, or the seals decrypt no node's keys.
pub fn find<'a>(
    config: &'a Config,
    opener: &'a FileOpener<'a>,
    at: Option<u64>,
) -> BoxFuture<'a, Result<RestorableBackup, NodeError>> {
    Box::pin(async move {
        let Some(mut keys) = Keys::read(config, opener).await? else {
            return Err(NodeError::Refused("the bucket has no backups of this Region".to_owned()));
        };
        if at.is_none() {
            keys.require_last_backup().await?;
        }

        let by_time = std::mem::take(&mut keys.decrypted);
        let hint = by_time.first_key_value().map(|(saved_at, _)| format!(": the first is of {}", time(*saved_at)));
        let chosen = by_time.into_iter().rfind(|(saved_at, _)| at.is_none_or(|at| *saved_at <= at));
        let Some((saved_at, key)) = chosen else {
            return Err(NodeError::Refused(format!("there is no backup of that time{}", hint.unwrap_or_default())));
        };

        let decrypted = OpenBackup::open(keys.directory_with(saved_at).await?, saved_at, key).await;
        let backup = decrypted.map_err(|cause| unusable(saved_at, &cause.to_string()))?;
        if keys.unauthenticated.contains(&saved_at) {
            opener.warn_unauthenticated(&format!("the backup of {}", time(saved_at)));
        }
        Ok(RestorableBackup { backup, saved_at })
    })
}

impl RestorableBackup {
    /// The backup as a snapshot file, whose keyring `seal` decrypts.
    ///
    /// # Errors
    /// When the keyring cannot be sealed.
    pub fn into_snapshot_file(self, seal: &dyn Seal, stages: &Stages) -> Result<SnapshotFile, NodeError> {
        let vault = self.backup.vault()?;
        let keyring = vault.keyring_sealed_by(seal).map_err(NodeError::crypto("sealing the keyring"))?;

        // The second write end holds back the reader's EOF until the cause of a failure is stored.
        let pipe = io::pipe().and_then(|(file, writer)| Ok((file, writer.try_clone()?, writer)));
        let (file, keep_open, writer) = pipe.map_err(|cause| NodeError::Refused(cause.to_string()))?;

        let runtime = Handle::current();
        let cause = Arc::new(OnceLock::new());
        let saved_at = self.saved_at;
        let failure = ReadFailure { cause: cause.clone(), saved_at };
        let read = self.backup.begin(stages, Stage::ReadingBytes);
        tokio::task::spawn_blocking(move || {
            let prove = |hash: &[u8; 32]| vault.prove_snapshot(hash).map_err(io::Error::other);
            match self.write(writer, &keyring, prove, &read, &runtime) {
                // The reader has ended, for a reason of its own.
                Err(failed) if failed.kind() == ErrorKind::BrokenPipe => {}
                Err(failed) => {
                    tracing::error!(cause = %failed, "failed to read the backup");
                    let _ = cause.set(failed.to_string());
                }
                Ok(()) => {}
            }
            drop(keep_open); // the file ends for its reader after the cause is known
        });
        Ok(SnapshotFile { file, failure })
    }

    fn write(
        &self,
        sink: PipeWriter,
        keyring: &[u8],
        prove: impl FnOnce(&[u8; 32]) -> io::Result<Vec<u8>>,
        read: &Counter,
        runtime: &Handle,
    ) -> io::Result<()> {
        // The pipe stays within this process, so the rows reach no disk.
        let mut writer = Writer::begin(BufWriter::new(sink), &self.backup.head(), keyring, RowFormat::Plain)?;
        for chunk in &self.backup.manifest.chunks {
            read.add(chunk.bytes);
            let rows = runtime.block_on(self.backup.rows(chunk)).map_err(io::Error::other)?;
            for (key, value) in rows {
                writer.row(&key, &value)?;
            }
        }
        writer.end(prove).map(drop)
    }
}
