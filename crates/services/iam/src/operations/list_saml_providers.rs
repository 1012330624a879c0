//! ListSAMLProviders: the SAML providers of the account. There are none.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListSAMLProviders.html>

use crate::{Iam, IamError};
use operation::{Call, Conditions, Resource};
use proto::iam::v1::{ListSamlProvidersRequest, ListSamlProvidersResponse};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    _request: ListSamlProvidersRequest,
) -> Result<ListSamlProvidersResponse, IamError> {
    let view = iam.host.read().await?;
    let account = &call.caller.account;
    let any = iam.wildcard_arn(account, "saml-provider/*");
    iam.host.check(&*view, &call, "iam:ListSAMLProviders", Resource::untagged(&any), Conditions::NONE)?;
    Ok(ListSamlProvidersResponse { saml_provider_list: vec![] })
}
