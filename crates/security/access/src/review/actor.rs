//! The callers that a review tries. Each stands for all callers that differ from it only in open condition keys.

use super::Check;
use crate::policy::{Policy, PolicyKind, Principal, PrincipalKind, Unknown};
use crate::{CallerKind, ResourceArn, Rights};
use state_machine::Arn;
use std::sync::{Arc, LazyLock};

/// Stands for every account, or every session name, that no policy names.
pub(super) const ANY: &str = "*";

/// Stands for the policies that a review cannot see: those of sessions and of other accounts.
pub(super) static ALLOW_ALL: LazyLock<Arc<Rights>> = LazyLock::new(|| {
    let text = r#"{"Statement": {"Effect": "Allow", "Action": "*", "Resource": "*"}}"#;
    let policy = Policy::parse(PolicyKind::Identity, text).expect("the constant is a policy");
    Arc::new(Rights { policies: vec![Arc::new(policy)], ..Rights::default() })
});

/// A user or role of the reviewed account.
pub struct Identity {
    /// Its ARN.
    pub arn: ResourceArn,
    /// Its policies and tags.
    pub rights: Arc<Rights>,
    /// For a role, the authorization of `sts:AssumeRole`.
    pub trust: Option<Check>,
}

#[derive(Clone)]
pub(super) struct Actor {
    pub(super) account: String,
    pub(super) kind: CallerKind,
    pub(super) arn: String,
    pub(super) user_id: String,
    pub(super) rights: Arc<Rights>,
    /// True if session tags can replace its tags.
    has_open_tags: bool,
    /// True for other accounts, services and providers.
    pub(super) is_outsider: bool,
    /// What its identity has to do to be this caller.
    pub(super) condition: Option<String>,
}

impl Identity {
    /// The text of a role's trust policy.
    pub fn trust_policy(&self) -> Option<&str> {
        Some(self.trust.as_ref()?.policy.as_ref()?.text())
    }

    /// The user, or the role's session with this name.
    pub(super) fn actor(&self, session: &str) -> Actor {
        let user = Actor {
            kind: CallerKind::User,
            arn: self.arn.to_string(),
            user_id: self.rights.id.clone(),
            rights: self.rights.clone(),
            ..Actor::root(self.arn.partition(), self.arn.account())
        };
        let Some(trust) = &self.trust else { return user };

        let name = self.arn.resource().rsplit('/').next().unwrap_or_default();
        Actor {
            kind: CallerKind::Role { role: self.arn.to_string() },
            arn: format!("arn:{}:sts::{}:assumed-role/{name}/{session}", self.arn.partition(), self.arn.account()),
            user_id: format!("{}:{session}", self.rights.id),
            has_open_tags: trust.policy.iter().any(|policy| !policy.allowed_prefixes("sts:TagSession").is_empty()),
            condition: (session != ANY).then(|| format!("in a session named {session}")),
            ..user
        }
    }
}

impl Actor {
    pub(super) fn root(partition: &str, account: &str) -> Self {
        Self {
            account: account.to_owned(),
            kind: CallerKind::Root,
            arn: format!("arn:{partition}:iam::{account}:root"),
            user_id: account.to_owned(),
            rights: Rights::of_root(),
            has_open_tags: false,
            is_outsider: false,
            condition: None,
        }
    }

    /// The principals of another account that no policy names. None of them has more rights than its root.
    pub(super) fn other_account(partition: &str, account: &str) -> Self {
        let condition = Some("the other account decides which of its identities may".to_owned());
        Self {
            rights: ALLOW_ALL.clone(),
            has_open_tags: true,
            is_outsider: true,
            condition,
            ..Self::root(partition, account)
        }
    }

    /// A user, role or session of another account.
    pub(super) fn foreign(arn: &Arn, id: String) -> Self {
        let is_role = arn.resource().starts_with("role/") || arn.resource().starts_with("assumed-role/");
        let kind = if is_role { CallerKind::Role { role: arn.to_string() } } else { CallerKind::User };
        Self { kind, arn: arn.to_string(), user_id: id, ..Self::other_account(arn.partition(), arn.account()) }
    }

    /// A service, or the users of an identity provider.
    pub(super) fn external(&self, kind: CallerKind, name: &str) -> Self {
        Self {
            kind,
            arn: name.to_owned(),
            user_id: name.to_owned(),
            has_open_tags: true,
            is_outsider: true,
            ..self.clone()
        }
    }

    /// True if it may be able to call GetFederationToken.
    pub(super) fn may_federate(&self) -> bool {
        let allows = |policy: &Arc<Policy>| !policy.allowed_prefixes("sts:GetFederationToken").is_empty();
        self.kind == CallerKind::Root || (self.kind == CallerKind::User && self.rights.policies.iter().any(allows))
    }

    /// Its session of GetFederationToken with this ARN.
    pub(super) fn federated(&self, arn: &str) -> Self {
        Self {
            kind: CallerKind::FederatedUser { user: self.arn.clone() },
            arn: arn.to_owned(),
            user_id: format!("{}:{}", self.account, arn.rsplit('/').next().unwrap_or_default()),
            has_open_tags: true,
            condition: Some(format!("as {arn}, by sts:GetFederationToken")),
            ..self.clone()
        }
    }

    /// False for services and providers.
    pub(super) fn has_account(&self) -> bool {
        !matches!(self.kind, CallerKind::Service | CallerKind::WebIdentity)
    }

    /// True if a condition key about the principal differs between the callers that it stands for.
    pub(super) fn is_open(&self, key: &str) -> bool {
        let is_federated = matches!(self.kind, CallerKind::FederatedUser { .. });
        match key {
            "aws:PrincipalAccount" | "kms:CallerAccount" => self.account == ANY,
            "aws:PrincipalOrgID" | "aws:PrincipalOrgPaths" => self.account == ANY,
            "aws:PrincipalType" | "aws:username" => self.is_outsider,
            "aws:PrincipalArn" => self.is_outsider || (is_federated && self.arn.ends_with(ANY)),
            "aws:userid" => self.is_outsider || self.user_id.ends_with(ANY),
            _ => self.has_open_tags && key.starts_with("aws:PrincipalTag/"),
        }
    }

    /// The values that an open key can have, in a review of `owner`'s resource. `None` if it can have any.
    pub(super) fn open_values<'a>(&'a self, key: &str, owner: &'a str) -> Option<Unknown<'a>> {
        match key {
            "aws:PrincipalAccount" | "kms:CallerAccount" | "aws:PrincipalArn" if self.account != owner => {
                Some(Unknown::OutsideAccount(owner))
            }
            _ if self.is_outsider => None,
            "aws:PrincipalArn" => self.arn.strip_suffix(ANY).map(Unknown::After),
            "aws:userid" => self.user_id.strip_suffix(ANY).map(Unknown::After),
            _ => None,
        }
    }

    /// The grantees that match it.
    pub(super) fn grantees(&self) -> [&str; 5] {
        let role_id = self.user_id.split(':').next().unwrap_or_default();
        [&self.user_id, &self.arn, role_id, &self.rights.id, &self.account]
    }

    pub(super) fn principal(&self) -> Principal<'_> {
        let kind = match &self.kind {
            CallerKind::Root | CallerKind::DevRoot => PrincipalKind::Root,
            CallerKind::User => PrincipalKind::User,
            CallerKind::Role { role } => PrincipalKind::RoleSession { role },
            CallerKind::FederatedUser { user } => PrincipalKind::FederatedUser { user, user_id: &self.rights.id },
            CallerKind::Service => PrincipalKind::Service,
            CallerKind::WebIdentity | CallerKind::Anonymous => PrincipalKind::IdentityProvider,
        };
        Principal { account: &self.account, kind, arn: &self.arn, user_id: &self.user_id, tags: &self.rights.tags }
    }
}
