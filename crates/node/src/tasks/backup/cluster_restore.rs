//! Finds a backup for a node without any data, and turns it into a snapshot file for the restore.

use super::chunks::rows;
use super::objects::{Objects, keys_of, manifest_of};
use super::open_backup::OpenBackup;
use super::time;
use crate::base::messages::v1::progress::Stage;
use crate::state::keys::seal::{self, GivenShares};
use crate::state::progress::{Counter, Stages};
use crate::tasks::snapshot_file::Writer;
use crate::{Config, NodeError};
use crypto::{BackupKey, RootSeal, Seal, open_backup_keys, wrapped_backup_keys};
use std::collections::BTreeMap;
use std::io::{self, BufWriter, ErrorKind, PipeReader, PipeWriter};
use std::iter;
use std::sync::{Arc, OnceLock};
use tokio::runtime::Handle;

/// A backup that this node's seal opens.
pub(crate) struct Found {
    backup: OpenBackup,
    saved_at: u64,
}

/// A backup as a snapshot file, which is written while it is read.
pub(crate) struct SnapshotFile {
    pub(crate) file: PipeReader,
    pub(crate) failure: ReadFailure,
}

/// Why a backup could not be read. The reader of the file only sees that it ends early.
pub(crate) struct ReadFailure {
    cause: Arc<OnceLock<String>>,
    saved_at: u64,
}

impl ReadFailure {
    /// Explains why a restore failed, and names the way to the backup before.
    pub(crate) fn explain(&self, failure: NodeError) -> NodeError {
        self.cause.get().map_or(failure, |cause| unusable(self.saved_at, cause))
    }
}

fn unusable(saved_at: u64, cause: &str) -> NodeError {
    let (saved_at, before) = (time(saved_at), time(saved_at.saturating_sub(1)));
    NodeError::Refused(format!(
        "the backup of {saved_at} cannot be restored: {cause}. Restore the one before it with --at {before}"
    ))
}

/// The keys of backups that the seal of a new node opens.
pub(super) struct Keys {
    /// By the time of their backups.
    pub(super) opened: BTreeMap<u64, BackupKey>,
    /// The directories of the incarnations, newest first. Never empty.
    places: Vec<Objects>,
    /// The nodes of the newest incarnation whose keys stay closed.
    closed: Vec<String>,
    /// True if the keys of one of its nodes were opened.
    opens_newest: bool,
    seal: Arc<RootSeal>,
}

impl Keys {
    /// Reads the keys of every node. `None` if the bucket has no backups of this Region.
    ///
    /// # Errors
    /// When the bucket cannot be read, or no node's keys open with the seals.
    pub(super) async fn read(config: &Config, shares: &GivenShares) -> Result<Option<Self>, NodeError> {
        let refused = NodeError::Refused;
        let objects = Objects::new(config, String::new());
        let objects = objects.ok_or_else(|| refused("this node has no [backup] configured".to_owned()))?;
        let Some(index) = objects.index().await.map_err(refused)? else { return Ok(None) };
        let seal = seal::new(config, index.dev).await?;
        let former = index.former.into_iter().rev().map(|former| (former.folder, former.nodes));
        let folders: Vec<_> = iter::once((index.folder, index.nodes)).chain(former).collect();
        // A node that was down lacks the keys of later backups, and a restored cluster those from before the restore.
        let (mut keys, mut closed, mut opens_newest) = (BTreeMap::new(), Vec::new(), false);
        let nodes = folders.iter().flat_map(|(folder, nodes)| nodes.iter().map(move |node| (folder, node)));
        for (folder, node) in nodes.collect::<Vec<_>>() {
            let Some(sealed) = objects.in_folder(folder.clone()).find(&keys_of(node)).await.map_err(refused)? else {
                continue;
            };
            let reason =
                match seal::learn(config, shares, &seal, wrapped_backup_keys(&sealed).unwrap_or_default()).await {
                    Err(NodeError::Sealed(reason)) => format!(" ({reason})"),
                    learned => learned.map(|()| String::new())?,
                };
            match open_backup_keys(&*seal, &sealed) {
                Ok(opened) => {
                    opens_newest |= *folder == folders[0].0;
                    keys.extend(opened);
                }
                Err(_) => closed.push((folder, format!("{node}{reason}"))),
            }
        }
        if keys.is_empty() && !closed.is_empty() {
            let closed = closed.into_iter().map(|(_, node)| node).collect::<Vec<_>>().join(", ");
            let text = format!(
                "this node's seal does not open the backups; give this node a seal with the key of one of {closed}"
            );
            return Err(refused(text));
        }
        let closed = closed.into_iter().filter(|(folder, _)| **folder == folders[0].0).map(|(_, node)| node).collect();
        let places = folders.iter().map(|(folder, _)| objects.in_folder(folder.clone())).collect();
        Ok(Some(Self { opened: keys, places, closed, opens_newest, seal }))
    }

    /// The directory of a backup. Those from before a recovery are in that of a previous incarnation.
    pub(super) async fn place_of(&self, saved_at: u64) -> Result<Objects, NodeError> {
        for place in &self.places {
            if place.has(&manifest_of(saved_at)).await.map_err(NodeError::Refused)? {
                return Ok(place.clone());
            }
        }
        Ok(self.places[0].clone())
    }
}

/// Finds the last backup that was saved at `at` or before. Returns the seal of this new node with it.
///
/// # Errors
/// When there is none, or no node's keys open with the seals.
pub(crate) async fn find(
    config: &Config,
    shares: &GivenShares,
    at: Option<u64>,
) -> Result<(Found, Arc<RootSeal>), NodeError> {
    let refused = NodeError::Refused;
    let found = Keys::read(config, shares).await?;
    let mut found = found.ok_or_else(|| refused("the bucket has no backups of this Region".to_owned()))?;
    let (keys, others, opens_newest) = (std::mem::take(&mut found.opened), &found.closed, found.opens_newest);
    if let Some((&opened, _)) = keys.last_key_value().filter(|_| at.is_none() && !others.is_empty()) {
        let last = found.places[0].last().await.map_err(refused)?;
        if !opens_newest || last.is_some_and(|last| opened < last) {
            let of = last.map(|last| format!(", of {}", time(last))).unwrap_or_default();
            return Err(refused(format!(
                "this node's seal does not open the last backup{of}. The keys of these nodes may open it: {}. To restore an earlier \
                 backup anyway, use --at {}",
                others.join(", "),
                time(opened)
            )));
        }
    }
    let first = keys.first_key_value().map(|(saved_at, _)| format!(": the first is of {}", time(*saved_at)));
    let key = keys.into_iter().rfind(|(saved_at, _)| at.is_none_or(|at| *saved_at <= at));
    let none = || refused(format!("there is no backup of that time{}", first.unwrap_or_default()));
    let (saved_at, key) = key.ok_or_else(none)?;
    let opened = OpenBackup::open(found.place_of(saved_at).await?, saved_at, key).await;
    let backup = opened.map_err(|cause| unusable(saved_at, &cause))?;
    Ok((Found { backup, saved_at }, found.seal))
}

impl Found {
    /// The backup as a snapshot file, whose keyring this node's seal opens.
    ///
    /// # Errors
    /// When the keyring cannot be sealed.
    pub(crate) fn into_snapshot_file(self, seal: &dyn Seal, stages: &Stages) -> Result<SnapshotFile, NodeError> {
        let vault = self.backup.vault().map_err(NodeError::Refused)?;
        let keyring = vault.keyring_sealed_by(seal).map_err(NodeError::crypto("sealing the keyring"))?;
        let pipe = io::pipe().and_then(|(file, writer)| Ok((file, writer.try_clone()?, writer)));
        let (file, open, writer) = pipe.map_err(|cause| NodeError::Refused(cause.to_string()))?;
        let (runtime, cause, saved_at) = (Handle::current(), Arc::new(OnceLock::new()), self.saved_at);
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
            drop(open); // the file ends for its reader after the cause is known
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
        let mut writer = Writer::begin(BufWriter::new(sink), &self.backup.head(), keyring)?;
        for chunk in &self.backup.manifest.chunks {
            read.add(chunk.bytes);
            let chunk = runtime.block_on(self.backup.rows(chunk)).map_err(io::Error::other)?;
            for (key, value) in rows(&chunk).ok_or_else(|| io::Error::other("a chunk is malformed"))? {
                writer.row(&key, &value)?;
            }
        }
        writer.end(prove).map(drop)
    }
}
