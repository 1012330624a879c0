//! The operations of monitoring.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::cloudwatch::v1;
use crate::operation::{Operation, OperationInfo, ServiceInfo};

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "monitoring",
    target_prefix: "GraniteServiceVersion20100801",
    grpc_service: "lockstep.cloudwatch.v1.CloudWatchService",
    api_version: "2010-08-01",
    xml_namespace: "http://monitoring.amazonaws.com/doc/2010-08-01/",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 15] = [
    OperationInfo { name: "DeleteAlarms", has_output: false, http: None },
    OperationInfo { name: "DescribeAlarmHistory", has_output: true, http: None },
    OperationInfo { name: "DescribeAlarms", has_output: true, http: None },
    OperationInfo { name: "DescribeAlarmsForMetric", has_output: true, http: None },
    OperationInfo { name: "DisableAlarmActions", has_output: false, http: None },
    OperationInfo { name: "EnableAlarmActions", has_output: false, http: None },
    OperationInfo { name: "GetMetricData", has_output: true, http: None },
    OperationInfo { name: "GetMetricStatistics", has_output: true, http: None },
    OperationInfo { name: "ListMetrics", has_output: true, http: None },
    OperationInfo { name: "ListTagsForResource", has_output: true, http: None },
    OperationInfo { name: "PutMetricAlarm", has_output: false, http: None },
    OperationInfo { name: "PutMetricData", has_output: false, http: None },
    OperationInfo { name: "SetAlarmState", has_output: false, http: None },
    OperationInfo { name: "TagResource", has_output: true, http: None },
    OperationInfo { name: "UntagResource", has_output: true, http: None },
];

impl Operation for v1::DeleteAlarmsRequest {
    type Output = v1::DeleteAlarmsResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "DeleteAlarms";
}

impl Operation for v1::DescribeAlarmHistoryRequest {
    type Output = v1::DescribeAlarmHistoryResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "DescribeAlarmHistory";
}

impl Operation for v1::DescribeAlarmsRequest {
    type Output = v1::DescribeAlarmsResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "DescribeAlarms";
}

impl Operation for v1::DescribeAlarmsForMetricRequest {
    type Output = v1::DescribeAlarmsForMetricResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "DescribeAlarmsForMetric";
}

impl Operation for v1::DisableAlarmActionsRequest {
    type Output = v1::DisableAlarmActionsResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "DisableAlarmActions";
}

impl Operation for v1::EnableAlarmActionsRequest {
    type Output = v1::EnableAlarmActionsResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "EnableAlarmActions";
}

impl Operation for v1::GetMetricDataRequest {
    type Output = v1::GetMetricDataResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "GetMetricData";
}

impl Operation for v1::GetMetricStatisticsRequest {
    type Output = v1::GetMetricStatisticsResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "GetMetricStatistics";
}

impl Operation for v1::ListMetricsRequest {
    type Output = v1::ListMetricsResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "ListMetrics";
}

impl Operation for v1::ListTagsForResourceRequest {
    type Output = v1::ListTagsForResourceResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "ListTagsForResource";
}

impl Operation for v1::PutMetricAlarmRequest {
    type Output = v1::PutMetricAlarmResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "PutMetricAlarm";
}

impl Operation for v1::PutMetricDataRequest {
    type Output = v1::PutMetricDataResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "PutMetricData";
}

impl Operation for v1::SetAlarmStateRequest {
    type Output = v1::SetAlarmStateResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "SetAlarmState";
}

impl Operation for v1::TagResourceRequest {
    type Output = v1::TagResourceResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "TagResource";
}

impl Operation for v1::UntagResourceRequest {
    type Output = v1::UntagResourceResponse;
    const SERVICE: &'static str = "monitoring";
    const NAME: &'static str = "UntagResource";
}
