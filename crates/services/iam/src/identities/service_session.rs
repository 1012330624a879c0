//! Sessions of roles that a service starts, with or without credentials.

use super::Identities;
use crate::tables::{self, SessionClaims, SessionKind, Tag};
use crate::{IamError, revocation};
use access::organization::Parties;
use access::policy::{self, Decision, Policies, PolicyKind, Principal, PrincipalKind, Request};
use access::{
    Caller, CallerKind, Conditions, Directory as _, IssueError, IssuedSession, Origin, ServiceSession, Session,
    SessionPolicy, one,
};
use state_machine::{Arn, Timestamp, View};

/// Every role allows sessions of this duration, in seconds.
const SECONDS_ALWAYS_ALLOWED: u32 = 3_600;

impl Identities {
    /// True if the trust policy of a role allows a service with these principal tags all of `actions`.
    pub(super) fn allows_service(
        &self,
        view: &dyn View,
        role: &Arn,
        service: &str,
        tags: &[(String, String)],
        actions: &[&str],
        conditions: Conditions<'_>,
    ) -> bool {
        let name = role.resource().rsplit('/').next().unwrap_or_default();
        let record = role.account().parse().ok().and_then(|account| tables::role(view, &account, name));
        let policy = record.and_then(|role| self.parsed_policies.get(PolicyKind::Trust, &role.trust_policy));

        let principal = Principal { account: "", kind: PrincipalKind::Service, arn: service, user_id: service, tags };
        let parties = Parties { resource: Some(role.account()), ..Parties::default() };
        actions.iter().all(|action| {
            let request = Request {
                principal: &principal,
                action,
                resource: role.as_str(),
                resource_account: role.account(),
                keys: &|key: &str| parties.condition(view, key).or_else(|| conditions.get(key)),
            };
            let policies = Policies { resource: policy.as_deref(), ..Policies::default() };
            policy::decide(&request, &policies) == Decision::Allowed
        })
    }

    /// See [`access::Directory::start_session`].
    pub(super) fn service_session(&self, view: &dyn View, wanted: &ServiceSession<'_>) -> Option<Caller> {
        let ServiceSession { service, role, name, session, .. } = *wanted;
        let role_id = self.principal_id(view, role)?;

        let conditions = |key: &str| match key {
            "sts:RoleSessionName" => one(name),
            "sts:SourceIdentity" => one(session.source_identity.as_ref()?),
            _ => wanted.conditions.get(key),
        };
        let actions = ["sts:AssumeRole", "sts:TagSession", "sts:SetSourceIdentity"];
        if !self.allows_service(view, role, service, &session.tags, &actions, Conditions::of(&conditions)) {
            return None;
        }

        let mut policies: Vec<_> = wanted.policy_arns.iter().cloned().map(SessionPolicy::Managed).collect();
        if !wanted.policy.is_empty() {
            policies.push(SessionPolicy::Inline(wanted.policy.to_owned()));
        }
        // No session starts with a policy that does not exist.
        self.resolve_session_policies(view, &policies)?;

        let role_name = role.resource().rsplit('/').next()?;
        Some(Caller {
            account: role.account().parse().ok()?,
            kind: CallerKind::Role { role: role.to_string() },
            arn: format!("arn:{}:sts::{}:assumed-role/{role_name}/{name}", self.partition, role.account()),
            user_id: format!("{role_id}:{name}"),
            access_key_id: String::new(),
            session: Some(Session { policies: Some(policies).filter(|all| !all.is_empty()), ..session.clone() }),
            carried: None,
            inherited_origin: session.source_identity.as_deref().map(Origin::person),
        })
    }

    /// See [`access::Directory::issue_session`].
    pub(super) fn issue_service_session(
        &self,
        view: &dyn View,
        wanted: &ServiceSession<'_>,
    ) -> Result<IssuedSession, IssueError> {
        let Caller { account, arn, user_id, inherited_origin, .. } =
            self.service_session(view, wanted).ok_or(IssueError::NotAllowed)?;
        let session = wanted.session;
        let role_name = wanted.role.resource().rsplit('/').next().unwrap_or_default();
        let role = tables::role(view, &account, role_name).ok_or(IssueError::NotAllowed)?;

        let expiry_seconds_max =
            session.issued_at.as_secs() + u64::from(role.session_seconds_max.max(SECONDS_ALWAYS_ALLOWED));
        // Whole seconds, because the response has no fractions.
        let expires_at = Timestamp::from_millis(session.expires_at.as_secs().min(expiry_seconds_max) * 1_000);

        let claims = SessionClaims {
            kind: SessionKind::Role.into(),
            account: account.to_string(),
            arn: arn.clone(),
            user_id: user_id.clone(),
            entity: wanted.role.to_string(),
            issued_by: session.issued_by.clone(),
            issued_at: session.issued_at.as_millis(),
            expires_at: expires_at.as_millis(),
            is_limited: !wanted.policy.is_empty() || !wanted.policy_arns.is_empty(),
            policies: if wanted.policy.is_empty() { Vec::new() } else { vec![wanted.policy.to_owned()] },
            policy_arns: wanted.policy_arns.to_vec(),
            tags: session.tags.iter().cloned().map(|(key, value)| Tag { key, value }).collect(),
            source_identity: session.source_identity.clone().unwrap_or_default(),
            origin: inherited_origin,
            seen: revocation::last(view, &account),
            ..SessionClaims::default()
        };

        let issued = claims.seal(view, &self.vault, None).map_err(|cause| match cause {
            IamError::PackedPolicyTooLarge { percent } | IamError::SessionTagsTooLarge { percent } => {
                IssueError::TooLarge { percent }
            }
            other => IssueError::Unavailable { cause: format!("{other:?}") },
        })?;
        Ok(IssuedSession {
            arn,
            user_id,
            access_key_id: issued.credentials.access_key_id.unwrap_or_default(),
            secret_access_key: issued.credentials.secret_access_key.unwrap_or_default(),
            session_token: issued.credentials.session_token.unwrap_or_default(),
            expires_at,
            packed_percent: issued.packed_policy_size.unwrap_or_default(),
        })
    }
}
