//! Finds a backup or a snapshot file, and opens it with the keys and seals of this node.

use crate::{revert, storage};
use crypto::{KeyringFile, RootSeal, Vault};
use futures::future::BoxFuture;
use node_base::NodeError;
use node_config::Config;
use node_keys::seal::{FileOpener, OpenError};
use node_records::v1::BackupRecord;
use node_records::v1::progress::Stage;
use node_state::MemberState;
use recovery::backup::OpenBackup;
use recovery::backup_catalogue;
use recovery::scratch_database::{LoadError, ScratchPlace};
use recovery::snapshot_file::{BackupError, Reader, is_legacy_keyring};
use recovery::{Past, RestoreError};
use state_machine::{Replica as _, Timestamp};
use std::fs::File;
use std::io::BufReader;
use std::path::Path;
use std::sync::Arc;

const OTHER_SEALS: &str = "For a seal that this node lacks, use --seal-key or --seal-config";

/// Opens the last backup that was saved at `at` or before. Only with `at` can it be one that this incarnation has inherited.
///
/// # Errors
/// When there is none, or it cannot be read.
pub fn open_past<'a>(
    member: &'a MemberState,
    config: &'a Config,
    at: Option<u64>,
) -> BoxFuture<'a, Result<Arc<Past>, NodeError>> {
    Box::pin(async move {
        let mut backups = backup_catalogue::backups(&member.node.local());
        if at.is_some() {
            for inherited in recovery::inherited_backups::all(&member.node.local()) {
                backups.insert(backups.partition_point(|other| other.saved_at < inherited.saved_at), inherited);
            }
        }

        let not_found = backups.first().map_or_else(
            || "there is no backup yet".to_owned(),
            |first| format!("there is no backup of that time: the first is of {}", recovery::time(first.saved_at)),
        );
        backups.retain(|backup| at.is_none_or(|at| backup.saved_at <= at));

        // Prefer the last backup that has not failed its drill. If all have failed, take the last one anyway.
        let record = backups.iter().rfind(|backup| backup.drill_failure.is_empty()).or(backups.last());
        open_backup(member, config, record.ok_or(NodeError::Refused(not_found))?).await
    })
}

/// Opens a backup. One can be open at a time: the caller holds [`MemberState::saving`].
pub fn open_backup<'a>(
    member: &'a MemberState,
    config: &'a Config,
    record: &'a BackupRecord,
) -> BoxFuture<'a, Result<Arc<Past>, NodeError>> {
    Box::pin(async move { load_backup(member, config, record, storage::past_place(config)).await })
}

pub(crate) async fn load_backup(
    member: &MemberState,
    config: &Config,
    record: &BackupRecord,
    place: ScratchPlace,
) -> Result<Arc<Past>, NodeError> {
    // An inherited backup has no key if this cluster could not decrypt it.
    if record.key_sealed.is_empty() {
        return Err(NodeError::Refused(format!(
            "it needs the seal of a node of its incarnation. For shares, use lockstep operator unseal. {OTHER_SEALS}"
        )));
    }

    let objects = storage::backup_objects(config, record.folder.clone());
    let objects = objects.ok_or_else(|| NodeError::Refused("this node has no [backup] configured".to_owned()))?;
    let key = member.vault.open_backup_key(record.saved_at, &record.key_sealed);
    let key = key.map_err(NodeError::crypto("opening the key of the backup"))?;
    let backup = OpenBackup::open(objects, record.saved_at, key).await?;

    let saved_at = Timestamp::from_millis(record.saved_at);
    let stop = member.stopping().clone();
    let read = backup.begin(&member.stages, Stage::ReadingBytes);
    let is_abandoned = revert::is_abandoned(member, record);
    load(move || {
        let mut past = Past::of_backup(&backup, saved_at, &place, &read, &stop)?;
        past.is_abandoned = is_abandoned;
        Ok(past)
    })
    .await
}

/// Opens a snapshot file of this cluster. One that lacks parts of its database is an error, unless the operator `accepts_damage`.
/// The caller holds [`MemberState::saving`].
pub fn open_file<'a>(
    member: &'a MemberState,
    config: &'a Config,
    opener: &'a FileOpener<'a>,
    path: &'a Path,
    accepts_damage: bool,
) -> BoxFuture<'a, Result<Arc<Past>, NodeError>> {
    Box::pin(async move {
        if !path.metadata().map_err(NodeError::file("the node cannot read", path))?.is_file() {
            return Err(NodeError::Refused(format!("{} is not a regular file", path.display())));
        }
        let file = File::open(path).map_err(NodeError::file("the node cannot read", path))?;
        let reader = Reader::begin(BufReader::new(file))?;
        if reader.cluster != member.cluster() {
            return Err(NodeError::Refused(format!("the file is of another cluster, {}", reader.cluster)));
        }
        if is_legacy_keyring(&reader.keyring) {
            return Err(NodeError::Refused("a file of format 1 can only be restored as a whole".to_owned()));
        }

        let head = reader.head.clone();
        if head.unreadable_parts > 0 {
            if !accepts_damage {
                return Err(BackupError::Incomplete(head.unreadable_parts).into());
            }
            opener.warn(format!("{} lacks {} unreadable parts of its database", path.display(), head.unreadable_parts));
        }

        let cluster = reader.cluster.to_string();
        let wrapped = KeyringFile::wrapped_key(&reader.keyring).unwrap_or_default();
        let decrypt = |seal: &RootSeal| Vault::of_sealed_keyring(seal, &head.region, &cluster, &reader.keyring);
        let keyring = opener.open(wrapped, decrypt).await.map_err(|cause| {
            NodeError::Refused(match cause {
                OpenError::Sealed(reason) => {
                    format!("it needs the seal of {} ({reason}). {OTHER_SEALS}", head.saved_by)
                }
                cause => format!("failed to open the file: {cause}"),
            })
        })?;
        if !keyring.is_authenticated {
            opener.warn_unauthenticated(&path.display().to_string());
        }
        let vault = keyring.value;

        let place = storage::past_place(config);
        let stop = member.stopping().clone();
        load(move || Past::of_file(reader, vault, &place, &stop)).await
    })
}

async fn load(read: impl FnOnce() -> Result<Past, LoadError> + Send + 'static) -> Result<Arc<Past>, NodeError> {
    let past = tokio::task::spawn_blocking(read).await.map_err(|_| RestoreError::Panicked)??;
    Ok(Arc::new(past))
}
