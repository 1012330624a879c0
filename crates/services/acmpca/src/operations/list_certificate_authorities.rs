//! ListCertificateAuthorities: the account's own authorities, or those that others share with it.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_ListCertificateAuthorities.html>

use crate::limits::PAGE_MAX;
use crate::{AcmPca, Authority, PcaError, sharing, tables};
use operation::share::shared_with;
use operation::{Call, Conditions, page};
use proto::acmpca::v1::{ListCertificateAuthoritiesRequest, ListCertificateAuthoritiesResponse, ResourceOwner};
use state_machine::{View, scan_all};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: ListCertificateAuthoritiesRequest,
) -> Result<ListCertificateAuthoritiesResponse, PcaError> {
    let is_own = request.resource_owner() != ResourceOwner::OtherAccounts;
    let scope = ["acm-pca", "authorities", call.caller.account.as_str(), if is_own { "own" } else { "others" }];
    let pages = pca.host.pages(&scope);
    let from = pages.start(request.next_token.as_deref(), PcaError::InvalidNextToken)?;
    let limit = page::limit(request.max_results, PAGE_MAX, PAGE_MAX);

    let view = pca.host.read().await?;
    let _permit = pca.host.permit_any(&*view, &call, "acm-pca:ListCertificateAuthorities", Conditions::NONE)?;
    let mut listed = if is_own { own(&*view, &call) } else { shared(&pca, &*view, &call) };

    // There are at most some hundreds, so all are read and sorted for every page.
    listed.sort_by(|a, b| a.id().cmp(b.id()));
    let (listed, next) = page::cut(listed, |authority| authority.id().as_bytes(), &from, limit);

    let now = call.time(&*view);
    Ok(ListCertificateAuthoritiesResponse {
        next_token: pages.marker(next)?,
        certificate_authorities: listed.iter().map(|authority| authority.to_response(now)).collect(),
    })
}

fn own(view: &dyn View, call: &Call) -> Vec<Authority> {
    let account = &call.caller.account;
    let rows = scan_all(view, tables::authority_rows(account).as_bytes());
    rows.iter().map(|(_, row)| Authority::of(&call.region, account, tables::read_authority(row))).collect()
}

/// The authorities of other accounts whose policy or share permits the caller to see them.
fn shared(pca: &AcmPca, view: &dyn View, call: &Call) -> Vec<Authority> {
    let received = shared_with(view, &call.caller.account, "acm-pca");
    let is_shared = |authority: &Authority| {
        let name = &authority.name;
        let record = &authority.record;
        *authority.account() != call.caller.account
            && (!record.policy.is_empty() || received.contains(&sharing::resource(&name.account, &name.id)))
            && pca
                .authorize(view, call, "acm-pca:DescribeCertificateAuthority", name, Some(record), Conditions::NONE)
                .is_ok()
    };
    pca.authorities(view, &call.region).filter(is_shared).collect()
}
