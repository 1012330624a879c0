//! Follows the event log of one Region for all streams of a node, and wakes those whose names match (decision 211).
//!
//! A [`Feed`] has one task while it has streams. `reader` reads the log, `subscribers` queues each change for the streams that `index`
//! finds, and `turns` wakes them. `heartbeats` passes read barriers for all. A [`ChangeStream`] then has its service authorize and
//! encode a message. Nothing here knows HTTP, threads or random numbers, so the simulation runs the same code.
//!
//! # Invariants
//!
//! - Each message of a stream is authorized on a view that is at least as new as its content. A heartbeat follows a read barrier.
//!   (Decision 211)

mod feed;
mod heartbeats;
mod index;
mod limits;
mod reader;
mod schedule;
mod stream;
mod subscribers;
#[cfg(test)]
mod tests;
mod turns;

pub use feed::{Feed, Parts};
pub use schedule::ConnectionId;
pub use stream::ChangeStream;
