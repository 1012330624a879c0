//! The operations on the cluster and on accounts, which AWS does not have. Their messages are in `proto/api/cluster`.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length};
pub use crate::messages::cluster::v1;
use crate::model::{Kind, Member, Message};
use crate::{Model, Operation, OperationInfo, ServiceInfo};

/// The service, over gRPC and AWS JSON.
pub static SERVICE: ServiceInfo = ServiceInfo {
    name: "lockstep",
    target_prefix: "Lockstep",
    grpc_service: "lockstep.cluster.v1.ClusterService",
    api_version: "",
    xml_namespace: "",
    operations: &[
        OperationInfo { name: v1::DescribeClusterRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::ListQuotasRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::ListIdentityRegionsRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::DescribeAccountRequest::NAME, has_output: true, http: None },
    ],
};

const TEXT: Kind = Kind::Text(&ANY_TEXT);
const NUMBER: Kind = Kind::Long(&ANY_NUMBER);

static EMPTY: Message = Message { members: &[] };
static CLUSTER: Message = Message {
    members: &[
        Member::one("Region", 1, TEXT),
        Member::one("FailuresSurvivable", 2, NUMBER),
        Member::list("Nodes", 3, Kind::Structure(&NODE), Length::any()),
        Member::list("OtherRegions", 4, Kind::Structure(&REGION), Length::any()),
    ],
};
static NODE: Message = Message {
    members: &[
        Member::one("NodeId", 1, NUMBER),
        Member::one("Name", 2, TEXT),
        Member::one("Zone", 3, TEXT),
        Member::one("Health", 4, TEXT),
        Member::one("Reason", 5, TEXT),
        Member::one("Role", 6, TEXT),
        Member::one("Term", 7, NUMBER),
        Member::one("Applied", 8, NUMBER),
        Member::one("Lag", 9, NUMBER),
        Member::one("DiskFull", 10, Kind::Truth),
        Member::one("Endpoint", 11, TEXT),
        Member::one("Version", 12, TEXT),
        Member::one("DiskBytes", 13, NUMBER),
        Member::one("DiskFreeBytes", 14, NUMBER),
        Member::one("CertificateEndsAt", 15, NUMBER),
    ],
};
static REGION: Message = Message {
    members: &[
        Member::one("Region", 1, TEXT),
        Member::one("Changes", 2, NUMBER),
        Member::one("BehindMillis", 3, NUMBER),
        Member::one("Failure", 4, TEXT),
    ],
};
static QUOTAS: Message = Message { members: &[Member::list("Quotas", 1, Kind::Structure(&QUOTA), Length::any())] };
static QUOTA: Message = Message {
    members: &[Member::one("Name", 1, TEXT), Member::one("Used", 2, NUMBER), Member::one("Limit", 3, NUMBER)],
};
static IDENTITY_REGIONS: Message =
    Message { members: &[Member::list("Regions", 1, Kind::Structure(&IDENTITY_REGION), Length::any())] };
static IDENTITY_REGION: Message = Message { members: &[Member::one("Region", 1, TEXT), Member::one("Doubt", 2, TEXT)] };
static ACCOUNT: Message = Message {
    members: &[
        Member::one("Account", 1, TEXT),
        Member::one("Name", 2, TEXT),
        Member::one("OrganizationId", 3, TEXT),
        Member::one("StoredBytes", 4, NUMBER),
        Member::one("RecentMinutes", 5, NUMBER),
        Member::list("RecentCalls", 6, Kind::Structure(&OPERATION_USE), Length::any()),
        Member::one("IsIncomplete", 7, Kind::Truth),
    ],
};
static OPERATION_USE: Message = Message {
    members: &[
        Member::one("Operation", 1, TEXT),
        Member::one("Calls", 2, NUMBER),
        Member::one("ThrottledCalls", 3, NUMBER),
        Member::one("RateName", 4, TEXT),
        Member::one("RateCalls", 5, NUMBER),
        Member::one("RateSeconds", 6, NUMBER),
    ],
};

impl Model for v1::DescribeAccountRequest {
    const MODEL: &'static Message = &EMPTY;
}

impl Model for v1::DescribeAccountResponse {
    const MODEL: &'static Message = &ACCOUNT;
}

impl Model for v1::DescribeClusterRequest {
    const MODEL: &'static Message = &EMPTY;
}

impl Model for v1::DescribeClusterResponse {
    const MODEL: &'static Message = &CLUSTER;
}

impl Model for v1::ListQuotasRequest {
    const MODEL: &'static Message = &EMPTY;
}

impl Model for v1::ListQuotasResponse {
    const MODEL: &'static Message = &QUOTAS;
}

impl Model for v1::ListIdentityRegionsRequest {
    const MODEL: &'static Message = &EMPTY;
}

impl Model for v1::ListIdentityRegionsResponse {
    const MODEL: &'static Message = &IDENTITY_REGIONS;
}

impl Operation for v1::DescribeClusterRequest {
    type Output = v1::DescribeClusterResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "DescribeCluster";
}

impl Operation for v1::ListQuotasRequest {
    type Output = v1::ListQuotasResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "ListQuotas";
}

impl Operation for v1::ListIdentityRegionsRequest {
    type Output = v1::ListIdentityRegionsResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "ListIdentityRegions";
}

impl Operation for v1::DescribeAccountRequest {
    type Output = v1::DescribeAccountResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "DescribeAccount";
}
