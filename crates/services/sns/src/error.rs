//! Every AWS error of this service: its message, code and kind, and the number that is stored when apply returns it.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/CommonErrors.html> and the errors of each operation.

use access::{Denied, TagRule};
use operation::{Fault, FaultKind, ServiceError};
use state_machine::ProposeError;

/// Why a call of this service failed.
#[derive(Debug, Clone, PartialEq, thiserror::Error, ServiceError)]
pub(crate) enum SnsError {
    /// The topic does not exist.
    #[error("Topic does not exist")]
    #[aws(NotFound, "NotFound", refusal = 1)]
    UnknownTopic,
    /// The subscription does not exist.
    #[error("Subscription does not exist")]
    #[aws(NotFound, "NotFound", refusal = 2)]
    UnknownSubscription,
    /// The resource does not exist. Tag operations have their own error code for this.
    #[error("Resource does not exist")]
    #[aws(NotFound, "ResourceNotFound", refusal = 3)]
    UnknownResource,
    /// A member has a value that does not fit, or does not fit the resource.
    #[error("Invalid parameter: {0}")]
    #[aws(Invalid, "InvalidParameter", refusal = 4)]
    Invalid(String),
    /// The endpoint of an SMS subscription is not a phone number.
    #[error("Invalid SMS endpoint: {0}")]
    #[aws(Invalid, "InvalidParameter")]
    PhoneNumber(String),
    /// An attribute of a message has a value that does not fit its type.
    #[error("{0}")]
    #[aws(Invalid, "ParameterValueInvalid")]
    Attribute(String),
    /// The account has too many topics.
    #[error("Maximum number of topics reached")]
    #[aws(Exhausted, "TopicLimitExceeded", refusal = 5)]
    TopicLimit,
    /// The topic has too many subscriptions.
    #[error("Maximum number of subscriptions for the topic reached")]
    #[aws(Exhausted, "SubscriptionLimitExceeded", refusal = 6)]
    SubscriptionLimit,
    /// The filter policies of the topic are too long together.
    #[error("Maximum size of the filter policies for the topic reached")]
    #[aws(Exhausted, "FilterPolicyLimitExceeded", refusal = 8)]
    FilterLimit,
    /// The subscription has changed since the request was evaluated. Callers see this error only if it happens repeatedly.
    #[error("The subscription is being changed by other requests. Try again.")]
    #[aws(Unavailable, "InternalError", refusal = 9, starts_over)]
    Contended,
    /// The topic would have too many tags.
    #[error("Could not complete request: tag quota of per resource exceeded")]
    #[aws(Exhausted, "TagLimitExceeded", refusal = 7)]
    TooManyTags,
    /// A batch without messages.
    #[error("The batch request doesn't contain any entries.")]
    #[aws(Invalid, "EmptyBatchRequest")]
    EmptyBatch,
    /// A batch with too many messages.
    #[error("The batch request contains more entries than permissible.")]
    #[aws(Invalid, "TooManyEntriesInBatchRequest")]
    BatchTooLong,
    /// Two messages of a batch have the same id.
    #[error("Two or more batch entries in the request have the same Id.")]
    #[aws(Invalid, "BatchEntryIdsNotDistinct")]
    RepeatedEntryId,
    /// The id of a message in a batch has invalid characters.
    #[error("The Id of a batch entry in a batch request doesn't abide by the specification.")]
    #[aws(Invalid, "InvalidBatchEntryId")]
    EntryId,
    /// All messages of a batch together are too long.
    #[error("The length of all the batch messages put together is more than the limit.")]
    #[aws(Invalid, "BatchRequestTooLong")]
    BatchTooLarge,
    /// The caller has no permission.
    #[error("{0}")]
    #[aws(transparent)]
    Denied(AuthorizationError),
    /// Keys that this node cannot decrypt at the moment; the cause is for the operator.
    #[error("Internal error")]
    #[aws(Internal, "InternalError", crypto)]
    Internal {
        /// The cause.
        cause: String,
    },
    /// The cluster did not commit the command.
    #[error(transparent)]
    #[aws(transparent, limit = "TopicLimitExceeded")]
    NotProposed(#[from] ProposeError),
}

/// A denial. SNS has its own code for it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct AuthorizationError(Denied);

impl std::fmt::Display for AuthorizationError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

impl From<AuthorizationError> for Fault {
    fn from(AuthorizationError(denied): AuthorizationError) -> Self {
        let fault = Fault::from(denied);
        if fault.kind == FaultKind::Denied { Fault { code: "AuthorizationError", ..fault } } else { fault }
    }
}

impl SnsError {
    /// Returns the error for an invalid value.
    pub(crate) fn invalid(reason: impl Into<String>) -> Self {
        Self::Invalid(reason.into())
    }
}

impl From<Denied> for SnsError {
    fn from(denied: Denied) -> Self {
        Self::Denied(AuthorizationError(denied))
    }
}

impl From<TagRule> for SnsError {
    fn from(broken: TagRule) -> Self {
        match broken {
            TagRule::TooMany => Self::TooManyTags,
            TagRule::Reserved => Self::invalid("Tags Reason: Tag keys can't begin with aws:"),
            TagRule::NoKey => Self::invalid("Tags Reason: A tag needs a key"),
            TagRule::Duplicate => Self::invalid("Tags Reason: Duplicate tag keys are not allowed"),
        }
    }
}
