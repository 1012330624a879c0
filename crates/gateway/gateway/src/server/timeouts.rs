//! The idle timeout of a connection, and the timeout for reading a response.
//!
//! hyper has a timeout for the next request of HTTP/1.1, but none for HTTP/2. There a peer that answers pings but opens
//! no window could keep a connection, and every response on it, for ever.

use crate::limits;
use change_feed::ConnectionId;
use foldhash::fast::RandomState;
use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// The requests of one connection.
#[derive(Debug)]
pub(crate) struct Activity {
    idle_time: Duration,
    response_time: Duration,
    /// Assigned with its first stream of changes.
    id: OnceLock<ConnectionId>,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    /// The number of requests that have begun.
    begun: u64,
    /// The number of them that are not finished.
    open: usize,
    /// The time when the last request finished, or when the connection began.
    idle_since: Instant,
    /// Deadlines for reading the responses that are being sent, by the number of their request.
    responses: HashMap<u64, Instant, RandomState>,
}

/// One request, until the peer has read its response.
#[derive(Debug)]
pub(crate) struct Exchange {
    activity: Arc<Activity>,
    number: u64,
}

/// The reason why a connection should end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum End {
    /// No request arrived during the idle time. The peer may be notified.
    Idle,
    /// The first request did not arrive, or a response was not read.
    Stalled,
}

impl Activity {
    /// Creates the state of a connection that begins now.
    pub fn new(idle_time: Duration, response_time: Duration) -> Arc<Self> {
        let state = State { begun: 0, open: 0, idle_since: Instant::now(), responses: HashMap::default() };
        Arc::new(Self { idle_time, response_time, id: OnceLock::new(), state: Mutex::new(state) })
    }

    /// Counts a request that begins now.
    pub fn begin(self: &Arc<Self>) -> Exchange {
        let mut state = self.lock();
        state.begun += 1;
        state.open += 1;
        Exchange { activity: self.clone(), number: state.begun }
    }

    /// True if the connection is used for streams of changes, and has many open requests.
    pub fn should_batch_writes(&self) -> bool {
        self.id.get().is_some() && self.lock().open >= limits::BATCHING_REQUESTS_MIN
    }

    /// Waits until the connection should end.
    pub async fn end(&self) -> End {
        loop {
            let (at, end) = self.next_end();
            if Instant::now() >= at {
                return end;
            }
            // Requests and responses that begin meanwhile may have an earlier end.
            let look_again = Instant::now() + self.response_time.min(self.idle_time);
            tokio::time::sleep_until(at.min(look_again)).await;
        }
    }

    /// Restarts the idle time, because the peer was asked to close the connection.
    pub fn extend(&self) {
        self.lock().idle_since = Instant::now();
    }

    /// Returns the earliest deadline of the connection, and its reason.
    fn next_end(&self) -> (Instant, End) {
        let state = self.lock();
        if state.begun == 0 {
            return (state.idle_since + limits::FIRST_REQUEST_TIME, End::Stalled);
        }

        // The idle time does not run while a request is open.
        let idle_since = if state.open == 0 { state.idle_since } else { Instant::now() };
        let idle_at = idle_since + self.idle_time;
        match state.responses.values().min() {
            Some(&deadline) if deadline <= idle_at => (deadline, End::Stalled),
            _ => (idle_at, End::Idle),
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Exchange {
    /// Records that the connection is used for streams of changes, and returns its id.
    pub fn begin_change_stream(&self) -> ConnectionId {
        static NEXT_ID: AtomicU64 = AtomicU64::new(0);
        *self.activity.id.get_or_init(|| ConnectionId(NEXT_ID.fetch_add(1, Ordering::Relaxed)))
    }

    /// Records that the response is being sent. From now on the peer has [`crate::Limits::response_time`] to read it.
    pub fn start_response_timeout(&self) {
        let until = Instant::now() + self.activity.response_time;
        self.activity.lock().responses.insert(self.number, until);
    }
}

impl Drop for Exchange {
    fn drop(&mut self) {
        let mut state = self.activity.lock();
        state.open -= 1;
        state.idle_since = Instant::now();
        state.responses.remove(&self.number);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const IDLE: Duration = Duration::from_millis(200);
    const RESPONSE: Duration = Duration::from_millis(100);
    /// A busy machine may be this late.
    const LATE: Duration = Duration::from_secs(10);

    /// Checks why the connection ends, and that this is `after` something that happened since `begun`.
    async fn check(activity: &Activity, end: End, begun: Instant, after: Duration) {
        assert_eq!(activity.end().await, end);
        assert!((after..after + LATE).contains(&begun.elapsed()), "{end:?} after {:?}", begun.elapsed());
    }

    #[tokio::test]
    async fn a_connection_ends_when_it_is_idle_or_a_response_is_not_read() {
        let activity = Activity::new(IDLE, RESPONSE);
        let long = activity.begin();
        let waits = tokio::time::timeout(3 * IDLE, activity.end()).await;
        assert!(waits.is_err(), "a request that is not answered yet, such as a watch, keeps it");
        let read = activity.begin();
        read.start_response_timeout();
        drop(read);
        let unread = activity.begin();
        let begun = Instant::now();
        unread.start_response_timeout();
        check(&activity, End::Stalled, begun, RESPONSE).await;
        let begun = Instant::now();
        drop((unread, long));
        check(&activity, End::Idle, begun, IDLE).await;
        let begun = Instant::now();
        activity.extend();
        check(&activity, End::Idle, begun, IDLE).await;
    }
}
