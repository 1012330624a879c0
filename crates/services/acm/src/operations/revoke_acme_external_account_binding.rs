//! RevokeAcmeExternalAccountBinding: no client can register with the binding any longer. Accounts that were registered with it stay.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_RevokeAcmeExternalAccountBinding.html>

use crate::Acm;
use crate::acme::AcmeError;
use crate::tables::state::AcmeRecord;
use crate::tables::state::acme_record::Content;
use operation::{Call, Conditions};
use proto::acm::v1::{RevokeAcmeExternalAccountBindingRequest, RevokeAcmeExternalAccountBindingResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: RevokeAcmeExternalAccountBindingRequest,
) -> Result<RevokeAcmeExternalAccountBindingResponse, AcmeError> {
    let now = call.time(&*acm.host.replica.local()).as_millis();
    let change = |record: &mut AcmeRecord| {
        // 0 means not revoked. A second call keeps the time of the first.
        if let Some(Content::Binding(binding)) = &mut record.content
            && binding.revoked_at == 0
        {
            binding.revoked_at = now;
        }
        Ok(())
    };

    let arn = request.acme_external_account_binding_arn.as_deref();
    acm.acme_change(&call, "acm:RevokeAcmeExternalAccountBinding", arn, Conditions::NONE, change).await?;
    Ok(RevokeAcmeExternalAccountBindingResponse {})
}
