//! ListAcmeDomainValidations: lists the domains that an endpoint may issue certificates for.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_ListAcmeDomainValidations.html>

use crate::Acm;
use crate::acme::{AcmeError, responses, tables};
use crate::tables::state::AcmeKind;
use operation::{Call, Conditions};
use proto::acm::v1::{ListAcmeDomainValidationsRequest, ListAcmeDomainValidationsResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: ListAcmeDomainValidationsRequest,
) -> Result<ListAcmeDomainValidationsResponse, AcmeError> {
    let view = acm.host.read().await?;
    let found = acm.find_acme_record(
        &*view,
        &call,
        "acm:ListAcmeDomainValidations",
        request.acme_endpoint_arn.as_deref(),
        Conditions::NONE,
    )?;
    found.check_exists()?;

    let rows = tables::rows(&call.caller.account, &found.place.endpoint_id, AcmeKind::Domain);
    let (page, next_token) = acm.acme_page(
        &*view,
        &call,
        "ListAcmeDomainValidations",
        &rows,
        request.max_results,
        request.next_token.as_deref(),
    )?;

    let show = |(place, record)| responses::domain_summary(responses::domain(&call.region, &place, record));
    Ok(ListAcmeDomainValidationsResponse { acme_domain_validations: page.into_iter().map(show).collect(), next_token })
}
