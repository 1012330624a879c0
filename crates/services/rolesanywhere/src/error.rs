//! The AWS errors of this service, each with its message, code and kind.

use access::{Denied, TagRule};
use operation::ServiceError;
use state_machine::ProposeError;

/// Why a call of this service failed.
#[derive(Debug, Clone, PartialEq, thiserror::Error, ServiceError)]
pub(crate) enum TrustError {
    /// The resource does not exist.
    #[error("{what} not found.")]
    #[aws(NotFound, "ResourceNotFoundException", refusal = 1)]
    NotFound {
        /// Its ARN.
        what: String,
    },
    /// The request breaks a rule that the model does not state.
    #[error("{0}")]
    #[aws(Invalid, "ValidationException")]
    Invalid(String),
    /// The resource would have too many tags.
    #[error("A resource can have at most 50 tags.")]
    #[aws(Exhausted, "TooManyTagsException")]
    TooManyTags,
    /// The caller of CreateSession gets no credentials.
    #[error("{0}")]
    #[aws(Denied, "AccessDeniedException")]
    NoSession(String),
    /// A policy denies the call.
    #[error(transparent)]
    #[aws(transparent)]
    Denied(#[from] Denied),
    /// This node cannot decrypt keys at the moment. Only the operator sees the cause.
    #[error("The service is temporarily unavailable.")]
    #[aws(Unavailable, "ServiceUnavailableException", crypto)]
    Internal {
        /// The cause, for operators.
        cause: String,
    },
    /// The cluster did not commit the command.
    #[error(transparent)]
    #[aws(transparent, limit = "ValidationException")]
    NotProposed(#[from] ProposeError),
}

impl TrustError {
    pub(crate) fn invalid(message: impl Into<String>) -> Self {
        Self::Invalid(message.into())
    }

    /// Rejects a member whose effect Lockstep does not have, so that nobody relies on it.
    pub(crate) fn reject_if_used(member: &str, is_used: bool) -> Result<(), Self> {
        if is_used { Err(Self::Invalid(format!("Lockstep does not offer {member}."))) } else { Ok(()) }
    }
}

impl From<TagRule> for TrustError {
    fn from(broken: TagRule) -> Self {
        if broken == TagRule::TooMany { Self::TooManyTags } else { Self::Invalid(broken.to_string()) }
    }
}
