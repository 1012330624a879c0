//! Takes over the backups that previous incarnations saved without this one. One of them may have the last copy of a key, so none
//! expires before it is examined.
//!
//! The nodes of two sites rarely share a seal. So each leader also leaves the keys of its backups under the membership key.

use crate::past_replica::load_backup;
use crate::{limits, membership_key, storage};
use crypto::{BackupKey, open_backup_keys, wrapped_backup_keys};
use futures::future::BoxFuture;
use node_base::NodeError;
use node_config::Config;
use node_keys::seal::{FileOpener, OpenError};
use node_records::v1::{BackupCatalogue, BackupRecord, ExpireInheritedBackup, InheritBackups, Inheritance};
use node_state::MemberState;
use prost::Message as _;
use recovery::backup::objects::{BucketError, CATALOGUE, Objects, PreviousDirectory, keys_of, manifest_of};
use recovery::backup_catalogue;
use recovery::inherited_backups;
use recovery::lost_writes;
use state_machine::{DAY_MILLIS, Replica as _, feature_level};
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::time::timeout;

/// Writes the catalogue that a later incarnation reads.
pub(crate) async fn write_catalogue(
    member: &MemberState,
    objects: &Objects,
    own: &[BackupRecord],
) -> Result<(), BucketError> {
    let wrapping = membership_key::open_current(member);
    let mut backups = [own, &inherited_backups::all(&member.node.local())].concat();
    for backup in &mut backups {
        let key = member.vault.open_backup_key(backup.saved_at, &backup.key_sealed).ok();
        let wrapped =
            wrapping.as_ref().zip(key).map(|(wrapping, key)| wrapping.wrap_key(&manifest_of(backup.saved_at), &key));
        backup.key_sealed = wrapped.unwrap_or_default();
    }
    objects.put(CATALOGUE, BackupCatalogue { backups }.encode_to_vec()).await
}

/// Records the backups of other incarnations in the bucket, with the keys that this node or `opener` decrypts.
pub fn inherit_backups<'a>(
    member: &'a MemberState,
    config: &'a Config,
    opener: &'a FileOpener<'a>,
) -> BoxFuture<'a, Result<(), NodeError>> {
    Box::pin(async move {
        let Some(bucket) = storage::backup_objects(config, String::new()) else { return Ok(()) };
        let index = bucket.index().await?.filter(|index| index.cluster_id == member.cluster().to_string());
        let Some(index) = index.filter(|_| member.require_level(feature_level::FORKS).is_ok()) else { return Ok(()) };

        let mut directories = index.former;
        directories.push(PreviousDirectory { folder: index.folder, nodes: index.nodes, expires_at: 0 });
        directories.retain(|directory| directory.folder != storage::directory(member));
        for directory in directories {
            let objects = bucket.in_directory(directory.folder);
            if faults::planted(faults::Bug::DeletePreviousBackupKeys) {
                super::schedule::delete_all_keys(&objects, &directory.nodes).await?;
            }
            let listed = backups_in(member, config, opener, &objects, &directory.nodes).await?;
            let known = [backup_catalogue::backups(&member.node.local()), inherited_backups::all(&member.node.local())]
                .concat();
            let has_key: BTreeMap<u64, bool> =
                known.iter().map(|backup| (backup.saved_at, !backup.key_sealed.is_empty())).collect();

            let mut new = Vec::new();
            for backup in listed.into_values() {
                // A known backup is recorded again if its key was missing and has been found.
                let is_new =
                    has_key.get(&backup.saved_at).is_none_or(|has_key| !has_key && !backup.key_sealed.is_empty());
                if is_new && bucket.in_directory(backup.folder.clone()).has(&manifest_of(backup.saved_at)).await? {
                    new.push(backup);
                }
            }

            for batch in new.chunks(limits::INHERITED_AT_ONCE) {
                member.propose(InheritBackups { backups: batch.to_vec() }).await?;
            }
        }
        Ok(())
    })
}

/// The backups that the objects of one incarnation name, by their times. Releases up to 0.2.0 leave no catalogue.
async fn backups_in(
    member: &MemberState,
    config: &Config,
    opener: &FileOpener<'_>,
    objects: &Objects,
    nodes: &[String],
) -> Result<BTreeMap<u64, BackupRecord>, NodeError> {
    let mut keys: BTreeMap<u64, BackupKey> = BTreeMap::new();
    let mut backups = BTreeMap::new();

    // First source of keys: the catalogue, under a membership key.
    let catalogue = objects.find(CATALOGUE).await?.unwrap_or_default();
    let wrapping = membership_key::open_all(member);
    for mut backup in BackupCatalogue::decode(catalogue.as_slice()).unwrap_or_default().backups {
        let wrapped = std::mem::take(&mut backup.key_sealed);
        let key = wrapping.iter().find_map(|key| key.unwrap_key(&manifest_of(backup.saved_at), &wrapped).ok());
        keys.extend(key.map(|key| (backup.saved_at, key)));
        backups.insert(backup.saved_at, backup);
    }

    // Second source: each node's object, under that node's seal.
    let mut unauthenticated = BTreeMap::new();
    for node in nodes {
        let Some(sealed) = objects.find(&keys_of(node)).await? else { continue };
        let wrapped = wrapped_backup_keys(&sealed).unwrap_or_default();
        match opener.open(wrapped, |seal| open_backup_keys(seal, &sealed)).await {
            Ok(file) if file.is_authenticated => keys.extend(file.value),
            Ok(file) => unauthenticated.extend(file.value),
            Err(cause @ OpenError::Unauthenticated) => {
                opener.warn(format!("{}/{} was ignored: {cause}", objects.folder, keys_of(node)));
            }
            // Its backups are recorded without a key, and name the remedy when they are opened.
            Err(OpenError::Sealed(_) | OpenError::Crypto(_)) => {}
        }
    }
    unauthenticated.retain(|saved_at, _| !keys.contains_key(saved_at));
    if !unauthenticated.is_empty() {
        opener.warn_unauthenticated(&format!("a backup in {}", objects.folder));
    }
    keys.extend(unauthenticated);

    // Add the backups that the catalogue lacks, and seal every key that was found under this cluster's keyring.
    let keep = config.backup.as_ref().map_or(0, |backup| backup.keep_days * DAY_MILLIS);
    let last = objects.last().await?;
    for saved_at in keys.keys().copied().chain(last) {
        let expires_at = saved_at.saturating_add(keep);
        let unlisted = BackupRecord { saved_at, expires_at, folder: objects.folder.clone(), ..BackupRecord::default() };
        let backup = backups.entry(saved_at).or_insert(unlisted);
        if let Some(key) = keys.get(&saved_at) {
            backup.key_sealed = member
                .vault
                .seal_backup_key(saved_at, key)
                .map_err(NodeError::crypto("sealing the key of a backup"))?;
        }
    }
    Ok(backups)
}

/// The time of the last backup in the bucket, if this node does not know it and it is later than `changed_at`.
pub fn backup_after<'a>(member: &'a MemberState, config: &'a Config, changed_at: u64) -> BoxFuture<'a, Option<u64>> {
    Box::pin(async move {
        let bucket = storage::backup_objects(config, String::new())?;
        let last = async {
            let index = bucket.index().await.ok()?.filter(|index| index.cluster_id == member.cluster().to_string())?;
            bucket.in_directory(index.folder).last().await.ok()?
        };
        let last = timeout(limits::SUPERSESSION_TIMEOUT, last).await.ok()??;
        let is_known = backup_catalogue::backups(&member.node.local()).iter().any(|backup| backup.saved_at == last);
        (last > changed_at && !is_known).then_some(last)
    })
}

/// On the leader: examines one inherited backup, or deletes one that has expired.
pub(crate) async fn examine_or_expire(
    member: &Arc<MemberState>,
    config: &Config,
    bucket: &Objects,
) -> Result<(), NodeError> {
    let backups = inherited_backups::all(&member.node.local());
    if let Some(backup) = backups.iter().rfind(|backup| backup.inheritance() == Inheritance::Unexamined) {
        // A backup that cannot be read may have the last copy of a key. `Keys` keeps it from expiring.
        let inheritance = match load_backup(member, config, backup, storage::drill_place(config)).await {
            Ok(past) => lost_writes::examine(member.clone(), past).await.unwrap_or(Inheritance::Keys),
            Err(_) => Inheritance::Keys,
        };
        return member.propose(backup.judged(inheritance)).await;
    }

    let now = member.settled_time().as_millis();
    let expired = backups.into_iter().find(|backup| !backup.is_held() && backup.expires_at <= now);
    let Some(BackupRecord { folder, saved_at, .. }) = expired.filter(|_| is_backed_up(member)) else { return Ok(()) };
    bucket.in_directory(folder.clone()).delete(&manifest_of(saved_at)).await?;
    member.propose(ExpireInheritedBackup { folder, saved_at }).await
}

/// True if this incarnation has a complete backup. Until then, those of the previous ones are the last.
pub(crate) fn is_backed_up(member: &MemberState) -> bool {
    let own = storage::directory(member);
    backup_catalogue::backups(&member.node.local())
        .iter()
        .any(|backup| backup.folder == own && backup_catalogue::is_complete(backup))
}
