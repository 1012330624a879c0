//! AWS's model of the messages of cloudtrail.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::cloudtrail::v1;
use crate::constraints::{ANY_BLOB, ANY_TEXT, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::model::{Kind, Member, Message, Model};

static LOOKUP_ATTRIBUTE_VALUE: Text = Text::any().min(1).max(2000);
static MAX_RESULTS: Number = Number::any().min(1).max(50);
static OPERATOR_VALUE: Text = Text::matching(".+", ".+").min(1).max(2048);
static SELECTOR_FIELD: Text = Text::matching("[\\w|\\d|\\.|_]+", "[0-9A-Za-z_|0-9|\\.|_]+").min(1).max(1000);
static SELECTOR_NAME: Text = Text::matching(".*", ".*").max(1000);
static TAG_KEY: Text = Text::any().min(1).max(128);
static TAG_VALUE: Text = Text::any().min(1).max(256);

static ADD_TAGS_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceId", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::list("TagsList", 2, Kind::Structure(&TAG), Length::any().max(200)).required(),
    ],
};
impl Model for v1::AddTagsRequest {
    const MODEL: &'static Message = &ADD_TAGS_REQUEST;
}

static ADD_TAGS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::AddTagsResponse {
    const MODEL: &'static Message = &ADD_TAGS_RESPONSE;
}

static CREATE_TRAIL_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("S3BucketName", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::one("S3KeyPrefix", 3, Kind::Text(&ANY_TEXT)),
        Member::one("SnsTopicName", 4, Kind::Text(&ANY_TEXT)),
        Member::one("IncludeGlobalServiceEvents", 5, Kind::Truth),
        Member::one("IsMultiRegionTrail", 6, Kind::Truth),
        Member::one("EnableLogFileValidation", 7, Kind::Truth),
        Member::one("CloudWatchLogsLogGroupArn", 8, Kind::Text(&ANY_TEXT)),
        Member::one("CloudWatchLogsRoleArn", 9, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyId", 10, Kind::Text(&ANY_TEXT)),
        Member::one("IsOrganizationTrail", 11, Kind::Truth),
        Member::list("TagsList", 12, Kind::Structure(&TAG), Length::any().max(200)),
        Member::one("RecursiveLogging", 13, Kind::Truth),
    ],
};
impl Model for v1::CreateTrailRequest {
    const MODEL: &'static Message = &CREATE_TRAIL_REQUEST;
}

static CREATE_TRAIL_RESPONSE: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("S3BucketName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("S3KeyPrefix", 3, Kind::Text(&ANY_TEXT)),
        Member::one("SnsTopicName", 4, Kind::Text(&ANY_TEXT)),
        Member::one("SnsTopicARN", 5, Kind::Text(&ANY_TEXT)),
        Member::one("IncludeGlobalServiceEvents", 6, Kind::Truth),
        Member::one("IsMultiRegionTrail", 7, Kind::Truth),
        Member::one("TrailARN", 8, Kind::Text(&ANY_TEXT)),
        Member::one("LogFileValidationEnabled", 9, Kind::Truth),
        Member::one("CloudWatchLogsLogGroupArn", 10, Kind::Text(&ANY_TEXT)),
        Member::one("CloudWatchLogsRoleArn", 11, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyId", 12, Kind::Text(&ANY_TEXT)),
        Member::one("IsOrganizationTrail", 13, Kind::Truth),
        Member::one("RecursiveLogging", 14, Kind::Truth),
    ],
};
impl Model for v1::CreateTrailResponse {
    const MODEL: &'static Message = &CREATE_TRAIL_RESPONSE;
}

static DELETE_TRAIL_REQUEST: Message = Message { members: &[Member::one("Name", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::DeleteTrailRequest {
    const MODEL: &'static Message = &DELETE_TRAIL_REQUEST;
}

static DELETE_TRAIL_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteTrailResponse {
    const MODEL: &'static Message = &DELETE_TRAIL_RESPONSE;
}

static DESCRIBE_TRAILS_REQUEST: Message = Message {
    members: &[
        Member::list("trailNameList", 1, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("includeShadowTrails", 2, Kind::Truth),
    ],
};
impl Model for v1::DescribeTrailsRequest {
    const MODEL: &'static Message = &DESCRIBE_TRAILS_REQUEST;
}

static DESCRIBE_TRAILS_RESPONSE: Message =
    Message { members: &[Member::list("trailList", 1, Kind::Structure(&TRAIL), Length::any()).written_empty()] };
impl Model for v1::DescribeTrailsResponse {
    const MODEL: &'static Message = &DESCRIBE_TRAILS_RESPONSE;
}

static GET_EVENT_SELECTORS_REQUEST: Message =
    Message { members: &[Member::one("TrailName", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::GetEventSelectorsRequest {
    const MODEL: &'static Message = &GET_EVENT_SELECTORS_REQUEST;
}

static GET_EVENT_SELECTORS_RESPONSE: Message = Message {
    members: &[
        Member::one("TrailARN", 1, Kind::Text(&ANY_TEXT)),
        Member::list("EventSelectors", 2, Kind::Structure(&EVENT_SELECTOR), Length::any()),
        Member::list("AdvancedEventSelectors", 3, Kind::Structure(&ADVANCED_EVENT_SELECTOR), Length::any()),
    ],
};
impl Model for v1::GetEventSelectorsResponse {
    const MODEL: &'static Message = &GET_EVENT_SELECTORS_RESPONSE;
}

static GET_TRAIL_REQUEST: Message = Message { members: &[Member::one("Name", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::GetTrailRequest {
    const MODEL: &'static Message = &GET_TRAIL_REQUEST;
}

static GET_TRAIL_RESPONSE: Message = Message { members: &[Member::one("Trail", 1, Kind::Structure(&TRAIL))] };
impl Model for v1::GetTrailResponse {
    const MODEL: &'static Message = &GET_TRAIL_RESPONSE;
}

static GET_TRAIL_STATUS_REQUEST: Message =
    Message { members: &[Member::one("Name", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::GetTrailStatusRequest {
    const MODEL: &'static Message = &GET_TRAIL_STATUS_REQUEST;
}

static GET_TRAIL_STATUS_RESPONSE: Message = Message {
    members: &[
        Member::one("IsLogging", 1, Kind::Truth),
        Member::one("LatestDeliveryError", 2, Kind::Text(&ANY_TEXT)),
        Member::one("LatestNotificationError", 3, Kind::Text(&ANY_TEXT)),
        Member::one("LatestDeliveryTime", 4, Kind::Time),
        Member::one("LatestNotificationTime", 5, Kind::Time),
        Member::one("StartLoggingTime", 6, Kind::Time),
        Member::one("StopLoggingTime", 7, Kind::Time),
        Member::one("LatestCloudWatchLogsDeliveryError", 8, Kind::Text(&ANY_TEXT)),
        Member::one("LatestCloudWatchLogsDeliveryTime", 9, Kind::Time),
        Member::one("LatestDigestDeliveryTime", 10, Kind::Time),
        Member::one("LatestDigestDeliveryError", 11, Kind::Text(&ANY_TEXT)),
        Member::one("LatestDeliveryAttemptTime", 12, Kind::Text(&ANY_TEXT)),
        Member::one("LatestNotificationAttemptTime", 13, Kind::Text(&ANY_TEXT)),
        Member::one("LatestNotificationAttemptSucceeded", 14, Kind::Text(&ANY_TEXT)),
        Member::one("LatestDeliveryAttemptSucceeded", 15, Kind::Text(&ANY_TEXT)),
        Member::one("TimeLoggingStarted", 16, Kind::Text(&ANY_TEXT)),
        Member::one("TimeLoggingStopped", 17, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetTrailStatusResponse {
    const MODEL: &'static Message = &GET_TRAIL_STATUS_RESPONSE;
}

static LIST_PUBLIC_KEYS_REQUEST: Message = Message {
    members: &[
        Member::one("StartTime", 1, Kind::Time),
        Member::one("EndTime", 2, Kind::Time),
        Member::one("NextToken", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListPublicKeysRequest {
    const MODEL: &'static Message = &LIST_PUBLIC_KEYS_REQUEST;
}

static LIST_PUBLIC_KEYS_RESPONSE: Message = Message {
    members: &[
        Member::list("PublicKeyList", 1, Kind::Structure(&PUBLIC_KEY), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListPublicKeysResponse {
    const MODEL: &'static Message = &LIST_PUBLIC_KEYS_RESPONSE;
}

static LIST_TAGS_REQUEST: Message = Message {
    members: &[
        Member::list("ResourceIdList", 1, Kind::Text(&ANY_TEXT), Length::any()).required(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListTagsRequest {
    const MODEL: &'static Message = &LIST_TAGS_REQUEST;
}

static LIST_TAGS_RESPONSE: Message = Message {
    members: &[
        Member::list("ResourceTagList", 1, Kind::Structure(&RESOURCE_TAG), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListTagsResponse {
    const MODEL: &'static Message = &LIST_TAGS_RESPONSE;
}

static LIST_TRAILS_REQUEST: Message =
    Message { members: &[Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden()] };
impl Model for v1::ListTrailsRequest {
    const MODEL: &'static Message = &LIST_TRAILS_REQUEST;
}

static LIST_TRAILS_RESPONSE: Message = Message {
    members: &[
        Member::list("Trails", 1, Kind::Structure(&TRAIL_INFO), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListTrailsResponse {
    const MODEL: &'static Message = &LIST_TRAILS_RESPONSE;
}

static LOOKUP_EVENTS_REQUEST: Message = Message {
    members: &[
        Member::list("LookupAttributes", 1, Kind::Structure(&LOOKUP_ATTRIBUTE), Length::any()),
        Member::one("StartTime", 2, Kind::Time),
        Member::one("EndTime", 3, Kind::Time),
        Member::one("EventCategory", 4, Kind::Enumeration(v1::EventCategory::NAMES)),
        Member::one("MaxResults", 5, Kind::Integer(&MAX_RESULTS)),
        Member::one("NextToken", 6, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::LookupEventsRequest {
    const MODEL: &'static Message = &LOOKUP_EVENTS_REQUEST;
}

static LOOKUP_EVENTS_RESPONSE: Message = Message {
    members: &[
        Member::list("Events", 1, Kind::Structure(&EVENT), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::LookupEventsResponse {
    const MODEL: &'static Message = &LOOKUP_EVENTS_RESPONSE;
}

static PUT_EVENT_SELECTORS_REQUEST: Message = Message {
    members: &[
        Member::one("TrailName", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::list("EventSelectors", 2, Kind::Structure(&EVENT_SELECTOR), Length::any()),
        Member::list("AdvancedEventSelectors", 3, Kind::Structure(&ADVANCED_EVENT_SELECTOR), Length::any()),
    ],
};
impl Model for v1::PutEventSelectorsRequest {
    const MODEL: &'static Message = &PUT_EVENT_SELECTORS_REQUEST;
}

static PUT_EVENT_SELECTORS_RESPONSE: Message = Message {
    members: &[
        Member::one("TrailARN", 1, Kind::Text(&ANY_TEXT)),
        Member::list("EventSelectors", 2, Kind::Structure(&EVENT_SELECTOR), Length::any()),
        Member::list("AdvancedEventSelectors", 3, Kind::Structure(&ADVANCED_EVENT_SELECTOR), Length::any()),
    ],
};
impl Model for v1::PutEventSelectorsResponse {
    const MODEL: &'static Message = &PUT_EVENT_SELECTORS_RESPONSE;
}

static REMOVE_TAGS_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceId", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::list("TagsList", 2, Kind::Structure(&TAG), Length::any().max(200)).required(),
    ],
};
impl Model for v1::RemoveTagsRequest {
    const MODEL: &'static Message = &REMOVE_TAGS_REQUEST;
}

static REMOVE_TAGS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RemoveTagsResponse {
    const MODEL: &'static Message = &REMOVE_TAGS_RESPONSE;
}

static START_LOGGING_REQUEST: Message =
    Message { members: &[Member::one("Name", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::StartLoggingRequest {
    const MODEL: &'static Message = &START_LOGGING_REQUEST;
}

static START_LOGGING_RESPONSE: Message = Message { members: &[] };
impl Model for v1::StartLoggingResponse {
    const MODEL: &'static Message = &START_LOGGING_RESPONSE;
}

static STOP_LOGGING_REQUEST: Message = Message { members: &[Member::one("Name", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::StopLoggingRequest {
    const MODEL: &'static Message = &STOP_LOGGING_REQUEST;
}

static STOP_LOGGING_RESPONSE: Message = Message { members: &[] };
impl Model for v1::StopLoggingResponse {
    const MODEL: &'static Message = &STOP_LOGGING_RESPONSE;
}

static UPDATE_TRAIL_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("S3BucketName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("S3KeyPrefix", 3, Kind::Text(&ANY_TEXT)),
        Member::one("SnsTopicName", 4, Kind::Text(&ANY_TEXT)),
        Member::one("IncludeGlobalServiceEvents", 5, Kind::Truth),
        Member::one("IsMultiRegionTrail", 6, Kind::Truth),
        Member::one("EnableLogFileValidation", 7, Kind::Truth),
        Member::one("CloudWatchLogsLogGroupArn", 8, Kind::Text(&ANY_TEXT)),
        Member::one("CloudWatchLogsRoleArn", 9, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyId", 10, Kind::Text(&ANY_TEXT)),
        Member::one("IsOrganizationTrail", 11, Kind::Truth),
        Member::one("RecursiveLogging", 12, Kind::Truth),
    ],
};
impl Model for v1::UpdateTrailRequest {
    const MODEL: &'static Message = &UPDATE_TRAIL_REQUEST;
}

static UPDATE_TRAIL_RESPONSE: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("S3BucketName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("S3KeyPrefix", 3, Kind::Text(&ANY_TEXT)),
        Member::one("SnsTopicName", 4, Kind::Text(&ANY_TEXT)),
        Member::one("SnsTopicARN", 5, Kind::Text(&ANY_TEXT)),
        Member::one("IncludeGlobalServiceEvents", 6, Kind::Truth),
        Member::one("IsMultiRegionTrail", 7, Kind::Truth),
        Member::one("TrailARN", 8, Kind::Text(&ANY_TEXT)),
        Member::one("LogFileValidationEnabled", 9, Kind::Truth),
        Member::one("CloudWatchLogsLogGroupArn", 10, Kind::Text(&ANY_TEXT)),
        Member::one("CloudWatchLogsRoleArn", 11, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyId", 12, Kind::Text(&ANY_TEXT)),
        Member::one("IsOrganizationTrail", 13, Kind::Truth),
        Member::one("RecursiveLogging", 14, Kind::Truth),
    ],
};
impl Model for v1::UpdateTrailResponse {
    const MODEL: &'static Message = &UPDATE_TRAIL_RESPONSE;
}

static TAG: Message = Message {
    members: &[Member::one("Key", 1, Kind::Text(&TAG_KEY)).required(), Member::one("Value", 2, Kind::Text(&TAG_VALUE))],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static LOOKUP_ATTRIBUTE: Message = Message {
    members: &[
        Member::one("AttributeKey", 1, Kind::Enumeration(v1::LookupAttributeKey::NAMES)).required(),
        Member::one("AttributeValue", 2, Kind::Text(&LOOKUP_ATTRIBUTE_VALUE)).required(),
    ],
};
impl Model for v1::LookupAttribute {
    const MODEL: &'static Message = &LOOKUP_ATTRIBUTE;
}

static DATA_RESOURCE: Message = Message {
    members: &[
        Member::one("Type", 1, Kind::Text(&ANY_TEXT)),
        Member::list("Values", 2, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::DataResource {
    const MODEL: &'static Message = &DATA_RESOURCE;
}

static EVENT_SELECTOR: Message = Message {
    members: &[
        Member::one("ReadWriteType", 1, Kind::Enumeration(v1::ReadWriteType::NAMES)),
        Member::one("IncludeManagementEvents", 2, Kind::Truth),
        Member::list("DataResources", 3, Kind::Structure(&DATA_RESOURCE), Length::any()).written_empty(),
        Member::list("ExcludeManagementEventSources", 4, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
    ],
};
impl Model for v1::EventSelector {
    const MODEL: &'static Message = &EVENT_SELECTOR;
}

static ADVANCED_FIELD_SELECTOR: Message = Message {
    members: &[
        Member::one("Field", 1, Kind::Text(&SELECTOR_FIELD)).required(),
        Member::list("Equals", 2, Kind::Text(&OPERATOR_VALUE), Length::any().min(1)),
        Member::list("StartsWith", 3, Kind::Text(&OPERATOR_VALUE), Length::any().min(1)),
        Member::list("EndsWith", 4, Kind::Text(&OPERATOR_VALUE), Length::any().min(1)),
        Member::list("NotEquals", 5, Kind::Text(&OPERATOR_VALUE), Length::any().min(1)),
        Member::list("NotStartsWith", 6, Kind::Text(&OPERATOR_VALUE), Length::any().min(1)),
        Member::list("NotEndsWith", 7, Kind::Text(&OPERATOR_VALUE), Length::any().min(1)),
    ],
};
impl Model for v1::AdvancedFieldSelector {
    const MODEL: &'static Message = &ADVANCED_FIELD_SELECTOR;
}

static ADVANCED_EVENT_SELECTOR: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&SELECTOR_NAME)),
        Member::list("FieldSelectors", 2, Kind::Structure(&ADVANCED_FIELD_SELECTOR), Length::any().min(1)).required(),
    ],
};
impl Model for v1::AdvancedEventSelector {
    const MODEL: &'static Message = &ADVANCED_EVENT_SELECTOR;
}

static TRAIL: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("S3BucketName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("S3KeyPrefix", 3, Kind::Text(&ANY_TEXT)),
        Member::one("SnsTopicName", 4, Kind::Text(&ANY_TEXT)),
        Member::one("SnsTopicARN", 5, Kind::Text(&ANY_TEXT)),
        Member::one("IncludeGlobalServiceEvents", 6, Kind::Truth),
        Member::one("IsMultiRegionTrail", 7, Kind::Truth),
        Member::one("HomeRegion", 8, Kind::Text(&ANY_TEXT)),
        Member::one("TrailARN", 9, Kind::Text(&ANY_TEXT)),
        Member::one("LogFileValidationEnabled", 10, Kind::Truth),
        Member::one("CloudWatchLogsLogGroupArn", 11, Kind::Text(&ANY_TEXT)),
        Member::one("CloudWatchLogsRoleArn", 12, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyId", 13, Kind::Text(&ANY_TEXT)),
        Member::one("HasCustomEventSelectors", 14, Kind::Truth),
        Member::one("HasInsightSelectors", 15, Kind::Truth),
        Member::one("IsOrganizationTrail", 16, Kind::Truth),
        Member::one("RecursiveLogging", 17, Kind::Truth),
    ],
};
impl Model for v1::Trail {
    const MODEL: &'static Message = &TRAIL;
}

static PUBLIC_KEY: Message = Message {
    members: &[
        Member::one("Value", 1, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("ValidityStartTime", 2, Kind::Time),
        Member::one("ValidityEndTime", 3, Kind::Time),
        Member::one("Fingerprint", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PublicKey {
    const MODEL: &'static Message = &PUBLIC_KEY;
}

static RESOURCE_TAG: Message = Message {
    members: &[
        Member::one("ResourceId", 1, Kind::Text(&ANY_TEXT)),
        Member::list("TagsList", 2, Kind::Structure(&TAG), Length::any()).written_empty(),
    ],
};
impl Model for v1::ResourceTag {
    const MODEL: &'static Message = &RESOURCE_TAG;
}

static TRAIL_INFO: Message = Message {
    members: &[
        Member::one("TrailARN", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("HomeRegion", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::TrailInfo {
    const MODEL: &'static Message = &TRAIL_INFO;
}

static RESOURCE: Message = Message {
    members: &[
        Member::one("ResourceType", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ResourceName", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::Resource {
    const MODEL: &'static Message = &RESOURCE;
}

static EVENT: Message = Message {
    members: &[
        Member::one("EventId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("EventName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ReadOnly", 3, Kind::Text(&ANY_TEXT)),
        Member::one("AccessKeyId", 4, Kind::Text(&ANY_TEXT)),
        Member::one("EventTime", 5, Kind::Time),
        Member::one("EventSource", 6, Kind::Text(&ANY_TEXT)),
        Member::one("Username", 7, Kind::Text(&ANY_TEXT)),
        Member::list("Resources", 8, Kind::Structure(&RESOURCE), Length::any()).written_empty(),
        Member::one("CloudTrailEvent", 9, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::Event {
    const MODEL: &'static Message = &EVENT;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 3] =
            [&super::OPERATOR_VALUE, &super::SELECTOR_FIELD, &super::SELECTOR_NAME];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
