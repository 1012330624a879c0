//! What reads show. Each value in a response is one fact, such as `kms:DescribeKey/KeyMetadata/KeyState=Enabled`.

use crate::sweeps::rules::{Patterns, matches};
use serde_json::Value;
use std::collections::BTreeSet;

/// The facts of one cluster, each with the index of its read. Two reads can be of the same operation.
#[derive(Default)]
pub(super) struct Facts(BTreeSet<(usize, String)>);

impl Facts {
    /// Adds the values of a response below `path`.
    pub(super) fn add(&mut self, read: usize, path: &str, value: &Value) {
        match value {
            Value::Object(members) => {
                members.iter().for_each(|(name, member)| self.add(read, &format!("{path}/{name}"), member));
            }
            Value::Array(items) => {
                items.iter().enumerate().for_each(|(index, item)| self.add(read, &format!("{path}/{index}"), item));
            }
            _ => {
                self.0.insert((read, format!("{path}={}", unquoted(value))));
            }
        }
    }

    pub(super) fn has(&self, pattern: &str) -> bool {
        self.0.iter().any(|(_, fact)| matches(pattern, fact))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the facts that hold on only one side, without the `ignored` ones.
    pub(super) fn differences(&self, other: &Self, ignored: &Patterns) -> Self {
        Self(self.0.symmetric_difference(&other.0).filter(|(_, fact)| !ignored.has(fact)).cloned().collect())
    }

    pub(super) fn intersection(&self, other: &Self) -> Self {
        Self(&self.0 & &other.0)
    }

    /// Returns the start of each fact, one per line.
    pub(super) fn summary(&self) -> String {
        let lines: Vec<String> =
            self.0.iter().map(|(_, fact)| format!("\n    {:.160}", fact.replace('\n', " "))).collect();
        lines.concat()
    }
}

/// Returns a string as it is, and any other value as JSON.
pub(super) fn unquoted(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}
