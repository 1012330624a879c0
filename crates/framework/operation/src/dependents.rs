//! Collects the other accounts and Regions that depend on an account's keys. Each service adds what it knows.

use crate::replicated;
use access::review::{self, Identity, Target};
use state_machine::account::{self, AccountState};
use state_machine::{AccountId, Region, View, cluster};
use std::collections::BTreeMap;

/// Takes the place of the dependents that a search may have missed.
pub const UNKNOWN: &str = "unknown";

/// Limits one search: its resources, each multiplied by the number of roles.
const REVIEWS_MAX: usize = 1_000_000;

/// A search for the dependents of one account in one Region.
pub struct Dependents<'a> {
    /// The tables of the Region.
    pub view: &'a dyn View,
    /// The Region.
    pub region: Region,
    /// The account that owns the keys.
    pub owner: AccountId,
    roles: Vec<Identity>,
    reviews: usize,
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
    /// Begins a search. `identities` are those of the owner.
    pub fn new(view: &'a dyn View, owner: AccountId, identities: Vec<Identity>) -> Self {
        // Another account can assume a role, but cannot become a user.
        let roles = identities.into_iter().filter(|identity| identity.trust.is_some()).collect();
        Self { view, region: cluster::region(view), owner, roles, reviews: 0, found: BTreeMap::new() }
    }

    /// Adds the accounts that can make one of the target's calls: by its policy, a grant, a share or a role.
    pub fn add_users(&mut self, target: &Target) {
        self.reviews += self.roles.len() + 1;
        let readers = if self.reviews <= REVIEWS_MAX { review::readers(&self.roles, target).ok() } else { None };
        let Some(mut readers) = readers else {
            return self.add(UNKNOWN, "too many policies to review", &target.arn);
        };

        readers.retain(|reader| reader.kind == "account");
        readers.dedup_by(|next, first| next.principal == first.principal);
        for reader in readers {
            let reason = if reader.through.is_some() { "may assume a role that may use" } else { "may use" };
            self.add_account(&reader.principal, reason, &target.arn);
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
