//! Serves revocation lists and OCSP without authentication, on a separate plaintext port: a client that is checking a certificate cannot
//! rely on TLS to do so. Both are signed by their CA.

use crate::base::limits;
use acmpca::{AcmPca, ListAddress};
use async_trait::async_trait;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use fair_share::{Place, Pool};
use gateway::{Site, SiteRequest, SiteResponse};
use http::Method;
use operation::{Fault, FaultKind, Host};
use percent_encoding::percent_decode_str;
use state_machine::{AccountId, Clock, Region, cluster};
use std::sync::{Arc, LazyLock};

/// CRLs and OCSP responses of a Region's private CAs.
pub(crate) struct RevocationSite {
    pub(crate) host: Host,
    pub(crate) pca: Arc<AcmPca>,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) region: Region,
}

/// Revocation lists are built one after another. A list of a million revocations takes a core for seconds, and anybody can ask.
static BUILDING: LazyLock<Pool<AccountId>> = LazyLock::new(|| Pool::new(1));

/// Waits until a list of this account can be built. Returns a fault at once if too many requests for its lists run or wait, because
/// each holds a slot that all unauthenticated callers share.
async fn turn_of(owner: AccountId) -> Result<Place<AccountId>, Fault> {
    if BUILDING.demand(&owner) >= limits::REVOCATION_LISTS_MAX {
        return Err(Fault::new(FaultKind::Exhausted, "ThrottlingException", "Rate exceeded"));
    }
    Ok(BUILDING.acquire(owner).await)
}

impl RevocationSite {
    /// The revocation list at a URL; `None` if there is none.
    async fn list(&self, url: &str) -> Result<Option<Vec<u8>>, Fault> {
        let Some(address) = ListAddress::parse(url) else { return Ok(None) };
        let owner = self.pca.owner_of_revocation_list(&*self.host.read().await?, &address);
        let Some(owner) = owner else { return Ok(None) };

        let _turn = turn_of(owner).await?;
        // Read again, because the wait for the turn can be long.
        let view = self.host.read().await?;
        let now = cluster::time(&*view, self.clock.now());
        Ok(self.pca.revocation_list(&*view, &self.region, now, &address)?)
    }

    async fn status(&self, request: &[u8]) -> Result<Vec<u8>, Fault> {
        let view = self.host.read().await?;
        let now = cluster::time(&*view, self.clock.now());
        Ok(self.pca.certificate_status(&*view, &self.region, now, request))
    }
}

#[async_trait]
impl Site for RevocationSite {
    fn service(&self) -> &'static str {
        "acm-pca"
    }

    async fn respond(&self, request: SiteRequest) -> SiteResponse {
        if request.method != Method::POST && request.path.ends_with(".crl") {
            let found = self.list(&format!("{}/{}", request.url, request.path)).await;
            let found = found.and_then(|list| list.ok_or_else(|| not_found("There is no such revocation list.")));
            return response("GetRevocationList", "application/pkix-crl", found);
        }

        // RFC 6960, appendix A: the request is the body of a POST or the end of the path.
        let sent = match request.method {
            Method::POST => Ok(request.body.to_vec()),
            _ => {
                let base64: Vec<u8> = percent_decode_str(&request.path).collect();
                BASE64_STANDARD.decode(base64).map_err(|_| not_found("There is no such page."))
            }
        };
        let status = match sent {
            Ok(sent) => self.status(&sent).await,
            Err(fault) => Err(fault),
        };
        response("GetCertificateStatus", "application/ocsp-response", status)
    }
}

fn not_found(message: &str) -> Fault {
    Fault::new(FaultKind::NotFound, "ResourceNotFoundException", message)
}

fn response(operation: &'static str, content_type: &'static str, outcome: Result<Vec<u8>, Fault>) -> SiteResponse {
    let headers = Vec::new();
    match outcome {
        Ok(body) => SiteResponse { operation, resource: None, error: None, status: 200, content_type, headers, body },
        Err(fault) => {
            let status = match fault.kind {
                FaultKind::NotFound => 404,
                FaultKind::Internal => 500,
                _ => 503,
            };
            let content_type = "text/plain; charset=utf-8";
            let body = fault.message.clone().into_bytes();
            SiteResponse { operation, resource: None, error: Some(fault), status, content_type, headers, body }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt as _;

    #[tokio::test]
    async fn the_lists_of_an_account_delay_another_account_once() {
        let turn = |account: &str| Box::pin(turn_of(account.parse().expect("an account")));
        let running = turn("111122223333").await.expect("the first one");
        let mut next = turn("111122223333");
        let mut other = turn("444455556666");
        assert!(next.as_mut().now_or_never().is_none() && other.as_mut().now_or_never().is_none());
        let mut waiting: Vec<_> = (2..limits::REVOCATION_LISTS_MAX).map(|_| turn("111122223333")).collect();
        assert!(waiting.iter_mut().all(|request| request.as_mut().now_or_never().is_none()));
        let rejected = turn("111122223333").now_or_never().expect("it does not wait");
        assert!(rejected.is_err(), "others need the slots");
        drop(waiting);
        drop(running);
        assert!(next.as_mut().now_or_never().is_none(), "the other account is first");
        assert!(other.as_mut().now_or_never().is_some());
        assert!(next.as_mut().now_or_never().is_some());
    }
}
