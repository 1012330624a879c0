//! The ACME servers of a node: their place on the clients' port, and the network that challenges are checked over.

mod network;

pub(crate) use network::ChallengeNetwork;

use acme::{Method, Reply, Request, Server};
use async_trait::async_trait;
use gateway::{Site, SiteRequest, SiteResponse};
use operation::{Fault, FaultKind};

/// The first part of the paths of ACME servers.
pub(crate) const PATH: &str = "acme";

/// The ACME servers of a Region.
pub(crate) struct AcmeSite(pub(crate) Server);

#[async_trait]
impl Site for AcmeSite {
    fn service(&self) -> &'static str {
        "acm"
    }

    async fn respond(&self, request: SiteRequest) -> SiteResponse {
        let method = match request.method {
            http::Method::GET => Method::Get,
            http::Method::HEAD => Method::Head,
            _ => Method::Post,
        };
        let SiteRequest { url, path, content_type, body, .. } = &request;
        let response = self.0.respond(&Request { method, base: url, path, content_type, body }).await;
        let Reply { status, content_type, headers, body, problem } = response;
        let error = problem.map(|problem| Fault::new(kind(status), problem.name(), problem.detail));
        let body = if method == Method::Head { Vec::new() } else { body };
        SiteResponse { operation: operation(method, path), resource: None, error, status, content_type, headers, body }
    }
}

fn kind(status: u16) -> FaultKind {
    match status {
        403 => FaultKind::Denied,
        404 => FaultKind::NotFound,
        429 => FaultKind::Exhausted,
        500 => FaultKind::Internal,
        503 => FaultKind::Unavailable,
        _ => FaultKind::Invalid,
    }
}

/// The name of a request in its audit record.
fn operation(method: Method, path: &str) -> &'static str {
    let part = path.split('/').nth(1).unwrap_or_default();
    match (part, method) {
        ("directory", _) => "GetAcmeDirectory",
        ("new-nonce", _) => "GetAcmeNonce",
        ("renewal-info", _) => "GetAcmeRenewalInfo",
        ("new-account", _) => "RegisterAcmeAccount",
        ("account", _) => "UpdateAcmeAccount",
        ("key-change", _) => "ChangeAcmeAccountKey",
        ("new-order", _) => "CreateAcmeOrder",
        ("order", _) => "GetAcmeOrder",
        ("authorization", _) => "GetAcmeAuthorization",
        ("challenge", _) => "AnswerAcmeChallenge",
        ("finalize", _) => "FinalizeAcmeOrder",
        ("certificate", _) => "GetAcmeCertificate",
        ("revoke-certificate", _) => "RevokeAcmeCertificate",
        _ => "Unknown",
    }
}
