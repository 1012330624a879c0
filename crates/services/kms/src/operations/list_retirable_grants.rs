//! ListRetirableGrants: the grants that a principal of the account may retire, on keys of all accounts. For a service, those
//! on the keys of the account.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_ListRetirableGrants.html>

use crate::key_name::KeyPath;
use crate::limits::{LIST_GRANTS_PAGE_DEFAULT, LIST_GRANTS_PAGE_MAX};
use crate::symmetric::missing_member;
use crate::tables::Principal;
use crate::{Kms, KmsError, conditions, grant, tables};
use operation::page::{self, Page};
use operation::{Call, Conditions, Resource, ResourceArn};
use proto::kms::v1::{ListRetirableGrantsRequest, ListRetirableGrantsResponse};
use state_machine::{Partition, View};
use std::sync::Arc;

const ACTION: &str = "kms:ListRetirableGrants";

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: ListRetirableGrantsRequest,
) -> Result<ListRetirableGrantsResponse, KmsError> {
    let service = request.retiring_service_principal.as_deref();
    grant::check_principal("Retiring", request.retiring_principal.as_deref(), service)?;

    let view = kms.host.read().await?;
    let principal = match (service, request.retiring_principal.as_deref()) {
        (Some(service), _) => kms.check_any(&*view, &call, ACTION).map(|()| Principal::service(service))?,
        (None, Some(name)) => permitted_principal(&kms, &*view, &call, name)?,
        (None, None) => return Err(missing_member("retiringPrincipal")),
    };

    let account = &call.caller.account;
    let scope = ["kms", "ListRetirableGrants", account.as_str(), &principal.id];
    let pages = kms.host.pages(&scope);
    let limit = page::limit(request.limit, LIST_GRANTS_PAGE_DEFAULT, LIST_GRANTS_PAGE_MAX);
    let from = pages.start(request.marker.as_deref(), KmsError::InvalidMarker)?;
    let Page { rows, next } = page::read(&*view, &tables::retirable_rows(account, &principal.id), &from, limit);

    let entry = |(row, _): &(Vec<u8>, _)| {
        let (owner, key_id, grant_id) = tables::grant_of_retirable_row(row);
        let grant = tables::grant(&*view, &owner, &key_id, &grant_id);
        let grant = grant.expect("a grant has its rows as long as it exists");
        kms.grant_entry(&*view, &call, &KeyPath::new(&call.region, &owner, &key_id), &grant)
    };
    Ok(ListRetirableGrantsResponse {
        grants: rows.iter().map(entry).collect(),
        truncated: Some(next.is_some()),
        next_marker: pages.marker(next)?,
    })
}

/// The principal with this name, if the caller may list its grants.
fn permitted_principal(kms: &Kms, view: &dyn View, call: &Call, name: &str) -> Result<Principal, KmsError> {
    let unknown = || KmsError::InvalidPrincipal { arn: name.to_owned() };
    // The principal is the resource. The error must not reveal which principals another account has.
    let arn = call.principal_arn(name).ok_or_else(unknown)?;
    let owner = arn.account().parse().map_err(|_| unknown())?;
    let arn = ResourceArn::all_global(arn.service(), &Partition::of(&call.region), &owner, arn.resource());

    let conditions = |condition: &str| conditions::of_call(call, condition);
    let allowed = kms.host.check(view, call, ACTION, Resource::untagged(&arn), Conditions::of(&conditions));
    allowed
        .map_err(|denied| if arn.account() == call.caller.account.as_str() { denied } else { denied.undisclosed() })?;
    kms.principal(view, call, name).ok_or_else(unknown)
}
