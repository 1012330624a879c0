//! AWS::KMS::Key. A key has no name, so `apply` finds it by an alias.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-kms-key.html>

use super::{added_tags, key_material, members, policy, tags, wanted_tags, with};
use crate::{Account, Physical, partition};
use anyhow::{Result, ensure};
use serde_json::{Value, json};
use template::{Attribute, Attributes, Edit, Found, Wanted};

pub(super) const TAG: [&str; 2] = ["TagKey", "TagValue"];
/// The only type of key that rotates.
const ROTATING: &str = "SYMMETRIC_DEFAULT";
/// Maximum number of tags of a key.
const TAGS_MAX: u32 = 50;
/// The default of `PendingWindowInDays`.
const PENDING_DAYS_DEFAULT: u32 = 30;

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, alias: &str) -> Result<Option<Found>> {
    let named = json!({ "KeyId": alias });
    let Some(response) = account.find("kms", "DescribeKey", named).await? else { return Ok(None) };
    let key = &response["KeyMetadata"];
    let id = json!({ "KeyId": key["KeyId"] });
    ensure!(
        key["KeyState"] != "PendingDeletion",
        "the key {} is scheduled for deletion. Cancel the deletion{}",
        key["KeyId"],
        if wanted.is_managed { String::new() } else { format!(", or delete its alias {alias} for a new key") }
    );

    let mut found = members(key, &["Description", "Enabled", "KeySpec", "KeyUsage", "MultiRegion", "Origin"]);
    found.attributes = attributes(key);
    if key["KeyState"] != "PendingImport" {
        // Key material cannot be read and never changes, so report the wanted material as present.
        found.members.extend(wanted.value("KeyMaterial").map(|material| ("KeyMaterial", material.clone())));
    }
    if wanted.value("KeyPolicy").is_some() || wanted.is_removed("KeyPolicy") {
        let response = account.call("kms", "GetKeyPolicy", id.clone()).await?;
        found.members.insert("KeyPolicy", policy(&response["Policy"]));
    }
    if wanted.value("Tags").is_some() {
        let request = json!({ "KeyId": key["KeyId"], "Limit": TAGS_MAX });
        let response = account.call("kms", "ListResourceTags", request).await?;
        found.members.insert("Tags", tags(&response["Tags"], TAG));
    }

    let can_rotate = key["KeySpec"] == ROTATING && key["Origin"] == "AWS_KMS";
    if wanted.value("EnableKeyRotation").is_some() && can_rotate {
        let response = account.call("kms", "GetKeyRotationStatus", id).await?;
        found.members.insert("EnableKeyRotation", response["KeyRotationEnabled"].clone());
        found.members.insert("RotationPeriodInDays", response["RotationPeriodInDays"].clone());
    }
    if !rotates(wanted) {
        // Without rotation, the period has no effect. Report the wanted one, so that it is no difference.
        let period = wanted.value("RotationPeriodInDays").cloned();
        found.members.insert("RotationPeriodInDays", period.unwrap_or_default());
    }
    if !can_rotate {
        found.members.insert("EnableKeyRotation", json!(false));
    }
    Ok(Some(found))
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, alias: &str, edits: &[Edit]) -> Result<Attributes> {
    let names = ["BypassPolicyLockoutSafetyCheck", "Description", "KeySpec", "KeyUsage", "MultiRegion", "Origin"];
    let mut request = with(wanted.request(&names), "Tags", wanted_tags(wanted, TAG));
    if let Some(policy) = wanted.value("KeyPolicy") {
        request = with(request, "Policy", policy.to_string());
    }
    let material = wanted.value("KeyMaterial");
    if material.is_some() {
        request.entry("Origin").or_insert_with(|| json!("EXTERNAL"));
    }

    let response = account.call("kms", "CreateKey", request.into()).await?;
    let key = &response["KeyMetadata"];
    account.note_created(attributes(key));
    remember(account, wanted, alias, &key["KeyId"]).await?;

    if let Some(material) = material {
        key_material::import(account, &key["KeyId"], material).await?;
    }
    if rotates(wanted) {
        set_rotation(account, wanted, key["KeyId"].clone()).await?;
    }
    if edits.iter().any(|edit| edit.name == "Enabled" && edit.value == Some(json!(false))) {
        account.call("kms", "DisableKey", json!({ "KeyId": key["KeyId"] })).await?;
    }
    Ok(attributes(key))
}

pub(super) async fn change(account: &Account, wanted: &Wanted<'_>, alias: &str, edits: &[Edit]) -> Result<()> {
    // Of these operations, only DescribeKey accepts an alias.
    let key = account.call("kms", "DescribeKey", json!({ "KeyId": alias })).await?;
    let id = &key["KeyMetadata"]["KeyId"];

    // This comes first, because a key without material cannot be enabled.
    if let Some(material) = edits.iter().find(|edit| edit.name == "KeyMaterial").and_then(|edit| edit.value.as_ref()) {
        key_material::import(account, id, material).await?;
    }

    let enabled = edits.iter().find(|edit| edit.name == "Enabled").and_then(|edit| edit.value.clone());
    if enabled == Some(json!(true)) {
        account.call("kms", "EnableKey", json!({ "KeyId": id })).await?;
    }
    for edit in edits {
        change_member(account, wanted, id, edit).await?;
    }
    if edits.iter().any(|edit| ["EnableKeyRotation", "RotationPeriodInDays"].contains(&edit.name)) {
        set_rotation(account, wanted, id.clone()).await?;
    }

    // This comes last, because a disabled key rejects the other changes.
    if enabled == Some(json!(false)) {
        account.call("kms", "DisableKey", json!({ "KeyId": id })).await?;
    }
    Ok(())
}

async fn change_member(account: &Account, wanted: &Wanted<'_>, id: &Value, edit: &Edit) -> Result<()> {
    let value = edit.value.as_ref().unwrap_or(&Value::Null);
    match edit.name {
        "Description" => {
            account.call("kms", "UpdateKeyDescription", json!({ "KeyId": id, "Description": value })).await?;
        }
        "KeyPolicy" => {
            let policy = if value.is_null() { default_policy(account) } else { value.clone() };
            let request = with(wanted.request(&["BypassPolicyLockoutSafetyCheck"]), "Policy", policy.to_string());
            account.call("kms", "PutKeyPolicy", with(request, "KeyId", id.clone()).into()).await?;
        }
        "Tags" => {
            if !edit.added.is_empty() {
                let request = json!({ "KeyId": id, "Tags": added_tags(edit, TAG) });
                account.call("kms", "TagResource", request).await?;
            }
            if !edit.removed.is_empty() {
                account.call("kms", "UntagResource", json!({ "KeyId": id, "TagKeys": edit.removed })).await?;
            }
        }
        _ => {}
    }
    Ok(())
}

fn rotates(wanted: &Wanted<'_>) -> bool {
    wanted.value("EnableKeyRotation") == Some(&json!(true))
}

async fn set_rotation(account: &Account, wanted: &Wanted<'_>, id: Value) -> Result<()> {
    let operation = if rotates(wanted) { "EnableKeyRotation" } else { "DisableKeyRotation" };
    let period = if rotates(wanted) { wanted.request(&["RotationPeriodInDays"]) } else { serde_json::Map::new() };
    account.call("kms", operation, with(period, "KeyId", id).into()).await.map(drop)
}

pub(super) fn attributes(key: &Value) -> Attributes {
    let text = |member: &str| Attribute::Text(key[member].as_str().unwrap_or_default().to_owned());
    [("Ref", text("KeyId")), ("KeyId", text("KeyId")), ("Arn", text("Arn"))].into()
}

/// Schedules the deletion. A key that is scheduled already stays so.
pub(super) async fn delete(account: &Account, key: &Physical) -> Result<()> {
    let id = key.id();
    let Some(response) = account.find("kms", "DescribeKey", json!({ "KeyId": id })).await? else { return Ok(()) };
    if ["PendingDeletion", "PendingReplicaDeletion"].iter().any(|state| response["KeyMetadata"]["KeyState"] == *state) {
        return Ok(());
    }

    let days = key.version.members.get("PendingWindowInDays").cloned().unwrap_or(json!(PENDING_DAYS_DEFAULT));
    account.remove("kms", "ScheduleKeyDeletion", json!({ "KeyId": id, "PendingWindowInDays": days })).await
}

/// Gives a new key the alias by which `apply` finds it. A managed stack remembers the id instead.
pub(super) async fn remember(account: &Account, wanted: &Wanted<'_>, alias: &str, id: &Value) -> Result<()> {
    if !wanted.is_managed {
        account.call("kms", "CreateAlias", json!({ "AliasName": alias, "TargetKeyId": id })).await?;
    }
    Ok(())
}

/// The policy of a key that is created without one.
fn default_policy(account: &Account) -> Value {
    let root = format!("arn:{}:iam::{}:root", partition(account.region()), account.name());
    let statement = json!({ "Sid": "Enable IAM User Permissions", "Effect": "Allow", "Principal": { "AWS": root }, "Action": "kms:*", "Resource": "*" });
    json!({ "Version": "2012-10-17", "Id": "key-default-1", "Statement": [statement] })
}
