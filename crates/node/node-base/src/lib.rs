//! What all parts of a node share: its error, its wall clock, timers, the writer of its log, and its list of problems.
//!
//! It knows neither the configuration nor a member.

mod clock;
mod error;
pub mod limits;
pub mod log_writer;
pub mod pace;
pub mod problems;
pub mod trigger;

pub use clock::SystemClock;
pub use error::NodeError;
