//! DeleteAttributeMapping: removes all or some of a profile's mapping rules for one certificate field.
//!
//! <https://docs.aws.amazon.com/rolesanywhere/latest/APIReference/API_DeleteAttributeMapping.html>

use crate::service::Target;
use crate::tables::{Kind, ResourceRecord};
use crate::{RolesAnywhere, TrustError, profile};
use operation::{Call, Conditions};
use proto::rolesanywhere::v1::{DeleteAttributeMappingRequest, DeleteAttributeMappingResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    service: Arc<RolesAnywhere>,
    call: Call,
    request: DeleteAttributeMappingRequest,
) -> Result<DeleteAttributeMappingResponse, TrustError> {
    let target = Target::new(&call, Kind::Profile, request.profile_id())?;
    let specifiers: Vec<_> = request.specifiers.iter().map(String::as_str).collect();

    let edit = |view: &dyn View, record: &mut ResourceRecord| {
        let profile = record.profile.get_or_insert_default();
        profile.delete_mapping(request.certificate_field(), &specifiers)?;
        // Every change needs iam:PassRole on the profile's roles. `&[]` says that the request itself names no roles.
        service.check_profile(view, &call, profile, &[])
    };

    let record = service.update(&call, "rolesanywhere:DeleteAttributeMapping", &target, Conditions::NONE, edit).await?;
    Ok(DeleteAttributeMappingResponse { profile: Some(profile::to_response(&call, record)) })
}
