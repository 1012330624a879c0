//! A stream of changes to secrets, in commit order.

use crate::Client;
use crate::resumed::Resumed;
use proto::secret_watch::v1::watch_service_client::WatchServiceClient;
use proto::secret_watch::v1::{SecretChange, WatchRequest, WatchResponse};
use std::collections::VecDeque;
use std::time::SystemTime;
use tokio::time::Instant;
use tonic::Status;

impl Client {
    /// Returns a stream of the changes of up to 100 secrets, by their names or ARNs. It begins after `from_position`, the
    /// [`SecretWatch::position`] of an earlier stream. With `None` it begins with the next change.
    pub fn watch_secrets(
        &self,
        ids: impl IntoIterator<Item = impl Into<String>>,
        from_position: Option<i64>,
    ) -> SecretWatch {
        let secret_ids = ids.into_iter().map(Into::into).collect();
        SecretWatch::new(self, WatchRequest { secret_ids, name_prefix: None, from_position })
    }

    /// As [`Self::watch_secrets`], for all secrets of the account whose names begin with `prefix`.
    pub fn watch_secrets_by_prefix(&self, prefix: impl Into<String>, from_position: Option<i64>) -> SecretWatch {
        SecretWatch::new(self, WatchRequest { secret_ids: Vec::new(), name_prefix: Some(prefix.into()), from_position })
    }
}

/// A stream of changes, in commit order. If a node fails, the stream continues at another node. It neither loses nor repeats a
/// change.
pub struct SecretWatch {
    stream: Resumed<WatchResponse>,
    request: WatchRequest,
    /// Changes that were received and not yet returned.
    ready: VecDeque<SecretChange>,
    /// The position after the last returned change.
    position: Option<i64>,
    /// `None` until the first message arrives.
    stream_start: Option<StreamStart>,
    /// Every change that was acknowledged before this time has been received.
    pub(crate) current_at: Option<Instant>,
}

/// The start of the current gRPC stream, on the client's clock and on the node's.
#[derive(Clone, Copy)]
struct StreamStart {
    opened_at: Instant,
    /// The node's time in the first message.
    first_checked_at: SystemTime,
}

impl SecretWatch {
    fn new(client: &Client, request: WatchRequest) -> Self {
        let stream = Resumed::new(&client.transport);
        let position = request.from_position;
        Self { stream, request, ready: VecDeque::new(), position, stream_start: None, current_at: None }
    }

    /// Returns the position after the last returned change, where a later watch can continue. `None` until the cluster has responded.
    pub fn position(&self) -> Option<i64> {
        if self.ready.is_empty() { self.request.from_position } else { self.position }
    }

    /// Waits until the cluster has responded. The stream returns every change after this point.
    ///
    /// # Errors
    /// As [`Self::next`]
    pub async fn begin(&mut self) -> Result<(), Status> {
        if self.request.from_position.is_none() { self.receive().await } else { Ok(()) }
    }

    /// Waits for the next change.
    ///
    /// # Errors
    /// AWS's error if the caller lacks a permission, or the position is too old. UNAVAILABLE if no node has responded for 15 seconds,
    /// and RESOURCE_EXHAUSTED after 30 seconds of throttling. A later call continues at the same position.
    pub async fn next(&mut self) -> Result<SecretChange, Status> {
        loop {
            match self.take() {
                Some(change) => return Ok(change),
                None => self.receive().await?,
            }
        }
    }

    /// Returns a change that has been received.
    pub(crate) fn take(&mut self) -> Option<SecretChange> {
        self.ready.pop_front().inspect(|change| self.position = change.position)
    }

    /// Waits for a message, and also takes those that are already behind it. So a backlog of changes costs a cache only one read.
    pub(crate) async fn receive_all(&mut self) -> Result<(), Status> {
        self.receive().await?;
        while self.stream.has_message() {
            self.receive().await?;
        }
        Ok(())
    }

    /// Receives one message.
    async fn receive(&mut self) -> Result<(), Status> {
        let request = &self.request;
        let open = |transport| {
            let request = request.clone();
            async move { WatchServiceClient::new(transport).watch(request).await }
        };
        let message = self.stream.next(open).await?;

        // Keep the position before this message's changes, which the caller has not taken yet.
        self.position = self.position();
        self.request.from_position = message.position;

        // The message may have waited in a buffer, so its arrival says nothing about its age. A lower bound for its
        // time is when the stream was opened, plus what has passed on the node's clock since the first message.
        let checked_at = SystemTime::try_from(message.checked_at.unwrap_or_default()).unwrap_or(SystemTime::UNIX_EPOCH);
        let opened_at = self.stream.opened_at();
        let start = match self.stream_start {
            Some(start) if start.opened_at == opened_at => start,
            _ => StreamStart { opened_at, first_checked_at: checked_at },
        };
        self.stream_start = Some(start);
        // A change can carry a time from before the stream was opened. That confirms nothing new.
        if !message.is_behind()
            && let Ok(elapsed_at_node) = checked_at.duration_since(start.first_checked_at)
        {
            self.current_at = Some(opened_at + elapsed_at_node.min(opened_at.elapsed()));
        }

        self.ready.extend(message.changes);
        Ok(())
    }
}
