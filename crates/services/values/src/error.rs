//! The errors of the calls themselves. A step fails with the error of its operation.

use operation::{Fault, FaultKind};

/// Why a call has failed, other than by the error of an operation. It has changed nothing.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ValuesError {
    #[error("{step} {number} must name exactly one operation.")]
    NotOneOperation { step: &'static str, number: usize },
    #[error("Write {number}, {operation}: This operation does not support IfMatch.")]
    UnsupportedCondition { number: usize, operation: &'static str },
    #[error("Write {number}, {operation}: IfMatch must not contain a control character.")]
    InvalidToken { number: usize, operation: &'static str },
    #[error(
        "Write {number}, RollBackParameter: It needs IfMatch and RestoredVersion, and takes no KeyId. No other operation takes \
         RestoredVersion."
    )]
    InvalidRollback { number: usize },
    #[error("These labels are invalid, or not on that version: {0}")]
    InvalidLabels(String),
    #[error("Atomic writes need feature level 4, which the cluster has when every node is upgraded.")]
    UnsupportedLevel,
    #[error("The writes are too large, or take too long, for one call. Nothing was written. Send fewer.")]
    WritesTooLarge,
    #[error("The values or the account's permissions kept changing during the call. Nothing was written. Try again.")]
    Contended,
    #[error("The reads return too much, or take too long, for one call. Read fewer values, or use single calls.")]
    ReadsTooLarge,
    #[error("The request failed because of an internal error.")]
    Internal,
}

impl From<ValuesError> for Fault {
    fn from(error: ValuesError) -> Self {
        let (kind, code) = match error {
            ValuesError::NotOneOperation { .. }
            | ValuesError::InvalidToken { .. }
            | ValuesError::InvalidRollback { .. }
            | ValuesError::InvalidLabels(_) => (FaultKind::Invalid, "ValidationException"),
            ValuesError::UnsupportedCondition { .. } => (FaultKind::Unimplemented, "UnsupportedConditionException"),
            ValuesError::UnsupportedLevel => (FaultKind::Unimplemented, "UnsupportedOperationException"),
            ValuesError::WritesTooLarge => (FaultKind::Invalid, "RequestEntityTooLargeException"),
            ValuesError::Contended => (FaultKind::State, "TooManyUpdates"),
            ValuesError::ReadsTooLarge => (FaultKind::Exhausted, "LimitExceededException"),
            ValuesError::Internal => (FaultKind::Internal, "InternalFailure"),
        };
        Fault::new(kind, code, error.to_string())
    }
}

/// True if the error is about one step. Any other one is about the caller's credential or the cluster, and fails the call.
pub(crate) fn is_of_step(fault: &Fault) -> bool {
    match fault.kind {
        FaultKind::Invalid
        | FaultKind::NotFound
        | FaultKind::AlreadyExists
        | FaultKind::State
        | FaultKind::Denied
        | FaultKind::Unimplemented => true,
        FaultKind::Exhausted => !is_throttled(fault),
        FaultKind::Unauthenticated | FaultKind::Unavailable | FaultKind::Internal | FaultKind::Reauthorize => false,
    }
}

pub(crate) fn is_throttled(fault: &Fault) -> bool {
    fault.code == "ThrottlingException"
}

/// The error of a step, as a part of a response.
pub(crate) fn public(fault: &Fault) -> proto::values::v1::Error {
    proto::values::v1::Error::default().with_code(fault.code).with_message(&fault.message)
}
