//! `lockstep operator quota`: an account's quotas and its use of them.

use super::account::Account;
use super::rejected;
use super::response::Reply;
use crate::args::QuotaTask;
use anyhow::{Result, ensure};
use cli::output::table;
use node::admin::AdminClient;
use node::v1::{
    ListQuotasRequest, ListQuotasResponse, RecountedBytes, ReportStoredBytesRequest, SetQuotaProfileRequest,
    SetQuotaRequest,
};
use node::{Quota, UNLIMITED};
use serde_json::{Value, json};

/// Runs one task, or shows the quotas of `account`.
pub(super) async fn run(node: &mut AdminClient, account: Option<&str>, task: Option<&QuotaTask>) -> Result<Reply> {
    // In `quota --account A set ...`, A looks like the task's account, but would be ignored.
    ensure!(
        account.is_none() || task.is_none(),
        "--account belongs after set or reset; profile and recount apply to all accounts"
    );

    match task {
        None => {
            let account = Account::choose(node, account).await?;
            let request = ListQuotasRequest { account: account.id.clone() };
            let document = document(&account.id, &node.list_quotas(request).await.map_err(rejected)?.into_inner());
            let columns = columns(&document);
            let explanation = format!("These are the quotas of account {}.", account.id);
            Ok(account.warn_if_new(Reply::value(document, columns, explanation)))
        }
        Some(QuotaTask::Set { account, name, number }) => {
            let chosen = Account::choose(node, Some(account)).await?;
            let request = SetQuotaRequest { account: account.clone(), name: name.clone(), limit: Some(*number) };
            node.set_quota(request).await.map_err(rejected)?;
            let explanation = format!("Account {account} may have {number} of {name} from now on.");
            Ok(chosen
                .warn_if_new(Reply::done(json!({ "account": account, "quota": name, "limit": number }), explanation)))
        }
        Some(QuotaTask::Reset { account, name }) => {
            let request = SetQuotaRequest { account: account.clone(), name: name.clone(), limit: None };
            node.set_quota(request).await.map_err(rejected)?;
            let explanation = format!("Account {account} has the profile's limit of {name} again.");
            Ok(Reply::done(json!({ "account": account, "quota": name, "limit": "of the profile" }), explanation))
        }
        Some(QuotaTask::Recount) => {
            let response = node.report_stored_bytes(ReportStoredBytesRequest {}).await.map_err(rejected)?;
            Ok(recount_reply(&response.into_inner().accounts))
        }
        Some(QuotaTask::Profile { profile }) => {
            node.set_quota_profile(SetQuotaProfileRequest { profile: profile.clone() }).await.map_err(rejected)?;
            let explanation = format!("The profile {profile} applies to every account without its own limit.");
            Ok(Reply::done(json!({ "profile": profile }), explanation))
        }
    }
}

fn recount_reply(accounts: &[RecountedBytes]) -> Reply {
    let entry = |bytes: &RecountedBytes| json!({ "account": bytes.account, "counted": bytes.counted, "recounted": bytes.recounted });
    let row = |bytes: &RecountedBytes| {
        let counted = bytes.counted.map_or_else(|| "unknown".to_owned(), |counted| counted.to_string());
        [bytes.account.clone(), counted, bytes.recounted.to_string()]
    };
    let document = json!({ "accounts": accounts.iter().map(entry).collect::<Vec<_>>() });
    let columns = table(&["ACCOUNT", "COUNTED", "RECOUNTED"], accounts.iter().map(row));

    let finding = match accounts.iter().find(|bytes| bytes.counted != Some(bytes.recounted)) {
        None => return Reply::value(document, columns, "Every counter equals its recount."),
        Some(RecountedBytes { counted: None, .. }) => {
            "The counters are unknown until every node is upgraded, and the leader has counted the existing rows."
                .to_owned()
        }
        Some(RecountedBytes { account, .. }) => {
            format!("The counter of account {account} differs from its rows. That is a bug: please report it.")
        }
    };
    Reply::value(document, columns, finding).with_finding()
}

fn document(account: &str, listed: &ListQuotasResponse) -> Value {
    let quotas = listed
        .quotas
        .iter()
        .map(|quota| json!({ "name": quota.name, "used": quota.used, "limit": quota.limit, "own": quota.own }));
    json!({ "account": account, "profile": listed.profile, "quotas": quotas.collect::<Vec<_>>() })
}

/// Returns the document of an account as a table.
fn columns(document: &Value) -> String {
    let quotas = document["quotas"].as_array().expect("a document lists quotas");
    let row = |quota: &Value| {
        let origin = if quota["own"] == true { "operator" } else { document["profile"].as_str().unwrap_or_default() };
        // Quotas for the content of a single resource have no count for the account.
        let absent = if quota["name"] == Quota::StorageBytes.name() { "unknown" } else { "-" };
        let used = quota["used"].as_u64().map_or_else(|| absent.to_owned(), |used| used.to_string());
        let name = quota["name"].as_str().unwrap_or_default().to_owned();
        let limit = if quota["limit"] == UNLIMITED { "unlimited".to_owned() } else { quota["limit"].to_string() };
        [name, used, limit, origin.to_owned()]
    };
    table(&["QUOTA", "USED", "LIMIT", "SET BY"], quotas.iter().map(row))
}

#[cfg(test)]
mod tests {
    use super::*;
    use node::v1::QuotaStanding;

    #[test]
    fn people_see_use_limit_and_who_set_it() {
        let standing = |name: &str, used, limit, own| QuotaStanding { name: name.to_owned(), used, limit, own };
        let quotas = vec![
            standing("kms-keys", Some(3), 7, true),
            standing("secrets", Some(0), 500_000, false),
            standing("kms-aliases-per-key", None, 50, false),
            standing("storage-bytes", None, UNLIMITED, false),
        ];
        let listed = ListQuotasResponse { profile: "classic".to_owned(), quotas };
        let columns = columns(&document("111122223333", &listed));
        let words: Vec<Vec<&str>> = columns.lines().map(|line| line.split_whitespace().collect()).collect();
        assert_eq!(words[0], ["QUOTA", "USED", "LIMIT", "SET", "BY"]);
        assert_eq!(words[1], ["kms-keys", "3", "7", "operator"]);
        assert_eq!(words[2], ["secrets", "0", "500000", "classic"]);
        assert_eq!(words[3], ["kms-aliases-per-key", "-", "50", "classic"]);
        assert_eq!(words[4], ["storage-bytes", "unknown", "unlimited", "classic"]);
    }
}
