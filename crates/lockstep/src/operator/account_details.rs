//! `lockstep operator account list --details`: what each account stores and calls.

use super::rejected;
use super::response::Reply;
use anyhow::Result;
use cli::output::table;
use node::admin::AdminClient;
use node::v1::{AccountDetails, ListAccountDetailsRequest, ListAccountDetailsResponse};
use serde_json::{Value, json};
use std::cmp::Reverse;

const HEADING: [&str; 10] =
    ["ACCOUNT", "NAME", "STATE", "ORGANIZATION", "BYTES", "KEYS", "SECRETS", "PARAMETERS", "CALLS", "THROTTLED"];

/// Lists the accounts, the largest first.
pub(super) async fn list(node: &mut AdminClient) -> Result<Reply> {
    let response = node.list_account_details(ListAccountDetailsRequest {}).await.map_err(rejected)?;
    let ListAccountDetailsResponse { first, mut accounts, recent_minutes, silent_nodes } = response.into_inner();
    accounts.sort_by_key(|account| Reverse(account.stored_bytes));

    let mut lines = vec![format!("Calls are those of the last {recent_minutes} minutes in this Region.")];
    if accounts.iter().any(|account| account.stored_bytes.is_none()) {
        lines.push("Bytes are unknown until every node is upgraded and the cluster has counted them.".to_owned());
    }
    lines.extend(silent_nodes.iter().map(|(node, cause)| format!("warning: the calls at {node} are missing: {cause}")));

    let document = json!({
        "first": first,
        "accounts": accounts.iter().map(entry).collect::<Vec<_>>(),
        "recent_minutes": recent_minutes,
        "silent_nodes": silent_nodes,
    });
    let reply = Reply::value(document, table(&HEADING, accounts.iter().map(row)), lines.join("\n"));
    Ok(if silent_nodes.is_empty() { reply } else { reply.with_finding() })
}

fn entry(details: &AccountDetails) -> Value {
    let recent = details.recent.unwrap_or_default();
    json!({
        "account": details.account,
        "name": non_empty(&details.name),
        "state": details.state,
        "organization": non_empty(&details.organization),
        "stored_bytes": details.stored_bytes,
        "counts": details.counts,
        "recent_calls": recent.calls,
        "recent_throttled_calls": recent.throttled,
    })
}

fn row(details: &AccountDetails) -> [String; HEADING.len()] {
    let recent = details.recent.unwrap_or_default();
    let count = |quotas: &[&str]| quotas.iter().filter_map(|quota| details.counts.get(*quota)).sum::<u64>().to_string();
    [
        details.account.clone(),
        non_empty(&details.name).unwrap_or("-").to_owned(),
        details.state.clone(),
        non_empty(&details.organization).unwrap_or("-").to_owned(),
        details.stored_bytes.map_or_else(|| "unknown".to_owned(), |bytes| bytes.to_string()),
        count(&["kms-keys"]),
        count(&["secrets"]),
        count(&["ssm-standard-parameters", "ssm-advanced-parameters"]),
        recent.calls.to_string(),
        recent.throttled.to_string(),
    ]
}

fn non_empty(text: &str) -> Option<&str> {
    Some(text).filter(|text| !text.is_empty())
}
