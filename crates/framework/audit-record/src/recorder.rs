//! The destination of records.

use crate::Record;

/// Stores records. The node calls it once per response, before it sends the response.
pub trait Recorder: Send + Sync + 'static {
    /// Stores `record`.
    ///
    /// # Errors
    /// [`NotRecorded`] if the record could not be stored. The caller then withholds the response.
    fn record(&self, record: &Record<'_>) -> Result<(), NotRecorded>;
}

/// A record could not be stored. The cause is for the operator.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the event could not be recorded: {0}")]
pub struct NotRecorded(pub String);
