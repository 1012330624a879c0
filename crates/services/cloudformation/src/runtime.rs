//! What stacks need from their node: other services, a clock and threads.

use async_trait::async_trait;
use futures::future::BoxFuture;
use operation::{Call, Fault};
use provision::Protection;
use state_machine::{AccountId, RequestId, Timestamp, View};
use std::time::Duration;

/// The kinds of work that have a pool of threads each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Work {
    /// Evaluating the template of a call.
    Evaluation,
    /// Running the steps of a stack operation, such as a creation or an update.
    Run,
}

/// The interface through which stack operations use their node.
#[async_trait]
pub trait Runtime: Send + Sync + 'static {
    /// Runs an operation in the call's Region as a client's call would run, with its audit record. Request and response are AWS JSON.
    async fn call(&self, call: Call, service: &str, operation: &str, request: Vec<u8>) -> Result<Vec<u8>, Fault>;

    /// True if the call with this id to a service has taken effect.
    async fn has_taken_effect(&self, call: &Call, service: &str, id: RequestId) -> Result<bool, Fault>;

    /// See [`provision::Api::protection`]. It authorizes nothing, so no response may show the result.
    fn protection(&self, view: &dyn View, call: &Call, service: &str, name: &str, key_name: Option<&str>)
    -> Protection;

    /// Runs `task` on a thread of its own, where it may compute for long. It is dropped when the node stops.
    fn spawn(&self, account: &AccountId, work: Work, task: BoxFuture<'static, ()>);

    /// Sleeps for `duration`.
    async fn pause(&self, duration: Duration);

    /// The node's clock.
    fn now(&self) -> Timestamp;
}
