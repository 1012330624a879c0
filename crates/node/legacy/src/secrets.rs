//! Legacy commands of Secrets Manager.

use crate::messages::secretsmanager::{
    CreateSecretCommand, CreateSecretReply, DeleteSecretCommand, DeleteSecretReply, NewVersion, PutSecretValueCommand,
    PutSecretValueReply, RemoveSecretCommand, RestoreSecretCommand, SecretRecord, TagSecretCommand, UntagSecretCommand,
    UpdateSecretCommand, UpdateSecretVersionStageCommand, Version, VersionRecord,
};
use crate::transaction::{FORMAT, TAGS_MAX, Transaction, due_row, ensure, merge_tags, parse_account, refusal, retry};
use access::quota::Quota;
use state_machine::{AccountId, DAY_MILLIS, Key, Refusal, Table};

/// The command of the due queue.
pub(crate) const REMOVE_SECRET: u32 = 405;

// Rejections.
const NAME_TAKEN: u32 = 1;
const NAME_SCHEDULED_FOR_DELETION: u32 = 2;
const SECRET_LIMIT: u32 = 3;
const NOT_FOUND: u32 = 4;
const MARKED_FOR_DELETION: u32 = 5;
const TOKEN_IN_USE: u32 = 6;
const CHANGED: u32 = 7;
const STAGE_LIMIT: u32 = 8;
const VERSION_LIMIT: u32 = 9;
const VERSION_NOT_FOUND: u32 = 10;
const STAGE_HELD: u32 = 11;
const STAGE_NOT_THERE: u32 = 12;
const CURRENT_STAYS: u32 = 13;
const TAG_LIMIT: u32 = 14;

const CURRENT: &str = "AWSCURRENT";
const PREVIOUS: &str = "AWSPREVIOUS";

pub(crate) fn create(tx: &mut Transaction<'_>, command: CreateSecretCommand) -> Result<CreateSecretReply, Refusal> {
    let account = parse_account(&command.account);
    if let Some(taken) = tx.get::<SecretRecord>(&secret_row(&account, &command.name)) {
        return Err(refusal(if taken.deletion_due_at == 0 { NAME_TAKEN } else { NAME_SCHEDULED_FOR_DELETION }));
    }
    ensure(tx.take_quota(&account, Quota::Secrets), SECRET_LIMIT)?;

    let mut record = SecretRecord {
        format: FORMAT,
        name: command.name,
        suffix: command.suffix,
        description: command.description,
        kms_key_id: command.kms_key_id,
        tags: command.tags,
        created_at: tx.at,
        changed_at: tx.at,
        ..Default::default()
    };
    let version_id = command.version.as_ref().map(|new| new.version_id.clone()).unwrap_or_default();
    if let Some(new) = command.version {
        add_version(tx, &account, &mut record, new, &[])?;
    }
    put_secret(tx, &account, None, &record);
    Ok(CreateSecretReply { suffix: record.suffix, version_id })
}

pub(crate) fn put_value(
    tx: &mut Transaction<'_>,
    command: PutSecretValueCommand,
) -> Result<PutSecretValueReply, Refusal> {
    let (account, record) = live_secret(tx, &command.account, &command.name, &command.suffix)?;
    let new = command.version.expect("a command carries its version");
    ensure(!has_version(&record, &new.version_id), TOKEN_IN_USE)?;
    // The value was encrypted before the proposal, under the KMS key that the proposer saw.
    if command.seen.is_some_and(|seen| seen.kms_key_id != record.kms_key_id) {
        return Err(retry(CHANGED));
    }

    let mut changed = record.clone();
    let version_id = new.version_id.clone();
    add_version(tx, &account, &mut changed, new, &command.stages)?;
    put_secret(tx, &account, Some(&record), &changed);
    Ok(PutSecretValueReply { stages: version_mut(&mut changed.versions, &version_id).stages.clone() })
}

pub(crate) fn update(tx: &mut Transaction<'_>, command: UpdateSecretCommand) -> Result<(), Refusal> {
    let (account, record) = live_secret(tx, &command.account, &command.name, &command.suffix)?;
    ensure(command.version.as_ref().is_none_or(|new| !has_version(&record, &new.version_id)), TOKEN_IN_USE)?;

    // The proposer starts over if the KMS key or the revision that it relied on has changed.
    let has_other_key = command.seen.as_ref().is_some_and(|seen| seen.kms_key_id != record.kms_key_id);
    let uses_key = command.version.is_some() || command.seen_revision.is_some() || command.kms_key_id.is_some();
    if (uses_key && has_other_key) || command.seen_revision.is_some_and(|seen| seen != record.revision) {
        return Err(retry(CHANGED));
    }

    let mut changed = SecretRecord { changed_at: tx.at, ..record.clone() };
    if let Some(description) = command.description {
        changed.description = description;
    }
    if let Some(key_id) = command.kms_key_id.filter(|key_id| *key_id != record.kms_key_id) {
        changed.kms_key_id = key_id;
        changed.revision += 1;
    }
    // These are existing versions, re-encrypted under the new KMS key.
    for resealed in command.resealed {
        version_mut(&mut changed.versions, &resealed.version_id).kms_key_id.clone_from(&changed.kms_key_id);
        put_version(tx, &account, &record.name, resealed);
    }
    if let Some(new) = command.version {
        add_version(tx, &account, &mut changed, new, &[])?;
    }
    put_secret(tx, &account, Some(&record), &changed);
    Ok(())
}

/// Adds a version with these staging labels, and drops deprecated versions above the quota.
fn add_version(
    tx: &mut Transaction<'_>,
    account: &AccountId,
    record: &mut SecretRecord,
    new: NewVersion,
    stages: &[String],
) -> Result<(), Refusal> {
    let at = tx.at;
    let versions = &mut record.versions;
    let version_id = new.version_id.clone();
    let kms_key_id = record.kms_key_id.clone();
    versions.push(Version { version_id, created_at: at, kms_key_id, ..Default::default() });

    for stage in stages.iter().filter(|stage| *stage != CURRENT) {
        attach(versions, &new.version_id, stage);
    }
    // `AWSCURRENT` is the default label, and the first version always gets it.
    if stages.is_empty() || stages.iter().any(|stage| stage == CURRENT) || versions.len() == 1 {
        attach(versions, &new.version_id, CURRENT);
    }
    check_stage_quota(tx, account, versions)?;

    // A version without labels is deprecated. It may be dropped once it is a day old.
    while versions.len() as u64 > tx.limit(account, Quota::SecretVersions) {
        let may_go =
            |version: &Version| version.stages.is_empty() && at.saturating_sub(version.created_at) >= DAY_MILLIS;
        let oldest = versions.iter().position(may_go).ok_or_else(|| refusal(VERSION_LIMIT))?;
        tx.writes.delete(version_row(account, &record.name, &versions.remove(oldest).version_id));
    }

    put_version(tx, account, &record.name, new);
    record.changed_at = at;
    record.revision += 1;
    Ok(())
}

pub(crate) fn update_stage(tx: &mut Transaction<'_>, command: UpdateSecretVersionStageCommand) -> Result<(), Refusal> {
    let (account, record) = live_secret(tx, &command.account, &command.name, &command.suffix)?;
    let stage = command.stage;
    let from = command.remove_from_version_id;
    let to = command.move_to_version_id;
    if let Some(missing) = [&from, &to].into_iter().find(|id| !id.is_empty() && !has_version(&record, id)) {
        return Err(Refusal::new(VERSION_NOT_FOUND, [missing.clone()]));
    }

    // A label leaves a version only if `from` names that version. An empty id means that the request gave none.
    match holder(&record.versions, &stage) {
        Some(holder) if holder == to && (from.is_empty() || from == holder) => return Ok(()),
        Some(holder) if from.is_empty() => return Err(Refusal::new(STAGE_HELD, [stage, holder])),
        holder if !from.is_empty() && holder.as_ref() != Some(&from) => {
            return Err(Refusal::new(STAGE_NOT_THERE, [stage, from]));
        }
        _ => {}
    }

    let mut changed = SecretRecord { changed_at: tx.at, revision: record.revision + 1, ..record.clone() };
    if to.is_empty() {
        ensure(stage != CURRENT, CURRENT_STAYS)?;
        detach(&mut changed.versions, &stage);
    } else {
        attach(&mut changed.versions, &to, &stage);
        check_stage_quota(tx, &account, &changed.versions)?;
    }
    if changed.versions != record.versions {
        put_secret(tx, &account, Some(&record), &changed);
    }
    Ok(())
}

/// The id of the version with a staging label.
fn holder(versions: &[Version], stage: &str) -> Option<String> {
    let version = versions.iter().find(|version| version.stages.iter().any(|held| held == stage))?;
    Some(version.version_id.clone())
}

/// Moves a staging label. The version that loses `AWSCURRENT` gets `AWSPREVIOUS`.
fn attach(versions: &mut [Version], version_id: &str, stage: &str) {
    let previous = holder(versions, stage);
    if previous.as_deref() == Some(version_id) {
        return;
    }
    detach(versions, stage);
    version_mut(versions, version_id).stages.push(stage.to_owned());
    if let Some(previous) = previous.filter(|_| stage == CURRENT) {
        detach(versions, PREVIOUS);
        version_mut(versions, &previous).stages.push(PREVIOUS.to_owned());
    }
}

fn detach(versions: &mut [Version], stage: &str) {
    for version in versions {
        version.stages.retain(|held| held != stage);
    }
}

fn check_stage_quota(tx: &Transaction<'_>, account: &AccountId, versions: &[Version]) -> Result<(), Refusal> {
    let count: usize = versions.iter().map(|version| version.stages.len()).sum();
    ensure(count as u64 <= tx.limit(account, Quota::SecretStages), STAGE_LIMIT)
}

fn has_version(record: &SecretRecord, version_id: &str) -> bool {
    record.versions.iter().any(|version| version.version_id == version_id)
}

fn version_mut<'a>(versions: &'a mut [Version], version_id: &str) -> &'a mut Version {
    versions.iter_mut().find(|version| version.version_id == version_id).expect("the version exists")
}

pub(crate) fn tag(tx: &mut Transaction<'_>, command: TagSecretCommand) -> Result<(), Refusal> {
    let (account, record) = live_secret(tx, &command.account, &command.name, &command.suffix)?;
    let mut changed = SecretRecord { changed_at: tx.at, ..record.clone() };
    merge_tags(&mut changed.tags, command.tags, |tag| &tag.key);
    ensure(changed.tags.len() <= TAGS_MAX, TAG_LIMIT)?;
    if changed.tags != record.tags {
        put_secret(tx, &account, Some(&record), &changed);
    }
    Ok(())
}

pub(crate) fn untag(tx: &mut Transaction<'_>, command: UntagSecretCommand) -> Result<(), Refusal> {
    let (account, record) = live_secret(tx, &command.account, &command.name, &command.suffix)?;
    let mut changed = SecretRecord { changed_at: tx.at, ..record.clone() };
    changed.tags.retain(|tag| !command.keys.contains(&tag.key));
    if changed.tags != record.tags {
        put_secret(tx, &account, Some(&record), &changed);
    }
    Ok(())
}

pub(crate) fn delete(tx: &mut Transaction<'_>, command: DeleteSecretCommand) -> Result<DeleteSecretReply, Refusal> {
    let (account, record) = any_secret(tx, &command.account, &command.name, &command.suffix)?;
    let deletion_due_at = tx.at + command.window_millis;
    // Without a recovery window, the secret is deleted at once.
    if command.window_millis == 0 {
        remove(tx, &account, &record);
    } else {
        ensure(record.deletion_due_at == 0, MARKED_FOR_DELETION)?;
        let marked = SecretRecord { deleted_at: tx.at, deletion_due_at, ..record.clone() };
        put_secret(tx, &account, Some(&record), &marked);
        tx.reschedule(None, removal_row(&account, &marked));
    }
    Ok(DeleteSecretReply { deletion_due_at, is_unchanged: false })
}

pub(crate) fn restore(tx: &mut Transaction<'_>, command: RestoreSecretCommand) -> Result<(), Refusal> {
    let (account, record) = any_secret(tx, &command.account, &command.name, &command.suffix)?;
    if let Some(row) = removal_row(&account, &record) {
        tx.writes.delete(row);
        put_secret(tx, &account, Some(&record), &SecretRecord { deleted_at: 0, deletion_due_at: 0, ..record.clone() });
    }
    Ok(())
}

pub(crate) fn remove_when_due(tx: &mut Transaction<'_>, command: RemoveSecretCommand) -> Result<(), Refusal> {
    if tx.at < command.deletion_due_at {
        return Ok(());
    }
    match any_secret(tx, &command.account, &command.name, &command.suffix) {
        Ok((account, record)) if record.deletion_due_at == command.deletion_due_at => remove(tx, &account, &record),
        // The secret was restored, rescheduled or removed since, so only the row in the due queue goes.
        _ => tx.writes.delete(due_row(command.deletion_due_at, REMOVE_SECRET, &command)),
    }
    Ok(())
}

fn remove(tx: &mut Transaction<'_>, account: &AccountId, record: &SecretRecord) {
    tx.reschedule(removal_row(account, record), None);
    for row in index_rows(account, record) {
        tx.writes.delete(row);
    }
    for version in &record.versions {
        tx.writes.delete(version_row(account, &record.name, &version.version_id));
    }
    tx.writes.delete(secret_row(account, &record.name));
    tx.release_quota(account, Quota::Secrets);
}

fn any_secret(
    tx: &Transaction<'_>,
    account: &str,
    name: &str,
    suffix: &str,
) -> Result<(AccountId, SecretRecord), Refusal> {
    let account = parse_account(account);
    let record = tx.get::<SecretRecord>(&secret_row(&account, name)).filter(|record| record.suffix == suffix);
    Ok((account, record.ok_or_else(|| retry(NOT_FOUND))?))
}

/// A secret that is not scheduled for deletion.
fn live_secret(
    tx: &Transaction<'_>,
    account: &str,
    name: &str,
    suffix: &str,
) -> Result<(AccountId, SecretRecord), Refusal> {
    let (account, record) = any_secret(tx, account, name, suffix)?;
    ensure(record.deletion_due_at == 0, MARKED_FOR_DELETION)?;
    Ok((account, record))
}

/// Writes a secret, and moves its index rows.
fn put_secret(tx: &mut Transaction<'_>, account: &AccountId, previous: Option<&SecretRecord>, record: &SecretRecord) {
    let before = previous.map_or_else(Default::default, |previous| index_rows(account, previous).map(Some));
    for (before, after) in before.into_iter().zip(index_rows(account, record)) {
        if before.as_ref() == Some(&after) {
            continue;
        }
        if let Some(before) = before {
            tx.writes.delete(before);
        }
        tx.writes.put(after, []);
    }
    tx.writes.put_message(secret_row(account, &record.name), record);
}

fn put_version(tx: &mut Transaction<'_>, account: &AccountId, name: &str, new: NewVersion) {
    tx.writes
        .put_message(version_row(account, name, &new.version_id), &VersionRecord { format: FORMAT, value: new.value });
}

/// The rows of a secret in the sort orders. Descending orders have inverted keys.
fn index_rows(account: &AccountId, record: &SecretRecord) -> [Key; 5] {
    let rows = |order: &str| Key::of(Table::Secrets, account).text(order);
    // The final 0xff sorts a name after the longer names that start with it.
    let inverted_name: Vec<u8> = record.name.bytes().map(|byte| !byte).chain([0xff]).collect();
    [
        rows("name-down").bytes(&inverted_name),
        rows("created").number(record.created_at).text(&record.name),
        rows("created-down").number(!record.created_at).text(&record.name),
        rows("changed").number(record.changed_at).text(&record.name),
        rows("changed-down").number(!record.changed_at).text(&record.name),
    ]
}

/// The row of a secret in the due queue, if it is scheduled for deletion.
fn removal_row(account: &AccountId, record: &SecretRecord) -> Option<Key> {
    let command = RemoveSecretCommand {
        account: account.to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        deletion_due_at: record.deletion_due_at,
    };
    (record.deletion_due_at != 0).then(|| due_row(record.deletion_due_at, REMOVE_SECRET, &command))
}

fn secret_row(account: &AccountId, name: &str) -> Key {
    Key::of(Table::Secrets, account).text("name").text(name)
}

fn version_row(account: &AccountId, name: &str, version_id: &str) -> Key {
    Key::of(Table::SecretVersions, account).text(name).text(version_id)
}
