//! A cache of parsed policies by their text, so that a policy is not parsed for each call. Entries never become outdated.
//!
//! `docs/decisions/0125-bounded-caches-use-a-fast-hash.md` says why this cache may use foldhash.

use crate::limits::PARSED_POLICY_BYTES_MAX;
use crate::policy::{Policy, PolicyKind};
use foldhash::fast::RandomState;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

type ByText = HashMap<Box<str>, Arc<Policy>, RandomState>;

/// Parses and caches policies.
#[derive(Default)]
pub struct ParsedPolicies(Mutex<Entries>);

#[derive(Default)]
struct Entries {
    /// One map per kind.
    by_kind: Vec<(PolicyKind, ByText)>,
    /// Estimated memory of the policies.
    bytes: usize,
}

impl ParsedPolicies {
    /// Returns the parsed policy, or `None` if the text is not a valid policy.
    pub fn get(&self, kind: PolicyKind, text: &str) -> Option<Arc<Policy>> {
        if let Some(policy) = self.lock().get(kind, text) {
            return Some(policy);
        }

        // Parsed without the lock, so that a large policy does not block other requests.
        let policy = Arc::new(Policy::parse(kind, text).ok()?);
        self.lock().put(kind, text, &policy);
        Some(policy)
    }

    fn lock(&self) -> MutexGuard<'_, Entries> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Entries {
    fn get(&self, kind: PolicyKind, text: &str) -> Option<Arc<Policy>> {
        let (_, by_text) = self.by_kind.iter().find(|(found, _)| *found == kind)?;
        by_text.get(text).cloned()
    }

    fn put(&mut self, kind: PolicyKind, text: &str, policy: &Arc<Policy>) {
        let bytes = policy.memory_bytes();
        // A full cache is emptied. `fit` scales its limit to the node's memory.
        if self.bytes + bytes > crate::memory::fit(PARSED_POLICY_BYTES_MAX) {
            *self = Self::default();
        }

        if !self.by_kind.iter().any(|(found, _)| *found == kind) {
            self.by_kind.push((kind, ByText::default()));
        }
        let by_text = self.by_kind.iter_mut().find(|(found, _)| *found == kind).map(|(_, by_text)| by_text);
        // Another request may have cached the same policy meanwhile. It counts only once.
        if by_text.expect("added above").insert(text.into(), policy.clone()).is_none() {
            self.bytes += bytes;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_policy_is_parsed_once_for_each_kind() {
        let policies = ParsedPolicies::default();
        let text = r#"{"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "*", "Resource": "*"}}"#;
        let get = |kind| policies.get(kind, text);
        assert!(get(PolicyKind::Key).is_none(), "it names no principal");
        let first = get(PolicyKind::Identity).expect("a policy");
        assert!(Arc::ptr_eq(&first, &get(PolicyKind::Identity).expect("a policy")));
        assert!(get(PolicyKind::Key).is_none());
    }

    #[test]
    fn parsed_policies_take_bounded_memory() {
        let policies = ParsedPolicies::default();
        let action = "?a".repeat(10_000);
        for number in 0..50 {
            let statement =
                format!(r#"{{"Effect": "Allow", "Principal": "*", "Action": "a:{action}", "Resource": "*"}}"#);
            let text = format!(r#"{{"Id": "{number}", "Statement": {statement}}}"#);
            assert!(policies.get(PolicyKind::Key, &text).is_some());
            let entries = policies.0.lock().expect("not poisoned");
            assert!(entries.get(PolicyKind::Key, &text).is_some() && entries.bytes <= PARSED_POLICY_BYTES_MAX);
            let cached = entries.by_kind.iter().flat_map(|(_, by_text)| by_text.values());
            assert_eq!(cached.map(|policy| policy.memory_bytes()).sum::<usize>(), entries.bytes);
            assert!(entries.bytes > 10_000 * 100, "wildcards take memory");
        }
    }
}
