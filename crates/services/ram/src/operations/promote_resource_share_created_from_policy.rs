//! PromoteResourceShareCreatedFromPolicy: converts the resource policy of a parameter into a standard share.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_PromoteResourceShareCreatedFromPolicy.html>. The share
//! replaces the policy, so access ends when the share is deleted. Its principals already had access and need no
//! invitation.

use crate::created_from_policy::{PolicyGrant, share_id};
use crate::tables::state::CreateShareCommand;
use crate::tables::{PrincipalRecord, ShareRecord};
use crate::{Ram, RamError};
use operation::{Call, Conditions};
use proto::ram::v1::{PromoteResourceShareCreatedFromPolicyRequest, PromoteResourceShareCreatedFromPolicyResponse};
use state_machine::View;
use std::sync::Arc;

const ACTION: &str = "ram:PromoteResourceShareCreatedFromPolicy";

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: PromoteResourceShareCreatedFromPolicyRequest,
) -> Result<PromoteResourceShareCreatedFromPolicyResponse, RamError> {
    let arn = request.resource_share_arn.unwrap_or_default();
    let decide = |view: &dyn View| {
        let (share, permit) = ram.permitted_share(view, &call, ACTION, &arn, Conditions::NONE)?;

        // Such a share is not stored, but derived from a resource policy. Find that policy.
        let Some(parameter) = share.policy else {
            return Err(RamError::State("The resource share is a standard one already.".to_owned()));
        };
        let resource = parameter.arn(&call.region).to_string();
        let policies = ram.ssm.parameter_policies(view, &call);
        let policy = policies.into_iter().find(|policy| share_id(&policy.id) == share.record.share_id);
        let policy = policy.expect("the share stands for a policy of the same view");

        // The share must give exactly the policy's access, so a managed permission has to match the policy.
        let PolicyGrant { principals, permission } = PolicyGrant::read(&policy.document);
        // A share cannot contain deleted principals or principals of the owner's account. The derived share omits
        // deleted ones, so it then has fewer principals than the policy.
        let is_foreign = |principal: &PrincipalRecord| principal.account() != call.caller.account.as_str();
        let are_principals_valid =
            principals.len() == share.record.principals.len() && share.record.principals.iter().all(is_foreign);
        let permission = match permission {
            Some(permission) if are_principals_valid => permission,
            _ => return Err(RamError::UnmatchedPolicy { resource }),
        };

        let permissions = vec![permission.to_owned()];
        let (permit, resources) = ram.permit_resources(view, &call, permit, &[resource], &permissions)?;
        let share = Some(ShareRecord { permissions, ..share.record });
        let account = call.caller.account.to_string();
        Ok((permit, CreateShareCommand { account, share, resources, policy_id: policy.id }))
    };
    ram.change(&call, decide).await?;
    Ok(PromoteResourceShareCreatedFromPolicyResponse { return_value: Some(true) })
}
