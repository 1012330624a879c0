//! UpdateProfile: changes the fields of a profile that the request sets, and keeps the others.
//!
//! <https://docs.aws.amazon.com/rolesanywhere/latest/APIReference/API_UpdateProfile.html>

use crate::service::Target;
use crate::tables::{Kind, ResourceRecord};
use crate::{RolesAnywhere, TrustError, profile};
use operation::{Call, Conditions};
use proto::rolesanywhere::v1::{UpdateProfileRequest, UpdateProfileResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    service: Arc<RolesAnywhere>,
    call: Call,
    request: UpdateProfileRequest,
) -> Result<UpdateProfileResponse, TrustError> {
    profile::check_propagation(request.tip_configuration.as_ref())?;
    let target = Target::new(&call, Kind::Profile, request.profile_id())?;

    let edit = |view: &dyn View, record: &mut ResourceRecord| {
        let profile = record.profile.get_or_insert_default();

        // Protobuf cannot tell an empty list from an omitted one. An `empty_*` flag marks a list that was sent empty.
        if !request.role_arns.is_empty() || request.empty_role_arns {
            profile.role_arns.clone_from(&request.role_arns);
        }
        if !request.managed_policy_arns.is_empty() || request.empty_managed_policy_arns {
            profile.managed_policy_arns.clone_from(&request.managed_policy_arns);
        }
        if let Some(text) = &request.session_policy {
            profile.session_policy.clone_from(text);
        }
        profile.duration_seconds = request.duration_seconds.unwrap_or(profile.duration_seconds);
        profile.accept_role_session_name = request.accept_role_session_name.unwrap_or(profile.accept_role_session_name);

        service.check_profile(view, &call, profile, &request.role_arns)?;
        record.rename(request.name.as_ref(), request.alias_name())
    };

    let record = service.update(&call, "rolesanywhere:UpdateProfile", &target, Conditions::NONE, edit).await?;
    Ok(UpdateProfileResponse { profile: Some(profile::to_response(&call, record)) })
}
