//! DescribeAcmeEndpoint: shows an ACME endpoint with its URL.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_DescribeAcmeEndpoint.html>

use crate::Acm;
use crate::acme::AcmeError;
use operation::{Call, Conditions};
use proto::acm::v1::{DescribeAcmeEndpointRequest, DescribeAcmeEndpointResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: DescribeAcmeEndpointRequest,
) -> Result<DescribeAcmeEndpointResponse, AcmeError> {
    let view = acm.host.read().await?;
    let arn = request.acme_endpoint_arn.as_deref();
    let found = acm.find_acme_record(&*view, &call, "acm:DescribeAcmeEndpoint", arn, Conditions::NONE)?;
    let shown = acm.endpoint_response(&call.region, &found.place, found.record()?.clone());
    Ok(DescribeAcmeEndpointResponse { acme_endpoint: Some(shown) })
}
