//! The feed of one Region on one node: its shared state, and the life of its task.

use crate::heartbeats::{self, Checkpoint};
use crate::index::StreamId;
use crate::reader;
use crate::schedule::{ConnectionId, Schedule};
use crate::stream::ChangeStream;
use crate::subscribers::{End, Interest, Subscribers};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use operation::watch::Source;
use operation::{Call, Fault, FaultKind};
use state_machine::{Clock, Replica};
use std::convert::Infallible;
use std::panic::AssertUnwindSafe;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::Notify;

const STOPPING: &str = "the node is stopping";

/// What a [`Feed`] needs of its node.
pub struct Parts {
    /// The Region's state.
    pub replica: Arc<dyn Replica>,
    /// The replica with the callers' identities, if that is another one.
    pub identities: Option<Arc<dyn Replica>>,
    /// The node's clock.
    pub clock: Arc<dyn Clock>,
    /// The services with streams.
    pub sources: Vec<Arc<dyn Source>>,
    /// Returns a future that ends when `replica` has changed after this call.
    pub next_apply: Box<dyn Fn() -> BoxFuture<'static, ()> + Send + Sync>,
    /// Fails with the reason if the node should serve no clients.
    pub ready: Box<dyn Fn() -> Result<(), String> + Send + Sync>,
}

/// Serves the streams of one Region. Without streams it does no work.
pub struct Feed {
    pub(crate) parts: Parts,
    state: Mutex<State>,
    /// Notified when there are streams behind, where there were none.
    pub(crate) fell_behind: Notify,
    /// Notified when streams wait for their turn, where none did.
    got_turns: Notify,
    emptied: Notify,
}

#[derive(Default)]
pub(crate) struct State {
    pub subscribers: Subscribers,
    pub schedule: Schedule,
    /// The last read barrier. The head has reached its position.
    pub checkpoint: Option<Checkpoint>,
    /// The [`reader::reset_mark`] at the head.
    pub reset_mark: Option<u64>,
    has_task: bool,
    is_closed: bool,
}

impl Feed {
    /// Creates a feed without streams.
    pub fn new(parts: Parts) -> Arc<Self> {
        metrics::gauge!("lockstep_change_streams_behind").increment(0.0);
        metrics::counter!("lockstep_change_stream_pauses_total").increment(0);
        Arc::new(Self {
            parts,
            state: Mutex::default(),
            fell_behind: Notify::new(),
            got_turns: Notify::new(),
            emptied: Notify::new(),
        })
    }

    /// Continues a call of `service` that has succeeded on this node, behind a read barrier. `request` and `response` are protobuf.
    /// Returns `None` if no message follows the response.
    ///
    /// # Errors
    /// The error that ends the stream after its first message.
    ///
    /// # Panics
    /// If the service is not among [`Parts::sources`].
    pub fn open(
        self: &Arc<Self>,
        service: &str,
        connection: ConnectionId,
        call: Call,
        request: &[u8],
        response: &[u8],
    ) -> Result<Option<ChangeStream>, Fault> {
        let source = self.parts.sources.iter().find(|source| source.service() == service);
        let source = source.expect("a service with streams is a source");
        let Some(subscription) = source.clone().subscribe(&call, request, response)? else { return Ok(None) };
        ChangeStream::open(self.clone(), source.service(), connection, call, subscription).map(Some)
    }

    /// Ends all streams, present and future, so that their clients go to another node.
    pub fn close(&self) {
        self.lock().is_closed = true;
        self.fail_all(STOPPING);
    }

    pub(crate) fn fail_all(&self, reason: &str) {
        self.change(|state| state.subscribers.end_all(&End::Failed(unavailable(reason))));
    }

    pub(crate) fn subscribe(self: &Arc<Self>, interest: Arc<Interest>, position: u64) -> Result<StreamId, Fault> {
        self.change(|state| {
            if state.is_closed {
                return Err(unavailable(STOPPING));
            }
            if !state.has_task {
                reader::restart(state, &*self.parts.replica.local());
                state.has_task = true;
                tokio::spawn(self.clone().run());
            }

            let connection = interest.connection;
            let id = state.subscribers.insert(interest, position);
            state.schedule.insert(connection, id);
            Ok(id)
        })
    }

    pub(crate) fn unsubscribe(&self, connection: ConnectionId, id: StreamId) {
        let is_empty = self.change(|state| {
            state.schedule.remove(connection, id);
            state.subscribers.remove(id);
            state.subscribers.is_empty()
        });
        if is_empty {
            self.emptied.notify_one();
        }
    }

    /// Changes the state, and tells the task about the work that this leaves.
    pub(crate) fn change<T>(&self, change: impl FnOnce(&mut State) -> T) -> T {
        let mut state = self.lock();
        let had_turns = state.subscribers.has_turns();
        let behind_before = state.subscribers.behind();
        let result = change(&mut state);
        let has_turns = state.subscribers.has_turns();
        let behind = state.subscribers.behind();
        drop(state);

        if has_turns && !had_turns {
            self.got_turns.notify_one();
        }
        if behind > 0 && behind_before == 0 {
            self.fell_behind.notify_one();
        }
        if behind != behind_before {
            // The Regions of a process share the gauge.
            metrics::gauge!("lockstep_change_streams_behind").increment(behind as f64 - behind_before as f64);
        }
        result
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs until the last stream is closed.
    async fn run(self: Arc<Self>) {
        while AssertUnwindSafe(self.serve()).catch_unwind().await.is_err() {
            tracing::error!("the reader of the event log panicked; ended all streams of changes");
            self.fail_all("failed to read the event log");
            self.change(|state| reader::restart(state, &*self.parts.replica.local()));
        }
    }

    /// These are one task, so no cursor moves between the reading of a page and its delivery.
    async fn serve(&self) {
        tokio::select! {
            biased;
            () = self.until_unused() => {}
            never = reader::follow_apply(self) => match never {},
            never = reader::catch_up(self) => match never {},
            never = heartbeats::confirm(self) => match never {},
            never = heartbeats::supervise(self) => match never {},
            never = self.wake_streams() => match never {},
        }
    }

    async fn until_unused(&self) {
        loop {
            self.emptied.notified().await;
            let mut state = self.lock();
            if state.subscribers.is_empty() {
                *state = State { is_closed: state.is_closed, ..State::default() };
                return;
            }
        }
    }

    /// Wakes a few streams at a time. Calls would otherwise wait behind thousands of them in the runtime's queue.
    async fn wake_streams(&self) -> Infallible {
        loop {
            let streams = self.lock().subscribers.next_turn();
            if streams.is_empty() {
                self.got_turns.notified().await;
                continue;
            }

            streams.iter().for_each(|stream| stream.wake.notify_one());
            tokio::task::yield_now().await;
        }
    }
}

/// The error after which clients resume at another node.
pub(crate) fn unavailable(reason: &str) -> Fault {
    Fault::new(FaultKind::Unavailable, "ServiceUnavailable", reason)
}
