//! Asks a provider for its keys: first for the document that names their place, then for the keys.
//!
//! <https://openid.net/specs/openid-connect-discovery-1_0.html#ProviderConfig>

use crate::base::limits;
use http::{Request, StatusCode, header};
use http_client::HttpError;
use iam::ProviderError;
use rustls::ClientConfig;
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
    let request = Request::get(url).header(header::ACCEPT, "application/json").body(Vec::new()).map_err(unreachable)?;
    let bytes_max = limits::PROVIDER_DOCUMENT_BYTES_MAX;
    let answer = http_client::send_within(request, Some(tls), bytes_max, is_allowed).await.map_err(failure)?;
    match answer.status() {
        StatusCode::OK => Ok(answer.into_body()),
        status => Err(unreachable(format!("{url} answers {status}"))),
    }
}

fn failure(cause: HttpError) -> Failure {
    match cause {
        HttpError::Tls(rustls::Error::InvalidCertificate(_)) => {
            (ProviderError::UntrustedCertificate, cause.to_string())
        }
        _ => unreachable(cause),
    }
}
