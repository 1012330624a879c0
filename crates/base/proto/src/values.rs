//! WriteValues and GetValues, which AWS does not have. Their messages are in `proto/api/values`.

#[doc(hidden)]
pub mod json_reads;

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Text};
pub use crate::messages::values::v1;
use crate::model::{Kind, Member, Message};
use crate::secretsmanager::v1 as secrets;
use crate::ssm::v1 as ssm;
use crate::{Model, Operation, OperationInfo, ServiceInfo};

/// The service, over gRPC and AWS JSON.
pub static SERVICE: ServiceInfo = ServiceInfo {
    name: "lockstep",
    target_prefix: "LockstepValues",
    grpc_service: "lockstep.values.v1.ValuesService",
    api_version: "",
    xml_namespace: "",
    operations: &[
        OperationInfo { name: v1::WriteValuesRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::GetValuesRequest::NAME, has_output: true, http: None },
    ],
};

/// Maximum number of writes in a call of WriteValues.
pub const WRITES_MAX: usize = 1_000;
/// Maximum number of reads in a call of GetValues.
pub const READS_MAX: usize = 10_000;
/// Maximum size of a request of either operation, as it is sent.
pub const REQUEST_BYTES_MAX: usize = 4 << 20;
/// Maximum size of the responses that GetValues collects, as protobuf.
pub const RESPONSE_BYTES_MAX: usize = 16 << 20;

const TEXT: Kind = Kind::Text(&ANY_TEXT);

static TOKEN: Text = Text::any().min(1).max(256);

// Audit records omit the lists, because each write and read has a record of its own.
static WRITE_REQUEST: Message = Message {
    members: &[
        Member::list("Writes", 1, Kind::Structure(&WRITE), Length::any().max(WRITES_MAX)).hidden(),
        Member::one("DryRun", 2, Kind::Truth),
    ],
};
static WRITE_RESPONSE: Message = Message {
    members: &[
        Member::list("Results", 1, Kind::Structure(&WRITE_RESULT), Length::any()).written_empty().hidden(),
        Member::one("ClusterId", 2, TEXT),
        Member::one("ChangeId", 3, TEXT),
    ],
};
static GET_REQUEST: Message =
    Message { members: &[Member::list("Reads", 1, Kind::Structure(&READ), Length::any().max(READS_MAX)).hidden()] };
static GET_RESPONSE: Message = Message {
    members: &[Member::list("Results", 1, Kind::Structure(&READ_RESULT), Length::any()).written_empty().hidden()],
};

static WRITE: Message = Message {
    members: &[
        Member::one("IfMatch", 1, Kind::Text(&TOKEN)),
        structure::<ssm::PutParameterRequest>("PutParameter", 2),
        structure::<ssm::DeleteParameterRequest>("DeleteParameter", 3),
        structure::<ssm::AddTagsToResourceRequest>("AddTagsToResource", 4),
        structure::<ssm::RemoveTagsFromResourceRequest>("RemoveTagsFromResource", 5),
        structure::<ssm::LabelParameterVersionRequest>("LabelParameterVersion", 6),
        structure::<ssm::UnlabelParameterVersionRequest>("UnlabelParameterVersion", 7),
        structure::<ssm::PutResourcePolicyRequest>("PutParameterPolicy", 8),
        structure::<ssm::DeleteResourcePolicyRequest>("DeleteParameterPolicy", 9),
        structure::<secrets::CreateSecretRequest>("CreateSecret", 10),
        structure::<secrets::PutSecretValueRequest>("PutSecretValue", 11),
        structure::<secrets::UpdateSecretRequest>("UpdateSecret", 12),
        structure::<secrets::UpdateSecretVersionStageRequest>("UpdateSecretVersionStage", 13),
        structure::<secrets::DeleteSecretRequest>("DeleteSecret", 14),
        structure::<secrets::RestoreSecretRequest>("RestoreSecret", 15),
        structure::<secrets::TagResourceRequest>("TagResource", 16),
        structure::<secrets::UntagResourceRequest>("UntagResource", 17),
        structure::<secrets::PutResourcePolicyRequest>("PutSecretPolicy", 18),
        structure::<secrets::DeleteResourcePolicyRequest>("DeleteSecretPolicy", 19),
        structure::<ssm::PutParameterRequest>("RollBackParameter", 20),
        Member::one("RestoredVersion", 21, Kind::Long(&ANY_NUMBER)),
    ],
};
static WRITE_RESULT: Message = Message {
    members: &[
        Member::one("Error", 1, Kind::Structure(&ERROR)),
        Member::one("Version", 2, Kind::Long(&ANY_NUMBER)),
        Member::one("VersionId", 3, TEXT),
        Member::one("ARN", 4, TEXT),
    ],
};
static READ: Message = Message {
    members: &[
        structure::<ssm::GetParametersByPathRequest>("GetParametersByPath", 2),
        structure::<ssm::GetParameterRequest>("GetParameter", 3),
        structure::<ssm::GetParametersRequest>("GetParameters", 4),
        structure::<ssm::GetParameterHistoryRequest>("GetParameterHistory", 5),
        structure::<ssm::DescribeParametersRequest>("DescribeParameters", 6),
        structure::<ssm::ListTagsForResourceRequest>("ListTagsForResource", 7),
        structure::<ssm::GetResourcePoliciesRequest>("GetParameterPolicies", 8),
        structure::<secrets::GetSecretValueRequest>("GetSecretValue", 9),
        structure::<secrets::BatchGetSecretValueRequest>("BatchGetSecretValue", 10),
        structure::<secrets::DescribeSecretRequest>("DescribeSecret", 11),
        structure::<secrets::ListSecretsRequest>("ListSecrets", 12),
        structure::<secrets::ListSecretVersionIdsRequest>("ListSecretVersionIds", 13),
        structure::<secrets::GetResourcePolicyRequest>("GetSecretPolicy", 14),
    ],
};
static READ_RESULT: Message = Message {
    members: &[
        Member::one("Error", 1, Kind::Structure(&ERROR)),
        structure::<ssm::GetParametersByPathResponse>("GetParametersByPath", 2),
        structure::<ssm::GetParameterResponse>("GetParameter", 3),
        structure::<ssm::GetParametersResponse>("GetParameters", 4),
        structure::<ssm::GetParameterHistoryResponse>("GetParameterHistory", 5),
        structure::<ssm::DescribeParametersResponse>("DescribeParameters", 6),
        structure::<ssm::ListTagsForResourceResponse>("ListTagsForResource", 7),
        structure::<ssm::GetResourcePoliciesResponse>("GetParameterPolicies", 8),
        structure::<secrets::GetSecretValueResponse>("GetSecretValue", 9),
        structure::<secrets::BatchGetSecretValueResponse>("BatchGetSecretValue", 10),
        structure::<secrets::DescribeSecretResponse>("DescribeSecret", 11),
        structure::<secrets::ListSecretsResponse>("ListSecrets", 12),
        structure::<secrets::ListSecretVersionIdsResponse>("ListSecretVersionIds", 13),
        structure::<secrets::GetResourcePolicyResponse>("GetSecretPolicy", 14),
    ],
};
static ERROR: Message = Message { members: &[Member::one("Code", 1, TEXT), Member::one("Message", 2, TEXT)] };

const fn structure<T: Model>(name: &'static str, number: u32) -> Member {
    Member::one(name, number, Kind::Structure(T::MODEL))
}

impl Model for v1::WriteValuesRequest {
    const MODEL: &'static Message = &WRITE_REQUEST;
    const SAFEGUARDS: &'static [&'static str] = &["DryRun", "IfMatch"];
}

impl Model for v1::WriteValuesResponse {
    const MODEL: &'static Message = &WRITE_RESPONSE;
}

impl Operation for v1::WriteValuesRequest {
    type Output = v1::WriteValuesResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "WriteValues";
}

impl Model for v1::GetValuesRequest {
    const MODEL: &'static Message = &GET_REQUEST;
}

impl Model for v1::GetValuesResponse {
    const MODEL: &'static Message = &GET_RESPONSE;
}

impl Operation for v1::GetValuesRequest {
    type Output = v1::GetValuesResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "GetValues";
}
