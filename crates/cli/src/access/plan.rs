//! Calls PlanAccess. The node evaluates all policies with the engine of `who`, and the command line evaluates none.

use super::account::Account;
use super::policy::Policy;
use super::scope::{Permission, Scope};
use proto::access_review::v1::{PlanAccessRequest, ScopePlan};
use tonic::{Code, Status};

/// A change of the policies of a user or role, which need not be made.
pub(super) struct Change<'a> {
    pub account: &'a Account,
    pub principal: &'a str,
    pub attached: Option<&'a Policy>,
    pub detached: &'a [Policy],
}

/// What the user or role can do in a scope after a change.
pub(super) struct Planned {
    pub scope: ScopePlan,
    /// What no plan covers, for people.
    pub not_checked: Vec<String>,
}

/// Why there is no plan.
pub(super) enum NoPlan {
    /// A retry would not help: the node is too old, or the caller lacks a permission.
    Impossible(String),
    Failed(String),
}

impl Change<'_> {
    pub async fn plan(&self, scope: &Scope, permission: Permission) -> Result<Planned, NoPlan> {
        let mut request = PlanAccessRequest::default();
        request.principal = Some(self.principal.to_owned());
        request.scopes = vec![scope.name().to_owned()];
        request.access = Some(permission.name().to_owned());
        request.attached_policies = self.attached.iter().map(|policy| policy.document.to_string()).collect();
        request.detached_policy_arns = self.detached.iter().map(|policy| policy.arn.clone()).collect();
        // A grant allows every read in its scope, and nothing needs that list.
        request.omit_possible = Some(self.attached.is_some() && permission == Permission::Read);

        let mut response = self.account.client.access_review().plan_access(request).await?.into_inner();
        let scope = response.scopes.pop().ok_or_else(|| NoPlan::Failed("the response has no plan".to_owned()))?;
        Ok(Planned { scope, not_checked: response.not_checked })
    }
}

/// Why a plan omits stored values, if it does.
pub(super) fn gap(plan: &ScopePlan) -> Option<String> {
    (!plan.unknown.is_empty()).then(|| format!("you are not authorized to perform {}", plan.unknown.join(" and ")))
}

impl From<Status> for NoPlan {
    fn from(status: Status) -> Self {
        match status.code() {
            Code::Unimplemented => Self::Impossible("this server cannot plan access. Upgrade the cluster".to_owned()),
            Code::PermissionDenied => Self::Impossible(status.message().to_owned()),
            _ => Self::Failed(status.message().to_owned()),
        }
    }
}
