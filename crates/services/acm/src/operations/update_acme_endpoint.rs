//! UpdateAcmeEndpoint: changes the settings of an ACME endpoint.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_UpdateAcmeEndpoint.html>

use crate::Acm;
use crate::acme::AcmeError;
use crate::operations::create_acme_endpoint::key_algorithms;
use crate::tables::state::acme_record::Content;
use operation::{Call, Conditions};
use proto::acm::v1::{AcmeContact, UpdateAcmeEndpointRequest, UpdateAcmeEndpointResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: UpdateAcmeEndpointRequest,
) -> Result<UpdateAcmeEndpointResponse, AcmeError> {
    let arn = request.acme_endpoint_arn.as_deref();
    let authority = request.certificate_authority.as_ref();
    let algorithms = authority.map(|authority| key_algorithms(Some(authority))).transpose()?;

    // Settings that the request omits keep their values.
    let change = |record: &mut crate::tables::state::AcmeRecord| {
        if let Some(Content::Endpoint(endpoint)) = &mut record.content {
            if request.contact.is_some() {
                endpoint.needs_contact = request.contact() == AcmeContact::Required;
            }
            endpoint.key_algorithms = algorithms.clone().unwrap_or_else(|| endpoint.key_algorithms.clone());
        }
        Ok(())
    };

    acm.acme_change(&call, "acm:UpdateAcmeEndpoint", arn, Conditions::NONE, change).await?;
    Ok(UpdateAcmeEndpointResponse {})
}
