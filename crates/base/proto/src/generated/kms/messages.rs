//! AWS's model of the messages of kms.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::constraints::{ANY_BLOB, ANY_NUMBER, ANY_TEXT, Blob, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::kms::v1;
use crate::model::{Kind, Member, Message, Model};

static ACCOUNT_ID_TYPE: Text = Text::matching("[0-9]{12}", "[0-9]{12}").min(12).max(12);
static ALIAS_NAME_TYPE: Text = Text::matching("^[a-zA-Z0-9:/_-]+$", "^[a-zA-Z0-9:/_-]+$").min(1).max(256);
static ATTESTATION_DOCUMENT_TYPE: Blob = Blob::any().min(1).max(262144);
static BACKING_KEY_ID_TYPE: Text = Text::matching("^[a-f0-9]+$", "^[a-f0-9]+$").min(64).max(64);
static CIPHERTEXT_TYPE: Blob = Blob::any().min(1).max(6144);
static CLOUD_HSM_CLUSTER_ID_TYPE: Text =
    Text::matching("cluster-[2-7a-zA-Z]{11,16}", "cluster-[2-7a-zA-Z]{11,16}").min(19).max(24);
static CUSTOM_KEY_STORE_ID_TYPE: Text = Text::any().min(1).max(64);
static CUSTOM_KEY_STORE_NAME_TYPE: Text = Text::any().min(1).max(256);
static DESCRIPTION_TYPE: Text = Text::any().max(8192);
static GRANT_CONSTRAINT_SOURCE_ARN_TYPE: Text = Text::matching(
    "^arn:aws[a-z0-9-]*:[a-z0-9-]+:[a-z0-9-]*:[0-9]{12}:.+$",
    "^arn:aws[a-z0-9-]*:[a-z0-9-]+:[a-z0-9-]*:[0-9]{12}:.+$",
)
.min(20)
.max(512);
static GRANT_ID_TYPE: Text = Text::any().min(1).max(128);
static GRANT_NAME_TYPE: Text = Text::matching("^[a-zA-Z0-9:/_-]+$", "^[a-zA-Z0-9:/_-]+$").min(1).max(256);
static GRANT_TOKEN_TYPE: Text = Text::any().min(1).max(8192);
static KEY_ID_TYPE: Text = Text::any().min(1).max(2048);
static KEY_MATERIAL_DESCRIPTION_TYPE: Text =
    Text::matching("^[a-zA-Z0-9:/_\\s.-]+$", "^[a-zA-Z0-9:/_\\t\\n\\x0B\\x0C\\r .-]+$").max(256);
static KEY_STORE_PASSWORD_TYPE: Text = Text::any().min(7).max(32).sensitive();
static LIMIT_TYPE: Number = Number::any().min(1).max(1000);
static MARKER_TYPE: Text = Text::matching("[\\u0020-\\u00FF]*", "[\\x{0020}-\\x{00FF}]*").min(1).max(1024);
static NUMBER_OF_BYTES_TYPE: Number = Number::any().min(1).max(1024);
static PENDING_WINDOW_IN_DAYS_TYPE: Number = Number::any().min(1).max(365);
static PLAINTEXT_TYPE: Blob = Blob::any().min(1).max(4096).sensitive();
static POLICY_NAME_TYPE: Text = Text::matching("[\\w]+", "[0-9A-Za-z_]+").min(1).max(128);
static POLICY_TYPE: Text =
    Text::matching("[\\u0009\\u000A\\u000D\\u0020-\\u00FF]+", "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{00FF}]+")
        .min(1)
        .max(131072);
static PRINCIPAL_ID_TYPE: Text = Text::matching("^[\\w+=,.@:/-]+$", "^[0-9A-Za-z_+=,.@:/-]+$").min(1).max(256);
static PUBLIC_KEY_TYPE: Blob = Blob::any().min(1).max(8192);
static REGION_TYPE: Text = Text::matching("^([a-z]+-){2,3}\\d+$", "^([a-z]+-){2,3}[0-9]+$").min(1).max(32);
static ROTATION_PERIOD_IN_DAYS_TYPE: Number = Number::any().min(90).max(2560);
static SERVICE_PRINCIPAL_TYPE: Text = Text::matching(
    "^([A-Za-z0-9\\-]+)\\.([A-Za-z0-9\\-]+)(\\.[A-Za-z0-9\\-]+)+$",
    "^([A-Za-z0-9\\-]+)\\.([A-Za-z0-9\\-]+)(\\.[A-Za-z0-9\\-]+)+$",
)
.min(1)
.max(128);
static TAG_KEY_TYPE: Text = Text::any().min(1).max(128);
static TAG_VALUE_TYPE: Text = Text::any().max(256);
static TRUST_ANCHOR_CERTIFICATE_TYPE: Text = Text::any().min(1).max(5000);
static XKS_KEY_ID_TYPE: Text = Text::matching("^[a-zA-Z0-9-_.]+$", "^[a-zA-Z0-9-_.]+$").min(1).max(128);
static XKS_PROXY_AUTHENTICATION_ACCESS_KEY_ID_TYPE: Text =
    Text::matching("^[A-Z2-7]+$", "^[A-Z2-7]+$").min(20).max(30).sensitive();
static XKS_PROXY_AUTHENTICATION_RAW_SECRET_ACCESS_KEY_TYPE: Text =
    Text::matching("^[a-zA-Z0-9\\/+=]+$", "^[a-zA-Z0-9\\/+=]+$").min(43).max(64).sensitive();
static XKS_PROXY_URI_ENDPOINT_TYPE: Text = Text::matching(
    "^https://[a-zA-Z0-9.-]+$",
    "https://[a-zA-Z0-9.-]+|http://(localhost|127\\.0\\.0\\.1)(:[0-9]{1,5})?",
)
.min(10)
.max(128);
static XKS_PROXY_URI_PATH_TYPE: Text = Text::matching(
    "^(/[a-zA-Z0-9\\/_-]+/kms/xks/v\\d{1,2})$|^(/kms/xks/v\\d{1,2})$",
    "^(/[a-zA-Z0-9\\/_-]+/kms/xks/v[0-9]{1,2})$|^(/kms/xks/v[0-9]{1,2})$",
)
.min(10)
.max(128);
static XKS_PROXY_VPC_ENDPOINT_SERVICE_NAME_TYPE: Text = Text::matching(
    "^(com|eu)\\.amazonaws\\.vpce\\.([a-z]+-){2,3}\\d+\\.vpce-svc-[0-9a-z]+$",
    "^(com|eu)\\.amazonaws\\.vpce\\.([a-z]+-){2,3}[0-9]+\\.vpce-svc-[0-9a-z]+$",
)
.min(20)
.max(64);

static CANCEL_KEY_DELETION_REQUEST: Message =
    Message { members: &[Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required()] };
impl Model for v1::CancelKeyDeletionRequest {
    const MODEL: &'static Message = &CANCEL_KEY_DELETION_REQUEST;
}

static CANCEL_KEY_DELETION_RESPONSE: Message = Message { members: &[Member::one("KeyId", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::CancelKeyDeletionResponse {
    const MODEL: &'static Message = &CANCEL_KEY_DELETION_RESPONSE;
}

static CONNECT_CUSTOM_KEY_STORE_REQUEST: Message =
    Message { members: &[Member::one("CustomKeyStoreId", 1, Kind::Text(&CUSTOM_KEY_STORE_ID_TYPE)).required()] };
impl Model for v1::ConnectCustomKeyStoreRequest {
    const MODEL: &'static Message = &CONNECT_CUSTOM_KEY_STORE_REQUEST;
}

static CONNECT_CUSTOM_KEY_STORE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::ConnectCustomKeyStoreResponse {
    const MODEL: &'static Message = &CONNECT_CUSTOM_KEY_STORE_RESPONSE;
}

static CREATE_ALIAS_REQUEST: Message = Message {
    members: &[
        Member::one("AliasName", 1, Kind::Text(&ALIAS_NAME_TYPE)).required(),
        Member::one("TargetKeyId", 2, Kind::Text(&KEY_ID_TYPE)).required(),
    ],
};
impl Model for v1::CreateAliasRequest {
    const MODEL: &'static Message = &CREATE_ALIAS_REQUEST;
}

static CREATE_ALIAS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::CreateAliasResponse {
    const MODEL: &'static Message = &CREATE_ALIAS_RESPONSE;
}

static CREATE_CUSTOM_KEY_STORE_REQUEST: Message = Message {
    members: &[
        Member::one("CustomKeyStoreName", 1, Kind::Text(&CUSTOM_KEY_STORE_NAME_TYPE)).required(),
        Member::one("CloudHsmClusterId", 2, Kind::Text(&CLOUD_HSM_CLUSTER_ID_TYPE)),
        Member::one("TrustAnchorCertificate", 3, Kind::Text(&TRUST_ANCHOR_CERTIFICATE_TYPE)),
        Member::one("KeyStorePassword", 4, Kind::Text(&KEY_STORE_PASSWORD_TYPE)).hidden(),
        Member::one("CustomKeyStoreType", 5, Kind::Enumeration(v1::CustomKeyStoreType::NAMES)),
        Member::one("XksProxyUriEndpoint", 6, Kind::Text(&XKS_PROXY_URI_ENDPOINT_TYPE)),
        Member::one("XksProxyUriPath", 7, Kind::Text(&XKS_PROXY_URI_PATH_TYPE)),
        Member::one("XksProxyVpcEndpointServiceName", 8, Kind::Text(&XKS_PROXY_VPC_ENDPOINT_SERVICE_NAME_TYPE)),
        Member::one("XksProxyVpcEndpointServiceOwner", 9, Kind::Text(&ACCOUNT_ID_TYPE)),
        Member::one("XksProxyAuthenticationCredential", 10, Kind::Structure(&XKS_PROXY_AUTHENTICATION_CREDENTIAL_TYPE)),
        Member::one("XksProxyConnectivity", 11, Kind::Enumeration(v1::XksProxyConnectivityType::NAMES)),
    ],
};
impl Model for v1::CreateCustomKeyStoreRequest {
    const MODEL: &'static Message = &CREATE_CUSTOM_KEY_STORE_REQUEST;
}

static CREATE_CUSTOM_KEY_STORE_RESPONSE: Message =
    Message { members: &[Member::one("CustomKeyStoreId", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::CreateCustomKeyStoreResponse {
    const MODEL: &'static Message = &CREATE_CUSTOM_KEY_STORE_RESPONSE;
}

static CREATE_GRANT_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("GranteePrincipal", 2, Kind::Text(&PRINCIPAL_ID_TYPE)),
        Member::one("RetiringPrincipal", 3, Kind::Text(&PRINCIPAL_ID_TYPE)),
        Member::list("Operations", 4, Kind::Enumeration(v1::GrantOperation::NAMES), Length::any()).required(),
        Member::one("Constraints", 5, Kind::Structure(&GRANT_CONSTRAINTS)),
        Member::list("GrantTokens", 6, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("Name", 7, Kind::Text(&GRANT_NAME_TYPE)),
        Member::one("DryRun", 8, Kind::Truth),
        Member::one("GranteeServicePrincipal", 9, Kind::Text(&SERVICE_PRINCIPAL_TYPE)),
        Member::one("RetiringServicePrincipal", 10, Kind::Text(&SERVICE_PRINCIPAL_TYPE)),
    ],
};
impl Model for v1::CreateGrantRequest {
    const MODEL: &'static Message = &CREATE_GRANT_REQUEST;
}

static CREATE_GRANT_RESPONSE: Message = Message {
    members: &[
        Member::one("GrantToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("GrantId", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::CreateGrantResponse {
    const MODEL: &'static Message = &CREATE_GRANT_RESPONSE;
}

static CREATE_KEY_REQUEST: Message = Message {
    members: &[
        Member::one("Policy", 1, Kind::Text(&POLICY_TYPE)),
        Member::one("Description", 2, Kind::Text(&DESCRIPTION_TYPE)),
        Member::one("KeyUsage", 3, Kind::Enumeration(v1::KeyUsageType::NAMES)),
        Member::one("CustomerMasterKeySpec", 4, Kind::Enumeration(v1::CustomerMasterKeySpec::NAMES)),
        Member::one("KeySpec", 5, Kind::Enumeration(v1::KeySpec::NAMES)),
        Member::one("Origin", 6, Kind::Enumeration(v1::OriginType::NAMES)),
        Member::one("CustomKeyStoreId", 7, Kind::Text(&CUSTOM_KEY_STORE_ID_TYPE)),
        Member::one("BypassPolicyLockoutSafetyCheck", 8, Kind::Truth),
        Member::list("Tags", 9, Kind::Structure(&TAG), Length::any()),
        Member::one("MultiRegion", 10, Kind::Truth),
        Member::one("XksKeyId", 11, Kind::Text(&XKS_KEY_ID_TYPE)),
    ],
};
impl Model for v1::CreateKeyRequest {
    const MODEL: &'static Message = &CREATE_KEY_REQUEST;
}

static CREATE_KEY_RESPONSE: Message =
    Message { members: &[Member::one("KeyMetadata", 1, Kind::Structure(&KEY_METADATA))] };
impl Model for v1::CreateKeyResponse {
    const MODEL: &'static Message = &CREATE_KEY_RESPONSE;
}

static DECAPSULATE_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("SharedSecretCiphertextBlob", 2, Kind::Blob(&CIPHERTEXT_TYPE)).required().hidden(),
        Member::one("EncapsulationAlgorithm", 3, Kind::Enumeration(v1::EncapsulationAlgorithmSpec::NAMES)).required(),
        Member::list("GrantTokens", 4, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("DryRun", 5, Kind::Truth),
    ],
};
impl Model for v1::DecapsulateRequest {
    const MODEL: &'static Message = &DECAPSULATE_REQUEST;
}

static DECAPSULATE_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SharedSecret", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("EncapsulationAlgorithm", 3, Kind::Enumeration(v1::EncapsulationAlgorithmSpec::NAMES)),
    ],
};
impl Model for v1::DecapsulateResponse {
    const MODEL: &'static Message = &DECAPSULATE_RESPONSE;
}

static DECRYPT_REQUEST: Message = Message {
    members: &[
        Member::one("CiphertextBlob", 1, Kind::Blob(&CIPHERTEXT_TYPE)).hidden(),
        Member::map("EncryptionContext", 2, Kind::Text(&ANY_TEXT)),
        Member::list("GrantTokens", 3, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("KeyId", 4, Kind::Text(&KEY_ID_TYPE)),
        Member::one("EncryptionAlgorithm", 5, Kind::Enumeration(v1::EncryptionAlgorithmSpec::NAMES)),
        Member::one("Recipient", 6, Kind::Structure(&RECIPIENT_INFO)),
        Member::one("DryRun", 7, Kind::Truth),
        Member::list("DryRunModifiers", 8, Kind::Enumeration(v1::DryRunModifierType::NAMES), Length::any()),
    ],
};
impl Model for v1::DecryptRequest {
    const MODEL: &'static Message = &DECRYPT_REQUEST;
}

static DECRYPT_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Plaintext", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("EncryptionAlgorithm", 3, Kind::Enumeration(v1::EncryptionAlgorithmSpec::NAMES)),
        Member::one("CiphertextForRecipient", 4, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("KeyMaterialId", 5, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::DecryptResponse {
    const MODEL: &'static Message = &DECRYPT_RESPONSE;
}

static DELETE_ALIAS_REQUEST: Message =
    Message { members: &[Member::one("AliasName", 1, Kind::Text(&ALIAS_NAME_TYPE)).required()] };
impl Model for v1::DeleteAliasRequest {
    const MODEL: &'static Message = &DELETE_ALIAS_REQUEST;
}

static DELETE_ALIAS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteAliasResponse {
    const MODEL: &'static Message = &DELETE_ALIAS_RESPONSE;
}

static DELETE_CUSTOM_KEY_STORE_REQUEST: Message =
    Message { members: &[Member::one("CustomKeyStoreId", 1, Kind::Text(&CUSTOM_KEY_STORE_ID_TYPE)).required()] };
impl Model for v1::DeleteCustomKeyStoreRequest {
    const MODEL: &'static Message = &DELETE_CUSTOM_KEY_STORE_REQUEST;
}

static DELETE_CUSTOM_KEY_STORE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteCustomKeyStoreResponse {
    const MODEL: &'static Message = &DELETE_CUSTOM_KEY_STORE_RESPONSE;
}

static DELETE_IMPORTED_KEY_MATERIAL_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("KeyMaterialId", 2, Kind::Text(&BACKING_KEY_ID_TYPE)),
    ],
};
impl Model for v1::DeleteImportedKeyMaterialRequest {
    const MODEL: &'static Message = &DELETE_IMPORTED_KEY_MATERIAL_REQUEST;
}

static DELETE_IMPORTED_KEY_MATERIAL_RESPONSE: Message = Message {
    members: &[Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)), Member::one("KeyMaterialId", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::DeleteImportedKeyMaterialResponse {
    const MODEL: &'static Message = &DELETE_IMPORTED_KEY_MATERIAL_RESPONSE;
}

static DERIVE_SHARED_SECRET_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("KeyAgreementAlgorithm", 2, Kind::Enumeration(v1::KeyAgreementAlgorithmSpec::NAMES)).required(),
        Member::one("PublicKey", 3, Kind::Blob(&PUBLIC_KEY_TYPE)).required().hidden(),
        Member::list("GrantTokens", 4, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("DryRun", 5, Kind::Truth),
        Member::one("Recipient", 6, Kind::Structure(&RECIPIENT_INFO)),
    ],
};
impl Model for v1::DeriveSharedSecretRequest {
    const MODEL: &'static Message = &DERIVE_SHARED_SECRET_REQUEST;
}

static DERIVE_SHARED_SECRET_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SharedSecret", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("CiphertextForRecipient", 3, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("KeyAgreementAlgorithm", 4, Kind::Enumeration(v1::KeyAgreementAlgorithmSpec::NAMES)),
        Member::one("KeyOrigin", 5, Kind::Enumeration(v1::OriginType::NAMES)),
    ],
};
impl Model for v1::DeriveSharedSecretResponse {
    const MODEL: &'static Message = &DERIVE_SHARED_SECRET_RESPONSE;
}

static DESCRIBE_CUSTOM_KEY_STORES_REQUEST: Message = Message {
    members: &[
        Member::one("CustomKeyStoreId", 1, Kind::Text(&CUSTOM_KEY_STORE_ID_TYPE)),
        Member::one("CustomKeyStoreName", 2, Kind::Text(&CUSTOM_KEY_STORE_NAME_TYPE)),
        Member::one("Limit", 3, Kind::Integer(&LIMIT_TYPE)),
        Member::one("Marker", 4, Kind::Text(&MARKER_TYPE)).hidden(),
    ],
};
impl Model for v1::DescribeCustomKeyStoresRequest {
    const MODEL: &'static Message = &DESCRIBE_CUSTOM_KEY_STORES_REQUEST;
}

static DESCRIBE_CUSTOM_KEY_STORES_RESPONSE: Message = Message {
    members: &[
        Member::list("CustomKeyStores", 1, Kind::Structure(&CUSTOM_KEY_STORES_LIST_ENTRY), Length::any())
            .written_empty(),
        Member::one("NextMarker", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Truncated", 3, Kind::Truth),
    ],
};
impl Model for v1::DescribeCustomKeyStoresResponse {
    const MODEL: &'static Message = &DESCRIBE_CUSTOM_KEY_STORES_RESPONSE;
}

static DESCRIBE_KEY_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::list("GrantTokens", 2, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
    ],
};
impl Model for v1::DescribeKeyRequest {
    const MODEL: &'static Message = &DESCRIBE_KEY_REQUEST;
}

static DESCRIBE_KEY_RESPONSE: Message =
    Message { members: &[Member::one("KeyMetadata", 1, Kind::Structure(&KEY_METADATA))] };
impl Model for v1::DescribeKeyResponse {
    const MODEL: &'static Message = &DESCRIBE_KEY_RESPONSE;
}

static DISABLE_KEY_REQUEST: Message =
    Message { members: &[Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required()] };
impl Model for v1::DisableKeyRequest {
    const MODEL: &'static Message = &DISABLE_KEY_REQUEST;
}

static DISABLE_KEY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DisableKeyResponse {
    const MODEL: &'static Message = &DISABLE_KEY_RESPONSE;
}

static DISABLE_KEY_ROTATION_REQUEST: Message =
    Message { members: &[Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required()] };
impl Model for v1::DisableKeyRotationRequest {
    const MODEL: &'static Message = &DISABLE_KEY_ROTATION_REQUEST;
}

static DISABLE_KEY_ROTATION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DisableKeyRotationResponse {
    const MODEL: &'static Message = &DISABLE_KEY_ROTATION_RESPONSE;
}

static DISCONNECT_CUSTOM_KEY_STORE_REQUEST: Message =
    Message { members: &[Member::one("CustomKeyStoreId", 1, Kind::Text(&CUSTOM_KEY_STORE_ID_TYPE)).required()] };
impl Model for v1::DisconnectCustomKeyStoreRequest {
    const MODEL: &'static Message = &DISCONNECT_CUSTOM_KEY_STORE_REQUEST;
}

static DISCONNECT_CUSTOM_KEY_STORE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DisconnectCustomKeyStoreResponse {
    const MODEL: &'static Message = &DISCONNECT_CUSTOM_KEY_STORE_RESPONSE;
}

static ENABLE_KEY_REQUEST: Message =
    Message { members: &[Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required()] };
impl Model for v1::EnableKeyRequest {
    const MODEL: &'static Message = &ENABLE_KEY_REQUEST;
}

static ENABLE_KEY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::EnableKeyResponse {
    const MODEL: &'static Message = &ENABLE_KEY_RESPONSE;
}

static ENABLE_KEY_ROTATION_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("RotationPeriodInDays", 2, Kind::Integer(&ROTATION_PERIOD_IN_DAYS_TYPE)),
    ],
};
impl Model for v1::EnableKeyRotationRequest {
    const MODEL: &'static Message = &ENABLE_KEY_ROTATION_REQUEST;
}

static ENABLE_KEY_ROTATION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::EnableKeyRotationResponse {
    const MODEL: &'static Message = &ENABLE_KEY_ROTATION_RESPONSE;
}

static ENCAPSULATE_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("EncapsulationAlgorithm", 2, Kind::Enumeration(v1::EncapsulationAlgorithmSpec::NAMES)).required(),
        Member::list("GrantTokens", 3, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("DryRun", 4, Kind::Truth),
    ],
};
impl Model for v1::EncapsulateRequest {
    const MODEL: &'static Message = &ENCAPSULATE_REQUEST;
}

static ENCAPSULATE_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SharedSecret", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("SharedSecretCiphertextBlob", 3, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("EncapsulationAlgorithm", 4, Kind::Enumeration(v1::EncapsulationAlgorithmSpec::NAMES)),
    ],
};
impl Model for v1::EncapsulateResponse {
    const MODEL: &'static Message = &ENCAPSULATE_RESPONSE;
}

static ENCRYPT_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("Plaintext", 2, Kind::Blob(&PLAINTEXT_TYPE)).required().hidden(),
        Member::map("EncryptionContext", 3, Kind::Text(&ANY_TEXT)),
        Member::list("GrantTokens", 4, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("EncryptionAlgorithm", 5, Kind::Enumeration(v1::EncryptionAlgorithmSpec::NAMES)),
        Member::one("DryRun", 6, Kind::Truth),
    ],
};
impl Model for v1::EncryptRequest {
    const MODEL: &'static Message = &ENCRYPT_REQUEST;
}

static ENCRYPT_RESPONSE: Message = Message {
    members: &[
        Member::one("CiphertextBlob", 1, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("KeyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("EncryptionAlgorithm", 3, Kind::Enumeration(v1::EncryptionAlgorithmSpec::NAMES)),
    ],
};
impl Model for v1::EncryptResponse {
    const MODEL: &'static Message = &ENCRYPT_RESPONSE;
}

static GENERATE_DATA_KEY_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::map("EncryptionContext", 2, Kind::Text(&ANY_TEXT)),
        Member::one("NumberOfBytes", 3, Kind::Integer(&NUMBER_OF_BYTES_TYPE)),
        Member::one("KeySpec", 4, Kind::Enumeration(v1::DataKeySpec::NAMES)),
        Member::list("GrantTokens", 5, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("Recipient", 6, Kind::Structure(&RECIPIENT_INFO)),
        Member::one("DryRun", 7, Kind::Truth),
    ],
};
impl Model for v1::GenerateDataKeyRequest {
    const MODEL: &'static Message = &GENERATE_DATA_KEY_REQUEST;
}

static GENERATE_DATA_KEY_RESPONSE: Message = Message {
    members: &[
        Member::one("CiphertextBlob", 1, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("Plaintext", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("KeyId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("CiphertextForRecipient", 4, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("KeyMaterialId", 5, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GenerateDataKeyResponse {
    const MODEL: &'static Message = &GENERATE_DATA_KEY_RESPONSE;
}

static GENERATE_DATA_KEY_PAIR_REQUEST: Message = Message {
    members: &[
        Member::map("EncryptionContext", 1, Kind::Text(&ANY_TEXT)),
        Member::one("KeyId", 2, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("KeyPairSpec", 3, Kind::Enumeration(v1::DataKeyPairSpec::NAMES)).required(),
        Member::list("GrantTokens", 4, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("Recipient", 5, Kind::Structure(&RECIPIENT_INFO)),
        Member::one("DryRun", 6, Kind::Truth),
    ],
};
impl Model for v1::GenerateDataKeyPairRequest {
    const MODEL: &'static Message = &GENERATE_DATA_KEY_PAIR_REQUEST;
}

static GENERATE_DATA_KEY_PAIR_RESPONSE: Message = Message {
    members: &[
        Member::one("PrivateKeyCiphertextBlob", 1, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("PrivateKeyPlaintext", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("PublicKey", 3, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("KeyId", 4, Kind::Text(&ANY_TEXT)),
        Member::one("KeyPairSpec", 5, Kind::Enumeration(v1::DataKeyPairSpec::NAMES)),
        Member::one("CiphertextForRecipient", 6, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("KeyMaterialId", 7, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GenerateDataKeyPairResponse {
    const MODEL: &'static Message = &GENERATE_DATA_KEY_PAIR_RESPONSE;
}

static GENERATE_DATA_KEY_PAIR_WITHOUT_PLAINTEXT_REQUEST: Message = Message {
    members: &[
        Member::map("EncryptionContext", 1, Kind::Text(&ANY_TEXT)),
        Member::one("KeyId", 2, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("KeyPairSpec", 3, Kind::Enumeration(v1::DataKeyPairSpec::NAMES)).required(),
        Member::list("GrantTokens", 4, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("DryRun", 5, Kind::Truth),
    ],
};
impl Model for v1::GenerateDataKeyPairWithoutPlaintextRequest {
    const MODEL: &'static Message = &GENERATE_DATA_KEY_PAIR_WITHOUT_PLAINTEXT_REQUEST;
}

static GENERATE_DATA_KEY_PAIR_WITHOUT_PLAINTEXT_RESPONSE: Message = Message {
    members: &[
        Member::one("PrivateKeyCiphertextBlob", 1, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("PublicKey", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("KeyId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("KeyPairSpec", 4, Kind::Enumeration(v1::DataKeyPairSpec::NAMES)),
        Member::one("KeyMaterialId", 5, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GenerateDataKeyPairWithoutPlaintextResponse {
    const MODEL: &'static Message = &GENERATE_DATA_KEY_PAIR_WITHOUT_PLAINTEXT_RESPONSE;
}

static GENERATE_DATA_KEY_WITHOUT_PLAINTEXT_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::map("EncryptionContext", 2, Kind::Text(&ANY_TEXT)),
        Member::one("KeySpec", 3, Kind::Enumeration(v1::DataKeySpec::NAMES)),
        Member::one("NumberOfBytes", 4, Kind::Integer(&NUMBER_OF_BYTES_TYPE)),
        Member::list("GrantTokens", 5, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("DryRun", 6, Kind::Truth),
    ],
};
impl Model for v1::GenerateDataKeyWithoutPlaintextRequest {
    const MODEL: &'static Message = &GENERATE_DATA_KEY_WITHOUT_PLAINTEXT_REQUEST;
}

static GENERATE_DATA_KEY_WITHOUT_PLAINTEXT_RESPONSE: Message = Message {
    members: &[
        Member::one("CiphertextBlob", 1, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("KeyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("KeyMaterialId", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GenerateDataKeyWithoutPlaintextResponse {
    const MODEL: &'static Message = &GENERATE_DATA_KEY_WITHOUT_PLAINTEXT_RESPONSE;
}

static GENERATE_MAC_REQUEST: Message = Message {
    members: &[
        Member::one("Message", 1, Kind::Blob(&PLAINTEXT_TYPE)).required().hidden(),
        Member::one("KeyId", 2, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("MacAlgorithm", 3, Kind::Enumeration(v1::MacAlgorithmSpec::NAMES)).required(),
        Member::list("GrantTokens", 4, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("DryRun", 5, Kind::Truth),
    ],
};
impl Model for v1::GenerateMacRequest {
    const MODEL: &'static Message = &GENERATE_MAC_REQUEST;
}

static GENERATE_MAC_RESPONSE: Message = Message {
    members: &[
        Member::one("Mac", 1, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("MacAlgorithm", 2, Kind::Enumeration(v1::MacAlgorithmSpec::NAMES)),
        Member::one("KeyId", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GenerateMacResponse {
    const MODEL: &'static Message = &GENERATE_MAC_RESPONSE;
}

static GENERATE_RANDOM_REQUEST: Message = Message {
    members: &[
        Member::one("NumberOfBytes", 1, Kind::Integer(&NUMBER_OF_BYTES_TYPE)),
        Member::one("CustomKeyStoreId", 2, Kind::Text(&CUSTOM_KEY_STORE_ID_TYPE)),
        Member::one("Recipient", 3, Kind::Structure(&RECIPIENT_INFO)),
    ],
};
impl Model for v1::GenerateRandomRequest {
    const MODEL: &'static Message = &GENERATE_RANDOM_REQUEST;
}

static GENERATE_RANDOM_RESPONSE: Message = Message {
    members: &[
        Member::one("Plaintext", 1, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("CiphertextForRecipient", 2, Kind::Blob(&ANY_BLOB)).hidden(),
    ],
};
impl Model for v1::GenerateRandomResponse {
    const MODEL: &'static Message = &GENERATE_RANDOM_RESPONSE;
}

static GET_KEY_LAST_USAGE_REQUEST: Message =
    Message { members: &[Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required()] };
impl Model for v1::GetKeyLastUsageRequest {
    const MODEL: &'static Message = &GET_KEY_LAST_USAGE_REQUEST;
}

static GET_KEY_LAST_USAGE_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("KeyLastUsage", 2, Kind::Structure(&KEY_LAST_USAGE_DATA)),
        Member::one("TrackingStartDate", 3, Kind::Time),
        Member::one("KeyCreationDate", 4, Kind::Time),
    ],
};
impl Model for v1::GetKeyLastUsageResponse {
    const MODEL: &'static Message = &GET_KEY_LAST_USAGE_RESPONSE;
}

static GET_KEY_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)),
    ],
};
impl Model for v1::GetKeyPolicyRequest {
    const MODEL: &'static Message = &GET_KEY_POLICY_REQUEST;
}

static GET_KEY_POLICY_RESPONSE: Message = Message {
    members: &[Member::one("Policy", 1, Kind::Text(&ANY_TEXT)), Member::one("PolicyName", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::GetKeyPolicyResponse {
    const MODEL: &'static Message = &GET_KEY_POLICY_RESPONSE;
}

static GET_KEY_ROTATION_STATUS_REQUEST: Message =
    Message { members: &[Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required()] };
impl Model for v1::GetKeyRotationStatusRequest {
    const MODEL: &'static Message = &GET_KEY_ROTATION_STATUS_REQUEST;
}

static GET_KEY_ROTATION_STATUS_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyRotationEnabled", 1, Kind::Truth),
        Member::one("KeyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("RotationPeriodInDays", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("NextRotationDate", 4, Kind::Time),
        Member::one("OnDemandRotationStartDate", 5, Kind::Time),
    ],
};
impl Model for v1::GetKeyRotationStatusResponse {
    const MODEL: &'static Message = &GET_KEY_ROTATION_STATUS_RESPONSE;
}

static GET_PARAMETERS_FOR_IMPORT_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("WrappingAlgorithm", 2, Kind::Enumeration(v1::AlgorithmSpec::NAMES)).required(),
        Member::one("WrappingKeySpec", 3, Kind::Enumeration(v1::WrappingKeySpec::NAMES)).required(),
    ],
};
impl Model for v1::GetParametersForImportRequest {
    const MODEL: &'static Message = &GET_PARAMETERS_FOR_IMPORT_REQUEST;
}

static GET_PARAMETERS_FOR_IMPORT_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ImportToken", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("PublicKey", 3, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("ParametersValidTo", 4, Kind::Time),
    ],
};
impl Model for v1::GetParametersForImportResponse {
    const MODEL: &'static Message = &GET_PARAMETERS_FOR_IMPORT_RESPONSE;
}

static GET_PUBLIC_KEY_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::list("GrantTokens", 2, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
    ],
};
impl Model for v1::GetPublicKeyRequest {
    const MODEL: &'static Message = &GET_PUBLIC_KEY_REQUEST;
}

static GET_PUBLIC_KEY_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PublicKey", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("CustomerMasterKeySpec", 3, Kind::Enumeration(v1::CustomerMasterKeySpec::NAMES)),
        Member::one("KeySpec", 4, Kind::Enumeration(v1::KeySpec::NAMES)),
        Member::one("KeyUsage", 5, Kind::Enumeration(v1::KeyUsageType::NAMES)),
        Member::list("EncryptionAlgorithms", 6, Kind::Enumeration(v1::EncryptionAlgorithmSpec::NAMES), Length::any()),
        Member::list("SigningAlgorithms", 7, Kind::Enumeration(v1::SigningAlgorithmSpec::NAMES), Length::any()),
        Member::list(
            "KeyAgreementAlgorithms",
            8,
            Kind::Enumeration(v1::KeyAgreementAlgorithmSpec::NAMES),
            Length::any(),
        ),
        Member::list(
            "EncapsulationAlgorithms",
            9,
            Kind::Enumeration(v1::EncapsulationAlgorithmSpec::NAMES),
            Length::any(),
        ),
    ],
};
impl Model for v1::GetPublicKeyResponse {
    const MODEL: &'static Message = &GET_PUBLIC_KEY_RESPONSE;
}

static IMPORT_KEY_MATERIAL_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("ImportToken", 2, Kind::Blob(&CIPHERTEXT_TYPE)).required().hidden(),
        Member::one("EncryptedKeyMaterial", 3, Kind::Blob(&CIPHERTEXT_TYPE)).required().hidden(),
        Member::one("ValidTo", 4, Kind::Time),
        Member::one("ExpirationModel", 5, Kind::Enumeration(v1::ExpirationModelType::NAMES)),
        Member::one("ImportType", 6, Kind::Enumeration(v1::ImportType::NAMES)),
        Member::one("KeyMaterialDescription", 7, Kind::Text(&KEY_MATERIAL_DESCRIPTION_TYPE)),
        Member::one("KeyMaterialId", 8, Kind::Text(&BACKING_KEY_ID_TYPE)),
    ],
};
impl Model for v1::ImportKeyMaterialRequest {
    const MODEL: &'static Message = &IMPORT_KEY_MATERIAL_REQUEST;
}

static IMPORT_KEY_MATERIAL_RESPONSE: Message = Message {
    members: &[Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)), Member::one("KeyMaterialId", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::ImportKeyMaterialResponse {
    const MODEL: &'static Message = &IMPORT_KEY_MATERIAL_RESPONSE;
}

static LIST_ALIASES_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)),
        Member::one("Limit", 2, Kind::Integer(&LIMIT_TYPE)),
        Member::one("Marker", 3, Kind::Text(&MARKER_TYPE)).hidden(),
    ],
};
impl Model for v1::ListAliasesRequest {
    const MODEL: &'static Message = &LIST_ALIASES_REQUEST;
}

static LIST_ALIASES_RESPONSE: Message = Message {
    members: &[
        Member::list("Aliases", 1, Kind::Structure(&ALIAS_LIST_ENTRY), Length::any()).written_empty(),
        Member::one("NextMarker", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Truncated", 3, Kind::Truth),
    ],
};
impl Model for v1::ListAliasesResponse {
    const MODEL: &'static Message = &LIST_ALIASES_RESPONSE;
}

static LIST_GRANTS_REQUEST: Message = Message {
    members: &[
        Member::one("Limit", 1, Kind::Integer(&LIMIT_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("KeyId", 3, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("GrantId", 4, Kind::Text(&GRANT_ID_TYPE)),
        Member::one("GranteePrincipal", 5, Kind::Text(&PRINCIPAL_ID_TYPE)),
        Member::one("GranteeServicePrincipal", 6, Kind::Text(&SERVICE_PRINCIPAL_TYPE)),
    ],
};
impl Model for v1::ListGrantsRequest {
    const MODEL: &'static Message = &LIST_GRANTS_REQUEST;
}

static LIST_GRANTS_RESPONSE: Message = Message {
    members: &[
        Member::list("Grants", 1, Kind::Structure(&GRANT_LIST_ENTRY), Length::any()).written_empty(),
        Member::one("NextMarker", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Truncated", 3, Kind::Truth),
    ],
};
impl Model for v1::ListGrantsResponse {
    const MODEL: &'static Message = &LIST_GRANTS_RESPONSE;
}

static LIST_KEY_POLICIES_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("Limit", 2, Kind::Integer(&LIMIT_TYPE)),
        Member::one("Marker", 3, Kind::Text(&MARKER_TYPE)).hidden(),
    ],
};
impl Model for v1::ListKeyPoliciesRequest {
    const MODEL: &'static Message = &LIST_KEY_POLICIES_REQUEST;
}

static LIST_KEY_POLICIES_RESPONSE: Message = Message {
    members: &[
        Member::list("PolicyNames", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("NextMarker", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Truncated", 3, Kind::Truth),
    ],
};
impl Model for v1::ListKeyPoliciesResponse {
    const MODEL: &'static Message = &LIST_KEY_POLICIES_RESPONSE;
}

static LIST_KEY_ROTATIONS_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("IncludeKeyMaterial", 2, Kind::Enumeration(v1::IncludeKeyMaterial::NAMES)),
        Member::one("Limit", 3, Kind::Integer(&LIMIT_TYPE)),
        Member::one("Marker", 4, Kind::Text(&MARKER_TYPE)).hidden(),
    ],
};
impl Model for v1::ListKeyRotationsRequest {
    const MODEL: &'static Message = &LIST_KEY_ROTATIONS_REQUEST;
}

static LIST_KEY_ROTATIONS_RESPONSE: Message = Message {
    members: &[
        Member::list("Rotations", 1, Kind::Structure(&ROTATIONS_LIST_ENTRY), Length::any()).written_empty(),
        Member::one("NextMarker", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Truncated", 3, Kind::Truth),
    ],
};
impl Model for v1::ListKeyRotationsResponse {
    const MODEL: &'static Message = &LIST_KEY_ROTATIONS_RESPONSE;
}

static LIST_KEYS_REQUEST: Message = Message {
    members: &[
        Member::one("Limit", 1, Kind::Integer(&LIMIT_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::list("ResourceOwners", 3, Kind::Enumeration(v1::ResourceOwnerType::NAMES), Length::any().min(1).max(2)),
    ],
};
impl Model for v1::ListKeysRequest {
    const MODEL: &'static Message = &LIST_KEYS_REQUEST;
}

static LIST_KEYS_RESPONSE: Message = Message {
    members: &[
        Member::list("Keys", 1, Kind::Structure(&KEY_LIST_ENTRY), Length::any()).written_empty(),
        Member::one("NextMarker", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Truncated", 3, Kind::Truth),
    ],
};
impl Model for v1::ListKeysResponse {
    const MODEL: &'static Message = &LIST_KEYS_RESPONSE;
}

static LIST_RESOURCE_TAGS_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("Limit", 2, Kind::Integer(&LIMIT_TYPE)),
        Member::one("Marker", 3, Kind::Text(&MARKER_TYPE)).hidden(),
    ],
};
impl Model for v1::ListResourceTagsRequest {
    const MODEL: &'static Message = &LIST_RESOURCE_TAGS_REQUEST;
}

static LIST_RESOURCE_TAGS_RESPONSE: Message = Message {
    members: &[
        Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("NextMarker", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Truncated", 3, Kind::Truth),
    ],
};
impl Model for v1::ListResourceTagsResponse {
    const MODEL: &'static Message = &LIST_RESOURCE_TAGS_RESPONSE;
}

static LIST_RETIRABLE_GRANTS_REQUEST: Message = Message {
    members: &[
        Member::one("Limit", 1, Kind::Integer(&LIMIT_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("RetiringPrincipal", 3, Kind::Text(&PRINCIPAL_ID_TYPE)),
        Member::one("RetiringServicePrincipal", 4, Kind::Text(&SERVICE_PRINCIPAL_TYPE)),
    ],
};
impl Model for v1::ListRetirableGrantsRequest {
    const MODEL: &'static Message = &LIST_RETIRABLE_GRANTS_REQUEST;
}

static LIST_RETIRABLE_GRANTS_RESPONSE: Message = Message {
    members: &[
        Member::list("Grants", 1, Kind::Structure(&GRANT_LIST_ENTRY), Length::any()).written_empty(),
        Member::one("NextMarker", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Truncated", 3, Kind::Truth),
    ],
};
impl Model for v1::ListRetirableGrantsResponse {
    const MODEL: &'static Message = &LIST_RETIRABLE_GRANTS_RESPONSE;
}

static PUT_KEY_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)),
        Member::one("Policy", 3, Kind::Text(&POLICY_TYPE)).required(),
        Member::one("BypassPolicyLockoutSafetyCheck", 4, Kind::Truth),
    ],
};
impl Model for v1::PutKeyPolicyRequest {
    const MODEL: &'static Message = &PUT_KEY_POLICY_REQUEST;
}

static PUT_KEY_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutKeyPolicyResponse {
    const MODEL: &'static Message = &PUT_KEY_POLICY_RESPONSE;
}

static RE_ENCRYPT_REQUEST: Message = Message {
    members: &[
        Member::one("CiphertextBlob", 1, Kind::Blob(&CIPHERTEXT_TYPE)).hidden(),
        Member::map("SourceEncryptionContext", 2, Kind::Text(&ANY_TEXT)),
        Member::one("SourceKeyId", 3, Kind::Text(&KEY_ID_TYPE)),
        Member::one("DestinationKeyId", 4, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::map("DestinationEncryptionContext", 5, Kind::Text(&ANY_TEXT)),
        Member::one("SourceEncryptionAlgorithm", 6, Kind::Enumeration(v1::EncryptionAlgorithmSpec::NAMES)),
        Member::one("DestinationEncryptionAlgorithm", 7, Kind::Enumeration(v1::EncryptionAlgorithmSpec::NAMES)),
        Member::list("GrantTokens", 8, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("DryRun", 9, Kind::Truth),
        Member::list("DryRunModifiers", 10, Kind::Enumeration(v1::DryRunModifierType::NAMES), Length::any()),
    ],
};
impl Model for v1::ReEncryptRequest {
    const MODEL: &'static Message = &RE_ENCRYPT_REQUEST;
}

static RE_ENCRYPT_RESPONSE: Message = Message {
    members: &[
        Member::one("CiphertextBlob", 1, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("SourceKeyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("KeyId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("SourceEncryptionAlgorithm", 4, Kind::Enumeration(v1::EncryptionAlgorithmSpec::NAMES)),
        Member::one("DestinationEncryptionAlgorithm", 5, Kind::Enumeration(v1::EncryptionAlgorithmSpec::NAMES)),
        Member::one("SourceKeyMaterialId", 6, Kind::Text(&ANY_TEXT)),
        Member::one("DestinationKeyMaterialId", 7, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ReEncryptResponse {
    const MODEL: &'static Message = &RE_ENCRYPT_RESPONSE;
}

static REPLICATE_KEY_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("ReplicaRegion", 2, Kind::Text(&REGION_TYPE)).required(),
        Member::one("Policy", 3, Kind::Text(&POLICY_TYPE)),
        Member::one("BypassPolicyLockoutSafetyCheck", 4, Kind::Truth),
        Member::one("Description", 5, Kind::Text(&DESCRIPTION_TYPE)),
        Member::list("Tags", 6, Kind::Structure(&TAG), Length::any()),
    ],
};
impl Model for v1::ReplicateKeyRequest {
    const MODEL: &'static Message = &REPLICATE_KEY_REQUEST;
}

static REPLICATE_KEY_RESPONSE: Message = Message {
    members: &[
        Member::one("ReplicaKeyMetadata", 1, Kind::Structure(&KEY_METADATA)),
        Member::one("ReplicaPolicy", 2, Kind::Text(&ANY_TEXT)),
        Member::list("ReplicaTags", 3, Kind::Structure(&TAG), Length::any()).written_empty(),
    ],
};
impl Model for v1::ReplicateKeyResponse {
    const MODEL: &'static Message = &REPLICATE_KEY_RESPONSE;
}

static RETIRE_GRANT_REQUEST: Message = Message {
    members: &[
        Member::one("GrantToken", 1, Kind::Text(&GRANT_TOKEN_TYPE)).hidden(),
        Member::one("KeyId", 2, Kind::Text(&KEY_ID_TYPE)),
        Member::one("GrantId", 3, Kind::Text(&GRANT_ID_TYPE)),
        Member::one("DryRun", 4, Kind::Truth),
    ],
};
impl Model for v1::RetireGrantRequest {
    const MODEL: &'static Message = &RETIRE_GRANT_REQUEST;
}

static RETIRE_GRANT_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RetireGrantResponse {
    const MODEL: &'static Message = &RETIRE_GRANT_RESPONSE;
}

static REVOKE_GRANT_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("GrantId", 2, Kind::Text(&GRANT_ID_TYPE)).required(),
        Member::one("DryRun", 3, Kind::Truth),
    ],
};
impl Model for v1::RevokeGrantRequest {
    const MODEL: &'static Message = &REVOKE_GRANT_REQUEST;
}

static REVOKE_GRANT_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RevokeGrantResponse {
    const MODEL: &'static Message = &REVOKE_GRANT_RESPONSE;
}

static ROTATE_KEY_ON_DEMAND_REQUEST: Message =
    Message { members: &[Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required()] };
impl Model for v1::RotateKeyOnDemandRequest {
    const MODEL: &'static Message = &ROTATE_KEY_ON_DEMAND_REQUEST;
}

static ROTATE_KEY_ON_DEMAND_RESPONSE: Message = Message { members: &[Member::one("KeyId", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::RotateKeyOnDemandResponse {
    const MODEL: &'static Message = &ROTATE_KEY_ON_DEMAND_RESPONSE;
}

static SCHEDULE_KEY_DELETION_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("PendingWindowInDays", 2, Kind::Integer(&PENDING_WINDOW_IN_DAYS_TYPE)),
    ],
};
impl Model for v1::ScheduleKeyDeletionRequest {
    const MODEL: &'static Message = &SCHEDULE_KEY_DELETION_REQUEST;
}

static SCHEDULE_KEY_DELETION_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("DeletionDate", 2, Kind::Time),
        Member::one("KeyState", 3, Kind::Enumeration(v1::KeyState::NAMES)),
        Member::one("PendingWindowInDays", 4, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::ScheduleKeyDeletionResponse {
    const MODEL: &'static Message = &SCHEDULE_KEY_DELETION_RESPONSE;
}

static SIGN_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("Message", 2, Kind::Blob(&PLAINTEXT_TYPE)).required().hidden(),
        Member::one("MessageType", 3, Kind::Enumeration(v1::MessageType::NAMES)),
        Member::list("GrantTokens", 4, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("SigningAlgorithm", 5, Kind::Enumeration(v1::SigningAlgorithmSpec::NAMES)).required(),
        Member::one("DryRun", 6, Kind::Truth),
    ],
};
impl Model for v1::SignRequest {
    const MODEL: &'static Message = &SIGN_REQUEST;
}

static SIGN_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Signature", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("SigningAlgorithm", 3, Kind::Enumeration(v1::SigningAlgorithmSpec::NAMES)),
    ],
};
impl Model for v1::SignResponse {
    const MODEL: &'static Message = &SIGN_RESPONSE;
}

static TAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any()).required(),
    ],
};
impl Model for v1::TagResourceRequest {
    const MODEL: &'static Message = &TAG_RESOURCE_REQUEST;
}

static TAG_RESOURCE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::TagResourceResponse {
    const MODEL: &'static Message = &TAG_RESOURCE_RESPONSE;
}

static UNTAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::list("TagKeys", 2, Kind::Text(&TAG_KEY_TYPE), Length::any()).required(),
    ],
};
impl Model for v1::UntagResourceRequest {
    const MODEL: &'static Message = &UNTAG_RESOURCE_REQUEST;
}

static UNTAG_RESOURCE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagResourceResponse {
    const MODEL: &'static Message = &UNTAG_RESOURCE_RESPONSE;
}

static UPDATE_ALIAS_REQUEST: Message = Message {
    members: &[
        Member::one("AliasName", 1, Kind::Text(&ALIAS_NAME_TYPE)).required(),
        Member::one("TargetKeyId", 2, Kind::Text(&KEY_ID_TYPE)).required(),
    ],
};
impl Model for v1::UpdateAliasRequest {
    const MODEL: &'static Message = &UPDATE_ALIAS_REQUEST;
}

static UPDATE_ALIAS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateAliasResponse {
    const MODEL: &'static Message = &UPDATE_ALIAS_RESPONSE;
}

static UPDATE_CUSTOM_KEY_STORE_REQUEST: Message = Message {
    members: &[
        Member::one("CustomKeyStoreId", 1, Kind::Text(&CUSTOM_KEY_STORE_ID_TYPE)).required(),
        Member::one("NewCustomKeyStoreName", 2, Kind::Text(&CUSTOM_KEY_STORE_NAME_TYPE)),
        Member::one("KeyStorePassword", 3, Kind::Text(&KEY_STORE_PASSWORD_TYPE)).hidden(),
        Member::one("CloudHsmClusterId", 4, Kind::Text(&CLOUD_HSM_CLUSTER_ID_TYPE)),
        Member::one("XksProxyUriEndpoint", 5, Kind::Text(&XKS_PROXY_URI_ENDPOINT_TYPE)),
        Member::one("XksProxyUriPath", 6, Kind::Text(&XKS_PROXY_URI_PATH_TYPE)),
        Member::one("XksProxyVpcEndpointServiceName", 7, Kind::Text(&XKS_PROXY_VPC_ENDPOINT_SERVICE_NAME_TYPE)),
        Member::one("XksProxyVpcEndpointServiceOwner", 8, Kind::Text(&ACCOUNT_ID_TYPE)),
        Member::one("XksProxyAuthenticationCredential", 9, Kind::Structure(&XKS_PROXY_AUTHENTICATION_CREDENTIAL_TYPE)),
        Member::one("XksProxyConnectivity", 10, Kind::Enumeration(v1::XksProxyConnectivityType::NAMES)),
    ],
};
impl Model for v1::UpdateCustomKeyStoreRequest {
    const MODEL: &'static Message = &UPDATE_CUSTOM_KEY_STORE_REQUEST;
}

static UPDATE_CUSTOM_KEY_STORE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateCustomKeyStoreResponse {
    const MODEL: &'static Message = &UPDATE_CUSTOM_KEY_STORE_RESPONSE;
}

static UPDATE_KEY_DESCRIPTION_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("Description", 2, Kind::Text(&DESCRIPTION_TYPE)).required(),
    ],
};
impl Model for v1::UpdateKeyDescriptionRequest {
    const MODEL: &'static Message = &UPDATE_KEY_DESCRIPTION_REQUEST;
}

static UPDATE_KEY_DESCRIPTION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateKeyDescriptionResponse {
    const MODEL: &'static Message = &UPDATE_KEY_DESCRIPTION_RESPONSE;
}

static UPDATE_PRIMARY_REGION_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("PrimaryRegion", 2, Kind::Text(&REGION_TYPE)).required(),
    ],
};
impl Model for v1::UpdatePrimaryRegionRequest {
    const MODEL: &'static Message = &UPDATE_PRIMARY_REGION_REQUEST;
}

static UPDATE_PRIMARY_REGION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdatePrimaryRegionResponse {
    const MODEL: &'static Message = &UPDATE_PRIMARY_REGION_RESPONSE;
}

static VERIFY_REQUEST: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("Message", 2, Kind::Blob(&PLAINTEXT_TYPE)).required().hidden(),
        Member::one("MessageType", 3, Kind::Enumeration(v1::MessageType::NAMES)),
        Member::one("Signature", 4, Kind::Blob(&CIPHERTEXT_TYPE)).required().hidden(),
        Member::one("SigningAlgorithm", 5, Kind::Enumeration(v1::SigningAlgorithmSpec::NAMES)).required(),
        Member::list("GrantTokens", 6, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("DryRun", 7, Kind::Truth),
    ],
};
impl Model for v1::VerifyRequest {
    const MODEL: &'static Message = &VERIFY_REQUEST;
}

static VERIFY_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SignatureValid", 2, Kind::Truth),
        Member::one("SigningAlgorithm", 3, Kind::Enumeration(v1::SigningAlgorithmSpec::NAMES)),
    ],
};
impl Model for v1::VerifyResponse {
    const MODEL: &'static Message = &VERIFY_RESPONSE;
}

static VERIFY_MAC_REQUEST: Message = Message {
    members: &[
        Member::one("Message", 1, Kind::Blob(&PLAINTEXT_TYPE)).required().hidden(),
        Member::one("KeyId", 2, Kind::Text(&KEY_ID_TYPE)).required(),
        Member::one("MacAlgorithm", 3, Kind::Enumeration(v1::MacAlgorithmSpec::NAMES)).required(),
        Member::one("Mac", 4, Kind::Blob(&CIPHERTEXT_TYPE)).required().hidden(),
        Member::list("GrantTokens", 5, Kind::Text(&GRANT_TOKEN_TYPE), Length::any().max(10)).hidden(),
        Member::one("DryRun", 6, Kind::Truth),
    ],
};
impl Model for v1::VerifyMacRequest {
    const MODEL: &'static Message = &VERIFY_MAC_REQUEST;
}

static VERIFY_MAC_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("MacValid", 2, Kind::Truth),
        Member::one("MacAlgorithm", 3, Kind::Enumeration(v1::MacAlgorithmSpec::NAMES)),
    ],
};
impl Model for v1::VerifyMacResponse {
    const MODEL: &'static Message = &VERIFY_MAC_RESPONSE;
}

static XKS_PROXY_AUTHENTICATION_CREDENTIAL_TYPE: Message = Message {
    members: &[
        Member::one("AccessKeyId", 1, Kind::Text(&XKS_PROXY_AUTHENTICATION_ACCESS_KEY_ID_TYPE)).required().hidden(),
        Member::one("RawSecretAccessKey", 2, Kind::Text(&XKS_PROXY_AUTHENTICATION_RAW_SECRET_ACCESS_KEY_TYPE))
            .required()
            .hidden(),
    ],
};
impl Model for v1::XksProxyAuthenticationCredentialType {
    const MODEL: &'static Message = &XKS_PROXY_AUTHENTICATION_CREDENTIAL_TYPE;
}

static GRANT_CONSTRAINTS: Message = Message {
    members: &[
        Member::map("EncryptionContextSubset", 1, Kind::Text(&ANY_TEXT)),
        Member::map("EncryptionContextEquals", 2, Kind::Text(&ANY_TEXT)),
        Member::one("SourceArn", 3, Kind::Text(&GRANT_CONSTRAINT_SOURCE_ARN_TYPE)),
    ],
};
impl Model for v1::GrantConstraints {
    const MODEL: &'static Message = &GRANT_CONSTRAINTS;
}

static TAG: Message = Message {
    members: &[
        Member::one("TagKey", 1, Kind::Text(&TAG_KEY_TYPE)).required(),
        Member::one("TagValue", 2, Kind::Text(&TAG_VALUE_TYPE)).required(),
    ],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static RECIPIENT_INFO: Message = Message {
    members: &[
        Member::one("KeyEncryptionAlgorithm", 1, Kind::Enumeration(v1::KeyEncryptionMechanism::NAMES)),
        Member::one("AttestationDocument", 2, Kind::Blob(&ATTESTATION_DOCUMENT_TYPE)).hidden(),
    ],
};
impl Model for v1::RecipientInfo {
    const MODEL: &'static Message = &RECIPIENT_INFO;
}

static MULTI_REGION_KEY: Message = Message {
    members: &[Member::one("Arn", 1, Kind::Text(&ANY_TEXT)), Member::one("Region", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::MultiRegionKey {
    const MODEL: &'static Message = &MULTI_REGION_KEY;
}

static MULTI_REGION_CONFIGURATION: Message = Message {
    members: &[
        Member::one("MultiRegionKeyType", 1, Kind::Enumeration(v1::MultiRegionKeyType::NAMES)),
        Member::one("PrimaryKey", 2, Kind::Structure(&MULTI_REGION_KEY)),
        Member::list("ReplicaKeys", 3, Kind::Structure(&MULTI_REGION_KEY), Length::any()).written_empty(),
    ],
};
impl Model for v1::MultiRegionConfiguration {
    const MODEL: &'static Message = &MULTI_REGION_CONFIGURATION;
}

static XKS_KEY_CONFIGURATION_TYPE: Message = Message { members: &[Member::one("Id", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::XksKeyConfigurationType {
    const MODEL: &'static Message = &XKS_KEY_CONFIGURATION_TYPE;
}

static KEY_METADATA: Message = Message {
    members: &[
        Member::one("AWSAccountId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("KeyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 3, Kind::Text(&ANY_TEXT)),
        Member::one("CreationDate", 4, Kind::Time),
        Member::one("Enabled", 5, Kind::Truth),
        Member::one("Description", 6, Kind::Text(&ANY_TEXT)),
        Member::one("KeyUsage", 7, Kind::Enumeration(v1::KeyUsageType::NAMES)),
        Member::one("KeyState", 8, Kind::Enumeration(v1::KeyState::NAMES)),
        Member::one("DeletionDate", 9, Kind::Time),
        Member::one("ValidTo", 10, Kind::Time),
        Member::one("Origin", 11, Kind::Enumeration(v1::OriginType::NAMES)),
        Member::one("CustomKeyStoreId", 12, Kind::Text(&ANY_TEXT)),
        Member::one("CloudHsmClusterId", 13, Kind::Text(&ANY_TEXT)),
        Member::one("ExpirationModel", 14, Kind::Enumeration(v1::ExpirationModelType::NAMES)),
        Member::one("KeyManager", 15, Kind::Enumeration(v1::KeyManagerType::NAMES)),
        Member::one("CustomerMasterKeySpec", 16, Kind::Enumeration(v1::CustomerMasterKeySpec::NAMES)),
        Member::one("KeySpec", 17, Kind::Enumeration(v1::KeySpec::NAMES)),
        Member::list("EncryptionAlgorithms", 18, Kind::Enumeration(v1::EncryptionAlgorithmSpec::NAMES), Length::any()),
        Member::list("SigningAlgorithms", 19, Kind::Enumeration(v1::SigningAlgorithmSpec::NAMES), Length::any()),
        Member::list(
            "KeyAgreementAlgorithms",
            20,
            Kind::Enumeration(v1::KeyAgreementAlgorithmSpec::NAMES),
            Length::any(),
        ),
        Member::list(
            "EncapsulationAlgorithms",
            21,
            Kind::Enumeration(v1::EncapsulationAlgorithmSpec::NAMES),
            Length::any(),
        ),
        Member::one("MultiRegion", 22, Kind::Truth),
        Member::one("MultiRegionConfiguration", 23, Kind::Structure(&MULTI_REGION_CONFIGURATION)),
        Member::one("PendingDeletionWindowInDays", 24, Kind::Integer(&ANY_NUMBER)),
        Member::list("MacAlgorithms", 25, Kind::Enumeration(v1::MacAlgorithmSpec::NAMES), Length::any()),
        Member::one("XksKeyConfiguration", 26, Kind::Structure(&XKS_KEY_CONFIGURATION_TYPE)),
        Member::one("CurrentKeyMaterialId", 27, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::KeyMetadata {
    const MODEL: &'static Message = &KEY_METADATA;
}

static XKS_PROXY_CONFIGURATION_TYPE: Message = Message {
    members: &[
        Member::one("Connectivity", 1, Kind::Enumeration(v1::XksProxyConnectivityType::NAMES)),
        Member::one("AccessKeyId", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("UriEndpoint", 3, Kind::Text(&ANY_TEXT)),
        Member::one("UriPath", 4, Kind::Text(&ANY_TEXT)),
        Member::one("VpcEndpointServiceName", 5, Kind::Text(&ANY_TEXT)),
        Member::one("VpcEndpointServiceOwner", 6, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::XksProxyConfigurationType {
    const MODEL: &'static Message = &XKS_PROXY_CONFIGURATION_TYPE;
}

static CUSTOM_KEY_STORES_LIST_ENTRY: Message = Message {
    members: &[
        Member::one("CustomKeyStoreId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CustomKeyStoreName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("CloudHsmClusterId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("TrustAnchorCertificate", 4, Kind::Text(&ANY_TEXT)),
        Member::one("ConnectionState", 5, Kind::Enumeration(v1::ConnectionStateType::NAMES)),
        Member::one("ConnectionErrorCode", 6, Kind::Enumeration(v1::ConnectionErrorCodeType::NAMES)),
        Member::one("CreationDate", 7, Kind::Time),
        Member::one("CustomKeyStoreType", 8, Kind::Enumeration(v1::CustomKeyStoreType::NAMES)),
        Member::one("XksProxyConfiguration", 9, Kind::Structure(&XKS_PROXY_CONFIGURATION_TYPE)),
    ],
};
impl Model for v1::CustomKeyStoresListEntry {
    const MODEL: &'static Message = &CUSTOM_KEY_STORES_LIST_ENTRY;
}

static KEY_LAST_USAGE_DATA: Message = Message {
    members: &[
        Member::one("Operation", 1, Kind::Enumeration(v1::KeyLastUsageTrackingOperation::NAMES)),
        Member::one("Timestamp", 2, Kind::Time),
        Member::one("CloudTrailEventId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("KmsRequestId", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::KeyLastUsageData {
    const MODEL: &'static Message = &KEY_LAST_USAGE_DATA;
}

static ALIAS_LIST_ENTRY: Message = Message {
    members: &[
        Member::one("AliasName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AliasArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("TargetKeyId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("CreationDate", 4, Kind::Time),
        Member::one("LastUpdatedDate", 5, Kind::Time),
    ],
};
impl Model for v1::AliasListEntry {
    const MODEL: &'static Message = &ALIAS_LIST_ENTRY;
}

static GRANT_LIST_ENTRY: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("GrantId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 3, Kind::Text(&ANY_TEXT)),
        Member::one("CreationDate", 4, Kind::Time),
        Member::one("GranteePrincipal", 5, Kind::Text(&ANY_TEXT)),
        Member::one("RetiringPrincipal", 6, Kind::Text(&ANY_TEXT)),
        Member::one("IssuingAccount", 7, Kind::Text(&ANY_TEXT)),
        Member::list("Operations", 8, Kind::Enumeration(v1::GrantOperation::NAMES), Length::any()),
        Member::one("Constraints", 9, Kind::Structure(&GRANT_CONSTRAINTS)),
        Member::one("GranteeServicePrincipal", 10, Kind::Text(&ANY_TEXT)),
        Member::one("RetiringServicePrincipal", 11, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GrantListEntry {
    const MODEL: &'static Message = &GRANT_LIST_ENTRY;
}

static ROTATIONS_LIST_ENTRY: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("KeyMaterialId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("KeyMaterialDescription", 3, Kind::Text(&ANY_TEXT)),
        Member::one("ImportState", 4, Kind::Enumeration(v1::ImportState::NAMES)),
        Member::one("KeyMaterialState", 5, Kind::Enumeration(v1::KeyMaterialState::NAMES)),
        Member::one("ExpirationModel", 6, Kind::Enumeration(v1::ExpirationModelType::NAMES)),
        Member::one("ValidTo", 7, Kind::Time),
        Member::one("RotationDate", 8, Kind::Time),
        Member::one("RotationType", 9, Kind::Enumeration(v1::RotationType::NAMES)),
    ],
};
impl Model for v1::RotationsListEntry {
    const MODEL: &'static Message = &ROTATIONS_LIST_ENTRY;
}

static KEY_LIST_ENTRY: Message = Message {
    members: &[Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)), Member::one("KeyArn", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::KeyListEntry {
    const MODEL: &'static Message = &KEY_LIST_ENTRY;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 19] = [
            &super::ACCOUNT_ID_TYPE,
            &super::ALIAS_NAME_TYPE,
            &super::BACKING_KEY_ID_TYPE,
            &super::CLOUD_HSM_CLUSTER_ID_TYPE,
            &super::GRANT_CONSTRAINT_SOURCE_ARN_TYPE,
            &super::GRANT_NAME_TYPE,
            &super::KEY_MATERIAL_DESCRIPTION_TYPE,
            &super::MARKER_TYPE,
            &super::POLICY_NAME_TYPE,
            &super::POLICY_TYPE,
            &super::PRINCIPAL_ID_TYPE,
            &super::REGION_TYPE,
            &super::SERVICE_PRINCIPAL_TYPE,
            &super::XKS_KEY_ID_TYPE,
            &super::XKS_PROXY_AUTHENTICATION_ACCESS_KEY_ID_TYPE,
            &super::XKS_PROXY_AUTHENTICATION_RAW_SECRET_ACCESS_KEY_TYPE,
            &super::XKS_PROXY_URI_ENDPOINT_TYPE,
            &super::XKS_PROXY_URI_PATH_TYPE,
            &super::XKS_PROXY_VPC_ENDPOINT_SERVICE_NAME_TYPE,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
