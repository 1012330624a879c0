//! TagResource: adds tags to an ACME endpoint or to one of its resources, or replaces the values of existing ones.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_TagResource.html>. Certificates have other operations for tags.

use crate::Acm;
use crate::acme::AcmeError;
use crate::operations::create_acme_endpoint::update_authority_from_tags;
use crate::tables::state::AcmeRecord;
use operation::{Call, Conditions, tag};
use proto::acm::v1::{TagResourceRequest, TagResourceResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: TagResourceRequest,
) -> Result<TagResourceResponse, AcmeError> {
    let tags = tag::parse(request.tags)?;
    let conditions = |key: &str| tag::condition(&tags, key);
    let change = |record: &mut AcmeRecord| {
        tag::add(&mut record.tags, tags.clone())?;
        // The tag `lockstep:certificate-authority` selects an endpoint's private CA, so update that as well.
        update_authority_from_tags(record)
    };
    acm.acme_change(&call, "acm:TagResource", request.resource_arn.as_deref(), Conditions::of(&conditions), change)
        .await?;
    Ok(TagResourceResponse {})
}
