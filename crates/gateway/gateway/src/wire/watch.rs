//! The streams of the operations Watch and FollowCertificate, as gRPC. The first message is the response of an ordinary call:
//! authenticated, authorized and recorded. The Region's [`change_feed::Feed`] supplies the others.

use super::{grpc, headers};
use crate::failure::Failure;
use crate::overload::rejection_rate::CallDropped;
use crate::overload::stream_limit::StreamPermit;
use crate::server::request::RawRequest;
use crate::{Gateway, limits};
use bytes::Bytes;
use change_feed::ChangeStream;
use futures::{StreamExt as _, stream};
use http::{HeaderMap, HeaderValue, Response, header};
use http_body::Frame;
use http_body_util::StreamBody;
use operation::Fault;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;
use tonic::Status;
use tonic::body::Body;

/// A response after its first message.
struct OpenStream {
    /// What the feed has returned. An error follows the first message, which is recorded already.
    changes: Result<Option<ChangeStream>, Fault>,
    ends_at: Instant,
    permit: Arc<StreamPermit>,
}

/// Handles a request for a stream.
pub(super) async fn respond(gateway: &Arc<Gateway>, raw: Box<RawRequest>) -> Result<Response<Body>, CallDropped> {
    let guard = raw.guard.clone();
    let request = raw.message().to_vec();
    let mut reply = gateway.respond(raw).await?;
    let first = reply.outcome.as_ref().ok().cloned();
    let (Some(first), Some(call), Some(permit)) = (first, reply.call.take(), guard.change_stream()) else {
        return Ok(grpc::http_response(reply));
    };

    let service = reply.target.service().expect("the operation has run");
    let feed = gateway.services_of(&call.region).and_then(|services| services.feed.as_ref());
    let feed = feed.expect("a Region that serves streams has a feed");
    let connection = guard.exchange.begin_change_stream();
    let changes = feed.open(service, connection, *call, &request, &first[grpc::FRAME_BYTES..]);
    let open = Box::new(OpenStream { changes, ends_at: Instant::now() + random_lifetime(), permit });

    // The state becomes `None` once the trailers are sent.
    let later_frames = stream::unfold(Some(open), move |open| async move {
        let mut open = open?;
        let status = match open.next().await {
            Ok(Some(message)) => return Some((Frame::data(message), Some(open))),
            Ok(None) => Status::ok(""),
            Err(fault) => {
                metrics::counter!("lockstep_change_stream_errors_total", "code" => fault.code).increment(1);
                grpc::error_status(Some(service), &Failure::from(fault))
            }
        };
        Some((Frame::trailers(trailers(&status)), None))
    });
    let frames = stream::iter([Frame::data(first)]).chain(later_frames).map(Ok::<_, Infallible>);

    let mut response = Response::new(Body::new(StreamBody::new(Box::pin(frames))));
    response.headers_mut().insert(header::CONTENT_TYPE, tonic::metadata::GRPC_CONTENT_TYPE);
    headers::insert_request_id(response.headers_mut(), &reply.request_id);
    Ok(response)
}

impl OpenStream {
    /// Returns the next message with its frame; `None` at the end of the stream.
    async fn next(&mut self) -> Result<Option<Bytes>, Fault> {
        let Some(changes) = self.changes.as_mut().map_err(|fault| fault.clone())? else { return Ok(None) };

        // A stream ends right after a message, so the next one resumes near the end of the log.
        if Instant::now() >= self.ends_at || self.permit.is_excess() {
            return Ok(None);
        }
        let message = changes.next().await?;
        Ok(Some(grpc::framed(&message).into()))
    }
}

/// Streams that began together, as after the failure of a node, must not end together.
fn random_lifetime() -> Duration {
    let fraction = f64::from(u16::from_be_bytes(crypto::random_bytes())) / f64::from(u16::MAX);
    let spread = limits::CHANGE_STREAM_TIME_MAX - limits::CHANGE_STREAM_TIME_MIN;
    limits::CHANGE_STREAM_TIME_MIN + spread.mul_f64(fraction)
}

fn trailers(status: &Status) -> HeaderMap {
    let mut trailers = HeaderMap::new();
    if status.add_header(&mut trailers).is_err() {
        trailers.insert(Status::GRPC_STATUS, HeaderValue::from_static("13")); // INTERNAL
    }
    trailers
}
