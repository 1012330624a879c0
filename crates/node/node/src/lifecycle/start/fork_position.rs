//! Where the log ended before a recovery appended to it. A file keeps that across crashes, until the fork is recorded.

use crate::{DataDirectory, NodeError};
use prost::Message as _;
use state_machine::forks::LogPosition;
use std::path::PathBuf;

/// Keeps the position, unless an earlier attempt of this recovery has kept one. Durable on return.
pub(super) fn keep(directory: &DataDirectory, log_end: LogPosition) -> Result<(), NodeError> {
    if path(directory).exists() {
        return Ok(());
    }
    DataDirectory::replace(&path(directory), &log_end.encode_to_vec())
}

/// `None` if it is unknown. That does not stop a recovery: a later merge only leaves more to the operator.
pub(super) fn read(directory: &DataDirectory) -> Option<LogPosition> {
    LogPosition::decode(std::fs::read(path(directory)).ok()?.as_slice()).ok()
}

pub(super) fn forget(directory: &DataDirectory) -> Result<(), NodeError> {
    DataDirectory::remove(&path(directory))
}

fn path(directory: &DataDirectory) -> PathBuf {
    directory.recovery().with_extension("position")
}
