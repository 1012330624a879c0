//! `lockstep operator credential`: the access keys of root users.

use super::account::Account;
use super::rejected;
use super::response::Reply;
use crate::args::CredentialTask;
use anyhow::{Context as _, Result};
use cli::other_regions::OtherRegion;
use cli::output::table;
use node::admin::AdminClient;
use node::v1::{
    ChangeCredentialRequest, ChangeCredentialResponse, CreateRootCredentialRequest, CreateUserRequest, Credential,
    CredentialChange, IdentityRegion, ListCredentialsRequest, ListedCredential,
};
use serde_json::{Value, json};

/// Printed with a secret access key.
pub(super) const SHOWN_ONCE: &str = "The secret access key is shown only once. Keep it in a safe place.";

/// Runs one task.
pub(super) async fn run(node: &mut AdminClient, task: &CredentialTask) -> Result<Reply> {
    match task {
        CredentialTask::Create { account } => {
            let account = Account::choose(node, account.as_deref()).await?;
            Ok(account.warn_if_new(create(node, &account.id).await?))
        }
        CredentialTask::List { account } => {
            let account = Account::choose(node, account.as_deref()).await?;
            let request = ListCredentialsRequest { account: account.id.clone() };
            let listed = node.list_credentials(request).await.map_err(rejected)?.into_inner().credentials;
            Ok(account.warn_if_new(list(&account.id, &listed)))
        }
        CredentialTask::Report { .. } => unreachable!("the report asks a node of every Region"),
        CredentialTask::Disable { access_key_id } => {
            change(node, access_key_id, CredentialChange::Disable, "disabled").await
        }
        CredentialTask::Enable { access_key_id } => {
            change(node, access_key_id, CredentialChange::Enable, "enabled").await
        }
        CredentialTask::Delete { access_key_id } => {
            change(node, access_key_id, CredentialChange::Delete, "deleted").await
        }
    }
}

/// Creates an access key for the root user of an account. An empty `account` creates a new account.
pub(super) async fn create(node: &mut AdminClient, account: &str) -> Result<Reply> {
    let request = CreateRootCredentialRequest { account: account.to_owned() };
    let created = node.create_root_credential(request).await.map_err(rejected)?.into_inner();
    new_key_reply(created.credential)
}

/// Creates a user with an access key.
pub(super) async fn create_user(node: &mut AdminClient, account: &str, name: &str, is_admin: bool) -> Result<Reply> {
    let account = account.to_owned();
    let name = name.to_owned();
    let request = CreateUserRequest { account, name, is_administrator: is_admin };
    let created = node.create_user(request).await.map_err(rejected)?.into_inner();
    new_key_reply(created.credential)
}

/// The response with a new access key. Its explanation names the account, because `--output env` does not.
fn new_key_reply(created: Option<Credential>) -> Result<Reply> {
    let created = created.context("the node sent no credential")?;
    Ok(Reply::fields(document(&created), format!("This is an access key of account {}. {SHOWN_ONCE}", created.account)))
}

/// Returns a new access key as a document.
pub(super) fn document(created: &Credential) -> Value {
    json!({
        "account": created.account,
        "access_key_id": created.access_key_id,
        "secret_access_key": created.secret_access_key,
    })
}

async fn change(node: &mut AdminClient, id: &str, change: CredentialChange, done: &str) -> Result<Reply> {
    let request = ChangeCredentialRequest { access_key_id: id.to_owned(), change: change.into() };
    let response = node.change_credential(request).await.map_err(rejected)?;
    let ChangeCredentialResponse { account, other_regions } = response.into_inner();
    let read = |IdentityRegion { region, doubt }| OtherRegion { region, doubt: (!doubt.is_empty()).then_some(doubt) };
    let others: Vec<_> = other_regions.into_iter().map(read).collect();

    let mut lines = vec![format!("Access key {id} of account {account} is {done}, on every node of this cluster.")];
    lines.extend(others.iter().map(OtherRegion::describe));
    let document = json!({ "account": account, "access_key_id": id, "status": done, "other_regions": others });
    let reply = Reply::done(document, lines.join("\n"));

    let may_still_work = change != CredentialChange::Enable && others.iter().any(|other| other.doubt.is_some());
    Ok(if may_still_work { reply.with_finding() } else { reply })
}

fn list(account: &str, listed: &[ListedCredential]) -> Reply {
    let status = |key: &ListedCredential| if key.active { "enabled" } else { "disabled" };
    let time = |key: &ListedCredential| {
        let millis = i64::try_from(key.created_at).unwrap_or(i64::MAX);
        jiff::Timestamp::from_millisecond(millis).unwrap_or(jiff::Timestamp::MAX).to_string()
    };
    let rows = listed.iter().map(|key| [key.access_key_id.clone(), status(key).to_owned(), time(key)]);
    let text = table(&["ACCESS KEY", "STATUS", "CREATED"], rows);
    let keys = listed.iter().map(
        |key| json!({ "access_key_id": key.access_key_id, "status": status(key), "created_at_ms": key.created_at }),
    );
    Reply::value(json!({ "account": account, "credentials": keys.collect::<Vec<_>>() }), text, "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn access_keys_are_listed_with_their_status() {
        let key = |id: &str, active| ListedCredential { access_key_id: id.to_owned(), active, created_at: 0 };
        let text = list("111122223333", &[key("AKIA1", true), key("AKIA2", false)]).text;
        let words: Vec<Vec<&str>> = text.lines().map(|line| line.split_whitespace().collect()).collect();
        assert_eq!(words[1], ["AKIA1", "enabled", "1970-01-01T00:00:00Z"]);
        assert_eq!(words[2], ["AKIA2", "disabled", "1970-01-01T00:00:00Z"]);
    }
}
