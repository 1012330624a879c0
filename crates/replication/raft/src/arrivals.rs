//! Tells a leader that its log entries keep arriving. On a slow link, one request takes longer than the leader waits for a silent
//! peer, and only the receiver can tell that from a stall.

use crate::limits::{PROGRESS_BYTES, PROGRESS_INTERVAL};
use crate::wire::AppendResponse;
use axum::body::Body;
use futures::stream::BoxStream;
use futures::{Stream, StreamExt as _};
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use std::sync::Arc;
use tokio::sync::Notify;
use tokio::time::Instant;
use tonic::Status;

/// The header by which a leader asks for reports. Versions up to 0.3.0 would take a report for an invalid response.
pub(crate) const PROGRESS_HEADER: &str = "lockstep-progress";

/// Notified when a report is due. An extension of a request with [`PROGRESS_HEADER`].
#[derive(Clone, Default)]
pub(crate) struct Arrivals(Arc<Notify>);

impl Arrivals {
    /// Observes the body of a request, if its sender asks for that.
    pub(crate) fn observe(mut request: http::Request<Incoming>) -> http::Request<Body> {
        if !request.headers().contains_key(PROGRESS_HEADER) {
            return request.map(Body::new);
        }

        let arrivals = Self::default();
        request.extensions_mut().insert(arrivals.clone());
        let mut unreported_bytes = 0;
        let mut reported_at = Instant::now();
        let count = move |frame: hyper::body::Frame<bytes::Bytes>| {
            unreported_bytes += frame.data_ref().map_or(0, bytes::Bytes::len);
            if unreported_bytes >= PROGRESS_BYTES && reported_at.elapsed() >= PROGRESS_INTERVAL {
                unreported_bytes = 0;
                reported_at = Instant::now();
                arrivals.0.notify_one();
            }
            frame
        };
        request.map(|body| Body::new(body.map_frame(count)))
    }

    /// Adds the reports to the responses of a stream, until these end.
    pub(crate) fn report_among(
        self,
        responses: impl Stream<Item = Result<AppendResponse, Status>> + Send + Unpin + 'static,
    ) -> BoxStream<'static, Result<AppendResponse, Status>> {
        let merged = futures::stream::unfold((self, responses), |(arrivals, mut responses)| async move {
            let message = tokio::select! {
                biased;
                response = responses.next() => response?,
                () = arrivals.0.notified() => Ok(AppendResponse { receiving: true, ..AppendResponse::default() }),
            };
            Some((message, (arrivals, responses)))
        });
        merged.fuse().boxed()
    }
}
