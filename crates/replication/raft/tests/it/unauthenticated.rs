//! Limits of connections without a member's certificate on the peers' port.

use crate::kit::{Authority, CLUSTER, Cluster, SOON};
use crate::peers::{call, connect, header};
use futures::StreamExt as _;
use http_body_util::{BodyExt as _, StreamBody};
use hyper::body::{Bytes, Frame};
use raft::{ExtraRoutes, Member, NodeSlot, PeerName, SharedTls, serve_peers};
use rustls_pki_types::ServerName;
use state_machine::NodeId;
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncReadExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_util::sync::CancellationToken;
use tower::ServiceExt as _;

/// More than `HANDSHAKES_MAX`, which is 256.
const SILENT_CONNECTIONS: usize = 300;
/// More than the members' `CONNECTIONS_MAX`, which is 512.
const ANONYMOUS_CONNECTIONS: usize = 520;

/// A gRPC message that announces 15 MiB and never ends.
fn endless() -> tonic::body::Body {
    let begin = [&[0], &(15u32 << 20).to_be_bytes()[..], &[0; 30_000]].concat();
    let begin = futures::stream::iter([Ok::<_, tonic::Status>(Frame::data(Bytes::from(begin)))]);
    tonic::body::Body::new(StreamBody::new(begin.chain(futures::stream::pending())))
}

async fn post(member: &Member, authority: &Authority, path: &str, body: tonic::body::Body) -> http::Response<String> {
    let channel = connect(member, authority.anonymous()).await;
    let request = http::Request::post(format!("http://peer{path}")).header("content-type", "application/grpc");
    let response = timeout(SOON, channel.oneshot(request.body(body).expect("a request"))).await;
    let (parts, body) = response.expect("answered before the message ends").expect("answered").into_parts();
    let body = timeout(SOON, body.collect()).await.expect("a whole answer").map(|body| body.to_bytes());
    http::Response::from_parts(parts, String::from_utf8_lossy(&body.unwrap_or_default()).into_owned())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_without_a_certificate_is_rejected_before_its_message_is_read() {
    let cluster = Cluster::start(1).await;
    let member = &cluster.host(1).member;
    for method in [
        "Append",
        "AppendStream",
        "Vote",
        "PreVote",
        "InstallSnapshot",
        "TransferSnapshot",
        "TransferLeader",
        "Propose",
        "ReadIndex",
        "Recall",
        "Exchange",
        "NoSuchMethod",
    ] {
        let response =
            post(member, &cluster.authority, &format!("/lockstep.raft.v1.RaftPeer/{method}"), endless()).await;
        let status = response.headers().get("grpc-status").map(|status| status.as_bytes());
        assert_eq!(status, Some(&b"16"[..]), "{method}: Unauthenticated");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_open_call_takes_a_short_message_and_no_long_one() {
    let authority = Authority::new(CLUSTER);
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("bound").to_string();
    let member = Member { node_id: 1, peer_addr: address, ..Member::default() };
    let tls = Arc::new(SharedTls::new(authority.tls(NodeId(1), CLUSTER)));

    let mut extra = ExtraRoutes { open_paths: &["/open"], ..ExtraRoutes::default() };
    let router = extra.routes.axum_router_mut();
    let length = |body: axum::body::Body| async {
        let read = body.collect().await.map(|body| body.to_bytes().len());
        read.map_or_else(|_| "too long".to_owned(), |length| length.to_string())
    };
    *router = std::mem::take(router).route("/open", axum::routing::post(length));
    let stop = CancellationToken::new();
    tokio::spawn(serve_peers(listener, tls, NodeSlot::new(), extra, stop.clone()));

    // The limit is `UNAUTHENTICATED_BYTES_MAX`, 16 KiB.
    for (bytes, expected) in [(0, "0"), (2_000, "2000"), (16 << 10, "16384"), ((16 << 10) + 1, "too long")] {
        let body = tonic::body::Body::new(http_body_util::Full::new(Bytes::from(vec![0; bytes])));
        assert_eq!(post(&member, &authority, "/open", body).await.body(), expected, "{bytes} bytes");
    }
    stop.cancel();
}

async fn connect_without_certificate(member: &Member, authority: &Authority) -> TlsStream<TcpStream> {
    let name = PeerName { node: member.id(), cluster: CLUSTER }.to_string();
    let name = ServerName::try_from(name).expect("a DNS name");
    let tcp = TcpStream::connect(&member.peer_addr).await.expect("connected");
    TlsConnector::from(authority.anonymous()).connect(name, tcp).await.expect("the handshake needs no certificate")
}

async fn wait_until_closed(connections: Vec<impl AsyncRead + Unpin>) {
    for mut connection in connections {
        let read_to_end = async { while connection.read_u8().await.is_ok() {} };
        timeout(SOON, read_to_end).await.expect("the node closes the connection");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn strangers_take_no_place_from_members_and_do_not_stay() {
    let cluster = Cluster::start(2).await;
    let member = &cluster.host(1).member;
    let own = || cluster.authority.tls(NodeId(2), CLUSTER).client;

    // A member is served beside connections that never start their TLS handshake.
    let mut silent = Vec::new();
    for _ in 0..SILENT_CONNECTIONS {
        silent.push(TcpStream::connect(&member.peer_addr).await.expect("connected"));
    }
    call(member, own(), "ReadIndex", header(CLUSTER, 2, 1)).await.expect("beside connections that say nothing");
    wait_until_closed(silent).await;

    // It is also served beside connections that finish the handshake without a certificate.
    let mut unauthenticated = Vec::new();
    for _ in 0..ANONYMOUS_CONNECTIONS {
        unauthenticated.push(connect_without_certificate(member, &cluster.authority).await);
    }
    call(member, own(), "ReadIndex", header(CLUSTER, 2, 1)).await.expect("beside connections without a certificate");
    wait_until_closed(unauthenticated).await;
}
