//! Prepared calls, and the connections that send them and check their responses: HTTP/1.1 or gRPC, with or without TLS.

use anyhow::{Context as _, Result, ensure};
use bytes::Bytes;
use http_body_util::{BodyExt as _, Full};
use hyper::client::conn::{http1, http2};
use hyper::header::{CONTENT_TYPE, HOST};
use hyper::{HeaderMap, Method};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rustls::{ClientConfig, RootCertStore};
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, ServerName};
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

/// A request that can be sent many times.
#[derive(Clone)]
pub(crate) struct Call {
    pub(crate) address: SocketAddr,
    request: hyper::Request<Full<Bytes>>,
    is_grpc: bool,
    /// What the body of the response must contain.
    expected: String,
}

impl Call {
    pub(crate) fn new(
        method: Method,
        endpoint: &str,
        path: &str,
        mut headers: HeaderMap,
        body: Vec<u8>,
    ) -> Result<Self> {
        let is_grpc = headers.get(CONTENT_TYPE).is_some_and(|value| value == "application/grpc");
        let uri = if is_grpc {
            format!("{endpoint}{path}")
        } else {
            headers.insert(HOST, authority(endpoint).parse()?);
            path.to_owned()
        };

        let mut request = hyper::Request::builder().method(method).uri(uri).body(Full::new(Bytes::from(body)))?;
        *request.headers_mut() = headers;
        Ok(Self { address: authority(endpoint).parse()?, request, is_grpc, expected: String::new() })
    }

    /// Makes the call fail unless its response contains `expected`.
    pub(crate) fn expecting(self, expected: &str) -> Self {
        Self { expected: expected.to_owned(), ..self }
    }
}

/// A connection with one call at a time.
pub(crate) enum Connection {
    Http1(http1::SendRequest<Full<Bytes>>),
    Grpc(http2::SendRequest<Full<Bytes>>),
}

impl Connection {
    /// Connects to the server of `call`, with its protocol.
    pub(crate) async fn open(call: &Call, tls: Option<&TlsConnector>) -> Result<Self> {
        let stream = TcpStream::connect(call.address).await?;
        stream.set_nodelay(true)?;
        match tls {
            Some(tls) => Self::handshake(call, tls.connect(ServerName::from(call.address.ip()), stream).await?).await,
            None => Self::handshake(call, stream).await,
        }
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

    /// Sends a call. Fails unless the response is a success with the expected content.
    pub(crate) async fn send(&mut self, call: &Call) -> Result<()> {
        let response = match self {
            Self::Http1(sender) => {
                sender.ready().await?;
                sender.send_request(call.request.clone()).await?
            }
            Self::Grpc(sender) => {
                sender.ready().await?;
                sender.send_request(call.request.clone()).await?
            }
        };
        let (head, body) = response.into_parts();
        let body = body.collect().await?;

        // A gRPC error also has HTTP status 200.
        if call.is_grpc {
            let trailers = body.trailers().unwrap_or(&head.headers);
            ensure!(trailers.get("grpc-status").is_some_and(|code| code == "0"), "a call failed: {trailers:?}");
        }

        let body = body.to_bytes();
        ensure!(head.status.is_success(), "a call failed with {}: {}", head.status, String::from_utf8_lossy(&body));
        let position = memchr::memmem::find(&body, call.expected.as_bytes());
        position.map(drop).with_context(|| format!("a response of {} lacks the expected content", call.request.uri()))
    }
}

/// Returns a TLS client that trusts these certificates.
pub(crate) fn trusting(pem: &[u8]) -> Result<TlsConnector> {
    let mut roots = RootCertStore::empty();
    for certificate in CertificateDer::pem_slice_iter(pem) {
        roots.add(certificate?)?;
    }

    let builder = ClientConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into());
    let config = builder.with_safe_default_protocol_versions()?.with_root_certificates(roots).with_no_client_auth();
    Ok(Arc::new(config).into())
}

/// Returns the host and port of an endpoint.
pub(crate) fn authority(endpoint: &str) -> &str {
    endpoint.split_once("://").map_or(endpoint, |(_, authority)| authority)
}
