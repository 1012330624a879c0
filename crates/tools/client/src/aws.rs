//! A client of any server that has the API of AWS, such as AWS itself. It uses AWS JSON over HTTP/1.1, because most endpoints of AWS
//! do not support HTTP/2.

use crate::client::{is_https, is_loopback};
use crate::json::read;
use crate::limits::{AWS_ATTEMPT_TIME_MAX, AWS_ATTEMPTS_MAX, AWS_PAUSE, RESPONSE_BYTES_MAX};
use crate::provider::Doubt;
use crate::signature::{Scope, Signing, sign};
use crate::transport::now;
use crate::{CallError, ConfigError, CredentialProvider, Credentials, tls};
use http::{HeaderValue, Request, Uri, header};
use outbound::{Connection, HttpError};
use rustls::ClientConfig;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

/// A client of one Region.
pub struct AwsClient {
    region: String,
    provider: CredentialProvider,
    /// `None` for AWS, where each service has its own endpoint.
    endpoint: Option<Uri>,
    /// The endpoints of single services, by signing name.
    service_endpoints: BTreeMap<&'static str, Uri>,
    tls: Option<Arc<ClientConfig>>,
    /// Connections that no call uses, each with its server.
    idle: Mutex<Vec<(Uri, Connection)>>,
}

impl AwsClient {
    /// Creates a client of `endpoint`, or of AWS for `None`. `authorities` has the CA certificates to trust, in PEM; the system's for
    /// `None`.
    ///
    /// # Errors
    /// [`ConfigError`] for an invalid endpoint or invalid certificates, and for an `http` endpoint on another machine.
    pub fn new(
        region: impl Into<String>,
        credentials: Credentials,
        endpoint: Option<&str>,
        authorities: Option<&[u8]>,
    ) -> Result<Self, ConfigError> {
        Self::with_provider(region, credentials.into(), endpoint, authorities)
    }

    /// As [`Self::new`], with credentials that are refreshed.
    ///
    /// # Errors
    /// [`ConfigError`], as for [`Self::new`].
    pub fn with_provider(
        region: impl Into<String>,
        provider: CredentialProvider,
        endpoint: Option<&str>,
        authorities: Option<&[u8]>,
    ) -> Result<Self, ConfigError> {
        if let Some(part) = provider.last().and_then(|session| session.credentials.invalid_part()) {
            return Err(ConfigError::BadText(part));
        }
        let endpoint = endpoint.map(parse).transpose()?;
        let tls = authorities.map(tls::http1_config).transpose()?;
        let service_endpoints = BTreeMap::new();
        let idle = Mutex::default();
        Ok(Self { region: region.into(), provider, endpoint, service_endpoints, tls, idle })
    }

    /// Sets the endpoint of one service, which is named by its signing name.
    ///
    /// # Errors
    /// [`ConfigError`], as for [`Self::new`].
    pub fn service_endpoint(mut self, service: &'static str, endpoint: &str) -> Result<Self, ConfigError> {
        self.service_endpoints.insert(service, parse(endpoint)?);
        Ok(self)
    }

    /// Calls an operation of a service that speaks AWS JSON, named by its signing name. Failed and throttled attempts are retried. A
    /// server that ignores the SDKs' invocation id may then make a change twice.
    ///
    /// # Errors
    /// [`CallError`]
    ///
    /// # Panics
    /// If AWS's model has no such service.
    pub async fn call(&self, service: &str, operation: &str, request: &Value) -> Result<Value, CallError> {
        let doubt = Doubt::default();
        self.provider.call(&doubt, |credentials| self.call_as(credentials, service, operation, request, &doubt)).await
    }

    async fn call_as(
        &self,
        credentials: Credentials,
        service: &str,
        operation: &str,
        request: &Value,
        doubt: &Doubt,
    ) -> Result<Value, CallError> {
        let server = self.server(service);
        let invocation = uuid::Uuid::new_v4().to_string();
        let body = request.to_string().into_bytes();

        let mut pause = AWS_PAUSE;
        let mut attempt = 1;
        loop {
            let request = self.request(
                &credentials,
                &server,
                service,
                operation,
                &body,
                [&invocation, &format!("attempt={attempt}")],
            );
            let timed_out = |_| Err(CallError::NoAnswer(format!("{server} did not respond in time")));
            let outcome = tokio::time::timeout(AWS_ATTEMPT_TIME_MAX, self.exchange(&server, request)).await;
            match outcome.unwrap_or_else(timed_out) {
                Err(cause) if is_transient(&cause) && attempt < AWS_ATTEMPTS_MAX => {
                    if matches!(cause, CallError::NoAnswer(_)) {
                        doubt.raise();
                    }
                    tokio::time::sleep(pause).await;
                    attempt += 1;
                    pause *= 2;
                }
                outcome => return outcome,
            }
        }
    }

    /// The URL of the server that has a service.
    fn server(&self, service: &str) -> Uri {
        let default_endpoint = || aws_endpoint(service, &self.region).parse().expect("a Region is part of a host name");
        self.service_endpoints.get(service).or(self.endpoint.as_ref()).cloned().unwrap_or_else(default_endpoint)
    }

    fn request(
        &self,
        credentials: &Credentials,
        server: &Uri,
        service: &str,
        operation: &str,
        body: &[u8],
        [invocation, attempt]: [&str; 2],
    ) -> Request<Vec<u8>> {
        let info = proto::service(service).expect("callers name services of the model");
        let target = format!("{}.{operation}", info.target_prefix);
        let authority = server.authority().expect("a server has a host").as_str();
        let signing = Signing { authority, path: "/", target: Some(&target), payload: body };
        let mut headers = sign(credentials, &Scope { region: &self.region, service }, &signing, now());

        let text = |value: &str| HeaderValue::from_str(value).expect("visible ASCII");
        headers.insert(header::HOST, text(authority));
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/x-amz-json-1.1"));
        headers.insert("amz-sdk-invocation-id", text(invocation));
        headers.insert("amz-sdk-request", text(attempt));

        let mut request = Request::post("/").body(body.to_vec()).expect("a method and a path");
        *request.headers_mut() = headers;
        request
    }

    async fn exchange(&self, server: &Uri, request: Request<Vec<u8>>) -> Result<Value, CallError> {
        let unreachable = |cause: HttpError| CallError::NoAnswer(format!("{server} cannot be reached: {cause}"));
        let mut connection = match self.idle_connection(server) {
            Some(connection) => connection,
            None => Connection::open(server, self.tls.as_ref()).await.map_err(unreachable)?,
        };
        let response = connection.send(request, RESPONSE_BYTES_MAX).await.map_err(unreachable)?;
        if !connection.is_closed() {
            self.idle.lock().unwrap_or_else(PoisonError::into_inner).push((server.clone(), connection));
        }
        read(response.status(), response.body())
    }

    fn idle_connection(&self, server: &Uri) -> Option<Connection> {
        let mut idle = self.idle.lock().unwrap_or_else(PoisonError::into_inner);
        idle.retain(|(_, connection)| !connection.is_closed());
        let position = idle.iter().position(|(of, _)| of == server)?;
        Some(idle.swap_remove(position).1)
    }
}

/// The URL of a service in AWS.
pub(crate) fn aws_endpoint(service: &str, region: &str) -> String {
    let domain = if region.starts_with("cn-") { "amazonaws.com.cn" } else { "amazonaws.com" };
    format!("https://{service}.{region}.{domain}")
}

/// Reads the URL of a server. Requests to other machines need TLS.
pub(crate) fn parse(endpoint: &str) -> Result<Uri, ConfigError> {
    let uri = endpoint.parse::<Uri>().ok().filter(|uri| uri.scheme().is_some() && uri.host().is_some());
    let uri = uri.ok_or_else(|| ConfigError::BadEndpoint(endpoint.to_owned()))?;
    if is_https(&uri) || is_loopback(&uri) { Ok(uri) } else { Err(ConfigError::InClear(endpoint.to_owned())) }
}

/// True if a later attempt may succeed.
fn is_transient(cause: &CallError) -> bool {
    matches!(cause, CallError::NoAnswer(_)) || cause.is("Throttling") || cause.is("TooManyRequests")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_service_of_aws_has_its_server() {
        let server = |region: &str, endpoint: Option<&str>| {
            let client = AwsClient::new(region, Credentials::new("id", "secret"), endpoint, None).expect("valid");
            client.server("ssm").to_string()
        };
        assert_eq!(server("eu-west-1", None), "https://ssm.eu-west-1.amazonaws.com/");
        assert_eq!(server("cn-north-1", None), "https://ssm.cn-north-1.amazonaws.com.cn/");
        assert_eq!(server("eu-west-1", Some("http://127.0.0.1:4566")), "http://127.0.0.1:4566/");
        let client = AwsClient::new("eu-west-1", Credentials::new("id", "secret"), Some("https://all"), None);
        let client = client.and_then(|client| client.service_endpoint("ssm", "https://ssm")).expect("valid");
        assert_eq!(["ssm", "kms"].map(|service| client.server(service).to_string()), ["https://ssm/", "https://all/"]);
        for endpoint in ["http://example.com", "127.0.0.1:4566", ""] {
            assert!(AwsClient::new("r", Credentials::new("id", "secret"), Some(endpoint), None).is_err(), "{endpoint}");
        }
    }
}
