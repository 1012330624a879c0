//! GetInstanceProfile: an instance profile and its role.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_GetInstanceProfile.html>

use crate::{Iam, IamError};
use operation::{Call, Conditions};
use proto::iam::v1::{GetInstanceProfileRequest, GetInstanceProfileResponse};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: GetInstanceProfileRequest,
) -> Result<GetInstanceProfileResponse, IamError> {
    let view = iam.host.read().await?;
    let name = request.instance_profile_name.unwrap_or_default();
    let (_, profile) = iam.authorize_profile(&*view, &call, "iam:GetInstanceProfile", &name, Conditions::NONE)?;
    let profile = iam.public_profile(&*view, &call, profile?);
    Ok(GetInstanceProfileResponse { instance_profile: Some(profile) })
}
