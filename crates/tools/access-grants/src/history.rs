//! Calls GetAccessHistory until the search is complete.

use crate::account::Account;
use access_history::{Credential, History, Row, Session};
use anyhow::{Context as _, Result};
use api::required;
use proto::access_review::v1::{
    CreatedCredential, GetAccessHistoryRequest, GetAccessHistoryResponse, IssuedSession, KnownValue,
};

/// The beginning of the warning about lost records. Nodes of every release use the same one.
pub const LOST_RECORDS: &str = "the history may be incomplete";

/// The history of a person in the caller's account and Region. `progress` is told the number of calls found so far.
pub async fn search_history(account: &Account, person: &str, progress: impl Fn(u64)) -> Result<History> {
    let mut responses = api::pages(account.api(), GetAccessHistoryRequest::default().with_person(person));
    let mut pages = Vec::new();
    let mut calls = 0;
    while let Some(response) = responses.next().await? {
        let page = parse_page(response).context("failed to parse a page of the history")?;
        calls += page.calls;
        progress(calls);
        pages.push(page);
    }
    Ok(History::of_pages(pages))
}

/// An empty history more often means a mistyped name than an idle person.
pub fn warn_if_empty(mut history: History, person: &str) -> History {
    if history.calls == 0 {
        history.warnings.insert(format!("no record names {person}. Check the spelling"));
    }
    history
}

fn parse_page(response: GetAccessHistoryResponse) -> Result<History> {
    Ok(History {
        calls: response.calls().try_into()?,
        has_sign_in: response.has_sign_in(),
        covers_account: response.covers_account,
        records_since: response.records_since.unwrap_or_default(),
        user_ids: response.user_ids.into_iter().collect(),
        values: response.values.into_iter().map(parse_row).collect::<Result<_>>()?,
        credentials: response.credentials.into_iter().map(parse_credential).collect::<Result<_>>()?,
        sessions: response.sessions.into_iter().map(parse_session).collect::<Result<_>>()?,
        warnings: response.warnings.into_iter().collect(),
    })
}

fn parse_row(value: KnownValue) -> Result<Row> {
    Ok(Row {
        kind: required(value.kind, "Kind")?,
        name: required(value.name, "Name")?,
        arn: required(value.arn, "Arn")?,
        state: serde_json::from_value(value.state.into())?,
        last_read: required(value.last_read, "LastRead")?,
        reads: required(value.reads, "Reads")?.try_into()?,
        through: value.through.into_iter().collect(),
        writes: required(value.writes, "Writes")?.try_into()?,
    })
}

fn parse_credential(credential: CreatedCredential) -> Result<Credential> {
    let kind = serde_json::from_value(credential.kind.into())?;
    Ok(Credential { kind, id: required(credential.id, "Id")?, owner: required(credential.owner, "Owner")? })
}

fn parse_session(session: IssuedSession) -> Result<Session> {
    Ok(Session {
        access_key_id: required(session.access_key_id, "AccessKeyId")?,
        role: required(session.role, "Role")?,
        expires_at: session.expires_at,
        has_origin: required(session.has_origin, "HasOrigin")?,
    })
}
