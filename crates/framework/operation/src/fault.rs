//! An AWS error, ready for the response.

use state_machine::{ProposeError, Unavailable};

/// The kind of an error. It determines the HTTP status and the gRPC status.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FaultKind {
    /// The request is malformed or out of range. HTTP 400, INVALID_ARGUMENT.
    Invalid,
    /// A resource in the request does not exist. HTTP 400, NOT_FOUND.
    NotFound,
    /// The resource already exists. HTTP 400, ALREADY_EXISTS.
    AlreadyExists,
    /// The resource's state does not allow the request. HTTP 400, FAILED_PRECONDITION.
    State,
    /// The caller is known but not permitted. HTTP 400, PERMISSION_DENIED.
    Denied,
    /// The caller is not authenticated. HTTP 400 or 403, UNAUTHENTICATED.
    Unauthenticated,
    /// A quota or rate is exceeded. HTTP 400, RESOURCE_EXHAUSTED.
    Exhausted,
    /// The operation is not supported here. HTTP 400, UNIMPLEMENTED.
    Unimplemented,
    /// There is no quorum. A retry may succeed. HTTP 503, UNAVAILABLE.
    Unavailable,
    /// A defect of this program. HTTP 500, INTERNAL.
    Internal,
    /// Never sent: the gateway runs the call again, starting with its authorization.
    Reauthorize,
}

/// An AWS error: code, message and kind. The message is for the caller and reveals nothing internal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fault {
    /// AWS's code, such as `NotFoundException`.
    pub code: &'static str,
    /// AWS's message; empty if AWS sends none.
    pub message: String,
    /// Determines the status.
    pub kind: FaultKind,
}

impl Fault {
    /// An error with AWS's code and message.
    pub fn new(kind: FaultKind, code: &'static str, message: impl Into<String>) -> Self {
        Self { code, message: message.into(), kind }
    }

    /// An error with AWS's code and the message of `error`. The cause of an internal error is logged for the operator.
    pub fn of(kind: FaultKind, code: &'static str, error: &(impl std::error::Error + ?Sized)) -> Self {
        if kind == FaultKind::Internal {
            tracing::error!(cause = ?error, "a call failed");
        }
        Self::new(kind, code, error.to_string())
    }

    /// The error of a failed proposal, in a service whose limits have the code `limit_code`.
    pub fn of_proposal(cause: ProposeError, limit_code: &'static str) -> Self {
        match cause {
            ProposeError::StorageQuota => Self { code: limit_code, ..cause.into() },
            cause => cause.into(),
        }
    }

    /// A ValidationException.
    pub fn validation(message: impl Into<String>) -> Self {
        Self::new(FaultKind::Invalid, "ValidationException", message)
    }
}

impl From<Unavailable> for Fault {
    fn from(cause: Unavailable) -> Self {
        match cause {
            Unavailable::NoLeader => Fault::new(
                FaultKind::Unavailable,
                "ServiceUnavailableException",
                "The service is temporarily unavailable: no majority of its nodes responds. Try again.",
            ),
            Unavailable::NotReady | Unavailable::Unknown => Fault::new(
                FaultKind::Unavailable,
                "ServiceUnavailableException",
                "The service is temporarily unavailable. Try again.",
            ),
            Unavailable::Overloaded => Fault::new(FaultKind::Exhausted, "ThrottlingException", "Rate exceeded"),
            Unavailable::DiskFull => Fault::new(
                FaultKind::Unavailable,
                "ServiceUnavailableException",
                "The service's disk is full: it takes no new data until there is room.",
            ),
            Unavailable::AboveShare => Fault::new(
                FaultKind::Exhausted,
                "ThrottlingException",
                "Disk space is low, and the account grows or writes too fast. Delete data, or write less.",
            ),
            Unavailable::Poison => {
                Fault::new(FaultKind::Internal, "InternalFailure", "The request failed because of an internal error.")
            }
        }
    }
}

impl From<ProposeError> for Fault {
    fn from(cause: ProposeError) -> Self {
        match cause {
            ProposeError::Unavailable(cause) => cause.into(),
            ProposeError::StorageQuota => Fault::new(
                FaultKind::Exhausted,
                "LimitExceededException",
                "The request would exceed the account's quota storage-bytes. Delete resources, or ask the operator for more.",
            ),
            ProposeError::Reauthorize => Fault::new(FaultKind::Reauthorize, "ServiceUnavailableException", ""),
        }
    }
}

impl From<access::Exceeded> for Fault {
    fn from(cause: access::Exceeded) -> Self {
        Fault::new(FaultKind::Exhausted, "ThrottlingException", cause.to_string())
    }
}

impl From<access::Denied> for Fault {
    fn from(denied: access::Denied) -> Self {
        match denied {
            access::Denied::Credential => access::AuthError::UnknownKey.into(),
            denied => {
                let mut text = denied.to_string();
                if let Some(message) = denied.message() {
                    text.truncate(text.trim_end_matches('.').len());
                    text.extend([". ", access::MESSAGE_PREFIX, message]);
                }
                Fault::new(FaultKind::Denied, "AccessDeniedException", text)
            }
        }
    }
}

impl From<access::AuthError> for Fault {
    fn from(error: access::AuthError) -> Self {
        let kind = match error {
            access::AuthError::Unavailable => FaultKind::Unavailable,
            _ => FaultKind::Unauthenticated,
        };
        Fault::new(kind, error.code(), error.to_string())
    }
}
