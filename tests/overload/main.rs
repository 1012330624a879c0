//! One account sends more calls than a node can serve. It is throttled, other accounts are served, and memory
//! stays bounded. The benchmark's part `flood` measures their latency.
//!
//! The large bodies are sent at `nice 10`. Any other work would starve them until they time out, so these tests have a program
//! of their own and take turns. The flood has normal priority: a busy node would starve it, and its calls would wait in the client.

use anyhow::{Context, Result, ensure};
use client::{Credentials, Scope, Signing};
use prost::Message as _;
use proto::kms::v1::{CreateKeyRequest, EncryptRequest, EncryptResponse};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};
use tests::{ACCOUNT, Cluster, JsonClient, until_async};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tonic::client::Grpc;
use tonic::metadata::MetadataMap;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Status};
use tonic_prost::ProstCodec;
use tonic_types::StatusExt as _;

const PATH: &str = "/lockstep.kms.v1.KmsService/Encrypt";
const QUIET_ACCOUNT: &str = "444455556666";

/// Concurrent calls of the flooding account, more than ten times an idle node's limit for one account.
const FLOOD: usize = 1_500;
/// Number of HTTP/2 connections that share these calls.
const FLOOD_CHANNELS: usize = 8;

/// Number of rounds without and with the flood, and their length.
const ROUNDS: usize = 3;
const ROUND: Duration = Duration::from_secs(3);
/// Maximum number of rounds on a machine that is too slow to get enough calls throttled.
const ROUNDS_MAX: usize = 30;
/// Interval between the quiet account's calls.
const CALL_INTERVAL: Duration = Duration::from_millis(10);
/// Time until the flood's connections are open and the node has measured its load.
const RAMP_UP: Duration = Duration::from_secs(1);

/// A signed Encrypt request. AWS accepts it repeatedly for five minutes.
#[derive(Clone)]
struct Call {
    channel: Channel,
    metadata: MetadataMap,
    message: EncryptRequest,
}

impl Call {
    /// Returns a request of one account to one node.
    async fn of(cluster: &Cluster, node: usize, account: &str, channel: Channel) -> Result<Self> {
        let (access_key_id, secret) = cluster.credential_of(account)?;
        let endpoint = &cluster.zones()[node].endpoint;
        let client = client::Client::builder(cluster.region()).credentials(&access_key_id, &secret);
        let client = client.endpoint(endpoint).build()?;
        let key = client.kms().create_key(CreateKeyRequest::default()).await?.into_inner();
        let key_id = key.key_metadata.and_then(|metadata| metadata.key_id);
        let message = EncryptRequest { key_id, plaintext: Some(vec![7; 256].into()), ..Default::default() };

        let credentials = Credentials::new(access_key_id, secret);
        let scope = Scope { region: cluster.region(), service: "kms" };
        let payload = message.encode_to_vec();
        let authority = endpoint.trim_start_matches("http://");
        let request = Signing { authority, path: PATH, target: None, payload: &payload };
        let metadata = MetadataMap::from_headers(client::sign(&credentials, &scope, &request, now()));
        Ok(Self { channel, metadata, message })
    }

    async fn send(&self) -> Result<(), Status> {
        let mut grpc = Grpc::new(self.channel.clone());
        grpc.ready().await.map_err(|cause| Status::unavailable(cause.to_string()))?;
        let mut request = tonic::Request::new(self.message.clone());
        *request.metadata_mut() = self.metadata.clone();
        let path = hyper::http::uri::PathAndQuery::from_static(PATH);
        grpc.unary(request, path, ProstCodec::<EncryptRequest, EncryptResponse>::default()).await.map(drop)
    }
}

#[allow(clippy::disallowed_methods, reason = "a client signs with the wall clock")]
fn now() -> std::time::SystemTime {
    std::time::SystemTime::now()
}

/// Responses to the flood.
#[derive(Default)]
struct Flood {
    stop: AtomicBool,
    succeeded: AtomicUsize,
    throttled: AtomicUsize,
    /// The first unexpected response.
    unexpected: std::sync::Mutex<Option<Status>>,
}

impl Flood {
    /// Repeats a call and counts the responses, until `stop` is set or an unexpected error arrives.
    async fn call_until_stopped(&self, call: Call) {
        while !self.stop.load(Ordering::Relaxed) {
            match call.send().await {
                Ok(()) => self.succeeded.fetch_add(1, Ordering::Relaxed),
                Err(status) if is_throttling(&status) => self.throttled.fetch_add(1, Ordering::Relaxed),
                Err(status) => {
                    self.unexpected.lock().expect("nobody panics with it").get_or_insert(status);
                    return;
                }
            };
        }
    }
}

/// Returns true for AWS's throttling error, and for the stream reset after too many errors.
fn is_throttling(status: &Status) -> bool {
    let reason = status.get_error_details().error_info().map(|info| info.reason.clone());
    status.code() == Code::ResourceExhausted && reason.is_none_or(|reason| reason == "ThrottlingException")
}

/// Threads for the load, apart from those of the measured caller.
struct LoadRuntime(Option<tokio::runtime::Runtime>);

impl LoadRuntime {
    fn start(niceness: i32) -> Result<Self> {
        let mut builder = tokio::runtime::Builder::new_multi_thread();
        let be_nice = move || {
            let _ = rustix::process::nice(niceness); // on Linux this affects only this thread
        };
        Ok(Self(Some(builder.worker_threads(2).enable_all().on_thread_start(be_nice).build()?)))
    }

    fn spawn<F>(&self, load: F) -> tokio::task::JoinHandle<F::Output>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        self.0.as_ref().expect("there until it is dropped").spawn(load)
    }
}

impl Drop for LoadRuntime {
    fn drop(&mut self) {
        // A runtime must not block on the end of another one.
        self.0.take().expect("dropped once").shutdown_background();
    }
}

/// Returns the quiet account's p99 latency over one round, in milliseconds. None of its calls may fail.
async fn p99(call: &Call) -> Result<f64> {
    let mut ticks = tokio::time::interval(CALL_INTERVAL);
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let begun = Instant::now();
    let mut times = Vec::new();
    while begun.elapsed() < ROUND {
        ticks.tick().await;
        let sent = Instant::now();
        call.send().await.context("the quiet account's call")?;
        times.push(sent.elapsed().as_secs_f64() * 1_000.0);
    }

    times.sort_by(f64::total_cmp);
    Ok(times[times.len() * 99 / 100])
}

/// Returns a line of proc_pid_status(5), in bytes.
fn memory(pid: u32, line: &str) -> Result<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status"))?;
    let found = status.lines().find_map(|found| found.strip_prefix(line)?.strip_prefix(':')).context("no such line")?;
    Ok(found.trim().trim_end_matches(" kB").parse::<u64>()? * 1024)
}

/// Returns the number of threads of a process whose names have this prefix.
fn threads(pid: u32, prefix: &str) -> Result<usize> {
    let names = std::fs::read_dir(format!("/proc/{pid}/task"))?
        .map(|task| Ok(std::fs::read_to_string(task?.path().join("comm"))?))
        .collect::<Result<Vec<_>>>()?;
    Ok(names.iter().filter(|name| name.starts_with(prefix)).count())
}

async fn channel(cluster: &Cluster, node: usize) -> Result<Channel> {
    Ok(Endpoint::from_shared(cluster.zones()[node].endpoint.clone())?.connect().await?)
}

/// Results of a flood.
struct Measurements {
    /// The quiet account's p99 latency of each round in milliseconds, without and with the flood.
    alone: Vec<f64>,
    flooded: Vec<f64>,
}

/// Alternates between rounds without and with the flood. On any machine, the flood gets AWS's throttling errors but
/// some of its calls succeed, no call of the quiet account fails, and memory is bounded.
#[allow(clippy::print_stderr, reason = "the figures of a run by hand")]
async fn flood(rounds: usize) -> Result<Measurements> {
    const MEMORY_MAX: u64 = 512 << 20;
    let cluster = Cluster::start()?;
    let leader = cluster.wait_leader()?;
    for (prefix, count) in [("raft-", 2), ("calls-", std::thread::available_parallelism()?.get())] {
        let found = threads(cluster.pids()[leader], prefix)?;
        ensure!(found >= count, "{found} threads {prefix}: consensus and callers are to have their own");
    }

    let quiet = Call::of(&cluster, leader, QUIET_ACCOUNT, channel(&cluster, leader).await?).await?;
    let runtime = LoadRuntime::start(0)?;
    let flood = Call::of(&cluster, leader, ACCOUNT, channel(&cluster, leader).await?).await?;
    let mut calls = Vec::new();
    for _ in 0..FLOOD_CHANNELS {
        let endpoint = Endpoint::from_shared(cluster.zones()[leader].endpoint.clone())?;
        // Connect on the load's threads, so that the connection's own task runs there too.
        let channel = runtime.spawn(async move { endpoint.connect().await }).await??;
        calls.push(Call { channel, ..flood.clone() });
    }

    p99(&quiet).await?; // opens the connection and fills caches
    let mut alone = Vec::new();
    let mut flooded = Vec::new();
    let mut succeeded = 0;
    let mut throttled = 0;
    // A slow machine needs more rounds until enough calls were throttled to prove an overload.
    while flooded.len() < rounds || (throttled <= FLOOD && flooded.len() < ROUNDS_MAX) {
        alone.push(p99(&quiet).await?);
        let round = run_flooded_round(&runtime, &calls, &quiet).await?;
        flooded.push(round.quiet_p99);
        succeeded += round.succeeded;
        throttled += round.throttled;
    }

    eprintln!(
        "p99 in ms alone {alone:.1?}, flooded {flooded:.1?}; the flood: {succeeded} answered, {throttled} throttled"
    );
    ensure!(throttled > FLOOD, "the flood was none: {throttled} calls were throttled, {succeeded} answered");
    ensure!(succeeded > 0, "the flooding account is served too");
    let peak = memory(cluster.pids()[leader], "VmHWM")?;
    eprintln!("the leader's memory at its peak: {} MiB", peak >> 20);
    ensure!(peak < MEMORY_MAX, "the node took {} MiB", peak >> 20);
    Ok(Measurements { alone, flooded })
}

/// The quiet account's latency in one round, and the numbers of the flood's calls by their result.
struct FloodedRound {
    quiet_p99: f64,
    succeeded: usize,
    throttled: usize,
}

/// Runs one round with the flood.
async fn run_flooded_round(runtime: &LoadRuntime, calls: &[Call], quiet: &Call) -> Result<FloodedRound> {
    let flood = Arc::<Flood>::default();
    let start = |number: usize| {
        let flood = flood.clone();
        let call = calls[number % calls.len()].clone();
        runtime.spawn(async move { flood.call_until_stopped(call).await })
    };
    let callers: Vec<_> = (0..FLOOD).map(start).collect();
    tokio::time::sleep(RAMP_UP).await; // the flood builds up
    let quiet_p99 = p99(quiet).await?;

    flood.stop.store(true, Ordering::Relaxed);
    for caller in callers {
        caller.await?;
    }
    let unexpected = flood.unexpected.lock().expect("nobody panics with it").take();
    ensure!(unexpected.is_none(), "the flood was answered {unexpected:?}");
    Ok(FloodedRound {
        quiet_p99,
        succeeded: flood.succeeded.load(Ordering::Relaxed),
        throttled: flood.throttled.load(Ordering::Relaxed),
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn the_flood_of_one_account_is_throttled_and_fails_no_call_of_another() -> Result<()> {
    /// Allowance for a busy machine, added to ten times the quiet account's latency without the flood.
    const BUSY_MS: f64 = 100.0;
    let Measurements { alone, flooded } = flood(ROUNDS).await?;
    // Compare the best round with the flood to the worst without: a flood slows every round, other work only some.
    let slowest = alone.iter().copied().fold(0.0, f64::max);
    let fastest = flooded.iter().copied().fold(f64::MAX, f64::min);
    ensure!(fastest <= 10.0 * slowest + BUSY_MS, "p99 rose from {alone:.1?} to {flooded:.1?} ms");
    Ok(())
}

/// Sends a PutParameter of nearly the maximum body size, without its last byte.
async fn hold_a_large_body(address: String, secret: Arc<(String, String)>, region: &'static str) -> Result<TcpStream> {
    const BODY_BYTES: usize = 1024 * 1024;
    let target = "AmazonSSM.PutParameter";
    let body = format!("{{\"Name\":\"/large\",\"Type\":\"String\",\"Value\":\"{}\"}}", "v".repeat(BODY_BYTES - 64));
    let credentials = Credentials::new(&secret.0, &secret.1);
    let request = Signing { authority: &address, path: "/", target: Some(target), payload: body.as_bytes() };
    let headers = client::sign(&credentials, &Scope { region, service: "ssm" }, &request, now());
    let mut head = format!("POST / HTTP/1.1\r\nhost: {address}\r\ncontent-type: application/x-amz-json-1.1\r\n");
    for (name, value) in &headers {
        head += &format!("{name}: {}\r\n", value.to_str()?);
    }
    head += &format!("content-length: {}\r\n\r\n", body.len());
    let mut stream = TcpStream::connect(&address).await?;
    stream.write_all(head.as_bytes()).await?;
    // The connection may be closed after an error.
    let _ = stream.write_all(&body.as_bytes()[..body.len() - 1]).await;
    Ok(stream)
}

#[tokio::test(flavor = "multi_thread")]
async fn many_large_bodies_take_no_more_memory_than_there_is_for_them() -> Result<()> {
    const BODIES: usize = 400;
    /// Bodies may use 128 MiB in total, and half of that for one access key. The rest is for buffers of connections and
    /// the allocator.
    const GROWTH_MAX: u64 = 256 << 20;
    let cluster = Cluster::start()?;
    let node = cluster.wait_leader()?;
    let pid = cluster.pids()[node];
    let address = cluster.zones()[node].endpoint.trim_start_matches("http://").to_owned();
    let (access_key_id, secret) = cluster.credentials();
    let secret = Arc::new((access_key_id.to_owned(), secret.to_owned()));
    let before = memory(pid, "VmRSS")?;

    let runtime = LoadRuntime::start(10)?;
    let senders: Vec<_> = (0..BODIES)
        .map(|_| runtime.spawn(hold_a_large_body(address.clone(), secret.clone(), cluster.region())))
        .collect();
    let mut held = Vec::new();
    for sender in senders {
        held.push(sender.await??);
    }

    // A request of another account from the same address succeeds meanwhile.
    let other = cluster.credential_of(QUIET_ACCOUNT)?;
    let other = JsonClient::new(&cluster.zones()[node].endpoint, cluster.region(), (&other.0, &other.1));
    let name = serde_json::json!({"Name": "/other", "Type": "String", "Value": "v".repeat(4_000)});
    let put = other.call("ssm", "PutParameter", name).await?;
    ensure!(put.is_ok(), "another account is refused: {put:?}");

    // The growth from the resident memory before (VmRSS) to its peak (VmHWM).
    let peak = memory(pid, "VmHWM")?.saturating_sub(before);
    eprintln!("{BODIES} bodies of 1 MiB took {} MiB", peak >> 20);
    ensure!(peak < GROWTH_MAX, "the bodies took {} MiB", peak >> 20);

    // An error is sent after the body, or after five seconds. Accepted requests wait for their last byte. On a busy machine, a
    // connection can end without its error: if the node closes it before it has read everything that was sent.
    let responses = held.iter_mut().map(|stream| async {
        let mut response = vec![0; 512];
        // A timeout means that the request was accepted, and yields `None`.
        let read = tokio::time::timeout(Duration::from_secs(15), stream.read(&mut response)).await.ok()?;
        response.truncate(read.unwrap_or(0));
        Some(response)
    });
    let rejected: Vec<_> = futures::future::join_all(responses).await.into_iter().flatten().collect();
    let errors: Vec<_> = rejected.iter().filter(|response| !response.is_empty()).collect();
    for error in &errors {
        let error = String::from_utf8_lossy(error);
        ensure!(error.contains("400 Bad Request") && error.contains("ThrottlingException"), "{error}");
    }
    ensure!(!errors.is_empty(), "no refusal has an answer");
    let count = rejected.len();
    ensure!(count >= BODIES / 2, "{count} bodies of {BODIES} were refused: the test shows nothing");

    drop(held);
    // The node then serves as before.
    let wire = JsonClient::new(&cluster.zones()[node].endpoint, cluster.region(), cluster.credentials());
    let put = || async {
        let name =
            serde_json::json!({"Name": "/after", "Type": "String", "Value": "v".repeat(4_000), "Overwrite": true});
        wire.call("ssm", "PutParameter", name).await.ok()?.ok()
    };
    until_async("the room is given back", Duration::from_secs(60), put).await?;
    Ok(())
}
