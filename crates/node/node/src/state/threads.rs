//! Separate threads for the consensus and for callers. Heartbeats, votes, the log and responses to peers never wait for busy
//! callers.
//!
//! `docs/decisions/0020-threads-for-the-consensus-and-for-callers.md` has the reasons.

use crate::NodeError;
use crate::base::limits;
use std::future::Future;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use tokio::net::TcpListener;
use tokio::runtime::{Builder, Handle, Runtime};
use tokio::task::JoinHandle;

/// A runtime with its own threads. Dropping it ends them.
pub(crate) struct Threads {
    handle: Handle,
    runtime: Mutex<Option<Runtime>>,
}

impl Threads {
    /// Threads for the consensus.
    ///
    /// # Errors
    /// When the system has no more threads or descriptors.
    pub(crate) fn of_consensus() -> Result<Self, NodeError> {
        Self::start("raft", Builder::new_multi_thread().worker_threads(limits::CONSENSUS_THREADS))
    }

    /// Threads for callers, one per processor.
    ///
    /// # Errors
    /// As [`Threads::of_consensus`].
    pub(crate) fn of_callers() -> Result<Self, NodeError> {
        Self::start("calls", &mut Builder::new_multi_thread())
    }

    fn start(name: &'static str, builder: &mut Builder) -> Result<Self, NodeError> {
        let next = AtomicUsize::new(0);
        builder.thread_name_fn(move || format!("{name}-{}", next.fetch_add(1, Ordering::Relaxed)));
        let runtime = builder.enable_all().event_interval(limits::TASKS_BETWEEN_EVENTS).build();
        let runtime = runtime.map_err(|cause| NodeError::Refused(format!("cannot start threads: {cause}")))?;
        Ok(Self { handle: runtime.handle().clone(), runtime: Mutex::new(Some(runtime)) })
    }

    /// Runs `work`, and the tasks that it spawns, on these threads.
    pub(crate) fn spawn<F>(&self, work: F) -> JoinHandle<F::Output>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        self.handle.spawn(work)
    }

    /// Moves a listener to these threads.
    ///
    /// # Errors
    /// Errors of the system.
    pub(crate) fn adopt(&self, listener: TcpListener) -> std::io::Result<TcpListener> {
        let listener = listener.into_std()?;
        // `from_std` registers the socket with the runtime that is entered.
        let _there = self.handle.enter();
        TcpListener::from_std(listener)
    }

    /// Ends all tasks and waits for them: their resources are free on return.
    pub(crate) async fn end(&self) {
        let Some(runtime) = self.take() else { return };
        let ending = tokio::task::spawn_blocking(move || runtime.shutdown_timeout(limits::THREADS_END_TIMEOUT));
        let _ = ending.await; // a runtime that ends itself takes this one's threads with it
    }

    fn take(&self) -> Option<Runtime> {
        self.runtime.lock().unwrap_or_else(PoisonError::into_inner).take()
    }
}

impl Drop for Threads {
    fn drop(&mut self) {
        if let Some(runtime) = self.take() {
            runtime.shutdown_background(); // a task may drop this, and must not wait
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;
    use std::time::Duration;

    #[test]
    fn busy_caller_threads_do_not_delay_consensus() {
        let threads = Threads::of_consensus().expect("threads");
        let callers = Builder::new_current_thread().enable_all().build().expect("a runtime");
        let name = callers.block_on(async {
            let beats = threads.spawn(async {
                tokio::time::sleep(Duration::from_millis(1)).await;
                tokio::spawn(async { std::thread::current().name().map(str::to_owned) }).await
            });
            let begun = std::time::Instant::now();
            while !beats.is_finished() {
                assert!(begun.elapsed() < Duration::from_secs(20), "it waits for a thread of the callers");
                std::thread::yield_now(); // and never for this runtime
            }
            beats.await.expect("no panic").expect("no panic")
        });
        assert!(name.as_deref().is_some_and(|name| name.starts_with("raft-")), "{name:?}");
    }

    #[tokio::test]
    async fn ended_threads_drop_their_tasks() {
        let threads = Threads::of_consensus().expect("threads");
        let held = Arc::new(());
        let kept = held.clone();
        threads.spawn(async move {
            std::future::pending::<()>().await;
            drop(kept);
        });
        threads.end().await;
        assert_eq!(Arc::strong_count(&held), 1);
        threads.end().await; // once is enough
        drop(Threads::of_consensus().expect("threads")); // within a task
    }
}
