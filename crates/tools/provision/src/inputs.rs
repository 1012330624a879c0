//! Reads what a template takes from a cluster: parameters of Parameter Store, exports and dynamic references.

use crate::account::failure;
use crate::{Account, partition};
use anyhow::{Context as _, Result, anyhow, ensure};
use proto::reference::Reference;
use serde_json::json;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use template::{Environment, Known, Resolved, Resource, Stack, Template};

/// Returns the environment of a stack in an account, with the values that the template needs from there.
///
/// # Errors
/// If a call fails, or a parameter is a SecureString.
pub async fn environment(
    account: &Account,
    stack: &str,
    template: &Template,
    given: &BTreeMap<String, String>,
) -> Result<Environment> {
    let mut stored = BTreeMap::new();
    for name in template.stored_parameters(given) {
        let Some(response) = account.find("ssm", "GetParameter", json!({ "Name": name })).await? else { continue };
        let parameter = &response["Parameter"];
        ensure!(
            parameter["Type"] != "SecureString",
            "{name} is a SecureString, which only {{{{resolve:ssm-secure:{name}}}}} can read"
        );
        stored.insert(name.to_owned(), parameter["Value"].as_str().unwrap_or_default().to_owned());
    }

    Ok(Environment {
        stack: stack.to_owned(),
        region: account.region().to_owned(),
        partition: partition(account.region()).to_owned(),
        account: account.name().to_owned(),
        stored,
        ..Environment::default()
    })
}

impl Account {
    /// Returns the values of all exports.
    ///
    /// # Errors
    /// If a call fails.
    pub async fn exports(&self) -> Result<BTreeMap<String, String>> {
        let mut all = BTreeMap::new();
        let mut request = json!({});
        loop {
            let page = self.call("cloudformation", "ListExports", request).await?;
            let exports = page["Exports"].as_array().into_iter().flatten();
            all.extend(exports.filter_map(|export| {
                Some((export["Name"].as_str()?.to_owned(), export["Value"].as_str()?.to_owned()))
            }));
            let Some(token) = page["NextToken"].as_str() else { return Ok(all) };
            request = json!({ "NextToken": token });
        }
    }
}

/// Like [`resolve`], but only for the references that are not secret. The caller keeps what was read, in `values`.
///
/// # Errors
/// As [`resolve`].
pub async fn resolve_public(
    account: &Account,
    stack: &Stack,
    resource: &Resource,
    known: &mut Known,
    values: &mut Resolved,
) -> Result<()> {
    let mut references = stack.references(resource, known)?;
    references.retain(|reference| template::is_public_reference(reference));
    if references.is_empty() {
        return Ok(());
    }

    read_missing(account, references, values).await?;
    Ok(stack.resolve(resource, values.clone(), known)?)
}

/// Stores the values of all dynamic references of a resource in `known`. Reads those that `values` lacks.
///
/// # Errors
/// If one has no value, or makes a property invalid.
pub async fn resolve(
    account: &Account,
    stack: &Stack,
    resource: &Resource,
    known: &mut Known,
    mut values: Resolved,
) -> Result<()> {
    read_missing(account, stack.references(resource, known)?, &mut values).await?;
    Ok(stack.resolve(resource, values, known)?)
}

async fn read_missing(account: &Account, references: BTreeSet<String>, values: &mut Resolved) -> Result<()> {
    for reference in references {
        if let Entry::Vacant(entry) = values.entry(reference) {
            let value = value_of(account, entry.key()).await.with_context(|| entry.key().clone())?;
            entry.insert(value);
        }
    }
    Ok(())
}

async fn value_of(account: &Account, text: &str) -> Result<String> {
    let inner = text.trim_start_matches('{').trim_end_matches('}').trim();
    let reference =
        Reference::parse(inner).context("this is no dynamic reference")?.map_err(|reason| anyhow!(reason))?;
    let (service, operation, request) = reference.request();
    let response = account.send(service, operation, request).await.map_err(failure)?;
    Ok(reference.value(response).map_err(|reason| anyhow!(reason))?.to_string())
}
