//! Every AWS error of the operations of ACME endpoints, and the number that is stored when apply returns it.

use access::{Denied, TagRule};
use operation::ServiceError;
use operation::tag::TAGS_MAX;
use state_machine::ProposeError;

/// Why a call failed.
#[derive(Debug, Clone, PartialEq, thiserror::Error, ServiceError)]
pub(crate) enum AcmeError {
    /// There is no such endpoint, domain validation, binding or account.
    #[error("Could not find {name}.")]
    #[aws(NotFound, "ResourceNotFoundException", refusal = 1)]
    NotFound {
        /// As given.
        name: String,
    },
    /// The record has changed since the request was decided on.
    #[error("The resource is being changed by another request. Try again.")]
    #[aws(State, "ConflictException", refusal = 2, starts_over)]
    Changed,
    /// The idempotency token was used for another request.
    #[error("The idempotency token was used for a request with other parameters.")]
    #[aws(State, "ConflictException", refusal = 3)]
    TokenReused,
    /// Another record has the name.
    #[error("{what} is in use already.")]
    #[aws(State, "ConflictException", refusal = 4)]
    Taken {
        /// Such as `The key`.
        what: String,
    },
    /// A quota is reached.
    #[error("The request would exceed the quota of {limit} {what}.")]
    #[aws(Exhausted, "ServiceQuotaExceededException", refusal = 5)]
    Quota {
        /// The quota.
        limit: u64,
        /// Such as `ACME endpoints`.
        what: String,
    },
    /// The resource's state forbids it.
    #[error("{0}")]
    #[aws(State, "ConflictException", refusal = 6)]
    State(String),
    /// The request breaks a rule that the model does not state.
    #[error("{0}")]
    #[aws(Invalid, "ValidationException")]
    Validation(String),
    /// A policy denies the call.
    #[error(transparent)]
    #[aws(transparent)]
    Denied(#[from] Denied),
    /// A bug, or keys that this node cannot decrypt at the moment. Only the operator sees the cause.
    #[error("The request failed because of an internal error.")]
    #[aws(Internal, "InternalServerException", crypto)]
    Internal {
        /// The cause, for operators.
        cause: String,
    },
    /// The cluster did not commit the command.
    #[error(transparent)]
    #[aws(transparent, limit = "ServiceQuotaExceededException")]
    NotProposed(#[from] ProposeError),
}

impl AcmeError {
    /// A ValidationException.
    pub(crate) fn invalid(message: impl Into<String>) -> Self {
        Self::Validation(message.into())
    }
}

impl From<TagRule> for AcmeError {
    fn from(broken: TagRule) -> Self {
        match broken {
            TagRule::TooMany => Self::Quota { limit: TAGS_MAX as u64, what: "tags of a resource".to_owned() },
            broken => Self::invalid(broken.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// <https://docs.aws.amazon.com/acm/latest/APIReference/API_TagResource.html#API_TagResource_Errors>
    #[test]
    fn too_many_tags_exceed_a_quota() {
        let code = |broken: TagRule| operation::Fault::from(AcmeError::from(broken)).code;
        assert_eq!(code(TagRule::TooMany), "ServiceQuotaExceededException");
        assert_eq!(code(TagRule::Reserved), "ValidationException");
    }
}
