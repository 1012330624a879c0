//! A policy document.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_grammar.html>

use super::json::Json;
use super::keys;
use super::malformed::Malformed;
use super::operator::Set;
use super::resource;
use super::rewrite::PolicyText;
use super::statement::Statement;
use crate::limits::{POLICY_BYTES_MAX, POLICY_PIECE_BYTES};
use serde_json::value::RawValue;
use std::collections::{BTreeMap, HashSet};
use std::ops::Range;

/// The kind of policy. Determines which elements it must and must not have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PolicyKind {
    /// A user, group or role; also a managed policy, a permissions boundary, a session policy, a service control
    /// policy.
    Identity,
    /// A key policy. It must allow every use of the key.
    Key,
    /// A role's trust policy. Only principals that it allows may assume the role.
    Trust,
    /// The policy of another resource, such as a secret. Adds to the permissions of identity-based policies.
    Resource,
}

/// A parsed policy, with its original text.
#[derive(Debug, Clone, PartialEq)]
pub struct Policy {
    text: String,
    kind: PolicyKind,
    is_latest: bool,
    depends_on_resource: bool,
    pub(super) statements: Vec<Statement>,
}

impl Policy {
    /// Parses a document. Rejects everything outside of AWS's grammar, so that a typo cannot disable a condition.
    ///
    /// # Errors
    /// [`Malformed`], with AWS's message.
    pub fn parse(kind: PolicyKind, text: &str) -> Result<Self, Malformed> {
        if text.len() > POLICY_BYTES_MAX {
            return Err(Malformed::TooLong(POLICY_BYTES_MAX));
        }
        let json = serde_json::from_str(text).map_err(|error| match kind {
            PolicyKind::Trust if !error.is_data() => Malformed::Json,
            _ => Malformed::Syntax(error.to_string()),
        })?;
        let Json::Object(members) = json else { return Err(Malformed::Syntax("not an object".to_owned())) };

        let mut version = None;
        let mut statements = None;
        for (name, json) in members {
            match (name.as_str(), json) {
                ("Version", Json::Text(text)) if text == "2008-10-17" || text == "2012-10-17" => version = Some(text),
                ("Id", Json::Text(_)) => {}
                ("Statement", Json::List(list)) => statements = Some(list),
                ("Statement", json) => statements = Some(vec![json]),
                (name, _) if kind == PolicyKind::Trust && !["Version", "Id"].contains(&name) => {
                    return Err(Malformed::UnknownField(name.to_owned()));
                }
                _ => {
                    return Err(Malformed::Syntax(format!(
                        "the policy's member {name:?} is unknown or has a wrong value"
                    )));
                }
            }
        }

        // Older versions have no variables: `${` is text.
        let is_latest = version.as_deref() == Some("2012-10-17");
        let statements = statements.filter(|statements| !statements.is_empty());
        let statements = statements.ok_or_else(|| Malformed::Syntax("the policy has no statement".to_owned()))?;
        let statements: Vec<_> =
            statements.into_iter().map(|json| Statement::parse(json, kind, is_latest)).collect::<Result<_, _>>()?;

        let mut sids = HashSet::new();
        if !statements.iter().filter_map(|statement| statement.sid.as_ref()).all(|sid| sids.insert(sid)) {
            return Err(Malformed::SidNotUnique);
        }

        Ok(Self {
            depends_on_resource: keys::mentions_resource_attributes(text),
            text: text.to_owned(),
            kind,
            is_latest,
            statements,
        })
    }

    /// The original text.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// An estimate of its memory in bytes. A policy of short strings and wildcards takes 50 times as much as its text.
    pub fn memory_bytes(&self) -> usize {
        let pieces = self.text.bytes().filter(|byte| b"\"?*$".contains(byte)).count();
        2 * self.text.len() + pieces * POLICY_PIECE_BYTES
    }

    /// The byte ranges of the statements in the text.
    pub fn positions(&self) -> Vec<Range<usize>> {
        statement_positions(&self.text).expect("a policy is JSON, and has a statement")
    }

    /// True if the decision can depend on attributes of a resource, such as tags and aliases. They change without a change of a policy.
    pub fn depends_on_resource(&self) -> bool {
        self.depends_on_resource
    }

    /// The users, roles and sessions that statements name, by ARN or unique id.
    pub fn users_and_roles(&self) -> impl Iterator<Item = &str> {
        self.statements.iter().flat_map(Statement::users_and_roles)
    }

    /// True if a statement allows actions of a service, such as `s3`. Denials, resources and conditions do not count.
    pub fn grants_service(&self, service: &str) -> bool {
        self.statements.iter().any(|statement| statement.grants_service(service))
    }

    /// The condition keys that conditions and policy variables refer to, in AWS's spelling. A key can occur several times.
    pub fn context_keys(&self) -> impl Iterator<Item = &str> {
        self.statements.iter().flat_map(Statement::context_keys)
    }

    /// The condition keys that are compared with `ForAllValues`, in AWS's spelling. Such a condition also holds without the key.
    pub fn keys_of_for_all_values(&self) -> impl Iterator<Item = &str> {
        let conditions = self.statements.iter().flat_map(|statement| &statement.conditions);
        conditions.filter(|condition| condition.operator.set == Some(Set::All)).map(|condition| condition.key.as_str())
    }

    /// Rejects a policy of an older version, or without one. Only inline policies and policies of resources may be that old.
    ///
    /// AWS: <https://github.com/wercker/step-s3sync/pull/25>, <https://github.com/mapbox/cloudfriend/issues/112>
    ///
    /// # Errors
    /// [`Malformed::Version`]
    pub fn check_version(&self) -> Result<(), Malformed> {
        if self.is_latest { Ok(()) } else { Err(Malformed::Version) }
    }

    /// Rejects a key policy with a statement that names no action or no resource, as KMS does when a policy is written. Such a
    /// statement has no effect, even if it is a Deny. Other kinds of policies do not parse with one.
    ///
    /// AWS: <https://github.com/ministryofjustice/analytical-platform/issues/7691>
    ///
    /// # Errors
    /// [`Malformed::NoActions`], [`Malformed::NoResources`]
    pub fn check_complete(&self) -> Result<(), Malformed> {
        self.statements.iter().try_for_each(Statement::check_complete)
    }

    /// A stored key policy without the statements that [`Self::check_complete`] rejects, for callers that have to write it again. It
    /// permits and denies the same. Returns `None` if `text` has no such statement, or is not a key policy.
    pub fn without_incomplete_statements(text: &str) -> Option<String> {
        let policy = Self::parse(PolicyKind::Key, text).ok().filter(|policy| policy.check_complete().is_err())?;
        let mut text = PolicyText::parse(text).expect("a policy is JSON");
        text.retain_statements(|index| policy.statements[index].check_complete().is_ok());
        Some(text.to_string())
    }

    /// Rejects ARNs of resources that cannot exist, as IAM does when a policy is written.
    ///
    /// # Errors
    /// [`Malformed::Partition`], [`Malformed::RegionOfIam`], [`Malformed::RegionOfBucket`]
    pub fn check_resources(&self) -> Result<(), Malformed> {
        let policy: Json = serde_json::from_str(&self.text).expect("a policy is JSON");
        for statement in policy.items("Statement") {
            for item in statement.items("Resource").iter().chain(statement.items("NotResource")) {
                let Json::Text(text) = item else { continue };
                resource::check(text)?;
            }
        }
        Ok(())
    }

    /// Rejects a role's trust policy with actions of other services than STS, or with principals that cannot exist, such as the
    /// service `ec2` without its domain. Everybody is `{"AWS": "*"}`, not `*`. Shared identity providers need a condition on the
    /// customer.
    ///
    /// # Errors
    /// [`Malformed::TrustedAction`], [`Malformed::TrustedStar`], [`Malformed::Principal`], [`Malformed::SharedProvider`]
    pub fn check_trust(&self) -> Result<(), Malformed> {
        const DOMAINS: [&str; 3] = [".amazonaws.com", ".amazonaws.com.cn", ".amazon.com"];
        if self.statements.iter().any(Statement::names_actions_outside_sts) {
            return Err(Malformed::TrustedAction);
        }

        let policy: Json = serde_json::from_str(&self.text).expect("a policy is JSON");
        for statement in policy.items("Statement") {
            // The only principal that parses as a bare string is `*`.
            let mut principals = statement.items("Principal").iter().chain(statement.items("NotPrincipal"));
            if principals.any(|principal| matches!(principal, Json::Text(_))) {
                return Err(Malformed::TrustedStar);
            }
        }

        let mut services = self.statements.iter().flat_map(Statement::services);
        if let Some(name) = services.find(|name| !DOMAINS.iter().any(|domain| name.ends_with(domain))) {
            return Err(Malformed::Principal("SERVICE".to_owned(), name.to_owned()));
        }
        self.check_shared_providers()
    }

    /// True if every action on the resource needs an Allow in this policy.
    pub(super) fn must_allow(&self) -> bool {
        matches!(self.kind, PolicyKind::Key | PolicyKind::Trust)
    }
}

/// See [`Policy::positions`]. `None` unless the text is a JSON object with the member `Statement`.
pub(super) fn statement_positions(document: &str) -> Option<Vec<Range<usize>>> {
    let members: BTreeMap<String, &RawValue> = serde_json::from_str(document).ok()?;
    let text = members.get("Statement")?.get();
    let statements: Vec<&str> = match serde_json::from_str::<Vec<&RawValue>>(text) {
        Ok(list) => list.into_iter().map(RawValue::get).collect(),
        Err(_) => vec![text],
    };

    // Each `RawValue` is a slice of `document`, so the difference of the addresses is its offset.
    let position = |statement: &str| {
        let start = statement.as_ptr().addr() - document.as_ptr().addr();
        start..start + statement.len()
    };
    Some(statements.into_iter().map(position).collect())
}
