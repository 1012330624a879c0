//! A stream that resumes on another node when its node fails, and waits while it is throttled.

use crate::limits::{CALL_TIME_MAX, STREAM_SILENCE_MAX, THROTTLED_TIME_MAX};
use crate::retry::{Backoff, FailureKind};
use crate::transport::{StreamTransport, Transport};
use futures::FutureExt as _;
use std::future::Future;
use tokio::time::Instant;
use tonic::{Code, Response, Status, Streaming};

/// A message, the end of a stream, or its error.
type Received<M> = Result<Option<M>, Status>;

/// The messages of a stream that is reopened whenever it ends or breaks, each time after the last message.
pub(crate) struct Resumed<M> {
    transport: StreamTransport,
    stream: Option<Streaming<M>>,
    /// What [`Self::has_message`] has taken from the stream.
    peeked: Option<Box<Received<M>>>,
    opened_at: Instant,
    backoff: Backoff,
    /// The end of the current pause. It also holds for a caller who cancels `next`, or calls it again after an error.
    retry_at: Option<Instant>,
}

impl<M> Resumed<M> {
    pub(crate) fn new(transport: &Transport) -> Self {
        let transport = StreamTransport::new(transport);
        Self {
            transport,
            stream: None,
            peeked: None,
            opened_at: Instant::now(),
            backoff: Backoff::new(),
            retry_at: None,
        }
    }

    /// The time just before the current stream was requested. The node has sent all its messages later.
    pub(crate) fn opened_at(&self) -> Instant {
        self.opened_at
    }

    /// True if a message has already arrived. Polling [`Self::next`] instead could begin to open a stream, and cancelling that counts
    /// as a failure of the node.
    pub(crate) fn has_message(&mut self) -> bool {
        if self.peeked.is_none() {
            self.peeked = self.stream.as_mut().and_then(|stream| stream.message().now_or_never()).map(Box::new);
        }
        matches!(self.peeked.as_deref(), Some(Ok(Some(_))))
    }

    /// The next message. `open` opens the stream after the last one.
    ///
    /// # Errors
    /// The node's error; UNAVAILABLE when no node has responded for 15 seconds; RESOURCE_EXHAUSTED after 30 seconds of throttling.
    pub(crate) async fn next<F>(&mut self, open: impl Fn(StreamTransport) -> F) -> Result<M, Status>
    where
        F: Future<Output = Result<Response<Streaming<M>>, Status>>,
    {
        let mut failing_since = None;
        let mut broken_since = None;
        let mut rejection = None;
        loop {
            let was_open = self.stream.is_some();
            let status = match self.receive(&open).await {
                Ok(Some(message)) => {
                    self.backoff = Backoff::new();
                    return Ok(message);
                }
                // The node has ended the stream without an error. The next round opens a new one.
                Ok(None) => {
                    self.stream = None;
                    continue;
                }
                Err(status) => status,
            };
            self.stream = None;

            // The stream has outlasted its session or certificate. A new one has the current credentials.
            if was_open && status.code() == Code::Unauthenticated {
                rejection = Some(status);
                continue;
            }

            self.retry_at = Some(Instant::now() + self.backoff.pause_after(&status));
            let may_retry = match FailureKind::of(&status) {
                FailureKind::Throttled => {
                    broken_since = None;
                    rejection = None;
                    true
                }
                FailureKind::Broken => {
                    if was_open {
                        self.transport.prefer_any_other();
                    } else {
                        self.transport.prefer_next();
                    }
                    // A rejected stream gets only one attempt, so that a cache learns of a revocation without delay.
                    rejection.is_none() && broken_since.get_or_insert_with(Instant::now).elapsed() < CALL_TIME_MAX
                }
                FailureKind::Rejected => false,
            };
            if !may_retry || failing_since.get_or_insert_with(Instant::now).elapsed() >= THROTTLED_TIME_MAX {
                return Err(rejection.unwrap_or(status));
            }
        }
    }

    /// One message; `None` at the end of the stream.
    async fn receive<F>(&mut self, open: impl Fn(StreamTransport) -> F) -> Received<M>
    where
        F: Future<Output = Result<Response<Streaming<M>>, Status>>,
    {
        if let Some(received) = self.peeked.take() {
            return *received;
        }

        let stream = match self.stream.take() {
            Some(stream) => stream,
            None => {
                if let Some(retry_at) = self.retry_at {
                    tokio::time::sleep_until(retry_at).await;
                }
                self.transport.select_preferred();
                self.opened_at = Instant::now();
                open(self.transport.clone()).await?.into_inner()
            }
        };
        let stream = self.stream.insert(stream);

        let silent = |_| Status::unavailable("timed out waiting for the next message of the stream");
        tokio::time::timeout(STREAM_SILENCE_MAX, stream.message()).await.map_err(silent)?
    }
}
