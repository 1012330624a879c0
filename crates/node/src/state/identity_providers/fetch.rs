//! Asks a provider for its keys: first for the document that names their place, then for the keys.
//!
//! <https://openid.net/specs/openid-connect-discovery-1_0.html#ProviderConfig>

use crate::base::limits;
use http::{Request, StatusCode, header};
use iam::ProviderError;
use outbound::{Call, HttpError};
use rustls::{CertificateError, ClientConfig};
use serde::Deserialize;
use std::fmt::Display;
use std::net::IpAddr;
use std::sync::Arc;

/// An error, and its cause for the operator.
type Failure = (ProviderError, String);

#[derive(Deserialize)]
struct Discovery {
    issuer: String,
    jwks_uri: String,
}

/// The key set of the provider with this URL, which has no scheme. Connects only to addresses for which `is_allowed` returns
/// true.
///
/// # Errors
/// [`Failure`]
pub(super) async fn key_set(
    url: &str,
    tls: Arc<ClientConfig>,
    is_allowed: fn(IpAddr) -> bool,
) -> Result<Vec<u8>, Failure> {
    let issuer = format!("https://{url}");
    let discovery = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
    let discovery = get(&discovery, &tls, is_allowed).await?;
    let discovery: Discovery = serde_json::from_slice(&discovery).map_err(unreachable)?;
    if discovery.issuer != issuer {
        return Err(unreachable(format!("it says that it is {}", discovery.issuer)));
    }
    get(&discovery.jwks_uri, &tls, is_allowed).await
}

fn unreachable(cause: impl Display) -> Failure {
    (ProviderError::Unreachable, cause.to_string())
}

/// The document at an `https` URL.
async fn get(url: &str, tls: &Arc<ClientConfig>, is_allowed: fn(IpAddr) -> bool) -> Result<Vec<u8>, Failure> {
    if !url.starts_with("https://") {
        return Err(unreachable(format!("{url} is no https URL")));
    }
    // Kubernetes serves its keys only as the second type.
    let request = Request::get(url).header(header::ACCEPT, "application/json, application/jwk-set+json");
    let call = Call::new(limits::PROVIDER_TIMEOUT, limits::PROVIDER_DOCUMENT_BYTES_MAX).idempotent();
    let call = call.tls(tls.clone()).within(is_allowed);
    let answer = call.send(request.body(Vec::new()).map_err(unreachable)?).await.map_err(failure)?;
    match answer.status() {
        StatusCode::OK => Ok(answer.into_body()),
        status => Err(unreachable(format!("{url} answers {status}"))),
    }
}

fn failure(cause: HttpError) -> Failure {
    use CertificateError as Wrong;
    let HttpError::Tls(rustls::Error::InvalidCertificate(wrong)) = &cause else { return unreachable(cause) };
    let error = match wrong {
        Wrong::NotValidForName | Wrong::NotValidForNameContext { .. } => ProviderError::WrongName,
        Wrong::Expired | Wrong::ExpiredContext { .. } | Wrong::NotValidYet | Wrong::NotValidYetContext { .. } => {
            ProviderError::Expired
        }
        _ => ProviderError::UntrustedCertificate,
    };
    (error, cause.to_string())
}
