//! AWS::IAM::OIDCProvider.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-iam-oidcprovider.html>

use super::principal::{added, set};
use super::{added_tags, tags, wanted_tags, with};
use crate::{Account, Physical};
use anyhow::{Context as _, Result};
use serde_json::{Map, Value, json};
use template::{Attributes, Edit, Found, Wanted};

const TAG: [&str; 2] = ["Key", "Value"];

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>) -> Result<Option<Found>> {
    let Some(provider) = account.find("iam", "GetOpenIDConnectProvider", by_arn(wanted)?.into()).await? else {
        return Ok(None);
    };

    let entries = |name: &str| set(provider[name].as_array().into_iter().flatten());
    let members = [
        ("ClientIdList", entries("ClientIDList")),
        ("Tags", tags(&provider["Tags"], TAG)),
        ("ThumbprintList", entries("ThumbprintList")),
    ];
    Ok(Some(Found { members: members.into(), ..Found::default() }))
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>) -> Result<Attributes> {
    let request = with(wanted.request(&["Url"]), "ClientIDList", names(wanted, "ClientIdList"));
    let request = with(request, "ThumbprintList", names(wanted, "ThumbprintList"));
    account.call("iam", "CreateOpenIDConnectProvider", with(request, "Tags", wanted_tags(wanted, TAG)).into()).await?;
    Ok(Attributes::new())
}

pub(super) async fn change(account: &Account, wanted: &Wanted<'_>, edits: &[Edit]) -> Result<()> {
    let call = async |operation: &str, member: &str, value: Value| {
        account.call("iam", operation, with(by_arn(wanted)?, member, value).into()).await.map(drop)
    };

    for edit in edits {
        match edit.name {
            "ClientIdList" => {
                for id in added(edit) {
                    call("AddClientIDToOpenIDConnectProvider", "ClientID", json!(id)).await?;
                }
                for id in &edit.removed {
                    call("RemoveClientIDFromOpenIDConnectProvider", "ClientID", json!(id)).await?;
                }
            }
            "ThumbprintList" => {
                let all = names(wanted, edit.name);
                call("UpdateOpenIDConnectProviderThumbprint", "ThumbprintList", all).await?;
            }
            "Tags" => {
                if !edit.added.is_empty() {
                    call("TagOpenIDConnectProvider", "Tags", added_tags(edit, TAG)).await?;
                }
                if !edit.removed.is_empty() {
                    call("UntagOpenIDConnectProvider", "TagKeys", json!(edit.removed)).await?;
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// The entries of a member that is a list of strings.
fn names(wanted: &Wanted<'_>, member: &str) -> Value {
    wanted.value(member).and_then(Value::as_object).into_iter().flat_map(Map::keys).cloned().collect()
}

fn by_arn(wanted: &Wanted<'_>) -> Result<Map<String, Value>> {
    let arn = wanted.arn.as_deref().context("the provider has no URL yet")?;
    Ok(with(Map::new(), "OpenIDConnectProviderArn", arn))
}

pub(super) async fn delete(account: &Account, provider: &Physical) -> Result<()> {
    account.remove("iam", "DeleteOpenIDConnectProvider", json!({ "OpenIDConnectProviderArn": provider.arn })).await
}
