//! ListAcmeExternalAccountBindings: lists the external account bindings of an endpoint.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_ListAcmeExternalAccountBindings.html>

use crate::Acm;
use crate::acme::{AcmeError, responses, tables};
use crate::tables::state::AcmeKind;
use operation::{Call, Conditions};
use proto::acm::v1::{ListAcmeExternalAccountBindingsRequest, ListAcmeExternalAccountBindingsResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: ListAcmeExternalAccountBindingsRequest,
) -> Result<ListAcmeExternalAccountBindingsResponse, AcmeError> {
    let view = acm.host.read().await?;
    let found = acm.find_acme_record(
        &*view,
        &call,
        "acm:ListAcmeExternalAccountBindings",
        request.acme_endpoint_arn.as_deref(),
        Conditions::NONE,
    )?;
    found.check_exists()?;

    let rows = tables::rows(&call.caller.account, &found.place.endpoint_id, AcmeKind::Binding);
    let (page, next_token) = acm.acme_page(
        &*view,
        &call,
        "ListAcmeExternalAccountBindings",
        &rows,
        request.max_results,
        request.next_token.as_deref(),
    )?;

    let show = |(place, record)| responses::binding_summary(responses::binding(&call.region, &place, record));
    Ok(ListAcmeExternalAccountBindingsResponse {
        external_account_bindings: page.into_iter().map(show).collect(),
        next_token,
    })
}
