//! Calls GetAccessHistory until the search is complete.

use crate::account::Account;
use access_history::History;
use anyhow::{Context as _, Result};
use serde_json::json;

/// The beginning of the warning about lost records. Nodes use the same one.
pub const LOST_RECORDS: &str = "the history may be incomplete";

/// The history of a person in the caller's account and Region. `progress` is told the number of calls found so far.
pub async fn search_history(account: &Account, person: &str, progress: impl Fn(u64)) -> Result<History> {
    let mut request = json!({"Person": person});
    let mut pages = Vec::new();
    let mut calls = 0;
    loop {
        let mut response = account.call("lockstep", "GetAccessHistory", &request).await?;
        request["NextToken"] = response["NextToken"].take();

        let page: History = serde_json::from_value(response).context("failed to parse a page of the history")?;
        calls += page.calls;
        progress(calls);
        pages.push(page);
        if request["NextToken"].is_null() {
            return Ok(History::of_pages(pages));
        }
    }
}

/// An empty history more often means a mistyped name than an idle person.
pub fn warn_if_empty(mut history: History, person: &str) -> History {
    if history.calls == 0 {
        history.warnings.insert(format!("no record names {person}. Check the spelling and its case"));
    }
    history
}
