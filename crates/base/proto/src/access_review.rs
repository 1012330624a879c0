//! Reviews, grants and offboardings, which AWS does not have. Their messages are in `proto/api/access_review`.

mod grants;
mod history;

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Text};
pub use crate::messages::access_review::v1;
use crate::model::{Kind, Member, Message};
use crate::{Model, Operation, OperationInfo, ServiceInfo};

/// The service, over gRPC and AWS JSON.
pub static SERVICE: ServiceInfo = ServiceInfo {
    name: "lockstep",
    target_prefix: "LockstepAccessReview",
    grpc_service: "lockstep.accessreview.v1.AccessReviewService",
    api_version: "",
    xml_namespace: "",
    operations: &[
        OperationInfo { name: v1::CheckPolicyRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::GetAccessHistoryRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::GetOwnAccessRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::GrantAccessRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::ListAccessGrantsRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::ListReadersRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::OffboardPersonRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::PlanAccessRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::RevokeAccessRequest::NAME, has_output: true, http: None },
    ],
};

const TEXT: Kind = Kind::Text(&ANY_TEXT);
const COUNT: Kind = Kind::Integer(&ANY_NUMBER);

static NAME: Text = Text::any().max(2_048);
/// The limit of IAM's model.
static POLICY: Text = Text::any().max(131_072);

static LIST_REQUEST: Message = Message {
    members: &[
        Member::one("SecretId", 1, TEXT),
        Member::one("ParameterName", 2, TEXT),
        Member::one("KeyId", 3, TEXT),
        Member::one("Path", 4, Kind::Text(&NAME)),
    ],
};

static LIST_RESPONSE: Message = Message {
    members: &[
        Member::one("Arn", 1, TEXT),
        Member::list("Readers", 2, Kind::Structure(&READER), Length::any()),
        Member::list("Warnings", 3, TEXT, Length::any()),
        Member::one("ValueCount", 4, COUNT),
    ],
};

static READER: Message = Message {
    members: &[
        Member::one("Principal", 1, TEXT),
        Member::one("Kind", 2, TEXT),
        Member::one("Through", 3, TEXT),
        Member::list("Actions", 4, TEXT, Length::any()),
        Member::list("Reasons", 5, TEXT, Length::any()),
        Member::list("Conditions", 6, TEXT, Length::any()),
        Member::one("ValueCount", 7, COUNT),
        Member::list("Resources", 8, TEXT, Length::any()),
        Member::one("Summary", 9, TEXT),
    ],
};

static PLAN_REQUEST: Message = Message {
    members: &[
        Member::one("Principal", 1, Kind::Text(&NAME)).required(),
        Member::list("Scopes", 2, Kind::Text(&NAME), Length::any().max(50)),
        Member::one("Access", 3, Kind::Text(&NAME)),
        Member::list("AttachedPolicies", 4, Kind::Text(&POLICY), Length::any().max(100)),
        Member::list("DetachedPolicyArns", 5, Kind::Text(&NAME), Length::any().max(200)),
        Member::one("OmitPossible", 6, Kind::Truth),
    ],
};

static PLAN_RESPONSE: Message = Message {
    members: &[
        Member::list("Scopes", 1, Kind::Structure(&SCOPE_PLAN), Length::any()),
        Member::list("NotChecked", 2, TEXT, Length::any()),
    ],
};

static SCOPE_PLAN: Message = Message {
    members: &[
        Member::one("Scope", 1, TEXT),
        Member::one("ValueCount", 2, COUNT),
        Member::list("Unknown", 3, TEXT, Length::any()).written_empty(),
        Member::one("Verdict", 4, TEXT),
        Member::list("Obstacles", 5, Kind::Structure(&ACCESS), Length::any()).written_empty(),
        Member::list("Possible", 6, Kind::Structure(&ACCESS), Length::any()).written_empty(),
        Member::list("BypassedDenies", 7, Kind::Structure(&ACCESS), Length::any()).written_empty(),
    ],
};

static ACCESS: Message = Message {
    members: &[
        Member::one("Action", 1, TEXT),
        Member::one("Resource", 2, TEXT),
        Member::list("Policies", 3, TEXT, Length::any()).written_empty(),
        Member::list("DependsOn", 4, TEXT, Length::any()).written_empty(),
    ],
};

static CHECK_REQUEST: Message = Message {
    members: &[
        Member::one("Policy", 1, Kind::Text(&POLICY)).required(),
        Member::one("Kind", 2, Kind::Text(&NAME)).required(),
        Member::one("Arn", 3, Kind::Text(&NAME)),
    ],
};

static CHECK_RESPONSE: Message =
    Message { members: &[Member::list("Warnings", 1, TEXT, Length::any()).written_empty()] };

impl Model for v1::CheckPolicyRequest {
    const MODEL: &'static Message = &CHECK_REQUEST;
}

impl Model for v1::CheckPolicyResponse {
    const MODEL: &'static Message = &CHECK_RESPONSE;
}

impl Operation for v1::CheckPolicyRequest {
    type Output = v1::CheckPolicyResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "CheckPolicy";
}

impl Model for v1::ListReadersRequest {
    const MODEL: &'static Message = &LIST_REQUEST;
}

impl Model for v1::ListReadersResponse {
    const MODEL: &'static Message = &LIST_RESPONSE;
}

impl Operation for v1::ListReadersRequest {
    type Output = v1::ListReadersResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "ListReaders";
}

impl Model for v1::PlanAccessRequest {
    const MODEL: &'static Message = &PLAN_REQUEST;
}

impl Model for v1::PlanAccessResponse {
    const MODEL: &'static Message = &PLAN_RESPONSE;
}

impl Operation for v1::PlanAccessRequest {
    type Output = v1::PlanAccessResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "PlanAccess";
}
