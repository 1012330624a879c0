//! The resources that a request uses until its response has been read. So slow readers stay counted.

use crate::overload::admission::Slot;
use crate::overload::network_limit::NetworkPermit;
use crate::overload::request_memory::Reservation;
use crate::overload::stream_limit::StreamPermit;
use crate::server::timeouts::Exchange;
use bytes::Bytes;
use http::Response;
use http_body::{Frame, SizeHint};
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};
use tonic::body::Body;

/// The resources of one request.
#[derive(Debug)]
pub(crate) struct RequestGuard {
    /// Its memory.
    pub memory: Option<Reservation>,
    /// Its permit, if it is a stream that stays open.
    pub stream: Option<NetworkPermit>,
    /// Its permit, if it asks for a stream of changes: from its authentication until the stream takes it over.
    change_stream: Mutex<Option<StreamPermit>>,
    /// Its slot among the running calls, while it has one.
    slot: Mutex<Option<Slot>>,
    /// Its entry in the connection's activity.
    pub exchange: Exchange,
}

impl RequestGuard {
    /// Creates the guard of a request that has only its entry in the connection's activity.
    pub fn new(exchange: Exchange) -> Self {
        Self { memory: None, stream: None, change_stream: Mutex::default(), slot: Mutex::default(), exchange }
    }

    /// Replaces the permit for a stream of changes, and returns the previous one.
    pub fn replace_change_stream(&self, permit: Option<StreamPermit>) -> Option<StreamPermit> {
        std::mem::replace(&mut *self.change_stream.lock().unwrap_or_else(PoisonError::into_inner), permit)
    }

    /// Replaces the slot among the running calls, and returns the previous one.
    pub fn replace_slot(&self, slot: Option<Slot>) -> Option<Slot> {
        std::mem::replace(&mut *self.slot.lock().unwrap_or_else(PoisonError::into_inner), slot)
    }
}

/// Returns `response` with `guard`, which is kept until the last byte has been sent or dropped.
pub(crate) fn until_sent<G: Send + Sync + 'static>(guard: Arc<G>, response: Response<Body>) -> Response<Body> {
    response.map(|body| Body::new(GuardedBody { body, guard }))
}

/// A body that keeps a guard alive.
struct GuardedBody<G> {
    body: Body,
    guard: Arc<G>,
}

/// A chunk of a body that keeps the guard alive too.
/// HTTP/2 drops a body as soon as it has read it, but its bytes only when the peer's window has accepted them.
struct GuardedBytes<G> {
    bytes: Bytes,
    _guard: Arc<G>,
}

impl<G> AsRef<[u8]> for GuardedBytes<G> {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

impl<G: Send + Sync + 'static> http_body::Body for GuardedBody<G> {
    type Data = Bytes;
    type Error = tonic::Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, tonic::Status>>> {
        let frame = Pin::new(&mut self.body).poll_frame(context);
        let attach_guard = |bytes| Bytes::from_owner(GuardedBytes { bytes, _guard: self.guard.clone() });
        frame.map_ok(|frame| frame.map_data(attach_guard))
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use http_body::Body as _;
    use http_body_util::{BodyExt as _, Full};

    #[tokio::test]
    async fn the_guard_is_dropped_with_the_last_byte() {
        let guard = Arc::new(());
        let response = until_sent(guard.clone(), Response::new(Body::new(Full::new(Bytes::from_static(b"abc")))));
        let mut body = response.into_body();
        assert_eq!(body.size_hint().exact(), Some(3), "so that HTTP/1.1 tells its length");
        let bytes = body.frame().await.unwrap().unwrap().into_data().unwrap();
        drop(body);
        assert_eq!(Arc::strong_count(&guard), 2, "the bytes are still being sent");
        drop(bytes);
        assert_eq!(Arc::strong_count(&guard), 1);
    }
}
