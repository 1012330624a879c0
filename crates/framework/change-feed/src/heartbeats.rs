//! The feed's periodic work. A heartbeat says that nothing has changed, so it follows a read barrier, which all due streams share.

use crate::feed::Feed;
use crate::index::StreamId;
use crate::limits::{BARRIER_INTERVAL, RECHECKS_PER_TICK, SLICE_INTERVAL, TICK, UNREADY_TIME_MAX};
use crate::reader;
use faults::Bug;
use operation::watch::last_position;
use state_machine::{Timestamp, Unavailable};
use std::convert::Infallible;
use tokio::task::yield_now;
use tokio::time::{Instant, sleep, sleep_until};

/// The result of a read barrier: every change that was acknowledged before `checked_at` has at most this position.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Checkpoint {
    pub checked_at: Timestamp,
    pub position: u64,
    /// Orders checkpoints, even if the node's clock is set back.
    pub taken_at: Instant,
}

/// Passes read barriers, and requests the heartbeats that were chosen before each. A failed barrier ends all streams.
pub(crate) async fn confirm(feed: &Feed) -> Infallible {
    let mut ticked_at = Instant::now();
    loop {
        sleep_until(ticked_at + TICK).await;
        ticked_at = Instant::now();
        if ready(feed).is_err() {
            continue;
        }

        let slices = feed.lock().schedule.take_tick(ticked_at);
        if slices.is_empty() && has_recent_checkpoint(feed) {
            continue;
        }

        match pass_barrier(feed).await {
            Ok(checkpoint) => {
                feed.lock().checkpoint = Some(checkpoint);
                request_heartbeats(feed, slices, ticked_at).await;
            }
            Err(cause) => feed.fail_all(&cause.to_string()),
        }
    }
}

fn has_recent_checkpoint(feed: &Feed) -> bool {
    feed.lock().checkpoint.is_some_and(|checkpoint| checkpoint.taken_at.elapsed() < BARRIER_INTERVAL)
}

/// The times of the slices count from the tick, so that they add nothing to a slow barrier.
async fn request_heartbeats(feed: &Feed, slices: Vec<Vec<StreamId>>, ticked_at: Instant) {
    let mut slice_at = ticked_at;
    for slice in slices {
        sleep_until(slice_at).await;
        feed.change(|state| slice.into_iter().for_each(|id| state.subscribers.request_heartbeat(id)));
        slice_at += SLICE_INTERVAL;
    }
}

/// Returns when the head has reached the barrier's position.
async fn pass_barrier(feed: &Feed) -> Result<Checkpoint, Unavailable> {
    let taken_at = Instant::now();
    let checked_at = feed.parts.clock.now();
    if !faults::planted(Bug::HeartbeatWithoutBarrier) {
        feed.parts.replica.read().await?;
    }

    let last = last_position(&*feed.parts.replica.local());
    loop {
        let is_at_end = reader::advance_head(feed);
        let position = feed.lock().subscribers.head();
        if is_at_end || position >= last {
            return Ok(Checkpoint { checked_at, position, taken_at });
        }
        yield_now().await;
    }
}

/// Ends the streams of a node that stays unready. After a change of permissions, lets idle streams find out before their next heartbeat.
pub(crate) async fn supervise(feed: &Feed) -> Infallible {
    let mut ready_at = Instant::now();
    let mut checked_revisions = Vec::new();
    let mut unchecked = None;
    loop {
        sleep(TICK).await;
        match ready(feed) {
            Ok(()) => ready_at = Instant::now(),
            Err(reason) if ready_at.elapsed() >= UNREADY_TIME_MAX => feed.fail_all(&reason),
            Err(_) => {}
        }

        let revisions = auth_revisions(feed);
        if unchecked.is_none() && revisions != checked_revisions {
            checked_revisions = revisions;
            unchecked = Some(feed.lock().subscribers.ids());
        }
        if let Some(ids) = unchecked.take() {
            unchecked = feed.change(|state| state.subscribers.request_checks(ids, RECHECKS_PER_TICK));
        }
    }
}

fn auth_revisions(feed: &Feed) -> Vec<Option<u64>> {
    let replicas = [&feed.parts.replica].into_iter().chain(&feed.parts.identities);
    replicas.map(|replica| replica.local().auth_revision()).collect()
}

fn ready(feed: &Feed) -> Result<(), String> {
    if faults::planted(Bug::HeartbeatWithoutBarrier) { Ok(()) } else { (feed.parts.ready)() }
}
