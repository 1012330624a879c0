//! ListOpenIDConnectProviderTags: lists the tags of an identity provider.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListOpenIDConnectProviderTags.html>

use crate::listing::PageRequest;
use crate::{Iam, IamError};
use operation::{Call, Conditions};
use proto::iam::v1::{ListOpenIdConnectProviderTagsRequest, ListOpenIdConnectProviderTagsResponse};
use std::sync::Arc;

const ACTION: &str = "iam:ListOpenIDConnectProviderTags";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: ListOpenIdConnectProviderTagsRequest,
) -> Result<ListOpenIdConnectProviderTagsResponse, IamError> {
    let view = iam.host.read().await?;
    let arn = request.open_id_connect_provider_arn.as_deref();
    let (_, provider) = iam.authorize_provider(&*view, &call, ACTION, arn, Conditions::NONE)?;
    let range = PageRequest { marker: request.marker, max_items: request.max_items };
    let page = iam.page_of_tags(&call, [ACTION, &provider.url], range, provider.record?.tags)?;
    Ok(ListOpenIdConnectProviderTagsResponse {
        is_truncated: page.is_truncated(),
        tags: page.entries,
        marker: page.marker,
    })
}
