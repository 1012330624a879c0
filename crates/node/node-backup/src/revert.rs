//! Notices that the cluster was reverted: its machines have started from images, and the bucket has backups from after those.
//!
//! The key of a backup reaches the bucket only after the log has committed its record. So one that the tables lack, behind a read
//! barrier, has expired or comes from another log. The cluster then saves to a new directory, and inherits the previous one as it
//! does after a restore. Every write or deletion of keys follows this check, so no object of the other log is ever replaced.

use crate::{shares_mac, storage};
use crypto::{open_backup_keys, wrapped_backup_keys};
use node_base::NodeError;
use node_records::v1::{BackupCatalogue, BackupRecord, BranchBackups, Inheritance};
use node_state::MemberState;
use prost::Message as _;
use recovery::backup::objects::{CATALOGUE, Objects, keys_of, manifest_of, split_directory};
use recovery::{backup_catalogue, inherited_backups};
use state_machine::{ProposeError, Replica as _, feature_level};
use std::collections::BTreeMap;

/// Returns the directory in which this node may replace and delete objects. `keep_millis` is the retention of backups.
pub(crate) async fn own_directory(
    member: &MemberState,
    bucket: &Objects,
    keep_millis: u64,
) -> Result<Objects, NodeError> {
    loop {
        let objects = bucket.in_directory(storage::directory(member));
        let (incarnation, branch) = split_directory(&objects.folder);
        let index = bucket.index().await?;
        let indexed = index.as_ref().map(|index| split_directory(&index.folder));
        let indexed_branch = indexed.filter(|(other, _)| *other == incarnation).map_or(0, |(_, branch)| branch);
        let mut listed = listed_backups(member, &objects, keep_millis).await?;

        drop(member.node.read().await.map_err(ProposeError::from)?);
        if storage::directory(member) != objects.folder {
            continue;
        }
        let expired_at = backup_catalogue::state(&member.node.local()).expired_at;
        for known in backup_catalogue::backups(&member.node.local()) {
            listed.remove(&known.saved_at);
        }

        // A cluster that was reverted a second time finds the directory that it has begun after the first.
        let mut is_reverted = indexed_branch > branch;
        for (saved_at, expires_at) in listed {
            is_reverted = is_reverted || (expires_at > expired_at && objects.has(&manifest_of(saved_at)).await?);
        }
        if !is_reverted {
            return Ok(objects);
        }

        tracing::error!(directory = objects.folder, "the bucket has backups that this cluster lacks: it was reverted");
        member.require_level(feature_level::REVERTS).map_err(|cause| {
            NodeError::Refused(format!("the cluster was reverted, and must not replace the later backups: {cause}"))
        })?;
        let to = member.clock.now().as_millis().max(indexed_branch.max(branch).saturating_add(1));
        member.propose(BranchBackups { from: branch, to }).await?;
    }
}

/// The times of the backups whose keys the directory has, each with its expiry.
async fn listed_backups(
    member: &MemberState,
    objects: &Objects,
    keep_millis: u64,
) -> Result<BTreeMap<u64, u64>, NodeError> {
    let mut times = Vec::from_iter(objects.last().await?);
    // The leader may have failed before it wrote the catalogue, which lists the keys that this node cannot decrypt.
    if let Some(sealed) = objects.find(&keys_of(&member.node.status().member.name)).await? {
        let opener = shares_mac::file_opener(member);
        let wrapped = wrapped_backup_keys(&sealed).unwrap_or_default();
        let keys = opener.open(wrapped, |seal| open_backup_keys(seal, &sealed)).await;
        times.extend(keys.into_iter().flat_map(|file| file.value).map(|(saved_at, _)| saved_at));
    }
    let mut listed: BTreeMap<_, _> = times.into_iter().map(|time| (time, time.saturating_add(keep_millis))).collect();

    let catalogue = objects.find(CATALOGUE).await?.unwrap_or_default();
    let backups = BackupCatalogue::decode(catalogue.as_slice()).unwrap_or_default().backups;
    listed.extend(backups.iter().map(|backup| (backup.saved_at, backup.expires_at)));
    Ok(listed)
}

/// True for an inherited backup of this incarnation.
pub(crate) fn is_abandoned(member: &MemberState, backup: &BackupRecord) -> bool {
    let own = storage::directory(member);
    let is_known =
        || backup_catalogue::backups(&member.node.local()).iter().any(|known| known.saved_at == backup.saved_at);
    split_directory(&backup.folder).0 == split_directory(&own).0 && !is_known()
}

/// Describes the last backup from before a revert, while it may have something that the cluster lacks.
pub fn problem(member: &MemberState) -> Option<String> {
    let inherited = inherited_backups::all(&member.node.local());
    let last = inherited
        .iter()
        .rfind(|backup| backup.inheritance() != Inheritance::Settled && is_abandoned(member, backup))?;
    let name = last.source_name();
    Some(format!(
        "the cluster was reverted to an earlier state, and lacks changes that {name} has. Bring them back: lockstep operator \
         lost-writes merge. Or replace the cluster, on an empty node: lockstep operator restore --at {}",
        name.trim_start_matches("backup:")
    ))
}
