//! Sessions of roles that a service starts, without credentials.

use super::Identities;
use crate::tables;
use access::policy::{self, Decision, Policies, PolicyKind, Principal, PrincipalKind, Request};
use access::{Caller, CallerKind, Conditions, Directory as _, ServiceSession, Session, one};
use replica::{Arn, View};

impl Identities {
    /// True if the trust policy of a role allows a service with these principal tags all of `actions`.
    pub(super) fn allows_service(
        &self,
        view: &dyn View,
        role: &Arn,
        (service, tags): (&str, &[(String, String)]),
        actions: &[&str],
        conditions: &Conditions<'_>,
    ) -> bool {
        let name = role.resource().rsplit('/').next().unwrap_or_default();
        let found = role.account().parse().ok().and_then(|account| tables::role(view, &account, name));
        let policy = found.and_then(|role| self.parsed_policies.get(PolicyKind::Trust, &role.trust_policy));
        let principal = Principal { account: "", kind: PrincipalKind::Service, arn: service, user_id: service, tags };
        actions.iter().all(|action| {
            let request = Request {
                principal: &principal,
                action,
                resource: role.as_str(),
                resource_account: role.account(),
                keys: &|key: &str| conditions(key),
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
            _ => (wanted.conditions)(key),
        };
        let actions = ["sts:AssumeRole", "sts:TagSession", "sts:SetSourceIdentity"];
        if !self.allows_service(view, role, (service, &session.tags), &actions, &conditions) {
            return None;
        }
        let mut policies = Vec::new();
        for arn in wanted.policy_arns {
            policies.push(self.read_policy(&tables::managed_policy(view, arn)?));
        }
        policies.extend(Some(wanted.policy).filter(|text| !text.is_empty()).map(|text| self.read_policy(text)));
        let role_name = role.resource().rsplit('/').next()?;
        Some(Caller {
            account: role.account().parse().ok()?,
            kind: CallerKind::Role { role: role.to_string() },
            arn: format!("arn:{}:sts::{}:assumed-role/{role_name}/{name}", self.partition, role.account()),
            user_id: format!("{role_id}:{name}"),
            access_key_id: String::new(),
            session: Some(Session { policies: Some(policies).filter(|all| !all.is_empty()), ..session.clone() }),
            carried: None,
        })
    }
}
