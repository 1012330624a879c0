//! AWS::KMS::Alias.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-kms-alias.html>

use super::with;
use crate::Account;
use anyhow::Result;
use serde_json::json;
use template::{Attributes, Found, Wanted};

pub(super) async fn find(account: &Account, name: &str) -> Result<Option<Found>> {
    // DescribeKey accepts an alias, and describes its target.
    let response = account.find("kms", "DescribeKey", json!({ "KeyId": name })).await?;
    let found = |response: serde_json::Value| {
        let members = [("TargetKeyId", response["KeyMetadata"]["KeyId"].clone())].into();
        Found { members, ..Found::default() }
    };
    Ok(response.map(found))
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

/// When the alias was created. `None` if it does not exist.
pub(super) async fn creation_date(account: &Account, name: &str) -> Result<Option<String>> {
    let mut request = json!({ "Limit": 100 });
    loop {
        let page = account.call("kms", "ListAliases", request.clone()).await?;
        if let Some(alias) = page["Aliases"].as_array().into_iter().flatten().find(|alias| alias["AliasName"] == name) {
            return Ok(Some(alias["CreationDate"].to_string()));
        }
        let Some(marker) = page["NextMarker"].as_str() else { return Ok(None) };
        request["Marker"] = marker.into();
    }
}
