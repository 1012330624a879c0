//! The calls of one tenant that have a slot, and what each of them is doing. It reads no clock.

use crate::limits;
use std::collections::VecDeque;
use tokio::time::Instant;

/// Identifies a call that has started. Later calls have higher tickets.
pub(super) type Ticket = u64;

/// The running calls of a tenant, in the order of their tickets.
#[derive(Debug, Default)]
pub(super) struct RunningCalls(VecDeque<RunningCall>);

/// A call that has a slot.
#[derive(Debug, Clone, Copy)]
pub(super) struct RunningCall {
    pub ticket: Ticket,
    pub started_at: Instant,
    /// The memory that it keeps until its client has read the response. `None` while it has no response.
    pub response_bytes: Option<usize>,
    /// True once it was found to be older than [`limits::SLOW_CALL_TIME`].
    is_slow: bool,
}

impl RunningCalls {
    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// Counts the calls that are likely to delay others. The rest wait for another server, or for their client.
    pub fn count_working(&self) -> usize {
        self.0.iter().filter(|call| !call.is_slow && call.response_bytes.is_none()).count()
    }

    pub fn add(&mut self, ticket: Ticket, started_at: Instant) {
        self.0.push_back(RunningCall { ticket, started_at, response_bytes: None, is_slow: false });
    }

    pub fn get_mut(&mut self, ticket: Ticket) -> &mut RunningCall {
        let index = self.index_of(ticket);
        &mut self.0[index]
    }

    pub fn remove(&mut self, ticket: Ticket) -> RunningCall {
        self.0.remove(self.index_of(ticket)).expect("the index was just found")
    }

    /// Marks the calls that have become slow, and returns all slow ones.
    pub fn mark_slow(&mut self, now: Instant) -> Vec<RunningCall> {
        for call in &mut self.0 {
            call.is_slow = now - call.started_at >= limits::SLOW_CALL_TIME;
        }
        self.0.iter().filter(|call| call.is_slow).copied().collect()
    }

    #[cfg(test)]
    pub fn tickets(&self) -> Vec<Ticket> {
        self.0.iter().map(|call| call.ticket).collect()
    }

    fn index_of(&self, ticket: Ticket) -> usize {
        self.0.binary_search_by_key(&ticket, |call| call.ticket).expect("a call with a slot is listed")
    }
}
