//! GetOpenIDConnectProvider: the settings of an identity provider.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_GetOpenIDConnectProvider.html>

use crate::oidc_provider::shown_tags;
use crate::user::timestamp;
use crate::{Iam, IamError};
use operation::{Call, Conditions};
use proto::iam::v1::{GetOpenIdConnectProviderRequest, GetOpenIdConnectProviderResponse};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: GetOpenIdConnectProviderRequest,
) -> Result<GetOpenIdConnectProviderResponse, IamError> {
    let view = iam.host.read().await?;
    let arn = request.open_id_connect_provider_arn.as_deref();
    let (_, provider) = iam.authorize_provider(&*view, &call, "iam:GetOpenIDConnectProvider", arn, Conditions::NONE)?;
    let provider = provider.record?;
    Ok(GetOpenIdConnectProviderResponse {
        url: Some(provider.url),
        client_id_list: provider.client_ids,
        thumbprint_list: provider.thumbprints,
        create_date: Some(timestamp(provider.created_at)),
        tags: shown_tags(provider.tags),
        ..Default::default()
    })
}
