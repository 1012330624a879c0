//! AWS::SecretsManager::ResourcePolicy.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-secretsmanager-resourcepolicy.html>

use super::{policy, with};
use crate::Account;
use anyhow::Result;
use serde_json::json;
use template::{Attributes, Found, Wanted};

pub(super) async fn find(account: &Account, secret: &str) -> Result<Option<Found>> {
    let response = account.find("secretsmanager", "GetResourcePolicy", json!({ "SecretId": secret })).await?;
    let document = response.map(|response| policy(&response["ResourcePolicy"])).filter(|document| document.is_object());
    Ok(document.map(|document| Found { members: [("ResourcePolicy", document)].into(), ..Found::default() }))
}

pub(super) async fn put(account: &Account, wanted: &Wanted<'_>, secret: &str) -> Result<Attributes> {
    let document = wanted.value("ResourcePolicy").map(ToString::to_string);
    let mut request = with(wanted.request(&["BlockPublicPolicy"]), "SecretId", secret);
    // CloudFormation blocks public policies by default, and the API does not.
    request.entry("BlockPublicPolicy").or_insert(true.into());
    account.call("secretsmanager", "PutResourcePolicy", with(request, "ResourcePolicy", document).into()).await?;
    Ok(Attributes::new())
}

pub(super) async fn delete(account: &Account, secret: &str) -> Result<()> {
    account.remove("secretsmanager", "DeleteResourcePolicy", json!({ "SecretId": secret })).await
}
