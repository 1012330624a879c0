//! AWS::SSM::ResourcePolicy. A parameter has at most one.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-ssm-resourcepolicy.html>

use super::{attributes, policy, text};
use crate::{Account, Physical};
use anyhow::Result;
use serde_json::{Value, json};
use template::{Attributes, Found, Wanted};

pub(super) async fn find(account: &Account, arn: &str) -> Result<Option<Found>> {
    Ok(read(account, arn).await?.map(|current| Found {
        attributes: attributes(&["PolicyId"], &text(&current["PolicyId"])),
        members: [("Policy", policy(&current["Policy"]))].into(),
    }))
}

async fn read(account: &Account, arn: &str) -> Result<Option<Value>> {
    let response = account.find("ssm", "GetResourcePolicies", json!({ "ResourceArn": arn })).await?;
    Ok(response.and_then(|response| response["Policies"].get(0).cloned()))
}

pub(super) async fn put(account: &Account, wanted: &Wanted<'_>, arn: &str) -> Result<Attributes> {
    // Replacing a policy needs its `PolicyId` and `PolicyHash`, so the request starts as a copy of the current one.
    let mut request = read(account, arn).await?.unwrap_or_default();
    request["ResourceArn"] = arn.into();
    request["Policy"] = wanted.value("Policy").map(text).into();
    let response = account.call("ssm", "PutResourcePolicy", request).await?;
    Ok(attributes(&["PolicyId"], &text(&response["PolicyId"])))
}

pub(super) async fn delete(account: &Account, policy: &Physical) -> Result<()> {
    let Some(current) = read(account, &policy.name).await? else { return Ok(()) };
    let request =
        json!({ "ResourceArn": policy.name, "PolicyId": current["PolicyId"], "PolicyHash": current["PolicyHash"] });
    account.remove("ssm", "DeleteResourcePolicy", request).await
}
