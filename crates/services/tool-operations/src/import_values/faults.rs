//! Turns the errors of jobs into those of their calls. An error of an inner call keeps its code.

use crate::caller_api::CallerApi;
use operation::{Fault, FaultKind, PreconditionError};
use transfer::{Error, ReadError, folder};

/// The error for a plan that is no longer that of its preview. `is_retry` is true if that may be the work of an earlier attempt.
pub(super) fn changed(is_retry: bool) -> Fault {
    let message = if is_retry {
        "The values have changed since the preview, maybe by an interrupted attempt to store it. Preview again."
    } else {
        "The values have changed since the preview. Nothing was stored. Preview again."
    };
    Fault { message: message.to_owned(), ..PreconditionError::Mismatch.into() }
}

pub(super) fn fault(api: &CallerApi, error: &Error) -> Fault {
    match error {
        Error::Read { cause: ReadError::Call(cause) | ReadError::Value { cause, .. }, .. }
        | Error::Destination(cause)
        | Error::Call(cause)
        | Error::Rejected { cause, .. }
        | Error::Unconfirmed(cause) => api.fault(cause, error.to_string()),
        // All values of a batch fail for the same reason, so the first one is enough.
        Error::Write { failures, cause, stored, total, .. } => {
            let failure = failures.first().map_or("", String::as_str);
            api.fault(cause, format!("Stopped after at least {stored} of {total} writes: {failure}"))
        }
        // After PreconditionFailedException, nothing is stored.
        Error::Overtaken { .. } => Fault::new(FaultKind::State, "OvertakenException", error.to_string()),
        _ => Fault::validation(error.to_string()),
    }
}

pub(super) fn folder_fault(api: &CallerApi, error: &folder::Error) -> Fault {
    let message = error.to_string();
    match error {
        // Each denial has a kilobyte of encoded reasons, so only the first one is shown.
        folder::Error::Unreadable { failures, cause } => {
            let first = failures.first().map_or("", String::as_str);
            api.fault(cause, format!("Failed to read {} of its parameters. The first: {first}", failures.len()))
        }
        folder::Error::Read(ReadError::Call(cause) | ReadError::Value { cause, .. })
        | folder::Error::Rejected { cause, .. } => api.fault(cause, message),
        folder::Error::Job(error) => fault(api, error),
        folder::Error::Conflict(_) => Fault { message, ..PreconditionError::Mismatch.into() },
        folder::Error::TooLarge => Fault::new(FaultKind::Exhausted, "LimitExceededException", message),
        folder::Error::Unsupported | folder::Error::Changing => {
            Fault::new(FaultKind::State, "InvalidRequestException", message)
        }
        _ => Fault::validation(message),
    }
}
