//! One stream after its first message.
//!
//! No permission is cached. Each message is authorized at the present time, on a view that is taken after its content. So that view has
//! every revocation that was committed before the message's position, or acknowledged before its `checked_at`.

use crate::feed::{Feed, unavailable};
use crate::heartbeats::Checkpoint;
use crate::index::StreamId;
use crate::schedule::ConnectionId;
use crate::subscribers::{End, Interest};
use access::{AuthError, Caller, CallerKind, Rights};
use faults::Bug;
use operation::watch::{Progress, Subscription, Watcher, can_resume, last_position};
use operation::{Call, Fault};
use state_machine::Partition;
use std::sync::Arc;
use tokio::sync::Notify;
use tokio::time::Instant;

/// An open stream. While nobody waits for its next message, it costs only a bounded queue.
pub struct ChangeStream {
    feed: Arc<Feed>,
    id: StreamId,
    interest: Arc<Interest>,
    watcher: Box<dyn Watcher>,
    call: Call,
    /// The watcher has got every change up to here.
    position: u64,
    /// The latest read barrier, at first that of the call.
    checkpoint: Checkpoint,
}

impl ChangeStream {
    pub(crate) fn open(
        feed: Arc<Feed>,
        service: &'static str,
        connection: ConnectionId,
        mut call: Call,
        subscription: Subscription,
    ) -> Result<Self, Fault> {
        let Subscription { topics, position, watcher } = subscription;
        let account = call.caller.account.clone();
        if faults::planted(Bug::StreamKeepsPermission) {
            let partition = Partition::of(&call.region);
            let root = Caller::root(CallerKind::Root, account.clone(), &partition, account.as_str());
            // No such access key exists, so the caller has to carry its rights.
            call.caller = Arc::new(Caller { carried: Some(Rights::of_root()), ..Arc::unwrap_or_clone(root) });
        }

        let interest = Arc::new(Interest { service, account, connection, topics, wake: Notify::new() });
        if position.is_none() {
            // The state may have changed since the first message.
            interest.wake.notify_one();
        }

        let last = last_position(&*feed.parts.replica.local());
        let position = position.unwrap_or(last);
        if position > last {
            return Err(watcher.position_lost(position));
        }

        let checkpoint = Checkpoint { checked_at: call.received_at, position: last, taken_at: Instant::now() };
        let skipped = u64::from(faults::planted(Bug::SkipEventOnResume));
        let id = feed.subscribe(interest.clone(), position + skipped)?;
        Ok(Self { feed, id, interest, watcher, call, position, checkpoint })
    }

    /// Waits for the next message, and returns it as protobuf. The stream must be dropped after an error, or if this is cancelled.
    ///
    /// # Errors
    /// If the caller has lost its permission, changes are no longer kept, or this node cannot serve the stream.
    pub async fn next(&mut self) -> Result<Vec<u8>, Fault> {
        loop {
            self.interest.wake.notified().await;
            let progress = self.take_progress()?;

            // Revocations in another replica are not ordered with this one's changes.
            if let Some(identities) = &self.feed.parts.identities {
                identities.read().await.map_err(|cause| unavailable(&cause.to_string()))?;
            }
            self.renew_call()?;
            let message = self.watcher.message(&*self.feed.parts.replica.local(), &self.call, &progress)?;

            if let Some(upkeep) = self.watcher.upkeep(&self.call) {
                upkeep.await?;
            }
            if let Some(message) = message {
                return Ok(message);
            }
        }
    }

    fn take_progress(&mut self) -> Result<Progress, Fault> {
        let unsent = self.feed.change(|state| {
            if let Some(shared) = state.checkpoint.filter(|shared| shared.taken_at > self.checkpoint.taken_at) {
                self.checkpoint = shared;
            }
            state.subscribers.take(self.id)
        });
        let unsent = unsent.map_err(|end| match end {
            End::Failed(fault) => fault,
            End::LogReset => self.watcher.position_lost(self.position),
        })?;

        // Events were dropped before a cursor read them, as when the node has installed a snapshot. They may be other accounts'.
        let may_have_gap = self.position < unsent.last_gap;
        if may_have_gap && !can_resume(&*self.feed.parts.replica.local(), &self.interest.topics, self.position) {
            return Err(self.watcher.position_lost(self.position));
        }

        self.position = unsent.position;
        Ok(Progress {
            changes: unsent.changes,
            position: unsent.position,
            checked_at: self.checkpoint.checked_at,
            is_behind: unsent.position < self.checkpoint.position,
            is_heartbeat: unsent.is_heartbeat,
        })
    }

    /// Lets policies see the present time, and rejects credentials that have expired.
    fn renew_call(&mut self) -> Result<(), Fault> {
        if !faults::planted(Bug::StreamIgnoresTime) {
            self.call.received_at = self.feed.parts.clock.now();
        }

        let session_end = self.call.caller.session.as_ref().map(|session| session.expires_at);
        let mut ends = session_end.into_iter().chain(self.call.token_expires_at);
        if ends.any(|end| end <= self.call.received_at) { Err(AuthError::ExpiredToken.into()) } else { Ok(()) }
    }
}

impl Drop for ChangeStream {
    fn drop(&mut self) {
        self.feed.unsubscribe(self.interest.connection, self.id);
    }
}
