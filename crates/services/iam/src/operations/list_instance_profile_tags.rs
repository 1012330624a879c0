//! ListInstanceProfileTags: lists the tags of an instance profile.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListInstanceProfileTags.html>

use crate::listing::PageRequest;
use crate::{Iam, IamError};
use operation::{Call, Conditions};
use proto::iam::v1::{ListInstanceProfileTagsRequest, ListInstanceProfileTagsResponse};
use std::sync::Arc;

const ACTION: &str = "iam:ListInstanceProfileTags";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: ListInstanceProfileTagsRequest,
) -> Result<ListInstanceProfileTagsResponse, IamError> {
    let view = iam.host.read().await?;
    let name = request.instance_profile_name.unwrap_or_default();
    let (_, profile) = iam.authorize_profile(&*view, &call, ACTION, &name, Conditions::NONE)?;
    let range = PageRequest { marker: request.marker, max_items: request.max_items };
    let page = iam.page_of_tags(&call, [ACTION, &name], range, profile?.tags)?;
    Ok(ListInstanceProfileTagsResponse { is_truncated: page.is_truncated(), tags: page.entries, marker: page.marker })
}
