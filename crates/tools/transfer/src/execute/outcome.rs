//! What has become of the plans that were sent.

use crate::Note;
use api::CallError;
use std::collections::BTreeMap;
use std::fmt;

/// Whether one failing value keeps the others back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AfterFailure {
    /// Nothing of its batch is written, and no later batch is sent.
    Stop,
    /// The others are written.
    Continue,
}

/// The result of a run.
#[derive(Debug)]
pub struct Report {
    /// One for each plan, in their order.
    pub outcomes: Vec<Outcome>,
    /// Why the writes were not one atomic write, if that showed only during the run.
    pub notes: Vec<Note>,
    /// The id of each parameter's batch, by its full name, if the server has returned one.
    pub change_ids: BTreeMap<String, String>,
}

/// What has become of one plan.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The server has acknowledged all its writes.
    Done,
    /// A write has failed.
    Failed(Failure),
    /// Nothing was written, because another plan has failed.
    NotTried,
}

/// The error of a plan.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    /// Such as `PutParameter`.
    pub operation: &'static str,
    /// Its error.
    pub cause: CallError,
    /// How many earlier writes of the plan were acknowledged.
    pub written: usize,
}

impl fmt::Display for Failure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.cause.is("PreconditionFailed") {
            return write!(formatter, "somebody else changed it after it was read");
        }
        write!(formatter, "{}: {}", self.operation, self.cause)
    }
}
