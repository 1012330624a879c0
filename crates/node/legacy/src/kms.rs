//! Legacy commands of KMS.

use crate::messages::kms::{
    AliasRecord, CancelKeyDeletionCommand, CreateAliasCommand, CreateKeyCommand, CreateKeyReply,
    CreateManagedKeyCommand, CreateManagedKeyReply, DeleteAliasCommand, DeleteKeyCommand, DirectoryRecord,
    DisableKeyCommand, DisableKeyRotationCommand, EnableKeyCommand, EnableKeyRotationCommand, KeyRecord, KeyState,
    MaterialCause, MaterialRecord, NewKey, NewMaterial, RotateKeyCommand, RotateKeyOnDemandCommand, Rotation,
    ScheduleKeyDeletionCommand, ScheduleKeyDeletionReply, TagResourceCommand, UntagResourceCommand, UpdateAliasCommand,
    UpdateKeyDescriptionCommand,
};
use crate::transaction::{
    FORMAT, TAGS_MAX, Transaction, decode, due_row, ensure, merge_tags, parse_account, refusal, retry,
};
use access::quota::Quota;
use state_machine::{AccountId, DAY_MILLIS, Key, KeyReader, MINUTE_MILLIS, Refusal, Table, scan_lazily};

// Commands of the due queue.
pub(crate) const DELETE_KEY: u32 = 209;
pub(crate) const ROTATE_KEY: u32 = 216;

// Rejections.
const QUOTA_REACHED: u32 = 1;
const ID_TAKEN: u32 = 2;
const NOT_FOUND: u32 = 3;
const PENDING_DELETION: u32 = 4;
const DISABLED: u32 = 5;
const NOT_PENDING_DELETION: u32 = 6;
const ALIAS_TAKEN: u32 = 7;
const ALIAS_NOT_FOUND: u32 = 8;
const ALIAS_QUOTA_REACHED: u32 = 9;
const CHANGED: u32 = 10;
const TOO_MANY_TAGS: u32 = 11;
const ROTATION_QUOTA_REACHED: u32 = 12;
const ROTATION_NEAR: u32 = 13;

/// The rotation period of AWS managed keys.
const MANAGED_ROTATION_DAYS: u32 = 365;
/// An on-demand rotation is rejected this long before an automatic one, in milliseconds.
const ROTATION_CONFLICT_MILLIS: u64 = 20 * MINUTE_MILLIS;

pub(crate) fn create_key(tx: &mut Transaction<'_>, command: CreateKeyCommand) -> Result<CreateKeyReply, Refusal> {
    let account = parse_account(&command.account);
    ensure(tx.take_quota(&account, Quota::KmsKeys), QUOTA_REACHED)?;
    let settings = KeyRecord {
        description: command.description,
        policy: command.policy,
        tags: command.tags,
        ..Default::default()
    };
    Ok(CreateKeyReply { key: Some(insert_key(tx, &account, command.key, settings)?) })
}

pub(crate) fn create_managed_key(
    tx: &mut Transaction<'_>,
    command: CreateManagedKeyCommand,
) -> Result<CreateManagedKeyReply, Refusal> {
    let account = parse_account(&command.account);
    let alias = format!("alias/aws/{}", command.service);
    if let Some(existing) = tx.get::<AliasRecord>(&alias_row(&account, &alias)) {
        return Ok(CreateManagedKeyReply { key_id: existing.target_key_id });
    }

    let description = match command.service.as_str() {
        "acm" => "Default key that protects my ACM private keys when no other key is defined",
        "secretsmanager" => "Default key that protects my Secrets Manager data when no other key is defined",
        "ssm" => "Default key that protects my SSM parameters when no other key is defined",
        _ => "",
    };
    let settings = KeyRecord {
        description: description.to_owned(),
        managed_by: command.service,
        rotation: Some(rotation_from(tx.at, MANAGED_ROTATION_DAYS)),
        ..Default::default()
    };
    let key_id = insert_key(tx, &account, command.key, settings)?.key_id;
    put_alias(tx, &account, &alias, &key_id, None);
    Ok(CreateManagedKeyReply { key_id })
}

fn insert_key(
    tx: &mut Transaction<'_>,
    account: &AccountId,
    key: Option<NewKey>,
    settings: KeyRecord,
) -> Result<KeyRecord, Refusal> {
    let NewKey { key_id, sealed, material_id, .. } = key.expect("a command carries its key");
    ensure(tx.view.get(directory_row(&key_id).as_bytes()).is_none(), ID_TAKEN)?;

    let state = KeyState::Enabled.into();
    let record =
        KeyRecord { format: FORMAT, key_id, state, created_at: tx.at, material_version: 1, material_id, ..settings };
    put_key(tx, account, None, &record);
    put_material(tx, account, &record, sealed, MaterialCause::First);
    let owner = DirectoryRecord { format: FORMAT, account: account.to_string() };
    tx.writes.put_message(directory_row(&record.key_id), &owner);
    Ok(record)
}

pub(crate) fn enable_key(tx: &mut Transaction<'_>, command: EnableKeyCommand) -> Result<(), Refusal> {
    let (account, record) = live_key(tx, &command.account, &command.key_id)?;
    if record.state() != KeyState::Enabled {
        // A rotation that was missed while the key was disabled is due now.
        let rotation = record.rotation.map(|rotation| Rotation { next_at: rotation.next_at.max(tx.at), ..rotation });
        put_key(
            tx,
            &account,
            Some(&record),
            &KeyRecord { state: KeyState::Enabled.into(), rotation, ..record.clone() },
        );
    }
    Ok(())
}

pub(crate) fn disable_key(tx: &mut Transaction<'_>, command: DisableKeyCommand) -> Result<(), Refusal> {
    let (account, record) = live_key(tx, &command.account, &command.key_id)?;
    if record.state() != KeyState::Disabled {
        put_key(tx, &account, Some(&record), &KeyRecord { state: KeyState::Disabled.into(), ..record.clone() });
    }
    Ok(())
}

pub(crate) fn update_description(
    tx: &mut Transaction<'_>,
    command: UpdateKeyDescriptionCommand,
) -> Result<(), Refusal> {
    let (account, record) = live_key(tx, &command.account, &command.key_id)?;
    tx.writes
        .put_message(key_row(&account, &command.key_id), &KeyRecord { description: command.description, ..record });
    Ok(())
}

pub(crate) fn tag(tx: &mut Transaction<'_>, command: TagResourceCommand) -> Result<(), Refusal> {
    let (account, mut record) = live_key(tx, &command.account, &command.key_id)?;
    merge_tags(&mut record.tags, command.tags, |tag| &tag.key);
    ensure(record.tags.len() <= TAGS_MAX, TOO_MANY_TAGS)?;
    tx.writes.put_message(key_row(&account, &command.key_id), &record);
    Ok(())
}

pub(crate) fn untag(tx: &mut Transaction<'_>, command: UntagResourceCommand) -> Result<(), Refusal> {
    let (account, mut record) = live_key(tx, &command.account, &command.key_id)?;
    record.tags.retain(|tag| !command.tag_keys.contains(&tag.key));
    tx.writes.put_message(key_row(&account, &command.key_id), &record);
    Ok(())
}

pub(crate) fn create_alias(tx: &mut Transaction<'_>, command: CreateAliasCommand) -> Result<(), Refusal> {
    let (account, key) = live_key(tx, &command.account, &command.key_id)?;
    ensure(tx.view.get(alias_row(&account, &command.name).as_bytes()).is_none(), ALIAS_TAKEN)?;
    check_alias_quota(tx, &account, &key.key_id)?;
    put_alias(tx, &account, &command.name, &key.key_id, None);
    Ok(())
}

pub(crate) fn update_alias(tx: &mut Transaction<'_>, command: UpdateAliasCommand) -> Result<(), Refusal> {
    let previous = unchanged_alias(tx, &parse_account(&command.account), &command.name, &command.former_key_id)?;
    let (account, key) = live_key(tx, &command.account, &command.key_id)?;
    if key.key_id != previous.target_key_id {
        check_alias_quota(tx, &account, &key.key_id)?;
    }
    put_alias(tx, &account, &command.name, &key.key_id, Some(&previous));
    Ok(())
}

pub(crate) fn delete_alias(tx: &mut Transaction<'_>, command: DeleteAliasCommand) -> Result<(), Refusal> {
    let account = parse_account(&command.account);
    let alias = unchanged_alias(tx, &account, &command.name, &command.former_key_id)?;
    tx.writes.delete(alias_row(&account, &command.name));
    tx.writes.delete(key_alias_rows(&account, &alias.target_key_id).text(&command.name));
    Ok(())
}

/// The alias, if it still points to `key_id`, as it did when the caller was authorized. Otherwise the proposer retries.
fn unchanged_alias(
    tx: &Transaction<'_>,
    account: &AccountId,
    name: &str,
    key_id: &str,
) -> Result<AliasRecord, Refusal> {
    let alias: AliasRecord = tx.get(&alias_row(account, name)).ok_or_else(|| refusal(ALIAS_NOT_FOUND))?;
    if alias.target_key_id == key_id { Ok(alias) } else { Err(retry(CHANGED)) }
}

fn check_alias_quota(tx: &Transaction<'_>, account: &AccountId, key_id: &str) -> Result<(), Refusal> {
    let aliases = scan_lazily(tx.view, key_alias_rows(account, key_id)).count() as u64;
    ensure(aliases < tx.limit(account, Quota::KmsAliasesPerKey), ALIAS_QUOTA_REACHED)
}

fn put_alias(tx: &mut Transaction<'_>, account: &AccountId, name: &str, key_id: &str, previous: Option<&AliasRecord>) {
    if let Some(previous) = previous {
        tx.writes.delete(key_alias_rows(account, &previous.target_key_id).text(name));
    }
    tx.writes.put(key_alias_rows(account, key_id).text(name), []);
    let created_at = previous.map_or(tx.at, |previous| previous.created_at);
    let record = AliasRecord {
        format: FORMAT,
        target_key_id: key_id.to_owned(),
        created_at,
        updated_at: tx.at,
        ..AliasRecord::default()
    };
    tx.writes.put_message(alias_row(account, name), &record);
}

pub(crate) fn schedule_key_deletion(
    tx: &mut Transaction<'_>,
    command: ScheduleKeyDeletionCommand,
) -> Result<ScheduleKeyDeletionReply, Refusal> {
    let (account, record) = live_key(tx, &command.account, &command.key_id)?;
    let deletion_at = tx.at + u64::from(command.window_days) * DAY_MILLIS;
    let pending = KeyRecord { state: KeyState::PendingDeletion.into(), deletion_at, ..record.clone() };
    put_key(tx, &account, Some(&record), &pending);
    Ok(ScheduleKeyDeletionReply { deletion_at })
}

pub(crate) fn cancel_key_deletion(tx: &mut Transaction<'_>, command: CancelKeyDeletionCommand) -> Result<(), Refusal> {
    let (account, record) = any_key(tx, &command.account, &command.key_id)?;
    ensure(record.state() == KeyState::PendingDeletion, NOT_PENDING_DELETION)?;
    let disabled = KeyRecord { state: KeyState::Disabled.into(), deletion_at: 0, ..record.clone() };
    put_key(tx, &account, Some(&record), &disabled);
    Ok(())
}

pub(crate) fn delete_key(tx: &mut Transaction<'_>, command: DeleteKeyCommand) -> Result<(), Refusal> {
    if tx.at < command.due_at {
        return Ok(());
    }

    let account = parse_account(&command.account);
    let key_id = &command.key_id;
    tx.writes.delete(due_row(command.due_at, DELETE_KEY, &command));
    // The deletion may have been cancelled or rescheduled since this command was proposed.
    let is_due = |key: KeyRecord| key.state() == KeyState::PendingDeletion && key.deletion_at == command.due_at;
    if !tx.get(&key_row(&account, key_id)).is_some_and(is_due) {
        return Ok(());
    }

    for (row, value) in scan_lazily(tx.view, material_rows(&account, key_id)) {
        tx.writes.evict(decode::<MaterialRecord>(&value).sealed);
        tx.writes.delete(row);
    }
    for (row, _) in scan_lazily(tx.view, key_alias_rows(&account, key_id)) {
        let mut reader = KeyReader::new(&row, Table::KmsKeyAliases).expect("a row of its table");
        let name = std::iter::from_fn(|| reader.text()).last().expect("the row ends in a name");
        tx.writes.delete(alias_row(&account, &name));
        tx.writes.delete(row);
    }

    tx.writes.delete(key_row(&account, key_id));
    tx.writes.delete(directory_row(key_id));
    tx.release_quota(&account, Quota::KmsKeys);
    Ok(())
}

pub(crate) fn enable_rotation(tx: &mut Transaction<'_>, command: EnableKeyRotationCommand) -> Result<(), Refusal> {
    let (account, record) = enabled_key(tx, &command.account, &command.key_id)?;
    if record.rotation.is_none_or(|rotation| rotation.period_days != command.period_days) {
        let rotation = Some(rotation_from(tx.at, command.period_days));
        put_key(tx, &account, Some(&record), &KeyRecord { rotation, ..record.clone() });
    }
    Ok(())
}

pub(crate) fn disable_rotation(tx: &mut Transaction<'_>, command: DisableKeyRotationCommand) -> Result<(), Refusal> {
    let (account, record) = enabled_key(tx, &command.account, &command.key_id)?;
    put_key(tx, &account, Some(&record), &KeyRecord { rotation: None, ..record.clone() });
    Ok(())
}

pub(crate) fn rotate_on_demand(tx: &mut Transaction<'_>, command: RotateKeyOnDemandCommand) -> Result<(), Refusal> {
    let (account, record) = enabled_key(tx, &command.account, &command.key_id)?;
    let limit = tx.limit(&account, Quota::KmsRotationsPerKey);
    ensure(u64::from(record.on_demand_rotations) < limit, ROTATION_QUOTA_REACHED)?;
    ensure(record.rotation.is_none_or(|rotation| rotation.next_at > tx.at + ROTATION_CONFLICT_MILLIS), ROTATION_NEAR)?;

    let rotated = rotate(tx, &account, &record, command.material, MaterialCause::OnDemand);
    let mut rotated = rotated.ok_or_else(|| retry(CHANGED))?;
    rotated.on_demand_rotations += 1;
    put_key(tx, &account, Some(&record), &rotated);
    Ok(())
}

pub(crate) fn rotate_on_schedule(tx: &mut Transaction<'_>, mut command: RotateKeyCommand) -> Result<(), Refusal> {
    if tx.at < command.due_at {
        return Ok(());
    }

    // The row in the due queue has the command without material. If the rotation is no longer due, only that row goes.
    let material = command.material.take();
    if let Ok((account, record)) = enabled_key(tx, &command.account, &command.key_id)
        && let Some(rotation) = record.rotation
        && rotation.next_at == command.due_at
    {
        if let Some(mut rotated) = rotate(tx, &account, &record, material, MaterialCause::Automatic) {
            rotated.rotation = Some(next_rotation(rotation, tx.at));
            put_key(tx, &account, Some(&record), &rotated);
        }
    } else {
        tx.writes.delete(due_row(command.due_at, ROTATE_KEY, &command));
    }
    Ok(())
}

/// Stores new material, and returns the updated key record. `None` if `material` is missing or not the next version.
fn rotate(
    tx: &mut Transaction<'_>,
    account: &AccountId,
    record: &KeyRecord,
    material: Option<NewMaterial>,
    cause: MaterialCause,
) -> Option<KeyRecord> {
    let next = material.filter(|next| next.version == record.material_version + 1)?;
    let rotated = KeyRecord { material_version: next.version, material_id: next.material_id, ..record.clone() };
    put_material(tx, account, &rotated, next.sealed, cause);
    Some(rotated)
}

/// Keeps to the schedule, unless a whole period was missed. Then the next period starts `now`.
fn next_rotation(completed: Rotation, now: u64) -> Rotation {
    let on_schedule = rotation_from(completed.next_at, completed.period_days);
    if on_schedule.next_at > now { on_schedule } else { rotation_from(now, completed.period_days) }
}

fn rotation_from(start: u64, period_days: u32) -> Rotation {
    Rotation { period_days, next_at: start + u64::from(period_days) * DAY_MILLIS }
}

fn any_key(tx: &Transaction<'_>, account: &str, key_id: &str) -> Result<(AccountId, KeyRecord), Refusal> {
    let account = parse_account(account);
    let record = tx.get(&key_row(&account, key_id)).ok_or_else(|| refusal(NOT_FOUND))?;
    Ok((account, record))
}

/// A key that is not pending deletion.
fn live_key(tx: &Transaction<'_>, account: &str, key_id: &str) -> Result<(AccountId, KeyRecord), Refusal> {
    let (account, record) = any_key(tx, account, key_id)?;
    ensure(record.state() != KeyState::PendingDeletion, PENDING_DELETION)?;
    Ok((account, record))
}

fn enabled_key(tx: &Transaction<'_>, account: &str, key_id: &str) -> Result<(AccountId, KeyRecord), Refusal> {
    let (account, record) = live_key(tx, account, key_id)?;
    ensure(record.state() == KeyState::Enabled, DISABLED)?;
    Ok((account, record))
}

/// Writes a key, and its rows in the due queue.
fn put_key(tx: &mut Transaction<'_>, account: &AccountId, previous: Option<&KeyRecord>, record: &KeyRecord) {
    tx.reschedule(previous.and_then(|key| due_deletion_row(account, key)), due_deletion_row(account, record));
    tx.reschedule(previous.and_then(|key| due_rotation_row(account, key)), due_rotation_row(account, record));
    tx.writes.put_message(key_row(account, &record.key_id), record);
}

fn due_deletion_row(account: &AccountId, key: &KeyRecord) -> Option<Key> {
    if key.state() != KeyState::PendingDeletion {
        return None;
    }
    let due_at = key.deletion_at;
    let command = DeleteKeyCommand { account: account.to_string(), key_id: key.key_id.clone(), due_at };
    Some(due_row(due_at, DELETE_KEY, &command))
}

fn due_rotation_row(account: &AccountId, key: &KeyRecord) -> Option<Key> {
    if key.state() != KeyState::Enabled {
        return None;
    }
    let due_at = key.rotation?.next_at;
    let command = RotateKeyCommand { account: account.to_string(), key_id: key.key_id.clone(), due_at, material: None };
    Some(due_row(due_at, ROTATE_KEY, &command))
}

/// Writes the current version of a key's material.
fn put_material(tx: &mut Transaction<'_>, account: &AccountId, key: &KeyRecord, sealed: Vec<u8>, cause: MaterialCause) {
    let record = MaterialRecord {
        format: FORMAT,
        sealed,
        material_id: key.material_id.clone(),
        created_at: tx.at,
        cause: cause.into(),
        ..Default::default()
    };
    tx.writes.put_message(material_rows(account, &key.key_id).number(key.material_version.into()), &record);
}

fn key_row(account: &AccountId, key_id: &str) -> Key {
    Key::of(Table::KmsKeys, account).text("key").text(key_id)
}

fn material_rows(account: &AccountId, key_id: &str) -> Key {
    Key::of(Table::KmsMaterial, account).text(key_id)
}

fn alias_row(account: &AccountId, name: &str) -> Key {
    Key::of(Table::KmsAliases, account).text(name)
}

/// The prefix of the index from a key to its aliases.
fn key_alias_rows(account: &AccountId, key_id: &str) -> Key {
    Key::of(Table::KmsKeyAliases, account).text(key_id)
}

/// The index row from a key id to its account.
fn directory_row(key_id: &str) -> Key {
    Key::cluster(Table::KeyDirectory).text(key_id)
}
