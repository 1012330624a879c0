//! The AWS errors of this service, each with its message, code and kind. Errors of apply also have their number on disk.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/CommonErrors.html> and the errors of each operation.

use access::{Denied, TagRule};
use kms::KmsError;
use operation::{Call, Fault, ServiceError};
use state_machine::{ProposeError, Unavailable};

/// Why a call of this service failed.
#[derive(Debug, Clone, PartialEq, thiserror::Error, ServiceError)]
pub(crate) enum SsmError {
    /// The parameter does not exist. AWS sends no message.
    #[error("")]
    #[aws(NotFound, "ParameterNotFound", refusal = 5)]
    ParameterNotFound,
    /// The secret or its version does not exist.
    #[error("An error occurred (ParameterNotFound) when referencing Secrets Manager: Secret {name} not found.")]
    #[aws(NotFound, "ParameterNotFound")]
    SecretNotFound {
        /// The name in the request.
        name: String,
    },
    /// The parameter does not have this version or label.
    #[error("Systems Manager could not find {what} of {name}. Verify the version and try again.")]
    #[aws(NotFound, "ParameterVersionNotFound", refusal = 6)]
    VersionNotFound {
        /// Such as `version 3`.
        what: String,
        /// The parameter.
        name: String,
    },
    /// The parameter already exists, and the request does not overwrite.
    #[error("The parameter already exists. To overwrite this value, set the overwrite option in the request to true.")]
    #[aws(AlreadyExists, "ParameterAlreadyExists", refusal = 1)]
    ParameterAlreadyExists,
    /// The ARN is of another Region.
    #[error("Incorrect region in: {arn}")]
    #[aws(Invalid, "ValidationException")]
    IncorrectRegion {
        /// The ARN in the request.
        arn: String,
    },
    /// The ARN is not that of a parameter.
    #[error("Incorrect resource type {kind} in: {arn}")]
    #[aws(Invalid, "ValidationException")]
    IncorrectResourceType {
        /// Such as `document`.
        kind: String,
        /// The ARN in the request.
        arn: String,
    },
    /// The name has too many levels.
    #[error("A hierarchy can have a maximum of 15 levels.")]
    #[aws(Invalid, "HierarchyLevelLimitExceededException")]
    HierarchyLevels,
    /// The account has reached its quota of standard parameters.
    #[error(
        "You have reached the maximum number of standard parameters for this AWS account and Region ({limit}). To add more \
         parameters, either delete existing parameters or upgrade to the advanced-parameter tier (charges apply)."
    )]
    #[aws(Exhausted, "ParameterLimitExceeded", refusal = 18)]
    StandardLimit {
        /// The quota.
        limit: u64,
    },
    /// The account has reached its quota of advanced parameters.
    #[error(
        "You have exceeded the number of parameters for this Amazon Web Services account. Delete one or more parameters \
         and try again."
    )]
    #[aws(Exhausted, "ParameterLimitExceeded", refusal = 3)]
    ParameterLimit,
    /// The value does not match the pattern.
    #[error("Parameter value, cannot be validated against allowedPattern: {pattern}")]
    #[aws(Invalid, "ParameterPatternMismatchException")]
    PatternMismatch {
        /// The pattern.
        pattern: String,
    },
    /// The pattern is not a valid regular expression.
    #[error("The regular expression {pattern} is not valid.")]
    #[aws(Invalid, "InvalidAllowedPatternException")]
    InvalidPattern {
        /// The pattern.
        pattern: String,
    },
    /// The request contradicts itself or a rule that the model does not state.
    #[error("{0}")]
    #[aws(Invalid, "ValidationException")]
    Validation(String),
    /// The name is reserved for AWS.
    #[error("No access to reserved parameter name: {name}.")]
    #[aws(Denied, "AccessDeniedException")]
    ReservedName {
        /// The name, without a leading slash.
        name: String,
    },
    /// The parameter would have too many tags.
    #[error("The number of tags exceeds the maximum of 50.")]
    #[aws(Exhausted, "TooManyTagsError", refusal = 9)]
    TooManyTags,
    /// The version would have too many labels.
    #[error(
        "A parameter version can have maximum 10 labels. Move one or more labels to another version and try again."
    )]
    #[aws(Exhausted, "ParameterVersionLabelLimitExceeded", refusal = 7)]
    LabelLimit,
    /// The oldest version cannot be deleted for a new one, because it has a label.
    #[error(
        "You attempted to create a new version of {name} by calling the PutParameter API with the overwrite flag. Version \
         {version}, the oldest version, can't be deleted because it has a label associated with it. Move the label to \
         another version of the parameter, and try again."
    )]
    #[aws(State, "ParameterMaxVersionLimitExceeded", refusal = 8)]
    OldestLabelled {
        /// The oldest version.
        version: u64,
        /// The parameter.
        name: String,
    },
    /// The resource type does not exist in this service. AWS sends no message.
    #[error("")]
    #[aws(Invalid, "InvalidResourceType")]
    InvalidResourceType,
    /// The resource does not exist. AWS sends no message.
    #[error("")]
    #[aws(NotFound, "InvalidResourceId", refusal = 10)]
    InvalidResourceId,
    /// The parameter in a request about resource policies does not exist.
    #[error("The specified parameter to be shared could not be found.")]
    #[aws(NotFound, "ResourceNotFoundException", refusal = 11)]
    SharedNotFound,
    /// The resource cannot have a policy, or only one of PolicyId and PolicyHash is given.
    #[error("{0}")]
    #[aws(Invalid, "ResourcePolicyInvalidParameterException", refusal = 12)]
    ResourcePolicyParameter(String),
    /// The document is not a valid resource policy.
    #[error("The specified policy document is malformed or invalid: {reason}")]
    #[aws(Invalid, "MalformedResourcePolicyDocumentException")]
    MalformedResourcePolicy {
        /// The reason.
        reason: String,
    },
    /// The policy is too long, or the parameter already has one.
    #[error("{0}")]
    #[aws(Exhausted, "ResourcePolicyLimitExceededException", refusal = 13)]
    ResourcePolicyLimit(String),
    /// The policy changed after the caller read it.
    #[error("The hash provided in the call doesn't match the stored hash.")]
    #[aws(State, "ResourcePolicyConflictException", refusal = 14)]
    ResourcePolicyConflict,
    /// The parameter has no policy with this id.
    #[error("No policies with the specified policy ID and hash could be found.")]
    #[aws(NotFound, "ResourcePolicyNotFoundException", refusal = 15)]
    ResourcePolicyNotFound,
    /// The service setting does not exist, or belongs to another service.
    #[error("The service setting {id} was not found.")]
    #[aws(NotFound, "ServiceSettingNotFound")]
    ServiceSettingNotFound {
        /// The id in the request.
        id: String,
    },
    /// The parameter would have too many policies.
    #[error("You specified more than the maximum number of allowed policies for the parameter. The maximum is 10.")]
    #[aws(Exhausted, "PoliciesLimitExceededException")]
    PoliciesLimit,
    /// The policies are incompatible.
    #[error("{0}")]
    #[aws(Invalid, "IncompatiblePolicyException")]
    IncompatiblePolicy(&'static str),
    /// The policy type is unknown.
    #[error(
        "The policy type isn't supported. Parameter Store supports the following policy types: Expiration, \
         ExpirationNotification, and NoChangeNotification."
    )]
    #[aws(Invalid, "InvalidPolicyTypeException")]
    InvalidPolicyType,
    /// A policy attribute is invalid.
    #[error("{0}")]
    #[aws(Invalid, "InvalidPolicyAttributeException")]
    InvalidPolicyAttribute(String),
    /// The parameter has changed since the request was evaluated. Callers see this error only if it happens repeatedly. AWS
    /// sends no message: <https://github.com/hashicorp/terraform-provider-aws/issues/1082>.
    #[error("")]
    #[aws(State, "TooManyUpdates", refusal = 4, starts_over)]
    TooManyUpdates,
    /// A new version is pending until its image is found.
    #[error("The validation of the parameter's new version is still in process. Try again later.")]
    #[aws(State, "TooManyUpdates", refusal = 16)]
    ImageValidationPending,
    /// These data types cannot be changed.
    #[error("You can't change the data type of a parameter to or from aws:ec2:image or aws:ssm:integration.")]
    #[aws(Invalid, "ValidationException", refusal = 17)]
    DataTypeImmutable,
    /// No key guards both the value of a rollback and the later ones. AWS has no such operation.
    #[error("Version {version} is encrypted under another customer managed key than the current version.")]
    #[aws(State, "KeyConflictException")]
    KeyConflict {
        /// The version that has the value.
        version: u64,
    },
    /// The token was not issued by this listing for this account.
    #[error("The specified token isn't valid.")]
    #[aws(Invalid, "InvalidNextToken")]
    InvalidNextToken,
    /// The operation does not support the filter key.
    #[error("The following filter key is not valid: {key}. Valid filter keys include: [{valid}].")]
    #[aws(Invalid, "InvalidFilterKey")]
    InvalidFilterKey {
        /// The key in the request.
        key: String,
        /// The valid keys.
        valid: &'static str,
    },
    /// Two filters have the same key.
    #[error(
        "The following filter is duplicated in the request: {key}. A request can contain only one occurrence of a \
         specific filter."
    )]
    #[aws(Invalid, "InvalidFilterKey")]
    DuplicateFilter {
        /// The key.
        key: String,
    },
    /// The filter key does not support the option.
    #[error("The following filter option is not valid: {option}. Valid options include: [{valid}].")]
    #[aws(Invalid, "InvalidFilterOption")]
    InvalidFilterOption {
        /// The option in the request.
        option: String,
        /// The valid options.
        valid: &'static str,
    },
    /// The filter key does not support the value.
    #[error("The following filter value is not valid: {value}. Valid values include: [{valid}].")]
    #[aws(Invalid, "InvalidFilterValue")]
    InvalidFilterChoice {
        /// The value in the request.
        value: String,
        /// The valid values.
        valid: &'static str,
    },
    /// The filter has no value.
    #[error("The following filter values are missing : null for filter key {key}.")]
    #[aws(Invalid, "InvalidFilterValue")]
    InvalidFilterValue {
        /// The filter's key.
        key: String,
    },
    /// A policy denies the call.
    #[error(transparent)]
    #[aws(transparent)]
    Denied(#[from] Denied),
    /// The condition of a conditional write does not hold, or cannot be checked.
    #[error(transparent)]
    #[aws(transparent)]
    Precondition(#[from] operation::PreconditionError),
    /// The version would be written later than its transaction, or never.
    #[error("A value of the data type aws:ec2:image that is validated later cannot be a part of an atomic write.")]
    #[aws(Unimplemented, "UnsupportedOperationException")]
    ImageInTransaction,
    /// The key cannot be used.
    #[error("{message}")]
    #[aws(Invalid, "InvalidKeyId")]
    InvalidKeyId {
        /// The error message of KMS.
        message: String,
    },
    /// A defect of this program, or keys that this node cannot decrypt at the moment. Only the operator sees the cause.
    #[error("An error occurred on the server side.")]
    #[aws(Internal, "InternalServerError", crypto)]
    Internal {
        /// The cause, for operators.
        cause: String,
    },
    /// An error of another service that AWS passes on.
    #[error("{}", .0.message)]
    #[aws(transparent)]
    Elsewhere(Fault),
    /// The cluster did not commit the command.
    #[error(transparent)]
    #[aws(transparent, limit = "ParameterLimitExceeded")]
    NotProposed(#[from] ProposeError),
}

impl SsmError {
    /// A ValidationException.
    pub(crate) fn validation(message: impl Into<String>) -> Self {
        Self::Validation(message.into())
    }

    /// Translates an error of a KMS call.
    pub(crate) fn of_kms(error: KmsError, call: &Call) -> Self {
        let text = format!("{error} (Service: Kms, Status Code: 400, Request ID: {})", call.request_id);
        match error {
            KmsError::NotProposed(cause) => Self::NotProposed(cause),
            KmsError::Denied(denied) => Self::Denied(denied.reworded(text)),
            KmsError::KeyUnavailable => Unavailable::NotReady.into(),
            KmsError::Internal { .. } | KmsError::InvalidCiphertext => Self::Internal { cause: format!("{error:?}") },
            _ => Self::InvalidKeyId { message: text },
        }
    }
}

impl From<TagRule> for SsmError {
    fn from(broken: TagRule) -> Self {
        match broken {
            TagRule::TooMany => Self::TooManyTags,
            broken => Self::validation(broken.to_string()),
        }
    }
}
