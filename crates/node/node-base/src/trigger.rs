//! Wakes a task that watches the node's state: after each change, and occasionally without one.

use crate::pace;
use raft::{Changes, Node};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Wakes one task.
pub struct Trigger {
    changes: Changes,
    stop: CancellationToken,
}

impl Trigger {
    /// For a task that follows `node` until `stop`.
    pub fn new(node: &Node, stop: CancellationToken) -> Self {
        Self { changes: node.changes(), stop }
    }

    /// Waits for a change of the state: at least for `pause`, and for about `idle` if nothing changes.
    /// Returns true if the task should run again, and false once the node stops.
    pub async fn next(&mut self, pause: Duration, idle: Duration) -> bool {
        self.stop.run_until_cancelled(self.changes.next(pause, pace::aligned(idle))).await.is_some()
    }
}
