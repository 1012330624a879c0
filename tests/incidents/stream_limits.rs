//! More streams arrive than a node can open or hold, and clients stop reading. Everybody else is still served.

use crate::node::{SOON, client, get, metric, put, single};
use crate::resources::with_memory_limit;
use anyhow::{Context as _, Result, ensure};
use bytes::Bytes;
use client::{Credentials, Scope, Signing};
use futures::future::try_join_all;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::client::conn::http2::{Builder, SendRequest};
use hyper_util::rt::{TokioExecutor, TokioIo};
use prost::Message;
use proto::ssm::v1::GetParameterRequest;
use proto::watch::v1::WatchRequest;
use tests::{Cluster, JsonClient, Options, until};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tonic::{Code, Status};

const QUIET: &str = "444455556666";
const WATCH: &str = "/lockstep.ssm.watch.v1.WatchService/Watch";
const GET_PARAMETER: &str = "/lockstep.ssm.v1.SsmService/GetParameter";
const HEALTH_WATCH: &str = "/grpc.health.v1.Health/Watch";

const STREAMS_PER_CONNECTION: usize = 256;
/// HTTP/2's default flow-control window, in bytes.
const WINDOW: u32 = 65_535;

/// A gRPC connection of the cluster's first account to its first node. Unlike a client, it hides no throttling.
struct Connection<'a> {
    cluster: &'a Cluster,
    sender: SendRequest<Full<Bytes>>,
}

impl<'a> Connection<'a> {
    /// The node can send `window` bytes of a response that nobody reads.
    async fn open(cluster: &'a Cluster, window: u32) -> Result<Self> {
        let socket = TcpStream::connect(cluster.zones()[0].endpoint.trim_start_matches("http://")).await?;
        socket.set_nodelay(true)?;
        let mut builder = Builder::new(TokioExecutor::new());
        let (sender, connection) = builder.initial_stream_window_size(window).handshake(TokioIo::new(socket)).await?;
        tokio::spawn(connection);
        Ok(Self { cluster, sender })
    }

    /// Returns the unread body of the response. Retries only UNAVAILABLE, as the clients of release 0.3.0 do for streams.
    async fn call(&self, path: &str, message: &impl Message) -> Result<Incoming> {
        let payload = message.encode_to_vec();
        let attempts = async {
            loop {
                let response = self.sender.clone().send_request(self.request(path, &payload)?).await?;
                match Status::from_header_map(response.headers()) {
                    None => return anyhow::Ok(response.into_body()),
                    Some(status) if status.code() == Code::Unavailable => {}
                    Some(status) => return Err(status.into()),
                }
            }
        };
        timeout(SOON, attempts).await?
    }

    fn request(&self, path: &str, payload: &[u8]) -> Result<hyper::Request<Full<Bytes>>> {
        let length = u32::try_from(payload.len())?.to_be_bytes();
        let framed = [&[0], &length[..], payload].concat();
        let request = hyper::Request::post(format!("http://lockstep{path}")).header("content-type", "application/grpc");
        let mut request = request.body(Full::from(framed))?;

        let (id, secret) = self.cluster.credentials();
        let scope = Scope { region: self.cluster.region(), service: "ssm" };
        let signing = Signing { authority: "lockstep", path, target: None, payload };
        #[allow(clippy::disallowed_methods, reason = "a client signs with the wall clock")]
        let now = std::time::SystemTime::now();
        request.headers_mut().extend(client::sign(&Credentials::new(id, secret), &scope, &signing, now));
        Ok(request)
    }
}

/// Opens more streams than fit into the request memory of one access key, in bursts that exceed an account's queue of calls.
async fn open_thousands(cluster: &Cluster, path: &str, message: &impl Message) -> Result<Vec<Incoming>> {
    const BURSTS: usize = 6;
    const CONNECTIONS_PER_BURST: usize = 3;
    let mut streams = Vec::new();
    for _ in 0..BURSTS {
        let connections = try_join_all((0..CONNECTIONS_PER_BURST).map(|_| Connection::open(cluster, WINDOW))).await?;
        let callers = connections.iter().flat_map(|connection| std::iter::repeat_n(connection, STREAMS_PER_CONNECTION));
        streams.extend(try_join_all(callers.map(|connection| connection.call(path, message))).await?);
    }
    Ok(streams)
}

fn watch_from(from_position: Option<i64>) -> WatchRequest {
    WatchRequest { path: Some("/app".to_owned()), recursive: Some(true), from_position }
}

/// A node with room for 1,024 streams, and for 2 MiB of their unsent messages.
fn small_node() -> Result<Cluster> {
    Cluster::start_with(Options { each: vec![with_memory_limit(64 << 20)], ..single() })
}

/// Runs `work` while `caller` reads the parameter `/p`. Fails if one of the reads does.
async fn beside_calls<T>(caller: &JsonClient, work: impl Future<Output = Result<T>>) -> Result<T> {
    let first_error = async {
        loop {
            if let Err(error) = get(caller, "/p").await {
                return error.context("another call failed");
            }
        }
    };
    tokio::select! {
        error = first_error => Err(error),
        result = work => result,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn thousands_of_streams_open_at_default_rates_and_fail_no_call() -> Result<()> {
    let cluster = Cluster::start_with(Options { request_rates: true, ..single() })?;
    let caller = client(&cluster, 0);
    put(&caller, "/p").await?;

    let streams = beside_calls(&caller, open_thousands(&cluster, WATCH, &watch_from(None))).await?;
    ensure!(metric(&cluster, 0, "lockstep_change_streams")? >= streams.len() as f64);
    // The client packages also watch the health of each node.
    let _health = beside_calls(&caller, open_thousands(&cluster, HEALTH_WATCH, &())).await?;
    get(&caller, "/p").await
}

#[tokio::test(flavor = "multi_thread")]
async fn an_account_gets_a_stream_while_another_has_all() -> Result<()> {
    let cluster = small_node()?;
    let mut streams = Vec::new();
    for _ in 0..4 {
        let connection = Connection::open(&cluster, WINDOW).await?;
        for _ in 0..STREAMS_PER_CONNECTION {
            streams.push(connection.call(WATCH, &watch_from(None)).await?);
        }
    }
    let excess = Connection::open(&cluster, WINDOW).await?.call(WATCH, &watch_from(None)).await;
    ensure!(excess.err().context("there is no limit")?.downcast::<Status>()?.code() == Code::ResourceExhausted);
    put(&client(&cluster, 0), "/p").await?;

    let mut stream = cluster.client_of_account(QUIET, 0)?.watch("/app", None);
    timeout(SOON, stream.begin()).await.context("it got no stream")??;
    until("a stream above the share ends", SOON, || {
        (metric(&cluster, 0, "lockstep_change_streams").ok()? <= streams.len() as f64).then_some(())
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn unread_messages_make_room_for_a_stream_that_is_read() -> Result<()> {
    let cluster = small_node()?;
    let mut start = cluster.client_at(0).watch("/app", None);
    start.begin().await?;
    let position = start.position();
    drop(start);

    // Their changes make a message of 27 KB.
    let names: Vec<_> = (0..30).map(|number| format!("/app/{number:0900}")).collect();
    let writer = client(&cluster, 0);
    for name in &names {
        put(&writer, name).await?;
    }

    let stalled = Connection::open(&cluster, 1_024).await?;
    let mut unread = Vec::new();
    for _ in 0..128 {
        unread.push(stalled.call(WATCH, &watch_from(position)).await?);
    }
    until("messages are dropped", SOON, || {
        (metric(&cluster, 0, "lockstep_change_stream_resets_total").ok()? > 32.0).then_some(())
    })?;

    let mut reader = cluster.client_at(0).watch("/app", position);
    for name in &names {
        ensure!(timeout(SOON, reader.next()).await??.name() == name);
    }
    let oldest = timeout(SOON, unread.remove(0).collect()).await?;
    ensure!(oldest.is_err(), "a stream that has lost a message ends without an error");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn unread_responses_do_not_stall_their_account() -> Result<()> {
    let cluster = Cluster::start_with(single())?;
    let (id, secret) = cluster.credential_of(QUIET)?;
    let quiet = JsonClient::new(&cluster.zones()[0].endpoint, cluster.region(), (&id, &secret));
    let busy = client(&cluster, 0);
    put(&quiet, "/p").await?;
    put(&busy, "/p").await?;

    // Twice as many calls as an account may run.
    let stalled = Connection::open(&cluster, 0).await?;
    let request = GetParameterRequest { name: Some("/p".to_owned()), ..Default::default() };
    let calls = try_join_all((0..STREAMS_PER_CONNECTION).map(|_| stalled.call(GET_PARAMETER, &request)));
    let _unread = beside_calls(&quiet, calls).await?;
    get(&busy, "/p").await
}
