//! The peers' port: connections, their limits, and the routes behind them.
//!
//! A connection without a member's certificate may make one kind of call, in bounded memory and time. It never takes the slot of
//! a member.

use crate::arrivals::Arrivals;
use crate::limits::{
    CONNECTIONS_MAX, HANDSHAKES_MAX, HEADER_BYTES_MAX, UNAUTHENTICATED_BYTES_MAX, UNAUTHENTICATED_CONNECTIONS_MAX,
    UNAUTHENTICATED_STREAMS_MAX, UNAUTHENTICATED_TIME_MAX,
};
use crate::service::PeerService;
use crate::transport::TlsListener;
use crate::{Caller, CallerStatus, Connection, Handshake, Node, PeerListener, SharedTls};
use axum::Router;
use axum::body::Body;
use futures::future::BoxFuture;
use http_body_util::Limited;
use hyper::body::Incoming;
use hyper::server::conn::http2;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use std::collections::VecDeque;
use std::convert::Infallible;
use std::error::Error;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::pin;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::Semaphore;
use tokio::task::AbortHandle;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tonic::Status;
use tonic::service::Routes;
use tower::ServiceExt as _;

/// The only call that a retired key may make.
const RECALL_PATH: &str = "/lockstep.raft.v1.RaftPeer/Recall";
/// Pause after a failed accept, for example when file descriptors are exhausted.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);
/// Time for calls to end after the port was closed.
const DRAIN_TIME_MAX: Duration = Duration::from_millis(200);

/// The node behind the port, once it has started. Until then, the port serves the other routes alone.
#[derive(Clone, Default)]
pub struct NodeSlot(Arc<OnceLock<Arc<Node>>>);

impl NodeSlot {
    /// An empty slot.
    pub fn new() -> Self {
        Self::default()
    }

    /// Fills the slot. Returns `false` if it was filled before.
    pub fn attach(&self, node: Arc<Node>) -> bool {
        self.0.set(node).is_ok()
    }

    /// The node, once it has started.
    pub fn node(&self) -> Option<&Arc<Node>> {
        self.0.get()
    }
}

/// Additional routes on the peers' port.
#[derive(Default)]
pub struct ExtraRoutes {
    /// The routes.
    pub routes: Routes,
    /// The paths of the calls that need no certificate. These calls have the caller's [`SocketAddr`] as an extension.
    pub open_paths: &'static [&'static str],
    /// The paths of the calls that other clusters may make.
    pub other_clusters_paths: &'static [&'static str],
}

/// Serves the calls of peers and the `extra` routes on `listener` until `shutdown`.
///
/// # Errors
/// If the listener fails.
pub fn serve_peers(
    listener: TcpListener,
    tls: Arc<SharedTls>,
    slot: NodeSlot,
    extra: ExtraRoutes,
    shutdown: CancellationToken,
) -> BoxFuture<'static, io::Result<()>> {
    serve_listener(Box::new(TlsListener { listener, tls }), slot, extra, shutdown)
}

/// As [`serve_peers`], for any [`PeerListener`].
///
/// # Errors
/// If the listener fails.
pub fn serve_listener(
    listener: Box<dyn PeerListener>,
    slot: NodeSlot,
    extra: ExtraRoutes,
    shutdown: CancellationToken,
) -> BoxFuture<'static, io::Result<()>> {
    let port = Port {
        router: extra.routes.add_service(PeerService::server(slot)).prepare().into_axum_router(),
        open_paths: extra.open_paths,
        other_clusters_paths: extra.other_clusters_paths,
        members: Arc::new(Semaphore::new(CONNECTIONS_MAX)),
        unauthenticated: Arc::default(),
        shutdown,
    };
    Box::pin(port.accept_from(listener))
}

/// State shared by all connections.
#[derive(Clone)]
struct Port {
    router: Router,
    open_paths: &'static [&'static str],
    other_clusters_paths: &'static [&'static str],
    /// Slots for connections of members and of other clusters.
    members: Arc<Semaphore>,
    unauthenticated: Arc<Mutex<Unauthenticated>>,
    shutdown: CancellationToken,
}

impl Port {
    async fn accept_from(self, mut listener: Box<dyn PeerListener>) -> io::Result<()> {
        let mut handshakes = Handshakes::default();
        loop {
            let (handshake, from) = tokio::select! {
                () = self.shutdown.cancelled() => return Ok(()),
                accepted = listener.accept() => match accepted {
                    Ok(accepted) => accepted,
                    Err(error) if is_transient(&error) => {
                        tracing::warn!(%error, "failed to accept a peer's connection");
                        sleep(ACCEPT_PAUSE).await;
                        continue;
                    }
                    Err(error) => return Err(error),
                },
            };
            handshakes.add(tokio::spawn(self.clone().finish_handshake(handshake, from)).abort_handle());
        }
    }

    /// Waits for the handshake, then serves the connection in a new task.
    async fn finish_handshake(self, handshake: Handshake, from: SocketAddr) {
        let (stream, caller) = match handshake.await {
            Ok(established) => established,
            Err(error) => {
                count_rejection("handshake");
                tracing::debug!(%from, %error, "a peer's handshake failed");
                return;
            }
        };

        let log_closed = move |served: Result<(), BoxError>| {
            if let Err(error) = served {
                tracing::debug!(%from, %error, "a peer's connection ended");
            }
        };

        if matches!(caller.status(), CallerStatus::Member(_) | CallerStatus::OtherCluster) {
            let Ok(permit) = Arc::clone(&self.members).try_acquire_owned() else { return count_rejection("too_many") };
            tokio::spawn(async move {
                log_closed(self.serve(stream, caller, from, member_limits()).await);
                drop(permit);
            });
            return;
        }

        let connections = Arc::clone(&self.unauthenticated);
        let connection = tokio::spawn(async move {
            let serving = self.serve(stream, caller, from, unauthenticated_limits());
            match timeout(UNAUTHENTICATED_TIME_MAX, serving).await {
                Ok(served) => log_closed(served),
                Err(_) => log_closed(Err("a connection without a certificate is closed after a while".into())),
            }
        });
        connections.lock().unwrap_or_else(PoisonError::into_inner).add(from.ip(), connection.abort_handle());
    }

    async fn serve(&self, stream: Connection, caller: Caller, from: SocketAddr, limits: Http2) -> Result<(), BoxError> {
        let service = service_fn(|request: http::Request<Incoming>| self.handle_call(&caller, from, request));
        let mut connection = pin!(limits.serve_connection(TokioIo::new(stream), service));
        tokio::select! {
            served = connection.as_mut() => Ok(served?),
            () = self.shutdown.cancelled() => {
                connection.as_mut().graceful_shutdown();
                // Streams of log entries never end by themselves.
                timeout(DRAIN_TIME_MAX, connection).await.unwrap_or(Ok(()))?;
                Ok(())
            }
        }
    }

    /// Handles one call. Callers that are not members are rejected before the body is read, except on the open paths.
    fn handle_call(
        &self,
        caller: &Caller,
        from: SocketAddr,
        mut request: http::Request<Incoming>,
    ) -> BoxFuture<'static, CallResult> {
        let status = caller.status();
        let is_allowed = match status {
            CallerStatus::Member(_) => true,
            CallerStatus::OtherCluster => self.other_clusters_paths.contains(&request.uri().path()),
            CallerStatus::RetiredKey(_) | CallerStatus::Removed | CallerStatus::Unknown => false,
        };
        if is_allowed {
            request.extensions_mut().insert(caller.clone());
            return Box::pin(self.router.clone().oneshot(Arrivals::observe(request)));
        }

        let asks_for_rollback = matches!(status, CallerStatus::RetiredKey(_)) && request.uri().path() == RECALL_PATH;
        if asks_for_rollback {
            request.extensions_mut().insert(caller.clone());
        }
        if asks_for_rollback || self.open_paths.contains(&request.uri().path()) {
            request.extensions_mut().insert(from);
            let request = request.map(|body| Body::new(Limited::new(body, UNAUTHENTICATED_BYTES_MAX)));
            return Box::pin(self.router.clone().oneshot(request));
        }

        let status = match status {
            CallerStatus::Removed => {
                count_rejection("removed");
                Status::permission_denied("the asking node was removed from the cluster")
            }
            _ => {
                count_rejection("no_certificate");
                Status::unauthenticated("this call needs a member's certificate")
            }
        };
        Box::pin(std::future::ready(Ok(status.into_http())))
    }
}

type BoxError = Box<dyn Error + Send + Sync>;
type Http2 = http2::Builder<TokioExecutor>;
type CallResult = Result<http::Response<Body>, Infallible>;

/// Pending handshakes. Beyond the limit, the oldest is dropped. The handshake of a member takes milliseconds and is rarely the
/// oldest.
#[derive(Default)]
struct Handshakes(VecDeque<AbortHandle>);

impl Handshakes {
    fn add(&mut self, handshake: AbortHandle) {
        self.0.retain(|other| !other.is_finished());
        if self.0.len() >= HANDSHAKES_MAX
            && let Some(oldest) = self.0.pop_front()
        {
            oldest.abort();
            count_rejection("too_many_handshakes");
        }
        self.0.push_back(handshake);
    }
}

/// Connections without a member's certificate, oldest first. Beyond the limit, the address with the most connections loses its oldest
/// one, so that one stranger cannot keep nodes from joining.
#[derive(Default)]
struct Unauthenticated(Vec<(IpAddr, AbortHandle)>);

impl Unauthenticated {
    fn add(&mut self, from: IpAddr, connection: AbortHandle) {
        self.0.retain(|(_, other)| !other.is_finished());
        self.0.push((from, connection));
        if self.0.len() <= UNAUTHENTICATED_CONNECTIONS_MAX {
            return;
        }

        let count_of_address = |at: &usize| self.0.iter().filter(|(address, _)| *address == self.0[*at].0).count();
        // Of equal elements, `max_by_key` returns the last. In reverse order, that is the oldest.
        let oldest = (0..self.0.len()).rev().max_by_key(count_of_address).expect("the list is full");
        self.0.remove(oldest).1.abort();
        count_rejection("too_many_unauthenticated");
    }
}

fn count_rejection(reason: &'static str) {
    metrics::counter!("lockstep_raft_peers_refused_total", "reason" => reason).increment(1);
}

fn member_limits() -> Http2 {
    let mut http2 = http2::Builder::new(TokioExecutor::new());
    http2
        .timer(TokioTimer::new())
        .initial_stream_window_size(4 << 20)
        .initial_connection_window_size(8 << 20)
        .max_header_list_size(HEADER_BYTES_MAX)
        // After a pause, a node finds many heartbeats that its leader has started and cancelled meanwhile.
        .max_pending_accept_reset_streams(CONNECTIONS_MAX)
        .keep_alive_interval(Duration::from_secs(10))
        .keep_alive_timeout(Duration::from_secs(5));
    http2
}

fn unauthenticated_limits() -> Http2 {
    let mut http2 = http2::Builder::new(TokioExecutor::new());
    http2
        .timer(TokioTimer::new())
        .initial_stream_window_size(UNAUTHENTICATED_BYTES_MAX as u32)
        .max_concurrent_streams(UNAUTHENTICATED_STREAMS_MAX)
        .max_header_list_size(HEADER_BYTES_MAX);
    http2
}

/// Returns true for errors that concern one connection, or exhausted file descriptors. The listener continues.
fn is_transient(error: &io::Error) -> bool {
    use io::ErrorKind as K;
    matches!(error.kind(), K::ConnectionAborted | K::ConnectionReset | K::Interrupted | K::OutOfMemory)
        || error.raw_os_error().is_some_and(|code| [23, 24].contains(&code)) // ENFILE, EMFILE
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_handshake_above_the_limit_aborts_the_oldest() {
        let mut handshakes = Handshakes::default();
        let mut tasks = Vec::new();
        for _ in 0..=HANDSHAKES_MAX {
            let task = tokio::spawn(std::future::pending::<()>());
            handshakes.add(task.abort_handle());
            tasks.push(task);
        }
        assert_eq!(handshakes.0.len(), HANDSHAKES_MAX);

        let oldest = timeout(Duration::from_secs(60), tasks.remove(0)).await.expect("the oldest handshake ends");
        assert!(oldest.is_err_and(|error| error.is_cancelled()));
        assert!(tasks.iter().all(|task| !task.is_finished()));
    }

    #[tokio::test]
    async fn a_stranger_with_many_connections_displaces_only_its_own() {
        let node = IpAddr::from([127, 0, 0, 1]);
        let stranger = IpAddr::from([127, 0, 0, 2]);
        let mut connections = Unauthenticated::default();
        let mut tasks = Vec::new();
        for from in [node].into_iter().chain([stranger; UNAUTHENTICATED_CONNECTIONS_MAX]).chain([node]) {
            let task = tokio::spawn(std::future::pending::<()>());
            connections.add(from, task.abort_handle());
            tasks.push(task);
        }
        tokio::task::yield_now().await;
        let closed: Vec<_> = (0..tasks.len()).filter(|at| tasks[*at].is_finished()).collect();
        assert_eq!(closed, [1, 2]);
    }
}
