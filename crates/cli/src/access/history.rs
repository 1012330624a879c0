//! `lockstep access history`: what a person has read and written, and whether it is still in use. It reads no value itself.

use super::account::Account;
use super::trail;
use crate::args::AccessHistory;
use crate::output::{self, Output};
use crate::progress;
use access_history::{History, Row};
use anyhow::{Context as _, Result, ensure};
use serde_json::json;

/// The beginning of the warning about lost records. Nodes use the same one.
pub(super) const LOST_RECORDS: &str = "the history may be incomplete";

pub(super) async fn run(arguments: &AccessHistory) -> Result<()> {
    let person = &arguments.person;
    ensure!(!person.is_empty(), "--person is empty");
    let account = Account::of(&arguments.shown.caller).await?;
    let region = account.client.region();
    let history = of(&account, person).await?;

    if arguments.shown.output == Output::Json {
        output::print_json_line(&json!({
            "person": person,
            "account": account.id,
            "region": region,
            "records_since": history.records_since,
            "calls": history.calls,
            "values": history.values,
            "warnings": history.warnings,
            "user_ids": history.user_ids,
            "credentials": history.credentials,
        }))?;
    } else {
        output::print(&table(&history.values))?;
        output::note(&format!(
            "The records of account {} in {region} go back to {}.\n\
             Rotate what is current or unknown. Values are not compared: a new version may still have the old password.",
            account.id, history.records_since
        ));
    }
    for warning in &history.warnings {
        output::complain(&format!("warning: {warning}"));
    }
    Ok(())
}

/// The history of a person in the caller's account and Region.
pub(super) async fn of(account: &Account, person: &str) -> Result<History> {
    let mut history = match search_in_node(account, person).await? {
        Some(history) => history,
        None => trail::history(account, person).await?,
    };
    if history.calls == 0 {
        history.warnings.insert(format!("no record names {person}. Check the spelling and its case"));
    }
    Ok(history)
}

/// `None` if only LookupEvents can work: the node is older, or a bearer token is valid for too few services.
async fn search_in_node(account: &Account, person: &str) -> Result<Option<History>> {
    let line = progress::waiting("searching the audit trail");
    let mut request = json!({"Person": person});
    let mut pages = Vec::new();
    let mut calls = 0;
    loop {
        let mut response = match account.client.call("lockstep", "GetAccessHistory", &request).await {
            Err(error) if error.is("UnknownOperation") || error.is("AccessDenied") => return Ok(None),
            response => response?,
        };
        request["NextToken"] = response["NextToken"].take();

        let page: History = serde_json::from_value(response).context("failed to parse a page of the history")?;
        calls += page.calls;
        line.set_message(format!("searching the audit trail, {calls} calls found"));
        pages.push(page);
        if request["NextToken"].is_null() {
            return Ok(Some(History::of_pages(pages)));
        }
    }
}

pub(super) fn table(values: &[Row]) -> String {
    let heading = ["KIND", "NAME", "STATE", "LAST READ", "READS", "THROUGH", "WRITES"];
    output::table(&heading, values.iter().map(cells))
}

fn cells(row: &Row) -> [String; 7] {
    let through: Vec<&str> = row.through.iter().filter_map(|arn| arn.rsplit(':').next()).collect();
    [
        row.kind.clone(),
        row.name.clone(),
        row.state.name().to_owned(),
        row.last_read.clone(),
        row.reads.to_string(),
        through.join(", "),
        row.writes.to_string(),
    ]
}
