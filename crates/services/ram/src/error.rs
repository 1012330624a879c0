//! The AWS errors of this service, each with its message, code and kind. Errors of apply also have their number on disk.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/CommonErrors.html> and the errors of each operation.

use access::{Denied, TagRule};
use operation::{Fault, FaultKind, ServiceError};
use state_machine::ProposeError;

/// Why a call of this service failed.
#[derive(Debug, Clone, PartialEq, thiserror::Error, ServiceError)]
pub(crate) enum RamError {
    /// The share does not exist.
    #[error("ResourceShare {arn} could not be found.")]
    #[aws(NotFound, "UnknownResourceException")]
    UnknownShare {
        /// The ARN in the request.
        arn: String,
    },
    /// The resource, organization or permission does not exist, or does not belong to the share.
    #[error("{what} could not be found.")]
    #[aws(NotFound, "UnknownResourceException")]
    Unknown {
        /// The name in the request.
        what: String,
    },
    /// The ARN is not valid for this request.
    #[error("The specified ARN {text} is not valid.")]
    #[aws(Invalid, "MalformedArnException")]
    MalformedArn {
        /// The ARN in the request.
        text: String,
    },
    /// The ARN is not that of a resource share.
    #[error("The specified resource share ARN is not valid. Verify the ARN and try again.")]
    #[aws(Invalid, "MalformedArnException")]
    MalformedShareArn,
    /// The request contradicts itself or a rule that the model does not state.
    #[error("{0}")]
    #[aws(Invalid, "InvalidParameterException")]
    InvalidParameter(String),
    /// The share or resource cannot be shared in this way.
    #[error("{0}")]
    #[aws(State, "OperationNotPermittedException")]
    NotPermitted(String),
    /// The share was created from a policy, or is already a standard share.
    #[error("{0}")]
    #[aws(State, "InvalidStateTransitionException")]
    State(String),
    /// No managed permission allows exactly the same as the policy.
    #[error("No managed permission allows exactly what the resource-based policy of {resource} allows.")]
    #[aws(State, "UnmatchedPolicyPermissionException")]
    UnmatchedPolicy {
        /// The resource's ARN.
        resource: String,
    },
    /// The account has reached its limit of shares, or the share its limit of principals or resources.
    #[error("The request would exceed the limit of {limit} {what}.")]
    #[aws(Exhausted, "ResourceShareLimitExceededException", refusal = 1)]
    Limit {
        /// The limit.
        limit: usize,
        /// Such as `resource shares`.
        what: String,
    },
    /// The client token belongs to another request.
    #[error("The client token was used with other parameters.")]
    #[aws(Invalid, "IdempotentParameterMismatchException", refusal = 2)]
    TokenMismatch,
    /// The share or a resource has changed since the request was evaluated.
    #[error("The resource share is being changed by another request.")]
    #[aws(State, "InvalidStateTransitionException", refusal = 3, starts_over)]
    Changed,
    /// The account has not received this invitation.
    #[error("Invitation {arn} could not be found.")]
    #[aws(NotFound, "ResourceShareInvitationArnNotFoundException")]
    UnknownInvitation {
        /// The ARN in the request.
        arn: String,
    },
    /// The invitation was already accepted.
    #[error("Invitation {arn} was already accepted.")]
    #[aws(State, "ResourceShareInvitationAlreadyAcceptedException")]
    AlreadyAccepted {
        /// The invitation.
        arn: String,
    },
    /// The invitation was already rejected.
    #[error("Invitation {arn} was already rejected.")]
    #[aws(State, "ResourceShareInvitationAlreadyRejectedException")]
    AlreadyRejected {
        /// The invitation.
        arn: String,
    },
    /// The invitation is older than seven days.
    #[error("Invitation {arn} has expired.")]
    #[aws(State, "ResourceShareInvitationExpiredException")]
    Expired {
        /// The invitation.
        arn: String,
    },
    /// The token was not issued by this listing for this account.
    #[error("The specified nextToken is not valid.")]
    #[aws(Invalid, "InvalidNextTokenException")]
    InvalidNextToken,
    /// The tag key is reserved for AWS.
    #[error("Tag keys can't begin with aws:, which is reserved.")]
    #[aws(Invalid, "TagPolicyViolationException")]
    ReservedTag,
    /// The share would have too many tags.
    #[error("A resource share can have at most 50 tags.")]
    #[aws(Exhausted, "TagLimitExceededException", refusal = 4)]
    TooManyTags,
    /// A policy denies the call.
    #[error(transparent)]
    #[aws(transparent)]
    Denied(#[from] Denied),
    /// An error of the resource's service that AWS passes on.
    #[error("{}", .0.message)]
    #[aws(transparent)]
    Elsewhere(Fault),
    /// This node cannot decrypt keys at the moment. Only the operator sees the cause.
    #[error("The service could not respond to the request due to an internal problem.")]
    #[aws(Internal, "ServerInternalException", crypto)]
    Internal {
        /// The cause, for operators.
        cause: String,
    },
    /// The cluster did not commit the command.
    #[error(transparent)]
    #[aws(transparent, limit = "ResourceShareLimitExceededException")]
    NotProposed(#[from] ProposeError),
}

impl RamError {
    /// An InvalidParameterException.
    pub(crate) fn invalid(message: impl Into<String>) -> Self {
        Self::InvalidParameter(message.into())
    }

    /// Translates the error of a service that was asked to share the resource `arn`.
    pub(crate) fn of_resource(arn: &str, fault: Fault) -> Self {
        match fault.kind {
            FaultKind::NotFound => Self::Unknown { what: format!("Resource {arn}") },
            FaultKind::Invalid | FaultKind::State => Self::InvalidParameter(fault.message),
            _ => Self::Elsewhere(fault),
        }
    }
}

impl From<TagRule> for RamError {
    fn from(broken: TagRule) -> Self {
        match broken {
            TagRule::TooMany => Self::TooManyTags,
            TagRule::Reserved => Self::ReservedTag,
            broken => Self::invalid(broken.to_string()),
        }
    }
}
