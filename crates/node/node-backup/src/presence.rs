//! Checks that the backups in the catalogue are still in the bucket, and lists them from there.

use crate::cluster_restore::Keys;
use crate::{limits, storage};
use futures::future::BoxFuture;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use node_base::problems::Problem;
use node_base::{NodeError, pace};
use node_config::{Config, LiveConfig};
use node_keys::seal::FileOpener;
use node_records::v1::{Backup, BackupRecord, ListBackupsResponse};
use node_state::MemberState;
use recovery::backup::OpenBackup;
use recovery::backup::objects::{Objects, manifest_of, rows_of};
use recovery::backup_catalogue;
use recovery::time;
use state_machine::{DAY_MILLIS, Replica as _, trusted_time};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, PoisonError};
use tokio::time::Instant;

/// Returns true if the bucket has every chunk of a backup. `present` are the chunks that were found before: backups share most.
async fn has_chunks(backup: &OpenBackup, present: &mut BTreeSet<String>) -> Result<bool, NodeError> {
    let names: Vec<String> =
        backup.manifest.chunks.iter().map(|chunk| chunk.name.clone()).filter(|name| !present.contains(name)).collect();
    let has_chunk = |name: String| async move { backup.objects.has(&rows_of(&name)).await };
    let is_whole = stream::iter(names.clone())
        .map(has_chunk)
        .buffer_unordered(limits::BUCKET_REQUESTS_MAX)
        .try_all(std::future::ready)
        .await?;
    if is_whole {
        present.extend(names);
    }
    Ok(is_whole)
}

/// Counts a backup whose check failed as missing, so that the others are still checked. Its chunks are safe: expiry
/// reads the manifest again, and deletes none if that fails.
///
/// # Errors
/// If the whole bucket cannot be read.
async fn missing_if_unreadable(
    objects: &Objects,
    saved_at: u64,
    checked: Result<bool, NodeError>,
) -> Result<bool, NodeError> {
    let Err(cause) = &checked else { return checked };
    // No backup has the time 0, so this request fails only if the bucket does.
    objects.has(&manifest_of(0)).await?;
    report_unreadable(saved_at, cause);
    Ok(false)
}

fn report_unreadable(saved_at: u64, cause: &NodeError) {
    tracing::warn!(saved_at, %cause, "failed to read a backup; it counts as missing");
}

/// The backups of the catalogue, each compared with the bucket.
///
/// # Errors
/// If the bucket cannot be read.
pub fn list_backups<'a>(
    member: &'a MemberState,
    config: &'a Config,
) -> BoxFuture<'a, Result<ListBackupsResponse, NodeError>> {
    Box::pin(async move {
        let own = backup_catalogue::backups(&member.node.local()).into_iter().map(|record| (record, false));
        let mut records: Vec<_> = own.collect();
        for record in recovery::inherited_backups::all(&member.node.local()) {
            records.insert(records.partition_point(|(other, _)| other.saved_at < record.saved_at), (record, true));
        }

        let mut present = BTreeSet::new();
        let mut backups = Vec::new();
        for (record, inherited) in records {
            let is_there = match storage::backup_objects(config, record.folder.clone()) {
                Some(objects) => is_in_bucket(member, objects, &record, &mut present).await?,
                None => true,
            };
            backups.push(Backup {
                missing: !is_there,
                inherited,
                held: inherited && record.is_held(),
                ..listed(record)
            });
        }
        Ok(ListBackupsResponse { backups, without_catalogue: false })
    })
}

async fn is_in_bucket(
    member: &MemberState,
    objects: Objects,
    record: &BackupRecord,
    present: &mut BTreeSet<String>,
) -> Result<bool, NodeError> {
    let checked = has_backup_objects(member, objects.clone(), record, present).await;
    missing_if_unreadable(&objects, record.saved_at, checked).await
}

async fn has_backup_objects(
    member: &MemberState,
    objects: Objects,
    record: &BackupRecord,
    present: &mut BTreeSet<String>,
) -> Result<bool, NodeError> {
    if !objects.has(&manifest_of(record.saved_at)).await? {
        return Ok(false);
    }
    // Without the key, the manifest cannot be read, so the chunks cannot be checked.
    if record.key_sealed.is_empty() {
        return Ok(true);
    }
    let key = member.vault.open_backup_key(record.saved_at, &record.key_sealed);
    let key = key.map_err(NodeError::crypto("failed to decrypt the key of a backup"))?;
    match OpenBackup::find(objects, record.saved_at, key).await? {
        Some(backup) => has_chunks(&backup, present).await,
        None => Ok(false),
    }
}

/// True if this node, as the leader, has found that the bucket lacks the backup of this time.
pub fn is_backup_missing(member: &MemberState, saved_at: u64) -> bool {
    member.missing_backups.lock().unwrap_or_else(PoisonError::into_inner).contains(&saved_at)
}

/// The backups that a node without a cluster can decrypt with its seal.
///
/// # Errors
/// If the bucket cannot be read, or the seal decrypts none of its keys.
pub fn list_bucket<'a>(
    config: &'a Config,
    opener: &'a FileOpener<'a>,
) -> BoxFuture<'a, Result<ListBackupsResponse, NodeError>> {
    Box::pin(async move {
        let mut backups = Vec::new();
        let mut present = BTreeSet::new();
        if let Some(mut keys) = Keys::read(config, opener).await? {
            let keep = config.backup.as_ref().map_or(0, |backup| backup.keep_days * DAY_MILLIS);
            for (saved_at, key) in std::mem::take(&mut keys.decrypted) {
                let mut listed = Backup { saved_at, expires_at: saved_at + keep, missing: true, ..Backup::default() };
                let read = async {
                    let objects = keys.directory_with(saved_at).await?;
                    if let Some(backup) = OpenBackup::find(objects, saved_at, key).await? {
                        listed.missing = !has_chunks(&backup, &mut present).await?;
                        listed.bytes = backup.manifest.chunks.iter().map(|chunk| chunk.bytes).sum();
                        listed.saved_by = backup.head().saved_by;
                    }
                    Ok::<(), NodeError>(())
                };
                // The bucket has just returned the keys, so a failure concerns only this backup.
                if let Err(cause) = read.await {
                    report_unreadable(saved_at, &cause);
                }
                backups.push(listed);
            }
        }
        Ok(ListBackupsResponse { backups, without_catalogue: true })
    })
}

/// Looks for missing backups while this node leads. They are a problem until they are back, expire, or an operator asks for a new one.
pub fn watch(member: Arc<MemberState>, config: LiveConfig) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let work = async {
            // Maps the time of each missing backup to the operator's last request for a backup when it was found missing.
            let mut missing = BTreeMap::new();
            let mut next_full_check = Instant::now();
            let mut examined = None;
            loop {
                pace::sleep(limits::BUCKET_CHECK_INTERVAL).await;
                let bucket = storage::backup_objects(&config.get(), String::new()).filter(|_| member.leads());
                let asked_at = backup_catalogue::state(&member.node.local()).asked_at;
                check_versioning(&member, bucket.as_ref(), &mut examined).await;

                let found = match &bucket {
                    Some(bucket) => find_missing(&member, bucket, &mut next_full_check).await,
                    None => Some(BTreeSet::new()),
                };
                if let Some(found) = found {
                    missing = found.iter().map(|at| (*at, missing.get(at).copied().unwrap_or(asked_at))).collect();
                    *member.missing_backups.lock().unwrap_or_else(PoisonError::into_inner) = found;
                }

                // A later request counts as the operator's acknowledgement.
                let unacknowledged: Vec<u64> =
                    missing.iter().filter(|(_, asked)| **asked == asked_at).map(|(at, _)| *at).collect();
                member.problems.set(
                    Problem::BackupMissing,
                    unacknowledged.last().map(|last| describe(unacknowledged.len(), *last)),
                );
            }
        };
        member.stopping().run_until_cancelled(work).await;
    })
}

/// Reports a bucket that keeps previous versions, and with them the keys of expired backups. `examined` is the last backup that was checked.
async fn check_versioning(member: &MemberState, bucket: Option<&Objects>, examined: &mut Option<u64>) {
    let Some((bucket, last)) = bucket.and_then(|bucket| Some((bucket, retained_backups(member).pop()?))) else {
        *examined = None;
        return member.problems.forget(Problem::BackupVersioned);
    };
    if *examined != Some(last.saved_at)
        && backup_catalogue::is_complete(&last)
        && let Ok(is_versioned) = bucket.in_directory(last.folder.clone()).is_versioned().await
    {
        let text = "the bucket of backups keeps versions, so expired backups and deleted keys can still be opened. \
                    Suspend its versioning, delete the previous versions, then: lockstep operator backup now";
        member.problems.set(Problem::BackupVersioned, is_versioned.then(|| text.to_owned()));
        *examined = Some(last.saved_at);
    }
}

/// Checks the manifest of the last backup, and from time to time all objects. Returns the times of the missing backups; `None` if
/// there is nothing new to say.
async fn find_missing(member: &MemberState, bucket: &Objects, next_full_check: &mut Instant) -> Option<BTreeSet<u64>> {
    let backups = retained_backups(member);
    let last = backups.last()?;
    let objects = bucket.in_directory(last.folder.clone());
    let was_missing = is_backup_missing(member, last.saved_at);
    let has_last = if was_missing {
        // A manifest that exists may still be unreadable.
        is_in_bucket(member, objects, last, &mut BTreeSet::new()).await.ok()?
    } else {
        let checked = objects.has(&manifest_of(last.saved_at)).await.map_err(NodeError::from);
        missing_if_unreadable(&objects, last.saved_at, checked).await.ok()?
    };

    // Skip the full check if it is not due and the bucket agrees with what is known about the last backup.
    if has_last != was_missing && Instant::now() < *next_full_check {
        return None;
    }

    let mut missing = BTreeSet::new();
    let mut present = BTreeSet::new();
    for backup in &backups {
        if !is_in_bucket(member, bucket.in_directory(backup.folder.clone()), backup, &mut present).await.ok()? {
            missing.insert(backup.saved_at);
        }
    }
    *next_full_check = Instant::now() + limits::BUCKET_FULL_CHECK_INTERVAL;

    // A backup that has expired during the check is not missing.
    let still_kept = retained_backups(member);
    missing.retain(|at| still_kept.iter().any(|backup| backup.saved_at == *at));
    Some(missing)
}

/// The backups that the schedule is not about to delete.
fn retained_backups(member: &MemberState) -> Vec<BackupRecord> {
    let view = member.node.local();
    let now = member.time();
    let backups = backup_catalogue::backups(&view);
    let last_complete =
        backups.iter().rfind(|backup| backup_catalogue::is_complete(backup)).map(|backup| backup.saved_at);
    let is_kept = |backup: &BackupRecord| {
        let is_current = backup.expires_at > now.as_millis() && !trusted_time::is_future(&view, backup.saved_at, now);
        is_current || Some(backup.saved_at) == last_complete
    };
    backups.iter().filter(|backup| is_kept(backup)).cloned().collect()
}

fn describe(count: usize, last: u64) -> String {
    format!(
        "backups are missing from the bucket: {count}, the last of {}. Look for read errors in the log, \
         or find out what deleted them, then: lockstep operator backup now",
        time(last)
    )
}

/// A scheduled backup as operators see it.
pub fn listed(record: BackupRecord) -> Backup {
    let BackupRecord { saved_at, expires_at, applied, rows, bytes, new_bytes, .. } = record;
    let BackupRecord { saved_by, drilled_at, drill_failure, chain, .. } = record;
    let chain = hex::encode(chain);
    Backup {
        saved_at,
        expires_at,
        applied,
        rows,
        bytes,
        new_bytes,
        saved_by,
        drilled_at,
        drill_failure,
        chain,
        ..Backup::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_unreadable_backup_is_missing_unless_the_bucket_fails() {
        let temp = tempfile::tempdir().unwrap();
        let schedule = node_config::Backup { bucket: "backups".to_owned(), every_minutes: 60, keep_days: 7 };
        let config = Config { buckets: Some(temp.path().to_owned()), backup: Some(schedule), ..Config::for_tests() };
        let objects = storage::backup_objects(&config, "cluster-1".to_owned()).unwrap();
        let bucket = temp.path().join("backups");

        // A directory in place of the manifest exists, but cannot be read.
        std::fs::create_dir_all(bucket.join(objects.path(&manifest_of(1)))).unwrap();
        let failed_read = async || Err(objects.find(&manifest_of(1)).await.unwrap_err().into());
        assert!(!missing_if_unreadable(&objects, 1, failed_read().await).await.unwrap());
        assert!(missing_if_unreadable(&objects, 2, Ok(true)).await.unwrap());

        // With a file in place of the bucket, every request fails.
        std::fs::remove_dir_all(&bucket).unwrap();
        std::fs::write(&bucket, "").unwrap();
        assert!(missing_if_unreadable(&objects, 1, failed_read().await).await.is_err());
    }
}
