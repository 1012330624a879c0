//! The authorizations that a read or write of a resource needs.

use super::bypass::Bypass;
use crate::limits::{REVIEW_CHECKED_BYTES_PER_EVALUATION, REVIEW_PARSED_BYTES_PER_EVALUATION};
use crate::organization::Organizations;
use crate::policy::{Policy, PolicyKind, ineffective_statements};
use crate::{ResourceArn, Tag};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A resource under review.
pub struct Target {
    /// Its ARN.
    pub arn: ResourceArn,
    /// The calls that return its value, or those that change it. A reader passes at least one.
    pub calls: Vec<Check>,
    /// True if a reader must also pass one of `keys`, or meet one of `key_exceptions`.
    pub needs_key: bool,
    /// The uses of KMS keys that decrypt a version.
    pub keys: Vec<Check>,
    /// The conditions under which somebody can read without passing any of `keys`. True for those that hold for a main call.
    pub key_exceptions: BTreeMap<String, bool>,
}

/// One authorization, without its caller.
#[derive(Clone)]
pub struct Check {
    /// Such as `kms:Decrypt`.
    pub action: &'static str,
    /// The resource that policies see.
    pub arn: ResourceArn,
    /// Its tags.
    pub tags: Vec<Tag>,
    /// True for a pattern, which stands for future values.
    pub has_any_tags: bool,
    /// True if it is part of the call that a program normally makes, such as GetParameter of the current version.
    pub is_main: bool,
    /// True for the read of a plan's whole scope, which returns this stored value among others.
    pub is_of_scope: bool,
    /// The values that the call returns.
    pub reach: Reach,
    /// For the read of a path: the reviewed parameter, with its tags and its policy.
    pub returned: Option<Arc<Check>>,
    /// The rows that were read to build it. They count against the limit of a review.
    pub rows_read: usize,
    /// Another resource on which the action must not be denied explicitly.
    pub unless_denied: Option<ResourceArn>,
    /// True if no other account can make the call.
    pub is_private: bool,
    /// A condition of everybody who passes.
    pub condition: Option<String>,
    /// The KMS grants that permit it, by the unique id of the grantee.
    pub grants: BTreeMap<String, Grant>,
    /// The principals in its policies and grants. A unique id maps to the ARN that was given for it, any other name to itself.
    pub names: BTreeMap<String, String>,
    /// Without them, the condition keys of organizations can have any value.
    pub organizations: Option<Arc<Organizations>>,
    pub(super) assumed_bypass: Option<Bypass>,
    pub(super) policy: Option<Policy>,
    pub(super) shared: Option<Policy>,
    /// A stored policy that no longer parses allows nothing.
    pub(super) is_unparsable: bool,
    /// By the condition key in lower case.
    pub(super) facts: BTreeMap<String, Option<Vec<String>>>,
}

/// The values that an authorization covers.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Reach {
    /// The resource itself.
    Value,
    /// Those directly below the resource, which is a path.
    Children,
    /// All below it.
    Descendants,
}

/// A KMS grant.
#[derive(Clone)]
pub struct Grant {
    /// Its id.
    pub id: String,
    /// True if only some requests meet its constraints.
    pub is_conditional: bool,
}

impl Target {
    /// A resource that needs no key.
    pub fn new(arn: ResourceArn, calls: Vec<Check>) -> Self {
        Self { arn, calls, needs_key: false, keys: Vec::new(), key_exceptions: BTreeMap::new() }
    }

    /// The same target, whose checks know the organizations of accounts.
    #[must_use]
    pub fn within(mut self, organizations: &Arc<Organizations>) -> Self {
        for check in self.calls.iter_mut().chain(&mut self.keys) {
            check.organizations = Some(organizations.clone());
        }
        self
    }

    /// Names the statements that can never apply, in its policy and in those of its keys. Skips the resources in `checked`, and
    /// adds the others to it.
    pub fn warnings(&self, checked: &mut BTreeSet<ResourceArn>) -> Vec<String> {
        let mut warnings = Vec::new();
        for check in self.calls.iter().chain(&self.keys) {
            let Some(policy) = &check.policy else { continue };
            if !checked.insert(check.arn.clone()) {
                continue;
            }
            let kind = if check.arn.service() == "kms" { PolicyKind::Key } else { PolicyKind::Resource };
            for warning in ineffective_statements(policy.text(), kind, Some(check.arn.as_str())) {
                warnings.push(format!("policy of {}: {warning}", check.arn.resource()));
            }
        }
        warnings
    }

    /// The work of [`Self::warnings`], in evaluations.
    pub(super) fn warnings_cost(&self, checked: &BTreeSet<ResourceArn>) -> usize {
        let unchecked = self.calls.iter().chain(&self.keys).filter(|check| !checked.contains(&check.arn));
        let bytes: usize = unchecked.filter_map(|check| Some(check.policy.as_ref()?.text().len())).sum();
        bytes / REVIEW_CHECKED_BYTES_PER_EVALUATION
    }

    /// The work of building it, in evaluations.
    pub(super) fn cost(&self) -> usize {
        let cost = |check: &Check| {
            let bytes: usize = check.policy.iter().chain(&check.shared).map(|policy| policy.text().len()).sum();
            1 + check.rows_read + bytes / REVIEW_PARSED_BYTES_PER_EVALUATION
        };
        self.calls.iter().chain(&self.keys).map(cost).sum()
    }
}

impl Check {
    /// An action on a resource without a policy.
    pub fn new(action: &'static str, arn: &ResourceArn, tags: &[Tag]) -> Self {
        let mut check = Self {
            action,
            arn: arn.clone(),
            tags: tags.to_vec(),
            has_any_tags: false,
            is_main: false,
            is_of_scope: false,
            reach: Reach::Value,
            returned: None,
            rows_read: 0,
            unless_denied: None,
            is_private: false,
            condition: None,
            grants: BTreeMap::new(),
            names: BTreeMap::new(),
            organizations: None,
            assumed_bypass: None,
            policy: None,
            shared: None,
            is_unparsable: false,
            facts: BTreeMap::new(),
        };
        if !arn.region().is_empty() {
            check.fix("aws:RequestedRegion", crate::one(arn.region()));
        }
        check
    }

    /// States the values that a condition key has in every request. `None` if no request has the key.
    pub fn fix(&mut self, key: &str, values: Option<Vec<String>>) {
        self.facts.insert(key.to_ascii_lowercase(), values);
    }

    /// Sets the resource's policy. `with_arns` has ARNs where `stored` has unique ids. It may be empty if there are none.
    pub fn set_policy(&mut self, kind: PolicyKind, stored: &str, with_arns: &str) {
        self.policy = self.parse(kind, stored, with_arns);
        self.is_unparsable = self.policy.is_none();
    }

    /// As [`Self::set_policy`], for the policy of resource shares.
    pub fn set_shared(&mut self, kind: PolicyKind, stored: &str, with_arns: &str) {
        self.shared = self.parse(kind, stored, with_arns);
    }

    fn parse(&mut self, kind: PolicyKind, stored: &str, with_arns: &str) -> Option<Policy> {
        let policy = Policy::parse(kind, stored).ok()?;
        for name in policy.principals() {
            self.names.entry(name.to_owned()).or_insert_with(|| name.to_owned());
        }
        // Both documents have the same principals in the same order.
        if let Ok(given) = Policy::parse(kind, with_arns) {
            self.names.extend(
                policy.users_and_roles().zip(given.users_and_roles()).map(|(id, arn)| (id.to_owned(), arn.to_owned())),
            );
        }
        Some(policy)
    }
}
