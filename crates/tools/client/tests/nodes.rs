//! Tests of the client with nodes that fail in the middle of a response, and with nodes behind TLS.

use futures::{StreamExt as _, stream};
use http::{HeaderMap, HeaderValue, Request, Response};
use http_body_util::{BodyExt as _, StreamBody};
use hyper::body::{Bytes, Frame, Incoming};
use hyper_util::rt::{TokioExecutor, TokioIo};
use proto::kms::v1::ListKeysRequest;
use rcgen::{CertificateParams, KeyPair};
use rustls::ServerConfig;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::{PrivateKeyDer, PrivatePkcs8KeyDer};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio_rustls::TlsAcceptor;
use tonic::{Code, Status};

/// How late a call may end on a busy machine.
const LATE: Duration = Duration::from_secs(10);

/// The gRPC frame of an empty message, which is valid for every response: a compression flag and a length of 0.
const EMPTY: &[u8] = &[0, 0, 0, 0, 0];
/// The gRPC frame of a `WatchResponse` with no changes. Its field 1, the position, is 7.
const WATCH_POSITION_7: &[u8] = &[0, 0, 0, 0, 2, 0x08, 7];
/// A truncated gRPC frame: it announces nine bytes, and has one.
const HALF: &[u8] = &[0, 0, 0, 0, 9, 10];

/// How a node responds to every call.
#[derive(Debug, Clone, Copy)]
enum Reply {
    Whole,
    WatchStart,
    WatchUntilExpiry,
    StallsInTheMiddle,
    BreaksInTheMiddle,
    EndsInTheMiddle,
    UnavailableAtTheEnd,
    ProxyWithoutNode,
}

type Part = io::Result<Frame<Bytes>>;
type Body = http_body_util::combinators::UnsyncBoxBody<Bytes, io::Error>;

impl Reply {
    fn response(self) -> Response<Body> {
        let data = |bytes: &'static [u8]| Ok(Frame::data(Bytes::from_static(bytes)));
        let status = |code: &'static str| {
            let mut trailers = HeaderMap::new();
            trailers.insert("grpc-status", HeaderValue::from_static(code));
            Ok(Frame::trailers(trailers))
        };
        // The gRPC status 0 is OK, 14 is UNAVAILABLE, and 16 is UNAUTHENTICATED.
        let parts: Vec<Part> = match self {
            Self::Whole => vec![data(EMPTY), status("0")],
            Self::WatchStart => vec![data(WATCH_POSITION_7), status("0")],
            Self::WatchUntilExpiry => vec![data(WATCH_POSITION_7), status("16")],
            Self::BreaksInTheMiddle => vec![data(HALF), Err(io::Error::other("the node dies"))],
            Self::UnavailableAtTheEnd => vec![status("14")],
            Self::ProxyWithoutNode => vec![],
            Self::StallsInTheMiddle | Self::EndsInTheMiddle => vec![data(HALF)],
        };

        let parts = stream::iter(parts);
        let body = match self {
            Self::StallsInTheMiddle => StreamBody::new(parts.chain(stream::pending())).boxed_unsync(),
            _ => StreamBody::new(parts).boxed_unsync(),
        };

        let mut response = Response::new(body);
        response.headers_mut().insert("content-type", HeaderValue::from_static("application/grpc"));
        if matches!(self, Self::ProxyWithoutNode) {
            *response.status_mut() = http::StatusCode::BAD_GATEWAY;
        }
        response
    }
}

/// Starts a node that always responds in the same way. It returns the port, and a channel with the invocation id of every call.
async fn node(response: Reply, tls: Option<TlsAcceptor>) -> (u16, UnboundedReceiver<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let port = listener.local_addr().expect("bound").port();
    let (seen, calls) = unbounded_channel();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let tls = tls.clone();
            let seen = seen.clone();
            tokio::spawn(async move {
                match tls {
                    None => serve(stream, response, seen).await,
                    Some(tls) => {
                        if let Ok(stream) = tls.accept(stream).await {
                            serve(stream, response, seen).await;
                        }
                    }
                }
            });
        }
    });
    (port, calls)
}

async fn serve(
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    response: Reply,
    seen: UnboundedSender<String>,
) {
    let service = hyper::service::service_fn(move |request: Request<Incoming>| {
        let id = request.headers()["amz-sdk-invocation-id"].to_str().expect("ASCII").to_owned();
        let _ = seen.send(id);
        async move { Ok::<_, io::Error>(response.response()) }
    });
    let http = hyper::server::conn::http2::Builder::new(TokioExecutor::new());
    let _ = http.serve_connection(TokioIo::new(stream), service).await;
}

async fn list_keys(client: &client::Client, deadline: Duration) -> Result<(), Status> {
    let mut request = tonic::Request::new(ListKeysRequest::default());
    request.set_timeout(deadline);
    client.kms().list_keys(request).await.map(drop)
}

fn builder() -> client::Builder {
    client::Client::builder("us-east-1").credentials("id", "secret")
}

#[tokio::test]
async fn an_interrupted_response_is_fetched_from_another_node() {
    for broken in [
        Reply::StallsInTheMiddle,
        Reply::BreaksInTheMiddle,
        Reply::EndsInTheMiddle,
        Reply::UnavailableAtTheEnd,
        Reply::ProxyWithoutNode,
    ] {
        let (first, mut first_calls) = node(broken, None).await;
        let (second, mut second_calls) = node(Reply::Whole, None).await;
        let endpoints = [first, second].map(|port| format!("http://127.0.0.1:{port}"));

        let both = builder().endpoint(&endpoints[0]).endpoint(&endpoints[1]).build().expect("complete");
        // The client fails over to the healthy node. A node that stalls uses up half of the deadline first.
        let outcome = list_keys(&both, Duration::from_secs(5)).await;
        assert!(outcome.is_ok(), "{broken:?}: {outcome:?}");
        assert_eq!(first_calls.recv().await, second_calls.recv().await, "{broken:?}: one call has one id");

        // Without a healthy node, the call fails instead of hanging.
        let alone = builder().endpoint(&endpoints[0]).build().expect("complete");
        let rejected = tokio::time::timeout(LATE, list_keys(&alone, Duration::from_secs(1))).await;
        let rejected = rejected.expect("the call ends at its deadline").expect_err("nobody answers");
        assert!(matches!(rejected.code(), Code::Unavailable | Code::DeadlineExceeded), "{broken:?}: {rejected}");
    }
}

#[tokio::test]
async fn watches_have_a_position_after_begin() {
    let (port, _calls) = node(Reply::WatchStart, None).await;
    let client = builder().endpoint(format!("http://127.0.0.1:{port}")).build().expect("complete");

    let mut parameters = client.watch("/", None);
    parameters.begin().await.expect("the node responds");
    assert_eq!(parameters.position(), Some(7));

    let mut secrets = client.watch_secrets(["db"], None);
    secrets.begin().await.expect("the node responds");
    assert_eq!(secrets.position(), Some(7));
}

#[tokio::test]
async fn a_watch_reaches_the_second_of_two_nodes() {
    let (untrusted, _calls) = node(Reply::WatchStart, Some(tls().0)).await;
    let (healthy, _calls) = node(Reply::WatchStart, None).await;
    let builder =
        builder().endpoint(format!("https://127.0.0.1:{untrusted}")).endpoint(format!("http://127.0.0.1:{healthy}"));
    let client = builder.authorities(tls().1).build().expect("complete");

    client.watch("/", None).begin().await.expect("the second node responds");
}

#[tokio::test]
async fn a_watch_is_reopened_when_its_credentials_expire() {
    let (port, mut calls) = node(Reply::WatchUntilExpiry, None).await;
    let client = builder().endpoint(format!("http://127.0.0.1:{port}")).build().expect("complete");
    let mut watch = client.watch("/", None);
    watch.begin().await.expect("the node responds");
    calls.recv().await.expect("the first stream");

    tokio::select! {
        reopened = calls.recv() => assert!(reopened.is_some()),
        ended = watch.next() => panic!("the watch has ended: {ended:?}"),
    }
}

#[tokio::test]
async fn a_cache_stays_at_a_node_that_ends_its_streams() {
    let (first, mut first_calls) = node(Reply::Whole, None).await;
    let (second, mut second_calls) = node(Reply::Whole, None).await;
    let builder =
        builder().endpoint(format!("http://127.0.0.1:{first}")).endpoint(format!("http://127.0.0.1:{second}"));
    let cache = builder.build().expect("complete").secret_cache(LATE);
    cache.get("db").await.expect("the node responds");

    for _ in 0..10 {
        tokio::select! {
            _ = first_calls.recv() => {}
            _ = second_calls.recv() => panic!("the client has left a healthy node"),
        }
    }
}

#[tokio::test]
async fn a_tls_handshake_may_wait_at_a_busy_node() {
    let (acceptor, node_ca) = tls();
    let (port, _calls) = node(Reply::Whole, Some(acceptor)).await;
    let relay = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let endpoint = format!("https://{}", relay.local_addr().expect("bound"));
    tokio::spawn(async move {
        let (mut from_client, _) = relay.accept().await?;
        // Longer than a TCP connection may take.
        tokio::time::sleep(Duration::from_millis(700)).await;
        let mut to_node = TcpStream::connect(("127.0.0.1", port)).await?;
        tokio::io::copy_bidirectional(&mut from_client, &mut to_node).await
    });

    let client = builder().endpoint(endpoint).authorities(node_ca).build().expect("complete");
    list_keys(&client, LATE).await.expect("the first connection is not given up");
}

/// Returns a TLS acceptor with a self-signed certificate for 127.0.0.1, and the certificate in PEM.
fn tls() -> (TlsAcceptor, String) {
    let key = KeyPair::generate().expect("a key");
    let certificate = CertificateParams::new(vec!["127.0.0.1".to_owned()]).expect("a name");
    let certificate = certificate.self_signed(&key).expect("signed");
    let private = PrivateKeyDer::from(PrivatePkcs8KeyDer::from(key.serialize_der()));
    let mut config = ServerConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .expect("versions")
        .with_no_client_auth()
        .with_single_cert(vec![certificate.der().clone()], private)
        .expect("a pair");
    config.alpn_protocols = vec![b"h2".to_vec()];
    (TlsAcceptor::from(Arc::new(config)), certificate.pem())
}

#[tokio::test]
async fn an_https_endpoint_is_verified_before_it_hears_a_call() {
    let (acceptor, node_ca) = tls();
    let (_, other_ca) = tls();
    let (port, mut calls) = node(Reply::Whole, Some(acceptor)).await;
    // The second row trusts the wrong CA, and the third uses a name that is not in the certificate.
    for (ca, host, trusted) in
        [(&node_ca, "127.0.0.1", true), (&other_ca, "127.0.0.1", false), (&node_ca, "localhost", false)]
    {
        let client = builder().endpoint(format!("https://{host}:{port}")).authorities(ca.as_str());
        let outcome = list_keys(&client.build().expect("complete"), LATE).await;
        assert_eq!(outcome.is_ok(), trusted, "{host}: {outcome:?}");
        assert_eq!(calls.try_recv().is_ok(), trusted, "{host}");
    }
}

#[tokio::test]
async fn a_wrong_ca_is_reported_although_the_last_node_is_down() {
    let (untrusted, _calls) = node(Reply::Whole, Some(tls().0)).await;
    let (down, _calls) = node(Reply::ProxyWithoutNode, None).await;
    let builder =
        builder().endpoint(format!("https://127.0.0.1:{untrusted}")).endpoint(format!("http://127.0.0.1:{down}"));
    let client = builder.authorities(tls().1).build().expect("complete");

    let status = list_keys(&client, LATE).await.expect_err("no node is usable");
    assert!(status.message().contains("invalid peer certificate"), "{status}");
    let error = client.call("kms", "ListKeys", &serde_json::json!({})).await.expect_err("no node is usable");
    assert!(error.to_string().contains("invalid peer certificate"), "{error}");
}

#[tokio::test]
async fn nothing_goes_to_an_https_endpoint_in_clear() {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let endpoint = format!("https://{}", listener.local_addr().expect("bound"));
    let client = builder().endpoint(endpoint).authorities(tls().1).build().expect("complete");
    let call = tokio::spawn(async move { list_keys(&client, Duration::from_secs(2)).await });

    let (mut stream, _) = listener.accept().await.expect("a connection");
    let mut first = [0; 3];
    stream.read_exact(&mut first).await.expect("the client speaks first");
    // 22 is the type of a TLS handshake record, and 3 is the major version.
    assert_eq!(first[..2], [22, 3], "a TLS handshake begins so; {:?} does not", String::from_utf8_lossy(&first));
    drop((stream, listener));

    call.await.expect("no panic").expect_err("nobody answers");
}
