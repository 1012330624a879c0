//! UntagResource: removes tags from an ACME endpoint or from one of its resources.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_UntagResource.html>. Certificates have other operations for tags.

use crate::Acm;
use crate::acme::AcmeError;
use crate::operations::create_acme_endpoint::update_authority_from_tags;
use crate::tables::state::AcmeRecord;
use operation::{Call, Conditions, tag};
use proto::acm::v1::{UntagResourceRequest, UntagResourceResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: UntagResourceRequest,
) -> Result<UntagResourceResponse, AcmeError> {
    let keys = request.tag_keys;
    keys.iter().try_for_each(|key| tag::check_key(key))?;

    let conditions = |key: &str| tag::keys_condition(keys.iter(), key);
    let change = |record: &mut AcmeRecord| {
        record.tags.retain(|tag| !keys.contains(&tag.key));
        // Fails if an endpoint would lose the tag that names its private CA.
        update_authority_from_tags(record)
    };
    acm.acme_change(&call, "acm:UntagResource", request.resource_arn.as_deref(), Conditions::of(&conditions), change)
        .await?;
    Ok(UntagResourceResponse {})
}
