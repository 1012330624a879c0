//! GetPolicyVersion: a version of a managed policy with its document.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_GetPolicyVersion.html>

use crate::managed_policy::{listed_version, version_number};
use crate::{Iam, IamError, policy_document};
use operation::{Call, Conditions};
use proto::iam::v1::{GetPolicyVersionRequest, GetPolicyVersionResponse, PolicyVersion};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: GetPolicyVersionRequest,
) -> Result<GetPolicyVersionResponse, IamError> {
    let view = iam.host.read().await?;
    let arn = request.policy_arn.unwrap_or_default();
    let (_, policy) = iam.managed_policy(&*view, &call, "iam:GetPolicyVersion", &arn, Conditions::NONE)?;
    let version = policy.version(&arn, version_number(request.version_id))?;
    let document = Some(policy_document::escaped(&version.document));
    let version = PolicyVersion { document, ..listed_version(&policy, version) };
    Ok(GetPolicyVersionResponse { policy_version: Some(version) })
}
