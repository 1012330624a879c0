//! AWS::KMS::Alias.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-kms-alias.html>

use super::with;
use crate::Account;
use anyhow::Result;
use serde_json::json;
use template::{Attributes, Found, Wanted};

pub(super) async fn find(account: &Account, name: &str) -> Result<Option<Found>> {
    let answer = account.find("kms", "DescribeKey", json!({ "KeyId": name })).await?;
    let found = |answer: serde_json::Value| {
        let members = [("TargetKeyId", answer["KeyMetadata"]["KeyId"].clone())].into();
        Found { members, ..Found::default() }
    };
    Ok(answer.map(found))
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Attributes> {
    let request = with(wanted.request(&["TargetKeyId"]), "AliasName", name);
    account.call("kms", "CreateAlias", request.into()).await?;
    Ok(Attributes::new())
}

pub(super) async fn change(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<()> {
    let request = with(wanted.request(&["TargetKeyId"]), "AliasName", name);
    account.call("kms", "UpdateAlias", request.into()).await.map(drop)
}

pub(super) async fn delete(account: &Account, name: &str) -> Result<()> {
    account.remove("kms", "DeleteAlias", json!({ "AliasName": name })).await
}
