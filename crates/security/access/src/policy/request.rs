//! Requests to evaluate, and their condition keys.

use super::keys::{Availability, availability};
use super::pattern::Budget;
use super::principal::Principal;
use super::statement::Effect;
use crate::limits::POLICY_STEPS_MAX;
use std::cell::Cell;

/// Stands for a value that is not known. A caller who sends this very string gains nothing: conditions fail closed.
const WITHHELD: &str = "\0withheld";

/// The values of a key that can have any value. Every condition on it holds in a Deny, and none in an Allow.
pub fn withheld() -> Option<Vec<String>> {
    Some(vec![WITHHELD.to_owned()])
}

/// Looks up condition keys. Only keys that a policy names are looked up.
pub trait Keys {
    /// The values of a key, or `None` if the request does not have it. Known keys are passed in AWS's spelling, such as
    /// `kms:ViaService`. A part that customers choose, such as `Team` in `aws:ResourceTag/Team`, is passed as in the policy, and
    /// must be compared ignoring case.
    ///
    /// Dates are ISO 8601 or epoch seconds; binary values are base64.
    fn get(&self, key: &str) -> Option<Vec<String>>;

    /// Values that replace those of the principal and the resource. An empty list removes the key. Only the policy
    /// simulator has them.
    fn replaced(&self, _key: &str) -> Option<Vec<String>> {
        None
    }
}

impl<F: Fn(&str) -> Option<Vec<String>> + ?Sized> Keys for F {
    fn get(&self, key: &str) -> Option<Vec<String>> {
        self(key)
    }
}

/// An authorization request.
#[derive(Clone, Copy)]
pub struct Request<'a> {
    /// The principal.
    pub principal: &'a Principal<'a>,
    /// Such as `kms:Encrypt`.
    pub action: &'a str,
    /// The resource's ARN, or `*` for an action on no resource, such as `kms:ListKeys`.
    pub resource: &'a str,
    /// The account that the resource belongs to.
    pub resource_account: &'a str,
    /// All other condition keys. Those about the principal come from `principal`.
    pub keys: &'a dyn Keys,
}

/// A request during its evaluation.
pub(super) struct Context<'a> {
    pub(super) request: &'a Request<'a>,
    /// The action in lower case, like the patterns of actions.
    pub(super) action: String,
    /// True if the principal has a permissions boundary.
    pub(super) has_boundary: bool,
    pub(super) budget: Budget,
    /// Set by [`Self::key`] when it finds a [`withheld`] key.
    pub(super) saw_withheld: Cell<bool>,
    /// The effect of the statements in which a condition on a [`withheld`] key holds. Only an access review sets `Allow`.
    pub(super) withheld_favours: Effect,
}

impl<'a> Context<'a> {
    pub(super) fn new(request: &'a Request<'a>, has_boundary: bool) -> Self {
        let action = request.action.to_ascii_lowercase();
        Self {
            request,
            action,
            has_boundary,
            budget: Budget::new(POLICY_STEPS_MAX),
            saw_withheld: Cell::new(false),
            withheld_favours: Effect::Deny,
        }
    }

    /// The resource that patterns match. An action without a resource has the ARN `arn:...:*` or `arn:...:secret:*`, and is only allowed
    /// on `*`. A Deny and NotResource (`negated`) may also name the ARN.
    ///
    /// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_resource.html>
    pub(super) fn resource(&self, effect: Effect, negated: bool) -> &'a str {
        let resource = self.request.resource;
        let is_whole_account = || matches!(resource.splitn(6, ':').nth(5), Some("*" | "secret:*"));
        if effect == Effect::Allow && !negated && resource.ends_with(":*") && is_whole_account() {
            return "*";
        }
        resource
    }

    /// The values of a key in AWS's spelling. A key without a value is absent. Each value is a copy, which takes budget.
    pub(super) fn key(&self, key: &str) -> Option<Vec<String>> {
        let values = self.request.keys.replaced(key).or_else(|| match key {
            "aws:ResourceAccount" => Some(vec![self.request.resource_account.to_owned()]),
            _ if availability(key) == Some(Availability::OfPrincipal) => {
                self.request.principal.key(key).map(|value| vec![value])
            }
            _ => self.request.keys.get(key),
        });
        let values = values.filter(|values| !values.is_empty())?;

        self.budget.take(values.len());
        if values == [WITHHELD] {
            self.saw_withheld.set(true);
        }
        Some(values)
    }
}
