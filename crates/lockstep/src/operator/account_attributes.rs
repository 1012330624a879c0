//! `lockstep operator account set`: the name and the organization of an account.

use super::rejected;
use super::response::Reply;
use crate::args::AccountAttributes;
use anyhow::Result;
use node::admin::AdminClient;
use node::v1::SetAccountRequest;
use serde_json::json;

/// Sets the attributes that are given.
pub(super) async fn set(node: &mut AdminClient, account: &str, attributes: &AccountAttributes) -> Result<Reply> {
    let AccountAttributes { name, organization, no_organization } = attributes;
    let request = SetAccountRequest {
        account: account.to_owned(),
        name: name.clone(),
        organization: organization.clone().or_else(|| no_organization.then(String::new)),
    };
    let response = node.set_account(request).await.map_err(rejected)?.into_inner();

    let mut document = json!({ "account": account });
    let mut lines = Vec::new();
    if let Some(name) = name {
        document["name"] = json!(name);
        lines.push(format!("Account {account} has the name {name}."));
    }
    if organization.is_some() || *no_organization {
        document["organization"] = json!(organization);
        lines.push(format!("Account {account} belongs to {}.", organization.as_deref().unwrap_or("no organization")));
    }
    Ok(Reply::done(document, lines.join("\n")).with_other_regions(&response.other_regions))
}
