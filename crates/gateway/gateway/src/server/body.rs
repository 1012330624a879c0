//! Reads a request's body within limits on size, time, speed and memory.
//!
//! A body may contain plaintexts. The process's allocator wipes freed memory, so nothing is wiped here.

use crate::failure::Failure;
use crate::limits;
use crate::overload::request_memory::Reservation;
use bytes::Bytes;
use flate2::read::GzDecoder;
use futures::StreamExt as _;
use http_body::Body;
use http_body_util::{BodyExt as _, BodyStream, Limited, StreamBody};
use std::io::Read as _;
use std::time::Duration;
use tokio::time::Instant;

/// How many bytes of a rejected body are read before the rejection is sent. Most HTTP/1.1 clients read no
/// response before they have sent everything.
const DISCARDED_BYTES_MAX: usize = 8 * 1024 * 1024;

/// A body and its memory, until its last part is dropped.
struct Collected {
    bytes: Vec<u8>,
    _memory: Reservation,
}

impl AsRef<[u8]> for Collected {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

/// Reads the whole body, of at most `bytes_max` bytes.
///
/// # Errors
/// If the body is too long, arrives too slowly or ends too early, or if there is no memory for it beyond that of its `request`.
pub(crate) async fn read<B>(body: B, bytes_max: usize, request: &Reservation) -> Result<Bytes, Failure>
where
    B: Body<Data = Bytes> + Unpin,
{
    read_within(body, bytes_max, request.sibling(), timeout_for).await
}

/// Decompresses a message to at most `bytes_max` bytes. Its memory counts like that of a body.
///
/// # Errors
/// If it is malformed or too long, or if there is no memory for it.
pub(crate) fn gunzip(compressed: &[u8], bytes_max: usize, request: &Reservation) -> Result<Bytes, Failure> {
    let mut bytes = Vec::new();
    let mut memory = request.sibling();
    let mut reader = GzDecoder::new(compressed).take(bytes_max as u64 + 1);
    reader.read_to_end(&mut bytes).map_err(|_| Failure::serialization("The message is not valid gzip"))?;

    if bytes.len() > bytes_max {
        return Err(Failure::too_large());
    }
    if !memory.grow_to(bytes.capacity()) {
        return Err(Failure::throttled());
    }
    Ok(Bytes::from_owner(Collected { bytes, _memory: memory }))
}

/// Returns the body as a stream. It fails after `bytes_max` bytes and ends after `time`.
pub(crate) fn bounded<B>(body: B, bytes_max: usize, time: Duration) -> tonic::body::Body
where
    B: Body<Data = Bytes, Error: Into<Box<dyn std::error::Error + Send + Sync>>> + Send + 'static,
{
    let frames = BodyStream::new(Limited::new(body, bytes_max)).take_until(tokio::time::sleep(time));
    tonic::body::Body::new(StreamBody::new(frames))
}

/// Reads a body from its connection without keeping it and without waiting long for it.
pub(crate) async fn discard<B: Body<Data = Bytes> + Unpin>(mut body: B) {
    let deadline = Instant::now() + limits::BODY_GRACE;
    let mut received = 0_usize;
    while received <= DISCARDED_BYTES_MAX {
        match tokio::time::timeout_at(deadline, body.frame()).await {
            Ok(Some(Ok(frame))) => received += frame.data_ref().map_or(0, Bytes::len),
            _ => return,
        }
    }
}

async fn read_within<B>(
    mut body: B,
    bytes_max: usize,
    mut memory: Reservation,
    timeout_for: fn(usize) -> Duration,
) -> Result<Bytes, Failure>
where
    B: Body<Data = Bytes> + Unpin,
{
    let begun = Instant::now();
    let mut bytes = Vec::new();
    let mut received = 0_usize;
    while received <= DISCARDED_BYTES_MAX {
        let deadline = begun + timeout_for(received);
        let frame = tokio::time::timeout_at(deadline, body.frame()).await.map_err(|_| Failure::too_slow())?;
        let Some(frame) = frame else { break };
        let Ok(data) = frame.map_err(|_| Failure::truncated_body())?.into_data() else { continue };

        received += data.len();
        let capacity = capacity(bytes.capacity(), received, bytes_max);
        // The request's own reservation covers the first `REQUEST_BYTES_RESERVED` bytes.
        if received > bytes_max {
            // Free the buffer, but keep reading: see `DISCARDED_BYTES_MAX`.
            bytes = Vec::new();
        } else if memory.grow_to(capacity.saturating_sub(limits::REQUEST_BYTES_RESERVED)) {
            bytes.reserve_exact(capacity - bytes.len());
            bytes.extend_from_slice(&data);
        } else {
            Box::pin(discard(body)).await;
            return Err(Failure::throttled());
        }
    }

    if received > bytes_max {
        return Err(Failure::too_large());
    }
    Ok(Bytes::from_owner(Collected { bytes, _memory: memory }))
}

/// Returns the capacity for a body of which `received` bytes have arrived. It doubles if the body needs more, up to the
/// longest body.
fn capacity(current: usize, received: usize, bytes_max: usize) -> usize {
    if received <= current { current } else { received.max((2 * current).min(bytes_max)) }
}

/// Returns how long the first `bytes` bytes and one more may take.
fn timeout_for(bytes: usize) -> Duration {
    let at_least = u64::try_from(bytes).unwrap_or(u64::MAX) / limits::BODY_BYTES_PER_SECOND_MIN;
    limits::BODY_GRACE + Duration::from_secs(at_least)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::overload::network::Network;
    use crate::overload::request_memory::RequestMemory;
    use futures::{Stream, stream};
    use http_body::Frame;
    use std::convert::Infallible;
    use std::sync::Arc;

    fn pieces(sizes: &[usize]) -> impl Stream<Item = Result<Frame<Bytes>, Infallible>> + Unpin + use<> {
        let frames: Vec<_> = sizes.iter().map(|&size| Ok(Frame::data(Bytes::from(vec![b'x'; size])))).collect();
        stream::iter(frames)
    }

    fn memory() -> Arc<RequestMemory> {
        RequestMemory::new(128 * 1024 * 1024)
    }

    fn reserve(memory: &Arc<RequestMemory>) -> Reservation {
        memory.reserve(Network::of([192, 0, 2, 1].into()), "").unwrap()
    }

    #[tokio::test]
    async fn a_body_in_pieces_is_put_together() {
        let all: Vec<u8> = (0..=255).cycle().take(10_000).collect();
        let frames: Vec<_> =
            all.chunks(7).map(|piece| Ok::<_, Infallible>(Frame::data(Bytes::copy_from_slice(piece)))).collect();
        let body = StreamBody::new(stream::iter(frames));
        assert_eq!(read(body, 10_000, &reserve(&memory())).await.unwrap(), all);
    }

    #[test]
    fn memory_is_at_most_that_of_the_longest_body() {
        let capacities = [(0, 7), (7, 14), (14, 20), (64, 65), (8_000, 8_001), (10_000, 10_000)];
        let grown: Vec<_> =
            capacities.iter().map(|(current, received)| capacity(*current, *received, 10_000)).collect();
        assert_eq!(grown, [7, 14, 28, 128, 10_000, 10_000]);
    }

    #[tokio::test]
    async fn a_body_without_memory_is_discarded_and_throttled() {
        let memory = memory();
        let mut full = reserve(&memory);
        assert!(full.grow_to(64 * 1024 * 1024 - limits::REQUEST_BYTES_RESERVED));
        let large = StreamBody::new(pieces(&[limits::REQUEST_BYTES_RESERVED, 1, 1]));
        assert_eq!(read(large, 1024 * 1024, &reserve(&memory)).await, Err(Failure::throttled()));
    }

    #[tokio::test]
    async fn bodies_are_held_to_their_size() {
        let rows: [(&[usize], Result<usize, Failure>); 6] = [
            (&[], Ok(0)),
            (&[10], Ok(10)),
            (&[4, 0, 6], Ok(10)),
            (&[11], Err(Failure::too_large())),
            (&[4, 7], Err(Failure::too_large())),
            (&[4, 7, DISCARDED_BYTES_MAX, 1], Err(Failure::too_large())),
        ];
        for (sizes, expected) in rows {
            let read = read_within(StreamBody::new(pieces(sizes)), 10, reserve(&memory()), timeout_for).await;
            assert_eq!(read.map(|bytes| bytes.len()), expected, "{sizes:?}");
        }
    }

    #[tokio::test]
    async fn a_body_that_stops_coming_is_given_up() {
        let stalled = StreamBody::new(pieces(&[4]).chain(stream::pending()));
        let read = read_within(stalled, 10, reserve(&memory()), |_| Duration::from_millis(20)).await;
        assert_eq!(read, Err(Failure::too_slow()));
    }

    #[test]
    fn the_timeout_grows_with_the_received_bytes() {
        assert_eq!(timeout_for(0), Duration::from_secs(5));
        assert_eq!(timeout_for(20 * 1024), Duration::from_secs(25));
    }
}
