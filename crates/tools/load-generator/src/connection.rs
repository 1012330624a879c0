//! Prepared calls, and the connections that send them and check their responses: HTTP/1.1 or gRPC, with or without TLS.

use crate::limits::{ERROR_CHARS_MAX, RESPONSE_BYTES_MAX};
use anyhow::{Context as _, Result, anyhow, ensure};
use bytes::Bytes;
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::client::conn::{http1, http2};
use hyper::header::{CONTENT_TYPE, HOST};
use hyper::{HeaderMap, Method, StatusCode, Uri};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rustls_pki_types::ServerName;
use serde_json::Value;
use std::fmt;
use std::time::{Duration, Instant};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

/// A request that can be sent many times.
#[derive(Clone)]
pub struct Call {
    pub(crate) server: Server,
    request: hyper::Request<Full<Bytes>>,
    is_grpc: bool,
    /// What the body of the response must contain.
    expected: String,
}

impl Call {
    /// Prepares a request to an endpoint such as `https://kms.example.com:8443`. Its content type chooses the protocol.
    pub fn new(method: Method, endpoint: &str, path: &str, mut headers: HeaderMap, body: Vec<u8>) -> Result<Self> {
        let is_grpc = headers.get(CONTENT_TYPE).is_some_and(|value| value == "application/grpc");
        let uri = if is_grpc {
            format!("{endpoint}{path}")
        } else {
            headers.insert(HOST, authority(endpoint).parse()?);
            path.to_owned()
        };

        let mut request = hyper::Request::builder().method(method).uri(uri).body(Full::new(Bytes::from(body)))?;
        *request.headers_mut() = headers;
        Ok(Self { server: Server::parse(endpoint)?, request, is_grpc, expected: String::new() })
    }

    /// Makes the call fail unless its response contains `expected`.
    pub fn expecting(self, expected: &str) -> Self {
        Self { expected: expected.to_owned(), ..self }
    }

    /// The name of the operation in AWS JSON, and otherwise the path.
    pub(crate) fn operation(&self) -> &str {
        let target = self.request.headers().get("x-amz-target").and_then(|target| target.to_str().ok());
        target.and_then(|target| target.rsplit('.').next()).unwrap_or(self.request.uri().path())
    }
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Server {
    /// An IPv6 address is in brackets.
    host: String,
    port: u16,
    is_https: bool,
}

impl Server {
    fn parse(endpoint: &str) -> Result<Self> {
        let uri: Uri = endpoint.parse()?;
        let host = uri.host().with_context(|| format!("{endpoint} has no host"))?.to_owned();
        let is_https = uri.scheme_str() == Some("https");
        let port = uri.port_u16().unwrap_or(if is_https { 443 } else { 80 });
        Ok(Self { host, port, is_https })
    }
}

impl fmt::Display for Server {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}", self.host, self.port)
    }
}

/// A response with the HTTP status of an error.
#[derive(Debug, thiserror::Error)]
#[error("{code}: {message}")]
pub struct Rejected {
    /// Such as `PutParameter`.
    pub operation: String,
    /// AWS's error code, and otherwise the status.
    pub code: String,
    /// AWS's error text, and otherwise the beginning of the body.
    pub message: String,
    /// The time from the request to this response.
    pub response_time: Duration,
}

impl Rejected {
    fn new(call: &Call, status: StatusCode, body: &[u8], response_time: Duration) -> Self {
        let error: Value = serde_json::from_slice(body).unwrap_or_default();
        let code = error["__type"].as_str().map_or_else(|| status.to_string(), str::to_owned);
        let message = match error["message"].as_str().or(error["Message"].as_str()) {
            Some(message) => message.to_owned(),
            None => String::from_utf8_lossy(body).chars().take(ERROR_CHARS_MAX).collect(),
        };
        Self { operation: call.operation().to_owned(), code, message, response_time }
    }
}

/// A connection with one call at a time.
pub enum Connection {
    /// HTTP/1.1.
    Http1(http1::SendRequest<Full<Bytes>>),
    /// gRPC over HTTP/2.
    Grpc(http2::SendRequest<Full<Bytes>>),
}

impl Connection {
    /// Connects to the server of `call`, with its protocol.
    pub async fn open(call: &Call, tls: Option<&TlsConnector>) -> Result<Self> {
        let host = call.server.host.trim_matches(['[', ']']);
        let stream = TcpStream::connect((host, call.server.port)).await?;
        stream.set_nodelay(true)?;
        if !call.server.is_https {
            return Self::handshake(call, stream).await;
        }

        let tls = tls.context("an https endpoint needs a TLS client")?;
        let name = ServerName::try_from(host.to_owned())?;
        Self::handshake(call, tls.connect(name, stream).await?).await
    }

    async fn handshake(call: &Call, stream: impl AsyncRead + AsyncWrite + Send + Unpin + 'static) -> Result<Self> {
        if call.is_grpc {
            let (sender, driver) = http2::handshake(TokioExecutor::new(), TokioIo::new(stream)).await?;
            tokio::spawn(driver);
            return Ok(Self::Grpc(sender));
        }

        let (sender, driver) = http1::handshake(TokioIo::new(stream)).await?;
        tokio::spawn(driver);
        Ok(Self::Http1(sender))
    }

    /// Waits until the connection can take a call. Fails if it is closed.
    pub(crate) async fn ready(&mut self) -> Result<()> {
        match self {
            Self::Http1(sender) => Ok(sender.ready().await?),
            Self::Grpc(sender) => Ok(sender.ready().await?),
        }
    }

    /// Sends a call. Fails unless the response is a success with the expected content.
    pub async fn send(&mut self, call: &Call) -> Result<()> {
        self.ready().await?;
        let sent = Instant::now();
        let response = match self {
            Self::Http1(sender) => sender.send_request(call.request.clone()).await?,
            Self::Grpc(sender) => sender.send_request(call.request.clone()).await?,
        };
        let (head, body) = response.into_parts();
        let body = Limited::new(body, RESPONSE_BYTES_MAX).collect().await.map_err(|error| anyhow!(error))?;

        // A gRPC error also has HTTP status 200.
        if call.is_grpc {
            let trailers = body.trailers().unwrap_or(&head.headers);
            ensure!(trailers.get("grpc-status").is_some_and(|code| code == "0"), "a call failed: {trailers:?}");
        }

        let body = body.to_bytes();
        if !head.status.is_success() {
            return Err(Rejected::new(call, head.status, &body, sent.elapsed()).into());
        }
        let position = memchr::memmem::find(&body, call.expected.as_bytes());
        position.map(drop).context("the response lacks the expected content")
    }
}

/// Returns a TLS client that trusts these certificates.
pub fn trusting(pem: &[u8]) -> Result<TlsConnector> {
    Ok(outbound::trusting(textfile::pem::certificates(pem)?).into())
}

/// Returns the host and port of an endpoint.
pub fn authority(endpoint: &str) -> &str {
    let rest = endpoint.split_once("://").map_or(endpoint, |(_, rest)| rest);
    rest.split_once('/').map_or(rest, |(authority, _)| authority)
}
