//! UpdateOpenIDConnectProviderThumbprint: replaces the thumbprints of an identity provider.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_UpdateOpenIDConnectProviderThumbprint.html>

use crate::tables::{self, state::UpdateThumbprintsCommand};
use crate::{Iam, IamError, oidc_provider};
use operation::{Call, Conditions};
use proto::iam::v1::{UpdateOpenIdConnectProviderThumbprintRequest, UpdateOpenIdConnectProviderThumbprintResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: UpdateOpenIdConnectProviderThumbprintRequest,
) -> Result<UpdateOpenIdConnectProviderThumbprintResponse, IamError> {
    let thumbprints = oidc_provider::parse_thumbprints(request.thumbprint_list)?;
    let arn = request.open_id_connect_provider_arn.as_deref();

    let decide = |view: &dyn View| {
        let (permit, provider) =
            iam.authorize_provider(view, &call, "iam:UpdateOpenIDConnectProviderThumbprint", arn, Conditions::NONE)?;
        let account = call.caller.account.to_string();
        let url = provider.record?.url;
        Ok((permit, UpdateThumbprintsCommand { account, url, thumbprints: thumbprints.clone() }))
    };
    iam.change(&call, decide).await?;
    Ok(UpdateOpenIdConnectProviderThumbprintResponse {})
}

impl Command for UpdateThumbprintsCommand {
    const KIND: u32 = kind::IAM + 61;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let no_such_provider = || IamError::NoSuchProvider { arn: self.url.clone() };
        let mut provider = tables::provider(view, &account, &self.url).ok_or_else(no_such_provider)?;
        provider.thumbprints = self.thumbprints;

        let mut writes = Writes::new();
        writes.put_message(tables::provider_key(&account, &provider.url), &provider);
        Ok(writes.into())
    }
}
