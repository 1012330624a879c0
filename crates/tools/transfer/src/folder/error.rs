//! The errors of a job on a folder. None of them quotes a value.

use crate::{ReadError, abridged};
use api::CallError;
use proto::values::WRITES_MAX;

/// Why a job has failed. Nothing was written, except after [`crate::Error::Unconfirmed`].
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The folder could not be listed or read.
    #[error(transparent)]
    Read(#[from] ReadError),
    /// Some parameters could not be read.
    #[error("failed to read all of its parameters:\n{}", abridged(.failures, "\n"))]
    Unreadable {
        /// Each parameter with its cause.
        failures: Vec<String>,
        /// The first cause.
        cause: CallError,
    },
    /// The folder has no parameters, so its path is probably mistyped.
    #[error("there are no parameters below this path")]
    Empty,
    /// The server has no GetValues.
    #[error("the server has no atomic reads and writes. Upgrade all of its nodes")]
    Unsupported,
    /// The folder exceeds the limits of GetValues.
    #[error("the parameters are too many or too large for one read. Choose a path further down")]
    TooLarge,
    /// Names were added or removed during every attempt to read.
    #[error("parameters keep being created or deleted. Try again")]
    Changing,
    /// The history has no change with this id, or several.
    #[error("{0:?} does not identify a change in its history")]
    NoSuchChange(String),
    /// An edited document cannot be stored.
    #[error("the edited text is invalid:\n{}", abridged(.0, "\n"))]
    InvalidDocument(Vec<String>),
    /// The writes exceed one call of WriteValues.
    #[error("nothing was changed: {0} writes exceed the {WRITES_MAX} of an atomic write. Choose a path further down")]
    TooManyWrites(usize),
    /// These parameters are no longer as they were read.
    #[error("nothing was changed: someone else has changed {} meanwhile", abridged(.0, ", "))]
    Conflict(Vec<String>),
    /// The server has rejected writes.
    #[error("nothing was changed:\n{}", abridged(.failures, "\n"))]
    Rejected {
        /// Each write with its cause.
        failures: Vec<String>,
        /// The first cause.
        cause: CallError,
    },
    /// The planner or the commit has failed.
    #[error(transparent)]
    Job(#[from] crate::Error),
}
