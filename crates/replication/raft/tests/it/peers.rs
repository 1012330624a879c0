//! Authorization of peers, and the peers' port before its node has started.

use crate::kit::{Authority, CLUSTER, Cluster, Put, TestClock, propose, until, value};
use hyper_util::rt::TokioIo;
use raft::{
    Caller, CallerStatus, ClusterId, Config, ExtraRoutes, Fatal, Member, Node, NodeSlot, Parts, PeerName, Role,
    SharedTls, serve_peers,
};
use rustls::ClientConfig;
use rustls_pki_types::ServerName;
use state_machine::{NodeId, Replica as _};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use store::simulated::SimulatedDisk;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsConnector;
use tokio_util::sync::CancellationToken;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Status};

const OTHER_CLUSTER: ClusterId = ClusterId([0xd2; 16]);

/// The message of a port without a node. Its code, `Unavailable`, is also that of a failed connection.
const NO_NODE: &str = "this node is not a member yet";

/// The header of every call.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Header {
    #[prost(bytes = "vec", tag = "1")]
    cluster_id: Vec<u8>,
    #[prost(uint64, tag = "2")]
    from: u64,
    #[prost(uint64, tag = "3")]
    to: u64,
    #[prost(bytes = "vec", tag = "5")]
    incarnation: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Call {
    #[prost(message, optional, tag = "1")]
    header: Option<Header>,
}

/// Decodes any response, and ignores its fields.
#[derive(Clone, PartialEq, prost::Message)]
struct Anything {}

pub(crate) fn header(cluster: ClusterId, from: u64, to: u64) -> Option<Header> {
    Some(Header { cluster_id: cluster.0.to_vec(), from, to, incarnation: Vec::new() })
}

/// The header of a cluster that was restored from a snapshot file of [`CLUSTER`].
fn restored(from: u64, to: u64) -> Option<Header> {
    header(CLUSTER, from, to).map(|header| Header { incarnation: vec![9; 16], ..header })
}

pub(crate) async fn connect(member: &Member, tls: Arc<ClientConfig>) -> Channel {
    let name = PeerName { node: member.id(), cluster: CLUSTER }.to_string();
    let address = member.peer_addr.clone();
    let name = ServerName::try_from(name).expect("a DNS name");
    let connector = tower::service_fn(move |_| {
        let address = address.clone();
        let name = name.clone();
        let tls = Arc::clone(&tls);
        async move {
            let tcp = TcpStream::connect(address).await?;
            TlsConnector::from(tls).connect(name, tcp).await.map(TokioIo::new)
        }
    });
    Endpoint::from_static("http://peer").connect_with_connector_lazy(connector)
}

pub(crate) async fn call(
    member: &Member,
    tls: Arc<ClientConfig>,
    method: &str,
    header: Option<Header>,
) -> Result<(), Status> {
    call_on(connect(member, tls).await, method, header).await
}

async fn call_on(channel: Channel, method: &str, header: Option<Header>) -> Result<(), Status> {
    let mut grpc = tonic::client::Grpc::new(channel);
    grpc.ready().await.expect("a lazy channel is ready");
    let path = format!("/lockstep.raft.v1.RaftPeer/{method}").parse().expect("a path");
    let codec = tonic_prost::ProstCodec::<Call, Anything>::default();
    grpc.unary(tonic::Request::new(Call { header }), path, codec).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn certificate_claim_and_membership_must_agree() {
    let cluster = Cluster::start(2).await;
    let member = cluster.host(1).member.clone();
    let certificate = |node, id| cluster.authority.tls(NodeId(node), id).client;

    // Rows: the case, the caller's certificate, its header (cluster, from, to), the expected rejection.
    let rows = [
        ("its own call", certificate(2, CLUSTER), header(CLUSTER, 2, 1), None),
        ("no header", certificate(2, CLUSTER), None, Some("no_header")),
        ("claims to be another node", certificate(2, CLUSTER), header(CLUSTER, 1, 1), Some("forged_id")),
        (
            "claims to be in another cluster",
            certificate(2, CLUSTER),
            header(OTHER_CLUSTER, 2, 1),
            Some("other_cluster"),
        ),
        ("claims to be in another incarnation", certificate(2, CLUSTER), restored(2, 1), Some("other_incarnation")),
        ("certificate of another cluster", certificate(2, OTHER_CLUSTER), header(CLUSTER, 2, 1), Some("other_cluster")),
        ("meant for another node", certificate(2, CLUSTER), header(CLUSTER, 2, 7), Some("other_node")),
        ("no member", certificate(3, CLUSTER), header(CLUSTER, 3, 1), Some("no_member")),
    ];
    for method in ["ReadIndex", "Propose"] {
        for (what, tls, header, rejection) in rows.clone() {
            let response = call(&member, tls, method, header).await;
            match rejection {
                Some(reason) => {
                    let status = response.expect_err(what);
                    assert_eq!((status.code(), status.message()), (Code::PermissionDenied, reason), "{method}: {what}");
                }
                None => assert!(response.is_ok(), "{method}: {what}: {response:?}"),
            }
        }
    }

    // Consensus calls are checked, too: the certificate is node 1's, but the header claims node 2.
    for method in
        ["Vote", "PreVote", "Append", "AppendStream", "InstallSnapshot", "TransferSnapshot", "TransferLeader", "Recall"]
    {
        let response = call(&member, certificate(1, CLUSTER), method, header(CLUSTER, 2, 1)).await;
        assert_eq!(response.expect_err(method).message(), "forged_id", "{method}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_that_is_removed_is_rejected_on_its_open_connection() {
    let authority = Authority::new(CLUSTER);
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("bound").to_string();
    let member = Member { node_id: 1, peer_addr: address, ..Member::default() };

    let removed = Arc::new(AtomicBool::new(false));
    let caller = Caller::new({
        let removed = Arc::clone(&removed);
        let name = PeerName { node: NodeId(2), cluster: CLUSTER };
        move || if removed.load(Ordering::SeqCst) { CallerStatus::Removed } else { CallerStatus::Member(name) }
    });

    let handshakes = Arc::new(AtomicUsize::new(0));
    let handshake_counter = Arc::clone(&handshakes);
    let mut tls = authority.tls(NodeId(1), CLUSTER);
    tls.identify = Arc::new(move |_| {
        handshake_counter.fetch_add(1, Ordering::SeqCst);
        caller.clone()
    });

    let tls = Arc::new(SharedTls::new(tls));
    let stop = CancellationToken::new();
    tokio::spawn(serve_peers(listener, tls, NodeSlot::new(), ExtraRoutes::default(), stop.clone()));
    let channel = connect(&member, authority.tls(NodeId(2), CLUSTER).client).await;

    let methods = ["Append", "Vote", "PreVote", "TransferLeader", "Propose", "ReadIndex"];
    for method in methods {
        let status = call_on(channel.clone(), method, header(CLUSTER, 2, 1)).await.expect_err(method);
        assert_eq!((status.code(), status.message()), (Code::Unavailable, NO_NODE), "{method}");
    }

    removed.store(true, Ordering::SeqCst);
    for method in methods {
        let status = call_on(channel.clone(), method, header(CLUSTER, 2, 1)).await.expect_err(method);
        assert_eq!(status.code(), Code::PermissionDenied, "{method}");
    }
    assert_eq!(handshakes.load(Ordering::SeqCst), 1, "all calls use one connection");
    stop.cancel();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_certificate_of_another_authority_does_not_get_in() {
    let cluster = Cluster::start(1).await;
    let member = cluster.host(1).member.clone();
    let trusted = client_certified_by(&cluster.authority, &cluster);
    call(&member, trusted, "ReadIndex", header(CLUSTER, 1, 1)).await.expect("the cluster's authority is accepted");

    // The TLS alert races with the request, so the error code varies.
    let foreign = client_certified_by(&Authority::new(CLUSTER), &cluster);
    call(&member, foreign, "ReadIndex", header(CLUSTER, 1, 1)).await.expect_err("another authority is rejected");
}

/// A client with node 1's name in a certificate of `issuer`. It trusts the server, so only the server can reject.
fn client_certified_by(issuer: &Authority, cluster: &Cluster) -> Arc<ClientConfig> {
    let mut client = Arc::unwrap_or_clone(cluster.authority.anonymous());
    client.client_auth_cert_resolver = Arc::clone(&issuer.tls(NodeId(1), CLUSTER).client.client_auth_cert_resolver);
    Arc::new(client)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removed_node_is_rejected_and_a_not_yet_known_one_is_not() {
    let mut cluster = Cluster::start(3).await;
    cluster.hand_over(NodeId(1)).await;
    let leader = cluster.node(1);
    leader.remove(NodeId(3)).await.expect("removed");

    let member = cluster.host(leader.id().0).member.clone();
    let me = leader.id().0;
    let as_node = |node| cluster.authority.tls(NodeId(node), CLUSTER).client;
    let removed = call(&member, as_node(3), "PreVote", header(CLUSTER, 3, me)).await;
    assert_eq!(removed.expect_err("removed").message(), "no_member");

    // Node 9 is above all known ids, so it passes authorization. Only then does its empty request fail.
    let newer = call(&member, as_node(9), "PreVote", header(CLUSTER, 9, me)).await;
    assert_eq!(newer.expect_err("without a vote").code(), Code::InvalidArgument, "it is let in to be read");

    // Node 2 is down while all others are replaced. It still finds the cluster.
    cluster.kill(3).await;
    cluster.add_host(4).await;
    cluster.join(4).await;
    cluster.kill(2).await;
    cluster.add_host(5).await;
    cluster.join(5).await;
    cluster.hand_over(NodeId(4)).await;
    cluster.node(4).remove(NodeId(1)).await.expect("removed");
    cluster.kill(1).await;
    cluster.restart(2).await;
    propose(&cluster.node(2), 1, Put { key: "a".into(), value: "1".into() }).await.expect("agreed");
    assert_eq!(value(&*cluster.node(5).read().await.expect("a view"), "a").as_deref(), Some("1"));
    cluster.invariant_chains_are_equal().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_port_without_a_node_serves_the_other_routes_with_the_callers_identity() {
    let authority = Authority::new(CLUSTER);
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let member =
        Member { node_id: 1, peer_addr: listener.local_addr().expect("bound").to_string(), ..Member::default() };
    let tls = Arc::new(SharedTls::new(authority.tls(NodeId(1), CLUSTER)));
    let slot = NodeSlot::new();
    let close_port = CancellationToken::new();
    let mut extra = ExtraRoutes { open_paths: &["/who"], ..ExtraRoutes::default() };
    let router = extra.routes.axum_router_mut();
    *router = std::mem::take(router).route("/who", axum::routing::get(who));
    let serving = tokio::spawn(serve_peers(listener, Arc::clone(&tls), slot.clone(), extra, close_port.clone()));

    // Without a node, Raft calls fail, but the extra route works.
    let own = authority.tls(NodeId(2), CLUSTER).client;
    let status = call(&member, Arc::clone(&own), "ReadIndex", header(CLUSTER, 2, 1)).await.expect_err("no node");
    assert_eq!((status.code(), status.message()), (Code::Unavailable, NO_NODE));
    assert_eq!(get_who(&member, own).await, format!("2.{CLUSTER}.lockstep"));
    assert_eq!(get_who(&member, authority.anonymous()).await, "nobody");

    // Once a node is attached, the same port serves Raft calls.
    let parts = Parts {
        engine: Arc::new(SimulatedDisk::new().open()),
        machine: Arc::new(crate::kit::machine()),
        clock: Arc::new(TestClock::default()),
        transport: tls,
        evict: Arc::new(|_| {}),
        fatal: Fatal::hook(|_| {}),
    };
    let node = Node::start(Config::new(CLUSTER, member.clone()), parts).await.expect("it starts");
    assert!(slot.attach(Arc::clone(&node)));
    node.initialize().await.expect("born");
    until("it leads", || node.status().role == Role::Leader).await;
    let own = authority.tls(NodeId(1), CLUSTER).client;
    call(&member, own, "ReadIndex", header(CLUSTER, 1, 1)).await.expect("served");
    close_port.cancel();
    serving.await.expect("no panic").expect("the listener works");
}

async fn who(caller: Option<axum::Extension<Caller>>) -> String {
    match caller.map(|caller| caller.status()) {
        Some(CallerStatus::Member(name)) => name.to_string(),
        _ => "nobody".to_owned(),
    }
}

async fn get_who(member: &Member, tls: Arc<ClientConfig>) -> String {
    use http_body_util::BodyExt as _;
    use tower::ServiceExt as _;
    let channel = connect(member, tls).await;
    let request = http::Request::get("http://peer/who").body(tonic::body::Body::empty()).expect("a request");
    let response = channel.oneshot(request).await.expect("answered");
    let body = response.into_body().collect().await.expect("a body").to_bytes();
    String::from_utf8(body.to_vec()).expect("text")
}
