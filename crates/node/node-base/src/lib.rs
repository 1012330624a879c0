//! What all parts of a node share: its error, its wall clock, timers, the writer of its log, and its list of problems.
//!
//! It knows neither the configuration nor a member.
//!
//! # Invariants
//!
//! - No thread waits for a log line to be written. (Decision 144)

mod clock;
mod error;
pub mod limits;
pub mod log_writer;
pub mod pace;
pub mod problems;
pub mod trigger;

pub use clock::SystemClock;
pub use error::NodeError;
