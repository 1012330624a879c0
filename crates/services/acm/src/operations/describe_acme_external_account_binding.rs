//! DescribeAcmeExternalAccountBinding: shows an external account binding without its MAC key.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_DescribeAcmeExternalAccountBinding.html>

use crate::Acm;
use crate::acme::{AcmeError, responses};
use operation::{Call, Conditions};
use proto::acm::v1::{DescribeAcmeExternalAccountBindingRequest, DescribeAcmeExternalAccountBindingResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: DescribeAcmeExternalAccountBindingRequest,
) -> Result<DescribeAcmeExternalAccountBindingResponse, AcmeError> {
    let view = acm.host.read().await?;
    let found = acm.find_acme_record(
        &*view,
        &call,
        "acm:DescribeAcmeExternalAccountBinding",
        request.acme_external_account_binding_arn.as_deref(),
        Conditions::NONE,
    )?;

    let shown = responses::binding(&call.region, &found.place, found.record()?.clone());
    Ok(DescribeAcmeExternalAccountBindingResponse { external_account_binding: Some(shown) })
}
