//! What a service contributes to a stream of changes. The first message is the response of an ordinary operation. The crate
//! `change-feed` finds the later changes, and the service authorizes and encodes each further message.

use crate::{Call, Fault};
use futures::future::BoxFuture;
use state_machine::event_log::{self, EventRecord};
use state_machine::{AccountId, Timestamp, View};
use std::sync::Arc;

/// Events that the call of a resumed stream reads itself. Thousands resume at once when a node fails, and share the reading of the rest.
const FIRST_EVENTS_MAX: usize = 32;

/// A service with streams.
pub trait Source: Send + Sync + 'static {
    /// Such as `ssm`.
    fn service(&self) -> &'static str;

    /// The change in an event. `None` for an event that no stream of this service reports.
    fn change(&self, position: u64, event: &EventRecord) -> Option<Change>;

    /// Continues a call that has succeeded, from its request and its response as protobuf. `None` if no message follows.
    ///
    /// # Errors
    /// Those of the operation.
    fn subscribe(self: Arc<Self>, call: &Call, request: &[u8], response: &[u8]) -> Result<Option<Subscription>, Fault>;
}

/// A change of a resource.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    /// Its position in the event log.
    pub position: u64,
    /// The time of its commit.
    pub at: Timestamp,
    /// The resource's account.
    pub account: String,
    /// What a [`Topic`] is compared with.
    pub name: String,
    /// The resource's ARN, if messages have it.
    pub arn: Option<String>,
    /// Such as `Update`.
    pub operation: String,
}

/// A stream after its first message.
pub struct Subscription {
    /// The stream gets the changes that match any of these.
    pub topics: Vec<Topic>,
    /// The position in the first message. `None` for a stream that reports a state, and no history.
    pub position: Option<u64>,
    /// Writes the further messages.
    pub watcher: Box<dyn Watcher>,
}

/// Some resources of one account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Topic {
    /// Their account.
    pub account: AccountId,
    /// How their names relate to `name`.
    pub reach: Reach,
    /// A name, or the beginning of names.
    pub name: String,
}

/// The names that a [`Topic`] matches.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reach {
    /// Its own name.
    Exact,
    /// Those that begin with its name, and have no further slash. Its name is empty, or ends with a slash.
    Children,
    /// Those that begin with its name.
    Prefix,
}

/// The service's part of one stream.
pub trait Watcher: Send + 'static {
    /// Authorizes `call` on `view`, and returns the message as protobuf. `None` if there is nothing new, and no heartbeat is due.
    ///
    /// # Errors
    /// The error that ends the stream.
    fn message(&mut self, view: &dyn View, call: &Call, progress: &Progress) -> Result<Option<Vec<u8>>, Fault>;

    /// The error of a stream that cannot continue after `position` without a gap.
    fn position_lost(&self, position: u64) -> Fault;

    /// A write that the last [`Self::message`] has found necessary.
    fn upkeep(&mut self, _call: &Call) -> Option<BoxFuture<'static, Result<(), Fault>>> {
        None
    }
}

/// What has happened since the previous message.
#[derive(Debug)]
pub struct Progress {
    /// In commit order. They can include changes that the stream has not asked for.
    pub changes: Vec<Arc<Change>>,
    /// No change up to this position is missing.
    pub position: u64,
    /// The node's time before a read barrier.
    pub checked_at: Timestamp,
    /// False if `position` covers every change that was acknowledged before `checked_at`.
    pub is_behind: bool,
    /// True if a message is due even without news.
    pub is_heartbeat: bool,
}

impl Progress {
    /// The content of a first message, from a view behind the call's read barrier. Without `from`, it is at the end of the log.
    /// `None` if the changes of `topics` after `from` are not all kept.
    pub fn first(
        source: &dyn Source,
        view: &dyn View,
        call: &Call,
        topics: &[Topic],
        from: Option<u64>,
    ) -> Option<Self> {
        let last = last_position(view);
        let from = from.unwrap_or(last);
        if !can_resume(view, topics, from) {
            return None;
        }

        let mut events = if from < last { event_log::read(view, from, FIRST_EVENTS_MAX) } else { Vec::new() };
        // The call is authorized at the time of its arrival, and may have waited since. Newer changes need a later authorization.
        let authorized_at = call.time(view).as_millis();
        events.truncate(events.iter().take_while(|(_, event)| event.logged_at() <= authorized_at).count());

        let position = events.last().map_or(from, |(position, _)| *position);
        let changes = events.iter().filter_map(|(position, event)| source.change(*position, event));
        Some(Self {
            changes: changes.map(Arc::new).collect(),
            position,
            checked_at: call.received_at,
            is_behind: position < last,
            is_heartbeat: true,
        })
    }
}

/// The position of the newest event; 0 if there is none.
pub fn last_position(view: &dyn View) -> u64 {
    event_log::next_position(view) - 1
}

/// True if the log has every change of `topics` after `position`.
pub fn can_resume(view: &dyn View, topics: &[Topic], position: u64) -> bool {
    let mut accounts: Vec<&AccountId> = topics.iter().map(|topic| &topic.account).collect();
    accounts.dedup();

    // A position beyond the end of the log comes from another cluster, or from this one before a reset.
    position <= last_position(view) && accounts.iter().all(|account| event_log::can_resume(view, account, position))
}
