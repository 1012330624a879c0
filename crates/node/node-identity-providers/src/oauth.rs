//! The node as an OAuth client, by the crate `oauth2`: authorization code with PKCE, and the device flow. The crate `iam` verifies
//! the ID token.

use crate::fetch::{self, Failure};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use http::{Request, StatusCode, header};
use iam::{OAuthClient, OAuthError, Progress, Proof, ProviderError, Started};
use oauth2::basic::{
    BasicErrorResponse, BasicRevocationErrorResponse, BasicTokenIntrospectionResponse, BasicTokenType,
};
use oauth2::url::{Url, form_urlencoded};
use oauth2::{
    AsyncHttpClient, AuthType, AuthUrl, AuthorizationCode, ClientId, ClientSecret, CsrfToken, DeviceAuthorizationUrl,
    ErrorResponse, ExtraTokenFields, HttpRequest, HttpResponse, PkceCodeChallenge, PkceCodeVerifier, RedirectUrl,
    RequestTokenError, Scope, StandardDeviceAuthorizationResponse, StandardRevocableToken, StandardTokenResponse,
    TokenResponse as _, TokenUrl,
};
use rustls::ClientConfig;
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

/// The maximum length of a provider's message in an error.
const QUOTED_CHARS_MAX: usize = 300;

#[derive(Debug, Serialize, Deserialize)]
struct IdToken {
    id_token: Option<String>,
}

impl ExtraTokenFields for IdToken {}

type Tokens = StandardTokenResponse<IdToken, BasicTokenType>;
type Client = oauth2::Client<
    BasicErrorResponse,
    Tokens,
    BasicTokenIntrospectionResponse,
    StandardRevocableToken,
    BasicRevocationErrorResponse,
>;

/// What the end of a flow needs from its start.
#[derive(Serialize, Deserialize)]
struct Flow {
    token_endpoint: TokenUrl,
    user_info_endpoint: Option<String>,
    has_secret_in_body: bool,
    grant: Grant,
    /// PKCE of the device flow, which Keycloak can require.
    device_verifier: Option<PkceCodeVerifier>,
}

#[derive(Serialize, Deserialize)]
enum Grant {
    Code { redirect_uri: RedirectUrl, state: String, nonce: String, verifier: PkceCodeVerifier },
    Device(StandardDeviceAuthorizationResponse),
}

/// A provider, with the TLS configuration and the address filter for calls to it.
pub(crate) struct Provider<'a> {
    pub client: &'a OAuthClient<'a>,
    pub tls: Arc<ClientConfig>,
    pub is_allowed: fn(IpAddr) -> bool,
}

#[derive(Debug, thiserror::Error)]
#[error("{}", .0.1)]
pub(crate) struct TransportError(Failure);

impl<'c> AsyncHttpClient<'c> for Provider<'_> {
    type Error = TransportError;
    type Future = BoxFuture<'static, Result<HttpResponse, TransportError>>;

    fn call(&'c self, request: HttpRequest) -> Self::Future {
        let tls = self.tls.clone();
        let is_allowed = self.is_allowed;
        async move { fetch::send(request, &tls, is_allowed).await.map_err(TransportError) }.boxed()
    }
}

impl Provider<'_> {
    /// See [`iam::IdentityProviders::start`].
    pub(crate) async fn start(&self, redirect_uri: Option<&str>) -> Result<Started, OAuthError> {
        let url = self.client.url;
        let metadata =
            fetch::discovery(url, &self.tls, self.is_allowed).await.map_err(|failure| self.failed(failure))?;
        if metadata.issuer != format!("https://{url}") {
            return Err(rejected(format!("The provider's issuer is {}, not https://{url}.", quoted(&metadata.issuer))));
        }

        // The client's secret is sent by HTTP Basic, unless the provider lists its methods and Basic is not among them.
        let methods = metadata.token_endpoint_auth_methods_supported;
        let takes_secret_in_body = methods.iter().flatten().any(|method| method == "client_secret_post");
        let mut device_verifier = None;
        let mut has_secret_in_body =
            methods.is_some_and(|methods| !methods.iter().any(|method| method == "client_secret_basic"));

        let token_endpoint = TokenUrl::from_url(https(metadata.token_endpoint, "token_endpoint")?);
        let other_scopes = self.client.scopes.iter().map(String::as_str).filter(|scope| *scope != "openid");
        let scopes: Vec<_> =
            ["openid"].into_iter().chain(other_scopes).map(|scope| Scope::new(scope.to_owned())).collect();

        let client = self.oauth_client(has_secret_in_body);
        let (grant, started) = match redirect_uri {
            Some(uri) => {
                code_grant(client, https(metadata.authorization_endpoint, "authorization_endpoint")?, uri, scopes)?
            }
            None => {
                let endpoint = https(metadata.device_authorization_endpoint, "device_authorization_endpoint")?;
                let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
                device_verifier = Some(verifier);

                // If the provider supports both, try the secret in the body first, and fall back to Basic.
                // Dex reads the secret only from the form. Other providers insist on the method that the client has registered.
                let mut granted = None;
                if takes_secret_in_body && !has_secret_in_body && self.client.secret.is_some() {
                    granted = self.device_grant(true, &endpoint, &scopes, &challenge).await.ok();
                    has_secret_in_body = granted.is_some();
                }
                match granted {
                    Some(granted) => granted,
                    None => self.device_grant(has_secret_in_body, &endpoint, &scopes, &challenge).await?,
                }
            }
        };

        let flow = Flow {
            token_endpoint,
            user_info_endpoint: metadata.userinfo_endpoint,
            has_secret_in_body,
            grant,
            device_verifier,
        };
        Ok(Started { state: serde_json::to_vec(&flow).expect("a flow is JSON"), ..started })
    }

    async fn device_grant(
        &self,
        has_secret_in_body: bool,
        endpoint: &Url,
        scopes: &[Scope],
        challenge: &PkceCodeChallenge,
    ) -> Result<(Grant, Started), OAuthError> {
        let client = self
            .oauth_client(has_secret_in_body)
            .set_device_authorization_url(DeviceAuthorizationUrl::from_url(endpoint.clone()));
        let mut request = client
            .exchange_device_code()
            .add_scopes(scopes.to_vec())
            .add_extra_param("code_challenge", challenge.as_str())
            .add_extra_param("code_challenge_method", "S256");
        if self.uses_basic(has_secret_in_body) {
            request = request.add_extra_param("client_id", self.client.id);
        }

        let response = request.request_async(self).await;
        let device: StandardDeviceAuthorizationResponse = response.map_err(|error| self.denied(error))?;

        let page = device.verification_uri_complete().map_or(&**device.verification_uri(), |uri| uri.secret());
        let started = Started {
            state: Vec::new(),
            url: https(Some(page.clone()), "verification_uri")?.into(),
            seconds: device.expires_in().as_secs(),
            user_code: Some(quoted(device.user_code().secret())),
            interval_seconds: Some(seconds(device.interval())),
        };
        Ok((Grant::Device(device), started))
    }

    /// See [`iam::IdentityProviders::finish`].
    pub(crate) async fn finish(&self, flow: &[u8], callback: &str) -> Result<Progress, OAuthError> {
        let flow: Flow = serde_json::from_slice(flow).map_err(|_| rejected("Start the sign-in again."))?;
        let client = self.oauth_client(flow.has_secret_in_body).set_token_uri(flow.token_endpoint);
        let (tokens, nonce) = match flow.grant {
            Grant::Code { redirect_uri, state, nonce, verifier } => {
                let code = code(callback, &state, self.client.url)?;
                let client = client.set_redirect_uri(redirect_uri);
                let response = client.exchange_code(code).set_pkce_verifier(verifier).request_async(self).await;
                (response.map_err(|error| self.denied(error))?, Some(nonce))
            }
            Grant::Device(device) => {
                // The library would poll until the user has signed in, but this call polls once. So its `sleep` reports
                // the interval and never returns, and the `select!` below returns `Pending`.
                let (pauses, mut pause) = tokio::sync::mpsc::channel(1);
                let sleep = move |length: Duration| {
                    let _ = pauses.try_send(length);
                    std::future::pending::<()>()
                };

                let mut request = client.exchange_device_access_token(&device);
                if let Some(verifier) = flow.device_verifier {
                    request = request.add_extra_param("code_verifier", verifier.into_secret());
                }
                if self.uses_basic(flow.has_secret_in_body) {
                    request = request.add_extra_param("client_id", self.client.id);
                }

                let polling = request.request_async(self, sleep, None);
                tokio::select! {
                    biased;
                    response = polling => (response.map_err(|error| self.denied(error))?, None),
                    Some(length) = pause.recv() => return Ok(Progress::Pending { interval_seconds: seconds(length) }),
                }
            }
        };

        let id_token = tokens.extra_fields().id_token.clone();
        let id_token = id_token.ok_or_else(|| rejected("The provider sent no ID token. Allow the scope openid."))?;
        let user_info = match flow.user_info_endpoint {
            Some(endpoint) => Some(self.user_info(&endpoint, &tokens).await.map_err(|failure| self.failed(failure))?),
            None => None,
        };
        Ok(Progress::Done(Proof { id_token, nonce, user_info }))
    }

    /// Fetches the UserInfo, where many providers list the groups. A Deny may depend on them, so a failure ends the
    /// sign-in.
    async fn user_info(&self, endpoint: &str, tokens: &Tokens) -> Result<Vec<u8>, Failure> {
        let bearer = format!("Bearer {}", tokens.access_token().secret());
        let request = Request::get(endpoint).header(header::AUTHORIZATION, bearer);
        let request = request.header(header::ACCEPT, "application/json").body(Vec::new());
        let response = fetch::send(request.map_err(fetch::unreachable)?, &self.tls, self.is_allowed).await?;
        match response.status() {
            StatusCode::OK => Ok(response.into_body()),
            status => Err(fetch::unreachable(format!("{endpoint} returned {status}"))),
        }
    }

    /// With HTTP Basic, the library leaves `client_id` out of the form. Dex and Entra need it there.
    fn uses_basic(&self, has_secret_in_body: bool) -> bool {
        self.client.secret.is_some() && !has_secret_in_body
    }

    fn oauth_client(&self, has_secret_in_body: bool) -> Client {
        let client = Client::new(ClientId::new(self.client.id.to_owned()));
        let client = client.set_auth_type(if has_secret_in_body { AuthType::RequestBody } else { AuthType::BasicAuth });
        match &self.client.secret {
            Some(secret) => client
                .set_client_secret(ClientSecret::new(String::from_utf8_lossy(secret.expose_secret()).into_owned())),
            None => client,
        }
    }

    /// Logs the cause, and returns an error without it: callers have not signed in, and must not learn of the network.
    fn failed(&self, (error, cause): Failure) -> OAuthError {
        tracing::warn!(provider = self.client.url, cause, "failed to ask an identity provider");
        OAuthError::Provider(error)
    }

    fn denied(&self, error: RequestTokenError<TransportError, impl ErrorResponse>) -> OAuthError {
        match error {
            RequestTokenError::ServerResponse(error) => rejected_by_provider(&error.to_string()),
            RequestTokenError::Request(TransportError(failure)) => self.failed(failure),
            // The parser's error can quote a token.
            RequestTokenError::Parse(..) => {
                self.failed((ProviderError::Unreachable, "its response is malformed".to_owned()))
            }
            RequestTokenError::Other(cause) => self.failed(fetch::unreachable(cause)),
        }
    }
}

fn code_grant(client: Client, endpoint: Url, uri: &str, scopes: Vec<Scope>) -> Result<(Grant, Started), OAuthError> {
    let redirect_uri = RedirectUrl::new(uri.to_owned()).map_err(|_| rejected("The RedirectUri is not a URL."))?;
    let client = client.set_auth_uri(AuthUrl::from_url(endpoint)).set_redirect_uri(redirect_uri.clone());
    let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
    let nonce = CsrfToken::new_random_len(32).into_secret();
    let request = client.authorize_url(|| CsrfToken::new_random_len(32)).add_scopes(scopes);
    let (url, state) = request.set_pkce_challenge(challenge).add_extra_param("nonce", nonce.clone()).url();

    // The provider names no expiry for this flow. `Provider::start` fills in `state`.
    let started =
        Started { state: Vec::new(), url: url.into(), seconds: u64::MAX, user_code: None, interval_seconds: None };
    Ok((Grant::Code { redirect_uri, state: state.into_secret(), nonce, verifier }, started))
}

/// The code in the query string of a redirect, if the redirect belongs to this flow. RFC 9207 describes `iss`.
fn code(callback: &str, state: &str, issuer: &str) -> Result<AuthorizationCode, OAuthError> {
    let parameter =
        |name| form_urlencoded::parse(callback.as_bytes()).find(|(key, _)| key == name).map(|(_, text)| text);
    // Hashes are compared, so that the time of the comparison does not reveal the state.
    if parameter("state").is_none_or(|sent| crypto::sha256(sent.as_bytes()) != crypto::sha256(state.as_bytes())) {
        return Err(rejected("The state in the provider's response is not that of this sign-in. Start it again."));
    }
    if parameter("iss").is_some_and(|sent| sent.strip_prefix("https://") != Some(issuer)) {
        return Err(rejected(format!("The response is from another issuer than https://{issuer}.")));
    }

    if let Some(error) = parameter("error") {
        let description = parameter("error_description").map(|text| format!(": {text}")).unwrap_or_default();
        return Err(rejected_by_provider(&format!("{error}{description}")));
    }
    let code = parameter("code").ok_or_else(|| rejected("The provider's response has no code."))?;
    Ok(AuthorizationCode::new(code.into_owned()))
}

/// Browsers open some of these URLs, so no other scheme may pass.
fn https(url: Option<String>, name: &str) -> Result<Url, OAuthError> {
    let url = url.and_then(|text| Url::parse(&text).ok()).filter(|url| url.scheme() == "https");
    url.ok_or_else(|| rejected(format!("The provider has no {name} with https.")))
}

fn rejected(reason: impl Into<String>) -> OAuthError {
    OAuthError::Rejected(reason.into())
}

fn rejected_by_provider(error: &str) -> OAuthError {
    let advice = match error.split([':', ' ']).next() {
        Some("invalid_grant") => " The code has expired or was used before. Start the sign-in again.",
        Some("invalid_client") => " An administrator must check the client's id and secret.",
        _ => "",
    };
    rejected(format!("The provider returned \"{}\".{advice}", quoted(error)))
}

/// A provider's message, truncated and without control characters.
fn quoted(text: &str) -> String {
    text.chars().filter(|letter| !letter.is_control()).take(QUOTED_CHARS_MAX).collect()
}

fn seconds(length: Duration) -> i32 {
    length.as_secs().clamp(1, 60) as i32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_response_to_this_flow_yields_a_code() {
        for (callback, expected) in [
            ("state=s&code=a%2Fb&iss=https%3A%2F%2Fp", "a/b"),
            ("state=t&code=c", "The state in"),
            ("code=c", "The state in"),
            ("state=s&code=c&iss=https://q", "The response is from another issuer"),
            (
                "state=s&error=access_denied&error_description=no%1b[2J",
                "The provider returned \"access_denied: no[2J\".",
            ),
            ("state=s", "The provider's response has no code."),
        ] {
            let found = match code(callback, "s", "p") {
                Ok(code) => code.into_secret(),
                Err(OAuthError::Rejected(reason)) => reason,
                Err(other) => panic!("{other:?}"),
            };
            assert!(found.starts_with(expected), "{callback}: {found}");
        }
    }

    #[test]
    fn a_browser_is_sent_only_to_https() {
        let accepts = |url: &str| https(Some(url.to_owned()), "page").is_ok();
        assert_eq!(
            ["https://p/a", "http://p/a", "javascript:alert(1)", "-x"].map(accepts),
            [true, false, false, false]
        );
    }
}
