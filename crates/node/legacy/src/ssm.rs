//! Legacy commands of Parameter Store.

use crate::messages::ssm::{
    AddTagsCommand, DeleteParametersCommand, DeleteParametersReply, LabelParameterVersionCommand,
    LabelParameterVersionReply, ParameterRecord, PutParameterCommand, PutParameterReply, RemoveTagsCommand,
    UnlabelParameterVersionCommand, UnlabelParameterVersionReply, VersionRecord,
};
use crate::transaction::{FORMAT, TAGS_MAX, Transaction, ensure, merge_tags, parse_account, refusal, retry};
use access::quota::{self, Quota};
use state_machine::{AccountId, Key, Overlay, Refusal, Table, Writes, get_message, scan_lazily};

// Rejections.
const ALREADY_EXISTS: u32 = 1;
const TYPE_MISMATCH: u32 = 2;
const PARAMETER_LIMIT: u32 = 3;
const CHANGED: u32 = 4;
const PARAMETER_NOT_FOUND: u32 = 5;
const VERSION_NOT_FOUND: u32 = 6;
const LABEL_LIMIT: u32 = 7;
const OLDEST_LABELLED: u32 = 8;
const TAG_LIMIT: u32 = 9;

pub(crate) fn put_parameter(
    tx: &mut Transaction<'_>,
    command: PutParameterCommand,
) -> Result<PutParameterReply, Refusal> {
    let account = parse_account(&command.account);
    let record = match tx.get(&parameter_row(&account, &command.name)) {
        Some(existing) => overwrite(tx, &account, command, existing)?,
        None => create(tx, &account, command)?,
    };
    put(tx, &account, &record);
    Ok(PutParameterReply { version: newest(&record).version, advanced: newest(&record).advanced })
}

fn create(
    tx: &mut Transaction<'_>,
    account: &AccountId,
    command: PutParameterCommand,
) -> Result<ParameterRecord, Refusal> {
    if has_changed(&command, None) {
        return Err(retry(CHANGED));
    }
    if !tx.take_quota(account, tier_quota(command.advanced)) {
        // With Intelligent-Tiering, a full standard tier makes the proposer choose the tier again.
        return Err(if command.intelligent && !command.advanced { retry(CHANGED) } else { refusal(PARAMETER_LIMIT) });
    }

    let name = command.name.clone();
    let tags = command.tags.clone();
    let newest = Some(next_version(command, tx.at, &VersionRecord::default()));
    Ok(ParameterRecord { format: FORMAT, name, newest, tags, ..Default::default() })
}

fn overwrite(
    tx: &mut Transaction<'_>,
    account: &AccountId,
    command: PutParameterCommand,
    existing: ParameterRecord,
) -> Result<ParameterRecord, Refusal> {
    let previous = newest(&existing).clone();
    ensure(command.overwrite, ALREADY_EXISTS)?;
    if has_changed(&command, Some(&previous)) || (previous.advanced && !command.advanced) {
        return Err(retry(CHANGED));
    }
    ensure(previous.r#type == command.r#type, TYPE_MISMATCH)?;

    if previous.advanced != command.advanced {
        ensure(tx.take_quota(account, tier_quota(command.advanced)), PARAMETER_LIMIT)?;
        tx.release_quota(account, tier_quota(previous.advanced));
    }

    // Drop the oldest versions above the quota, unless one of them has a label.
    let next = next_version(command, tx.at, &previous);
    let kept = tx.limit(account, Quota::SsmVersionsPerParameter);
    let oldest_version = (next.version + 1).saturating_sub(kept).max(existing.oldest_version);
    if let Some(labelled) = existing.labels.values().filter(|version| **version < oldest_version).min() {
        return Err(Refusal::new(OLDEST_LABELLED, [labelled.to_string()]));
    }
    for version in existing.oldest_version.max(1)..oldest_version {
        tx.writes.delete(version_rows(account, &existing.name).number(version));
    }

    // The newest version is stored inside the parameter's record. The previous one now needs its own row.
    if previous.version >= oldest_version {
        tx.writes.put_message(version_rows(account, &existing.name).number(previous.version), &previous);
    }
    Ok(ParameterRecord { newest: Some(next), oldest_version, ..existing })
}

/// True if the type, pattern or tier that the request took from the stored parameter has changed since it was read.
fn has_changed(command: &PutParameterCommand, existing: Option<&VersionRecord>) -> bool {
    let Some(inherited) = &command.inherited else { return false };
    let pattern = existing.map_or("", |existing| existing.allowed_pattern.as_str());
    (inherited.r#type && existing.map(|existing| existing.r#type) != Some(command.r#type))
        || inherited.allowed_pattern.as_deref().is_some_and(|seen| seen != pattern)
        || (inherited.tier && existing.is_some_and(|existing| existing.advanced) != command.advanced)
}

fn next_version(command: PutParameterCommand, at: u64, previous: &VersionRecord) -> VersionRecord {
    let data_type = if previous.data_type.is_empty() { "text" } else { &previous.data_type };
    VersionRecord {
        format: FORMAT,
        version: previous.version + 1,
        value: command.value,
        r#type: command.r#type,
        key_id: command.key_id,
        description: command.description.unwrap_or_else(|| previous.description.clone()),
        allowed_pattern: command.allowed_pattern.unwrap_or_else(|| previous.allowed_pattern.clone()),
        data_type: command.data_type.unwrap_or_else(|| data_type.to_owned()),
        modified_at: at,
        modified_by: command.modified_by,
        advanced: command.advanced,
        ..Default::default()
    }
}

pub(crate) fn delete_parameters(
    tx: &mut Transaction<'_>,
    command: DeleteParametersCommand,
) -> Result<DeleteParametersReply, Refusal> {
    let account = parse_account(&command.account);
    let mut deleted = Vec::new();
    // The overlay lets each deletion see the previous ones, including their changes to the quota's counter.
    let mut tables = Overlay::new(tx.view);
    for name in command.names {
        let row = parameter_row(&account, &name);
        let Some(record) = get_message::<ParameterRecord>(&tables, row.as_bytes()) else { continue };
        let mut writes = Writes::new();
        writes.delete(row);
        scan_lazily(&tables, version_rows(&account, &name)).for_each(|(row, _)| writes.delete(row));
        quota::give_back(&tables, &mut writes, &account, tier_quota(newest(&record).advanced), 1);
        tables.push(writes.clone());
        tx.writes.extend(writes);
        deleted.push(name);
    }
    Ok(DeleteParametersReply { deleted })
}

pub(crate) fn label(
    tx: &mut Transaction<'_>,
    command: LabelParameterVersionCommand,
) -> Result<LabelParameterVersionReply, Refusal> {
    let (account, mut record) = find(tx, &command.account, &command.name)?;
    // Version 0 means the newest.
    let version = if command.version == 0 { newest(&record).version } else { command.version };
    check_version(tx, &account, &record, version)?;
    record.labels.extend(command.labels.into_iter().map(|label| (label, version)));
    let labels = record.labels.values().filter(|labelled| **labelled == version).count() as u64;
    ensure(labels <= tx.limit(&account, Quota::SsmLabelsPerVersion), LABEL_LIMIT)?;
    put(tx, &account, &record);
    Ok(LabelParameterVersionReply { version })
}

pub(crate) fn unlabel(
    tx: &mut Transaction<'_>,
    command: UnlabelParameterVersionCommand,
) -> Result<UnlabelParameterVersionReply, Refusal> {
    let (account, mut record) = find(tx, &command.account, &command.name)?;
    check_version(tx, &account, &record, command.version)?;
    let mut removed = Vec::new();
    for label in command.labels {
        if record.labels.get(&label) == Some(&command.version) {
            record.labels.remove(&label);
            removed.push(label);
        }
    }
    put(tx, &account, &record);
    Ok(UnlabelParameterVersionReply { removed })
}

pub(crate) fn tag(tx: &mut Transaction<'_>, command: AddTagsCommand) -> Result<(), Refusal> {
    let (account, mut record) = find(tx, &command.account, &command.name)?;
    merge_tags(&mut record.tags, command.tags, |tag| &tag.key);
    ensure(record.tags.len() <= TAGS_MAX, TAG_LIMIT)?;
    put(tx, &account, &record);
    Ok(())
}

pub(crate) fn untag(tx: &mut Transaction<'_>, command: RemoveTagsCommand) -> Result<(), Refusal> {
    let (account, mut record) = find(tx, &command.account, &command.name)?;
    record.tags.retain(|tag| !command.keys.contains(&tag.key));
    put(tx, &account, &record);
    Ok(())
}

fn find(tx: &Transaction<'_>, account: &str, name: &str) -> Result<(AccountId, ParameterRecord), Refusal> {
    let account = parse_account(account);
    let record = tx.get(&parameter_row(&account, name)).ok_or_else(|| refusal(PARAMETER_NOT_FOUND))?;
    Ok((account, record))
}

fn check_version(
    tx: &Transaction<'_>,
    account: &AccountId,
    record: &ParameterRecord,
    version: u64,
) -> Result<(), Refusal> {
    let row = version_rows(account, &record.name).number(version);
    ensure(version == newest(record).version || tx.view.get(row.as_bytes()).is_some(), VERSION_NOT_FOUND)
}

fn put(tx: &mut Transaction<'_>, account: &AccountId, record: &ParameterRecord) {
    tx.writes.put_message(parameter_row(account, &record.name), record);
}

fn newest(record: &ParameterRecord) -> &VersionRecord {
    record.newest.as_ref().expect("a parameter has a newest version")
}

fn tier_quota(is_advanced: bool) -> Quota {
    if is_advanced { Quota::SsmAdvancedParameters } else { Quota::SsmStandardParameters }
}

/// The name in row keys: `x` and `/x` are the same parameter.
pub(crate) fn canonical(name: &str) -> String {
    format!("/{}", name.strip_prefix('/').unwrap_or(name))
}

fn parameter_row(account: &AccountId, name: &str) -> Key {
    Key::of(Table::SsmParameters, account).text("name").text(&canonical(name))
}

fn version_rows(account: &AccountId, name: &str) -> Key {
    Key::of(Table::SsmParameterVersions, account).text(&canonical(name))
}
