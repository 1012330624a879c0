//! The condition keys of organizations. An organization is only an id, which the operator gives to accounts.
//!
//! Nothing is cached: a key is read from the view of the authorization, and only if a policy names it.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_condition-keys.html#condition-keys-principalorgid>

use crate::policy::withheld;
use crate::{Caller, ResourceArn, evaluator, one};
use state_machine::{View, account};
use std::collections::BTreeMap;

/// The organization of an account; `None` if it belongs to none.
pub fn of(view: &dyn View, account: &str) -> Option<String> {
    Some(account::record(view, account).organization).filter(|id| !id.is_empty())
}

/// The accounts of a request, whose organizations policies can test.
#[derive(Clone, Copy, Default)]
pub struct Parties<'a> {
    /// `aws:PrincipalAccount`
    pub principal: Option<&'a str>,
    /// `aws:ResourceAccount`
    pub resource: Option<&'a str>,
    /// `aws:SourceAccount`
    pub source: Option<&'a str>,
}

impl<'a> Parties<'a> {
    /// The accounts of a caller and a resource.
    pub fn of(caller: &'a Caller, resource: &'a ResourceArn) -> Self {
        let has_account = evaluator::principal(caller, "", &[]).has_account();
        Self {
            principal: has_account.then(|| caller.account.as_str()),
            resource: Some(evaluator::resource_account(caller, resource)),
            source: None,
        }
    }

    /// The values of a condition key. `None` if it is absent, or not about an organization.
    pub fn condition(self, view: &dyn View, key: &str) -> Option<Vec<String>> {
        values(key, &of(view, self.account(key)?)?)
    }

    /// The account whose organization a condition key describes.
    pub(crate) fn account(self, key: &str) -> Option<&'a str> {
        match key {
            "aws:PrincipalOrgID" | "aws:PrincipalOrgPaths" => self.principal,
            "aws:ResourceOrgID" | "aws:ResourceOrgPaths" => self.resource,
            "aws:SourceOrgID" | "aws:SourceOrgPaths" => self.source,
            _ => None,
        }
    }
}

/// The organizations of all accounts in one view, for reviews and simulations.
pub struct Organizations {
    by_account: BTreeMap<String, String>,
}

impl Organizations {
    /// Reads one small row for each account.
    pub fn read(view: &dyn View) -> Self {
        let members = account::all(view).into_iter().filter(|(_, record)| !record.organization.is_empty());
        Self { by_account: members.map(|(account, record)| (account.to_string(), record.organization)).collect() }
    }

    /// As [`Parties::condition`].
    pub fn condition(&self, parties: Parties<'_>, key: &str) -> Option<Vec<String>> {
        values(key, self.by_account.get(parties.account(key)?)?)
    }
}

/// In AWS, a member also has a path through organizational units. A Deny on it must hold although Lockstep has no units.
fn values(key: &str, organization: &str) -> Option<Vec<String>> {
    if key.ends_with("Paths") { withheld() } else { one(organization) }
}
