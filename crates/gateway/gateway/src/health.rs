//! Public information about a node: whether it is ready (grpc.health.v1, `/healthz` and `/readyz`), and its gRPC
//! services (reflection).

use crate::Gateway;
use crate::failure::Failure;
use crate::limits::{self, Limits};
use crate::overload::network_limit::{Bounds, NetworkLimit};
use crate::server::request::{Peer, RawRequest};
use crate::server::request_guard::{self, RequestGuard};
use crate::wire::{grpc, status};
use bytes::Bytes;
use http::request::Parts;
use http::{HeaderValue, Method, Request, Response, StatusCode, header};
use http_body_util::Full;
use std::convert::Infallible;
use std::sync::{Arc, LazyLock};
use tokio::sync::{Mutex, Notify};
use tonic::body::Body;
use tonic::service::Routes;
use tonic_health::ServingStatus;
use tonic_health::pb::health_server::HealthServer;
use tonic_health::server::{HealthReporter, HealthService};
use tonic_reflection::server::Builder;
use tower::ServiceExt as _;

/// Checks whether the node is ready: it knows a leader, has caught up and is unsealed.
pub trait Readiness: Send + Sync + 'static {
    /// Succeeds if the node is ready.
    ///
    /// # Errors
    /// The reason, in one sentence for the operator.
    fn ready(&self) -> Result<(), String>;

    /// Returns the pause before the next check, which is about `interval`.
    fn pause(&self, interval: std::time::Duration) -> std::time::Duration {
        interval
    }
}

/// Built on first use: the decoded descriptors take megabytes, and most nodes are never asked for them.
static REFLECTION: LazyLock<Routes> = LazyLock::new(|| {
    let reflection = || {
        Builder::configure()
            .register_encoded_file_descriptor_set(proto::FILE_DESCRIPTOR_SET)
            .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
            // The details of errors.
            .register_encoded_file_descriptor_set(tonic_types::pb::FILE_DESCRIPTOR_SET)
    };
    let sound = "the build wrote the descriptors from files that compiled";
    Routes::new(reflection().build_v1().expect(sound)).add_service(reflection().build_v1alpha().expect(sound)).prepare()
});

/// grpc.health.v1 and gRPC reflection, v1 and v1alpha.
pub(crate) struct Introspection {
    reporter: HealthReporter,
    /// The status that `reporter` has.
    reported: Mutex<Option<ServingStatus>>,
    health: Routes,
    /// Notified of each new watch.
    watched: Notify,
    /// Streams without a timeout. They have the bounds of connections, because gRPC clients open one on each.
    watches: Arc<NetworkLimit>,
    /// Streams that last at most [`limits::REFLECTION_TIME`].
    reflections: Arc<NetworkLimit>,
}

impl Introspection {
    /// Creates the health service, before the first check of readiness.
    pub fn new(limits: &Limits) -> Self {
        let reporter = HealthReporter::new();
        let health = HealthServer::new(HealthService::from_health_reporter(reporter.clone()));
        let reflections = Bounds {
            total: limits::REFLECTIONS_MAX,
            per_network: limits::REFLECTIONS_PER_NETWORK_MAX,
            loopback_exempt: limits.loopback_exempt,
        };
        Self {
            reporter,
            reported: Mutex::default(),
            health: Routes::new(health).prepare(),
            watched: Notify::new(),
            watches: NetworkLimit::new("lockstep_health_watches", limits.of_connections()),
            reflections: NetworkLimit::new("lockstep_reflection_streams", reflections),
        }
    }

    /// Follows a change of the limits of connections.
    pub fn reconfigure(&self, limits: &Limits) {
        self.watches.set_bounds(limits.of_connections());
    }

    /// Handles a request to either service. A watch stays open and needs almost no memory, so it keeps its permit and
    /// returns its memory.
    pub async fn respond(
        &self,
        readiness: &dyn Readiness,
        peer: Peer,
        head: Parts,
        body: Result<Body, Failure>,
        mut guard: RequestGuard,
    ) -> Response<Body> {
        let is_watch = head.uri.path() == "/grpc.health.v1.Health/Watch";
        let is_reflection = head.uri.path().starts_with("/grpc.reflection.");
        let permit = if is_watch {
            self.watches.acquire(peer.network()).map(Some)
        } else if is_reflection {
            self.reflections.acquire(peer.network()).map(Some)
        } else {
            Ok(None)
        };
        let permit = permit.map_err(|_| Failure::throttled());

        let response = match body.and_then(|body| Ok((body, permit?))) {
            Err(failure) => grpc::error_status(None, &failure).into_http(),
            Ok((body, permit)) => {
                guard.stream = permit;
                let routes = if is_reflection {
                    REFLECTION.clone()
                } else {
                    self.refresh(readiness).await;
                    self.health.clone()
                };
                let reply = routes.oneshot(Request::from_parts(head, body)).await;
                reply.unwrap_or_else(|never: Infallible| match never {}).map(Body::new)
            }
        };

        if is_watch {
            guard.release_memory();
            self.watched.notify_one();
        } else {
            guard.exchange.start_response_timeout();
        }
        request_guard::until_sent(Arc::new(guard), response)
    }

    /// Reports the node's readiness as the status of every gRPC service, if it has changed.
    async fn refresh(&self, readiness: &dyn Readiness) {
        let mut reported = self.reported.lock().await;
        let status = if readiness.ready().is_ok() { ServingStatus::Serving } else { ServingStatus::NotServing };
        if *reported == Some(status) {
            return;
        }

        // This future can be cancelled in the loop. `None` then makes the next refresh set all statuses again.
        *reported = None;
        let services = proto::all_services().iter().map(|service| service.grpc_service);
        let own: Vec<&str> = proto::all_own_services().iter().map(|own| own.grpc_service).collect();
        // The empty name stands for the whole server.
        for name in services.filter(|name| !name.is_empty()).chain(own).chain(["lockstep.token.v1.TokenService", ""]) {
            self.reporter.set_service_status(name, status).await;
        }
        *reported = Some(status);
    }
}

/// The path that load balancers check. The metrics port has it too.
const HEALTHZ: &str = "/healthz";
/// See [`HEALTHZ`].
const READYZ: &str = "/readyz";

/// Returns true if [`probe`] handles the request.
pub(crate) fn is_probe(head: &Parts) -> bool {
    matches!(head.method, Method::GET | Method::HEAD) && [HEALTHZ, READYZ].contains(&head.uri.path())
}

/// Serves `/healthz` and `/readyz` in the same way as the metrics port.
pub(crate) fn probe(gateway: &Gateway, raw: &RawRequest) -> Response<Body> {
    let (status, text) = match &raw.body {
        Err(failure) => (status::query(None, failure), failure.fault.message.clone()),
        Ok(_) if raw.head.uri.path() == HEALTHZ => (StatusCode::OK, "ok".to_owned()),
        Ok(_) => match gateway.readiness.ready() {
            Ok(()) => (StatusCode::OK, "ready".to_owned()),
            Err(reason) => (StatusCode::SERVICE_UNAVAILABLE, reason),
        },
    };

    let text = if raw.head.method == Method::HEAD { String::new() } else { format!("{text}\n") };
    let mut response = Response::new(Body::new(Full::new(Bytes::from(text))));
    *response.status_mut() = status;
    let plain = HeaderValue::from_static("text/plain; charset=utf-8");
    response.headers_mut().insert(header::CONTENT_TYPE, plain);
    response
}

/// Sends changes of readiness to the watches of grpc.health.v1. Without a watch, it wakes no thread.
pub(crate) async fn follow(gateway: &Gateway) -> Infallible {
    let Gateway { introspection, readiness, .. } = gateway;
    loop {
        introspection.watched.notified().await;
        while !introspection.watches.is_unused() {
            tokio::time::sleep(readiness.pause(limits::HEALTH_INTERVAL)).await;
            introspection.refresh(&**readiness).await;
        }
    }
}
