//! AWS::Events::EventBus.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-events-eventbus.html>

use super::arn_tags::{self, TAG};
use super::{attributes, members, policy, text, wanted_tags, with};
use crate::Account;
use anyhow::Result;
use serde_json::json;
use template::{Attributes, Edit, Found, Wanted};

const SERVICE: &str = "events";

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    let Some(bus) = account.find(SERVICE, "DescribeEventBus", json!({ "Name": name })).await? else { return Ok(None) };
    let mut found = Found { attributes: attributes(&["Arn"], &text(&bus["Arn"])), ..members(&bus, &["Description"]) };
    found.members.insert("Policy", policy(&bus["Policy"]));
    arn_tags::read(account, SERVICE, wanted, found).await.map(Some)
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str, edits: &[Edit]) -> Result<Attributes> {
    let request = with(with(wanted.request(&["Description"]), "Name", name), "Tags", wanted_tags(wanted, TAG));
    let bus = account.call(SERVICE, "CreateEventBus", request.into()).await?;
    put_policy(account, name, edits).await?;
    Ok(attributes(&["Arn"], &text(&bus["EventBusArn"])))
}

pub(super) async fn change(account: &Account, name: &str, found: &Found, edits: &[Edit]) -> Result<()> {
    if let Some(edit) = edits.iter().find(|edit| edit.name == "Description") {
        account.call(SERVICE, "UpdateEventBus", json!({ "Name": name, "Description": edit.value })).await?;
    }
    put_policy(account, name, edits).await?;
    arn_tags::change(account, SERVICE, found, edits).await
}

/// Applies the edit of `Policy`, if there is one. A null value removes the policy.
async fn put_policy(account: &Account, name: &str, edits: &[Edit]) -> Result<()> {
    let Some(edit) = edits.iter().find(|edit| edit.name == "Policy") else { return Ok(()) };
    if edit.value == Some(serde_json::Value::Null) {
        return account
            .remove(SERVICE, "RemovePermission", json!({ "EventBusName": name, "RemoveAllPermissions": true }))
            .await;
    }
    let request = json!({ "EventBusName": name, "Policy": edit.value.as_ref().map(text) });
    account.call(SERVICE, "PutPermission", request).await.map(drop)
}

pub(super) async fn delete(account: &Account, name: &str) -> Result<()> {
    account.remove(SERVICE, "DeleteEventBus", json!({ "Name": name })).await
}
