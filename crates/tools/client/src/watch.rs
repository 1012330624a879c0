//! A stream of changes to parameters, in commit order.

use crate::Client;
use crate::resumed::Resumed;
use proto::watch::v1::watch_service_client::WatchServiceClient;
use proto::watch::v1::{ParameterChange, WatchRequest, WatchResponse};
use std::collections::VecDeque;
use tonic::Status;

impl Client {
    /// Returns a stream of all changes of parameters below a path, at all levels. It begins after `from_position`, the
    /// [`Watch::position`] of an earlier stream. With `None` it begins with the next change.
    pub fn watch(&self, path: impl Into<String>, from_position: Option<i64>) -> Watch {
        let stream = Resumed::new(&self.transport);
        let request = WatchRequest { path: Some(path.into()), recursive: Some(true), from_position };
        Watch { stream, request, ready: VecDeque::new(), position: from_position }
    }
}

/// A stream of changes, in commit order. If a node fails, the stream continues at another node. It neither loses nor repeats a
/// change.
pub struct Watch {
    stream: Resumed<WatchResponse>,
    request: WatchRequest,
    /// Changes that were received and not yet returned.
    ready: VecDeque<ParameterChange>,
    /// The position after the last returned change.
    position: Option<i64>,
}

impl Watch {
    /// Returns the position after the last returned change, where a later watch can continue. `None` until the cluster has
    /// responded.
    pub fn position(&self) -> Option<i64> {
        self.position
    }

    /// Waits until the cluster has responded. The stream returns every change after this point.
    ///
    /// # Errors
    /// As [`Self::next`]
    pub async fn begin(&mut self) -> Result<(), Status> {
        while self.request.from_position.is_none() {
            self.receive().await?;
            // The first message of a new watch has its starting position, and no changes.
            self.position = self.request.from_position;
        }
        Ok(())
    }

    /// Waits for the next change.
    ///
    /// # Errors
    /// AWS's error if the caller may not read the path, or the position is too old. UNAVAILABLE if no node has responded for 15
    /// seconds, and RESOURCE_EXHAUSTED after 30 seconds of throttling. A later call continues at the same position.
    pub async fn next(&mut self) -> Result<ParameterChange, Status> {
        loop {
            if let Some(change) = self.ready.pop_front() {
                self.position = change.position;
                return Ok(change);
            }

            // All received changes were returned, so the position can advance to that of the last message.
            self.position = self.request.from_position;
            self.receive().await?;
        }
    }

    /// As [`Self::next`], but returns `None` once all changes up to the position `end` have been returned. That can take until the
    /// next heartbeat.
    ///
    /// # Errors
    /// As [`Self::next`]
    pub async fn next_up_to(&mut self, end: i64) -> Result<Option<ParameterChange>, Status> {
        while self.ready.is_empty() && self.request.from_position < Some(end) {
            self.receive().await?;
        }

        let is_in_range = self.ready.front().is_some_and(|change| change.position() <= end);
        if is_in_range { self.next().await.map(Some) } else { Ok(None) }
    }

    /// Receives one message.
    async fn receive(&mut self) -> Result<(), Status> {
        let request = &self.request;
        let open = |transport| {
            let request = request.clone();
            async move { WatchServiceClient::new(transport).watch(request).await }
        };
        let message = self.stream.next(open).await?;
        self.request.from_position = message.position;
        self.ready.extend(message.changes);
        Ok(())
    }
}
