//! Where each stream stands in the event log, and the changes that it has yet to send. No I/O happens here.
//!
//! Cursors move through the log. The head follows apply. A sweep serves the streams that are behind: it moves upwards, takes along each
//! stream whose position it passes, and hands them to the head. A stream joins a cursor only at or ahead of it, so it has no gap. It
//! takes only changes after its own position, so it repeats none.

use crate::index::{Index, StreamId};
use crate::limits::{NEAR_EVENTS_MAX, PAGE_MATCHES_MAX, QUEUE_BYTES_FULL, QUEUE_BYTES_MAX, TOPICS_PER_TURN};
use crate::schedule::ConnectionId;
use crate::turns::{Cause, Turns};
use operation::Fault;
use operation::watch::{Change, Topic};
use state_machine::AccountId;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;
use tokio::sync::Notify;

/// The changes in a range of the log.
pub(crate) struct Page {
    /// Each with its service.
    pub changes: Vec<(&'static str, Arc<Change>)>,
    /// The last position of the range.
    pub end: u64,
    /// True if a position in the range has no event: it was dropped, or a fork has skipped it.
    pub has_gap: bool,
}

/// What the feed knows of a stream from its start.
pub(crate) struct Interest {
    pub service: &'static str,
    /// The caller's.
    pub account: AccountId,
    pub connection: ConnectionId,
    pub topics: Vec<Topic>,
    /// Notified when the stream should call [`Subscribers::take`].
    pub wake: Notify,
}

/// What a stream has yet to send.
pub(crate) struct Unsent {
    pub changes: Vec<Arc<Change>>,
    pub position: u64,
    pub is_heartbeat: bool,
    /// No cursor has passed a missing event after this position.
    pub last_gap: u64,
}

/// Why the feed has ended a stream.
#[derive(Debug, Clone)]
pub(crate) enum End {
    Failed(Fault),
    /// The positions of the log have begun anew.
    LogReset,
}

/// How far a stream is behind. Each distance has its own sweep: most new streams lack a few events, and must not wait for a pass over
/// the whole log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Distance {
    Near,
    Far,
}

#[derive(Default)]
struct Sweep {
    cursor: u64,
    /// The streams in [`Lane::Sweep`].
    moving: BTreeSet<StreamId>,
    /// The streams in [`Lane::Waiting`], by position.
    waiting: BTreeSet<(u64, StreamId)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Lane {
    Head,
    Sweep(Distance),
    /// Behind, until the sweep arrives.
    Waiting(Distance),
    /// Its queue is full, or it has ended.
    Paused,
}

struct Subscriber {
    interest: Arc<Interest>,
    lane: Lane,
    /// It has got every change up to here, or up to the cursor of its lane if that is further.
    position: u64,
    queue: Vec<Arc<Change>>,
    queue_bytes: usize,
    is_heartbeat_due: bool,
    end: Option<End>,
}

/// The streams of a feed.
#[derive(Default)]
pub(crate) struct Subscribers {
    by_id: BTreeMap<StreamId, Subscriber>,
    next_id: StreamId,
    index: Index,
    head: u64,
    /// By [`Distance`].
    sweeps: [Sweep; 2],
    last_gap: u64,
    turns: Turns,
}

impl Subscribers {
    pub fn is_empty(&self) -> bool {
        self.by_id.is_empty()
    }

    /// The ids of all streams so far.
    pub fn ids(&self) -> Range<StreamId> {
        0..self.next_id
    }

    pub fn head(&self) -> u64 {
        self.head
    }

    /// The number of streams that need a sweep.
    pub fn behind(&self) -> usize {
        self.sweeps.iter().map(|sweep| sweep.moving.len() + sweep.waiting.len()).sum()
    }

    pub fn has_turns(&self) -> bool {
        !self.turns.is_empty()
    }

    /// Moves the head to `position`. The present streams would have a gap, so they end.
    pub fn restart_at(&mut self, position: u64) {
        self.end_all(&End::LogReset);
        self.head = position;
        self.last_gap = 0;
    }

    /// Adds a stream that has sent every change up to `position`.
    pub fn insert(&mut self, interest: Arc<Interest>, position: u64) -> StreamId {
        let id = self.next_id;
        self.next_id += 1;
        for topic in &interest.topics {
            self.index.insert(interest.service, topic, id);
        }

        let subscriber = Subscriber {
            interest,
            lane: Lane::Paused,
            position,
            queue: Vec::new(),
            queue_bytes: 0,
            is_heartbeat_due: false,
            end: None,
        };
        self.by_id.insert(id, subscriber);
        self.resume(id);
        id
    }

    pub fn remove(&mut self, id: StreamId) {
        self.move_to(id, Lane::Paused);
        let Subscriber { interest, .. } = self.by_id.remove(&id).expect("a stream is removed once");
        for topic in &interest.topics {
            self.index.remove(interest.service, topic, id);
        }
    }

    /// Empties the queue of a stream.
    pub fn take(&mut self, id: StreamId) -> Result<Unsent, End> {
        let last_gap = self.last_gap;
        let subscriber = self.up_to_date(id);
        if let Some(end) = &subscriber.end {
            return Err(end.clone());
        }

        subscriber.queue_bytes = 0;
        let unsent = Unsent {
            changes: std::mem::take(&mut subscriber.queue),
            position: subscriber.position,
            is_heartbeat: std::mem::take(&mut subscriber.is_heartbeat_due),
            last_gap,
        };
        if subscriber.lane == Lane::Paused {
            self.resume(id);
        }
        Ok(unsent)
    }

    /// Delivers the page that follows the head.
    pub fn advance_head(&mut self, page: &Page) {
        self.head = self.deliver(page, Lane::Head);
    }

    /// The position after which a sweep reads next. `None` if it has no streams.
    pub fn next_sweep(&mut self, distance: Distance) -> Option<u64> {
        let sweep = self.sweep(distance);
        if sweep.moving.is_empty() {
            // It turns back only at the top. Otherwise streams with old positions could keep it from the others.
            let above = sweep.waiting.range((sweep.cursor, 0)..).next();
            (sweep.cursor, _) = *above.or(sweep.waiting.first())?;
        }
        Some(sweep.cursor)
    }

    /// Delivers the page that follows [`Self::next_sweep`].
    pub fn advance_sweep(&mut self, distance: Distance, page: &Page) {
        let in_page = (self.sweep(distance).cursor, 0)..=(page.end, StreamId::MAX);
        while let Some(&(_, id)) = self.sweep(distance).waiting.range(in_page.clone()).next() {
            self.move_to(id, Lane::Sweep(distance));
        }

        let cursor = self.deliver(page, Lane::Sweep(distance));
        self.sweep(distance).cursor = cursor;
        if cursor < self.head {
            return;
        }

        while let Some(&id) = self.sweep(distance).moving.first() {
            self.move_to(id, Lane::Head);
            // Its client may wait to hear that it has caught up.
            self.turns.push(&self.by_id[&id].interest.account, id, Cause::Check);
        }
        self.sweep(distance).cursor = 0;
    }

    /// Makes a stream send a message, unless it is closed.
    pub fn request_heartbeat(&mut self, id: StreamId) {
        let Some(subscriber) = self.by_id.get_mut(&id) else { return };
        subscriber.is_heartbeat_due = true;
        self.turns.push(&subscriber.interest.account, id, Cause::Check);
    }

    /// Makes the first `count` streams in `ids` check their permission. Returns the remaining ids.
    pub fn request_checks(&mut self, ids: Range<StreamId>, count: usize) -> Option<Range<StreamId>> {
        let mut subscribers = self.by_id.range(ids.clone());
        for (id, subscriber) in subscribers.by_ref().take(count) {
            self.turns.push(&subscriber.interest.account, *id, Cause::Check);
        }
        subscribers.next().map(|(id, _)| *id..ids.end)
    }

    pub fn end_all(&mut self, end: &End) {
        // The cursors stay, because the reader may be reading their next page.
        for sweep in &mut self.sweeps {
            sweep.moving.clear();
            sweep.waiting.clear();
        }
        for (id, subscriber) in self.by_id.iter_mut().filter(|(_, subscriber)| subscriber.end.is_none()) {
            subscriber.end = Some(end.clone());
            subscriber.lane = Lane::Paused;
            subscriber.queue = Vec::new();
            self.turns.push(&subscriber.interest.account, *id, Cause::Check);
        }
    }

    /// The streams to wake now.
    pub fn next_turn(&mut self) -> Vec<Arc<Interest>> {
        let mut streams = Vec::new();
        let mut topics = 0;
        while topics < TOPICS_PER_TURN
            && let Some(id) = self.turns.pop()
        {
            let Some(subscriber) = self.by_id.get(&id) else { continue };
            topics += subscriber.interest.topics.len();
            streams.push(subscriber.interest.clone());
        }
        streams
    }

    /// Queues the changes of a page for the streams of a lane. Returns the position up to which it has got.
    fn deliver(&mut self, page: &Page, lane: Lane) -> u64 {
        if page.has_gap {
            self.last_gap = self.last_gap.max(page.end);
        }

        let mut end = page.end;
        let mut matches = 0;
        let mut longest_queue_bytes = 0;
        let mut to_wake = Vec::new();
        let mut full = BTreeSet::new();
        for (service, change) in &page.changes {
            for id in self.index.find(service, &change.account, &change.name) {
                matches += 1;
                let subscriber = self.by_id.get_mut(&id).expect("the index has only open streams");
                if subscriber.lane != lane || subscriber.position >= change.position {
                    continue;
                }

                if subscriber.queue.is_empty() {
                    to_wake.push((subscriber.interest.connection, id));
                }
                subscriber.push(change);
                longest_queue_bytes = longest_queue_bytes.max(subscriber.queue_bytes);
                if subscriber.queue_bytes > QUEUE_BYTES_FULL {
                    full.insert(id);
                }
            }
            if matches >= PAGE_MATCHES_MAX || longest_queue_bytes >= QUEUE_BYTES_MAX {
                end = change.position;
                break;
            }
        }

        // Streams of one connection that are woken together share a write to its socket.
        to_wake.sort_unstable();
        for (_, id) in to_wake {
            self.turns.push(&self.by_id[&id].interest.account, id, Cause::Change);
        }

        // A stream pauses only between pages. If its client reads at once, it finds the cursor where it has left it.
        for id in full {
            self.up_to_date(id).position = end;
            self.move_to(id, Lane::Paused);
            metrics::counter!("lockstep_change_stream_pauses_total").increment(1);
        }
        end
    }

    fn resume(&mut self, id: StreamId) {
        let lane = match self.head.saturating_sub(self.by_id[&id].position) {
            0 => Lane::Head,
            1..=NEAR_EVENTS_MAX => Lane::Waiting(Distance::Near),
            _ => Lane::Waiting(Distance::Far),
        };
        self.move_to(id, lane);
    }

    fn move_to(&mut self, id: StreamId, lane: Lane) {
        let subscriber = self.up_to_date(id);
        subscriber.lane = lane;
        let position = subscriber.position;

        for sweep in &mut self.sweeps {
            sweep.moving.remove(&id);
            sweep.waiting.remove(&(position, id));
        }
        if let Lane::Sweep(distance) = lane {
            self.sweep(distance).moving.insert(id);
        } else if let Lane::Waiting(distance) = lane {
            self.sweep(distance).waiting.insert((position, id));
        }
    }

    fn sweep(&mut self, distance: Distance) -> &mut Sweep {
        &mut self.sweeps[distance as usize]
    }

    /// Returns a stream, with its position raised to the cursor of its lane.
    fn up_to_date(&mut self, id: StreamId) -> &mut Subscriber {
        let subscriber = self.by_id.get_mut(&id).expect("a stream stays until it is dropped");
        let cursor = match subscriber.lane {
            Lane::Head => self.head,
            Lane::Sweep(distance) => self.sweeps[distance as usize].cursor,
            Lane::Waiting(_) | Lane::Paused => 0,
        };
        subscriber.position = subscriber.position.max(cursor);
        subscriber
    }
}

impl Subscriber {
    fn push(&mut self, change: &Arc<Change>) {
        self.position = change.position;
        self.queue_bytes += size_of::<Change>() + change.name.len() + change.arn.as_ref().map_or(0, String::len);
        self.queue.push(change.clone());
    }
}
