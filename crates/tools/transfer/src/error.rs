//! The errors of a job on a place. None of them quotes a value.

use crate::limits::REPORTED_MAX;
use api::CallError;

/// Why a job has failed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A path of parameters is malformed.
    #[error("{0:?} is not a path such as /prod/shop")]
    InvalidPath(String),
    /// The options do not fit each other, or the place.
    #[error("{0}")]
    InvalidOptions(&'static str),
    /// A place could not be read.
    #[error("failed to read {path}: {cause}")]
    Read {
        /// The place.
        path: String,
        /// What has failed.
        cause: ReadError,
    },
    /// A source has no values, so its path is probably mistyped.
    #[error("there are no values in {path}. {hint}")]
    EmptySource {
        /// The source.
        path: String,
        /// What to check.
        hint: &'static str,
    },
    /// A source lacks a selected name.
    #[error("{path} has no {name}")]
    NoSuchName {
        /// The source.
        path: String,
        /// The name within it.
        name: String,
    },
    /// Values are invalid, or differ from those that exist. Each problem begins with the origin of its value.
    #[error("nothing was stored:\n{}", abridged(.0, "\n"))]
    Problems(Vec<String>),
    /// The destination has rejected a dry run as a whole, or has not responded to it.
    #[error("failed to try the writes: {0}")]
    Destination(CallError),
    /// A job that is one single call has failed.
    #[error(transparent)]
    Call(CallError),
    /// The server has rejected a job that is one atomic write.
    #[error("nothing was changed: {failure}")]
    Rejected {
        /// The cause, after the name of its value if it has one.
        failure: String,
        /// The error of the call.
        cause: CallError,
    },
    /// The outcome of a job that is one atomic write is unknown.
    #[error("failed to confirm the write. All of it has taken effect, or none: {0}")]
    Unconfirmed(CallError),
    /// The server has rejected a write, or has not responded.
    #[error("{}\n{}", abridged(.failures, "\n"), stopped(*.stored, *.total, .cause, .change_ids))]
    Write {
        /// The values that have failed, each with its cause.
        failures: Vec<String>,
        /// The first cause.
        cause: CallError,
        /// How many values were stored.
        stored: usize,
        /// How many were to be stored.
        total: usize,
        /// Those of the batches that were stored.
        change_ids: Vec<String>,
    },
    /// All writes were made, but values that needed none have changed since they were read.
    #[error(
        "somebody else has changed {} meanwhile. The other values were stored. {}",
        abridged(.names, ", "),
        describe_change(.change_ids)
    )]
    Overtaken {
        /// Their full names.
        names: Vec<String>,
        /// Those of the writes.
        change_ids: Vec<String>,
    },
}

/// Why a read has failed.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// A call has failed.
    #[error(transparent)]
    Call(#[from] CallError),
    /// The call for one value has failed.
    #[error("{name}: {cause}")]
    Value {
        /// Its full name.
        name: String,
        /// The error of the call.
        cause: CallError,
    },
    /// A response or a stored value is not what it has to be.
    #[error("{0}")]
    Invalid(String),
}

/// Joins the first items, and counts the others.
pub fn abridged(items: &[String], separator: &str) -> String {
    if items.len() <= REPORTED_MAX {
        return items.join(separator);
    }
    format!("{}{separator}and {} more", items[..REPORTED_MAX].join(separator), items.len() - REPORTED_MAX)
}

/// Names the ids with which a command's writes can be rolled back.
pub fn describe_change(ids: &[String]) -> String {
    match ids {
        [] => "There is no change id.".to_owned(),
        [id] => format!("The change id is {id}."),
        _ => format!("Each batch has a change id, and a rollback of its own: {}.", ids.join(", ")),
    }
}

fn stopped(stored: usize, total: usize, cause: &CallError, change_ids: &[String]) -> String {
    let change = if stored > 0 { format!(" {}", describe_change(change_ids)) } else { String::new() };
    let doubt = if matches!(cause, CallError::NoAnswer(_)) { " More may have taken effect." } else { "" };
    format!(
        "Stopped after {stored} of {total} writes.{change}{doubt} Once the cause is fixed, a second run makes the others."
    )
}
