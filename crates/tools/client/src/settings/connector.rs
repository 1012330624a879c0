//! The HTTP client of `aws-config`. It uses the connections of `outbound`, so that the program has one TLS stack.

use crate::limits::{AWS_ATTEMPT_TIME_MAX, RESPONSE_BYTES_MAX};
use crate::{ConfigError, aws, tls};
use aws_smithy_runtime_api::box_error::BoxError;
use aws_smithy_runtime_api::client::http::{
    HttpClient, HttpConnector, HttpConnectorFuture, HttpConnectorSettings, SharedHttpConnector,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::ConnectorError;
use aws_smithy_runtime_api::client::runtime_components::RuntimeComponents;
use http::{HeaderValue, Uri, header};
use outbound::Connection;
use rustls::ClientConfig;
use std::sync::Arc;

/// Sends each request over a new connection.
#[derive(Debug, Clone)]
pub(super) struct Connector {
    /// Replaces the server in the URLs of requests.
    server: Option<Uri>,
    /// `None` for the system's CAs.
    tls: Option<Arc<ClientConfig>>,
    /// Requests whose path ends with this string use the other connector.
    exception: Option<(&'static str, Box<Connector>)>,
}

impl Connector {
    /// Sends requests to their own URLs.
    pub(super) fn direct() -> Self {
        Self { server: None, tls: None, exception: None }
    }

    /// Sends all requests to one server. It must have TLS, or be on this machine.
    pub(super) fn to(endpoint: &str, authorities: Option<&[u8]>) -> Result<Self, ConfigError> {
        let tls = authorities.map(tls::http1_config).transpose()?;
        Ok(Self { server: Some(aws::parse(endpoint)?), tls, exception: None })
    }

    /// Leaves the requests with this path to another connector.
    pub(super) fn except(self, path: &'static str, other: Self) -> Self {
        Self { exception: Some((path, Box::new(other))), ..self }
    }

    async fn send(&self, request: HttpRequest) -> Result<HttpResponse, BoxError> {
        let mut request = request.try_into_http1x()?.map(|body| body.bytes().unwrap_or_default().to_vec());
        let exception = self.exception.as_ref().filter(|(path, _)| request.uri().path().ends_with(path));
        let Self { server, tls, .. } = exception.map_or(self, |(_, other)| other);
        let server = server.as_ref().unwrap_or(request.uri()).clone();

        let authority = server.authority().ok_or("the URL has no host")?.as_str();
        request.headers_mut().insert(header::HOST, HeaderValue::from_str(authority)?);
        *request.uri_mut() = request.uri().path_and_query().map_or("/", |path| path.as_str()).parse()?;

        let exchange = async { Connection::open(&server, tls.as_ref()).await?.send(request, RESPONSE_BYTES_MAX).await };
        let response = tokio::time::timeout(AWS_ATTEMPT_TIME_MAX, exchange).await;
        let response = response.map_err(|_| format!("{authority} did not respond in time"))?;
        let response = response.map_err(|cause| format!("{authority} cannot be reached: {cause}"))?;
        Ok(HttpResponse::try_from(response.map(Into::into))?)
    }
}

impl HttpConnector for Connector {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let connector = self.clone();
        HttpConnectorFuture::new(async move { connector.send(request).await.map_err(ConnectorError::io) })
    }
}

impl HttpClient for Connector {
    fn http_connector(&self, _: &HttpConnectorSettings, _: &RuntimeComponents) -> SharedHttpConnector {
        SharedHttpConnector::new(self.clone())
    }
}
