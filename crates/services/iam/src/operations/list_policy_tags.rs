//! ListPolicyTags: lists the tags of a managed policy.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListPolicyTags.html>

use crate::listing::PageRequest;
use crate::{Iam, IamError};
use operation::{Call, Conditions};
use proto::iam::v1::{ListPolicyTagsRequest, ListPolicyTagsResponse};
use std::sync::Arc;

const ACTION: &str = "iam:ListPolicyTags";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: ListPolicyTagsRequest,
) -> Result<ListPolicyTagsResponse, IamError> {
    let view = iam.host.read().await?;
    let arn = request.policy_arn.unwrap_or_default();
    let (_, policy) = iam.managed_policy(&*view, &call, ACTION, &arn, Conditions::NONE)?;
    let range = PageRequest { marker: request.marker, max_items: request.max_items };
    let page = iam.page_of_tags(&call, [ACTION, &arn], range, policy.tags.clone())?;
    Ok(ListPolicyTagsResponse { is_truncated: page.is_truncated(), tags: page.entries, marker: page.marker })
}
