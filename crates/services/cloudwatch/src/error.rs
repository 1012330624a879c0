//! The AWS errors of this service, each with its message, code and kind. Errors of apply also have their number on disk.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/CommonErrors.html> and the errors of each operation.

use access::quota::Reached;
use access::{Denied, TagRule};
use operation::ServiceError;
use state_machine::ProposeError;

/// Why a call of this service failed.
#[derive(Debug, Clone, PartialEq, thiserror::Error, ServiceError)]
pub(crate) enum CloudWatchError {
    /// A value that the model allows and the service does not.
    #[error("{0}")]
    #[aws(Invalid, "InvalidParameterValue")]
    Value(String),
    /// Members that exclude or need each other.
    #[error("{0}")]
    #[aws(Invalid, "InvalidParameterCombination")]
    Combination(String),
    /// A member is missing that the model does not require.
    #[error("The parameter {0} is required.")]
    #[aws(Invalid, "MissingParameter")]
    Missing(String),
    /// As [`CloudWatchError::Value`], of operations whose model has no error for it.
    #[error("{0}")]
    #[aws(Invalid, "ValidationError")]
    Validation(String),
    /// The token was not issued by this listing for this account.
    #[error("Request parameter NextToken is invalid")]
    #[aws(Invalid, "InvalidNextToken")]
    InvalidNextToken,
    /// The account has its maximum number of metrics.
    #[error("The maximum number of metrics, {limit}, has been reached.")]
    #[aws(Exhausted, "LimitExceeded", refusal = 1)]
    TooManyMetrics {
        /// The limit.
        limit: u64,
    },
    /// The metric has its maximum number of units in an hour.
    #[error("The maximum number of units of a metric in an hour, {limit}, has been reached.")]
    #[aws(Exhausted, "LimitExceeded", refusal = 6)]
    TooManyUnits {
        /// The limit.
        limit: usize,
    },
    /// The account has exceeded its write rate.
    #[error("Rate exceeded")]
    #[aws(Exhausted, "ThrottlingException", refusal = 7, starts_over)]
    RateExceeded,
    /// The alarm does not exist.
    #[error("The alarm does not exist.")]
    #[aws(NotFound, "ResourceNotFound", refusal = 2)]
    UnknownAlarm,
    /// As [`CloudWatchError::UnknownAlarm`], of the operations for tags.
    #[error("The resource does not exist.")]
    #[aws(NotFound, "ResourceNotFoundException", refusal = 4)]
    UnknownResource,
    /// The account has its maximum number of alarms.
    #[error("The maximum number of alarms, {limit}, has been reached.")]
    #[aws(Exhausted, "LimitExceeded", refusal = 3)]
    TooManyAlarms {
        /// The limit.
        limit: u64,
    },
    /// A string is not valid JSON.
    #[error("{0}")]
    #[aws(Invalid, "InvalidFormat")]
    Format(String),
    /// The tags of a request break a rule.
    #[error("{0}")]
    #[aws(Invalid, "InvalidParameterValue", refusal = 5)]
    Tags(String),
    /// The alarm has changed since the request was evaluated. Callers see this error only if it happens repeatedly.
    #[error("More than one process tried to modify a resource at the same time.")]
    #[aws(State, "ConcurrentModificationException", refusal = 8, starts_over)]
    Contended,
    /// A policy denies the call.
    #[error(transparent)]
    #[aws(transparent)]
    Denied(#[from] Denied),
    /// This node cannot seal tokens at the moment. Only the operator sees the cause.
    #[error("The service could not respond to the request due to an internal problem.")]
    #[aws(Internal, "InternalServiceError", crypto)]
    Internal {
        /// The cause, for operators.
        cause: String,
    },
    /// The cluster did not commit the command.
    #[error(transparent)]
    #[aws(transparent, limit = "LimitExceeded")]
    NotProposed(#[from] ProposeError),
}

impl CloudWatchError {
    /// AWS's error for a value of a member that is not allowed.
    pub(crate) fn invalid(member: &str, value: impl std::fmt::Display) -> Self {
        Self::Value(format!("The value {value} for parameter {member} is invalid."))
    }
}

impl From<Reached> for CloudWatchError {
    fn from(reached: Reached) -> Self {
        Self::TooManyAlarms { limit: reached.limit }
    }
}

impl From<TagRule> for CloudWatchError {
    fn from(broken: TagRule) -> Self {
        Self::Tags(broken.to_string())
    }
}
