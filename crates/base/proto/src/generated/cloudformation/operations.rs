//! The operations of cloudformation.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::cloudformation::v1;
use crate::operation::{Operation, OperationInfo, ServiceInfo};

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "cloudformation",
    target_prefix: "",
    grpc_service: "",
    api_version: "2010-05-15",
    xml_namespace: "http://cloudformation.amazonaws.com/doc/2010-05-15/",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 23] = [
    OperationInfo { name: "CancelUpdateStack", has_output: false, http: None },
    OperationInfo { name: "ContinueUpdateRollback", has_output: true, http: None },
    OperationInfo { name: "CreateChangeSet", has_output: true, http: None },
    OperationInfo { name: "CreateStack", has_output: true, http: None },
    OperationInfo { name: "DeleteChangeSet", has_output: true, http: None },
    OperationInfo { name: "DeleteStack", has_output: false, http: None },
    OperationInfo { name: "DescribeChangeSet", has_output: true, http: None },
    OperationInfo { name: "DescribeStackEvents", has_output: true, http: None },
    OperationInfo { name: "DescribeStackResource", has_output: true, http: None },
    OperationInfo { name: "DescribeStackResources", has_output: true, http: None },
    OperationInfo { name: "DescribeStacks", has_output: true, http: None },
    OperationInfo { name: "ExecuteChangeSet", has_output: true, http: None },
    OperationInfo { name: "GetTemplate", has_output: true, http: None },
    OperationInfo { name: "GetTemplateSummary", has_output: true, http: None },
    OperationInfo { name: "ListChangeSets", has_output: true, http: None },
    OperationInfo { name: "ListExports", has_output: true, http: None },
    OperationInfo { name: "ListImports", has_output: true, http: None },
    OperationInfo { name: "ListStackResources", has_output: true, http: None },
    OperationInfo { name: "ListStacks", has_output: true, http: None },
    OperationInfo { name: "RollbackStack", has_output: true, http: None },
    OperationInfo { name: "UpdateStack", has_output: true, http: None },
    OperationInfo { name: "UpdateTerminationProtection", has_output: true, http: None },
    OperationInfo { name: "ValidateTemplate", has_output: true, http: None },
];

impl Operation for v1::CancelUpdateStackRequest {
    type Output = v1::CancelUpdateStackResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "CancelUpdateStack";
}

impl Operation for v1::ContinueUpdateRollbackRequest {
    type Output = v1::ContinueUpdateRollbackResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "ContinueUpdateRollback";
}

impl Operation for v1::CreateChangeSetRequest {
    type Output = v1::CreateChangeSetResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "CreateChangeSet";
}

impl Operation for v1::CreateStackRequest {
    type Output = v1::CreateStackResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "CreateStack";
}

impl Operation for v1::DeleteChangeSetRequest {
    type Output = v1::DeleteChangeSetResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "DeleteChangeSet";
}

impl Operation for v1::DeleteStackRequest {
    type Output = v1::DeleteStackResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "DeleteStack";
}

impl Operation for v1::DescribeChangeSetRequest {
    type Output = v1::DescribeChangeSetResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "DescribeChangeSet";
}

impl Operation for v1::DescribeStackEventsRequest {
    type Output = v1::DescribeStackEventsResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "DescribeStackEvents";
}

impl Operation for v1::DescribeStackResourceRequest {
    type Output = v1::DescribeStackResourceResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "DescribeStackResource";
}

impl Operation for v1::DescribeStackResourcesRequest {
    type Output = v1::DescribeStackResourcesResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "DescribeStackResources";
}

impl Operation for v1::DescribeStacksRequest {
    type Output = v1::DescribeStacksResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "DescribeStacks";
}

impl Operation for v1::ExecuteChangeSetRequest {
    type Output = v1::ExecuteChangeSetResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "ExecuteChangeSet";
}

impl Operation for v1::GetTemplateRequest {
    type Output = v1::GetTemplateResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "GetTemplate";
}

impl Operation for v1::GetTemplateSummaryRequest {
    type Output = v1::GetTemplateSummaryResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "GetTemplateSummary";
}

impl Operation for v1::ListChangeSetsRequest {
    type Output = v1::ListChangeSetsResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "ListChangeSets";
}

impl Operation for v1::ListExportsRequest {
    type Output = v1::ListExportsResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "ListExports";
}

impl Operation for v1::ListImportsRequest {
    type Output = v1::ListImportsResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "ListImports";
}

impl Operation for v1::ListStackResourcesRequest {
    type Output = v1::ListStackResourcesResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "ListStackResources";
}

impl Operation for v1::ListStacksRequest {
    type Output = v1::ListStacksResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "ListStacks";
}

impl Operation for v1::RollbackStackRequest {
    type Output = v1::RollbackStackResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "RollbackStack";
}

impl Operation for v1::UpdateStackRequest {
    type Output = v1::UpdateStackResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "UpdateStack";
}

impl Operation for v1::UpdateTerminationProtectionRequest {
    type Output = v1::UpdateTerminationProtectionResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "UpdateTerminationProtection";
}

impl Operation for v1::ValidateTemplateRequest {
    type Output = v1::ValidateTemplateResponse;
    const SERVICE: &'static str = "cloudformation";
    const NAME: &'static str = "ValidateTemplate";
}
