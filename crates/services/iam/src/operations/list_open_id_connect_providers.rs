//! ListOpenIDConnectProviders: the ARNs of the account's identity providers.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListOpenIDConnectProviders.html>

use crate::tables::ProviderRecord;
use crate::{Iam, IamError};
use operation::{Call, Conditions, Resource};
use prost::Message as _;
use proto::iam::v1::{
    ListOpenIdConnectProvidersRequest, ListOpenIdConnectProvidersResponse, OpenIdConnectProviderListEntry,
};
use state_machine::{Key, Row, Table, scan_all};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    _request: ListOpenIdConnectProvidersRequest,
) -> Result<ListOpenIdConnectProvidersResponse, IamError> {
    let view = iam.host.read().await?;
    let account = &call.caller.account;
    let any = iam.wildcard_arn(account, "oidc-provider/*");
    iam.host.check(&*view, &call, "iam:ListOpenIDConnectProviders", Resource::untagged(&any), Conditions::NONE)?;

    let entry = |(_, row): Row| {
        let provider = ProviderRecord::decode(row.as_slice()).expect("a row of IamProviders is a provider");
        let arn = Some(iam.provider_arn(account, &provider.url).to_string());
        OpenIdConnectProviderListEntry { arn, ..Default::default() }
    };
    // AWS has no pages here, because an account has only few providers.
    let rows = scan_all(&*view, Key::of(Table::IamProviders, account).as_bytes());
    Ok(ListOpenIdConnectProvidersResponse { open_id_connect_provider_list: rows.into_iter().map(entry).collect() })
}
