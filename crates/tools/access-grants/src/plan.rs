//! Calls PlanAccess. The node evaluates all policies with the engine of `who`, and this crate evaluates none.

use crate::account::Account;
use crate::policy::Policy;
use crate::scope::{Permission, Scope};
use serde::{Deserialize, Serialize};
use serde_json::json;
use transfer::CallError;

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

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Response {
    scopes: Vec<ScopePlan>,
    #[serde(default)]
    not_checked: Vec<String>,
}

/// The message of that name in `proto/api/access_review`.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ScopePlan {
    pub scope: String,
    pub value_count: u64,
    pub unknown: Vec<String>,
    pub obstacles: Vec<Access>,
    pub possible: Vec<Access>,
    pub bypassed_denies: Vec<Access>,
}

/// A call on a value, or on a pattern of future values.
#[derive(Serialize, Deserialize)]
#[serde(rename_all(deserialize = "PascalCase"))]
pub struct Access {
    /// Such as `ssm:GetParameter`.
    pub action: String,
    /// An ARN.
    pub resource: String,
    /// The policies that allow it, for people.
    pub policies: Vec<String>,
    /// The condition keys that decide it.
    pub depends_on: Vec<String>,
}

/// Why there is no plan.
pub(crate) enum NoPlan {
    /// A retry would not help: the node is too old, or the caller lacks a permission.
    Impossible(String),
    Failed(String),
}

impl Change<'_> {
    pub async fn plan(&self, scope: &Scope, permission: Permission) -> Result<Planned, NoPlan> {
        let attached: Vec<String> = self.attached.iter().map(|policy| policy.document.to_string()).collect();
        let detached: Vec<&str> = self.detached.iter().map(|policy| policy.arn.as_str()).collect();
        // A grant allows every read in its scope, and nothing needs that list.
        let omits_possible = self.attached.is_some() && permission == Permission::Read;
        let request = json!({
            "Principal": self.principal,
            "Scopes": [scope.name()],
            "Access": permission.name(),
            "AttachedPolicies": attached,
            "DetachedPolicyArns": detached,
            "OmitPossible": omits_possible,
        });

        let response = self.account.call("lockstep", "PlanAccess", &request).await?;
        let mut response: Response = serde_json::from_value(response)
            .map_err(|cause| NoPlan::Failed(format!("failed to parse the plan: {cause}")))?;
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
