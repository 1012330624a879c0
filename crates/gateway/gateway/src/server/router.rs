//! Routes a request by its protocol, and reads its body within the limits of the port.

use crate::call::{precondition, signature};
use crate::failure::Failure;
use crate::overload::rejection_rate::CallDropped;
use crate::overload::request_memory::Reservation;
use crate::server::request::{GZIP, Peer, RawRequest, Target, text};
use crate::server::request_guard::{self, RequestGuard};
use crate::server::timeouts::Exchange;
use crate::server::{body, forwarded, origin_check};
use crate::wire::codec::Form;
use crate::wire::envelope::Envelope;
use crate::wire::{aws_json, aws_query, grpc, rest_json, rpc_cbor, vault};
use crate::{Gateway, console, development, health, limits, metrics, site};
use http::request::Parts;
use http::{HeaderMap, HeaderValue, Request, Response, StatusCode, Version, header};
use http_body::Body as _;
use http_body_util::Full;
use hyper::body::Incoming;
use std::sync::Arc;
use tonic::body::Body;

/// A route of the clients' port. Every request is routed by [`Route::ALL`], so that no route can avoid the limits of
/// the port. Public for the test of all routes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Route {
    /// grpc.health.v1.
    Health,
    /// gRPC reflection. Only this route has a stream as its request.
    Reflection,
    /// The API over gRPC.
    Grpc,
    /// `/_lockstep/reset` and `/_lockstep/clock` of a development cluster.
    Development,
    /// `/healthz` and `/readyz`.
    Probe,
    /// The console's pages.
    Console,
    /// A site, such as an ACME server.
    Site,
    /// Vault's transit API.
    Vault,
    /// Smithy RPC v2 with CBOR.
    Cbor,
    /// AWS Query.
    Query,
    /// REST-JSON.
    Rest,
    /// AWS JSON, and everything that no other route accepts.
    Json,
}

impl Route {
    /// All routes, in the order in which they are tried.
    pub const ALL: [Self; 12] = [
        Self::Health,
        Self::Reflection,
        Self::Grpc,
        Self::Development,
        Self::Probe,
        Self::Console,
        Self::Site,
        Self::Vault,
        Self::Cbor,
        Self::Query,
        Self::Rest,
        Self::Json,
    ];

    fn of(gateway: &Gateway, head: &Parts, is_grpc: bool) -> Self {
        if gateway.only_site.is_some() && site::takes(gateway, head) {
            return Self::Site;
        }
        let takes = |route: &Self| route.takes(gateway, head, is_grpc);
        Self::ALL.into_iter().find(takes).expect("the last one takes everything")
    }

    fn takes(self, gateway: &Gateway, head: &Parts, is_grpc: bool) -> bool {
        let path = head.uri.path();
        match self {
            Self::Health => is_grpc && path.starts_with("/grpc.health.v1.Health/"),
            Self::Reflection => is_grpc && path.starts_with("/grpc.reflection."),
            Self::Grpc => is_grpc,
            Self::Development => development::takes(gateway, head),
            Self::Probe => health::is_probe(head),
            Self::Console => console::takes(head),
            Self::Site => site::takes(gateway, head),
            Self::Vault => vault::matches(head),
            Self::Cbor => rpc_cbor::matches(head),
            Self::Query => aws_query::matches(head),
            Self::Rest => rest_json::matches(head),
            Self::Json => true,
        }
    }

    /// Returns true if people follow links to this route, from e-mails and other pages.
    fn is_page(self) -> bool {
        matches!(self, Self::Probe | Self::Console | Self::Site)
    }

    /// Returns the operation that the request's head names.
    fn target(self, head: &Parts) -> Target {
        match self {
            Self::Grpc => grpc::target(precondition::plain_name(head.uri.path(), &head.headers)),
            Self::Vault => vault::target(head),
            Self::Cbor => rpc_cbor::target(head),
            Self::Query => aws_query::target(head),
            Self::Rest => rest_json::target(head),
            Self::Json => aws_json::target(head),
            _ => Target::unknown(""),
        }
    }

    /// Returns the length of the longest body, in bytes.
    fn body_bytes_max(self, target: &Target) -> usize {
        match self {
            Self::Grpc => target.body_bytes_max() + grpc::FRAME_BYTES,
            Self::Vault | Self::Cbor | Self::Rest | Self::Json => target.body_bytes_max(),
            Self::Site => limits::BODY_BYTES_MAX_SITE,
            Self::Query => limits::BODY_BYTES_MAX, // the operation's name is in the body
            Self::Health | Self::Reflection | Self::Development | Self::Probe | Self::Console => {
                limits::BODY_BYTES_MAX_SMALL
            }
        }
    }
}

fn is_grpc(head: &Parts) -> bool {
    // `application/grpc-web` is another protocol.
    let content_type = text(&head.headers, header::CONTENT_TYPE).unwrap_or_default();
    content_type.strip_prefix("application/grpc").is_some_and(|rest| !rest.starts_with("-web"))
}

/// Handles a request of any protocol. Rare parts are boxed, because the future of every request has room for its largest part.
pub(crate) async fn respond(
    gateway: Arc<Gateway>,
    peer: Peer,
    exchange: Exchange,
    request: Request<Incoming>,
) -> Result<Response<Body>, CallDropped> {
    let (head, incoming) = request.into_parts();
    let peer = forwarded::client(&gateway, peer, &head.headers);
    let is_grpc = is_grpc(&head);
    if is_grpc && head.version != Version::HTTP_2 {
        let mut response = Response::new(Body::empty());
        *response.status_mut() = StatusCode::HTTP_VERSION_NOT_SUPPORTED;
        return Ok(response);
    }

    let route = Route::of(&gateway, &head, is_grpc);
    let is_chunked = head.headers.contains_key(header::TRANSFER_ENCODING);
    let target = route.target(&head);
    let mut memory = None;
    let bytes_max = route.body_bytes_max(&target);
    let admitted = gateway.admit(&head, &target, &peer, incoming).await;

    // The request of reflection is a stream, so it cannot be read in advance.
    if route == Route::Reflection {
        let body = admitted.map(|(reservation, body)| {
            memory = Some(reservation);
            body::bounded(body, bytes_max, limits::REFLECTION_TIME)
        });
        let guard = RequestGuard::new(exchange, memory);
        return Ok(Box::pin(gateway.introspection.respond(&*gateway.readiness, peer, head, body, guard)).await);
    }

    let body = match admitted {
        Ok((reservation, body)) => body::read(body, bytes_max, memory.insert(reservation)).await,
        Err(failure) => Err(failure),
    };
    if route == Route::Health {
        let body = body.map(|bytes| Body::new(Full::new(bytes)));
        let guard = RequestGuard::new(exchange, memory);
        return Ok(Box::pin(gateway.introspection.respond(&*gateway.readiness, peer, head, body, guard)).await);
    }

    let body = match (route, &memory) {
        // While thousands of streams arrive, the delay can be this node's own. Clients retry throttling, but no invalid request.
        _ if grpc::is_stream(&target) && body.as_ref().err() == Some(&Failure::too_slow()) => Err(Failure::throttled()),
        (Route::Grpc, Some(memory)) => {
            let gunzip = |packed: &[u8]| body::gunzip(packed, target.body_bytes_max(), memory);
            body.and_then(|body| grpc::unframed(body, text(&head.headers, "grpc-encoding"), gunzip))
        }
        _ => body,
    };

    let guard = Arc::new(RequestGuard::new(exchange, memory));
    let raw = |form, body| RawRequest::new(head, peer, form, target, body, guard.clone());
    let mut response = match route {
        Route::Grpc => grpc::respond(&gateway, raw(Form::Protobuf, body)).await?,
        Route::Development => Box::pin(development::respond(&gateway, raw(Form::Json, body))).await,
        Route::Probe => health::probe(&gateway, &raw(Form::Json, body)),
        Route::Console => console::respond(&gateway, &raw(Form::Json, body)),
        Route::Site => Box::pin(site::respond(&gateway, raw(Form::Json, body))).await?,
        Route::Vault => Box::pin(vault::respond(&gateway, raw(Form::Vault, body))).await?,
        Route::Cbor => Box::pin(rpc_cbor::respond(&gateway, raw(Form::Cbor, body))).await?,
        Route::Query => Box::pin(aws_query::respond(&gateway, raw(Form::Query(Envelope::Xml), body))).await?,
        Route::Rest => Box::pin(rest_json::respond(&gateway, raw(Form::Rest, body))).await?,
        _ => aws_json::respond(&gateway, raw(Form::Json, body)).await?,
    };

    if is_chunked {
        // A proxy in between may assume another length. The next request on this connection could then come from
        // another client (RFC 9112, 6.1).
        response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
    }

    // The rejection of a stream has no body.
    if let Some(permit) = guard.change_stream().filter(|_| !response.body().is_end_stream()) {
        drop(guard.replace_slot(None));
        response = response.map(|body| gateway.outbox.pace(permit.account.clone(), body));
    } else {
        guard.start_response(response.body().size_hint().lower() as usize);
    }
    Ok(request_guard::until_sent(guard, response))
}

impl Gateway {
    /// Reserves memory for a request, unless its head already requires a rejection.
    async fn admit(
        &self,
        head: &Parts,
        target: &Target,
        peer: &Peer,
        body: Incoming,
    ) -> Result<(Reservation, Incoming), Failure> {
        if head.headers.len() > limits::HEADERS_MAX {
            return Err(Failure::too_many_headers()); // only on HTTP/2: on HTTP/1.1 hyper refuses such a request
        }
        // hyper checks the size only while a head is incomplete, and one read can complete a larger one.
        let header_bytes: usize = head.headers.iter().map(|(name, value)| name.as_str().len() + value.len()).sum();
        if header_bytes > limits::HEAD_BYTES_MAX {
            return Err(Failure::head_too_large());
        }
        if is_encoded(&head.headers, target) {
            return Err(Failure::encoded());
        }
        let is_page = || Route::of(self, head, is_grpc(head)).is_page();
        if self.is_for_development()
            && let Some(failure) = origin_check::rejection(head, is_page)
        {
            return Err(failure);
        }

        let claimed_key_id = signature::claimed(head).map_or("", |claimed| claimed.access_key_id);
        if !self.admission.would_throttle(claimed_key_id)
            && let Some(memory) = self.request_memory.reserve(peer.network(), claimed_key_id)
        {
            return Ok((memory, body));
        }

        metrics::throttled(metrics::ThrottleStage::BeforeBody);
        let reject = async {
            self.delay_throttled().await; // the body is not read meanwhile
            body::discard(body).await;
        };
        Box::pin(reject).await;
        Err(Failure::throttled())
    }

    /// Delays a rejection for too many calls.
    pub(crate) async fn delay_throttled(&self) {
        self.throttle_delay.wait(self.admission.is_flooded()).await;
    }
}

/// Returns true if the body has an encoding that the operation does not accept. No HTTP body is decompressed before authentication.
fn is_encoded(headers: &HeaderMap, target: &Target) -> bool {
    let mut encodings = headers.get_all(header::CONTENT_ENCODING).iter();
    encodings.any(|encoding| encoding != "identity" && !(encoding == GZIP && target.takes_gzip()))
}
