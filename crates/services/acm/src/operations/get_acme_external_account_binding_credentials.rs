//! GetAcmeExternalAccountBindingCredentials: the key ID and the MAC key of a binding, for the configuration of ACME clients.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_GetAcmeExternalAccountBindingCredentials.html>

use crate::Acm;
use crate::acme::AcmeError;
use crate::tables::state::acme_record::Content;
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use operation::{Call, Conditions};
use proto::acm::v1::{
    GetAcmeExternalAccountBindingCredentialsRequest, GetAcmeExternalAccountBindingCredentialsResponse,
};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: GetAcmeExternalAccountBindingCredentialsRequest,
) -> Result<GetAcmeExternalAccountBindingCredentialsResponse, AcmeError> {
    let view = acm.host.read().await?;
    let action = "acm:GetAcmeExternalAccountBindingCredentials";
    let arn = request.acme_external_account_binding_arn.as_deref();
    let found = acm.find_acme_record(&*view, &call, action, arn, Conditions::NONE)?;

    let Some(Content::Binding(binding)) = &found.record()?.content else {
        return Err(AcmeError::NotFound { name: found.arn.to_string() });
    };
    if binding.revoked_at != 0 {
        return Err(AcmeError::invalid("The external account binding is revoked."));
    }

    // The MAC key is stored encrypted in the same way as a secret access key.
    let key_id = found.place.id.clone();
    let mac_key = acm.host.vault.open_access_key(&binding.mac_key, &found.place.owner, &key_id)?;
    let mac_key = BASE64_URL_SAFE_NO_PAD.encode(mac_key.expose_secret());
    Ok(GetAcmeExternalAccountBindingCredentialsResponse { key_id: Some(key_id), mac_key: Some(mac_key) })
}
