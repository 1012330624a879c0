//! GetPolicy: a managed policy without its document, which GetPolicyVersion returns.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_GetPolicy.html>

use crate::{Iam, IamError, tables, tags};
use operation::{Call, Conditions};
use proto::iam::v1::{GetPolicyRequest, GetPolicyResponse, Policy};
use std::sync::Arc;

pub(crate) async fn run(iam: Arc<Iam>, call: Call, request: GetPolicyRequest) -> Result<GetPolicyResponse, IamError> {
    let view = iam.host.read().await?;
    let arn = request.policy_arn.unwrap_or_default();
    let (_, policy) = iam.managed_policy(&*view, &call, "iam:GetPolicy", &arn, Conditions::NONE)?;
    let uses = tables::policy_uses(&*view, &call.caller.account, &arn);
    let policy = Policy {
        description: Some(policy.description.clone()).filter(|text| !text.is_empty()),
        tags: tags::shown(&policy.tags),
        empty_tags: policy.tags.is_empty(),
        ..iam.listed_policy(&policy, &uses)
    };
    Ok(GetPolicyResponse { policy: Some(policy) })
}
