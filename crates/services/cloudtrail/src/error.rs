//! Every AWS error of this service: its message, code and kind. Errors of apply also have their number on disk.
//!
//! <https://docs.aws.amazon.com/awscloudtrail/latest/APIReference/CommonErrors.html> and the errors of each operation.

use access::{Denied, TagRule};
use operation::ServiceError;
use state_machine::ProposeError;

/// Why a call of this service failed.
#[derive(Debug, Clone, PartialEq, thiserror::Error, ServiceError)]
pub(crate) enum CloudTrailError {
    /// The attribute has no such value.
    #[error("{0}")]
    #[aws(Invalid, "InvalidLookupAttributesException")]
    InvalidLookupAttributes(String),
    /// The start is after the end.
    #[error("The start time must be before the end time.")]
    #[aws(Invalid, "InvalidTimeRangeException")]
    InvalidTimeRange,
    /// The token is not one of this search.
    #[error("The token is invalid.")]
    #[aws(Invalid, "InvalidNextTokenException")]
    InvalidNextToken,
    /// No keeper has all records of the period. Clients would retry an internal error until they are throttled.
    #[error("{0}")]
    #[aws(State, "OperationNotPermittedException")]
    RecordsMissing(String),
    /// The name breaks a rule for names of trails.
    #[error("{0}")]
    #[aws(Invalid, "InvalidTrailNameException")]
    InvalidTrailName(String),
    /// The name begins as an ARN, but is not one of a trail.
    #[error("{arn} is not the ARN of a trail.")]
    #[aws(Invalid, "CloudTrailARNInvalidException")]
    InvalidArn {
        /// The ARN in the request.
        arn: String,
    },
    /// The account has no such trail.
    #[error("Unknown trail: {name} for the user: {account}")]
    #[aws(NotFound, "TrailNotFoundException", refusal = 1)]
    NoTrail {
        /// The name in the request.
        name: String,
        /// The caller's account.
        account: String,
    },
    /// The account has no such trail, in a request about tags.
    #[error("Resource {arn} could not be found.")]
    #[aws(NotFound, "ResourceNotFoundException", refusal = 6)]
    NoResource {
        /// The ARN in the request, or the name.
        arn: String,
    },
    /// The name is taken.
    #[error("Trail {name} already exists for customer: {account}")]
    #[aws(AlreadyExists, "TrailAlreadyExistsException", refusal = 2)]
    TrailExists {
        /// The name in the request.
        name: String,
        /// The caller's account.
        account: String,
    },
    /// The account has reached its quota of trails.
    #[error("User: {account} already has {limit} trails.")]
    #[aws(Exhausted, "MaximumNumberOfTrailsExceededException", refusal = 3)]
    TooManyTrails {
        /// The caller's account.
        account: String,
        /// Its limit.
        limit: usize,
    },
    /// A multi-Region trail must include the events of IAM and STS.
    #[error("Multi-Region trail must include global service events.")]
    #[aws(Invalid, "InvalidParameterCombinationException", refusal = 4)]
    NoGlobalEvents,
    /// The operator has not configured such a bucket.
    #[error("S3 bucket {bucket} does not exist!")]
    #[aws(NotFound, "S3BucketDoesNotExistException")]
    NoBucket {
        /// The name in the request.
        bucket: String,
    },
    /// The operator has limited the bucket to other accounts.
    #[error("Incorrect S3 bucket policy is detected for bucket: {bucket}")]
    #[aws(State, "InsufficientS3BucketPolicyException")]
    BucketOfOthers {
        /// The name in the request.
        bucket: String,
    },
    /// The request names no bucket.
    #[error("Bucket name is blank!")]
    #[aws(Invalid, "InvalidS3BucketNameException")]
    BlankBucket,
    /// The key prefix is too long, would lead out of the bucket, or is below the objects of another account.
    #[error("The specified S3 prefix is not valid.")]
    #[aws(Invalid, "InvalidS3PrefixException")]
    InvalidPrefix,
    /// There is no CloudWatch Logs.
    #[error("CloudWatch Logs delivery is not available in this Region.")]
    #[aws(State, "CloudWatchLogsDeliveryUnavailableException")]
    NoLogGroups,
    /// Notifications of a topic are not supported.
    #[error("SNS Topic does not exist or the topic policy is incorrect!")]
    #[aws(State, "InsufficientSnsTopicPolicyException")]
    NoTopic,
    /// There are no organizations.
    #[error("Your account is not a member of an organization.")]
    #[aws(State, "OrganizationsNotInUseException")]
    NoOrganization,
    /// A trail cannot have these event selectors.
    #[error("{0}")]
    #[aws(Invalid, "InvalidEventSelectorsException")]
    InvalidSelectors(&'static str),
    /// The ARN of a data resource does not fit its type.
    #[error("Value {0} for DataResources.Values is invalid.")]
    #[aws(Invalid, "InvalidEventSelectorsException")]
    InvalidDataResource(String),
    /// A member that this service does not have.
    #[error("{0} is not supported.")]
    #[aws(Unimplemented, "UnsupportedOperationException")]
    Unsupported(&'static str),
    /// The trail would have too many tags.
    #[error("The number of tags per trail has exceeded the permitted amount. Currently, the limit is 50.")]
    #[aws(Exhausted, "TagsLimitExceededException", refusal = 5)]
    TooManyTags,
    /// A tag breaks a rule.
    #[error("{0}")]
    #[aws(Invalid, "InvalidTagParameterException")]
    InvalidTag(String),
    /// A policy denies the call.
    #[error(transparent)]
    #[aws(transparent)]
    Denied(#[from] Denied),
    /// The disk or the keyring failed; the cause is for the operator.
    #[error("An internal error occurred.")]
    #[aws(Internal, "InternalFailure", crypto)]
    Internal {
        /// The cause, for operators.
        cause: String,
    },
    /// The cluster did not commit the command.
    #[error(transparent)]
    #[aws(transparent, limit = "MaximumNumberOfTrailsExceededException")]
    NotProposed(#[from] ProposeError),
}

impl CloudTrailError {
    /// A failure to read or write. Only the operator sees the cause.
    pub(crate) fn internal(cause: impl ToString) -> Self {
        Self::Internal { cause: cause.to_string() }
    }
}

impl From<TagRule> for CloudTrailError {
    fn from(broken: TagRule) -> Self {
        match broken {
            TagRule::TooMany => Self::TooManyTags,
            broken => Self::InvalidTag(broken.to_string()),
        }
    }
}
