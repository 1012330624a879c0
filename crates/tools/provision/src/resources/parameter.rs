//! AWS::SSM::Parameter.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-ssm-parameter.html>

use super::{added_tags, kept, members, tags, wanted_tags, with};
use crate::Account;
use anyhow::Result;
use serde_json::{Value, json};
use template::{Attributes, Edit, Found, Wanted};

const TAG: [&str; 2] = ["Key", "Value"];
/// All members except the tags. PutParameter writes all of them at once.
const MEMBERS: [&str; 8] = ["AllowedPattern", "DataType", "Description", "KeyId", "Policies", "Tier", "Type", "Value"];
/// For this value, Parameter Store chooses the tier.
const INTELLIGENT_TIERING: &str = "Intelligent-Tiering";

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    let request = json!({ "Name": name, "WithDecryption": true });
    let Some(response) = account.find("ssm", "GetParameter", request).await? else { return Ok(None) };
    let mut found = members(&response["Parameter"], &["DataType", "Type", "Value"]);

    let filter = json!({ "Key": "Name", "Option": "Equals", "Values": [name] });
    let response = account.call("ssm", "DescribeParameters", json!({ "ParameterFilters": [filter] })).await?;
    let described = members(&response["Parameters"][0], &["AllowedPattern", "Description", "KeyId", "Tier"]);
    found.members.extend(described.members);

    // Policies are compared as a string. If they are equal as JSON, report the template's spelling.
    if let Some(declared) = wanted.value("Policies").filter(|_| wanted.is_changed("Policies")) {
        let listed = response["Parameters"][0]["Policies"].as_array().into_iter().flatten();
        let live_policies: Value = listed.map(|listed| super::policy(&listed["PolicyText"])).collect();
        found.members.insert(
            "Policies",
            if live_policies == super::policy(declared) { declared.clone() } else { live_policies.to_string().into() },
        );
    }

    if wanted.value("Tier") == Some(&json!(INTELLIGENT_TIERING)) {
        found.members.insert("Tier", json!(INTELLIGENT_TIERING));
    }
    if wanted.value("Tags").is_some() {
        let request = json!({ "ResourceType": "Parameter", "ResourceId": name });
        let response = account.call("ssm", "ListTagsForResource", request).await?;
        found.members.insert("Tags", tags(&response["TagList"], TAG));
    }
    Ok(Some(found))
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Attributes> {
    let request = with(with(wanted.request(&MEMBERS), "Name", name), "Tags", wanted_tags(wanted, TAG));
    account.call("ssm", "PutParameter", request.into()).await?;
    Ok(Attributes::new())
}

pub(super) async fn change(
    account: &Account,
    wanted: &Wanted<'_>,
    name: &str,
    found: &Found,
    edits: &[Edit],
) -> Result<()> {
    let resource =
        || json!({ "ResourceType": "Parameter", "ResourceId": name }).as_object().cloned().unwrap_or_default();
    let tag_edit = edits.iter().find(|edit| edit.name == "Tags");

    // A Deny can depend on a tag, so the new value is never without one that it is to have.
    if let Some(edit) = tag_edit.filter(|edit| !edit.added.is_empty()) {
        let request = with(resource(), "Tags", added_tags(edit, TAG));
        account.call("ssm", "AddTagsToResource", request.into()).await?;
    }

    if edits.iter().any(|edit| edit.name != "Tags") {
        // `kept` includes the current KeyId, which only a SecureString may have.
        let mut request = kept(found, wanted, &MEMBERS);
        if request.get("Type").is_some_and(|kind| kind != "SecureString") {
            request.remove("KeyId");
        }
        let request = with(with(request, "Name", name), "Overwrite", true);
        account.call("ssm", "PutParameter", request.into()).await?;
    }

    if let Some(edit) = tag_edit.filter(|edit| !edit.removed.is_empty()) {
        let request = with(resource(), "TagKeys", edit.removed.clone());
        account.call("ssm", "RemoveTagsFromResource", request.into()).await?;
    }
    Ok(())
}

pub(super) async fn delete(account: &Account, name: &str) -> Result<()> {
    account.remove("ssm", "DeleteParameter", json!({ "Name": name })).await
}
