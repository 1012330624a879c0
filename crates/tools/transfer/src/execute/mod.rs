//! The one executor: it sends plans as atomic batches of WriteValues, or as single calls to a server without that operation.

mod atomic;
mod batch;
mod destination;
mod outcome;
mod run;
mod single;
#[cfg(test)]
mod tests;

pub use batch::Size;
pub use destination::Destination;
pub use outcome::{AfterFailure, Failure, Outcome, Report};
