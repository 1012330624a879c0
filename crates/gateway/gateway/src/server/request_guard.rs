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
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::task::{Context, Poll};
use tonic::body::Body;

/// The resources of one request.
#[derive(Debug)]
pub(crate) struct RequestGuard {
    /// Its memory, unless a permit covers that.
    memory: Mutex<Option<Reservation>>,
    /// Its permit, if it is a stream that stays open.
    pub stream: Option<NetworkPermit>,
    /// Its permit, if it asks for a stream of changes and is authenticated.
    change_stream: OnceLock<Arc<StreamPermit>>,
    /// Its slot among the running calls, while it has one.
    slot: Mutex<Option<Slot>>,
    /// Its entry in the connection's activity.
    pub exchange: Exchange,
}

impl RequestGuard {
    /// Creates the guard of a request. It has no memory if it was rejected before its body was read.
    pub fn new(exchange: Exchange, memory: Option<Reservation>) -> Self {
        let memory = Mutex::new(memory);
        Self { memory, stream: None, change_stream: OnceLock::new(), slot: Mutex::default(), exchange }
    }

    /// Returns the request's memory to the gateway.
    pub fn release_memory(&self) {
        *self.memory.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }

    /// From now on, the request counts in the memory of streams.
    pub fn set_change_stream(&self, permit: StreamPermit) {
        self.change_stream.set(Arc::new(permit)).expect("a request opens one stream");
        self.release_memory();
    }

    /// Returns the permit, if the request is a stream of changes.
    pub fn change_stream(&self) -> Option<Arc<StreamPermit>> {
        self.change_stream.get().cloned()
    }

    /// Records that a whole response of this length is being sent.
    pub fn start_response(&self, bytes: usize) {
        self.exchange.start_response_timeout();
        if let Some(slot) = &*self.slot.lock().unwrap_or_else(PoisonError::into_inner) {
            slot.respond(bytes);
        }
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
