//! What the operations get from their node: the gateway, threads and clocks.

use async_trait::async_trait;
use fair_share::Place;
use futures::channel::oneshot;
use futures::future::LocalBoxFuture;
use operation::{Call, Fault};
use state_machine::{AccountId, Timestamp};
use std::sync::Arc;
use std::time::Duration;

/// The target of this crate's log lines. A filter for `node` selects them.
pub(crate) const LOG_TARGET: &str = "node::tool_operations";

/// The node of one Region.
#[async_trait]
pub trait Runtime: Send + Sync + 'static {
    /// The gateway of the clients' port; `None` before that is open, and after it is closed.
    fn gateway(&self) -> Option<Arc<dyn Gateway>>;

    /// Runs a job on a thread that may block. Once started, the job runs to its end even if this future is dropped.
    ///
    /// # Errors
    /// When the job has panicked, or the node has stopped before it began.
    async fn run_on_thread(&self, job: Job) -> Result<(), ThreadError>;

    /// Waits without blocking the thread.
    async fn pause(&self, duration: Duration);

    /// The node's wall clock, for the records of inner calls.
    fn now(&self) -> Timestamp;

    /// A monotonic clock, for deadlines: the time since some fixed moment.
    fn elapsed(&self) -> Duration;
}

/// Takes calls that come from the node itself.
#[async_trait]
pub trait Gateway: Send + Sync {
    /// Authorizes, limits, runs and records a call as that of a client. The request and the response are JSON. Returns `None` if
    /// the call's Region is not served.
    async fn call(
        &self,
        call: Call,
        service: &str,
        operation: &str,
        request: Vec<u8>,
    ) -> Option<Result<Vec<u8>, Fault>>;
}

/// Creates a future on the thread that runs it, because the planners' futures are not `Send`.
pub type Job = Box<dyn FnOnce() -> LocalBoxFuture<'static, ()> + Send>;

/// Why a job did not end.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct ThreadError(pub String);

/// Runs `work` on its own thread. It keeps its `place` until it ends, even if the caller has left.
pub(crate) async fn on_thread<T: Send + 'static>(
    runtime: &dyn Runtime,
    place: Place<AccountId>,
    work: impl AsyncFnOnce() -> T + Send + 'static,
) -> Result<T, ThreadError> {
    let (sender, receiver) = oneshot::channel();
    let job: Job = Box::new(move || {
        Box::pin(async move {
            let _place = place;
            let _ = sender.send(work().await);
        })
    });
    runtime.run_on_thread(job).await?;
    Ok(receiver.await.expect("a job that has ended has sent its result"))
}
