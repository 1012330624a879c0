//! `lockstep operator account`, and the account that other commands work on.

use super::rejected;
use super::response::Reply;
use anyhow::{Result, ensure};
use node::admin::AdminClient;
use node::v1::{ListAccountsRequest, ListAccountsResponse};
use serde_json::json;

/// The account of a command.
pub(super) struct Account {
    pub(super) id: String,
    /// True if the cluster does not know it yet. Its number may be mistyped.
    is_new: bool,
}

impl Account {
    /// Returns the given account, or the one that the cluster was created with.
    pub(super) async fn choose(node: &mut AdminClient, given: Option<&str>) -> Result<Self> {
        let ListAccountsResponse { first, accounts, dev } = accounts(node).await?;
        let id = given.map_or(first, str::to_owned);
        // The node would create an account for an empty text, such as that of an unset variable.
        ensure!(!id.is_empty(), "an account is twelve digits");
        Ok(Self { is_new: !dev && !accounts.contains(&id), id })
    }

    /// Adds a warning to a response if the account was unknown.
    pub(super) fn warn_if_new(&self, mut response: Reply) -> Reply {
        if self.is_new {
            let warning =
                format!("warning: account {} was unknown. `lockstep operator account list` shows all.", self.id);
            response.explanation = format!("{}\n{warning}", response.explanation).trim_start().to_owned();
        }
        response
    }
}

/// Lists the accounts, one per line.
pub(super) async fn list(node: &mut AdminClient) -> Result<Reply> {
    let ListAccountsResponse { first, accounts, .. } = accounts(node).await?;
    let explanation = format!("The cluster was created with account {first}.");
    Ok(Reply::value(json!({ "first": first, "accounts": accounts }), accounts.join("\n"), explanation))
}

async fn accounts(node: &mut AdminClient) -> Result<ListAccountsResponse> {
    Ok(node.list_accounts(ListAccountsRequest {}).await.map_err(rejected)?.into_inner())
}
