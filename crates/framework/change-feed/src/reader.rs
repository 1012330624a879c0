//! Reads the event log for the cursors of [`crate::subscribers`]. Every applied event is committed, so this needs no read barrier.

use crate::feed::{Feed, State};
use crate::limits::{CATCH_UP_PAUSE_FACTOR, CATCH_UP_PAUSE_MAX, CATCH_UP_PAUSE_MIN, PAGE_EVENTS, UNWATCHED_PAUSE};
use crate::subscribers::{Distance, Page};
use operation::watch::last_position;
use state_machine::{View, cluster, event_log};
use std::convert::Infallible;
use std::sync::Arc;
use tokio::task::yield_now;
use tokio::time::{Instant, sleep};

/// Keeps the head at the end of the log.
pub(crate) async fn follow_apply(feed: &Feed) -> Infallible {
    loop {
        // It is requested before the read, so that no commit falls between the two.
        let next_apply = (feed.parts.next_apply)();
        let head_before = feed.lock().subscribers.head();
        while !advance_head(feed) {
            yield_now().await;
        }

        let is_unwatched = {
            let state = feed.lock();
            state.subscribers.head() > head_before && !state.subscribers.has_turns()
        };
        if is_unwatched {
            sleep(UNWATCHED_PAUSE).await;
        } else {
            // The streams are woken first, even if the next commit is there already.
            yield_now().await;
        }
        next_apply.await;
    }
}

/// Moves the head by one page. Returns true if it is at the end of the log.
pub(crate) fn advance_head(feed: &Feed) -> bool {
    let view = feed.parts.replica.local();
    let last = last_position(&*view);
    let head = feed.lock().subscribers.head();
    let known_mark = feed.lock().reset_mark;
    if last < head || (known_mark.is_some() && known_mark != reset_mark(&*view, head)) {
        feed.change(|state| restart(state, &*view));
        return true;
    }
    if last == head {
        return true;
    }

    let page = read_page(feed, &*view, head, last, "head");
    let head = feed.change(|state| {
        state.subscribers.advance_head(&page);
        state.subscribers.head()
    });
    let mark = reset_mark(&*view, head);
    feed.lock().reset_mark = mark;
    head == last
}

/// Moves the sweeps while streams are behind, within their share of the processor.
pub(crate) async fn catch_up(feed: &Feed) -> Infallible {
    loop {
        while feed.lock().subscribers.behind() == 0 {
            feed.fell_behind.notified().await;
        }

        let started_at = Instant::now();
        advance_sweep(feed, Distance::Near);
        advance_sweep(feed, Distance::Far);
        let pause = started_at.elapsed() * CATCH_UP_PAUSE_FACTOR;
        sleep(pause.clamp(CATCH_UP_PAUSE_MIN, CATCH_UP_PAUSE_MAX)).await;
    }
}

fn advance_sweep(feed: &Feed, distance: Distance) {
    let Some(after) = feed.lock().subscribers.next_sweep(distance) else { return };
    let view = feed.parts.replica.local();
    // The log is shorter only after a reset, which the head is about to find.
    let last = last_position(&*view).max(after);
    let page = read_page(feed, &*view, after, last, "catch_up");
    feed.change(|state| state.subscribers.advance_sweep(distance, &page));
}

/// Puts the head at the end of the log, and ends the present streams.
pub(crate) fn restart(state: &mut State, view: &dyn View) {
    let last = last_position(view);
    state.subscribers.restart_at(last);
    state.reset_mark = reset_mark(view, last);
    state.checkpoint = None;
}

/// The time of the event at `position`, in a development cluster. Its log begins at 1 again after a reset, and can be as long as before
/// when the reader next looks.
pub(crate) fn reset_mark(view: &dyn View, position: u64) -> Option<u64> {
    if !cluster::is_dev(view) {
        return None;
    }
    let (_, event) = event_log::read(view, position.checked_sub(1)?, 1).pop()?;
    Some(event.logged_at())
}

fn read_page(feed: &Feed, view: &dyn View, after: u64, last: u64, cursor: &'static str) -> Page {
    let wanted = usize::try_from(last - after).unwrap_or(usize::MAX).min(PAGE_EVENTS);
    let events = event_log::read(view, after, wanted);
    metrics::counter!("lockstep_change_feed_events_total", "cursor" => cursor).increment(events.len() as u64);

    let changes = events.iter().filter_map(|(position, event)| {
        let mut sources = feed.parts.sources.iter();
        sources.find_map(|source| Some((source.service(), Arc::new(source.change(*position, event)?))))
    });
    let end = events.last().map_or(last, |(position, _)| *position);
    Page { changes: changes.collect(), end, has_gap: end - after > events.len() as u64 }
}
