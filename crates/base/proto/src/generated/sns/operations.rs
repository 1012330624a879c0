//! The operations of sns.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::operation::{Operation, OperationInfo, ServiceInfo};
use crate::sns::v1;

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "sns",
    target_prefix: "",
    grpc_service: "lockstep.sns.v1.SnsService",
    api_version: "2010-03-31",
    xml_namespace: "http://sns.amazonaws.com/doc/2010-03-31/",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 19] = [
    OperationInfo { name: "AddPermission", has_output: false, http: None },
    OperationInfo { name: "ConfirmSubscription", has_output: true, http: None },
    OperationInfo { name: "CreateTopic", has_output: true, http: None },
    OperationInfo { name: "DeleteTopic", has_output: false, http: None },
    OperationInfo { name: "GetSubscriptionAttributes", has_output: true, http: None },
    OperationInfo { name: "GetTopicAttributes", has_output: true, http: None },
    OperationInfo { name: "ListSubscriptions", has_output: true, http: None },
    OperationInfo { name: "ListSubscriptionsByTopic", has_output: true, http: None },
    OperationInfo { name: "ListTagsForResource", has_output: true, http: None },
    OperationInfo { name: "ListTopics", has_output: true, http: None },
    OperationInfo { name: "Publish", has_output: true, http: None },
    OperationInfo { name: "PublishBatch", has_output: true, http: None },
    OperationInfo { name: "RemovePermission", has_output: false, http: None },
    OperationInfo { name: "SetSubscriptionAttributes", has_output: false, http: None },
    OperationInfo { name: "SetTopicAttributes", has_output: false, http: None },
    OperationInfo { name: "Subscribe", has_output: true, http: None },
    OperationInfo { name: "TagResource", has_output: true, http: None },
    OperationInfo { name: "Unsubscribe", has_output: false, http: None },
    OperationInfo { name: "UntagResource", has_output: true, http: None },
];

impl Operation for v1::AddPermissionRequest {
    type Output = v1::AddPermissionResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "AddPermission";
}

impl Operation for v1::ConfirmSubscriptionRequest {
    type Output = v1::ConfirmSubscriptionResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "ConfirmSubscription";
}

impl Operation for v1::CreateTopicRequest {
    type Output = v1::CreateTopicResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "CreateTopic";
}

impl Operation for v1::DeleteTopicRequest {
    type Output = v1::DeleteTopicResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "DeleteTopic";
}

impl Operation for v1::GetSubscriptionAttributesRequest {
    type Output = v1::GetSubscriptionAttributesResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "GetSubscriptionAttributes";
}

impl Operation for v1::GetTopicAttributesRequest {
    type Output = v1::GetTopicAttributesResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "GetTopicAttributes";
}

impl Operation for v1::ListSubscriptionsRequest {
    type Output = v1::ListSubscriptionsResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "ListSubscriptions";
}

impl Operation for v1::ListSubscriptionsByTopicRequest {
    type Output = v1::ListSubscriptionsByTopicResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "ListSubscriptionsByTopic";
}

impl Operation for v1::ListTagsForResourceRequest {
    type Output = v1::ListTagsForResourceResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "ListTagsForResource";
}

impl Operation for v1::ListTopicsRequest {
    type Output = v1::ListTopicsResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "ListTopics";
}

impl Operation for v1::PublishRequest {
    type Output = v1::PublishResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "Publish";
}

impl Operation for v1::PublishBatchRequest {
    type Output = v1::PublishBatchResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "PublishBatch";
}

impl Operation for v1::RemovePermissionRequest {
    type Output = v1::RemovePermissionResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "RemovePermission";
}

impl Operation for v1::SetSubscriptionAttributesRequest {
    type Output = v1::SetSubscriptionAttributesResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "SetSubscriptionAttributes";
}

impl Operation for v1::SetTopicAttributesRequest {
    type Output = v1::SetTopicAttributesResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "SetTopicAttributes";
}

impl Operation for v1::SubscribeRequest {
    type Output = v1::SubscribeResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "Subscribe";
}

impl Operation for v1::TagResourceRequest {
    type Output = v1::TagResourceResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "TagResource";
}

impl Operation for v1::UnsubscribeRequest {
    type Output = v1::UnsubscribeResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "Unsubscribe";
}

impl Operation for v1::UntagResourceRequest {
    type Output = v1::UntagResourceResponse;
    const SERVICE: &'static str = "sns";
    const NAME: &'static str = "UntagResource";
}
