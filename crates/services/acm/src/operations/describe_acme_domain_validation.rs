//! DescribeAcmeDomainValidation: shows a domain validation with the DNS record that it looks for.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_DescribeAcmeDomainValidation.html>

use crate::Acm;
use crate::acme::{AcmeError, responses};
use operation::{Call, Conditions};
use proto::acm::v1::{DescribeAcmeDomainValidationRequest, DescribeAcmeDomainValidationResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: DescribeAcmeDomainValidationRequest,
) -> Result<DescribeAcmeDomainValidationResponse, AcmeError> {
    let view = acm.host.read().await?;
    let found = acm.find_acme_record(
        &*view,
        &call,
        "acm:DescribeAcmeDomainValidation",
        request.acme_domain_validation_arn.as_deref(),
        Conditions::NONE,
    )?;

    let shown = responses::domain(&call.region, &found.place, found.record()?.clone());
    Ok(DescribeAcmeDomainValidationResponse { acme_domain_validation: Some(shown) })
}
