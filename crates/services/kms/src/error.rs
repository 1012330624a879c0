//! The AWS errors of this service, each with its message, code and kind. Errors that apply can return also have a
//! stored number.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/CommonErrors.html> and the errors of each operation.

use access::{Denied, TagRule};
use audit_record::NotRecorded;
use crypto::CryptoError;
use operation::{Fault, ServiceError};
use state_machine::ProposeError;

/// Why a call of this service failed.
#[derive(Debug, Clone, PartialEq, thiserror::Error, ServiceError)]
pub enum KmsError {
    /// The string is neither a key id nor another name of a key.
    #[error("Invalid keyId '{text}'")]
    #[aws(NotFound, "NotFoundException")]
    InvalidKeyId {
        /// The string in the request.
        text: String,
    },
    /// The ARN is of another Region, or not of a key or an alias.
    #[error("Invalid arn {text}")]
    #[aws(NotFound, "NotFoundException")]
    InvalidArn {
        /// The Region, or the whole string.
        text: String,
    },
    /// The key does not exist.
    #[error("Key '{arn}' does not exist")]
    #[aws(NotFound, "NotFoundException", refusal = 3)]
    KeyNotFound {
        /// The key in the request.
        arn: String,
    },
    /// The alias does not exist.
    #[error("Alias {arn} is not found.")]
    #[aws(NotFound, "NotFoundException", refusal = 8)]
    AliasNotFound {
        /// The alias in the request.
        arn: String,
    },
    /// The operation accepts key ids and key ARNs only.
    #[error("Key Aliases are not supported for this operation.")]
    #[aws(Invalid, "InvalidArnException")]
    AliasNotSupported,
    /// The key is disabled.
    #[error("{arn} is disabled.")]
    #[aws(State, "DisabledException", refusal = 5)]
    KeyDisabled {
        /// The key.
        arn: String,
    },
    /// The key is pending deletion.
    #[error("{arn} is pending deletion.")]
    #[aws(State, "KMSInvalidStateException", refusal = 4)]
    KeyPendingDeletion {
        /// The key.
        arn: String,
    },
    /// The key has no material: it was not imported yet, has expired, or was deleted.
    #[error("{arn} is pending import.")]
    #[aws(State, "KMSInvalidStateException", refusal = 17)]
    KeyPendingImport {
        /// The key.
        arn: String,
    },
    /// The operation does not support keys of this origin.
    #[error("{arn} origin is {origin} which is not valid for this operation.")]
    #[aws(Invalid, "UnsupportedOperationException", refusal = 18)]
    InvalidOrigin {
        /// The key.
        arn: String,
        /// AWS's name of the origin.
        origin: String,
    },
    /// The import token is invalid, or belongs to another key.
    #[error(
        "The request was rejected because the provided import token is invalid or is associated with a different KMS key."
    )]
    #[aws(Invalid, "InvalidImportTokenException")]
    InvalidImportToken,
    /// The import token is older than a day.
    #[error(
        "The request was rejected because the specified import token is expired. Use GetParametersForImport to get a new \
         import token and public key, use the new public key to encrypt the key material, and then try the request again."
    )]
    #[aws(Invalid, "ExpiredImportTokenException", refusal = 22)]
    ExpiredImportToken,
    /// Imported material has the wrong length or format. Or it is known although new material is expected, or new
    /// although known material is expected.
    #[error(
        "The request was rejected because the key material in the request is, expired, invalid, or does not meet \
         expectations."
    )]
    #[aws(Invalid, "IncorrectKeyMaterialException", refusal = 23)]
    IncorrectMaterial,
    /// The imported material differs from the material that the key had before.
    #[error("Imported key material does not have the expected identifier ({expected}).")]
    #[aws(Invalid, "IncorrectKeyMaterialException", refusal = 24)]
    UnexpectedMaterial {
        /// The id of the expected material.
        expected: String,
    },
    /// Only one material at a time can be pending rotation.
    #[error(
        "New key material (id: {material}) cannot be imported into KMS key {arn}, because another key material (id: \
         {pending}) is pending rotation."
    )]
    #[aws(State, "KMSInvalidStateException", refusal = 25)]
    MaterialPendsRotation {
        /// The id of the material in the request.
        material: String,
        /// The key.
        arn: String,
        /// The id of the pending material.
        pending: String,
    },
    /// The key has no imported material to rotate to.
    #[error("No available key material pending rotation for the key: {arn}.")]
    #[aws(State, "KMSInvalidStateException", refusal = 26)]
    NoPendingMaterial {
        /// The key.
        arn: String,
    },
    /// The key has no such material.
    #[error("Key material {material} is not associated with the KMS key.")]
    #[aws(NotFound, "NotFoundException", refusal = 27)]
    MaterialNotFound {
        /// The id in the request.
        material: String,
    },
    /// The expiration date is in the past or too far ahead.
    #[error("The validTo date must be in the future, and at most 365 days from now.")]
    #[aws(Invalid, "ValidationException", refusal = 28)]
    InvalidValidTo,
    /// AWS does not support this wrapping for the key.
    #[error("Wrapping algorithm {algorithm} and wrapping key spec {spec} cannot be used to import a {key} key.")]
    #[aws(Invalid, "ValidationException")]
    UnsupportedWrapping {
        /// AWS's name.
        algorithm: &'static str,
        /// AWS's name.
        spec: &'static str,
        /// AWS's name of the key's spec.
        key: &'static str,
    },
    /// Only symmetric keys have several materials.
    #[error("ImportType, KeyMaterialId and KeyMaterialDescription are valid for symmetric encryption KMS keys only.")]
    #[aws(Invalid, "UnsupportedOperationException")]
    OfSymmetricKeysOnly,
    /// The key is not pending deletion.
    #[error("{arn} is not pending deletion.")]
    #[aws(State, "KMSInvalidStateException", refusal = 6)]
    KeyNotPendingDeletion {
        /// The key.
        arn: String,
    },
    /// The primary Region of the key is being changed.
    #[error("{arn} is updating.")]
    #[aws(State, "KMSInvalidStateException", refusal = 30)]
    KeyUpdating {
        /// The key.
        arn: String,
    },
    /// The key is a single-Region key or a replica.
    #[error("{arn} is not a multi-region primary key.")]
    #[aws(Invalid, "UnsupportedOperationException", refusal = 31)]
    NotPrimary {
        /// The key.
        arn: String,
    },
    /// UpdatePrimaryRegion names a replica. AWS spells this error differently from [`Self::NotPrimary`].
    #[error("{arn} is not a multi-Region primary key.")]
    #[aws(State, "KMSInvalidStateException")]
    ReplicaAsPrimary {
        /// The key.
        arn: String,
    },
    /// The key is already the primary key.
    #[error("{arn} is already the primary key.")]
    #[aws(Invalid, "UnsupportedOperationException", refusal = 32)]
    AlreadyPrimary {
        /// The key.
        arn: String,
    },
    /// The Region already has a replica of the key.
    #[error("You can create only one replica of each primary key in each AWS Region.")]
    #[aws(AlreadyExists, "AlreadyExistsException", refusal = 33)]
    ReplicaExists {
        /// The key of that Region.
        arn: String,
    },
    /// The partition has no such Region.
    #[error("The Region {region} does not exist in this partition.")]
    #[aws(Invalid, "ValidationException")]
    UnknownRegion {
        /// The Region in the request.
        region: String,
    },
    /// The cluster does not serve the Region.
    #[error("The Region {region} is not enabled.")]
    #[aws(Invalid, "UnsupportedOperationException")]
    RegionDisabled {
        /// The Region in the request.
        region: String,
    },
    /// The alias name is empty after its prefix.
    #[error("The request was rejected because the specified alias name is not valid.")]
    #[aws(Invalid, "InvalidAliasNameException")]
    InvalidAliasName,
    /// Alias names that start with `alias/aws/` are reserved for AWS.
    #[error("")]
    #[aws(Denied, "NotAuthorizedException")]
    AliasReserved,
    /// The target of an alias is an alias.
    #[error("Aliases must refer to keys. Not aliases")]
    #[aws(Invalid, "ValidationException")]
    AliasOfAlias,
    /// The account already has an alias of this name.
    #[error("An alias with the name {arn} already exists")]
    #[aws(AlreadyExists, "AlreadyExistsException", refusal = 7)]
    AliasExists {
        /// The alias.
        arn: String,
    },
    /// The key has reached its limit of on-demand rotations.
    #[error(
        "The on-demand rotations limit has been reached for the given keyId. No more on-demand rotations can be \
         performed for this key: {arn}"
    )]
    #[aws(Exhausted, "LimitExceededException", refusal = 12)]
    RotationLimitExceeded {
        /// The key.
        arn: String,
    },
    /// An automatic rotation is due soon.
    #[error(
        "The request was rejected because an automatic rotation of this key is currently in progress or scheduled to \
         begin within the next 20 minutes."
    )]
    #[aws(State, "ConflictException", refusal = 13)]
    RotationConflict,
    /// The data that the change was based on has changed since. Callers see this error only if it happens repeatedly.
    #[error("The system timed out while trying to fulfill the request. You can retry the request.")]
    #[aws(Unavailable, "DependencyTimeoutException", refusal = 10, starts_over)]
    Moved,
    /// Decryption failed: the ciphertext was altered or truncated, or the encryption context differs.
    #[error("")]
    #[aws(Invalid, "InvalidCiphertextException")]
    InvalidCiphertext,
    /// The signature does not match the key or the message.
    #[error("")]
    #[aws(Invalid, "KMSInvalidSignatureException")]
    InvalidSignature,
    /// The MAC does not match the key or the message.
    #[error("")]
    #[aws(Invalid, "KMSInvalidMacException")]
    InvalidMac,
    /// The ciphertext was encrypted under another key than the request names.
    #[error("The key ID in the request does not identify a CMK that can perform this operation.")]
    #[aws(Invalid, "IncorrectKeyException")]
    IncorrectKey,
    /// The key does not support the algorithm.
    #[error("Algorithm {algorithm} is incompatible with key spec {spec}.")]
    #[aws(Invalid, "InvalidKeyUsageException")]
    IncompatibleAlgorithm {
        /// AWS's name.
        algorithm: &'static str,
        /// AWS's name of the key spec.
        spec: &'static str,
    },
    /// Data keys are encrypted under symmetric keys only.
    #[error("You cannot generate a data key with an asymmetric CMK")]
    #[aws(Invalid, "InvalidKeyUsageException")]
    DataKeyOfKeyPair,
    /// The key has another usage.
    #[error("{arn} key usage is {usage} which is not valid for {operation}.")]
    #[aws(Invalid, "InvalidKeyUsageException")]
    IncompatibleUsage {
        /// The key.
        arn: String,
        /// AWS's name of its usage.
        usage: &'static str,
        /// Such as `GenerateMac`.
        operation: &'static str,
    },
    /// Keys of this spec have no public key.
    #[error("")]
    #[aws(Invalid, "UnsupportedOperationException")]
    NoPublicKey,
    /// The material of keys of this spec does not rotate.
    #[error("")]
    #[aws(Invalid, "UnsupportedOperationException")]
    NoRotation,
    /// An alias can only move to a key of the same type and usage.
    #[error(
        "The current and new KMS key must be the same type (both symmetric or both asymmetric or both HMAC), and they \
         must have the same key usage."
    )]
    #[aws(Invalid, "ValidationException", refusal = 14)]
    AliasOfOtherKind,
    /// AWS offers this; this cluster does not.
    #[error("{what} is not supported by this cluster.")]
    #[aws(Invalid, "UnsupportedOperationException")]
    Unsupported {
        /// The unsupported feature.
        what: &'static str,
    },
    /// AWS supports this key spec; this cluster does not.
    #[error("The KeySpec {spec} is not supported by this cluster.")]
    #[aws(Invalid, "UnsupportedOperationException")]
    UnsupportedSpec {
        /// AWS's name.
        spec: &'static str,
    },
    /// The request contradicts itself or a rule that the model does not state.
    #[error("{message}")]
    #[aws(Invalid, "ValidationException")]
    Validation {
        /// AWS's message.
        message: String,
    },
    /// The document is not a valid key policy.
    #[error("{reason}")]
    #[aws(Invalid, "MalformedPolicyDocumentException")]
    MalformedPolicy {
        /// AWS's message.
        reason: String,
    },
    /// Only RAM changes the policy of a share.
    #[error("The AWS_RAM policy can only be managed by the RAM service")]
    #[aws(Invalid, "ValidationException")]
    RamPolicy,
    /// The key has no policy of this name.
    #[error("No such policy exists")]
    #[aws(NotFound, "NotFoundException")]
    NoSuchPolicy,
    /// A grant names a user or role that does not exist.
    #[error("ARN does not refer to a valid principal: {arn}")]
    #[aws(Invalid, "InvalidArnException")]
    InvalidPrincipal {
        /// The ARN in the request.
        arn: String,
    },
    /// The key has no such grant.
    #[error("Grant ID {grant_id} not found")]
    #[aws(NotFound, "NotFoundException", refusal = 15)]
    GrantNotFound {
        /// The id in the request.
        grant_id: String,
    },
    /// The grant id is malformed.
    #[error("The request was rejected because the specified GrantId is not valid.")]
    #[aws(Invalid, "InvalidGrantIdException")]
    InvalidGrantId,
    /// The grant token was not issued by CreateGrant, or was altered.
    #[error("The request was rejected because the specified grant token is not valid.")]
    #[aws(Invalid, "InvalidGrantTokenException")]
    InvalidGrantToken,
    /// The tags are invalid.
    #[error("{reason}")]
    #[aws(Invalid, "TagException")]
    Tags {
        /// AWS's message.
        reason: &'static str,
    },
    /// The key would exceed its limit of tags.
    #[error("Too many tags")]
    #[aws(Invalid, "TagException", refusal = 11)]
    TooManyTags,
    /// The account exceeds its request rate for keys of this spec.
    #[error("{message}")]
    #[aws(Exhausted, "ThrottlingException")]
    RateExceeded {
        /// AWS's message.
        message: String,
    },
    /// The account has reached its quota of keys.
    #[error("The account has reached its quota of customer managed keys.")]
    #[aws(Exhausted, "LimitExceededException", refusal = 1)]
    KeyQuota,
    /// The key has reached its quota of aliases.
    #[error("The KMS key has reached its quota of aliases.")]
    #[aws(Exhausted, "LimitExceededException", refusal = 9)]
    AliasQuota,
    /// As [`KmsError::AliasQuota`], with AWS's numbers.
    #[error("Aliases per key quota for this account in this region is {limit}, current usage is {used}.")]
    #[aws(Exhausted, "LimitExceededException")]
    AliasesPerKey {
        /// The quota.
        limit: u64,
        /// The aliases of the key.
        used: u64,
    },
    /// The key has reached its quota of grants.
    #[error("The KMS key has reached its quota of grants.")]
    #[aws(Exhausted, "LimitExceededException", refusal = 16)]
    GrantQuota,
    /// The account has no such custom key store.
    #[error("The custom key store {store} does not exist.")]
    #[aws(NotFound, "CustomKeyStoreNotFoundException", refusal = 40)]
    KeyStoreNotFound {
        /// The id or the name in the request.
        store: String,
    },
    /// The operation is invalid in this connection state of the custom key store.
    #[error(
        "The connection state of the custom key store {store_id} is {state}, which is not valid for this operation."
    )]
    #[aws(State, "CustomKeyStoreInvalidStateException", refusal = 41)]
    KeyStoreInvalidState {
        /// Its id.
        store_id: String,
        /// AWS's name of the state.
        state: String,
    },
    /// Another custom key store of the account has this name.
    #[error("The account has a custom key store with this name already.")]
    #[aws(AlreadyExists, "CustomKeyStoreNameInUseException", refusal = 42)]
    KeyStoreNameInUse,
    /// A custom key store with keys cannot be deleted.
    #[error("The custom key store contains KMS keys.")]
    #[aws(State, "CustomKeyStoreHasCMKsException", refusal = 43)]
    KeyStoreHasKeys,
    /// The account has reached its quota of custom key stores.
    #[error("The account has reached its quota of custom key stores.")]
    #[aws(Exhausted, "LimitExceededException", refusal = 44)]
    KeyStoreQuota,
    /// Another key of the store uses the external key.
    #[error("Another KMS key of this custom key store uses the external key.")]
    #[aws(AlreadyExists, "XksKeyAlreadyInUseException", refusal = 45)]
    ExternalKeyInUse,
    /// Another custom key store uses the endpoint with the same path.
    #[error("Another external key store uses this endpoint and path.")]
    #[aws(AlreadyExists, "XksProxyUriInUseException", refusal = 46)]
    ProxyUriInUse,
    /// A private endpoint belongs to one custom key store.
    #[error("Another external key store uses this endpoint, and one of the two has a VPC endpoint service.")]
    #[aws(AlreadyExists, "XksProxyUriEndpointInUseException", refusal = 47)]
    ProxyEndpointInUse,
    /// A VPC endpoint service belongs to one custom key store.
    #[error("Another external key store uses this VPC endpoint service.")]
    #[aws(AlreadyExists, "XksProxyVpcEndpointServiceInUseException", refusal = 48)]
    VpcServiceInUse,
    /// A security module belongs to one custom key store.
    #[error("Another custom key store uses this cluster.")]
    #[aws(AlreadyExists, "CloudHsmClusterInUseException", refusal = 49)]
    ModuleInUse,
    /// The security module does not have the keys of the custom key store.
    #[error("The cluster does not have the keys of this custom key store.")]
    #[aws(Invalid, "CloudHsmClusterNotRelatedException")]
    ModuleNotRelated,
    /// The key is in a security module that is not connected.
    #[error("{arn} is unavailable.")]
    #[aws(State, "KMSInvalidStateException")]
    ModuleNotConnected {
        /// The key.
        arn: String,
    },
    /// The key is in an external key store that is not connected.
    #[error(
        "This KMS key is in a custom key store that is not connected to its external key store proxy. Connect the external key \
         store and try the request again."
    )]
    #[aws(State, "KMSInvalidStateException")]
    ProxyNotConnected,
    /// A custom key store rejected the request or failed.
    #[error("{}", .0.message)]
    #[aws(transparent)]
    KeyStore(Fault),
    /// The key policy is longer than AWS allows.
    #[error("The key policy is longer than 32768 bytes.")]
    #[aws(Exhausted, "LimitExceededException")]
    PolicyTooLong,
    /// The marker was not issued by this listing for this account.
    #[error(
        "The request was rejected because the marker that specifies where pagination should next begin is not valid."
    )]
    #[aws(Invalid, "InvalidMarkerException")]
    InvalidMarker,
    /// The request is valid and permitted, and has the DryRun option.
    #[error("The request would have succeeded, but the DryRun option is set.")]
    #[aws(State, "DryRunOperationException")]
    DryRun,
    /// A policy denies the call.
    #[error(transparent)]
    #[aws(transparent)]
    Denied(#[from] Denied),
    /// The condition of a conditional write does not hold, or cannot be checked.
    #[error(transparent)]
    #[aws(transparent)]
    Precondition(#[from] operation::PreconditionError),
    /// This node cannot unseal keys at the moment.
    #[error("The request was rejected because the specified KMS key was not available. You can retry the request.")]
    #[aws(Unavailable, "KeyUnavailableException")]
    KeyUnavailable,
    /// The generated id already belongs to another key.
    #[error("The request was rejected because an internal exception occurred. The request can be retried.")]
    #[aws(Internal, "KMSInternalException", refusal = 2)]
    KeyIdTaken,
    /// A bug in this program. Only the operator sees the cause.
    #[error("The request was rejected because an internal exception occurred. The request can be retried.")]
    #[aws(Internal, "KMSInternalException")]
    Internal {
        /// The cause, for operators.
        cause: String,
    },
    /// The cluster did not commit the command.
    #[error(transparent)]
    #[aws(transparent)]
    NotProposed(#[from] ProposeError),
}

impl From<TagRule> for KmsError {
    fn from(broken: TagRule) -> Self {
        match broken {
            TagRule::TooMany => Self::TooManyTags,
            TagRule::NoKey => Self::Tags { reason: "A tag needs a key" },
            TagRule::Reserved => Self::Tags { reason: "Tags beginning with aws: are reserved" },
            TagRule::Duplicate => Self::Tags { reason: "Duplicate tag keys" },
        }
    }
}

impl From<CryptoError> for KmsError {
    fn from(cause: CryptoError) -> Self {
        match cause {
            CryptoError::Locked | CryptoError::EpochMissing => Self::KeyUnavailable,
            CryptoError::InvalidCiphertext => Self::InvalidCiphertext,
            cause => Self::Internal { cause: cause.to_string() },
        }
    }
}

impl From<NotRecorded> for KmsError {
    fn from(cause: NotRecorded) -> Self {
        Self::Internal { cause: cause.to_string() }
    }
}
