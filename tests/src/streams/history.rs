//! What the clients of streams did and saw. Times are milliseconds since the Unix epoch, on one correct clock.

use std::collections::{BTreeMap, BTreeSet};

/// The service of a stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    Parameters,
    Secrets,
}

impl Kind {
    pub(crate) const ALL: [Self; 2] = [Self::Parameters, Self::Secrets];

    pub(crate) fn service(self) -> &'static str {
        match self {
            Self::Parameters => "ssm",
            Self::Secrets => "secretsmanager",
        }
    }
}

/// A change. The workload makes each at most once, so it identifies its write.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Change {
    pub(crate) kind: Kind,
    pub(crate) name: String,
    pub(crate) operation: String,
}

/// The call that makes a change.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Write {
    pub(crate) begun_at: u64,
    /// `None` if it may have taken effect or not.
    pub(crate) acknowledged_at: Option<u64>,
}

impl Write {
    pub(crate) fn is_acknowledged_before(self, time: u64) -> bool {
        self.acknowledged_at.is_some_and(|at| at < time)
    }
}

/// The request for a stream.
#[derive(Debug, Clone)]
pub(crate) struct Request {
    pub(crate) kind: Kind,
    /// Names of secrets. Empty for all names of the workload.
    pub(crate) names: Vec<String>,
    pub(crate) from: Option<Bookmark>,
}

impl Request {
    pub(crate) fn selects(&self, change: &Change) -> bool {
        change.kind == self.kind && (self.names.is_empty() || self.names.contains(&change.name))
    }
}

/// A position, and the node that sent it. No node has sent the beginning of the log.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Bookmark {
    pub(crate) position: i64,
    pub(crate) node: Option<u64>,
}

/// A message of a stream.
#[derive(Debug, Clone)]
pub(crate) struct Message {
    pub(crate) position: i64,
    /// Each with its position.
    pub(crate) changes: Vec<(i64, Change)>,
    /// On the node's clock. `None` for parameters, and while the stream is behind.
    pub(crate) checked_at: Option<u64>,
}

/// How a stream ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum End {
    /// Without an error, by either side.
    Closed,
    Denied,
    Unavailable,
    /// The node does not continue at the position.
    PositionLost,
    /// Any other error, such as a broken connection.
    Failed(String),
}

/// One call of Watch.
#[derive(Debug, Clone)]
pub(crate) struct StreamRecord {
    pub(crate) node: u64,
    pub(crate) request: Request,
    /// The number of its user. `None` for the root user.
    pub(crate) user: Option<u64>,
    pub(crate) requested_at: u64,
    pub(crate) messages: Vec<Message>,
    pub(crate) end: Option<End>,
    /// True if its node's clock was wrong at some time of its life.
    pub(crate) has_wrong_clock: bool,
}

impl StreamRecord {
    /// True between its first message and its end.
    pub(crate) fn is_open(&self) -> bool {
        !self.messages.is_empty() && self.end.is_none()
    }

    pub(crate) fn changes(&self) -> impl Iterator<Item = &(i64, Change)> {
        self.messages.iter().flat_map(|message| &message.changes)
    }
}

/// The end of a user's permission.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Revocation {
    pub(crate) cause: Cause,
    pub(crate) at: u64,
}

/// What ends a permission.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Cause {
    /// The deletion of its policy was acknowledged.
    Call,
    /// The time in its policy's condition has come.
    Time,
}

/// A time in which a node reached no other node.
#[derive(Debug, Clone)]
pub(crate) struct Cut {
    pub(crate) node: u64,
    /// The streams that were open at its beginning, by their index, and how they had ended at its end.
    pub(crate) ends: BTreeMap<usize, Option<End>>,
}

/// The history of a run.
#[derive(Debug, Clone, Default)]
pub(crate) struct History {
    pub(crate) writes: BTreeMap<Change, Write>,
    pub(crate) streams: Vec<StreamRecord>,
    /// By the number of the user.
    pub(crate) revocations: BTreeMap<u64, Revocation>,
    pub(crate) cuts: Vec<Cut>,
    /// True if all clients use the same node, so that no stream can resume at another.
    pub(crate) is_single_node: bool,
}

impl History {
    /// Returns the acknowledged changes that no stream has sent.
    pub(crate) fn undelivered(&self) -> Vec<(&Change, Write)> {
        let delivered: BTreeSet<&Change> =
            self.streams.iter().flat_map(StreamRecord::changes).map(|(_, change)| change).collect();
        let writes = self.writes.iter().map(|(change, write)| (change, *write));
        writes.filter(|(change, write)| write.acknowledged_at.is_some() && !delivered.contains(change)).collect()
    }
}
