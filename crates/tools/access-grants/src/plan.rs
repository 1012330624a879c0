//! Calls PlanAccess. The node evaluates all policies with the engine of `who`, and this crate evaluates none.

use crate::account::Account;
use crate::policy::Policy;
use crate::scope::{Permission, Scope};
use api::CallError;
use proto::access_review::v1::{PlanAccessRequest, ScopePlan};

/// A change of the policies of a user or role, which need not be made.
pub(crate) struct Change<'a> {
    pub account: &'a Account,
    pub principal: &'a str,
    pub attached: Option<&'a Policy>,
    pub detached: &'a [Policy],
}

/// What the user or role can do in a scope after a change.
pub(crate) struct Planned {
    pub scope: ScopePlan,
    /// What no plan covers, for people.
    pub not_checked: Vec<String>,
}

/// Why there is no plan.
pub(crate) enum NoPlan {
    /// A retry would not help: the node is too old, or the caller lacks a permission.
    Impossible(String),
    Failed(String),
}

impl Change<'_> {
    pub async fn plan(&self, scope: &Scope, permission: Permission) -> Result<Planned, NoPlan> {
        // A grant allows every read in its scope, and nothing needs that list.
        let omits_possible = self.attached.is_some() && permission == Permission::Read;
        let request = PlanAccessRequest::default()
            .with_principal(self.principal)
            .with_scopes([scope.name().to_owned()])
            .with_access(permission.name())
            .with_attached_policies(self.attached.map(|policy| policy.document.to_string()))
            .with_detached_policy_arns(self.detached.iter().map(|policy| policy.arn.clone()))
            .with_omit_possible(omits_possible);

        let mut response = self.account.call(&request).await?;
        let scope = response.scopes.pop().ok_or_else(|| NoPlan::Failed("the response has no plan".to_owned()))?;
        Ok(Planned { scope, not_checked: response.not_checked })
    }
}

/// Why a plan omits stored values, if it does.
pub(crate) fn gap(plan: &ScopePlan) -> Option<String> {
    (!plan.unknown.is_empty()).then(|| format!("you are not authorized to perform {}", plan.unknown.join(" and ")))
}

impl From<CallError> for NoPlan {
    fn from(error: CallError) -> Self {
        if error.is("UnknownOperation") {
            return Self::Impossible("this server cannot plan access. Upgrade the cluster".to_owned());
        }
        let is_denied = error.is("AccessDenied");
        let (CallError::Refused { message, .. } | CallError::NoAnswer(message)) = error;
        if is_denied { Self::Impossible(message) } else { Self::Failed(message) }
    }
}
