//! ListTags: the tags of an authority, in the order of their keys.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_ListTags.html>

use crate::authority_arn::AuthorityArn;
use crate::limits::PAGE_MAX;
use crate::{AcmPca, PcaError};
use operation::{Call, Conditions, page, tag};
use proto::acmpca::v1::{ListTagsRequest, ListTagsResponse};
use std::sync::Arc;

pub(crate) async fn run(pca: Arc<AcmPca>, call: Call, request: ListTagsRequest) -> Result<ListTagsResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let scope = ["acm-pca", "tags", name.arn.as_str()];
    let pages = pca.host.pages(&scope);
    let invalid = PcaError::Validation("The specified NextToken is not valid.".to_owned());
    let from = pages.start(request.next_token.as_deref(), invalid)?;
    let limit = page::limit(request.max_results, PAGE_MAX, PAGE_MAX);

    let view = pca.host.read().await?;
    let (authority, _) = pca.find(&*view, &call, "acm-pca:ListTags", &name, Conditions::NONE)?;

    let mut listed = authority.record.tags;
    listed.sort_by(|a, b| a.key.cmp(&b.key));
    let (listed, next) = page::cut(listed, |tag| tag.key.as_bytes(), &from, limit);
    Ok(ListTagsResponse { next_token: pages.marker(next)?, tags: tag::shown(&listed) })
}
