//! The URLs that a revocation list states as its own. A client accepts the list only if one of them is in its certificate, or if the
//! list states none (RFC 5280, 6.3.3).
//!
//! Anybody can request a list under any host name. An authority and its replicas have one id and one key, but each knows only its own
//! revocations. So a list must not state a URL that may be in the certificates of another Region.

use crate::{Authority, ListAddress, revocation_settings};
use proto::acmpca::v1::CrlType;
use state_machine::Region;

/// The configured URL is that of new certificates, whichever name or proxy the client has used. The requested one serves certificates
/// from earlier settings. It ends with the authority's id and the partition, so it cannot claim those of another list of this Region.
pub(crate) fn urls(authority: &Authority, region: &Region, address: &ListAddress) -> Vec<String> {
    let configuration = authority.revocation_configuration();
    let is_partitioned =
        configuration.crl_configuration.as_ref().is_some_and(|crl| crl.crl_type() == CrlType::Partitioned);
    let is_replicated = authority.record.multi_region_configuration().is_some();
    // A complete list also serves certificates that name no list.
    if address.partition.is_none() && !(is_partitioned && is_replicated) {
        return Vec::new();
    }

    let configured = revocation_settings::list_url(&configuration, region, authority.id(), address.partition);
    let requested_host = host_of(&address.url);
    let is_of_this_region = match region_of_bucket(requested_host) {
        Some(named) => named == region.as_str(),
        None => !is_replicated,
    };
    let is_own = is_of_this_region || configured.as_deref().is_some_and(|url| host_of(url) == requested_host);

    let mut urls: Vec<String> = configured.into_iter().chain(is_own.then(|| address.url.clone())).collect();
    urls.dedup();
    urls
}

fn host_of(url: &str) -> &str {
    url.split('/').nth(2).unwrap_or_default()
}

/// The Region in the host name of a list without a `CustomCname`.
fn region_of_bucket(host: &str) -> Option<&str> {
    host.strip_suffix(".amazonaws.com")?.rsplit_once(".s3.").map(|(_, region)| region)
}
