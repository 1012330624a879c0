//! The operations of cloudtrail.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::cloudtrail::v1;
use crate::operation::{Operation, OperationInfo, ServiceInfo};

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "cloudtrail",
    target_prefix: "com.amazonaws.cloudtrail.v20131101.CloudTrail_20131101",
    grpc_service: "lockstep.cloudtrail.v1.CloudTrailService",
    api_version: "2013-11-01",
    xml_namespace: "",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 16] = [
    OperationInfo { name: "AddTags", has_output: true, http: None },
    OperationInfo { name: "CreateTrail", has_output: true, http: None },
    OperationInfo { name: "DeleteTrail", has_output: true, http: None },
    OperationInfo { name: "DescribeTrails", has_output: true, http: None },
    OperationInfo { name: "GetEventSelectors", has_output: true, http: None },
    OperationInfo { name: "GetTrail", has_output: true, http: None },
    OperationInfo { name: "GetTrailStatus", has_output: true, http: None },
    OperationInfo { name: "ListPublicKeys", has_output: true, http: None },
    OperationInfo { name: "ListTags", has_output: true, http: None },
    OperationInfo { name: "ListTrails", has_output: true, http: None },
    OperationInfo { name: "LookupEvents", has_output: true, http: None },
    OperationInfo { name: "PutEventSelectors", has_output: true, http: None },
    OperationInfo { name: "RemoveTags", has_output: true, http: None },
    OperationInfo { name: "StartLogging", has_output: true, http: None },
    OperationInfo { name: "StopLogging", has_output: true, http: None },
    OperationInfo { name: "UpdateTrail", has_output: true, http: None },
];

impl Operation for v1::AddTagsRequest {
    type Output = v1::AddTagsResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "AddTags";
}

impl Operation for v1::CreateTrailRequest {
    type Output = v1::CreateTrailResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "CreateTrail";
}

impl Operation for v1::DeleteTrailRequest {
    type Output = v1::DeleteTrailResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "DeleteTrail";
}

impl Operation for v1::DescribeTrailsRequest {
    type Output = v1::DescribeTrailsResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "DescribeTrails";
}

impl Operation for v1::GetEventSelectorsRequest {
    type Output = v1::GetEventSelectorsResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "GetEventSelectors";
}

impl Operation for v1::GetTrailRequest {
    type Output = v1::GetTrailResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "GetTrail";
}

impl Operation for v1::GetTrailStatusRequest {
    type Output = v1::GetTrailStatusResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "GetTrailStatus";
}

impl Operation for v1::ListPublicKeysRequest {
    type Output = v1::ListPublicKeysResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "ListPublicKeys";
}

impl Operation for v1::ListTagsRequest {
    type Output = v1::ListTagsResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "ListTags";
}

impl Operation for v1::ListTrailsRequest {
    type Output = v1::ListTrailsResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "ListTrails";
}

impl Operation for v1::LookupEventsRequest {
    type Output = v1::LookupEventsResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "LookupEvents";
}

impl Operation for v1::PutEventSelectorsRequest {
    type Output = v1::PutEventSelectorsResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "PutEventSelectors";
}

impl Operation for v1::RemoveTagsRequest {
    type Output = v1::RemoveTagsResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "RemoveTags";
}

impl Operation for v1::StartLoggingRequest {
    type Output = v1::StartLoggingResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "StartLogging";
}

impl Operation for v1::StopLoggingRequest {
    type Output = v1::StopLoggingResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "StopLogging";
}

impl Operation for v1::UpdateTrailRequest {
    type Output = v1::UpdateTrailResponse;
    const SERVICE: &'static str = "cloudtrail";
    const NAME: &'static str = "UpdateTrail";
}
