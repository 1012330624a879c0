//! The AWS errors of this service, each with its message, code and kind. Errors that apply can return also have a
//! stored number.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/CommonErrors.html> and the errors of each operation.

use access::{Denied, TagRule};
use audit_record::NotRecorded;
use kms::KmsError;
use operation::{Fault, ServiceError};
use state_machine::{ProposeError, Unavailable};

/// Why a call of this service failed.
#[derive(Debug, Clone, PartialEq, thiserror::Error, ServiceError)]
pub(crate) enum SecretsError {
    /// The secret does not exist.
    #[error("Secrets Manager can't find the specified secret.")]
    #[aws(NotFound, "ResourceNotFoundException", refusal = 4, starts_over)]
    SecretNotFound,
    /// The secret has no version with this id or label.
    #[error("Secrets Manager can't find the specified secret value for {what}")]
    #[aws(NotFound, "ResourceNotFoundException", refusal = 10)]
    ValueNotFound {
        /// Such as `staging label: AWSCURRENT`.
        what: String,
    },
    /// The version was deleted to make room for newer ones.
    #[error("You can't perform this operation on secret version {version} because it was deleted.")]
    #[aws(State, "InvalidRequestException")]
    VersionDeleted {
        /// The version's id.
        version: String,
    },
    /// The version was destroyed. Its id cannot be used again.
    #[error("You can't perform this operation on secret version {version} because it was destroyed.")]
    #[aws(State, "InvalidRequestException", refusal = 23)]
    VersionDestroyed {
        /// The version's id.
        version: String,
    },
    /// The current version cannot be destroyed.
    #[error("You can't destroy the version with AWSCURRENT. Put a new value or rotate the secret first.")]
    #[aws(State, "InvalidRequestException", refusal = 24)]
    DestroysCurrent,
    /// The version of an unfinished rotation cannot be destroyed.
    #[error("You can't destroy the version of an unfinished rotation. Put a new value or cancel the rotation first.")]
    #[aws(State, "InvalidRequestException", refusal = 25)]
    DestroysPending,
    /// The primary secret has destroyed a version, but a replica is behind or has failed.
    #[error(
        "The version is destroyed in the primary secret, but these replicas may still return it: {replicas}. \
         DescribeSecret shows their status. Repair those that have failed, and destroy the version again."
    )]
    #[aws(State, "InvalidRequestException")]
    DestructionUnconfirmed {
        /// Their Regions or ARNs.
        replicas: String,
    },
    /// The requested version does not have the requested label.
    #[error("You provided a VersionStage that is not associated to the provided VersionId.")]
    #[aws(State, "InvalidRequestException")]
    StageOfOtherVersion,
    /// The secret has no rotation function, and the request names none.
    #[error("No Lambda rotation function ARN is associated with this secret.")]
    #[aws(State, "InvalidRequestException")]
    NoRotationFunction,
    /// The node's configuration does not contain the function.
    #[error(
        "Secrets Manager cannot invoke the specified Lambda function. The nodes' configuration names no function with this \
         ARN."
    )]
    #[aws(Denied, "AccessDeniedException")]
    FunctionNotInvocable,
    /// A version still has AWSPENDING from a rotation that did not finish.
    #[error("A previous rotation isn't complete. That rotation will be reattempted.")]
    #[aws(State, "InvalidRequestException", refusal = 15)]
    RotationUnderWay,
    /// The rotation in the request is not running.
    #[error("The rotation token is not valid.")]
    #[aws(Invalid, "InvalidParameterException", refusal = 16)]
    OtherRotation,
    /// The secret is scheduled for deletion.
    #[error("You can't perform this operation on the secret because it was marked for deletion.")]
    #[aws(State, "InvalidRequestException", refusal = 5)]
    MarkedForDeletion,
    /// Replicas can only be changed through their primary secret.
    #[error("Operation not permitted on a replica secret. Call must be made in primary secret's region.")]
    #[aws(Invalid, "InvalidParameterException", refusal = 17)]
    IsReplica,
    /// The values of a replica come from its primary secret in another account.
    #[error("Operation not permitted on a replica of another account's secret. Call StopReplicationToReplica first.")]
    #[aws(State, "InvalidRequestException", refusal = 20)]
    IsAccountReplica,
    /// A secret with a replica in another account cannot be deleted.
    #[error("You can't delete a secret that is associated with the replica {arn}.")]
    #[aws(State, "InvalidRequestException", refusal = 21)]
    HasAccountReplica {
        /// The replica.
        arn: String,
    },
    /// A secret can have one replica in another account.
    #[error("The secret already has the cross-account replica {arn}.")]
    #[aws(Exhausted, "LimitExceededException", refusal = 22)]
    AccountReplicaQuota {
        /// The replica.
        arn: String,
    },
    /// Only replicas can be promoted.
    #[error("The secret {arn} isn't a replica.")]
    #[aws(State, "InvalidRequestException", refusal = 18)]
    NotReplica {
        /// The secret.
        arn: String,
    },
    /// A primary secret with replicas cannot be deleted.
    #[error("You can't delete secret {arn} that still has replica regions [{regions}].")]
    #[aws(Invalid, "InvalidParameterException", refusal = 19)]
    HasReplicas {
        /// The secret.
        arn: String,
        /// Such as `eu-west-1, us-west-2`.
        regions: String,
    },
    /// Secrets of this Region cannot be replicated to the requested Region.
    #[error("Invalid replica region.")]
    #[aws(Invalid, "InvalidParameterException")]
    InvalidReplicaRegion,
    /// A secret with this name is scheduled for deletion.
    #[error("You can't create this secret because a secret with this name is already scheduled for deletion.")]
    #[aws(State, "InvalidRequestException", refusal = 2)]
    NameScheduledForDeletion,
    /// A secret with this name already exists.
    #[error("The operation failed because the secret {name} already exists.")]
    #[aws(AlreadyExists, "ResourceExistsException", refusal = 1)]
    AlreadyExists {
        /// The name.
        name: String,
    },
    /// The token belongs to a version with another value, or to any version if the operation needs a new one.
    #[error(
        "You can't use ClientRequestToken {token} because that value is already in use for a version of secret {arn}."
    )]
    #[aws(AlreadyExists, "ResourceExistsException", refusal = 6)]
    TokenInUse {
        /// The token.
        token: String,
        /// The secret.
        arn: String,
    },
    /// Another version has the label, and the request does not name that version.
    #[error(
        "The parameter RemoveFromVersionId can't be empty. Staging label {stage} is currently attached to version \
         {version}, so you must explicitly reference that version in RemoveFromVersionId."
    )]
    #[aws(Invalid, "InvalidParameterException", refusal = 11)]
    StageHeld {
        /// The label.
        stage: String,
        /// The version that has it.
        version: String,
    },
    /// The version does not have the label that the request removes.
    #[error("The staging label {stage} is not attached to version {version}.")]
    #[aws(Invalid, "InvalidParameterException", refusal = 12)]
    StageNotThere {
        /// The label.
        stage: String,
        /// The version.
        version: String,
    },
    /// Like `StageNotThere`, for a label that the request moves. Names the version that has it:
    /// <https://github.com/affinidi/affinidi-tdk-rs>
    #[error(
        "When you move staging label {stage}, if you specify RemoveFromVersionId, it must be set to the version that \
         currently has the staging label {version}."
    )]
    #[aws(Invalid, "InvalidParameterException")]
    StageElsewhere {
        /// The label.
        stage: String,
        /// The version that has it.
        version: String,
    },
    /// AWSCURRENT can be moved, but not removed.
    #[error(
        "You can only move staging label AWSCURRENT to a different secret version. It can\u{2019}t be completely removed."
    )]
    #[aws(Invalid, "InvalidParameterException", refusal = 13)]
    CurrentStays,
    /// The secret would exceed its limit of tags.
    #[error("A secret can have at most 50 tags.")]
    #[aws(Invalid, "InvalidParameterException", refusal = 14)]
    TooManyTags,
    /// The key of a tag is reserved for AWS: <https://github.com/cloud-custodian/cloud-custodian/issues/9093>
    #[error("You can't modify system tags. Tag key: '{key}'.")]
    #[aws(Invalid, "InvalidParameterException")]
    SystemTag {
        /// The key.
        key: String,
    },
    /// The account has reached its quota of secrets.
    #[error("You've reached the quota of secrets in this account.")]
    #[aws(Exhausted, "LimitExceededException", refusal = 3)]
    SecretQuota,
    /// The secret has reached its quota of staging labels.
    #[error("You've reached the quota of staging labels of this secret.")]
    #[aws(Exhausted, "LimitExceededException", refusal = 8)]
    StageQuota,
    /// The secret has reached its quota of versions, and none can be deleted.
    #[error("You've reached the quota of versions of this secret.")]
    #[aws(Exhausted, "LimitExceededException", refusal = 9)]
    VersionQuota,
    /// The name has invalid characters.
    #[error("Invalid name. Must be a valid name containing alphanumeric characters, or any of the following: -/_+=.@!")]
    #[aws(Invalid, "ValidationException")]
    InvalidName,
    /// The request contradicts itself or a rule that the model does not state.
    #[error("{0}")]
    #[aws(Invalid, "InvalidParameterException")]
    InvalidParameter(String),
    /// The document is not a valid resource policy.
    #[error("This resource policy contains {fault}.")]
    #[aws(Invalid, "MalformedPolicyDocumentException")]
    MalformedPolicy {
        /// Such as `a syntax error`.
        fault: &'static str,
    },
    /// The policy is public, but the request blocks public policies.
    #[error("You can not attach a resource policy that grants Public access to your secret.")]
    #[aws(Invalid, "PublicPolicyException")]
    PublicPolicy,
    /// The only policy of a secret is called `default`.
    #[error("Secrets Manager can't find the resource that you asked for.")]
    #[aws(NotFound, "ResourceNotFoundException")]
    PolicyNotFound,
    /// The caller could not revert the change.
    #[error("This resource policy will not allow you to manage this secret in the future.")]
    #[aws(Denied, "AccessDeniedException")]
    LockedOut,
    /// The secret's state does not allow the request.
    #[error("{0}")]
    #[aws(State, "InvalidRequestException")]
    InvalidRequest(String),
    /// Only the secret's own account can use its AWS managed key.
    #[error(
        "You can't access a secret from a different AWS account if you encrypt the secret with the default KMS service key."
    )]
    #[aws(State, "InvalidRequestException")]
    DefaultKeyAcrossAccounts,
    /// The token was not issued by this listing for this account.
    #[error("The NextToken value is invalid.")]
    #[aws(Invalid, "InvalidNextTokenException")]
    InvalidNextToken,
    /// The secret has changed since the request was evaluated. Callers see this error only if it happens repeatedly.
    #[error("The secret is being changed by other requests. Try again.")]
    #[aws(State, "InvalidRequestException", refusal = 7, starts_over)]
    Contended,
    /// A transaction cannot include another Region or account.
    #[error("A secret that has replicas or is one cannot be a part of an atomic write. Use a single call.")]
    #[aws(Unimplemented, "UnsupportedOperationException")]
    ReplicatedInTransaction,
    /// A policy denies the call.
    #[error(transparent)]
    #[aws(transparent)]
    Denied(#[from] Denied),
    /// The condition of a conditional write does not hold, or cannot be checked.
    #[error(transparent)]
    #[aws(transparent)]
    Precondition(#[from] operation::PreconditionError),
    /// The request names a key that does not exist.
    #[error("The operation failed because of an invalid KMS key: {cause}")]
    #[aws(Invalid, "InvalidParameterException")]
    InvalidKey {
        /// The error message of KMS.
        cause: String,
    },
    /// The key cannot be used to encrypt.
    #[error(
        "Secrets Manager can't encrypt the protected secret text using the provided KMS key. Check that the KMS key is \
         available, enabled, and not in an invalid state. {cause}"
    )]
    #[aws(State, "EncryptionFailure")]
    NotEncrypted {
        /// The error message of KMS.
        cause: String,
    },
    /// The key cannot be used to decrypt.
    ///
    /// AWS: <https://docs.aws.amazon.com/govcloud-us/latest/UserGuide/govcloud-account-root-user.html>
    #[error(
        "Secrets Manager can't decrypt the secret value: {cause} (Service: AWSKMS; Status Code: 400; Error Code: {code})"
    )]
    #[aws(State, "DecryptionFailure")]
    NotDecrypted {
        /// The error message of KMS.
        cause: String,
        /// The error code of KMS.
        code: &'static str,
        /// True if the custom key store of the key failed. A retry may succeed.
        store_failed: bool,
    },
    /// A bug in this program, or keys that this node cannot unseal at the moment. Only the operator sees the cause.
    #[error("An error occurred on the server side.")]
    #[aws(Internal, "InternalServiceError", crypto)]
    Internal {
        /// The cause, for operators.
        cause: String,
    },
    /// The cluster did not commit the command.
    #[error(transparent)]
    #[aws(transparent)]
    NotProposed(#[from] ProposeError),
}

impl SecretsError {
    /// An InvalidParameterException.
    pub(crate) fn invalid(message: impl Into<String>) -> Self {
        Self::InvalidParameter(message.into())
    }

    /// Translates an error of a KMS call that encrypts.
    pub(crate) fn of_encryption(error: KmsError) -> Self {
        match error {
            KmsError::InvalidKeyId { .. }
            | KmsError::InvalidArn { .. }
            | KmsError::KeyNotFound { .. }
            | KmsError::AliasNotFound { .. } => Self::InvalidKey { cause: error.to_string() },
            error => Self::of_kms(error, |fault| Self::NotEncrypted { cause: fault.message }),
        }
    }

    /// Translates an error of a KMS call that decrypts.
    pub(crate) fn of_decryption(error: KmsError) -> Self {
        let store_failed = matches!(error, KmsError::KeyStore(_));
        Self::of_kms(error, |fault| Self::NotDecrypted { cause: fault.message, code: fault.code, store_failed })
    }

    fn of_kms(error: KmsError, unusable: impl FnOnce(Fault) -> Self) -> Self {
        match error {
            KmsError::NotProposed(cause) => Self::NotProposed(cause),
            KmsError::Denied(denied) => Self::Denied(denied.reworded("Access to KMS is not allowed")),
            KmsError::KeyUnavailable => Unavailable::NotReady.into(),
            KmsError::Internal { .. } | KmsError::InvalidCiphertext => Self::Internal { cause: format!("{error:?}") },
            error => unusable(error.into()),
        }
    }
}

impl From<TagRule> for SecretsError {
    fn from(broken: TagRule) -> Self {
        match broken {
            TagRule::TooMany => Self::TooManyTags,
            broken => Self::invalid(broken.to_string()),
        }
    }
}

impl From<NotRecorded> for SecretsError {
    fn from(cause: NotRecorded) -> Self {
        Self::Internal { cause: cause.to_string() }
    }
}
