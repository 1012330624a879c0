//! Decides authorization requests with the policies of the caller and of the resource.

use crate::policy::{self, Decision, Denial, Keys, Layer, Policy, Principal, PrincipalKind, Request};
use crate::{Caller, CallerKind, DenialReport, ParsedPolicies, Policies, Question, ResourceArn, Rights};
use std::cell::RefCell;
use std::collections::BTreeMap;

/// Evaluates the policies of the caller and of the resource.
#[derive(Default)]
pub struct Evaluator {
    parsed: ParsedPolicies,
}

impl Policies for Evaluator {
    fn decide(&self, question: &Question<'_>, rights: &Rights) -> Decision {
        let decided = self.evaluate(question, rights, &|key: &str| question.condition(key), policy::decide);
        decided.unwrap_or(UNPARSABLE_POLICY_DENIAL)
    }

    fn denies(&self, question: &Question<'_>, rights: &Rights) -> bool {
        matches!(self.decide(question, rights), Decision::Denied(Denial::Explicit(_)))
    }

    fn report(&self, question: &Question<'_>, rights: &Rights) -> Option<DenialReport> {
        // Maps each condition key that the evaluation looks up to whether the request has it.
        let looked_up = RefCell::new(BTreeMap::new());
        let recording_lookup = |key: &str| {
            let values = question.condition(key);
            looked_up.borrow_mut().insert(key.to_owned(), values.is_some());
            values
        };

        let report = self.evaluate(question, rights, &recording_lookup, |request, policies| {
            let explanation = policy::explain(request, policies);
            DenialReport::of(question, rights, explanation.decision, &explanation.statements, &looked_up.borrow())
        });
        report.unwrap_or_else(|| DenialReport::of(question, rights, UNPARSABLE_POLICY_DENIAL, &[], &BTreeMap::new()))
    }

    fn depend_on_resource(&self, question: &Question<'_>, rights: &Rights) -> bool {
        let resource = question.resource.policy.and_then(|policy| self.parsed.get(policy.kind, policy.text));
        let own = rights.policies.iter().chain(&rights.boundary).chain(&rights.session_policies);
        own.chain(&resource).map(|policy| &**policy).chain(question.endpoint_policy).any(Policy::depends_on_resource)
    }
}

/// The decision if the resource's policy cannot be parsed, because it was stored before the parser became stricter: it allows
/// nothing.
const UNPARSABLE_POLICY_DENIAL: Decision = Decision::Denied(Denial::Implicit(Layer::Resource));

impl Evaluator {
    /// Calls `evaluate` with the request and its policies. Returns `None` if the resource's policy cannot be parsed.
    fn evaluate<T>(
        &self,
        question: &Question<'_>,
        rights: &Rights,
        keys: &dyn Keys,
        evaluate: impl FnOnce(&Request<'_>, &policy::Policies<'_>) -> T,
    ) -> Option<T> {
        let resource = match question.resource.policy {
            None => None,
            Some(policy) => Some(self.parsed.get(policy.kind, policy.text)?),
        };
        let shared = match question.resource.shared {
            None => None,
            Some(policy) => Some(self.parsed.get(policy.kind, policy.text)?),
        };

        let session = question.caller.session.as_ref();
        let tags = match session {
            Some(session) if !session.tags.is_empty() => &with_session_tags(&rights.tags, &session.tags),
            _ => &rights.tags,
        };

        let request = Request {
            principal: &principal(question.caller, &rights.id, tags),
            action: question.action,
            resource: question.resource.arn.as_str(),
            resource_account: resource_account(question.caller, question.resource.arn),
            keys,
        };
        let policies = policy::Policies {
            identity: &rights.policies,
            boundary: rights.boundary.as_deref(),
            session: question.caller.session_policies().map(|_| rights.session_policies.as_slice()),
            service_control: &[],
            endpoint: question.endpoint_policy,
            resource: resource.as_deref(),
            shared: shared.as_deref(),
            grantee: question.resource.grantee,
        };
        Some(evaluate(&request, &policies))
    }
}

/// The owner of a resource. AWS's managed policies and public parameters belong to every account.
pub(crate) fn resource_account<'a>(caller: &'a Caller, resource: &'a ResourceArn) -> &'a str {
    match resource.account() {
        "aws" | "" => caller.account.as_str(),
        account => account,
    }
}

/// `id` is the unique id of the user or role whose rights the caller has.
pub(crate) fn principal<'a>(caller: &'a Caller, id: &'a str, tags: &'a [(String, String)]) -> Principal<'a> {
    let kind = match &caller.kind {
        CallerKind::Root | CallerKind::DevRoot => PrincipalKind::Root,
        // A service that carries rights acts for an account: see `Caller::delegate`.
        CallerKind::Service if caller.carried.is_some() => PrincipalKind::Delegate { service: &caller.user_id },
        CallerKind::Service => PrincipalKind::Service,
        CallerKind::User => PrincipalKind::User,
        CallerKind::Role { role } => PrincipalKind::RoleSession { role },
        CallerKind::FederatedUser { user } => PrincipalKind::FederatedUser { user, user_id: id },
        CallerKind::WebIdentity | CallerKind::Anonymous => PrincipalKind::IdentityProvider,
    };

    // Users of a provider belong to no account.
    let account = if kind == PrincipalKind::IdentityProvider { "" } else { caller.account.as_str() };
    Principal { account, kind, arn: &caller.arn, user_id: &caller.user_id, tags }
}

/// Returns the tags of a session: its own tags, and the role's tags with other keys.
fn with_session_tags(own: &[(String, String)], session: &[(String, String)]) -> Vec<(String, String)> {
    let is_replaced = |key: &str| session.iter().any(|(other, _)| other.eq_ignore_ascii_case(key));
    let kept = own.iter().filter(|(key, _)| !is_replaced(key));
    kept.chain(session).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::policy::{Policy, PolicyKind};
    use crate::{Conditions, Resource, ResourcePolicy, ResourceType, Session};
    use state_machine::{Partition, Region};
    use std::sync::Arc;

    const OWNER: &str = "111122223333";
    const OTHER: &str = "444455556666";

    fn decide(evaluator: &Evaluator, caller: &str, policy: Option<&str>) -> Decision {
        let region: Region = "us-east-1".parse().expect("a Region");
        let account = caller.parse().expect("an account");
        let caller = Caller::root(CallerKind::Root, account, &Partition::of(&region), "AKIDEXAMPLE");
        let key = ResourceArn::new(ResourceType::Key, &region, &OWNER.parse().expect("an account"), "k");
        let policy = policy.map(|text| ResourcePolicy { kind: PolicyKind::Key, text });
        let resource = Resource { policy, ..Resource::untagged(&key) };
        let question = Question {
            caller: &caller,
            action: "kms:Encrypt",
            resource,
            conditions: Conditions::NONE,
            endpoint_policy: None,
        };
        evaluator.decide(&question, &Rights::default())
    }

    fn policy(effect: &str, principal: &str) -> String {
        format!(
            r#"{{"Statement": {{"Effect": "{effect}", "Principal": {{"AWS": "{principal}"}}, "Action": "*", "Resource": "*"}}}}"#
        )
    }

    #[test]
    fn a_root_has_the_rights_that_the_policy_of_the_resource_lets_it_have() {
        let evaluator = Evaluator::default();
        let other_root = format!("arn:aws:iam::{OTHER}:root");
        let allow = |principal: &str| Some(policy("Allow", principal));
        for (policy, owner, other) in [
            (None, true, false),
            (allow(OWNER), true, false),
            (allow(OTHER), false, true),
            (allow(&other_root), false, true),
            (allow("*"), true, true),
            (Some(policy("Deny", OTHER)), false, false),
            (Some("{}".to_owned()), false, false),
        ] {
            for (caller, expected) in [(OWNER, owner), (OTHER, other)] {
                // The second time, the parsed policy is cached.
                for _ in 0..2 {
                    let decision = decide(&evaluator, caller, policy.as_deref());
                    assert_eq!(decision == Decision::Allowed, expected, "{caller} {policy:?}");
                }
            }
        }
    }

    #[test]
    fn a_sessions_policies_limit_it_and_its_tags_replace_the_roles() {
        let identity = |statement: &str| {
            let text = format!(r#"{{"Version": "2012-10-17", "Statement": {{{statement}, "Resource": "*"}}}}"#);
            Arc::new(Policy::parse(PolicyKind::Identity, &text).expect("a policy"))
        };
        let all = identity(r#""Effect": "Allow", "Action": "*""#);
        let of_team = |team: &str| {
            let condition = format!(r#"{{"StringEquals": {{"aws:PrincipalTag/Team": "{team}"}}}}"#);
            identity(&format!(r#""Effect": "Allow", "Action": "kms:*", "Condition": {condition}"#))
        };
        let tag = |value: &str| ("team".to_owned(), value.to_owned());
        let role = CallerKind::Role { role: format!("arn:aws:iam::{OWNER}:role/r") };
        let region: Region = "us-east-1".parse().expect("a Region");
        let key = ResourceArn::new(ResourceType::Key, &region, &OWNER.parse().expect("an account"), "k");
        // The role itself has the tag team=a.
        for (policy, session_policies, session_tags, expected) in [
            (&all, None, vec![], true),
            (&all, Some(vec![]), vec![], false),
            (&all, Some(vec![identity(r#""Effect": "Allow", "Action": "kms:Encrypt""#)]), vec![], true),
            (&all, Some(vec![identity(r#""Effect": "Allow", "Action": "kms:Decrypt""#)]), vec![], false),
            (&of_team("a"), None, vec![], true),
            (&of_team("a"), None, vec![tag("b")], false),
            (&of_team("b"), None, vec![tag("b")], true),
        ] {
            let root = Caller::root(role.clone(), OWNER.parse().expect("an account"), &Partition::of(&region), "ASIA");
            let policies = session_policies.as_ref().map(|_| vec![crate::SessionPolicy::Managed("arn".to_owned())]);
            let tags = session_tags.clone();
            let issued_by = "AKIDEXAMPLE".to_owned();
            let session = Session { issued_by, policies, tags, ..Session::default() };
            let arn = format!("arn:aws:sts::{OWNER}:assumed-role/r/s");
            let caller = Caller { arn, session: Some(session), ..(*root).clone() };
            let resource = Resource::untagged(&key);
            let question = Question {
                caller: &caller,
                action: "kms:Encrypt",
                resource,
                conditions: Conditions::NONE,
                endpoint_policy: None,
            };
            let rights = Rights {
                policies: vec![policy.clone()],
                tags: vec![tag("a")],
                session_policies: session_policies.clone().unwrap_or_default(),
                ..Rights::default()
            };
            let decision = Evaluator::default().decide(&question, &rights);
            assert_eq!(decision == Decision::Allowed, expected, "{session_policies:?} {session_tags:?}");
        }
    }
}
