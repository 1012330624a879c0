//! AWS::CloudTrail::Trail.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-cloudtrail-trail.html>

use super::{added_tags, attribute, attributes, members, tags, text, wanted_tags, with};
use crate::Account;
use anyhow::Result;
use serde_json::{Value, json};
use template::{Attributes, Edit, Found, Wanted};

const SERVICE: &str = "cloudtrail";
const TAG: [&str; 2] = ["Key", "Value"];
/// The members of CreateTrail and UpdateTrail.
const MEMBERS: [&str; 5] =
    ["EnableLogFileValidation", "IncludeGlobalServiceEvents", "IsMultiRegionTrail", "S3BucketName", "S3KeyPrefix"];
const SELECTORS: [&str; 2] = ["AdvancedEventSelectors", "EventSelectors"];

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    let Some(response) = account.find(SERVICE, "GetTrail", json!({ "Name": name })).await? else { return Ok(None) };
    let trail = &response["Trail"];
    let mut found = Found { attributes: attributes(&["Arn"], &text(&trail["TrailARN"])), ..members(trail, &MEMBERS) };
    found.members.insert("EnableLogFileValidation", trail["LogFileValidationEnabled"].clone());

    let status = account.call(SERVICE, "GetTrailStatus", json!({ "Name": name })).await?;
    found.members.insert("IsLogging", status["IsLogging"].clone());
    if SELECTORS.iter().any(|name| wanted.value(name).is_some() || wanted.is_removed(name)) {
        let selectors = account.call(SERVICE, "GetEventSelectors", json!({ "TrailName": name })).await?;
        found.members.extend(members(&selectors, &SELECTORS).members);
    }
    if wanted.value("Tags").is_some() {
        let listed = account.call(SERVICE, "ListTags", json!({ "ResourceIdList": [trail["TrailARN"]] })).await?;
        found.members.insert("Tags", tags(&listed["ResourceTagList"][0]["TagsList"], TAG));
    }
    Ok(Some(found))
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str, edits: &[Edit]) -> Result<Attributes> {
    let request = with(with(wanted.request(&MEMBERS), "Name", name), "TagsList", wanted_tags(wanted, TAG));
    let trail = account.call(SERVICE, "CreateTrail", request.into()).await?;
    set_logging(account, wanted, name, edits).await?;
    Ok(attributes(&["Arn"], &text(&trail["TrailARN"])))
}

pub(super) async fn change(
    account: &Account,
    wanted: &Wanted<'_>,
    name: &str,
    found: &Found,
    edits: &[Edit],
) -> Result<()> {
    if edits.iter().any(|edit| MEMBERS.contains(&edit.name)) {
        account.call(SERVICE, "UpdateTrail", with(super::kept(found, wanted, &MEMBERS), "Name", name).into()).await?;
    }
    set_logging(account, wanted, name, edits).await?;

    let Some(edit) = edits.iter().find(|edit| edit.name == "Tags") else { return Ok(()) };
    let removed: Value = edit.removed.iter().map(|key| json!({ "Key": key })).collect();
    for (operation, list) in [("AddTags", added_tags(edit, TAG)), ("RemoveTags", removed)] {
        if list != json!([]) {
            account
                .call(SERVICE, operation, json!({ "ResourceId": attribute(found, "Arn"), "TagsList": list }))
                .await?;
        }
    }
    Ok(())
}

/// Sets the selectors before it starts logging, so that a new trail never delivers records that they exclude.
async fn set_logging(account: &Account, wanted: &Wanted<'_>, name: &str, edits: &[Edit]) -> Result<()> {
    if edits.iter().any(|edit| SELECTORS.contains(&edit.name)) {
        let mut request = wanted.request(&SELECTORS);
        // If the template no longer has selectors, return to the default.
        if request.is_empty() {
            request =
                with(request, "EventSelectors", json!([{ "ReadWriteType": "All", "IncludeManagementEvents": true }]));
        }
        account.call(SERVICE, "PutEventSelectors", with(request, "TrailName", name).into()).await?;
    }

    if let Some(edit) = edits.iter().find(|edit| edit.name == "IsLogging") {
        let operation = if edit.value == Some(true.into()) { "StartLogging" } else { "StopLogging" };
        account.call(SERVICE, operation, json!({ "Name": name })).await?;
    }
    Ok(())
}

pub(super) async fn delete(account: &Account, name: &str) -> Result<()> {
    account.remove(SERVICE, "DeleteTrail", json!({ "Name": name })).await
}
