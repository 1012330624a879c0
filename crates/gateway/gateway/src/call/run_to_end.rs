//! Runs a call to its end, even if its client disconnects. A change must not stop half-way, and its outcome must be recorded.

use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll};
use tokio::runtime::Handle;

/// Polls a future in the task that awaits it. If this is dropped before the future is done, the future continues in its own task.
/// A task for every call would cost two context switches each.
pub(crate) struct RunToEnd<T: 'static>(Option<Pin<Box<dyn Future<Output = T> + Send>>>);

impl<T: 'static> RunToEnd<T> {
    /// Runs `future`.
    pub fn new(future: impl Future<Output = T> + Send + 'static) -> Self {
        Self(Some(Box::pin(future)))
    }
}

impl<T: 'static> Future for RunToEnd<T> {
    type Output = T;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<T> {
        // Taken out first, so that a future that panics is not polled again.
        let mut future = self.0.take().expect("a future is not polled after its end");
        let polled = future.as_mut().poll(context);
        if polled.is_pending() {
            self.0 = Some(future);
        }
        polled
    }
}

impl<T: 'static> Drop for RunToEnd<T> {
    fn drop(&mut self) {
        // Without a runtime, the process is ending.
        if let (Some(future), Ok(runtime)) = (self.0.take(), Handle::try_current()) {
            runtime.spawn(async { drop(future.await) });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt as _;
    use tokio::sync::oneshot;

    #[tokio::test]
    async fn a_dropped_future_runs_to_its_end() {
        let (go_on, wait) = oneshot::channel();
        let (end, ended) = oneshot::channel();
        let mut running = RunToEnd::new(async move {
            wait.await.expect("the test goes on");
            end.send(()).expect("the test waits");
        });

        // Poll it once and drop it half-way, as a disconnect does.
        assert!((&mut running).now_or_never().is_none());
        drop(running);

        go_on.send(()).expect("it runs yet");
        ended.await.expect("it ran to its end");
    }
}
