//! DeleteOpenIDConnectProvider: deletes an identity provider. Its users can no longer assume roles. It succeeds if the
//! provider does not exist.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_DeleteOpenIDConnectProvider.html>

use crate::tables::{self, state::DeleteProviderCommand};
use crate::{Iam, IamError, sso};
use operation::{Call, Conditions};
use proto::iam::v1::{DeleteOpenIdConnectProviderRequest, DeleteOpenIdConnectProviderResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: DeleteOpenIdConnectProviderRequest,
) -> Result<DeleteOpenIdConnectProviderResponse, IamError> {
    let arn = request.open_id_connect_provider_arn.as_deref();
    let decide = |view: &dyn View| {
        let (permit, provider) =
            iam.authorize_provider(view, &call, "iam:DeleteOpenIDConnectProvider", arn, Conditions::NONE)?;
        Ok((permit, DeleteProviderCommand { account: call.caller.account.to_string(), url: provider.url }))
    };
    iam.change(&call, decide).await?;
    Ok(DeleteOpenIdConnectProviderResponse {})
}

impl Command for DeleteProviderCommand {
    const KIND: u32 = kind::IAM + 62;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        writes.delete(tables::provider_key(&account, &self.url));
        // The provider's settings for single sign-on are deleted with it.
        sso::provider::disconnect(view, &mut writes, &account, &self.url);
        Ok(writes.into())
    }
}
