//! The state of an account: the responses of all operations that read.

use super::CONCURRENCY;
use super::fixture::Fixture;
use super::plan::{Plan, Request};
use super::rules::Rules;
use anyhow::{Result, ensure};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use serde_json::{Value, json};

/// The responses that the account's root user gets.
pub(super) struct State(Vec<Read>);

struct Read {
    label: String,
    /// False for a request without members, which lists or counts resources.
    has_members: bool,
    response: Value,
}

impl State {
    pub(super) async fn read(plan: &Plan, rules: &Rules, requests: &[Request], fixture: &mut Fixture) -> Result<Self> {
        let mut reads = Vec::new();
        for request in requests {
            if rules.reads_state(request) {
                reads.push((request, plan.body(request, fixture)?));
            }
        }

        let root = &fixture.root;
        let calls = reads.iter().map(|(request, body)| async move {
            let outcome = root.call(request.service, request.operation, body).await?;
            let mut response = outcome.unwrap_or_else(|error| json!({"error": error.code}));
            remove_members(&mut response, &rules.volatile_members);
            anyhow::Ok(Read { label: request.label(), has_members: *body != json!({}), response })
        });
        let reads: Vec<Read> = stream::iter(calls).buffered(CONCURRENCY).try_collect().await?;

        // If most reads failed, two states would be equal whatever had changed.
        let succeeded = reads.iter().filter(|read| read.response.get("error").is_none()).count();
        ensure!(succeeded > 100, "only {succeeded} reads succeeded");
        Ok(Self(reads))
    }

    /// Describes each response that differs in `after`. With `may_add`, lists may have further entries.
    pub(super) fn changes(&self, after: &Self, may_add: bool) -> Vec<String> {
        // A new resource changes the account's lists and counts, so `may_add` skips them.
        let compared = self.0.iter().zip(&after.0).filter(|(before, _)| before.has_members || !may_add);
        let change = |(before, after): (&Read, &Read)| {
            Some(format!("{}{}", before.label, difference(&before.response, &after.response, may_add)?))
        };
        compared.filter_map(change).collect()
    }
}

/// Returns the JSON pointer to the first difference.
fn difference(before: &Value, after: &Value, may_add: bool) -> Option<String> {
    match (before, after) {
        (Value::Object(old), Value::Object(new)) => old
            .keys()
            .chain(new.keys())
            .find_map(|name| Some(format!("/{name}{}", difference(&before[name], &after[name], may_add)?))),
        (Value::Array(old), Value::Array(new)) if may_add && old.iter().all(|entry| new.contains(entry)) => None,
        _ => (before != after).then(String::new),
    }
}

fn remove_members(value: &mut Value, names: &[String]) {
    match value {
        Value::Object(members) => {
            members.retain(|name, _| !names.contains(name));
            members.values_mut().for_each(|member| remove_members(member, names));
        }
        Value::Array(items) => items.iter_mut().for_each(|item| remove_members(item, names)),
        _ => {}
    }
}
