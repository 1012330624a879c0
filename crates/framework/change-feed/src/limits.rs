//! The limits of a feed.

use std::time::Duration;

/// Interval at which the feed checks the node's readiness, and looks for due heartbeats.
pub(crate) const TICK: Duration = Duration::from_millis(100);
/// Interval of a stream's heartbeats. Clients are promised five seconds, which include a tick, a read barrier and the slices.
pub(crate) const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(4_800);
pub(crate) const TICKS_PER_HEARTBEAT: usize = (HEARTBEAT_INTERVAL.as_millis() / TICK.as_millis()) as usize;
/// The heartbeats of a tick are sent in at most this many slices. A call or a change waits for one slice at most.
pub(crate) const SLICES_PER_TICK: usize = 16;
/// Smaller slices are not worth waking a thread.
pub(crate) const SLICE_STREAMS_MIN: usize = 16;
/// Time between the starts of two slices.
pub(crate) const SLICE_INTERVAL: Duration = Duration::from_millis(4);
/// Longest time between two read barriers. It bounds the age of `checked_at` in a message with changes.
pub(crate) const BARRIER_INTERVAL: Duration = Duration::from_secs(1);
/// How long streams outlast a node that is not ready. An election takes less, and would otherwise end all streams of the cluster.
pub(crate) const UNREADY_TIME_MAX: Duration = Duration::from_secs(3);
/// Idle streams that are authorized again in one tick after permissions have changed.
pub(crate) const RECHECKS_PER_TICK: usize = 100;

/// Events that one step reads.
pub(crate) const PAGE_EVENTS: usize = 256;
/// A step ends early after this many matches, because it holds the lock of all streams.
pub(crate) const PAGE_MATCHES_MAX: usize = 4_096;
/// Pause after events that nobody watches, so that the next step reads several commits at once.
pub(crate) const UNWATCHED_PAUSE: Duration = Duration::from_millis(1);
/// A stream that lacks at most this many events does not wait for those that lack more.
pub(crate) const NEAR_EVENTS_MAX: u64 = 1_024;
/// After a step for streams that are behind, the feed pauses this many times as long. So they get a quarter of one core.
pub(crate) const CATCH_UP_PAUSE_FACTOR: u32 = 3;
/// The shortest such pause. In it the streams send what they got.
pub(crate) const CATCH_UP_PAUSE_MIN: Duration = Duration::from_millis(1);
/// The longest such pause. A step also seems long if the process was stopped during it.
pub(crate) const CATCH_UP_PAUSE_MAX: Duration = Duration::from_millis(100);

/// A stream with more unsent changes gets no further page until it has sent them.
pub(crate) const QUEUE_BYTES_FULL: usize = 8 * 1024;
/// A page ends early with the change that takes a queue to this size.
pub(crate) const QUEUE_BYTES_MAX: usize = 32 * 1024;
/// The topics of the streams that are woken before calls get their turn. Each topic costs an authorization.
pub(crate) const TOPICS_PER_TURN: usize = 64;
