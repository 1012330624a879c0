//! AWS's model of the messages of secretsmanager.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::constraints::{ANY_BLOB, ANY_NUMBER, ANY_TEXT, Blob, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::model::{Kind, Member, Message, Model};
use crate::secretsmanager::v1;

static AUTOMATICALLY_ROTATE_AFTER_DAYS_TYPE: Number = Number::any().min(1).max(1000);
static CLIENT_REQUEST_TOKEN_TYPE: Text = Text::any().min(32).max(64);
static DESCRIPTION_TYPE: Text = Text::any().max(2048);
static DURATION_TYPE: Text = Text::matching("[0-9]+h", "[0-9]+h").min(2).max(3);
static EXCLUDE_CHARACTERS_TYPE: Text = Text::any().max(4096);
static EXTERNAL_SECRET_ROTATION_METADATA_ITEM_KEY_TYPE: Text = Text::any().min(1).max(256);
static EXTERNAL_SECRET_ROTATION_METADATA_ITEM_VALUE_TYPE: Text = Text::any().min(1).max(2048);
static FILTER_VALUE_STRING_TYPE: Text =
    Text::matching("^\\!?[a-zA-Z0-9 :_@\\/\\+\\=\\.\\-\\!]*$", "^\\!?[a-zA-Z0-9 :_@\\/\\+\\=\\.\\-\\!]*$").max(512);
static KMS_KEY_ID_TYPE: Text = Text::any().max(2048);
static MAX_RESULTS_BATCH_TYPE: Number = Number::any().min(1).max(20);
static MAX_RESULTS_TYPE: Number = Number::any().min(1).max(100);
static MEDEA_TYPE_TYPE: Text = Text::any().max(256);
static NAME_TYPE: Text = Text::any().min(1).max(512);
static NEXT_TOKEN_TYPE: Text = Text::any().min(1).max(4096);
static NON_EMPTY_RESOURCE_POLICY_TYPE: Text = Text::any().min(1).max(20480);
static PASSWORD_LENGTH_TYPE: Number = Number::any().min(1).max(4096);
static REGION_TYPE: Text = Text::matching("^([a-z]+-)+\\d+$", "^([a-z]+-)+[0-9]+$").min(1).max(128);
static RESOURCE_POLICY_NAME_TYPE: Text = Text::matching("[0-9A-Za-z\\-\\_]+", "[0-9A-Za-z\\-\\_]+").min(1).max(64);
static ROLE_ARN_TYPE: Text = Text::any().min(20).max(2048);
static ROTATION_LAMBDA_ARN_TYPE: Text = Text::any().max(2048);
static ROTATION_TOKEN_TYPE: Text =
    Text::matching("^[a-zA-Z0-9\\-]+$", "^[a-zA-Z0-9\\-]+$").min(36).max(256).sensitive();
static SCHEDULE_EXPRESSION_TYPE: Text =
    Text::matching("[0-9A-Za-z\\(\\)#\\?\\*\\-\\/, ]+", "[0-9A-Za-z\\(\\)#\\?\\*\\-\\/, ]+").min(1).max(256);
static SECRET_ARN_TYPE: Text = Text::any().min(20).max(2048);
static SECRET_BINARY_TYPE: Blob = Blob::any().min(1).max(65536).sensitive();
static SECRET_ID_TYPE: Text = Text::any().min(1).max(2048);
static SECRET_STRING_TYPE: Text = Text::any().min(1).max(65536).sensitive();
static SECRET_VERSION_ID_TYPE: Text = Text::any().min(32).max(64);
static SECRET_VERSION_STAGE_TYPE: Text = Text::any().min(1).max(256);
static TAG_KEY_TYPE: Text = Text::any().min(1).max(128);
static TAG_VALUE_TYPE: Text = Text::any().max(256);

static ASSOCIATE_CROSS_ACCOUNT_REPLICA_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("CrossAccountReplicaARN", 2, Kind::Text(&SECRET_ARN_TYPE)).required(),
        Member::one("ReplicaRestriction", 3, Kind::Enumeration(v1::ReplicaRestrictionType::NAMES)),
        Member::one("ReplicationRoleARN", 4, Kind::Text(&ROLE_ARN_TYPE)),
    ],
};
impl Model for v1::AssociateCrossAccountReplicaRequest {
    const MODEL: &'static Message = &ASSOCIATE_CROSS_ACCOUNT_REPLICA_REQUEST;
}

static ASSOCIATE_CROSS_ACCOUNT_REPLICA_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CrossAccountReplicaARN", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ReplicationStatus", 3, Kind::Enumeration(v1::StatusType::NAMES)),
    ],
};
impl Model for v1::AssociateCrossAccountReplicaResponse {
    const MODEL: &'static Message = &ASSOCIATE_CROSS_ACCOUNT_REPLICA_RESPONSE;
}

static BATCH_GET_SECRET_VALUE_REQUEST: Message = Message {
    members: &[
        Member::list("SecretIdList", 1, Kind::Text(&SECRET_ID_TYPE), Length::any().min(1).max(20)),
        Member::list("Filters", 2, Kind::Structure(&FILTER), Length::any().max(10)),
        Member::one("MaxResults", 3, Kind::Integer(&MAX_RESULTS_BATCH_TYPE)),
        Member::one("NextToken", 4, Kind::Text(&NEXT_TOKEN_TYPE)).hidden(),
    ],
};
impl Model for v1::BatchGetSecretValueRequest {
    const MODEL: &'static Message = &BATCH_GET_SECRET_VALUE_REQUEST;
}

static BATCH_GET_SECRET_VALUE_RESPONSE: Message = Message {
    members: &[
        Member::list("SecretValues", 1, Kind::Structure(&SECRET_VALUE_ENTRY), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("Errors", 3, Kind::Structure(&API_ERROR_TYPE), Length::any()).written_empty(),
    ],
};
impl Model for v1::BatchGetSecretValueResponse {
    const MODEL: &'static Message = &BATCH_GET_SECRET_VALUE_RESPONSE;
}

static CANCEL_ROTATE_SECRET_REQUEST: Message =
    Message { members: &[Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required()] };
impl Model for v1::CancelRotateSecretRequest {
    const MODEL: &'static Message = &CANCEL_ROTATE_SECRET_REQUEST;
}

static CANCEL_ROTATE_SECRET_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("VersionId", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::CancelRotateSecretResponse {
    const MODEL: &'static Message = &CANCEL_ROTATE_SECRET_RESPONSE;
}

static CREATE_SECRET_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&NAME_TYPE)).required(),
        Member::one("ClientRequestToken", 2, Kind::Text(&CLIENT_REQUEST_TOKEN_TYPE)),
        Member::one("Description", 3, Kind::Text(&DESCRIPTION_TYPE)),
        Member::one("KmsKeyId", 4, Kind::Text(&KMS_KEY_ID_TYPE)),
        Member::one("SecretBinary", 5, Kind::Blob(&SECRET_BINARY_TYPE)).hidden(),
        Member::one("SecretString", 6, Kind::Text(&SECRET_STRING_TYPE)).hidden(),
        Member::list("Tags", 7, Kind::Structure(&TAG), Length::any()),
        Member::list("AddReplicaRegions", 8, Kind::Structure(&REPLICA_REGION_TYPE), Length::any().min(1)),
        Member::one("ForceOverwriteReplicaSecret", 9, Kind::Truth),
        Member::one("Type", 10, Kind::Text(&MEDEA_TYPE_TYPE)),
        Member::one("CrossAccountPrimaryARN", 11, Kind::Text(&SECRET_ARN_TYPE)),
    ],
};
impl Model for v1::CreateSecretRequest {
    const MODEL: &'static Message = &CREATE_SECRET_REQUEST;
}

static CREATE_SECRET_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("VersionId", 3, Kind::Text(&ANY_TEXT)),
        Member::list("ReplicationStatus", 4, Kind::Structure(&REPLICATION_STATUS_TYPE), Length::any()),
    ],
};
impl Model for v1::CreateSecretResponse {
    const MODEL: &'static Message = &CREATE_SECRET_RESPONSE;
}

static DELETE_RESOURCE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&RESOURCE_POLICY_NAME_TYPE)),
    ],
};
impl Model for v1::DeleteResourcePolicyRequest {
    const MODEL: &'static Message = &DELETE_RESOURCE_POLICY_REQUEST;
}

static DELETE_RESOURCE_POLICY_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyName", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::DeleteResourcePolicyResponse {
    const MODEL: &'static Message = &DELETE_RESOURCE_POLICY_RESPONSE;
}

static DELETE_SECRET_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("RecoveryWindowInDays", 2, Kind::Long(&ANY_NUMBER)),
        Member::one("ForceDeleteWithoutRecovery", 3, Kind::Truth),
    ],
};
impl Model for v1::DeleteSecretRequest {
    const MODEL: &'static Message = &DELETE_SECRET_REQUEST;
}

static DELETE_SECRET_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("DeletionDate", 3, Kind::Time),
    ],
};
impl Model for v1::DeleteSecretResponse {
    const MODEL: &'static Message = &DELETE_SECRET_RESPONSE;
}

static DESCRIBE_SECRET_REQUEST: Message =
    Message { members: &[Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required()] };
impl Model for v1::DescribeSecretRequest {
    const MODEL: &'static Message = &DESCRIBE_SECRET_REQUEST;
}

static DESCRIBE_SECRET_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Type", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 4, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyId", 5, Kind::Text(&ANY_TEXT)),
        Member::one("RotationEnabled", 6, Kind::Truth),
        Member::one("RotationLambdaARN", 7, Kind::Text(&ANY_TEXT)),
        Member::one("RotationRules", 8, Kind::Structure(&ROTATION_RULES_TYPE)),
        Member::list(
            "ExternalSecretRotationMetadata",
            9,
            Kind::Structure(&EXTERNAL_SECRET_ROTATION_METADATA_ITEM),
            Length::any(),
        ),
        Member::one("ExternalSecretRotationRoleArn", 10, Kind::Text(&ANY_TEXT)),
        Member::one("LastRotatedDate", 11, Kind::Time),
        Member::one("LastChangedDate", 12, Kind::Time),
        Member::one("LastAccessedDate", 13, Kind::Time),
        Member::one("DeletedDate", 14, Kind::Time),
        Member::one("NextRotationDate", 15, Kind::Time),
        Member::list("Tags", 16, Kind::Structure(&TAG), Length::any()),
        Member::map("VersionIdsToStages", 17, Kind::Items(&SECRET_VERSION_STAGES_TYPE_LIST)),
        Member::one("OwningService", 18, Kind::Text(&ANY_TEXT)),
        Member::one("CreatedDate", 19, Kind::Time),
        Member::one("PrimaryRegion", 20, Kind::Text(&ANY_TEXT)),
        Member::list("ReplicationStatus", 21, Kind::Structure(&REPLICATION_STATUS_TYPE), Length::any()),
        Member::one("CrossAccountPrimary", 22, Kind::Structure(&CROSS_ACCOUNT_PRIMARY_TYPE)),
        Member::list("CrossAccountReplicas", 23, Kind::Structure(&CROSS_ACCOUNT_REPLICA_ENTRY), Length::any()),
    ],
};
impl Model for v1::DescribeSecretResponse {
    const MODEL: &'static Message = &DESCRIBE_SECRET_RESPONSE;
}

static DISASSOCIATE_CROSS_ACCOUNT_REPLICA_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("CrossAccountReplicaARN", 2, Kind::Text(&SECRET_ARN_TYPE)).required(),
    ],
};
impl Model for v1::DisassociateCrossAccountReplicaRequest {
    const MODEL: &'static Message = &DISASSOCIATE_CROSS_ACCOUNT_REPLICA_REQUEST;
}

static DISASSOCIATE_CROSS_ACCOUNT_REPLICA_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CrossAccountReplicaARN", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::DisassociateCrossAccountReplicaResponse {
    const MODEL: &'static Message = &DISASSOCIATE_CROSS_ACCOUNT_REPLICA_RESPONSE;
}

static GET_RANDOM_PASSWORD_REQUEST: Message = Message {
    members: &[
        Member::one("PasswordLength", 1, Kind::Long(&PASSWORD_LENGTH_TYPE)),
        Member::one("ExcludeCharacters", 2, Kind::Text(&EXCLUDE_CHARACTERS_TYPE)),
        Member::one("ExcludeNumbers", 3, Kind::Truth),
        Member::one("ExcludePunctuation", 4, Kind::Truth),
        Member::one("ExcludeUppercase", 5, Kind::Truth),
        Member::one("ExcludeLowercase", 6, Kind::Truth),
        Member::one("IncludeSpace", 7, Kind::Truth),
        Member::one("RequireEachIncludedType", 8, Kind::Truth),
    ],
};
impl Model for v1::GetRandomPasswordRequest {
    const MODEL: &'static Message = &GET_RANDOM_PASSWORD_REQUEST;
}

static GET_RANDOM_PASSWORD_RESPONSE: Message =
    Message { members: &[Member::one("RandomPassword", 1, Kind::Text(&ANY_TEXT)).hidden()] };
impl Model for v1::GetRandomPasswordResponse {
    const MODEL: &'static Message = &GET_RANDOM_PASSWORD_RESPONSE;
}

static GET_RESOURCE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&RESOURCE_POLICY_NAME_TYPE)),
    ],
};
impl Model for v1::GetResourcePolicyRequest {
    const MODEL: &'static Message = &GET_RESOURCE_POLICY_REQUEST;
}

static GET_RESOURCE_POLICY_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ResourcePolicy", 3, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyName", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetResourcePolicyResponse {
    const MODEL: &'static Message = &GET_RESOURCE_POLICY_RESPONSE;
}

static GET_SECRET_VALUE_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("VersionId", 2, Kind::Text(&SECRET_VERSION_ID_TYPE)),
        Member::one("VersionStage", 3, Kind::Text(&SECRET_VERSION_STAGE_TYPE)),
    ],
};
impl Model for v1::GetSecretValueRequest {
    const MODEL: &'static Message = &GET_SECRET_VALUE_REQUEST;
}

static GET_SECRET_VALUE_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("VersionId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("SecretBinary", 4, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("SecretString", 5, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("VersionStages", 6, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("CreatedDate", 7, Kind::Time),
    ],
};
impl Model for v1::GetSecretValueResponse {
    const MODEL: &'static Message = &GET_SECRET_VALUE_RESPONSE;
}

static LIST_RESOURCE_POLICIES_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("MaxResults", 2, Kind::Integer(&MAX_RESULTS_TYPE)),
        Member::one("NextToken", 3, Kind::Text(&NEXT_TOKEN_TYPE)).hidden(),
    ],
};
impl Model for v1::ListResourcePoliciesRequest {
    const MODEL: &'static Message = &LIST_RESOURCE_POLICIES_REQUEST;
}

static LIST_RESOURCE_POLICIES_RESPONSE: Message = Message {
    members: &[
        Member::list("ResourcePolicies", 1, Kind::Structure(&RESOURCE_POLICY_SUMMARY), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListResourcePoliciesResponse {
    const MODEL: &'static Message = &LIST_RESOURCE_POLICIES_RESPONSE;
}

static LIST_SECRET_VERSION_IDS_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("MaxResults", 2, Kind::Integer(&MAX_RESULTS_TYPE)),
        Member::one("NextToken", 3, Kind::Text(&NEXT_TOKEN_TYPE)).hidden(),
        Member::one("IncludeDeprecated", 4, Kind::Truth),
    ],
};
impl Model for v1::ListSecretVersionIdsRequest {
    const MODEL: &'static Message = &LIST_SECRET_VERSION_IDS_REQUEST;
}

static LIST_SECRET_VERSION_IDS_RESPONSE: Message = Message {
    members: &[
        Member::list("Versions", 1, Kind::Structure(&SECRET_VERSIONS_LIST_ENTRY), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("ARN", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ListSecretVersionIdsResponse {
    const MODEL: &'static Message = &LIST_SECRET_VERSION_IDS_RESPONSE;
}

static LIST_SECRETS_REQUEST: Message = Message {
    members: &[
        Member::one("IncludePlannedDeletion", 1, Kind::Truth),
        Member::one("MaxResults", 2, Kind::Integer(&MAX_RESULTS_TYPE)),
        Member::one("NextToken", 3, Kind::Text(&NEXT_TOKEN_TYPE)).hidden(),
        Member::list("Filters", 4, Kind::Structure(&FILTER), Length::any().max(10)),
        Member::one("SortOrder", 5, Kind::Enumeration(v1::SortOrderType::NAMES)),
        Member::one("SortBy", 6, Kind::Enumeration(v1::SortByType::NAMES)),
    ],
};
impl Model for v1::ListSecretsRequest {
    const MODEL: &'static Message = &LIST_SECRETS_REQUEST;
}

static LIST_SECRETS_RESPONSE: Message = Message {
    members: &[
        Member::list("SecretList", 1, Kind::Structure(&SECRET_LIST_ENTRY), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListSecretsResponse {
    const MODEL: &'static Message = &LIST_SECRETS_RESPONSE;
}

static PUT_RESOURCE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("ResourcePolicy", 2, Kind::Text(&NON_EMPTY_RESOURCE_POLICY_TYPE)).required(),
        Member::one("PolicyName", 3, Kind::Text(&RESOURCE_POLICY_NAME_TYPE)),
        Member::one("BlockPublicPolicy", 4, Kind::Truth),
    ],
};
impl Model for v1::PutResourcePolicyRequest {
    const MODEL: &'static Message = &PUT_RESOURCE_POLICY_REQUEST;
}

static PUT_RESOURCE_POLICY_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyName", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PutResourcePolicyResponse {
    const MODEL: &'static Message = &PUT_RESOURCE_POLICY_RESPONSE;
}

static PUT_SECRET_VALUE_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("ClientRequestToken", 2, Kind::Text(&CLIENT_REQUEST_TOKEN_TYPE)),
        Member::one("SecretBinary", 3, Kind::Blob(&SECRET_BINARY_TYPE)).hidden(),
        Member::one("SecretString", 4, Kind::Text(&SECRET_STRING_TYPE)).hidden(),
        Member::list("VersionStages", 5, Kind::Text(&SECRET_VERSION_STAGE_TYPE), Length::any().min(1).max(20)),
        Member::one("RotationToken", 6, Kind::Text(&ROTATION_TOKEN_TYPE)).hidden(),
    ],
};
impl Model for v1::PutSecretValueRequest {
    const MODEL: &'static Message = &PUT_SECRET_VALUE_REQUEST;
}

static PUT_SECRET_VALUE_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("VersionId", 3, Kind::Text(&ANY_TEXT)),
        Member::list("VersionStages", 4, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::PutSecretValueResponse {
    const MODEL: &'static Message = &PUT_SECRET_VALUE_RESPONSE;
}

static REMOVE_REGIONS_FROM_REPLICATION_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::list("RemoveReplicaRegions", 2, Kind::Text(&REGION_TYPE), Length::any().min(1)).required(),
    ],
};
impl Model for v1::RemoveRegionsFromReplicationRequest {
    const MODEL: &'static Message = &REMOVE_REGIONS_FROM_REPLICATION_REQUEST;
}

static REMOVE_REGIONS_FROM_REPLICATION_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::list("ReplicationStatus", 2, Kind::Structure(&REPLICATION_STATUS_TYPE), Length::any()).written_empty(),
    ],
};
impl Model for v1::RemoveRegionsFromReplicationResponse {
    const MODEL: &'static Message = &REMOVE_REGIONS_FROM_REPLICATION_RESPONSE;
}

static REPLICATE_SECRET_TO_REGIONS_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::list("AddReplicaRegions", 2, Kind::Structure(&REPLICA_REGION_TYPE), Length::any().min(1)).required(),
        Member::one("ForceOverwriteReplicaSecret", 3, Kind::Truth),
    ],
};
impl Model for v1::ReplicateSecretToRegionsRequest {
    const MODEL: &'static Message = &REPLICATE_SECRET_TO_REGIONS_REQUEST;
}

static REPLICATE_SECRET_TO_REGIONS_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::list("ReplicationStatus", 2, Kind::Structure(&REPLICATION_STATUS_TYPE), Length::any()),
    ],
};
impl Model for v1::ReplicateSecretToRegionsResponse {
    const MODEL: &'static Message = &REPLICATE_SECRET_TO_REGIONS_RESPONSE;
}

static RESTORE_SECRET_REQUEST: Message =
    Message { members: &[Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required()] };
impl Model for v1::RestoreSecretRequest {
    const MODEL: &'static Message = &RESTORE_SECRET_REQUEST;
}

static RESTORE_SECRET_RESPONSE: Message =
    Message { members: &[Member::one("ARN", 1, Kind::Text(&ANY_TEXT)), Member::one("Name", 2, Kind::Text(&ANY_TEXT))] };
impl Model for v1::RestoreSecretResponse {
    const MODEL: &'static Message = &RESTORE_SECRET_RESPONSE;
}

static ROTATE_SECRET_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("ClientRequestToken", 2, Kind::Text(&CLIENT_REQUEST_TOKEN_TYPE)),
        Member::one("RotationLambdaARN", 3, Kind::Text(&ROTATION_LAMBDA_ARN_TYPE)),
        Member::one("RotationRules", 4, Kind::Structure(&ROTATION_RULES_TYPE)),
        Member::list(
            "ExternalSecretRotationMetadata",
            5,
            Kind::Structure(&EXTERNAL_SECRET_ROTATION_METADATA_ITEM),
            Length::any(),
        ),
        Member::one("ExternalSecretRotationRoleArn", 6, Kind::Text(&ROLE_ARN_TYPE)),
        Member::one("RotateImmediately", 7, Kind::Truth),
    ],
};
impl Model for v1::RotateSecretRequest {
    const MODEL: &'static Message = &ROTATE_SECRET_REQUEST;
}

static ROTATE_SECRET_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("VersionId", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::RotateSecretResponse {
    const MODEL: &'static Message = &ROTATE_SECRET_RESPONSE;
}

static STOP_REPLICATION_TO_REPLICA_REQUEST: Message =
    Message { members: &[Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required()] };
impl Model for v1::StopReplicationToReplicaRequest {
    const MODEL: &'static Message = &STOP_REPLICATION_TO_REPLICA_REQUEST;
}

static STOP_REPLICATION_TO_REPLICA_RESPONSE: Message =
    Message { members: &[Member::one("ARN", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::StopReplicationToReplicaResponse {
    const MODEL: &'static Message = &STOP_REPLICATION_TO_REPLICA_RESPONSE;
}

static TAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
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
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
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

static UPDATE_SECRET_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("ClientRequestToken", 2, Kind::Text(&CLIENT_REQUEST_TOKEN_TYPE)),
        Member::one("Description", 3, Kind::Text(&DESCRIPTION_TYPE)),
        Member::one("KmsKeyId", 4, Kind::Text(&KMS_KEY_ID_TYPE)),
        Member::one("SecretBinary", 5, Kind::Blob(&SECRET_BINARY_TYPE)).hidden(),
        Member::one("SecretString", 6, Kind::Text(&SECRET_STRING_TYPE)).hidden(),
        Member::one("Type", 7, Kind::Text(&MEDEA_TYPE_TYPE)),
    ],
};
impl Model for v1::UpdateSecretRequest {
    const MODEL: &'static Message = &UPDATE_SECRET_REQUEST;
}

static UPDATE_SECRET_RESPONSE: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("VersionId", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::UpdateSecretResponse {
    const MODEL: &'static Message = &UPDATE_SECRET_RESPONSE;
}

static UPDATE_SECRET_VERSION_STAGE_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)).required(),
        Member::one("VersionStage", 2, Kind::Text(&SECRET_VERSION_STAGE_TYPE)).required(),
        Member::one("RemoveFromVersionId", 3, Kind::Text(&SECRET_VERSION_ID_TYPE)),
        Member::one("MoveToVersionId", 4, Kind::Text(&SECRET_VERSION_ID_TYPE)),
    ],
};
impl Model for v1::UpdateSecretVersionStageRequest {
    const MODEL: &'static Message = &UPDATE_SECRET_VERSION_STAGE_REQUEST;
}

static UPDATE_SECRET_VERSION_STAGE_RESPONSE: Message =
    Message { members: &[Member::one("ARN", 1, Kind::Text(&ANY_TEXT)), Member::one("Name", 2, Kind::Text(&ANY_TEXT))] };
impl Model for v1::UpdateSecretVersionStageResponse {
    const MODEL: &'static Message = &UPDATE_SECRET_VERSION_STAGE_RESPONSE;
}

static VALIDATE_RESOURCE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&SECRET_ID_TYPE)),
        Member::one("ResourcePolicy", 2, Kind::Text(&NON_EMPTY_RESOURCE_POLICY_TYPE)).required(),
    ],
};
impl Model for v1::ValidateResourcePolicyRequest {
    const MODEL: &'static Message = &VALIDATE_RESOURCE_POLICY_REQUEST;
}

static VALIDATE_RESOURCE_POLICY_RESPONSE: Message = Message {
    members: &[
        Member::one("PolicyValidationPassed", 1, Kind::Truth),
        Member::list("ValidationErrors", 2, Kind::Structure(&VALIDATION_ERRORS_ENTRY), Length::any()).written_empty(),
    ],
};
impl Model for v1::ValidateResourcePolicyResponse {
    const MODEL: &'static Message = &VALIDATE_RESOURCE_POLICY_RESPONSE;
}

static FILTER: Message = Message {
    members: &[
        Member::one("Key", 1, Kind::Enumeration(v1::FilterNameStringType::NAMES)),
        Member::list("Values", 2, Kind::Text(&FILTER_VALUE_STRING_TYPE), Length::any().min(1).max(10)),
    ],
};
impl Model for v1::Filter {
    const MODEL: &'static Message = &FILTER;
}

static TAG: Message = Message {
    members: &[Member::one("Key", 1, Kind::Text(&TAG_KEY_TYPE)), Member::one("Value", 2, Kind::Text(&TAG_VALUE_TYPE))],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static REPLICA_REGION_TYPE: Message = Message {
    members: &[
        Member::one("Region", 1, Kind::Text(&REGION_TYPE)),
        Member::one("KmsKeyId", 2, Kind::Text(&KMS_KEY_ID_TYPE)),
    ],
};
impl Model for v1::ReplicaRegionType {
    const MODEL: &'static Message = &REPLICA_REGION_TYPE;
}

static ROTATION_RULES_TYPE: Message = Message {
    members: &[
        Member::one("AutomaticallyAfterDays", 1, Kind::Long(&AUTOMATICALLY_ROTATE_AFTER_DAYS_TYPE)),
        Member::one("Duration", 2, Kind::Text(&DURATION_TYPE)),
        Member::one("ScheduleExpression", 3, Kind::Text(&SCHEDULE_EXPRESSION_TYPE)),
    ],
};
impl Model for v1::RotationRulesType {
    const MODEL: &'static Message = &ROTATION_RULES_TYPE;
}

static EXTERNAL_SECRET_ROTATION_METADATA_ITEM: Message = Message {
    members: &[
        Member::one("Key", 1, Kind::Text(&EXTERNAL_SECRET_ROTATION_METADATA_ITEM_KEY_TYPE)),
        Member::one("Value", 2, Kind::Text(&EXTERNAL_SECRET_ROTATION_METADATA_ITEM_VALUE_TYPE)),
    ],
};
impl Model for v1::ExternalSecretRotationMetadataItem {
    const MODEL: &'static Message = &EXTERNAL_SECRET_ROTATION_METADATA_ITEM;
}

static SECRET_VALUE_ENTRY: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("VersionId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("SecretBinary", 4, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("SecretString", 5, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("VersionStages", 6, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("CreatedDate", 7, Kind::Time),
    ],
};
impl Model for v1::SecretValueEntry {
    const MODEL: &'static Message = &SECRET_VALUE_ENTRY;
}

static API_ERROR_TYPE: Message = Message {
    members: &[
        Member::one("SecretId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ErrorCode", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Message", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ApiErrorType {
    const MODEL: &'static Message = &API_ERROR_TYPE;
}

static REPLICATION_STATUS_TYPE: Message = Message {
    members: &[
        Member::one("Region", 1, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 3, Kind::Enumeration(v1::StatusType::NAMES)),
        Member::one("StatusMessage", 4, Kind::Text(&ANY_TEXT)),
        Member::one("LastAccessedDate", 5, Kind::Time),
    ],
};
impl Model for v1::ReplicationStatusType {
    const MODEL: &'static Message = &REPLICATION_STATUS_TYPE;
}

static SECRET_VERSION_STAGES_TYPE_LIST: Message =
    Message { members: &[Member::list("items", 1, Kind::Text(&ANY_TEXT), Length::any())] };
impl Model for v1::SecretVersionStagesTypeList {
    const MODEL: &'static Message = &SECRET_VERSION_STAGES_TYPE_LIST;
}

static CROSS_ACCOUNT_PRIMARY_TYPE: Message = Message {
    members: &[
        Member::one("PrimarySecretARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ReplicationStatus", 2, Kind::Enumeration(v1::StatusType::NAMES)),
        Member::one("StatusMessage", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::CrossAccountPrimaryType {
    const MODEL: &'static Message = &CROSS_ACCOUNT_PRIMARY_TYPE;
}

static CROSS_ACCOUNT_REPLICA_ENTRY: Message = Message {
    members: &[
        Member::one("ReplicaSecretARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ReplicationRoleARN", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ReplicationStatus", 3, Kind::Enumeration(v1::StatusType::NAMES)),
        Member::one("StatusMessage", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::CrossAccountReplicaEntry {
    const MODEL: &'static Message = &CROSS_ACCOUNT_REPLICA_ENTRY;
}

static RESOURCE_POLICY_SUMMARY: Message = Message { members: &[Member::one("PolicyName", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::ResourcePolicySummary {
    const MODEL: &'static Message = &RESOURCE_POLICY_SUMMARY;
}

static SECRET_VERSIONS_LIST_ENTRY: Message = Message {
    members: &[
        Member::one("VersionId", 1, Kind::Text(&ANY_TEXT)),
        Member::list("VersionStages", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("LastAccessedDate", 3, Kind::Time),
        Member::one("CreatedDate", 4, Kind::Time),
        Member::list("KmsKeyIds", 5, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::SecretVersionsListEntry {
    const MODEL: &'static Message = &SECRET_VERSIONS_LIST_ENTRY;
}

static SECRET_LIST_ENTRY: Message = Message {
    members: &[
        Member::one("ARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Type", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 4, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyId", 5, Kind::Text(&ANY_TEXT)),
        Member::one("RotationEnabled", 6, Kind::Truth),
        Member::one("RotationLambdaARN", 7, Kind::Text(&ANY_TEXT)),
        Member::one("RotationRules", 8, Kind::Structure(&ROTATION_RULES_TYPE)),
        Member::list(
            "ExternalSecretRotationMetadata",
            9,
            Kind::Structure(&EXTERNAL_SECRET_ROTATION_METADATA_ITEM),
            Length::any(),
        ),
        Member::one("ExternalSecretRotationRoleArn", 10, Kind::Text(&ANY_TEXT)),
        Member::one("LastRotatedDate", 11, Kind::Time),
        Member::one("LastChangedDate", 12, Kind::Time),
        Member::one("LastAccessedDate", 13, Kind::Time),
        Member::one("DeletedDate", 14, Kind::Time),
        Member::one("NextRotationDate", 15, Kind::Time),
        Member::list("Tags", 16, Kind::Structure(&TAG), Length::any()),
        Member::map("SecretVersionsToStages", 17, Kind::Items(&SECRET_VERSION_STAGES_TYPE_LIST)),
        Member::one("OwningService", 18, Kind::Text(&ANY_TEXT)),
        Member::one("CreatedDate", 19, Kind::Time),
        Member::one("PrimaryRegion", 20, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::SecretListEntry {
    const MODEL: &'static Message = &SECRET_LIST_ENTRY;
}

static VALIDATION_ERRORS_ENTRY: Message = Message {
    members: &[
        Member::one("CheckName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ErrorMessage", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ValidationErrorsEntry {
    const MODEL: &'static Message = &VALIDATION_ERRORS_ENTRY;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 6] = [
            &super::DURATION_TYPE,
            &super::FILTER_VALUE_STRING_TYPE,
            &super::REGION_TYPE,
            &super::RESOURCE_POLICY_NAME_TYPE,
            &super::ROTATION_TOKEN_TYPE,
            &super::SCHEDULE_EXPRESSION_TYPE,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
