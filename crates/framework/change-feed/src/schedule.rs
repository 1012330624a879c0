//! When streams get their heartbeats. Those of one connection get them together, so that they share a write to its socket.

use crate::index::StreamId;
use crate::limits::{HEARTBEAT_INTERVAL, SLICE_STREAMS_MIN, SLICES_PER_TICK, TICKS_PER_HEARTBEAT};
use std::collections::{BTreeMap, BTreeSet};
use tokio::time::Instant;

/// Identifies a client's connection within a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ConnectionId(pub u64);

/// The connections that have streams.
#[derive(Default)]
pub(crate) struct Schedule {
    by_id: BTreeMap<ConnectionId, Connection>,
    by_due_time: BTreeSet<(Instant, ConnectionId)>,
}

struct Connection {
    due_at: Instant,
    streams: Vec<StreamId>,
}

impl Schedule {
    pub fn insert(&mut self, id: ConnectionId, stream: StreamId) {
        let due_at = Instant::now() + HEARTBEAT_INTERVAL;
        let connection = self.by_id.entry(id).or_insert(Connection { due_at, streams: Vec::new() });
        connection.streams.push(stream);
        self.by_due_time.insert((connection.due_at, id));
    }

    pub fn remove(&mut self, id: ConnectionId, stream: StreamId) {
        let connection = self.by_id.get_mut(&id).expect("an open stream is scheduled");
        connection.streams.retain(|other| *other != stream);
        if connection.streams.is_empty() {
            self.by_due_time.remove(&(connection.due_at, id));
            self.by_id.remove(&id);
        }
    }

    /// Returns the streams that get a heartbeat in this tick, in slices, and schedules their next one.
    pub fn take_tick(&mut self, now: Instant) -> Vec<Vec<StreamId>> {
        // Connections that arrived together would stay due together. So each tick takes its share, even if that is early.
        let share = self.by_id.len() / TICKS_PER_HEARTBEAT;
        let mut taken = Vec::new();
        while let Some(&(due_at, id)) = self.by_due_time.first()
            && (due_at <= now || taken.len() < share)
        {
            let connection = self.by_id.get_mut(&id).expect("both collections have the same connections");
            connection.due_at = now + HEARTBEAT_INTERVAL;
            self.by_due_time.pop_first();
            self.by_due_time.insert((connection.due_at, id));
            taken.push(connection.streams.clone());
        }
        into_slices(taken)
    }
}

/// Joins the streams of whole connections into at most [`SLICES_PER_TICK`] slices.
fn into_slices(connections: Vec<Vec<StreamId>>) -> Vec<Vec<StreamId>> {
    let total: usize = connections.iter().map(Vec::len).sum();
    let slice_streams = total.div_ceil(SLICES_PER_TICK).max(SLICE_STREAMS_MIN);

    let mut slices: Vec<Vec<StreamId>> = Vec::new();
    for streams in connections {
        match slices.last_mut() {
            Some(slice) if slice.len() < slice_streams => slice.extend(streams),
            _ => slices.push(streams),
        }
    }
    slices
}
