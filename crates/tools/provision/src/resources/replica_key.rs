//! AWS::KMS::ReplicaKey: the replica of a multi-Region key. Like other keys, `apply` finds it by an alias.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-kms-replicakey.html>. The Region of the
//! primary key creates the replica. `apply` calls that Region at the same endpoint.

use super::key::{self, TAG};
use super::{wanted_tags, with};
use crate::Account;
use anyhow::{Context as _, Result, bail};
use serde_json::{Value, json};
use std::time::Duration;
use template::{Attributes, Edit, Found, Wanted};

/// How often `apply` looks for a new replica, and how long it waits before it looks again.
const ATTEMPTS: u32 = 60;
const PAUSE: Duration = Duration::from_millis(500);

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, alias: &str) -> Result<Option<Found>> {
    let Some(mut found) = key::find(account, wanted, alias).await? else { return Ok(None) };
    let response = account.call("kms", "DescribeKey", json!({ "KeyId": alias })).await?;
    let primary = &response["KeyMetadata"]["MultiRegionConfiguration"]["PrimaryKey"]["Arn"];
    found.members.insert("PrimaryKeyArn", primary.clone());
    Ok(Some(found))
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, alias: &str, edits: &[Edit]) -> Result<Attributes> {
    let primary = wanted.value("PrimaryKeyArn").and_then(Value::as_str).unwrap_or_default();
    // The ARN is `arn:partition:kms:REGION:account:key/ID`.
    let region = primary.split(':').nth(3);
    let id = primary.split(':').nth(5);
    let (region, id) = region.zip(id).context("PrimaryKeyArn is not the ARN of a key")?;

    let request = with(wanted.request(&["Description"]), "KeyId", primary);
    let request = with(request, "ReplicaRegion", account.region());
    let request = with(request, "Policy", wanted.value("KeyPolicy").map(ToString::to_string));
    let request = with(request, "Tags", wanted_tags(wanted, TAG));
    account.in_region(region).call("kms", "ReplicateKey", request.into()).await?;

    let id = json!({ "KeyId": id.trim_start_matches("key/") });
    account.note_created(key::attributes(&id));
    let key = wait_until_created(account, &id).await?;
    key::remember(account, wanted, alias, &id["KeyId"]).await?;
    if edits.iter().any(|edit| edit.name == "Enabled" && edit.value == Some(json!(false))) {
        account.call("kms", "DisableKey", id).await?;
    }
    Ok(key::attributes(&key))
}

/// Waits until the replica can be used. Its Region creates it after ReplicateKey has returned.
async fn wait_until_created(account: &Account, id: &Value) -> Result<Value> {
    for _ in 0..ATTEMPTS {
        if let Some(mut response) = account.find("kms", "DescribeKey", id.clone()).await?
            && response["KeyMetadata"]["KeyState"] != "Creating"
        {
            return Ok(response["KeyMetadata"].take());
        }
        account.pause(PAUSE).await;
    }
    bail!("the replica does not exist yet. Run this again later")
}
