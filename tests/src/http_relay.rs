//! A relay on loopback that accepts HTTP/1.1 and HTTP/2, and forwards each request over HTTP/1.1.
//!
//! Commands speak HTTP/2, which Python's servers do not. The relay keeps the `host` header, so signatures stay valid.

use anyhow::{Context as _, Result};
use bytes::Bytes;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::header::HOST;
use hyper::service::service_fn;
use hyper::{Request, Response, StatusCode, Version};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::server::conn::auto;
use std::net::{Ipv4Addr, TcpListener};

/// Where a relay forwards to.
#[derive(Debug, Clone)]
pub struct HttpRelay {
    /// Such as `http://127.0.0.1:4566`.
    pub endpoint: String,
    /// A prefix of `x-amz-target`. The relay rejects these operations, as a node does that is too old for them.
    pub unknown_targets: Option<&'static str>,
}

type Forwarder = Client<HttpConnector, Full<Bytes>>;

impl HttpRelay {
    /// Returns the relay's own endpoint. It listens until the program ends.
    pub fn start(self) -> Result<String> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        listener.set_nonblocking(true)?;
        let endpoint = format!("http://{}", listener.local_addr()?);

        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        std::thread::spawn(move || runtime.block_on(self.serve(listener)).expect("the relay accepts connections"));
        Ok(endpoint)
    }

    async fn serve(self, listener: TcpListener) -> Result<()> {
        let listener = tokio::net::TcpListener::from_std(listener)?;
        let mut connector = HttpConnector::new();
        connector.set_nodelay(true);
        let forwarder: Forwarder = Client::builder(TokioExecutor::new()).build(connector);

        loop {
            let (stream, _) = listener.accept().await?;
            stream.set_nodelay(true)?;
            let relay = self.clone();
            let forwarder = forwarder.clone();
            let service = service_fn(move |request| relay.clone().forward(forwarder.clone(), request));

            // If the connection or a forwarded request fails, the client sees that and retries.
            tokio::spawn(async move {
                let _ = auto::Builder::new(TokioExecutor::new()).serve_connection(TokioIo::new(stream), service).await;
            });
        }
    }

    async fn forward(self, forwarder: Forwarder, request: Request<Incoming>) -> Result<Response<Full<Bytes>>> {
        let (mut head, body) = request.into_parts();
        let body = body.collect().await?.to_bytes();

        let target = head.headers.get("x-amz-target").and_then(|target| target.to_str().ok()).unwrap_or_default();
        if self.unknown_targets.is_some_and(|prefix| target.starts_with(prefix)) {
            let error = Full::from(r#"{"__type": "UnknownOperationException"}"#);
            return Ok(Response::builder().status(StatusCode::BAD_REQUEST).body(error)?);
        }

        // HTTP/2 has the host in the URI.
        if let Some(authority) = head.uri.authority() {
            head.headers.insert(HOST, authority.as_str().parse()?);
        }
        let path = head.uri.path_and_query().context("a request has no path")?;
        head.uri = format!("{}{path}", self.endpoint).parse()?;
        head.version = Version::HTTP_11;

        let (head, body) = forwarder.request(Request::from_parts(head, Full::new(body))).await?.into_parts();
        Ok(Response::from_parts(head, Full::new(body.collect().await?.to_bytes())))
    }
}
