//! Collects the other accounts and Regions that depend on an account. Each service adds what it knows.
//!
//! No policy is evaluated: an account depends on the owner as soon as an Allow, a grant or a share names it.

use crate::{replicated, share};
use access::policy::{Policy, PolicyKind};
use state_machine::account::{self, AccountState};
use state_machine::{AccountId, Region, View, cluster};
use std::collections::BTreeMap;

/// Takes the place of the dependents that a search may have missed.
pub const UNKNOWN: &str = "unknown";

/// The reason of an account that a policy, a grant or a share of a resource names.
pub const MAY_USE: &str = "may use";

/// A search for the dependents of one account in one Region.
pub struct Dependents<'a> {
    /// The tables of the Region.
    pub view: &'a dyn View,
    /// The Region.
    pub region: Region,
    /// The account on which the others depend.
    pub owner: AccountId,
    found: BTreeMap<(String, &'static str), Dependent>,
}

/// One way in which an account or a Region depends on the owner.
pub struct Dependent {
    /// An account, `*` for any account, a Region, or [`UNKNOWN`].
    pub who: String,
    /// The words between `who` and `resource`, such as `may use`.
    pub reason: &'static str,
    /// The ARN of the first such resource.
    pub resource: String,
    /// The number of such resources.
    pub count: u64,
}

impl<'a> Dependents<'a> {
    /// Begins a search, with the accounts that the owner's resource shares name. An invitation counts, because it can be accepted.
    pub fn new(view: &'a dyn View, owner: AccountId) -> Self {
        let mut dependents = Self { view, region: cluster::region(view), owner, found: BTreeMap::new() };
        for (resource, share) in share::shared_by(view, &dependents.owner) {
            for recipient in share.recipients(view) {
                dependents.add_account(recipient.principal.arn.account(), MAY_USE, &resource.arn(&dependents.region));
            }
        }
        dependents
    }

    /// Adds the [outsiders](Policy::outsiders) of a policy that names users and roles by their ARNs.
    pub fn add_policy(&mut self, resource: &impl ToString, kind: PolicyKind, text: &str) {
        let Ok(policy) = Policy::parse(kind, text) else {
            return self.add(UNKNOWN, "failed to parse the policy of", resource);
        };

        let reason = if kind == PolicyKind::Trust { "may assume a role:" } else { MAY_USE };
        for outsider in policy.outsiders(self.owner.as_str()) {
            if outsider == "*" || outsider.parse::<AccountId>().is_ok() {
                self.add_account(&outsider, reason, resource);
            } else {
                self.add(UNKNOWN, "only a unique id names a principal of", resource);
            }
        }
    }

    /// As [`Self::add_policy`], for the two fields of a resource's record. `as_given` is empty if it equals `stored`.
    pub fn add_stored_policy(&mut self, resource: &impl ToString, stored: &str, as_given: &str) {
        if let Some(text) = [as_given, stored].into_iter().find(|text| !text.is_empty()) {
            self.add_policy(resource, PolicyKind::Resource, text);
        }
    }

    /// Adds an account, unless it is the owner or closed.
    pub fn add_account(&mut self, account: &str, reason: &'static str, resource: &impl ToString) {
        if account != self.owner.as_str() && account::state(self.view, account) != AccountState::Closed {
            self.add(account, reason, resource);
        }
    }

    /// Adds a Region that has a replica or the primary of a resource, unless an operator has removed it.
    pub fn add_region(&mut self, region: &str, resource: &impl ToString) {
        if region != self.region.as_str() && !replicated::is_removed(self.view, region) {
            self.add(region, "replicates", resource);
        }
    }

    /// The result, sorted by [`Dependent::who`].
    pub fn into_list(self) -> Vec<Dependent> {
        self.found.into_values().collect()
    }

    fn add(&mut self, who: &str, reason: &'static str, resource: &impl ToString) {
        let first = || Dependent { who: who.to_owned(), reason, resource: resource.to_string(), count: 0 };
        self.found.entry((who.to_owned(), reason)).or_insert_with(first).count += 1;
    }
}
