//! Principals in key policies and grants, as records store them. [`operation::Host::principal`] finds them.
//!
//! `docs/decisions/0047-principals-go-by-their-unique-ids.md` has the reasons.

use crate::Kms;
use crate::tables::Principal;
use access::{Caller, CallerKind};
use operation::Call;
use state_machine::View;

impl From<operation::Principal> for Principal {
    fn from(principal: operation::Principal) -> Self {
        Self { arn: principal.arn.to_string(), id: principal.id }
    }
}

impl Principal {
    /// A service principal, such as `secretsmanager.amazonaws.com`.
    pub(crate) fn service(name: &str) -> Self {
        Self { arn: String::new(), id: name.to_owned() }
    }

    /// True for a service principal.
    pub(crate) fn is_service(&self) -> bool {
        self.arn.is_empty()
    }
}

impl Kms {
    /// See [`operation::Host::principal`].
    pub(crate) fn principal(&self, view: &dyn View, call: &Call, name: &str) -> Option<Principal> {
        self.host.principal(view, call, name).map(Principal::from)
    }

    /// A principal as AWS shows it: the ARN, or the unique id if the user or role was deleted.
    pub(crate) fn principal_name(&self, view: &dyn View, call: &Call, principal: &Principal) -> String {
        let current = self.principal(view, call, &principal.arn);
        if current.is_some_and(|current| current.id == principal.id) {
            principal.arn.clone()
        } else {
            principal.id.clone()
        }
    }

    /// The [`Principal::id`]s that match the caller, most specific first.
    pub(crate) fn identities(&self, view: &dyn View, caller: &Caller) -> Vec<String> {
        let mut ids = match &caller.kind {
            CallerKind::Root | CallerKind::DevRoot => vec![],
            CallerKind::User | CallerKind::Service => vec![caller.user_id.clone()],
            CallerKind::Role { .. } => {
                // The id of a session is `<role id>:<session name>`.
                let role = caller.user_id.split(':').next().unwrap_or_default();
                vec![caller.user_id.clone(), role.to_owned()]
            }
            CallerKind::FederatedUser { user } => {
                let user = user.parse().ok().and_then(|user| self.host.authority.principal_id(view, &user));
                [caller.arn.clone()].into_iter().chain(user).collect()
            }
            // They belong to no account and have no permissions on keys.
            CallerKind::WebIdentity | CallerKind::Anonymous => return vec![],
        };
        ids.push(caller.account.to_string());
        ids
    }
}
