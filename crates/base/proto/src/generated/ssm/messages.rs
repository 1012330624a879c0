//! AWS's model of the messages of ssm.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::model::{Kind, Member, Message, Model};
use crate::ssm::v1;

static ALLOWED_PATTERN: Text = Text::any().max(1024);
static GET_PARAMETERS_BY_PATH_MAX_RESULTS: Number = Number::any().min(1).max(10);
static MAX_RESULTS: Number = Number::any().min(1).max(50);
static PARAMETERS_FILTER_VALUE: Text = Text::any().min(1).max(1024);
static PARAMETER_DATA_TYPE: Text = Text::any().max(128);
static PARAMETER_DESCRIPTION: Text = Text::any().max(1024);
static PARAMETER_KEY_ID: Text = Text::matching("^([a-zA-Z0-9:/_-]+)$", "^([a-zA-Z0-9:/_-]+)$").min(1).max(256);
static PARAMETER_LABEL: Text = Text::any().min(1).max(100);
static PARAMETER_POLICIES: Text = Text::any().min(1).max(4096);
static PARAMETER_STRING_FILTER_KEY: Text = Text::matching(
    "^(tag:.+|Name|Type|KeyId|Path|Label|Tier|DataType)$",
    "^(tag:.+|Name|Type|KeyId|Path|Label|Tier|DataType)$",
)
.min(1)
.max(132);
static PARAMETER_STRING_FILTER_VALUE: Text = Text::any().min(1).max(1024);
static PARAMETER_STRING_QUERY_OPTION: Text = Text::any().min(1).max(10);
static POLICY: Text = Text::matching("^(?!\\s*$).+", "(?s).*[^\\t\\n\\x0B\\x0C\\r ].*");
static PS_PARAMETER_NAME: Text = Text::any().min(1).max(2048);
static PS_PARAMETER_VALUE: Text = Text::any().sensitive();
static RESOURCE_ARN_STRING: Text = Text::any().min(20).max(2048);
static RESOURCE_POLICY_MAX_RESULTS: Number = Number::any().min(1).max(50);
static SERVICE_SETTING_ID: Text = Text::any().min(1).max(1000);
static SERVICE_SETTING_VALUE: Text = Text::any().min(1).max(4096);
static TAG_KEY: Text =
    Text::matching("^([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)$", "^([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)$").min(1).max(128);
static TAG_VALUE: Text =
    Text::matching("^([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)$", "^([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)$").max(256);

static ADD_TAGS_TO_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceType", 1, Kind::Enumeration(v1::ResourceTypeForTagging::NAMES)).required(),
        Member::one("ResourceId", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::list("Tags", 3, Kind::Structure(&TAG), Length::any().max(1000)).required(),
    ],
};
impl Model for v1::AddTagsToResourceRequest {
    const MODEL: &'static Message = &ADD_TAGS_TO_RESOURCE_REQUEST;
}

static ADD_TAGS_TO_RESOURCE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::AddTagsToResourceResponse {
    const MODEL: &'static Message = &ADD_TAGS_TO_RESOURCE_RESPONSE;
}

static DELETE_PARAMETER_REQUEST: Message =
    Message { members: &[Member::one("Name", 1, Kind::Text(&PS_PARAMETER_NAME)).required()] };
impl Model for v1::DeleteParameterRequest {
    const MODEL: &'static Message = &DELETE_PARAMETER_REQUEST;
}

static DELETE_PARAMETER_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteParameterResponse {
    const MODEL: &'static Message = &DELETE_PARAMETER_RESPONSE;
}

static DELETE_PARAMETERS_REQUEST: Message = Message {
    members: &[Member::list("Names", 1, Kind::Text(&PS_PARAMETER_NAME), Length::any().min(1).max(10)).required()],
};
impl Model for v1::DeleteParametersRequest {
    const MODEL: &'static Message = &DELETE_PARAMETERS_REQUEST;
}

static DELETE_PARAMETERS_RESPONSE: Message = Message {
    members: &[
        Member::list("DeletedParameters", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::list("InvalidParameters", 2, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
    ],
};
impl Model for v1::DeleteParametersResponse {
    const MODEL: &'static Message = &DELETE_PARAMETERS_RESPONSE;
}

static DELETE_RESOURCE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceArn", 1, Kind::Text(&RESOURCE_ARN_STRING)).required(),
        Member::one("PolicyId", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::one("PolicyHash", 3, Kind::Text(&ANY_TEXT)).required(),
        Member::one("DeletionMode", 4, Kind::Enumeration(v1::DeletionMode::NAMES)),
    ],
};
impl Model for v1::DeleteResourcePolicyRequest {
    const MODEL: &'static Message = &DELETE_RESOURCE_POLICY_REQUEST;
}

static DELETE_RESOURCE_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteResourcePolicyResponse {
    const MODEL: &'static Message = &DELETE_RESOURCE_POLICY_RESPONSE;
}

static DESCRIBE_PARAMETERS_REQUEST: Message = Message {
    members: &[
        Member::list("Filters", 1, Kind::Structure(&PARAMETERS_FILTER), Length::any()),
        Member::list("ParameterFilters", 2, Kind::Structure(&PARAMETER_STRING_FILTER), Length::any()),
        Member::one("MaxResults", 3, Kind::Integer(&MAX_RESULTS)),
        Member::one("NextToken", 4, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Shared", 5, Kind::Truth),
    ],
};
impl Model for v1::DescribeParametersRequest {
    const MODEL: &'static Message = &DESCRIBE_PARAMETERS_REQUEST;
}

static DESCRIBE_PARAMETERS_RESPONSE: Message = Message {
    members: &[
        Member::list("Parameters", 1, Kind::Structure(&PARAMETER_METADATA), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::DescribeParametersResponse {
    const MODEL: &'static Message = &DESCRIBE_PARAMETERS_RESPONSE;
}

static GET_PARAMETER_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&PS_PARAMETER_NAME)).required(),
        Member::one("WithDecryption", 2, Kind::Truth),
    ],
};
impl Model for v1::GetParameterRequest {
    const MODEL: &'static Message = &GET_PARAMETER_REQUEST;
}

static GET_PARAMETER_RESPONSE: Message =
    Message { members: &[Member::one("Parameter", 1, Kind::Structure(&PARAMETER))] };
impl Model for v1::GetParameterResponse {
    const MODEL: &'static Message = &GET_PARAMETER_RESPONSE;
}

static GET_PARAMETER_HISTORY_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&PS_PARAMETER_NAME)).required(),
        Member::one("WithDecryption", 2, Kind::Truth),
        Member::one("MaxResults", 3, Kind::Integer(&MAX_RESULTS)),
        Member::one("NextToken", 4, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::GetParameterHistoryRequest {
    const MODEL: &'static Message = &GET_PARAMETER_HISTORY_REQUEST;
}

static GET_PARAMETER_HISTORY_RESPONSE: Message = Message {
    members: &[
        Member::list("Parameters", 1, Kind::Structure(&PARAMETER_HISTORY), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::GetParameterHistoryResponse {
    const MODEL: &'static Message = &GET_PARAMETER_HISTORY_RESPONSE;
}

static GET_PARAMETERS_REQUEST: Message = Message {
    members: &[
        Member::list("Names", 1, Kind::Text(&PS_PARAMETER_NAME), Length::any().min(1).max(10)).required(),
        Member::one("WithDecryption", 2, Kind::Truth),
    ],
};
impl Model for v1::GetParametersRequest {
    const MODEL: &'static Message = &GET_PARAMETERS_REQUEST;
}

static GET_PARAMETERS_RESPONSE: Message = Message {
    members: &[
        Member::list("Parameters", 1, Kind::Structure(&PARAMETER), Length::any()).written_empty(),
        Member::list("InvalidParameters", 2, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
    ],
};
impl Model for v1::GetParametersResponse {
    const MODEL: &'static Message = &GET_PARAMETERS_RESPONSE;
}

static GET_PARAMETERS_BY_PATH_REQUEST: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&PS_PARAMETER_NAME)).required(),
        Member::one("Recursive", 2, Kind::Truth),
        Member::list("ParameterFilters", 3, Kind::Structure(&PARAMETER_STRING_FILTER), Length::any()),
        Member::one("WithDecryption", 4, Kind::Truth),
        Member::one("MaxResults", 5, Kind::Integer(&GET_PARAMETERS_BY_PATH_MAX_RESULTS)),
        Member::one("NextToken", 6, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::GetParametersByPathRequest {
    const MODEL: &'static Message = &GET_PARAMETERS_BY_PATH_REQUEST;
}

static GET_PARAMETERS_BY_PATH_RESPONSE: Message = Message {
    members: &[
        Member::list("Parameters", 1, Kind::Structure(&PARAMETER), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::GetParametersByPathResponse {
    const MODEL: &'static Message = &GET_PARAMETERS_BY_PATH_RESPONSE;
}

static GET_RESOURCE_POLICIES_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceArn", 1, Kind::Text(&RESOURCE_ARN_STRING)).required(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("MaxResults", 3, Kind::Integer(&RESOURCE_POLICY_MAX_RESULTS)),
    ],
};
impl Model for v1::GetResourcePoliciesRequest {
    const MODEL: &'static Message = &GET_RESOURCE_POLICIES_REQUEST;
}

static GET_RESOURCE_POLICIES_RESPONSE: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("Policies", 2, Kind::Structure(&GET_RESOURCE_POLICIES_RESPONSE_ENTRY), Length::any())
            .written_empty(),
    ],
};
impl Model for v1::GetResourcePoliciesResponse {
    const MODEL: &'static Message = &GET_RESOURCE_POLICIES_RESPONSE;
}

static GET_SERVICE_SETTING_REQUEST: Message =
    Message { members: &[Member::one("SettingId", 1, Kind::Text(&SERVICE_SETTING_ID)).required()] };
impl Model for v1::GetServiceSettingRequest {
    const MODEL: &'static Message = &GET_SERVICE_SETTING_REQUEST;
}

static GET_SERVICE_SETTING_RESPONSE: Message =
    Message { members: &[Member::one("ServiceSetting", 1, Kind::Structure(&SERVICE_SETTING))] };
impl Model for v1::GetServiceSettingResponse {
    const MODEL: &'static Message = &GET_SERVICE_SETTING_RESPONSE;
}

static LABEL_PARAMETER_VERSION_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&PS_PARAMETER_NAME)).required(),
        Member::one("ParameterVersion", 2, Kind::Long(&ANY_NUMBER)),
        Member::list("Labels", 3, Kind::Text(&PARAMETER_LABEL), Length::any().min(1).max(10)).required(),
    ],
};
impl Model for v1::LabelParameterVersionRequest {
    const MODEL: &'static Message = &LABEL_PARAMETER_VERSION_REQUEST;
}

static LABEL_PARAMETER_VERSION_RESPONSE: Message = Message {
    members: &[
        Member::list("InvalidLabels", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("ParameterVersion", 2, Kind::Long(&ANY_NUMBER)),
    ],
};
impl Model for v1::LabelParameterVersionResponse {
    const MODEL: &'static Message = &LABEL_PARAMETER_VERSION_RESPONSE;
}

static LIST_TAGS_FOR_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceType", 1, Kind::Enumeration(v1::ResourceTypeForTagging::NAMES)).required(),
        Member::one("ResourceId", 2, Kind::Text(&ANY_TEXT)).required(),
    ],
};
impl Model for v1::ListTagsForResourceRequest {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_REQUEST;
}

static LIST_TAGS_FOR_RESOURCE_RESPONSE: Message =
    Message { members: &[Member::list("TagList", 1, Kind::Structure(&TAG), Length::any()).written_empty()] };
impl Model for v1::ListTagsForResourceResponse {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_RESPONSE;
}

static PUT_PARAMETER_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&PS_PARAMETER_NAME)).required(),
        Member::one("Description", 2, Kind::Text(&PARAMETER_DESCRIPTION)),
        Member::one("Value", 3, Kind::Text(&PS_PARAMETER_VALUE)).required().hidden(),
        Member::one("Type", 4, Kind::Enumeration(v1::ParameterType::NAMES)),
        Member::one("KeyId", 5, Kind::Text(&PARAMETER_KEY_ID)),
        Member::one("Overwrite", 6, Kind::Truth),
        Member::one("AllowedPattern", 7, Kind::Text(&ALLOWED_PATTERN)),
        Member::list("Tags", 8, Kind::Structure(&TAG), Length::any().max(1000)),
        Member::one("Tier", 9, Kind::Enumeration(v1::ParameterTier::NAMES)),
        Member::one("Policies", 10, Kind::Text(&PARAMETER_POLICIES)),
        Member::one("DataType", 11, Kind::Text(&PARAMETER_DATA_TYPE)),
    ],
};
impl Model for v1::PutParameterRequest {
    const MODEL: &'static Message = &PUT_PARAMETER_REQUEST;
}

static PUT_PARAMETER_RESPONSE: Message = Message {
    members: &[
        Member::one("Version", 1, Kind::Long(&ANY_NUMBER)),
        Member::one("Tier", 2, Kind::Enumeration(v1::ParameterTier::NAMES)),
    ],
};
impl Model for v1::PutParameterResponse {
    const MODEL: &'static Message = &PUT_PARAMETER_RESPONSE;
}

static PUT_RESOURCE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceArn", 1, Kind::Text(&RESOURCE_ARN_STRING)).required(),
        Member::one("Policy", 2, Kind::Text(&POLICY)).required(),
        Member::one("PolicyId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyHash", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PutResourcePolicyRequest {
    const MODEL: &'static Message = &PUT_RESOURCE_POLICY_REQUEST;
}

static PUT_RESOURCE_POLICY_RESPONSE: Message = Message {
    members: &[Member::one("PolicyId", 1, Kind::Text(&ANY_TEXT)), Member::one("PolicyHash", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::PutResourcePolicyResponse {
    const MODEL: &'static Message = &PUT_RESOURCE_POLICY_RESPONSE;
}

static REMOVE_TAGS_FROM_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceType", 1, Kind::Enumeration(v1::ResourceTypeForTagging::NAMES)).required(),
        Member::one("ResourceId", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::list("TagKeys", 3, Kind::Text(&TAG_KEY), Length::any()).required(),
    ],
};
impl Model for v1::RemoveTagsFromResourceRequest {
    const MODEL: &'static Message = &REMOVE_TAGS_FROM_RESOURCE_REQUEST;
}

static REMOVE_TAGS_FROM_RESOURCE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RemoveTagsFromResourceResponse {
    const MODEL: &'static Message = &REMOVE_TAGS_FROM_RESOURCE_RESPONSE;
}

static RESET_SERVICE_SETTING_REQUEST: Message =
    Message { members: &[Member::one("SettingId", 1, Kind::Text(&SERVICE_SETTING_ID)).required()] };
impl Model for v1::ResetServiceSettingRequest {
    const MODEL: &'static Message = &RESET_SERVICE_SETTING_REQUEST;
}

static RESET_SERVICE_SETTING_RESPONSE: Message =
    Message { members: &[Member::one("ServiceSetting", 1, Kind::Structure(&SERVICE_SETTING))] };
impl Model for v1::ResetServiceSettingResponse {
    const MODEL: &'static Message = &RESET_SERVICE_SETTING_RESPONSE;
}

static UNLABEL_PARAMETER_VERSION_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&PS_PARAMETER_NAME)).required(),
        Member::one("ParameterVersion", 2, Kind::Long(&ANY_NUMBER)).required(),
        Member::list("Labels", 3, Kind::Text(&PARAMETER_LABEL), Length::any().min(1).max(10)).required(),
    ],
};
impl Model for v1::UnlabelParameterVersionRequest {
    const MODEL: &'static Message = &UNLABEL_PARAMETER_VERSION_REQUEST;
}

static UNLABEL_PARAMETER_VERSION_RESPONSE: Message = Message {
    members: &[
        Member::list("RemovedLabels", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::list("InvalidLabels", 2, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
    ],
};
impl Model for v1::UnlabelParameterVersionResponse {
    const MODEL: &'static Message = &UNLABEL_PARAMETER_VERSION_RESPONSE;
}

static UPDATE_SERVICE_SETTING_REQUEST: Message = Message {
    members: &[
        Member::one("SettingId", 1, Kind::Text(&SERVICE_SETTING_ID)).required(),
        Member::one("SettingValue", 2, Kind::Text(&SERVICE_SETTING_VALUE)).required(),
    ],
};
impl Model for v1::UpdateServiceSettingRequest {
    const MODEL: &'static Message = &UPDATE_SERVICE_SETTING_REQUEST;
}

static UPDATE_SERVICE_SETTING_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateServiceSettingResponse {
    const MODEL: &'static Message = &UPDATE_SERVICE_SETTING_RESPONSE;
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

static PARAMETERS_FILTER: Message = Message {
    members: &[
        Member::one("Key", 1, Kind::Enumeration(v1::ParametersFilterKey::NAMES)).required(),
        Member::list("Values", 2, Kind::Text(&PARAMETERS_FILTER_VALUE), Length::any().min(1).max(50)).required(),
    ],
};
impl Model for v1::ParametersFilter {
    const MODEL: &'static Message = &PARAMETERS_FILTER;
}

static PARAMETER_STRING_FILTER: Message = Message {
    members: &[
        Member::one("Key", 1, Kind::Text(&PARAMETER_STRING_FILTER_KEY)).required(),
        Member::one("Option", 2, Kind::Text(&PARAMETER_STRING_QUERY_OPTION)),
        Member::list("Values", 3, Kind::Text(&PARAMETER_STRING_FILTER_VALUE), Length::any().min(1).max(50)),
    ],
};
impl Model for v1::ParameterStringFilter {
    const MODEL: &'static Message = &PARAMETER_STRING_FILTER;
}

static PARAMETER_INLINE_POLICY: Message = Message {
    members: &[
        Member::one("PolicyText", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyType", 2, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyStatus", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ParameterInlinePolicy {
    const MODEL: &'static Message = &PARAMETER_INLINE_POLICY;
}

static PARAMETER_METADATA: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ARN", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Type", 3, Kind::Enumeration(v1::ParameterType::NAMES)),
        Member::one("KeyId", 4, Kind::Text(&ANY_TEXT)),
        Member::one("LastModifiedDate", 5, Kind::Time),
        Member::one("LastModifiedUser", 6, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 7, Kind::Text(&ANY_TEXT)),
        Member::one("AllowedPattern", 8, Kind::Text(&ANY_TEXT)),
        Member::one("Version", 9, Kind::Long(&ANY_NUMBER)),
        Member::one("Tier", 10, Kind::Enumeration(v1::ParameterTier::NAMES)),
        Member::list("Policies", 11, Kind::Structure(&PARAMETER_INLINE_POLICY), Length::any()).written_empty(),
        Member::one("DataType", 12, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ParameterMetadata {
    const MODEL: &'static Message = &PARAMETER_METADATA;
}

static PARAMETER: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Type", 2, Kind::Enumeration(v1::ParameterType::NAMES)),
        Member::one("Value", 3, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Version", 4, Kind::Long(&ANY_NUMBER)),
        Member::one("Selector", 5, Kind::Text(&ANY_TEXT)),
        Member::one("SourceResult", 6, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("LastModifiedDate", 7, Kind::Time),
        Member::one("ARN", 8, Kind::Text(&ANY_TEXT)),
        Member::one("DataType", 9, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::Parameter {
    const MODEL: &'static Message = &PARAMETER;
}

static PARAMETER_HISTORY: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Type", 2, Kind::Enumeration(v1::ParameterType::NAMES)),
        Member::one("KeyId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("LastModifiedDate", 4, Kind::Time),
        Member::one("LastModifiedUser", 5, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 6, Kind::Text(&ANY_TEXT)),
        Member::one("Value", 7, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("AllowedPattern", 8, Kind::Text(&ANY_TEXT)),
        Member::one("Version", 9, Kind::Long(&ANY_NUMBER)),
        Member::list("Labels", 10, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("Tier", 11, Kind::Enumeration(v1::ParameterTier::NAMES)),
        Member::list("Policies", 12, Kind::Structure(&PARAMETER_INLINE_POLICY), Length::any()).written_empty(),
        Member::one("DataType", 13, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ParameterHistory {
    const MODEL: &'static Message = &PARAMETER_HISTORY;
}

static GET_RESOURCE_POLICIES_RESPONSE_ENTRY: Message = Message {
    members: &[
        Member::one("PolicyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyHash", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Policy", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetResourcePoliciesResponseEntry {
    const MODEL: &'static Message = &GET_RESOURCE_POLICIES_RESPONSE_ENTRY;
}

static SERVICE_SETTING: Message = Message {
    members: &[
        Member::one("SettingId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SettingValue", 2, Kind::Text(&ANY_TEXT)),
        Member::one("LastModifiedDate", 3, Kind::Time),
        Member::one("LastModifiedUser", 4, Kind::Text(&ANY_TEXT)),
        Member::one("ARN", 5, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 6, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ServiceSetting {
    const MODEL: &'static Message = &SERVICE_SETTING;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 5] = [
            &super::PARAMETER_KEY_ID,
            &super::PARAMETER_STRING_FILTER_KEY,
            &super::POLICY,
            &super::TAG_KEY,
            &super::TAG_VALUE,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
