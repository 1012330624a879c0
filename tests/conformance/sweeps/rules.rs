//! The expected errors, and the exceptions to what the sweeps demand. `rules.toml` describes each list.

use super::plan::Request;
use crate::requests::Outcome;
use anyhow::{Context, Result};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;

/// The contents of `rules.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Rules {
    /// Operations that AWS allows without a permission.
    pub(super) needs_no_permission: Patterns,
    /// Members whose resource AWS does not authorize, so that a Deny on it has no effect.
    pub(super) not_authorized_on: Patterns,
    /// Members that name a new resource.
    pub(super) creates: Patterns,
    /// Members for which an unknown name is no error.
    pub(super) ignores_unknown: Patterns,
    /// Reads that are left out when states are compared.
    volatile_reads: Patterns,
    /// Members of responses that depend on the node or on the time.
    pub(super) volatile_members: Vec<String>,
    /// For each error code, the calls in which it means a denial.
    denials: BTreeMap<String, Patterns>,
    /// For each error code, the calls in which it means a malformed or unknown name.
    rejections: BTreeMap<String, Patterns>,
}

/// Patterns of operations such as `kms:Encrypt`, or of members such as `kms:Encrypt/KeyId`. `*` matches any characters.
#[derive(Default, Deserialize)]
pub(super) struct Patterns(Vec<String>);

impl Rules {
    pub(super) fn read() -> Result<Self> {
        read_toml("rules.toml")
    }

    /// Returns true if the response to a request is a part of an account's state.
    pub(super) fn reads_state(&self, request: &Request) -> bool {
        let is_read = ["Describe", "Get", "List"].iter().any(|verb| request.operation.name.starts_with(verb));
        is_read && !self.volatile_reads.has(&request.label())
    }

    /// Returns true if authorization denied the call.
    pub(super) fn is_denial(&self, label: &str, outcome: &Outcome) -> bool {
        outcome.as_ref().is_err_and(|error| self.denials.get(&error.code).is_some_and(|of| of.has(label)))
    }

    /// Returns true for the code of a name that is malformed or names nothing.
    pub(super) fn rejects_name(&self, label: &str, code: &str) -> bool {
        self.rejections.get(code).is_some_and(|of| of.has(label))
    }
}

impl Patterns {
    pub(super) fn has(&self, label: &str) -> bool {
        self.0.iter().any(|pattern| matches(pattern, label))
    }
}

pub(super) fn matches(pattern: &str, text: &str) -> bool {
    let Some((prefix, pattern)) = pattern.split_once('*') else { return pattern == text };
    text.strip_prefix(prefix)
        .is_some_and(|rest| (0..=rest.len()).filter_map(|skipped| rest.get(skipped..)).any(|end| matches(pattern, end)))
}

/// Reads a file of this directory.
pub(super) fn read_toml<T: DeserializeOwned>(name: &str) -> Result<T> {
    let path = tests::checkout().join("tests/conformance/sweeps").join(name);
    toml::from_str(&std::fs::read_to_string(path)?).with_context(|| format!("failed to parse {name}"))
}
