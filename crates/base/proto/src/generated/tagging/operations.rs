//! The operations of tagging.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::operation::{Operation, OperationInfo, ServiceInfo};
use crate::tagging::v1;

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "tagging",
    target_prefix: "ResourceGroupsTaggingAPI_20170126",
    grpc_service: "lockstep.tagging.v1.TaggingService",
    api_version: "2017-01-26",
    xml_namespace: "",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 1] = [OperationInfo { name: "GetResources", has_output: true, http: None }];

impl Operation for v1::GetResourcesRequest {
    type Output = v1::GetResourcesResponse;
    const SERVICE: &'static str = "tagging";
    const NAME: &'static str = "GetResources";
}
