//! A channel to all nodes. It signs each attempt, and tries the next node if one does not respond.
//!
//! All attempts of a call have the same `amz-sdk-invocation-id`. The cluster uses it to execute a call only once.
//! `amz-sdk-request` has the number of the attempt, which tells a node that an earlier attempt may still be running.

use crate::condition::{IF_MATCH, SUFFIX};
use crate::limits::{
    ATTEMPT_TIME_MAX, ATTEMPTS_MAX, CALL_TIME_MAX, REQUEST_BYTES_MAX, ROUND_PAUSE, STREAM_OPEN_TIME_MAX,
    response_bytes_max,
};
use crate::node::Node;
use crate::provider::Doubt;
use crate::signature::{Credentials, Scope, Signing, sign};
use crate::{CredentialProvider, retry, tls};
use bytes::Bytes;
use http::{HeaderMap, HeaderValue, Request, Response};
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::{Context, Poll};
use std::time::{Duration, SystemTime};
use tonic::body::Body;
use tonic::{Code, Status};
use tower::{Service, ServiceExt};

/// Bytes in front of a gRPC message: a flag and a length.
const FRAME_BYTES: usize = 5;

/// The client adds this header to the response to a retry.
const RETRIED: &str = "x-lockstep-retried";

/// True if an attempt without a response came before this error. Then a call may have taken effect although it was throttled,
/// or its credentials were rejected.
pub fn was_retried(status: &Status) -> bool {
    status.metadata().contains_key(RETRIED)
}

/// Sends calls to the nodes. Cheap to clone; clones share connections and the preferred node.
#[derive(Clone)]
pub struct Transport(pub(crate) Arc<Shared>);

pub(crate) struct Shared {
    pub(crate) nodes: Vec<Node>,
    pub(crate) region: String,
    /// `None` if the client certificate authenticates the calls.
    pub(crate) provider: Option<CredentialProvider>,
    /// The Region and the role of calls with the client certificate.
    certificate_headers: HeaderMap,
    /// The index of the node that the next call tries first.
    pub(crate) preferred: AtomicUsize,
}

/// One call, which can be sent several times.
struct Outgoing {
    doubt: Doubt,
    parts: http::request::Parts,
    body: Bytes,
    service: &'static str,
}

impl Transport {
    pub(crate) fn new(
        nodes: Vec<Node>,
        region: String,
        provider: Option<CredentialProvider>,
        certificate_headers: HeaderMap,
    ) -> Self {
        Self(Arc::new(Shared { nodes, region, provider, certificate_headers, preferred: AtomicUsize::new(0) }))
    }
}

impl Service<Request<Body>> for Transport {
    type Response = Response<Body>;
    type Error = Status;
    type Future = Pin<Box<dyn Future<Output = Result<Response<Body>, Status>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Status>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let shared = Arc::clone(&self.0);
        let limit = deadline(&request).unwrap_or(CALL_TIME_MAX);
        Box::pin(async move {
            let call = Outgoing::collect(request).await?;
            let timed_out = |_| Status::deadline_exceeded("no node responded before the deadline");
            tokio::time::timeout(limit, shared.send(&call, limit)).await.map_err(timed_out)?
        })
    }
}

impl Shared {
    /// Returns the headers that authenticate a request: its signature, or those that go with the client certificate.
    pub(crate) fn authenticate(
        &self,
        credentials: Option<&Credentials>,
        scope: &Scope<'_>,
        request: &Signing<'_>,
    ) -> HeaderMap {
        if let Some(credentials) = credentials {
            return sign(credentials, scope, request, now());
        }
        let mut headers = self.certificate_headers.clone();
        if let Some(target) = request.target {
            headers.insert("x-amz-target", HeaderValue::from_str(target).expect("an operation's name is ASCII"));
        }
        headers
    }

    /// Prefers the node that is `distance` places after a failed one.
    fn leave_node(&self, node_index: usize, distance: usize) {
        let next = (node_index + distance) % self.nodes.len();
        // Another call may already have found a node that responds. That node stays preferred.
        let _ = self.preferred.compare_exchange(node_index, next, Ordering::Relaxed, Ordering::Relaxed);
    }

    /// The credentials for the next call. UNAVAILABLE if their source fails, because a retry may succeed.
    async fn credentials(&self) -> Result<Option<Credentials>, Status> {
        let Some(provider) = &self.provider else { return Ok(None) };
        let session = provider.session().await.map_err(|cause| Status::unavailable(cause.to_string()))?;
        Ok(Some(session.credentials))
    }

    /// True if the response rejects the credentials, and a retry gets other ones.
    fn should_reauthenticate(&self, used: Option<&Credentials>, response: &Response<Body>) -> bool {
        let code = response.headers().get("grpc-status").map(|code| Code::from_bytes(code.as_bytes()));
        code == Some(Code::Unauthenticated)
            && self.provider.as_ref().zip(used).is_some_and(|(provider, used)| provider.reject(used))
    }

    /// Sends a call, and once more if its first attempt's credentials are rejected. The caller enforces `limit`.
    async fn send(&self, call: &Outgoing, limit: Duration) -> Result<Response<Body>, Status> {
        let credentials = self.credentials().await?;
        let response = self.send_as(credentials.as_ref(), call, limit).await?;
        if !self.should_reauthenticate(credentials.as_ref(), &response) || call.doubt.is_raised() {
            return Ok(response);
        }
        self.send_as(self.credentials().await?.as_ref(), call, limit).await
    }

    /// Tries the nodes until one responds.
    async fn send_as(
        &self,
        credentials: Option<&Credentials>,
        call: &Outgoing,
        limit: Duration,
    ) -> Result<Response<Body>, Status> {
        // If a node is silent, there is always time left for another node.
        let attempt_time_max = ATTEMPT_TIME_MAX.min(if self.nodes.len() > 1 { limit / 2 } else { limit });
        let first = self.preferred.load(Ordering::Relaxed);
        let mut last_error = Status::unavailable("no node responded");
        let attempts = ATTEMPTS_MAX.max(self.nodes.len());

        for attempt in 0..attempts {
            if attempt > 0 && attempt % self.nodes.len() == 0 {
                tokio::time::sleep(ROUND_PAUSE).await;
            }

            let node_index = (first + attempt) % self.nodes.len();
            let failover_guard = FailoverGuard { shared: self, node_index };
            let attempt_header =
                HeaderValue::from_str(&format!("attempt={}; max={attempts}", attempt + 1)).expect("ASCII");
            let mut request = call.signed(self, credentials, &self.nodes[node_index]);
            request.headers_mut().insert("amz-sdk-request", attempt_header);

            match Self::attempt(request, &self.nodes[node_index], attempt_time_max).await {
                Ok(mut response) => {
                    failover_guard.succeeded();
                    if call.doubt.is_raised() {
                        response.headers_mut().insert(RETRIED, HeaderValue::from_static("true"));
                    }
                    return Ok(response);
                }
                Err(_) if tls::is_untrusted(last_error.message()) => {}
                Err(status) => last_error = status,
            }
            call.doubt.raise();
        }
        Err(last_error)
    }

    /// Sends the call to one node and collects its whole response. An error means that another node should be tried.
    async fn attempt(request: Request<Body>, node: &Node, time_max: Duration) -> Result<Response<Body>, Status> {
        let bytes_max = response_bytes_max(service_of(request.uri().path()));
        let exchange = async {
            let mut channel = node.channel();
            let channel = channel.ready().await.map_err(unreachable_node)?;
            collect(channel.call(request).await.map_err(unreachable_node)?, bytes_max).await
        };
        match tokio::time::timeout(time_max, exchange).await {
            Ok(response) => response,
            Err(_) => Err(Status::unavailable("the node did not respond in time")),
        }
    }
}

/// Sends calls whose response is a stream, to one node. The caller opens a broken stream again.
#[derive(Clone)]
pub(crate) struct StreamTransport {
    shared: Arc<Shared>,
    node_index: usize,
}

impl Service<Request<Body>> for StreamTransport {
    type Response = Response<Body>;
    type Error = Status;
    type Future = Pin<Box<dyn Future<Output = Result<Response<Body>, Status>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Status>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let Self { shared, node_index } = self.clone();
        Box::pin(async move {
            let call = Outgoing::collect(request).await?;
            let credentials = shared.credentials().await?;
            let response = shared.open_stream(node_index, credentials.as_ref(), &call).await?;
            if !shared.should_reauthenticate(credentials.as_ref(), &response) {
                return Ok(response);
            }
            shared.open_stream(node_index, shared.credentials().await?.as_ref(), &call).await
        })
    }
}

impl Shared {
    async fn open_stream(
        &self,
        node_index: usize,
        credentials: Option<&Credentials>,
        call: &Outgoing,
    ) -> Result<Response<Body>, Status> {
        let node = &self.nodes[node_index];
        let failover_guard = FailoverGuard { shared: self, node_index };
        let request = call.signed(self, credentials, node);

        let exchange = async {
            let mut channel = node.channel();
            let channel = channel.ready().await.map_err(unreachable_node)?;
            channel.call(request).await.map_err(unreachable_node)
        };
        let timed_out = |_| Status::unavailable("the node did not respond in time");
        let response = tokio::time::timeout(STREAM_OPEN_TIME_MAX, exchange).await.map_err(timed_out)??;

        failover_guard.succeeded();
        Ok(response)
    }
}

impl StreamTransport {
    pub(crate) fn new(transport: &Transport) -> Self {
        Self { shared: Arc::clone(&transport.0), node_index: 0 }
    }

    /// Chooses the node of the next stream.
    pub(crate) fn select_preferred(&mut self) {
        self.node_index = self.shared.preferred.load(Ordering::Relaxed);
    }

    /// Moves on to the next node, after a stream has failed to open.
    pub(crate) fn prefer_next(&self) {
        self.shared.leave_node(self.node_index, 1);
    }

    /// Moves on to a random other node, so that the streams of a failed one spread over all of them.
    pub(crate) fn prefer_any_other(&self) {
        let others = self.shared.nodes.len() - 1;
        self.shared.leave_node(self.node_index, 1 + usize::from(retry::random()) % others.max(1));
    }
}

/// The node of the current attempt. If the attempt fails, the next call starts at another node. A deadline or a cancelled call
/// during the attempt also counts as a failure.
struct FailoverGuard<'a> {
    shared: &'a Shared,
    node_index: usize,
}

impl FailoverGuard<'_> {
    fn succeeded(self) {
        self.shared.preferred.store(self.node_index, Ordering::Relaxed);
        // Skip `drop`, which would move on to the next node.
        std::mem::forget(self);
    }
}

impl Drop for FailoverGuard<'_> {
    fn drop(&mut self) {
        self.shared.leave_node(self.node_index, 1);
    }
}

impl Outgoing {
    async fn collect(request: Request<Body>) -> Result<Self, Status> {
        let (mut parts, body) = request.into_parts();
        let bytes_max = if service_of(parts.uri.path()) == proto::values::SERVICE.grpc_service {
            proto::values::REQUEST_BYTES_MAX
        } else {
            REQUEST_BYTES_MAX
        };
        let body = Limited::new(body, bytes_max + FRAME_BYTES).collect().await;
        let body = body.map_err(|_| Status::invalid_argument("the request is too large"))?.to_bytes();

        if parts.headers.contains_key(IF_MATCH) {
            parts.uri =
                format!("{}{SUFFIX}", parts.uri).parse().map_err(|_| Status::invalid_argument("invalid method"))?;
        }

        let id = uuid::Uuid::new_v4().to_string();
        parts.headers.insert("amz-sdk-invocation-id", HeaderValue::from_str(&id).expect("a UUID is ASCII"));
        let service = signing_name(parts.uri.path()).ok_or_else(|| Status::unimplemented("not a Lockstep service"))?;
        Ok(Self { parts, body, service, doubt: Doubt::default() })
    }

    fn signed(&self, shared: &Shared, credentials: Option<&Credentials>, node: &Node) -> Request<Body> {
        let scope = Scope { region: &shared.region, service: self.service };
        let request = Signing {
            authority: &node.authority,
            path: self.parts.uri.path(),
            target: None,
            payload: self.body.get(FRAME_BYTES..).unwrap_or_default(),
        };
        let signature = shared.authenticate(credentials, &scope, &request);

        let mut parts = self.parts.clone();
        parts.headers.extend(signature);
        let body = Full::new(self.body.clone()).map_err(|never| match never {});
        Request::from_parts(parts, Body::new(body))
    }
}

/// Returns the signing name for a path: `kms` for `/lockstep.kms.v1.KmsService/Encrypt`.
fn signing_name(path: &str) -> Option<&'static str> {
    let name = path.strip_prefix('/')?.split('/').next()?;
    let mut services = proto::all_services().iter().chain(proto::all_own_services());
    Some(services.find(|service| !name.is_empty() && service.grpc_service == name)?.name)
}

/// The service in the path of a call.
fn service_of(path: &str) -> &str {
    path.split('/').nth(1).unwrap_or_default()
}

/// The caller's timeout, from [`tonic::Request::set_timeout`].
fn deadline(request: &Request<Body>) -> Option<Duration> {
    proto::grpc_timeout(request.headers().get("grpc-timeout")?.to_str().ok()?)
}

/// Collects the whole response, because a node may die or stall after its first bytes.
async fn collect(response: Response<Body>, bytes_max: usize) -> Result<Response<Body>, Status> {
    let (parts, body) = response.into_parts();
    let body = match Limited::new(body, bytes_max + FRAME_BYTES).collect().await {
        Ok(body) => body,
        // Return the error as a response, so that no other node is tried: each would send the same.
        Err(cause) if cause.is::<LengthLimitError>() => {
            return Ok(Status::resource_exhausted("the response is too large").into_http());
        }
        Err(cause) => return Err(Status::unavailable(format!("the node's response was truncated: {cause}"))),
    };

    // An error response without a message has its status in the headers.
    let status = Status::from_header_map(&parts.headers);
    match status.or_else(|| body.trailers().and_then(Status::from_header_map)) {
        Some(status) if status.code() == Code::Unavailable => Err(status),
        // A proxy has no node behind it, or a node died between message and status.
        None if parts.status.is_success() || parts.status.is_server_error() => {
            Err(Status::unavailable(format!("the response has no gRPC status (HTTP {})", parts.status.as_u16())))
        }
        _ => Ok(Response::from_parts(parts, Body::new(body))),
    }
}

fn unreachable_node(cause: tonic::transport::Error) -> Status {
    let causes = std::iter::successors(Some(&cause as &dyn std::error::Error), |cause| cause.source());
    let mut causes: Vec<String> = causes.map(ToString::to_string).collect();
    causes.dedup();
    Status::unavailable(format!("the node cannot be reached: {}", causes.join(": ")))
}

#[allow(clippy::disallowed_methods, reason = "a client signs with the wall clock; there is no state to keep in step")]
pub(crate) fn now() -> SystemTime {
    SystemTime::now()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_signing_name_comes_from_the_service() {
        for (path, name) in [
            ("/lockstep.kms.v1.KmsService/Encrypt", Some("kms")),
            ("/lockstep.secretsmanager.v1.SecretsManagerService/GetSecretValue", Some("secretsmanager")),
            ("/lockstep.acmpca.v1.AcmPcaService/ListTags", Some("acm-pca")),
            ("/lockstep.cloudwatch.v1.CloudWatchService/ListMetrics", Some("monitoring")),
            ("/lockstep.ssm.watch.v1.WatchService/Watch", Some("ssm")),
            ("/lockstep.cluster.v1.ClusterService/DescribeCluster", Some("lockstep")),
            ("/grpc.health.v1.Health/Check", None),
            ("//Check", None),
        ] {
            assert_eq!(signing_name(path), name, "{path}");
        }
    }

    #[test]
    fn a_deadline_is_read_as_tonic_writes_it() {
        for wanted in [Duration::from_nanos(7), Duration::from_millis(1500), Duration::from_secs(36_000)] {
            let mut request = tonic::Request::new(());
            request.set_timeout(wanted);
            let text = request.metadata().get("grpc-timeout").expect("just set").to_str().expect("ASCII");
            let request = Request::builder().header("grpc-timeout", text).body(Body::empty()).expect("a request");
            assert_eq!(deadline(&request), Some(wanted));
        }
        for text in ["", "S", "5", "5x", "-1S", "é"] {
            let request =
                Request::builder().header("grpc-timeout", text.as_bytes()).body(Body::empty()).expect("a request");
            assert_eq!(deadline(&request), None, "{text:?}");
        }
    }

    /// Returns a client of nodes that accept connections and never respond.
    async fn silent(count: usize) -> (crate::Client, Vec<tokio::net::TcpListener>) {
        let mut builder = crate::Client::builder("us-east-1").credentials("id", "secret");
        let mut nodes = Vec::new();
        for _ in 0..count {
            let node = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
            builder = builder.endpoint(format!("http://{}", node.local_addr().expect("a bound port")));
            nodes.push(node);
        }
        (builder.build().expect("complete"), nodes)
    }

    async fn list_keys(client: &crate::Client, deadline: Duration) -> Status {
        let mut request = tonic::Request::new(proto::kms::v1::ListKeysRequest::default());
        request.set_timeout(deadline);
        client.kms().list_keys(request).await.expect_err("nobody answers")
    }

    #[tokio::test]
    async fn a_call_ends_at_its_deadline() {
        for count in [1, 2] {
            let (client, _nodes) = silent(count).await;
            let status = list_keys(&client, Duration::from_millis(300)).await;
            assert_eq!(status.code(), Code::DeadlineExceeded, "{status}");
        }
    }

    #[tokio::test]
    async fn a_silent_node_leaves_time_for_another() {
        let (client, nodes) = silent(3).await;
        tokio::select! {
            asked = nodes[1].accept() => drop(asked.expect("accepted")),
            status = list_keys(&client, Duration::from_secs(4)) => panic!("the second node was not asked: {status}"),
        }
    }

    #[tokio::test]
    async fn a_call_that_was_given_up_leaves_the_silent_node() {
        let (client, nodes) = silent(3).await;
        let long = Duration::from_secs(10);
        let given_up = tokio::time::timeout(Duration::from_millis(100), list_keys(&client, long)).await;
        assert!(given_up.is_err(), "somebody answered");
        tokio::select! {
            asked = nodes[1].accept() => drop(asked.expect("accepted")),
            status = list_keys(&client, long) => panic!("the second node was not asked: {status}"),
            // Most of the time for one node went to the first one again.
            () = tokio::time::sleep(ATTEMPT_TIME_MAX * 3 / 4) => panic!("the second node was not asked first"),
        }
    }
}
