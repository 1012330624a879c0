//! Request coalescing for linearizable reads. Concurrent callers share one call to a quorum, called a round. While
//! one round is in flight, new callers queue for the next.
//!
//! The response of a round covers everything that was acknowledged before the round was sent. So a caller may join a round that is
//! not sent yet, and never one that has been sent.
//!
//! On a busy node, the requests of further callers have arrived already. So the first caller of a round holds it back while its own thread
//! finds more of them. A round never waits for callers whose requests have not arrived.

use crate::batching::let_others_join;
use crate::limits::ROUND_WAIT_MAX;
use futures::future::BoxFuture;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::runtime::Handle;
use tokio::sync::{Notify, oneshot};
use tokio::time::{Instant, timeout_at};
use tracing::{Instrument as _, Span};

/// Rounds that many callers share. Clones share them too.
pub(crate) struct Rounds<T> {
    ask: Arc<dyn Fn() -> BoxFuture<'static, T> + Send + Sync>,
    state: Arc<Mutex<State<T>>>,
    /// Notified when the next round may start.
    complete: Arc<Notify>,
    /// The runtime in which rounds run.
    runtime: Handle,
}

struct State<T> {
    /// Callers that get the response of the next round.
    next_callers: Vec<oneshot::Sender<T>>,
    /// True while a task sends rounds.
    running: bool,
    /// The first caller holds the round back at most until then, in case its future is never polled again.
    held_until: Option<Instant>,
    /// The span of a caller of the next round. A round is part of the trace of only one of its callers.
    span: Span,
}

impl<T> State<T> {
    /// Until when the next round waits; `None` if it is complete.
    fn waits_until(&self) -> Option<Instant> {
        self.held_until.filter(|until| Instant::now() < *until)
    }
}

impl<T> Clone for Rounds<T> {
    fn clone(&self) -> Self {
        let Self { ask, state, complete, runtime } = self;
        Self { ask: ask.clone(), state: state.clone(), complete: complete.clone(), runtime: runtime.clone() }
    }
}

impl<T: Clone + Send + 'static> Rounds<T> {
    /// Rounds that call `ask` in the current runtime.
    pub(crate) fn new(ask: impl Fn() -> BoxFuture<'static, T> + Send + Sync + 'static) -> Self {
        let state = State { next_callers: Vec::new(), running: false, held_until: None, span: Span::none() };
        let state = Arc::new(Mutex::new(state));
        Self { ask: Arc::new(ask), state, complete: Arc::default(), runtime: Handle::current() }
    }

    /// Returns the response of a round that is sent after this call, or `None` if that round panicked or was dropped.
    pub(crate) async fn join(&self) -> Option<T> {
        let (sender, receiver) = oneshot::channel();
        let held_until = {
            let mut state = self.lock();
            state.next_callers.push(sender);
            if telemetry::is_on() && state.span.is_none() {
                state.span = Span::current();
            }
            if state.next_callers.len() == 1 {
                Some(*state.held_until.insert(Instant::now() + ROUND_WAIT_MAX))
            } else {
                self.wake(state);
                None
            }
        };

        if let Some(until) = held_until {
            let _held = ReleaseOnDrop(self);
            let_others_join(until, || self.lock().next_callers.len()).await;
        }
        receiver.await.ok()
    }

    /// Starts the task that sends rounds, or notifies it if the next round is complete.
    fn wake(&self, mut state: MutexGuard<'_, State<T>>) {
        if state.next_callers.is_empty() {
            return;
        }

        let was_running = std::mem::replace(&mut state.running, true);
        let is_complete = state.waits_until().is_none();
        drop(state);

        if !was_running {
            self.runtime.spawn(self.clone().run());
        } else if is_complete {
            self.complete.notify_one();
        }
    }

    /// Sends rounds until no caller waits.
    async fn run(self) {
        let running = ResetOnDrop(&self);
        loop {
            // Lets every ready task join first: a round costs the same for any number of callers.
            tokio::task::yield_now().await;
            self.gather().await;

            // The callers are fixed before the round is sent. For a later one, the response could miss an acknowledged write.
            let (mut callers, span) = {
                let mut state = self.lock();
                if state.next_callers.is_empty() {
                    // Reset the flag under this lock, and disarm the guard, which would drop callers that join later.
                    state.running = false;
                    std::mem::forget(running);
                    return;
                }
                (std::mem::take(&mut state.next_callers), std::mem::replace(&mut state.span, Span::none()))
            };
            metrics::histogram!("lockstep_raft_read_round_callers").record(callers.len() as f64);
            // The name in the legacy release.
            metrics::histogram!("lockstep_raft_read_round_riders").record(callers.len() as f64);

            let response = (self.ask)().instrument(span).await;
            if faults::planted(faults::Bug::JoinRoundAlreadySent) {
                callers.append(&mut self.lock().next_callers);
            }

            for caller in callers {
                // Fails if the caller gave up waiting.
                let _ = caller.send(response.clone());
            }
        }
    }

    /// Waits until the first caller has released the round. Returns at once if there are no callers.
    async fn gather(&self) {
        loop {
            let start_by = {
                let state = self.lock();
                let Some(until) = state.waits_until().filter(|_| !state.next_callers.is_empty()) else { return };
                until
            };
            // A notification may be left over from a previous round.
            let _ = timeout_at(start_by, self.complete.notified()).await;
        }
    }

    fn lock(&self) -> MutexGuard<'_, State<T>> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Releases a round, also if its first caller gives up.
struct ReleaseOnDrop<'a, T: Clone + Send + 'static>(&'a Rounds<T>);

impl<T: Clone + Send + 'static> Drop for ReleaseOnDrop<'_, T> {
    fn drop(&mut self) {
        let mut state = self.0.lock();
        state.held_until = None;
        self.0.wake(state);
    }
}

/// Resets the state if a round panicked or its task was dropped, so that the next caller starts a new task.
struct ResetOnDrop<'a, T: Clone + Send + 'static>(&'a Rounds<T>);

impl<T: Clone + Send + 'static> Drop for ResetOnDrop<'_, T> {
    fn drop(&mut self) {
        let mut state = self.0.lock();
        state.running = false;
        state.next_callers.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::{AtomicU32, Ordering};
    use std::time::Duration;
    use tokio::sync::Semaphore;
    use tokio::task::JoinHandle;

    /// Numbered rounds that complete when the test allows it.
    struct Setup {
        rounds: Rounds<u32>,
        sent: Arc<AtomicU32>,
        responses: Arc<Semaphore>,
    }

    impl Setup {
        fn new() -> Self {
            let sent = Arc::new(AtomicU32::new(0));
            let responses = Arc::new(Semaphore::new(0));
            let counter = Arc::clone(&sent);
            let gate = Arc::clone(&responses);
            let rounds = Rounds::new(move || {
                let number = counter.fetch_add(1, Ordering::SeqCst) + 1;
                let gate = Arc::clone(&gate);
                Box::pin(async move {
                    gate.acquire().await.expect("the gate stays").forget();
                    number
                })
            });
            Self { rounds, sent, responses }
        }

        fn request(&self) -> JoinHandle<Option<u32>> {
            let rounds = self.rounds.clone();
            tokio::spawn(async move { rounds.join().await })
        }

        async fn until_sent(&self, number: u32) {
            while self.sent.load(Ordering::SeqCst) < number {
                tokio::task::yield_now().await;
            }
        }

        async fn until_gathered(&self, number: usize) {
            while self.rounds.lock().next_callers.len() < number {
                tokio::task::yield_now().await;
            }
        }
    }

    #[tokio::test]
    async fn a_request_never_joins_a_round_already_sent() {
        let setup = Setup::new();
        let first = setup.request();
        setup.until_sent(1).await;
        let later = [setup.request(), setup.request(), setup.request()];
        setup.until_gathered(3).await;
        setup.responses.add_permits(1);
        assert_eq!(first.await.expect("no panic"), Some(1));
        setup.until_sent(2).await;
        setup.responses.add_permits(1);
        for request in later {
            assert_eq!(request.await.expect("no panic"), Some(2), "all that came meanwhile share the next round");
        }
        assert_eq!(setup.sent.load(Ordering::SeqCst), 2);
    }

    #[tokio::test]
    async fn a_request_after_a_quiet_time_starts_a_new_round() {
        let setup = Setup::new();
        setup.responses.add_permits(2);
        assert_eq!(setup.request().await.expect("no panic"), Some(1));
        assert_eq!(setup.request().await.expect("no panic"), Some(2));
    }

    #[tokio::test]
    async fn a_first_caller_that_is_not_polled_again_holds_no_other_back() {
        let setup = Setup::new();
        setup.responses.add_permits(1);
        let mut stalled = Box::pin(setup.rounds.join());
        assert!(futures::FutureExt::now_or_never(&mut stalled).is_none());
        assert_eq!(tokio::time::timeout(Duration::from_secs(60), setup.rounds.join()).await, Ok(Some(1)));
    }

    #[tokio::test]
    async fn a_panicking_round_fails_its_callers_and_no_others() {
        let asked = AtomicU32::new(0);
        let rounds = Rounds::new(move || {
            let first = asked.fetch_add(1, Ordering::SeqCst) == 0;
            Box::pin(async move {
                assert!(!first, "the first round fails");
                7
            })
        });
        assert_eq!(rounds.join().await, None);
        assert_eq!(rounds.join().await, Some(7));
    }

    #[tokio::test(start_paused = true)]
    async fn a_round_does_not_wait_for_the_callers_of_the_last_one() {
        const ROUND: Duration = Duration::from_secs(1);
        let setup = Setup::new();
        let first = [setup.request(), setup.request(), setup.request()];
        setup.until_sent(1).await;
        tokio::time::sleep(ROUND).await;
        setup.responses.add_permits(1);
        for request in first {
            assert_eq!(request.await.expect("no panic"), Some(1));
        }

        let joined = Instant::now();
        setup.responses.add_permits(1);
        assert_eq!(setup.request().await.expect("no panic"), Some(2));
        assert_eq!(joined.elapsed(), Duration::ZERO);
    }
}
