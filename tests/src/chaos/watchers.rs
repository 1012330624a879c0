//! Invariants I22 to I24: the clients of [`crate::streams`] at real nodes, over gRPC and in an account of their own.

use super::chaos_run::RECOVERY_TIMEOUT;
use super::{ChaosRun, Invariant};
use crate::streams::checker::{self, Guarantee, Violation};
use crate::streams::history::{End, Kind, Message, Request};
use crate::streams::{self, AccessKey, Node, Stream, Workload, coverage};
use crate::{Cluster, until};
use anyhow::{Context as _, Result};
use client::{Client, Credentials, Scope, Signing};
use prost::Message as _;
use proto::secret_watch::v1 as secrets;
use proto::watch::v1 as parameters;
use serde_json::Value;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use tokio::runtime::Runtime;
use tokio::task::JoinSet;
use tonic::metadata::MetadataMap;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Status, Streaming};
use tonic_prost::ProstCodec;

/// Its changes of policies do not make the load's writes start again.
const ACCOUNT: &str = "777788889999";
/// The time between two writes. A shorter one takes a noticeable share of unoptimized nodes.
const BEAT: Duration = Duration::from_millis(500);

/// The running clients. Dropping it ends them.
pub(super) struct Watchers {
    pub(super) workload: Arc<Workload>,
    tasks: JoinSet<()>,
}

impl Watchers {
    pub(super) fn new(cluster: &Cluster) -> Result<Self> {
        let nodes = u32::try_from(cluster.members().count() - cluster.pinned_node(0))?;
        Ok(Self { workload: Arc::new(Workload::new(BEAT, nodes)), tasks: JoinSet::new() })
    }

    /// Starts clients at every node that the load calls, including spares that may join later.
    pub(super) fn start(&mut self, cluster: &Cluster, runtime: &Runtime) -> Result<()> {
        let _inside = runtime.enter();
        let (id, secret) = cluster.credential_of(ACCOUNT)?;
        // The spares of a single node become clusters of their own, and a restored one would accept these clients.
        let count = if self.workload.history().is_single_node { 1 } else { cluster.zones().len() };
        for (number, zone) in cluster.zones().iter().enumerate().skip(cluster.pinned_node(0)).take(count) {
            let node = RealNode {
                number,
                region: cluster.region(),
                authority: zone.endpoint.trim_start_matches("http://").to_owned(),
                channel: Endpoint::from_shared(zone.endpoint.clone())?.connect_lazy(),
                root: Credentials::new(id.as_str(), secret.as_str()),
                client: cluster.client_of_key((&id, &secret), number),
            };
            let workload = Arc::clone(&self.workload);
            self.tasks.spawn(async move { workload.run(&node).await });
        }
        Ok(())
    }

    /// Lets the clients continue until their history is conclusive. Then stops them, and returns the violations.
    pub(super) fn check(&mut self, healed_at: u64) -> Result<Vec<String>> {
        let is_conclusive = || {
            let history = self.workload.history();
            coverage::shortfalls(&history, healed_at).is_empty() || !checker::violations(&history).is_empty()
        };
        // After a timeout, the shortfalls say what is missing.
        let _ = until("a conclusive history of streams", RECOVERY_TIMEOUT, || is_conclusive().then_some(()));
        self.tasks.try_join_next().transpose().context("a client of streams panicked")?;
        self.workload.stop();
        self.tasks.abort_all();

        let history = self.workload.history();
        let violations = checker::violations(&history).into_iter().map(numbered);
        let shortfalls = coverage::shortfalls(&history, healed_at).into_iter();
        Ok(violations.chain(shortfalls.map(|shortfall| format!("undecided: {shortfall}"))).collect())
    }
}

fn numbered(Violation { guarantee, evidence }: Violation) -> String {
    let invariant = match guarantee {
        Guarantee::Sequence => Invariant::StreamSequence,
        Guarantee::Freshness => Invariant::StreamFreshness,
        Guarantee::Revocation => Invariant::StreamRevocation,
    };
    format!("{invariant}: {evidence}")
}

impl ChaosRun {
    /// Waits until a node has open streams, before the scenario cuts it off.
    pub(super) fn hold_streams(&self, node: usize) -> Result<()> {
        let is_held = || self.watchers.workload.try_begin_cut(node as u64).then_some(());
        until("open streams at the node", RECOVERY_TIMEOUT, is_held)
    }

    /// Waits until the node has ended those streams, before the scenario connects it again.
    pub(super) fn wait_streams_ended(&self) {
        let workload = &self.watchers.workload;
        // The checker reports those that stay open.
        let _ = until("the streams end", Workload::CUT_MAX, || workload.has_cut_ended_streams().then_some(()));
        workload.end_cut();
    }

    /// Announces that a node's clock will be wrong, or that it is correct again.
    pub(super) fn set_wrong_clock(&self, node: usize, is_wrong: bool) {
        self.watchers.workload.set_wrong_clock(node as u64, is_wrong);
    }
}

/// Returns the time of the history of streams.
#[allow(clippy::disallowed_methods, reason = "checked_at and the conditions of policies use this clock")]
pub(super) fn now_millis() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64
}

struct RealNode {
    number: usize,
    region: &'static str,
    authority: String,
    /// For streams. Those of `client` would hide their messages and errors.
    channel: Channel,
    root: Credentials,
    client: Client,
}

impl Node for RealNode {
    type Stream = GrpcStream;

    fn id(&self) -> u64 {
        self.number as u64
    }

    fn now(&self) -> u64 {
        now_millis()
    }

    async fn call(&self, service: &str, operation: &str, body: Value) -> Option<Value> {
        self.client.call(service, operation, &body).await.ok()
    }

    async fn open(&self, request: &Request, user: Option<&AccessKey>) -> Result<GrpcStream, End> {
        let caller = user.map_or_else(|| self.root.clone(), credentials);
        let stream = match request.kind {
            Kind::Parameters => {
                self.watch::<parameters::WatchRequest, _>(request, &caller).await.map(GrpcStream::Parameters)
            }
            Kind::Secrets => self.watch::<secrets::WatchRequest, _>(request, &caller).await.map(GrpcStream::Secrets),
        };
        stream.map_err(end_of)
    }
}

impl RealNode {
    /// `Q` is the type of the request, and `A` that of the responses.
    async fn watch<Q, A>(&self, request: &Request, caller: &Credentials) -> Result<Streaming<A>, Status>
    where
        Q: prost::Message + Default + 'static,
        A: prost::Message + Default + 'static,
    {
        let service = request.kind.service();
        let path = format!("/lockstep.{service}.watch.v1.WatchService/Watch");
        let payload = streams::encode(request);
        let signing = Signing { authority: &self.authority, path: &path, target: None, payload: &payload };
        let now = UNIX_EPOCH + Duration::from_millis(now_millis());
        let headers = client::sign(caller, &Scope { region: self.region, service }, &signing, now);

        let mut call = tonic::Request::new(Q::decode(payload.as_slice()).expect("a request of Watch"));
        *call.metadata_mut() = MetadataMap::from_headers(headers);
        let path = path.parse().expect("a valid path");
        let mut grpc = tonic::client::Grpc::new(self.channel.clone());
        grpc.ready().await.map_err(|error| Status::unknown(error.to_string()))?;
        Ok(grpc.server_streaming(call, path, ProstCodec::<Q, A>::default()).await?.into_inner())
    }
}

fn credentials(key: &AccessKey) -> Credentials {
    let member = |name: &str| key[name].as_str().expect("an access key has both parts");
    Credentials::new(member("AccessKeyId"), member("SecretAccessKey"))
}

enum GrpcStream {
    Parameters(Streaming<parameters::WatchResponse>),
    Secrets(Streaming<secrets::WatchResponse>),
}

impl Stream for GrpcStream {
    async fn next(&mut self) -> Result<Message, End> {
        match self {
            Self::Parameters(stream) => Ok(streams::decode(Kind::Parameters, &receive(stream).await?.encode_to_vec())),
            Self::Secrets(stream) => Ok(streams::decode(Kind::Secrets, &receive(stream).await?.encode_to_vec())),
        }
    }
}

async fn receive<A>(stream: &mut Streaming<A>) -> Result<A, End> {
    stream.message().await.map_err(end_of)?.ok_or(End::Closed)
}

fn end_of(status: Status) -> End {
    match status.code() {
        Code::PermissionDenied => End::Denied,
        Code::Unavailable => End::Unavailable,
        _ => End::of_error(status.message()),
    }
}

#[cfg(test)]
#[path = "../streams/tests.rs"]
mod tests;
