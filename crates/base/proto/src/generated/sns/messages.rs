//! AWS's model of the messages of sns.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::constraints::{ANY_BLOB, ANY_TEXT, Length, Text};
use crate::model::{Kind, Member, Message, Model};
use crate::sns::v1;

static AMAZON_RESOURCE_NAME: Text = Text::any().min(1).max(1011);
static PHONE_NUMBER: Text = Text::any().sensitive();
static TAG_KEY: Text = Text::any().min(1).max(128);
static TAG_VALUE: Text = Text::any().max(256);

static ADD_PERMISSION_REQUEST: Message = Message {
    members: &[
        Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("Label", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::list("AWSAccountId", 3, Kind::Text(&ANY_TEXT), Length::any()).required(),
        Member::list("ActionName", 4, Kind::Text(&ANY_TEXT), Length::any()).required(),
    ],
};
impl Model for v1::AddPermissionRequest {
    const MODEL: &'static Message = &ADD_PERMISSION_REQUEST;
}

static ADD_PERMISSION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::AddPermissionResponse {
    const MODEL: &'static Message = &ADD_PERMISSION_RESPONSE;
}

static CONFIRM_SUBSCRIPTION_REQUEST: Message = Message {
    members: &[
        Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("Token", 2, Kind::Text(&ANY_TEXT)).required().hidden(),
        Member::one("AuthenticateOnUnsubscribe", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ConfirmSubscriptionRequest {
    const MODEL: &'static Message = &CONFIRM_SUBSCRIPTION_REQUEST;
}

static CONFIRM_SUBSCRIPTION_RESPONSE: Message =
    Message { members: &[Member::one("SubscriptionArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::ConfirmSubscriptionResponse {
    const MODEL: &'static Message = &CONFIRM_SUBSCRIPTION_RESPONSE;
}

static CREATE_TOPIC_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::map("Attributes", 2, Kind::Text(&ANY_TEXT)),
        Member::list("Tags", 3, Kind::Structure(&TAG), Length::any()),
        Member::one("DataProtectionPolicy", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::CreateTopicRequest {
    const MODEL: &'static Message = &CREATE_TOPIC_REQUEST;
}

static CREATE_TOPIC_RESPONSE: Message = Message { members: &[Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::CreateTopicResponse {
    const MODEL: &'static Message = &CREATE_TOPIC_RESPONSE;
}

static DELETE_TOPIC_REQUEST: Message =
    Message { members: &[Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::DeleteTopicRequest {
    const MODEL: &'static Message = &DELETE_TOPIC_REQUEST;
}

static DELETE_TOPIC_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteTopicResponse {
    const MODEL: &'static Message = &DELETE_TOPIC_RESPONSE;
}

static GET_SUBSCRIPTION_ATTRIBUTES_REQUEST: Message =
    Message { members: &[Member::one("SubscriptionArn", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::GetSubscriptionAttributesRequest {
    const MODEL: &'static Message = &GET_SUBSCRIPTION_ATTRIBUTES_REQUEST;
}

static GET_SUBSCRIPTION_ATTRIBUTES_RESPONSE: Message =
    Message { members: &[Member::map("Attributes", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::GetSubscriptionAttributesResponse {
    const MODEL: &'static Message = &GET_SUBSCRIPTION_ATTRIBUTES_RESPONSE;
}

static GET_TOPIC_ATTRIBUTES_REQUEST: Message =
    Message { members: &[Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::GetTopicAttributesRequest {
    const MODEL: &'static Message = &GET_TOPIC_ATTRIBUTES_REQUEST;
}

static GET_TOPIC_ATTRIBUTES_RESPONSE: Message =
    Message { members: &[Member::map("Attributes", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::GetTopicAttributesResponse {
    const MODEL: &'static Message = &GET_TOPIC_ATTRIBUTES_RESPONSE;
}

static LIST_SUBSCRIPTIONS_REQUEST: Message =
    Message { members: &[Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden()] };
impl Model for v1::ListSubscriptionsRequest {
    const MODEL: &'static Message = &LIST_SUBSCRIPTIONS_REQUEST;
}

static LIST_SUBSCRIPTIONS_RESPONSE: Message = Message {
    members: &[
        Member::list("Subscriptions", 1, Kind::Structure(&SUBSCRIPTION), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListSubscriptionsResponse {
    const MODEL: &'static Message = &LIST_SUBSCRIPTIONS_RESPONSE;
}

static LIST_SUBSCRIPTIONS_BY_TOPIC_REQUEST: Message = Message {
    members: &[
        Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListSubscriptionsByTopicRequest {
    const MODEL: &'static Message = &LIST_SUBSCRIPTIONS_BY_TOPIC_REQUEST;
}

static LIST_SUBSCRIPTIONS_BY_TOPIC_RESPONSE: Message = Message {
    members: &[
        Member::list("Subscriptions", 1, Kind::Structure(&SUBSCRIPTION), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListSubscriptionsByTopicResponse {
    const MODEL: &'static Message = &LIST_SUBSCRIPTIONS_BY_TOPIC_RESPONSE;
}

static LIST_TAGS_FOR_RESOURCE_REQUEST: Message =
    Message { members: &[Member::one("ResourceArn", 1, Kind::Text(&AMAZON_RESOURCE_NAME)).required()] };
impl Model for v1::ListTagsForResourceRequest {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_REQUEST;
}

static LIST_TAGS_FOR_RESOURCE_RESPONSE: Message =
    Message { members: &[Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty()] };
impl Model for v1::ListTagsForResourceResponse {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_RESPONSE;
}

static LIST_TOPICS_REQUEST: Message =
    Message { members: &[Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden()] };
impl Model for v1::ListTopicsRequest {
    const MODEL: &'static Message = &LIST_TOPICS_REQUEST;
}

static LIST_TOPICS_RESPONSE: Message = Message {
    members: &[
        Member::list("Topics", 1, Kind::Structure(&TOPIC), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListTopicsResponse {
    const MODEL: &'static Message = &LIST_TOPICS_RESPONSE;
}

static PUBLISH_REQUEST: Message = Message {
    members: &[
        Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("TargetArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("PhoneNumber", 3, Kind::Text(&PHONE_NUMBER)).hidden(),
        Member::one("Message", 4, Kind::Text(&ANY_TEXT)).required().hidden(),
        Member::one("Subject", 5, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("MessageStructure", 6, Kind::Text(&ANY_TEXT)),
        Member::map("MessageAttributes", 7, Kind::Structure(&MESSAGE_ATTRIBUTE_VALUE)).hidden(),
        Member::one("MessageDeduplicationId", 8, Kind::Text(&ANY_TEXT)),
        Member::one("MessageGroupId", 9, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PublishRequest {
    const MODEL: &'static Message = &PUBLISH_REQUEST;
}

static PUBLISH_RESPONSE: Message = Message {
    members: &[
        Member::one("MessageId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SequenceNumber", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PublishResponse {
    const MODEL: &'static Message = &PUBLISH_RESPONSE;
}

static PUBLISH_BATCH_REQUEST: Message = Message {
    members: &[
        Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::list("PublishBatchRequestEntries", 2, Kind::Structure(&PUBLISH_BATCH_REQUEST_ENTRY), Length::any())
            .required(),
    ],
};
impl Model for v1::PublishBatchRequest {
    const MODEL: &'static Message = &PUBLISH_BATCH_REQUEST;
}

static PUBLISH_BATCH_RESPONSE: Message = Message {
    members: &[
        Member::list("Successful", 1, Kind::Structure(&PUBLISH_BATCH_RESULT_ENTRY), Length::any()).written_empty(),
        Member::list("Failed", 2, Kind::Structure(&BATCH_RESULT_ERROR_ENTRY), Length::any()).written_empty(),
    ],
};
impl Model for v1::PublishBatchResponse {
    const MODEL: &'static Message = &PUBLISH_BATCH_RESPONSE;
}

static REMOVE_PERMISSION_REQUEST: Message = Message {
    members: &[
        Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("Label", 2, Kind::Text(&ANY_TEXT)).required(),
    ],
};
impl Model for v1::RemovePermissionRequest {
    const MODEL: &'static Message = &REMOVE_PERMISSION_REQUEST;
}

static REMOVE_PERMISSION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RemovePermissionResponse {
    const MODEL: &'static Message = &REMOVE_PERMISSION_RESPONSE;
}

static SET_SUBSCRIPTION_ATTRIBUTES_REQUEST: Message = Message {
    members: &[
        Member::one("SubscriptionArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("AttributeName", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::one("AttributeValue", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::SetSubscriptionAttributesRequest {
    const MODEL: &'static Message = &SET_SUBSCRIPTION_ATTRIBUTES_REQUEST;
}

static SET_SUBSCRIPTION_ATTRIBUTES_RESPONSE: Message = Message { members: &[] };
impl Model for v1::SetSubscriptionAttributesResponse {
    const MODEL: &'static Message = &SET_SUBSCRIPTION_ATTRIBUTES_RESPONSE;
}

static SET_TOPIC_ATTRIBUTES_REQUEST: Message = Message {
    members: &[
        Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("AttributeName", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::one("AttributeValue", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::SetTopicAttributesRequest {
    const MODEL: &'static Message = &SET_TOPIC_ATTRIBUTES_REQUEST;
}

static SET_TOPIC_ATTRIBUTES_RESPONSE: Message = Message { members: &[] };
impl Model for v1::SetTopicAttributesResponse {
    const MODEL: &'static Message = &SET_TOPIC_ATTRIBUTES_RESPONSE;
}

static SUBSCRIBE_REQUEST: Message = Message {
    members: &[
        Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("Protocol", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::one("Endpoint", 3, Kind::Text(&ANY_TEXT)).hidden(),
        Member::map("Attributes", 4, Kind::Text(&ANY_TEXT)),
        Member::one("ReturnSubscriptionArn", 5, Kind::Truth),
    ],
};
impl Model for v1::SubscribeRequest {
    const MODEL: &'static Message = &SUBSCRIBE_REQUEST;
}

static SUBSCRIBE_RESPONSE: Message = Message { members: &[Member::one("SubscriptionArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::SubscribeResponse {
    const MODEL: &'static Message = &SUBSCRIBE_RESPONSE;
}

static TAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceArn", 1, Kind::Text(&AMAZON_RESOURCE_NAME)).required(),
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

static UNSUBSCRIBE_REQUEST: Message =
    Message { members: &[Member::one("SubscriptionArn", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::UnsubscribeRequest {
    const MODEL: &'static Message = &UNSUBSCRIBE_REQUEST;
}

static UNSUBSCRIBE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UnsubscribeResponse {
    const MODEL: &'static Message = &UNSUBSCRIBE_RESPONSE;
}

static UNTAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceArn", 1, Kind::Text(&AMAZON_RESOURCE_NAME)).required(),
        Member::list("TagKeys", 2, Kind::Text(&TAG_KEY), Length::any()).required(),
    ],
};
impl Model for v1::UntagResourceRequest {
    const MODEL: &'static Message = &UNTAG_RESOURCE_REQUEST;
}

static UNTAG_RESOURCE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagResourceResponse {
    const MODEL: &'static Message = &UNTAG_RESOURCE_RESPONSE;
}

static TAG: Message = Message {
    members: &[
        Member::one("Key", 1, Kind::Text(&TAG_KEY)).required(),
        Member::one("Value", 2, Kind::Text(&TAG_VALUE)).required(),
    ],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static MESSAGE_ATTRIBUTE_VALUE: Message = Message {
    members: &[
        Member::one("DataType", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("StringValue", 2, Kind::Text(&ANY_TEXT)),
        Member::one("BinaryValue", 3, Kind::Blob(&ANY_BLOB)).hidden(),
    ],
};
impl Model for v1::MessageAttributeValue {
    const MODEL: &'static Message = &MESSAGE_ATTRIBUTE_VALUE;
}

static PUBLISH_BATCH_REQUEST_ENTRY: Message = Message {
    members: &[
        Member::one("Id", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("Message", 2, Kind::Text(&ANY_TEXT)).required().hidden(),
        Member::one("Subject", 3, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("MessageStructure", 4, Kind::Text(&ANY_TEXT)),
        Member::map("MessageAttributes", 5, Kind::Structure(&MESSAGE_ATTRIBUTE_VALUE)).hidden(),
        Member::one("MessageDeduplicationId", 6, Kind::Text(&ANY_TEXT)),
        Member::one("MessageGroupId", 7, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PublishBatchRequestEntry {
    const MODEL: &'static Message = &PUBLISH_BATCH_REQUEST_ENTRY;
}

static SUBSCRIPTION: Message = Message {
    members: &[
        Member::one("SubscriptionArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Owner", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Protocol", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Endpoint", 4, Kind::Text(&ANY_TEXT)),
        Member::one("TopicArn", 5, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::Subscription {
    const MODEL: &'static Message = &SUBSCRIPTION;
}

static TOPIC: Message = Message { members: &[Member::one("TopicArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::Topic {
    const MODEL: &'static Message = &TOPIC;
}

static PUBLISH_BATCH_RESULT_ENTRY: Message = Message {
    members: &[
        Member::one("Id", 1, Kind::Text(&ANY_TEXT)),
        Member::one("MessageId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("SequenceNumber", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PublishBatchResultEntry {
    const MODEL: &'static Message = &PUBLISH_BATCH_RESULT_ENTRY;
}

static BATCH_RESULT_ERROR_ENTRY: Message = Message {
    members: &[
        Member::one("Id", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Code", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Message", 3, Kind::Text(&ANY_TEXT)),
        Member::one("SenderFault", 4, Kind::Truth),
    ],
};
impl Model for v1::BatchResultErrorEntry {
    const MODEL: &'static Message = &BATCH_RESULT_ERROR_ENTRY;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 0] = [];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
