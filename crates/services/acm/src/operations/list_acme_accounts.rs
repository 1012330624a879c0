//! ListAcmeAccounts: lists the accounts that clients have registered with an endpoint.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_ListAcmeAccounts.html>

use crate::Acm;
use crate::acme::{AcmeError, responses, tables};
use crate::tables::state::AcmeKind;
use operation::{Call, Conditions};
use proto::acm::v1::{ListAcmeAccountsRequest, ListAcmeAccountsResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: ListAcmeAccountsRequest,
) -> Result<ListAcmeAccountsResponse, AcmeError> {
    let view = acm.host.read().await?;
    let found = acm.find_acme_record(
        &*view,
        &call,
        "acm:ListAcmeAccounts",
        request.acme_endpoint_arn.as_deref(),
        Conditions::NONE,
    )?;
    found.check_exists()?;

    let rows = tables::rows(&call.caller.account, &found.place.endpoint_id, AcmeKind::Account);
    let (page, next_token) =
        acm.acme_page(&*view, &call, "ListAcmeAccounts", &rows, request.max_results, request.next_token.as_deref())?;

    let show = |(place, record)| responses::account_summary(acm.account_response(&call.region, &place, record));
    Ok(ListAcmeAccountsResponse { acme_accounts: page.into_iter().map(show).collect(), next_token })
}
