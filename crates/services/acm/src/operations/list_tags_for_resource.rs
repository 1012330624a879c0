//! ListTagsForResource: the tags of an ACME endpoint or of one of its resources.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_ListTagsForResource.html>. Certificates have other operations for
//! tags.

use crate::Acm;
use crate::acme::AcmeError;
use operation::{Call, Conditions, tag};
use proto::acm::v1::{ListTagsForResourceRequest, ListTagsForResourceResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: ListTagsForResourceRequest,
) -> Result<ListTagsForResourceResponse, AcmeError> {
    let view = acm.host.read().await?;
    let found = acm.find_acme_record(
        &*view,
        &call,
        "acm:ListTagsForResource",
        request.resource_arn.as_deref(),
        Conditions::NONE,
    )?;
    Ok(ListTagsForResourceResponse { tags: tag::shown(&found.record()?.tags) })
}
