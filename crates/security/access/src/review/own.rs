//! The actions that an identity can never call, so that a page need not offer them. In doubt, an action counts as possible.

use super::actor::{ANY, Actor};
use super::{Check, Identity};
use crate::ResourceArn;
use crate::policy::Policy;

/// The uses of a key that a KMS grant can allow without any policy.
const GRANTED_PREFIXES: [&str; 13] = [
    "kms:CreateGrant",
    "kms:Decapsulate",
    "kms:Decrypt",
    "kms:DeriveSharedSecret",
    "kms:DescribeKey",
    "kms:Encapsulate",
    "kms:Encrypt",
    "kms:Generate",
    "kms:GetPublicKey",
    "kms:ReEncrypt",
    "kms:RetireGrant",
    "kms:Sign",
    "kms:Verify",
];

/// Why no request succeeds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Impossible {
    /// A Deny always applies.
    Denied,
    /// No policy allows it.
    NotAllowed,
}

impl Identity {
    /// Judges `action` on the resource of `check`, with its tags and its policy. The action of `check` is replaced.
    pub fn impossible_on(&self, action: &'static str, check: &mut Check) -> Option<Impossible> {
        check.action = action;
        check.facts.retain(|key, _| key == "aws:requestedregion");
        check.grants.clear();

        let actor = self.actor(ANY);
        if is_always_denied(check, &actor) {
            return Some(Impossible::Denied);
        }

        // A policy can name one session of a role.
        let names_sessions = self.trust.is_some() && check.names.keys().any(|name| name.contains(":assumed-role/"));
        let is_grantable = GRANTED_PREFIXES.iter().any(|prefix| action.starts_with(prefix));
        let may_be_allowed = names_sessions || is_grantable || check.route(&actor).is_some();
        (!may_be_allowed).then_some(Impossible::NotAllowed)
    }

    /// Judges `action` on all resources whose ARNs begin with `prefix`, by the identity's own policies and its boundary. `any` is the
    /// ARN that stands for all resources of the service.
    pub fn impossible_below(&self, action: &'static str, prefix: &str, any: &ResourceArn) -> Option<Impossible> {
        let mut check = Check::new(action, any, &[]);
        check.has_any_tags = true;
        // IAM has a Region of its own.
        check.facts.retain(|_, _| any.service() != "iam");

        // With NotResource, a Deny that matches `any` can spare some resources.
        let has_exceptions =
            self.rights.policies.iter().chain(&self.rights.boundary).any(|policy| policy.has_not_resource());
        if !has_exceptions && is_always_denied(&check, &self.actor(ANY)) {
            return Some(Impossible::Denied);
        }

        let in_boundary = match &self.rights.boundary {
            Some(boundary) => allowed_below(boundary, action, prefix),
            None => vec![prefix],
        };
        let is_allowed_below =
            |prefix: &str| self.rights.policies.iter().any(|policy| !allowed_below(policy, action, prefix).is_empty());
        (!in_boundary.into_iter().any(is_allowed_below)).then_some(Impossible::NotAllowed)
    }
}

/// Narrows `prefix` to the prefixes of the resources on which a policy can allow `action`.
fn allowed_below<'a>(policy: &'a Policy, action: &str, prefix: &'a str) -> Vec<&'a str> {
    let narrower = |allowed: &'a str| {
        if allowed.starts_with(prefix) { Some(allowed) } else { prefix.starts_with(allowed).then_some(prefix) }
    };
    policy.allowed_prefixes(action).into_iter().filter_map(narrower).collect()
}

fn is_always_denied(check: &Check, actor: &Actor) -> bool {
    check.denies(actor, &check.arn).iter().any(|deny| deny.open_keys.is_empty())
}
