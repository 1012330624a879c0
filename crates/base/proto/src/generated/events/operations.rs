//! The operations of events.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::events::v1;
use crate::operation::{Operation, OperationInfo, ServiceInfo};

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "events",
    target_prefix: "AWSEvents",
    grpc_service: "lockstep.events.v1.EventsService",
    api_version: "2015-10-07",
    xml_namespace: "",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 22] = [
    OperationInfo { name: "CreateEventBus", has_output: true, http: None },
    OperationInfo { name: "DeleteEventBus", has_output: false, http: None },
    OperationInfo { name: "DeleteRule", has_output: false, http: None },
    OperationInfo { name: "DescribeEventBus", has_output: true, http: None },
    OperationInfo { name: "DescribeRule", has_output: true, http: None },
    OperationInfo { name: "DisableRule", has_output: false, http: None },
    OperationInfo { name: "EnableRule", has_output: false, http: None },
    OperationInfo { name: "ListEventBuses", has_output: true, http: None },
    OperationInfo { name: "ListRuleNamesByTarget", has_output: true, http: None },
    OperationInfo { name: "ListRules", has_output: true, http: None },
    OperationInfo { name: "ListTagsForResource", has_output: true, http: None },
    OperationInfo { name: "ListTargetsByRule", has_output: true, http: None },
    OperationInfo { name: "PutEvents", has_output: true, http: None },
    OperationInfo { name: "PutPermission", has_output: false, http: None },
    OperationInfo { name: "PutRule", has_output: true, http: None },
    OperationInfo { name: "PutTargets", has_output: true, http: None },
    OperationInfo { name: "RemovePermission", has_output: false, http: None },
    OperationInfo { name: "RemoveTargets", has_output: true, http: None },
    OperationInfo { name: "TagResource", has_output: true, http: None },
    OperationInfo { name: "TestEventPattern", has_output: true, http: None },
    OperationInfo { name: "UntagResource", has_output: true, http: None },
    OperationInfo { name: "UpdateEventBus", has_output: true, http: None },
];

impl Operation for v1::CreateEventBusRequest {
    type Output = v1::CreateEventBusResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "CreateEventBus";
}

impl Operation for v1::DeleteEventBusRequest {
    type Output = v1::DeleteEventBusResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "DeleteEventBus";
}

impl Operation for v1::DeleteRuleRequest {
    type Output = v1::DeleteRuleResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "DeleteRule";
}

impl Operation for v1::DescribeEventBusRequest {
    type Output = v1::DescribeEventBusResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "DescribeEventBus";
}

impl Operation for v1::DescribeRuleRequest {
    type Output = v1::DescribeRuleResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "DescribeRule";
}

impl Operation for v1::DisableRuleRequest {
    type Output = v1::DisableRuleResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "DisableRule";
}

impl Operation for v1::EnableRuleRequest {
    type Output = v1::EnableRuleResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "EnableRule";
}

impl Operation for v1::ListEventBusesRequest {
    type Output = v1::ListEventBusesResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "ListEventBuses";
}

impl Operation for v1::ListRuleNamesByTargetRequest {
    type Output = v1::ListRuleNamesByTargetResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "ListRuleNamesByTarget";
}

impl Operation for v1::ListRulesRequest {
    type Output = v1::ListRulesResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "ListRules";
}

impl Operation for v1::ListTagsForResourceRequest {
    type Output = v1::ListTagsForResourceResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "ListTagsForResource";
}

impl Operation for v1::ListTargetsByRuleRequest {
    type Output = v1::ListTargetsByRuleResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "ListTargetsByRule";
}

impl Operation for v1::PutEventsRequest {
    type Output = v1::PutEventsResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "PutEvents";
}

impl Operation for v1::PutPermissionRequest {
    type Output = v1::PutPermissionResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "PutPermission";
}

impl Operation for v1::PutRuleRequest {
    type Output = v1::PutRuleResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "PutRule";
}

impl Operation for v1::PutTargetsRequest {
    type Output = v1::PutTargetsResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "PutTargets";
}

impl Operation for v1::RemovePermissionRequest {
    type Output = v1::RemovePermissionResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "RemovePermission";
}

impl Operation for v1::RemoveTargetsRequest {
    type Output = v1::RemoveTargetsResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "RemoveTargets";
}

impl Operation for v1::TagResourceRequest {
    type Output = v1::TagResourceResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "TagResource";
}

impl Operation for v1::TestEventPatternRequest {
    type Output = v1::TestEventPatternResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "TestEventPattern";
}

impl Operation for v1::UntagResourceRequest {
    type Output = v1::UntagResourceResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "UntagResource";
}

impl Operation for v1::UpdateEventBusRequest {
    type Output = v1::UpdateEventBusResponse;
    const SERVICE: &'static str = "events";
    const NAME: &'static str = "UpdateEventBus";
}
