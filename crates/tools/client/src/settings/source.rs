//! The sources of credentials, and how each is loaded. `crate::provider` decides when.

use super::connector::Connector;
use crate::aws::aws_endpoint;
use crate::limits::ATTEMPT_TIME_MAX;
use crate::{Credentials, CredentialsError, Session};
use aws_config::credential_process::CredentialProcessProvider;
use aws_config::ecs::EcsCredentialsProvider;
use aws_config::imds::credentials::ImdsCredentialsProvider;
use aws_config::provider_config::ProviderConfig;
use aws_config::sso::SsoCredentialsProvider;
use aws_config::{BehaviorVersion, Region};
use aws_credential_types::provider::ProvideCredentials;
use aws_sdk_sts::config::Builder;
use aws_sdk_sts::config::retry::RetryConfig;
use aws_sdk_sts::error::{ProvideErrorMetadata, SdkError};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use std::error::Error;
use std::time::SystemTime;

/// The session name of a role that has none in its settings.
const SESSION_NAME_DEFAULT: &str = "lockstep";

/// A configured source.
#[derive(Clone)]
pub(crate) struct Source {
    /// The variable, or the setting with its file and line.
    pub(crate) origin: String,
    pub(crate) kind: Kind,
}

#[derive(Clone)]
pub(crate) enum Kind {
    AccessKey(Session),
    Role { role: Role, base: Box<Source> },
    WebIdentity { role: Role, token_file: String },
    Sso(Sso),
    Process(String),
    Container,
    InstanceMetadata,
}

#[derive(Clone)]
pub(crate) struct Role {
    pub(super) arn: String,
    pub(super) session_name: Option<String>,
    pub(super) external_id: Option<String>,
    pub(super) duration_seconds: Option<u16>,
}

/// A role of IAM Identity Center. `aws sso login` caches its token.
#[derive(Clone)]
pub(crate) struct Sso {
    pub(super) account_id: String,
    pub(super) role_name: String,
    pub(super) start_url: String,
    pub(super) region: String,
    pub(super) session_name: Option<String>,
    pub(super) portal_endpoint: Option<String>,
    pub(super) oidc_endpoint: Option<String>,
}

/// The servers at which roles are assumed.
pub(crate) struct Sts {
    /// They are tried in this order.
    pub(super) endpoints: Vec<String>,
    pub(super) region: String,
    pub(super) authorities: Option<Vec<u8>>,
}

impl Source {
    /// The credentials, if they need no loading.
    pub(crate) fn access_key(&self) -> Option<&Credentials> {
        match &self.kind {
            Kind::AccessKey(session) => Some(&session.credentials),
            _ => None,
        }
    }

    /// The credentials and their end, if they need no loading.
    pub(crate) fn fixed(&self) -> Option<Session> {
        match &self.kind {
            Kind::AccessKey(session) => Some(session.clone()),
            _ => None,
        }
    }

    /// Loads new credentials.
    pub(crate) async fn load(&self, sts: &Sts) -> Result<Session, CredentialsError> {
        let configured = |connector: Connector| ProviderConfig::default().with_http_client(connector);
        let loaded = match &self.kind {
            Kind::AccessKey(session) => Ok(session.clone()),
            Kind::Role { role, base } => sts.assume_role(role, &Box::pin(base.load(sts)).await?.credentials).await,
            Kind::WebIdentity { role, token_file } => sts.assume_role_with_web_identity(role, token_file).await,
            Kind::Sso(sso) => sso.load(sts.authorities.as_deref()).await,
            Kind::Process(command) => run(command).await,
            Kind::Container => {
                provide(EcsCredentialsProvider::builder().configure(&configured(Connector::direct())).build()).await
            }
            Kind::InstanceMetadata => {
                provide(ImdsCredentialsProvider::builder().configure(&configured(Connector::direct())).build()).await
            }
        };
        loaded.and_then(checked).map_err(|cause| CredentialsError::new(&self.origin, &cause))
    }
}

impl Sts {
    /// Replaces the endpoints.
    pub(crate) fn at(self, endpoints: Vec<String>) -> Self {
        Self { endpoints, ..self }
    }

    async fn assume_role(&self, role: &Role, base: &Credentials) -> Result<Session, String> {
        let token = base.session_token.as_ref().map(|token| token.to_string());
        let base =
            aws_credential_types::Credentials::new(&base.access_key_id, &*base.secret_access_key, token, None, "base");
        let request = |config: Builder| {
            aws_sdk_sts::Client::from_conf(config.credentials_provider(base.clone()).build())
                .assume_role()
                .role_arn(&role.arn)
                .role_session_name(role.session_name.as_deref().unwrap_or(SESSION_NAME_DEFAULT))
                .set_external_id(role.external_id.clone())
                .set_duration_seconds(role.duration_seconds.map(i32::from))
                .send()
        };
        session_of_role(self.try_endpoints(request).await?.credentials)
    }

    /// Reads the file each time, because its token is rotated.
    async fn assume_role_with_web_identity(&self, role: &Role, token_file: &str) -> Result<Session, String> {
        let token = textfile::read(token_file.as_ref()).map_err(|error| format!("{token_file}: {}", error.cause))?;
        let request = |config: Builder| {
            aws_sdk_sts::Client::from_conf(config.build())
                .assume_role_with_web_identity()
                .role_arn(&role.arn)
                .role_session_name(role.session_name.as_deref().unwrap_or(SESSION_NAME_DEFAULT))
                .web_identity_token(token.trim())
                .set_duration_seconds(role.duration_seconds.map(i32::from))
                .send()
        };
        let failed = |cause| format!("{token_file}{}: {cause}", describe_token(token.trim()).unwrap_or_default());
        session_of_role(self.try_endpoints(request).await.map_err(failed)?.credentials)
    }

    /// Sends a request to one endpoint after the other, until one accepts or rejects it.
    async fn try_endpoints<T, E, F>(&self, send: impl Fn(Builder) -> F) -> Result<T, String>
    where
        E: Error + ProvideErrorMetadata + 'static,
        F: Future<Output = Result<T, SdkError<E>>>,
    {
        let (first, others) = self.endpoints.split_first().ok_or("STS has no endpoint")?;
        if !others.is_empty() {
            for config in self.endpoints.iter().filter_map(|endpoint| self.config(endpoint).ok()) {
                let attempt = send(config.retry_config(RetryConfig::disabled()));
                match tokio::time::timeout(ATTEMPT_TIME_MAX, attempt).await {
                    Ok(Ok(response)) => return Ok(response),
                    Ok(Err(cause)) if is_rejection(&cause) => return Err(sts_error(&cause)),
                    Ok(Err(_)) | Err(_) => {}
                }
            }
        }

        // The last resort has the SDK's retries, and time for a slow identity provider.
        send(self.config(first)?).await.map_err(|cause| sts_error(&cause))
    }

    fn config(&self, endpoint: &str) -> Result<Builder, String> {
        let connector = Connector::to(endpoint, self.authorities.as_deref()).map_err(|cause| cause.to_string())?;
        Ok(aws_sdk_sts::Config::builder()
            .behavior_version(BehaviorVersion::latest())
            .region(Region::new(self.region.clone()))
            .endpoint_url(endpoint)
            .retry_config(RetryConfig::standard())
            .http_client(connector))
    }
}

impl Sso {
    /// Exchanges the cached token for credentials. The servers are fixed here, because the token must not go to the
    /// cluster in `AWS_ENDPOINT_URL`. `authorities` apply only to configured endpoints, not to AWS's own.
    async fn load(&self, authorities: Option<&[u8]>) -> Result<Session, String> {
        let connector = |configured: &Option<String>, host: &str| match configured {
            Some(endpoint) => Connector::to(endpoint, authorities),
            None => Connector::to(&aws_endpoint(host, &self.region), None),
        };
        let portal = connector(&self.portal_endpoint, "portal.sso").map_err(|cause| cause.to_string())?;
        let oidc = connector(&self.oidc_endpoint, "oidc").map_err(|cause| cause.to_string())?;

        let mut builder = SsoCredentialsProvider::builder()
            .configure(&ProviderConfig::default().with_http_client(portal.except("/token", oidc)))
            .account_id(&self.account_id)
            .role_name(&self.role_name)
            .start_url(&self.start_url)
            .region(Region::new(self.region.clone()));
        builder.set_session_name(self.session_name.clone());
        provide(builder.build()).await.map_err(|cause| format!("{cause}. Run `aws sso login` if the session has ended"))
    }
}

/// Returns the claims of a JWT that a trust policy compares. A server does not tell which one it has rejected, but the caller owns the
/// token. They are no secret without the signature, and are quoted as JSON, so that they stay on one line of a job's log.
fn describe_token(token: &str) -> Option<String> {
    let payload = BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?.trim_end_matches('=')).ok()?;
    let claims: serde_json::Value = serde_json::from_slice(&payload).ok()?;
    Some(format!(" (subject {}, audience {}, issuer {})", claims.get("sub")?, claims["aud"], claims["iss"]))
}

async fn run(command: &str) -> Result<Session, String> {
    let loaded = provide(CredentialProcessProvider::new(command.to_owned())).await;
    // Replace the parser's message, because it can quote the output with its secrets.
    loaded.map_err(|cause| match cause.contains("could not parse response") {
        true => "the output must be JSON with Version 1, AccessKeyId, SecretAccessKey, and any Expiration in RFC 3339"
            .to_owned(),
        false => cause,
    })
}

async fn provide(provider: impl ProvideCredentials) -> Result<Session, String> {
    let loaded = provider.provide_credentials().await.map_err(|cause| causes(cause.source().unwrap_or(&cause)))?;
    let session_token = loaded.session_token().filter(|token| !token.is_empty()).map(|token| token.to_owned().into());
    let credentials = Credentials::new(loaded.access_key_id(), loaded.secret_access_key());
    Ok(Session { credentials: Credentials { session_token, ..credentials }, expires_at: loaded.expiry() })
}

fn session_of_role(issued: Option<aws_sdk_sts::types::Credentials>) -> Result<Session, String> {
    let issued = issued.ok_or("the response of STS has no credentials")?;
    let credentials = Credentials::new(issued.access_key_id, issued.secret_access_key);
    Ok(Session {
        credentials: Credentials { session_token: Some(issued.session_token.into()), ..credentials },
        expires_at: SystemTime::try_from(issued.expiration).ok(),
    })
}

/// Rejects credentials that no request can carry.
fn checked(session: Session) -> Result<Session, String> {
    match session.credentials.invalid_part() {
        Some(part) => Err(format!("the {part} must be visible ASCII characters")),
        None => Ok(session),
    }
}

/// True for an error that every node would return, also after a pause.
fn is_rejection<E: ProvideErrorMetadata>(cause: &SdkError<E>) -> bool {
    let is_transient =
        cause.code().is_none_or(|code| code.starts_with("Throttling") || code == "IDPCommunicationError");
    !is_transient && cause.raw_response().is_some_and(|response| response.status().is_client_error())
}

fn sts_error<E: Error + ProvideErrorMetadata + 'static>(cause: &SdkError<E>) -> String {
    match (cause.code(), cause.message()) {
        (Some(code), message) => format!("{code}: {}", message.unwrap_or_default()),
        (None, _) => format!("failed to call STS: {}", causes(cause)),
    }
}

/// Joins the messages of an error and its causes. Unlike the SDK's formatting, it has no raw response.
fn causes(error: &(dyn Error + 'static)) -> String {
    let mut causes: Vec<_> =
        std::iter::successors(Some(error), |cause| (*cause).source()).map(ToString::to_string).collect();
    causes.dedup();
    causes.join(": ").trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_described_by_its_claims_alone() {
        let payload =
            BASE64_URL_SAFE_NO_PAD.encode(r#"{"sub":"repo:a/b\n::x","aud":["sts"],"iss":"https://i","jti":"7"}"#);
        let described = describe_token(&format!("header.{payload}.signature"));
        assert_eq!(described.unwrap(), r#" (subject "repo:a/b\n::x", audience ["sts"], issuer "https://i")"#);
        assert_eq!(describe_token("an.opaque.token"), None);
    }
}
