//! GetPolicy: returns the resource policy of an authority as it was given, or else the policy of its shares. Deleted users and
//! roles appear with their unique ids.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_GetPolicy.html>

use crate::authority_arn::AuthorityArn;
use crate::{AcmPca, PcaError};
use operation::{Call, Conditions};
use proto::acmpca::v1::{GetPolicyRequest, GetPolicyResponse};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: GetPolicyRequest,
) -> Result<GetPolicyResponse, PcaError> {
    let name = AuthorityArn::parse(request.resource_arn.as_deref(), &call)?;
    let view = pca.host.read().await?;
    let (authority, _) = pca.find(&*view, &call, "acm-pca:GetPolicy", &name, Conditions::NONE)?;

    let record = &authority.record;
    let policy = match record.policy.as_str() {
        // It has no policy of its own, but AWS RAM may share it.
        "" => pca.shown_share_policy(&*view, &call, &name),
        policy => Some(pca.host.shown_policy(&*view, &call, policy, &record.policy_as_given)),
    };

    let missing = || PcaError::NotFound("policy for specified resource.".to_owned());
    Ok(GetPolicyResponse { policy: Some(policy.ok_or_else(missing)?) })
}
