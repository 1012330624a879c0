//! AWS::IAM::ManagedPolicy.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-iam-managedpolicy.html>

use super::inline_policy::HOLDERS;
use super::principal::{added, set};
use super::{members, policy, with};
use crate::{Account, Physical};
use anyhow::{Context as _, Result};
use serde_json::{Map, Value};
use template::{Attribute, Attributes, Edit, Found, Wanted};

/// IAM's limit for the versions of a policy.
const VERSIONS_MAX: usize = 5;

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>) -> Result<Option<Found>> {
    let arn_request = by_arn(wanted)?;
    let Some(response) = account.find("iam", "GetPolicy", arn_request.clone().into()).await? else { return Ok(None) };
    let found_policy = &response["Policy"];
    let request = with(arn_request.clone(), "VersionId", found_policy["DefaultVersionId"].clone());
    let version = account.call("iam", "GetPolicyVersion", request.into()).await?;

    let mut found = members(found_policy, &["Description", "Path"]);
    found.attributes = attributes(found_policy);
    found.members.insert("PolicyDocument", policy(&version["PolicyVersion"]["Document"]));
    for (member, principal) in HOLDERS.iter().filter(|(member, _)| wanted.value(member).is_some()) {
        let list = account.list("ListEntitiesForPolicy", arn_request.clone(), &format!("Policy{member}")).await?;
        found.members.insert(*member, set(list.iter().map(|holder| &holder[principal.named_by])));
    }
    Ok(Some(found))
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str, edits: &[Edit]) -> Result<Attributes> {
    let document = wanted.value("PolicyDocument").map(ToString::to_string);
    let request = with(wanted.request(&["Description", "Path"]), "PolicyName", name);
    let response = account.call("iam", "CreatePolicy", with(request, "PolicyDocument", document).into()).await?;
    attach(account, wanted, edits).await?;
    Ok(attributes(&response["Policy"]))
}

pub(super) async fn change(account: &Account, wanted: &Wanted<'_>, edits: &[Edit]) -> Result<()> {
    if let Some(edit) = edits.iter().find(|edit| edit.name == "PolicyDocument") {
        let arn_request = by_arn(wanted)?;
        let versions = account.list("ListPolicyVersions", arn_request.clone(), "Versions").await?;
        // At IAM's limit, delete the oldest version to make room. The list has the newest first.
        let oldest = versions.iter().rev().find(|version| version["IsDefaultVersion"] != true);
        if versions.len() >= VERSIONS_MAX
            && let Some(oldest) = oldest
        {
            let request = with(arn_request.clone(), "VersionId", oldest["VersionId"].clone());
            account.call("iam", "DeletePolicyVersion", request.into()).await?;
        }

        let document = edit.value.as_ref().map(ToString::to_string);
        let request = with(with(arn_request, "PolicyDocument", document), "SetAsDefault", true);
        account.call("iam", "CreatePolicyVersion", request.into()).await?;
    }
    attach(account, wanted, edits).await
}

async fn attach(account: &Account, wanted: &Wanted<'_>, edits: &[Edit]) -> Result<()> {
    let arn = wanted.arn.clone();
    for (member, principal) in HOLDERS {
        let operation = format!("Attach{}Policy", principal.noun);
        for name in edits.iter().filter(|edit| edit.name == member).flat_map(added) {
            principal.each(account, &operation, name, "PolicyArn", &arn).await?;
        }
    }
    Ok(())
}

fn by_arn(wanted: &Wanted<'_>) -> Result<Map<String, Value>> {
    let arn = wanted.arn.as_deref().context("the policy has no name yet")?;
    Ok(with(Map::new(), "PolicyArn", arn))
}

fn attributes(policy: &Value) -> Attributes {
    let id = policy["PolicyId"].as_str();
    id.into_iter().map(|id| ("PolicyId", Attribute::Text(id.to_owned()))).collect()
}

pub(super) async fn detach(account: &Account, policy: &Physical) -> Result<()> {
    for (member, principal) in HOLDERS {
        for holder in policy.version.entries(member) {
            principal
                .remove_each(account, &format!("Detach{}Policy", principal.noun), holder, "PolicyArn", &policy.arn)
                .await?;
        }
    }
    Ok(())
}

/// Deletes the other versions first, because IAM deletes a policy only when just its default version is left.
pub(super) async fn delete(account: &Account, policy: &Physical) -> Result<()> {
    let arn_request = with(Map::new(), "PolicyArn", policy.arn.clone());
    let listed = account.find("iam", "ListPolicyVersions", arn_request.clone().into()).await?.unwrap_or_default();
    for version in
        listed["Versions"].as_array().into_iter().flatten().filter(|version| version["IsDefaultVersion"] != true)
    {
        account
            .remove(
                "iam",
                "DeletePolicyVersion",
                with(arn_request.clone(), "VersionId", version["VersionId"].clone()).into(),
            )
            .await?;
    }
    account.remove("iam", "DeletePolicy", arn_request.into()).await
}
