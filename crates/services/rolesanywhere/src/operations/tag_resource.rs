//! TagResource: adds tags to a resource, or replaces their values.
//!
//! <https://docs.aws.amazon.com/rolesanywhere/latest/APIReference/API_TagResource.html>

use crate::service::Target;
use crate::tables::ResourceRecord;
use crate::{RolesAnywhere, TrustError};
use operation::{Call, Conditions, tag};
use proto::rolesanywhere::v1::{TagResourceRequest, TagResourceResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    service: Arc<RolesAnywhere>,
    call: Call,
    request: TagResourceRequest,
) -> Result<TagResourceResponse, TrustError> {
    let target = Target::of_arn(&call, request.resource_arn())?;
    let tags = tag::parse(request.tags)?;
    let edit = |_: &dyn View, record: &mut ResourceRecord| Ok(tag::add(&mut record.tags, tags.clone())?);
    service
        .update(&call, "rolesanywhere:TagResource", &target, Conditions::of(&|key| tag::condition(&tags, key)), edit)
        .await?;
    Ok(TagResourceResponse {})
}
