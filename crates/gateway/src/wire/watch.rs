//! The streams of the operations Watch and FollowCertificate. The first message is the response of an ordinary call: authenticated,
//! authorized and recorded. For each later message the operation runs again, after the last message, and checks the caller's
//! credentials and permission again. While a stream is far behind, each run counts as a call of the account.

use super::{grpc, headers};
use crate::failure::Failure;
use crate::overload::admission::Tenant;
use crate::overload::rejection_rate::CallDropped;
use crate::overload::stream_limit::StreamPermit;
use crate::server::request::{RawRequest, Target};
use crate::{Gateway, limits};
use access::AuthError;
use bytes::Bytes;
use futures::{StreamExt as _, stream};
use http::{HeaderMap, HeaderValue, Response, header};
use http_body::Frame;
use http_body_util::StreamBody;
use operation::{Call, Fault, FaultKind};
use prost::Message as _;
use proto::follow::v1::{FollowCertificateRequest, FollowCertificateResponse};
use proto::secret_watch::v1 as secrets;
use proto::watch::v1::{WatchRequest, WatchResponse};
use state_machine::RequestId;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;
use tonic::Status;
use tonic::body::Body;

/// An open stream.
struct ChangeStream {
    gateway: Arc<Gateway>,
    call: Box<Call>,
    target: Target,
    /// Contains the last position or version that was sent.
    request: Request,
    /// True if the last run passed so many events that the next one may read megabytes of them.
    is_behind: bool,
    ends_at: Instant,
    sent_at: Instant,
    permit: StreamPermit,
}

/// A request for a stream.
enum Request {
    Parameters(WatchRequest),
    Secrets(secrets::WatchRequest),
    Certificate(FollowCertificateRequest),
}

impl Request {
    fn decode(target: &Target, message: &[u8]) -> Option<Self> {
        match target.service() {
            Some("acm") => FollowCertificateRequest::decode(message).ok().map(Self::Certificate),
            Some("secretsmanager") => secrets::WatchRequest::decode(message).ok().map(Self::Secrets),
            _ => WatchRequest::decode(message).ok().map(Self::Parameters),
        }
    }

    fn encode(&self) -> Vec<u8> {
        match self {
            Self::Parameters(request) => request.encode_to_vec(),
            Self::Secrets(request) => request.encode_to_vec(),
            Self::Certificate(request) => request.encode_to_vec(),
        }
    }

    /// Returns true if the stream continues after its first message. A request to stop following a certificate runs
    /// only once. Further runs would end a lease that the follower got since in another stream, with no rate limit.
    fn continues(&self) -> bool {
        !matches!(self, Self::Certificate(request) if request.stops())
    }

    /// The pause before each further run.
    fn interval(&self, is_behind: bool) -> Duration {
        match self {
            Self::Secrets(_) if !is_behind => limits::SECRET_STREAM_INTERVAL,
            Self::Parameters(_) | Self::Secrets(_) => limits::CHANGE_STREAM_INTERVAL,
            Self::Certificate(_) => limits::CERTIFICATE_STREAM_INTERVAL,
        }
    }

    /// The position in the event log after which the next run begins.
    fn position(&self) -> Option<i64> {
        match self {
            Self::Parameters(request) => request.from_position,
            Self::Secrets(request) => request.from_position,
            Self::Certificate(_) => None,
        }
    }

    /// Advances the request past a response. Returns true if the response has changes.
    fn advance(&mut self, response: &[u8]) -> bool {
        const OWN: &str = "the operation's own answer";
        match self {
            Self::Parameters(request) => {
                let response = WatchResponse::decode(response).expect(OWN);
                request.from_position = response.position;
                !response.changes.is_empty()
            }
            Self::Secrets(request) => {
                let response = secrets::WatchResponse::decode(response).expect(OWN);
                request.from_position = response.position;
                !response.changes.is_empty()
            }
            Self::Certificate(request) => {
                let response = FollowCertificateResponse::decode(response).expect(OWN);
                std::mem::replace(&mut request.version, response.version) != response.version
            }
        }
    }
}

/// Handles a request for a stream.
pub(super) async fn respond(gateway: &Arc<Gateway>, raw: Box<RawRequest>) -> Result<Response<Body>, CallDropped> {
    let target = raw.target.clone();
    let guard = raw.guard.clone();
    let request = Request::decode(&target, raw.message());
    let mut reply = gateway.respond(raw).await?;
    let first = reply.outcome.as_ref().ok().cloned();
    let call = reply.call.take();
    let permit = guard.replace_change_stream(None);
    let (Some(first), Some(request), Some(call), Some(permit)) = (first, request, call, permit) else {
        return Ok(grpc::http_response(reply));
    };

    drop(guard.replace_slot(None)); // the stream waits, and other calls of the account must not wait for it
    let now = Instant::now();
    let gateway = gateway.clone();
    let ends_at = now + limits::CHANGE_STREAM_TIME;
    let mut changes = ChangeStream { gateway, call, target, request, is_behind: false, ends_at, sent_at: now, permit };
    changes.advance(&first);

    // The state becomes `None` once the trailers are sent.
    let later_frames = stream::unfold(Some(changes), |changes| async move {
        let mut changes = changes?;
        let status = match changes.next().await {
            Ok(Some(message)) => return Some((Frame::data(message), Some(changes))),
            Ok(None) => Status::ok(""),
            Err(failure) => grpc::error_status(changes.target.service(), &failure),
        };
        Some((Frame::trailers(trailers(&status)), None))
    });
    let frames = stream::iter([Frame::data(first)]).chain(later_frames).map(Ok::<_, Infallible>);

    let mut response = Response::new(Body::new(StreamBody::new(Box::pin(frames))));
    response.headers_mut().insert(header::CONTENT_TYPE, tonic::metadata::GRPC_CONTENT_TYPE);
    headers::insert_request_id(response.headers_mut(), &reply.request_id);
    Ok(response)
}

impl ChangeStream {
    /// Returns the next message with its frame; `None` at the end of the stream.
    async fn next(&mut self) -> Result<Option<Bytes>, Failure> {
        if !self.request.continues() {
            return Ok(None);
        }

        loop {
            tokio::time::sleep(self.request.interval(self.is_behind)).await;
            if Instant::now() >= self.ends_at || self.permit.is_excess() {
                return Ok(None);
            }
            // A node that stops or has lost its cluster has no new changes. The client must connect to another node.
            self.gateway.readiness.ready().map_err(|reason| unavailable(&reason))?;

            let mut slot = None;
            if self.is_behind {
                let account = Tenant::Account(self.call.caller.account.clone());
                // If the account is throttled, try again after the next pause.
                let Ok(entered) = self.gateway.admission.enter(account).await else { continue };
                slot = Some(entered);
            }
            let message = self.run().await?;
            drop(slot);

            let has_changes = self.advance(&message);
            if has_changes || self.sent_at.elapsed() >= limits::CHANGE_STREAM_SILENCE_MAX {
                self.sent_at = Instant::now();
                return Ok(Some(message));
            }
        }
    }

    /// Runs the operation after the last message.
    async fn run(&self) -> Result<Bytes, Failure> {
        let services = self.gateway.services_of(&self.call.region);
        let registered = services.and_then(|services| services.operation(&self.target));
        let registered = registered.ok_or_else(|| unavailable("the Region is not served"))?;
        let body = operation::Body::Protobuf(self.request.encode().into());
        let prepared = registered.handler.read(body).map_err(|_| Failure::internal())?;

        let received_at = self.gateway.clock.now();
        let expirations =
            [self.call.caller.session.as_ref().map(|session| session.expires_at), self.call.token_expires_at];
        if expirations.into_iter().flatten().any(|end| end <= received_at) {
            return Err(Fault::from(AuthError::ExpiredToken).into());
        }

        // A new call: policies see the present time, and a change is not a retry of the first one.
        let attempt = RequestId(*uuid::Uuid::new_v4().as_bytes()).into();
        let call = Call { attempt, received_at, ..(*self.call).clone() };
        let response = prepared.run(call).await?;
        Ok(grpc::framed(response.protobuf()).into())
    }

    /// Continues after a message. Returns true if the message has news.
    fn advance(&mut self, message: &Bytes) -> bool {
        let before = self.request.position();
        let has_news = self.request.advance(&message[grpc::FRAME_BYTES..]);
        let passed = before.zip(self.request.position()).map_or(0, |(before, now)| now.saturating_sub(before));
        self.is_behind = passed >= limits::CHANGE_STREAM_EVENTS_BEHIND;
        has_news
    }
}

fn unavailable(reason: &str) -> Failure {
    Fault::new(FaultKind::Unavailable, "ServiceUnavailable", reason).into()
}

fn trailers(status: &Status) -> HeaderMap {
    let mut trailers = HeaderMap::new();
    if status.add_header(&mut trailers).is_err() {
        trailers.insert(Status::GRPC_STATUS, HeaderValue::from_static("13")); // INTERNAL
    }
    trailers
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_follower_that_stops_gets_one_message() {
        for (stops, continues) in [(None, true), (Some(false), true), (Some(true), false)] {
            let request = FollowCertificateRequest { stops, ..FollowCertificateRequest::default() };
            assert_eq!(Request::Certificate(request).continues(), continues, "{stops:?}");
        }
        assert!(Request::Parameters(WatchRequest::default()).continues());
    }
}
