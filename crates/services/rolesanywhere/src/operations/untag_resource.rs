//! UntagResource: removes tags from a resource.
//!
//! <https://docs.aws.amazon.com/rolesanywhere/latest/APIReference/API_UntagResource.html>

use crate::service::Target;
use crate::tables::ResourceRecord;
use crate::{RolesAnywhere, TrustError};
use operation::{Call, Conditions, tag};
use proto::rolesanywhere::v1::{UntagResourceRequest, UntagResourceResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    service: Arc<RolesAnywhere>,
    call: Call,
    request: UntagResourceRequest,
) -> Result<UntagResourceResponse, TrustError> {
    let target = Target::of_arn(&call, request.resource_arn())?;
    let edit = |_: &dyn View, record: &mut ResourceRecord| {
        record.tags.retain(|tag| !request.tag_keys.contains(&tag.key));
        Ok(())
    };

    let conditions = |key: &str| tag::keys_condition(request.tag_keys.iter(), key);
    service.update(&call, "rolesanywhere:UntagResource", &target, Conditions::of(&conditions), edit).await?;
    Ok(UntagResourceResponse {})
}
