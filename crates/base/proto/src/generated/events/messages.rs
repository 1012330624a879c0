//! AWS's model of the messages of events.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::events::v1;
use crate::model::{Kind, Member, Message, Model};

static ACTION: Text = Text::matching("events:[a-zA-Z]+", "events:[a-zA-Z]+").min(1).max(64);
static ARN: Text = Text::any().min(1).max(1600);
static CAPACITY_PROVIDER: Text = Text::any().min(1).max(255);
static CAPACITY_PROVIDER_STRATEGY_ITEM_BASE: Number = Number::any().min(0).max(100000);
static CAPACITY_PROVIDER_STRATEGY_ITEM_WEIGHT: Number = Number::any().min(0).max(1000);
static DATABASE: Text = Text::any().min(1).max(64);
static DB_USER: Text = Text::any().min(1).max(128);
static ENDPOINT_ID: Text =
    Text::matching("^[A-Za-z0-9\\-]+[\\.][A-Za-z0-9\\-]+$", "^[A-Za-z0-9\\-]+[\\.][A-Za-z0-9\\-]+$").min(1).max(50);
static EVENT_BUS_DESCRIPTION: Text = Text::any().max(512);
static EVENT_BUS_NAME: Text = Text::matching("[/\\.\\-_A-Za-z0-9]+", "[/\\.\\-_A-Za-z0-9]+").min(1).max(256);
static EVENT_BUS_NAME_OR_ARN: Text = Text::matching(
    "(arn:aws[\\w-]*:events:[a-z]+-[a-z]+-[\\w-]+:[0-9]{12}:event-bus\\/)?[/\\.\\-_A-Za-z0-9]+",
    "(arn:aws[0-9A-Za-z_-]*:events:[a-z]+-[a-z]+-[0-9A-Za-z_-]+:[0-9]{12}:event-bus\\/)?[/\\.\\-_A-Za-z0-9]+",
)
.min(1)
.max(1600);
static EVENT_PATTERN: Text = Text::any().max(4096);
static EVENT_RESOURCE: Text = Text::any().max(2048);
static EVENT_SOURCE_NAME: Text =
    Text::matching("aws\\.partner(/[\\.\\-_A-Za-z0-9]+){2,}", "aws\\.partner(/[\\.\\-_A-Za-z0-9]+){2,}")
        .min(1)
        .max(256);
static GRAPH_QL_OPERATION: Text = Text::any().min(1).max(1048576).sensitive();
static HEADER_KEY: Text = Text::matching("^[!#$%&'*+-.^_`|~0-9a-zA-Z]+$", "^[!#$%&'*+-.^_`|~0-9a-zA-Z]+$").max(512);
static HEADER_VALUE: Text = Text::matching(
    "^[ \\t]*[\\x20-\\x7E]+([ \\t]+[\\x20-\\x7E]+)*[ \\t]*$",
    "^[ \\t]*[\\x20-\\x7E]+([ \\t]+[\\x20-\\x7E]+)*[ \\t]*$",
)
.max(512);
static INPUT_TRANSFORMER_PATH_KEY: Text = Text::matching("[A-Za-z0-9\\_\\-]+", "[A-Za-z0-9\\_\\-]+").min(1).max(256);
static KMS_KEY_IDENTIFIER: Text = Text::matching("^[a-zA-Z0-9_\\-/:]*$", "^[a-zA-Z0-9_\\-/:]*$").max(2048);
static LIMIT_MAX100: Number = Number::any().min(1).max(100);
static LIMIT_MIN1: Number = Number::any().min(1);
static MAXIMUM_EVENT_AGE_IN_SECONDS: Number = Number::any().min(60).max(86400);
static MAXIMUM_RETRY_ATTEMPTS: Number = Number::any().min(0).max(185);
static MESSAGE_GROUP_ID: Text = Text::any().max(100);
static NEXT_TOKEN: Text = Text::any().min(1).max(2048);
static NON_PARTNER_EVENT_BUS_NAME: Text = Text::matching("[\\.\\-_A-Za-z0-9]+", "[\\.\\-_A-Za-z0-9]+").min(1).max(256);
static NON_PARTNER_EVENT_BUS_NAME_OR_ARN: Text = Text::matching(
    "(arn:aws[\\w-]*:events:[a-z]+-[a-z]+-[\\w-]+:[0-9]{12}:event-bus\\/)?[\\.\\-_A-Za-z0-9]+",
    "(arn:aws[0-9A-Za-z_-]*:events:[a-z]+-[a-z]+-[0-9A-Za-z_-]+:[0-9]{12}:event-bus\\/)?[\\.\\-_A-Za-z0-9]+",
)
.min(1)
.max(1600);
static PATH_PARAMETER: Text = Text::matching("^(?!\\s*$).+", "(?s).*[^\\t\\n\\x0B\\x0C\\r ].*");
static PLACEMENT_CONSTRAINT_EXPRESSION: Text = Text::any().max(2000);
static PLACEMENT_STRATEGY_FIELD: Text = Text::any().max(255);
static PRINCIPAL: Text = Text::matching("(\\d{12}|\\*)", "([0-9]{12}|\\*)").min(1).max(12);
static QUERY_STRING_KEY: Text = Text::matching("[^\\x00-\\x1F\\x7F]+", "[^\\x00-\\x1F\\x7F]+").max(512);
static QUERY_STRING_VALUE: Text =
    Text::matching("[^\\x00-\\x09\\x0B\\x0C\\x0E-\\x1F\\x7F]+", "[^\\x00-\\x09\\x0B\\x0C\\x0E-\\x1F\\x7F]+").max(512);
static REDSHIFT_SECRET_MANAGER_ARN: Text = Text::matching(
    "(^arn:aws([a-z]|\\-)*:secretsmanager:[a-z0-9-.]+:.*)|(\\$(\\.[\\w_-]+(\\[(\\d+|\\*)\\])*)*)",
    "(^arn:aws([a-z]|\\-)*:secretsmanager:[a-z0-9-.]+:.*)|(\\$(\\.[0-9A-Za-z__-]+(\\[([0-9]+|\\*)\\])*)*)",
)
.min(1)
.max(1600);
static REFERENCE_ID: Text = Text::any().max(1024);
static RESOURCE_ARN: Text = Text::any().min(1).max(1600);
static ROLE_ARN: Text = Text::any().min(1).max(1600);
static RULE_DESCRIPTION: Text = Text::any().max(512);
static RULE_NAME: Text = Text::matching("[\\.\\-_A-Za-z0-9]+", "[\\.\\-_A-Za-z0-9]+").min(1).max(64);
static RUN_COMMAND_TARGET_KEY: Text =
    Text::matching("^[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*$", "^[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*$").min(1).max(128);
static RUN_COMMAND_TARGET_VALUE: Text = Text::any().min(1).max(256);
static SAGE_MAKER_PIPELINE_PARAMETER_NAME: Text =
    Text::matching("^[a-zA-Z0-9](-*[a-zA-Z0-9])*$", "^[a-zA-Z0-9](-*[a-zA-Z0-9])*$").min(1).max(256);
static SAGE_MAKER_PIPELINE_PARAMETER_VALUE: Text = Text::any().max(1024);
static SCHEDULE_EXPRESSION: Text = Text::any().max(256);
static SQL: Text = Text::any().min(1).max(100000).sensitive();
static STATEMENT_ID: Text = Text::matching("[a-zA-Z0-9-_]+", "[a-zA-Z0-9-_]+").min(1).max(64);
static STATEMENT_NAME: Text = Text::any().min(1).max(500);
static TAG_KEY: Text = Text::any().min(1).max(128);
static TAG_VALUE: Text = Text::any().max(256);
static TARGET_ARN: Text = Text::any().min(1).max(1600);
static TARGET_ID: Text = Text::matching("[\\.\\-_A-Za-z0-9]+", "[\\.\\-_A-Za-z0-9]+").min(1).max(64);
static TARGET_INPUT: Text = Text::any().max(8192);
static TARGET_INPUT_PATH: Text = Text::any().max(256);
static TARGET_PARTITION_KEY_PATH: Text = Text::any().max(256);
static TRACE_HEADER: Text = Text::any().min(1).max(500);
static TRANSFORMER_INPUT: Text = Text::any().min(1).max(8192);

static CREATE_EVENT_BUS_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&EVENT_BUS_NAME)).required(),
        Member::one("EventSourceName", 2, Kind::Text(&EVENT_SOURCE_NAME)),
        Member::one("Description", 3, Kind::Text(&EVENT_BUS_DESCRIPTION)),
        Member::one("KmsKeyIdentifier", 4, Kind::Text(&KMS_KEY_IDENTIFIER)),
        Member::one("DeadLetterConfig", 5, Kind::Structure(&DEAD_LETTER_CONFIG)),
        Member::one("LogConfig", 6, Kind::Structure(&LOG_CONFIG)),
        Member::list("Tags", 7, Kind::Structure(&TAG), Length::any()),
    ],
};
impl Model for v1::CreateEventBusRequest {
    const MODEL: &'static Message = &CREATE_EVENT_BUS_REQUEST;
}

static CREATE_EVENT_BUS_RESPONSE: Message = Message {
    members: &[
        Member::one("EventBusArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 2, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyIdentifier", 3, Kind::Text(&ANY_TEXT)),
        Member::one("DeadLetterConfig", 4, Kind::Structure(&DEAD_LETTER_CONFIG)),
        Member::one("LogConfig", 5, Kind::Structure(&LOG_CONFIG)),
    ],
};
impl Model for v1::CreateEventBusResponse {
    const MODEL: &'static Message = &CREATE_EVENT_BUS_RESPONSE;
}

static DELETE_EVENT_BUS_REQUEST: Message =
    Message { members: &[Member::one("Name", 1, Kind::Text(&EVENT_BUS_NAME)).required()] };
impl Model for v1::DeleteEventBusRequest {
    const MODEL: &'static Message = &DELETE_EVENT_BUS_REQUEST;
}

static DELETE_EVENT_BUS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteEventBusResponse {
    const MODEL: &'static Message = &DELETE_EVENT_BUS_RESPONSE;
}

static DELETE_RULE_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&RULE_NAME)).required(),
        Member::one("EventBusName", 2, Kind::Text(&EVENT_BUS_NAME_OR_ARN)),
        Member::one("Force", 3, Kind::Truth),
    ],
};
impl Model for v1::DeleteRuleRequest {
    const MODEL: &'static Message = &DELETE_RULE_REQUEST;
}

static DELETE_RULE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteRuleResponse {
    const MODEL: &'static Message = &DELETE_RULE_RESPONSE;
}

static DESCRIBE_EVENT_BUS_REQUEST: Message =
    Message { members: &[Member::one("Name", 1, Kind::Text(&EVENT_BUS_NAME_OR_ARN))] };
impl Model for v1::DescribeEventBusRequest {
    const MODEL: &'static Message = &DESCRIBE_EVENT_BUS_REQUEST;
}

static DESCRIBE_EVENT_BUS_RESPONSE: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 3, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyIdentifier", 4, Kind::Text(&ANY_TEXT)),
        Member::one("DeadLetterConfig", 5, Kind::Structure(&DEAD_LETTER_CONFIG)),
        Member::one("Policy", 6, Kind::Text(&ANY_TEXT)),
        Member::one("LogConfig", 7, Kind::Structure(&LOG_CONFIG)),
        Member::one("CreationTime", 8, Kind::Time),
        Member::one("LastModifiedTime", 9, Kind::Time),
        Member::one("ManagedBy", 10, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::DescribeEventBusResponse {
    const MODEL: &'static Message = &DESCRIBE_EVENT_BUS_RESPONSE;
}

static DESCRIBE_RULE_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&RULE_NAME)).required(),
        Member::one("EventBusName", 2, Kind::Text(&EVENT_BUS_NAME_OR_ARN)),
    ],
};
impl Model for v1::DescribeRuleRequest {
    const MODEL: &'static Message = &DESCRIBE_RULE_REQUEST;
}

static DESCRIBE_RULE_RESPONSE: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("EventPattern", 3, Kind::Text(&ANY_TEXT)),
        Member::one("ScheduleExpression", 4, Kind::Text(&ANY_TEXT)),
        Member::one("State", 5, Kind::Enumeration(v1::RuleState::NAMES)),
        Member::one("Description", 6, Kind::Text(&ANY_TEXT)),
        Member::one("RoleArn", 7, Kind::Text(&ANY_TEXT)),
        Member::one("ManagedBy", 8, Kind::Text(&ANY_TEXT)),
        Member::one("EventBusName", 9, Kind::Text(&ANY_TEXT)),
        Member::one("CreatedBy", 10, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::DescribeRuleResponse {
    const MODEL: &'static Message = &DESCRIBE_RULE_RESPONSE;
}

static DISABLE_RULE_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&RULE_NAME)).required(),
        Member::one("EventBusName", 2, Kind::Text(&EVENT_BUS_NAME_OR_ARN)),
    ],
};
impl Model for v1::DisableRuleRequest {
    const MODEL: &'static Message = &DISABLE_RULE_REQUEST;
}

static DISABLE_RULE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DisableRuleResponse {
    const MODEL: &'static Message = &DISABLE_RULE_RESPONSE;
}

static ENABLE_RULE_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&RULE_NAME)).required(),
        Member::one("EventBusName", 2, Kind::Text(&EVENT_BUS_NAME_OR_ARN)),
    ],
};
impl Model for v1::EnableRuleRequest {
    const MODEL: &'static Message = &ENABLE_RULE_REQUEST;
}

static ENABLE_RULE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::EnableRuleResponse {
    const MODEL: &'static Message = &ENABLE_RULE_RESPONSE;
}

static LIST_EVENT_BUSES_REQUEST: Message = Message {
    members: &[
        Member::one("NamePrefix", 1, Kind::Text(&EVENT_BUS_NAME)),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("Limit", 3, Kind::Integer(&LIMIT_MAX100)),
    ],
};
impl Model for v1::ListEventBusesRequest {
    const MODEL: &'static Message = &LIST_EVENT_BUSES_REQUEST;
}

static LIST_EVENT_BUSES_RESPONSE: Message = Message {
    members: &[
        Member::list("EventBuses", 1, Kind::Structure(&EVENT_BUS), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListEventBusesResponse {
    const MODEL: &'static Message = &LIST_EVENT_BUSES_RESPONSE;
}

static LIST_RULE_NAMES_BY_TARGET_REQUEST: Message = Message {
    members: &[
        Member::one("TargetArn", 1, Kind::Text(&TARGET_ARN)).required(),
        Member::one("EventBusName", 2, Kind::Text(&EVENT_BUS_NAME_OR_ARN)),
        Member::one("NextToken", 3, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("Limit", 4, Kind::Integer(&LIMIT_MAX100)),
    ],
};
impl Model for v1::ListRuleNamesByTargetRequest {
    const MODEL: &'static Message = &LIST_RULE_NAMES_BY_TARGET_REQUEST;
}

static LIST_RULE_NAMES_BY_TARGET_RESPONSE: Message = Message {
    members: &[
        Member::list("RuleNames", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListRuleNamesByTargetResponse {
    const MODEL: &'static Message = &LIST_RULE_NAMES_BY_TARGET_RESPONSE;
}

static LIST_RULES_REQUEST: Message = Message {
    members: &[
        Member::one("NamePrefix", 1, Kind::Text(&RULE_NAME)),
        Member::one("EventBusName", 2, Kind::Text(&EVENT_BUS_NAME_OR_ARN)),
        Member::one("NextToken", 3, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("Limit", 4, Kind::Integer(&LIMIT_MAX100)),
    ],
};
impl Model for v1::ListRulesRequest {
    const MODEL: &'static Message = &LIST_RULES_REQUEST;
}

static LIST_RULES_RESPONSE: Message = Message {
    members: &[
        Member::list("Rules", 1, Kind::Structure(&RULE), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListRulesResponse {
    const MODEL: &'static Message = &LIST_RULES_RESPONSE;
}

static LIST_TAGS_FOR_RESOURCE_REQUEST: Message =
    Message { members: &[Member::one("ResourceARN", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::ListTagsForResourceRequest {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_REQUEST;
}

static LIST_TAGS_FOR_RESOURCE_RESPONSE: Message =
    Message { members: &[Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty()] };
impl Model for v1::ListTagsForResourceResponse {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_RESPONSE;
}

static LIST_TARGETS_BY_RULE_REQUEST: Message = Message {
    members: &[
        Member::one("Rule", 1, Kind::Text(&RULE_NAME)).required(),
        Member::one("EventBusName", 2, Kind::Text(&EVENT_BUS_NAME_OR_ARN)),
        Member::one("NextToken", 3, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("Limit", 4, Kind::Integer(&LIMIT_MAX100)),
    ],
};
impl Model for v1::ListTargetsByRuleRequest {
    const MODEL: &'static Message = &LIST_TARGETS_BY_RULE_REQUEST;
}

static LIST_TARGETS_BY_RULE_RESPONSE: Message = Message {
    members: &[
        Member::list("Targets", 1, Kind::Structure(&TARGET), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListTargetsByRuleResponse {
    const MODEL: &'static Message = &LIST_TARGETS_BY_RULE_RESPONSE;
}

static PUT_EVENTS_REQUEST: Message = Message {
    members: &[
        Member::list("Entries", 1, Kind::Structure(&PUT_EVENTS_REQUEST_ENTRY), Length::any().min(1).max(10)).required(),
        Member::one("EndpointId", 2, Kind::Text(&ENDPOINT_ID)),
    ],
};
impl Model for v1::PutEventsRequest {
    const MODEL: &'static Message = &PUT_EVENTS_REQUEST;
}

static PUT_EVENTS_RESPONSE: Message = Message {
    members: &[
        Member::one("FailedEntryCount", 1, Kind::Integer(&ANY_NUMBER)),
        Member::list("Entries", 2, Kind::Structure(&PUT_EVENTS_RESULT_ENTRY), Length::any()),
    ],
};
impl Model for v1::PutEventsResponse {
    const MODEL: &'static Message = &PUT_EVENTS_RESPONSE;
}

static PUT_PERMISSION_REQUEST: Message = Message {
    members: &[
        Member::one("EventBusName", 1, Kind::Text(&NON_PARTNER_EVENT_BUS_NAME)),
        Member::one("Action", 2, Kind::Text(&ACTION)),
        Member::one("Principal", 3, Kind::Text(&PRINCIPAL)),
        Member::one("StatementId", 4, Kind::Text(&STATEMENT_ID)),
        Member::one("Condition", 5, Kind::Structure(&CONDITION)),
        Member::one("Policy", 6, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PutPermissionRequest {
    const MODEL: &'static Message = &PUT_PERMISSION_REQUEST;
}

static PUT_PERMISSION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutPermissionResponse {
    const MODEL: &'static Message = &PUT_PERMISSION_RESPONSE;
}

static PUT_RULE_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&RULE_NAME)).required(),
        Member::one("ScheduleExpression", 2, Kind::Text(&SCHEDULE_EXPRESSION)),
        Member::one("EventPattern", 3, Kind::Text(&EVENT_PATTERN)),
        Member::one("State", 4, Kind::Enumeration(v1::RuleState::NAMES)),
        Member::one("Description", 5, Kind::Text(&RULE_DESCRIPTION)),
        Member::one("RoleArn", 6, Kind::Text(&ROLE_ARN)),
        Member::list("Tags", 7, Kind::Structure(&TAG), Length::any()),
        Member::one("EventBusName", 8, Kind::Text(&EVENT_BUS_NAME_OR_ARN)),
    ],
};
impl Model for v1::PutRuleRequest {
    const MODEL: &'static Message = &PUT_RULE_REQUEST;
}

static PUT_RULE_RESPONSE: Message = Message { members: &[Member::one("RuleArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::PutRuleResponse {
    const MODEL: &'static Message = &PUT_RULE_RESPONSE;
}

static PUT_TARGETS_REQUEST: Message = Message {
    members: &[
        Member::one("Rule", 1, Kind::Text(&RULE_NAME)).required(),
        Member::one("EventBusName", 2, Kind::Text(&EVENT_BUS_NAME_OR_ARN)),
        Member::list("Targets", 3, Kind::Structure(&TARGET), Length::any().min(1).max(100)).required(),
    ],
};
impl Model for v1::PutTargetsRequest {
    const MODEL: &'static Message = &PUT_TARGETS_REQUEST;
}

static PUT_TARGETS_RESPONSE: Message = Message {
    members: &[
        Member::one("FailedEntryCount", 1, Kind::Integer(&ANY_NUMBER)),
        Member::list("FailedEntries", 2, Kind::Structure(&PUT_TARGETS_RESULT_ENTRY), Length::any()).written_empty(),
    ],
};
impl Model for v1::PutTargetsResponse {
    const MODEL: &'static Message = &PUT_TARGETS_RESPONSE;
}

static REMOVE_PERMISSION_REQUEST: Message = Message {
    members: &[
        Member::one("StatementId", 1, Kind::Text(&STATEMENT_ID)),
        Member::one("RemoveAllPermissions", 2, Kind::Truth),
        Member::one("EventBusName", 3, Kind::Text(&NON_PARTNER_EVENT_BUS_NAME)),
    ],
};
impl Model for v1::RemovePermissionRequest {
    const MODEL: &'static Message = &REMOVE_PERMISSION_REQUEST;
}

static REMOVE_PERMISSION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RemovePermissionResponse {
    const MODEL: &'static Message = &REMOVE_PERMISSION_RESPONSE;
}

static REMOVE_TARGETS_REQUEST: Message = Message {
    members: &[
        Member::one("Rule", 1, Kind::Text(&RULE_NAME)).required(),
        Member::one("EventBusName", 2, Kind::Text(&EVENT_BUS_NAME_OR_ARN)),
        Member::list("Ids", 3, Kind::Text(&TARGET_ID), Length::any().min(1).max(100)).required(),
        Member::one("Force", 4, Kind::Truth),
    ],
};
impl Model for v1::RemoveTargetsRequest {
    const MODEL: &'static Message = &REMOVE_TARGETS_REQUEST;
}

static REMOVE_TARGETS_RESPONSE: Message = Message {
    members: &[
        Member::one("FailedEntryCount", 1, Kind::Integer(&ANY_NUMBER)),
        Member::list("FailedEntries", 2, Kind::Structure(&REMOVE_TARGETS_RESULT_ENTRY), Length::any()).written_empty(),
    ],
};
impl Model for v1::RemoveTargetsResponse {
    const MODEL: &'static Message = &REMOVE_TARGETS_RESPONSE;
}

static TAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceARN", 1, Kind::Text(&ARN)).required(),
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

static TEST_EVENT_PATTERN_REQUEST: Message = Message {
    members: &[
        Member::one("EventPattern", 1, Kind::Text(&EVENT_PATTERN)).required(),
        Member::one("Event", 2, Kind::Text(&ANY_TEXT)).required().hidden(),
    ],
};
impl Model for v1::TestEventPatternRequest {
    const MODEL: &'static Message = &TEST_EVENT_PATTERN_REQUEST;
}

static TEST_EVENT_PATTERN_RESPONSE: Message = Message { members: &[Member::one("Result", 1, Kind::Truth)] };
impl Model for v1::TestEventPatternResponse {
    const MODEL: &'static Message = &TEST_EVENT_PATTERN_RESPONSE;
}

static UNTAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceARN", 1, Kind::Text(&ARN)).required(),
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

static UPDATE_EVENT_BUS_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&EVENT_BUS_NAME)),
        Member::one("KmsKeyIdentifier", 2, Kind::Text(&KMS_KEY_IDENTIFIER)),
        Member::one("Description", 3, Kind::Text(&EVENT_BUS_DESCRIPTION)),
        Member::one("DeadLetterConfig", 4, Kind::Structure(&DEAD_LETTER_CONFIG)),
        Member::one("LogConfig", 5, Kind::Structure(&LOG_CONFIG)),
    ],
};
impl Model for v1::UpdateEventBusRequest {
    const MODEL: &'static Message = &UPDATE_EVENT_BUS_REQUEST;
}

static UPDATE_EVENT_BUS_RESPONSE: Message = Message {
    members: &[
        Member::one("Arn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("KmsKeyIdentifier", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 4, Kind::Text(&ANY_TEXT)),
        Member::one("DeadLetterConfig", 5, Kind::Structure(&DEAD_LETTER_CONFIG)),
        Member::one("LogConfig", 6, Kind::Structure(&LOG_CONFIG)),
    ],
};
impl Model for v1::UpdateEventBusResponse {
    const MODEL: &'static Message = &UPDATE_EVENT_BUS_RESPONSE;
}

static DEAD_LETTER_CONFIG: Message = Message { members: &[Member::one("Arn", 1, Kind::Text(&RESOURCE_ARN))] };
impl Model for v1::DeadLetterConfig {
    const MODEL: &'static Message = &DEAD_LETTER_CONFIG;
}

static LOG_CONFIG: Message = Message {
    members: &[
        Member::one("IncludeDetail", 1, Kind::Enumeration(v1::IncludeDetail::NAMES)),
        Member::one("Level", 2, Kind::Enumeration(v1::Level::NAMES)),
    ],
};
impl Model for v1::LogConfig {
    const MODEL: &'static Message = &LOG_CONFIG;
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

static PUT_EVENTS_REQUEST_ENTRY: Message = Message {
    members: &[
        Member::one("Time", 1, Kind::Time),
        Member::one("Source", 2, Kind::Text(&ANY_TEXT)),
        Member::list("Resources", 3, Kind::Text(&EVENT_RESOURCE), Length::any()),
        Member::one("DetailType", 4, Kind::Text(&ANY_TEXT)),
        Member::one("Detail", 5, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("EventBusName", 6, Kind::Text(&NON_PARTNER_EVENT_BUS_NAME_OR_ARN)),
        Member::one("TraceHeader", 7, Kind::Text(&TRACE_HEADER)),
    ],
};
impl Model for v1::PutEventsRequestEntry {
    const MODEL: &'static Message = &PUT_EVENTS_REQUEST_ENTRY;
}

static CONDITION: Message = Message {
    members: &[
        Member::one("Type", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("Key", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::one("Value", 3, Kind::Text(&ANY_TEXT)).required(),
    ],
};
impl Model for v1::Condition {
    const MODEL: &'static Message = &CONDITION;
}

static INPUT_TRANSFORMER: Message = Message {
    members: &[
        Member::map("InputPathsMap", 1, Kind::Text(&TARGET_INPUT_PATH))
            .keyed(&INPUT_TRANSFORMER_PATH_KEY, Length::any().max(100)),
        Member::one("InputTemplate", 2, Kind::Text(&TRANSFORMER_INPUT)).required(),
    ],
};
impl Model for v1::InputTransformer {
    const MODEL: &'static Message = &INPUT_TRANSFORMER;
}

static KINESIS_PARAMETERS: Message =
    Message { members: &[Member::one("PartitionKeyPath", 1, Kind::Text(&TARGET_PARTITION_KEY_PATH)).required()] };
impl Model for v1::KinesisParameters {
    const MODEL: &'static Message = &KINESIS_PARAMETERS;
}

static RUN_COMMAND_TARGET: Message = Message {
    members: &[
        Member::one("Key", 1, Kind::Text(&RUN_COMMAND_TARGET_KEY)).required(),
        Member::list("Values", 2, Kind::Text(&RUN_COMMAND_TARGET_VALUE), Length::any().min(1).max(50)).required(),
    ],
};
impl Model for v1::RunCommandTarget {
    const MODEL: &'static Message = &RUN_COMMAND_TARGET;
}

static RUN_COMMAND_PARAMETERS: Message = Message {
    members: &[Member::list("RunCommandTargets", 1, Kind::Structure(&RUN_COMMAND_TARGET), Length::any().min(1).max(5))
        .required()],
};
impl Model for v1::RunCommandParameters {
    const MODEL: &'static Message = &RUN_COMMAND_PARAMETERS;
}

static AWS_VPC_CONFIGURATION: Message = Message {
    members: &[
        Member::list("Subnets", 1, Kind::Text(&ANY_TEXT), Length::any()).required(),
        Member::list("SecurityGroups", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("AssignPublicIp", 3, Kind::Enumeration(v1::AssignPublicIp::NAMES)),
    ],
};
impl Model for v1::AwsVpcConfiguration {
    const MODEL: &'static Message = &AWS_VPC_CONFIGURATION;
}

static NETWORK_CONFIGURATION: Message =
    Message { members: &[Member::one("awsvpcConfiguration", 1, Kind::Structure(&AWS_VPC_CONFIGURATION))] };
impl Model for v1::NetworkConfiguration {
    const MODEL: &'static Message = &NETWORK_CONFIGURATION;
}

static CAPACITY_PROVIDER_STRATEGY_ITEM: Message = Message {
    members: &[
        Member::one("capacityProvider", 1, Kind::Text(&CAPACITY_PROVIDER)).required(),
        Member::one("weight", 2, Kind::Integer(&CAPACITY_PROVIDER_STRATEGY_ITEM_WEIGHT)),
        Member::one("base", 3, Kind::Integer(&CAPACITY_PROVIDER_STRATEGY_ITEM_BASE)),
    ],
};
impl Model for v1::CapacityProviderStrategyItem {
    const MODEL: &'static Message = &CAPACITY_PROVIDER_STRATEGY_ITEM;
}

static PLACEMENT_CONSTRAINT: Message = Message {
    members: &[
        Member::one("type", 1, Kind::Enumeration(v1::PlacementConstraintType::NAMES)),
        Member::one("expression", 2, Kind::Text(&PLACEMENT_CONSTRAINT_EXPRESSION)),
    ],
};
impl Model for v1::PlacementConstraint {
    const MODEL: &'static Message = &PLACEMENT_CONSTRAINT;
}

static PLACEMENT_STRATEGY: Message = Message {
    members: &[
        Member::one("type", 1, Kind::Enumeration(v1::PlacementStrategyType::NAMES)),
        Member::one("field", 2, Kind::Text(&PLACEMENT_STRATEGY_FIELD)),
    ],
};
impl Model for v1::PlacementStrategy {
    const MODEL: &'static Message = &PLACEMENT_STRATEGY;
}

static ECS_PARAMETERS: Message = Message {
    members: &[
        Member::one("TaskDefinitionArn", 1, Kind::Text(&ARN)).required(),
        Member::one("TaskCount", 2, Kind::Integer(&LIMIT_MIN1)),
        Member::one("LaunchType", 3, Kind::Enumeration(v1::LaunchType::NAMES)),
        Member::one("NetworkConfiguration", 4, Kind::Structure(&NETWORK_CONFIGURATION)),
        Member::one("PlatformVersion", 5, Kind::Text(&ANY_TEXT)),
        Member::one("Group", 6, Kind::Text(&ANY_TEXT)),
        Member::list(
            "CapacityProviderStrategy",
            7,
            Kind::Structure(&CAPACITY_PROVIDER_STRATEGY_ITEM),
            Length::any().max(6),
        ),
        Member::one("EnableECSManagedTags", 8, Kind::Truth),
        Member::one("EnableExecuteCommand", 9, Kind::Truth),
        Member::list("PlacementConstraints", 10, Kind::Structure(&PLACEMENT_CONSTRAINT), Length::any().max(10)),
        Member::list("PlacementStrategy", 11, Kind::Structure(&PLACEMENT_STRATEGY), Length::any().max(5)),
        Member::one("PropagateTags", 12, Kind::Enumeration(v1::PropagateTags::NAMES)),
        Member::one("ReferenceId", 13, Kind::Text(&REFERENCE_ID)),
        Member::list("Tags", 14, Kind::Structure(&TAG), Length::any()),
    ],
};
impl Model for v1::EcsParameters {
    const MODEL: &'static Message = &ECS_PARAMETERS;
}

static BATCH_ARRAY_PROPERTIES: Message = Message { members: &[Member::one("Size", 1, Kind::Integer(&ANY_NUMBER))] };
impl Model for v1::BatchArrayProperties {
    const MODEL: &'static Message = &BATCH_ARRAY_PROPERTIES;
}

static BATCH_RETRY_STRATEGY: Message = Message { members: &[Member::one("Attempts", 1, Kind::Integer(&ANY_NUMBER))] };
impl Model for v1::BatchRetryStrategy {
    const MODEL: &'static Message = &BATCH_RETRY_STRATEGY;
}

static BATCH_PARAMETERS: Message = Message {
    members: &[
        Member::one("JobDefinition", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("JobName", 2, Kind::Text(&ANY_TEXT)).required(),
        Member::one("ArrayProperties", 3, Kind::Structure(&BATCH_ARRAY_PROPERTIES)),
        Member::one("RetryStrategy", 4, Kind::Structure(&BATCH_RETRY_STRATEGY)),
    ],
};
impl Model for v1::BatchParameters {
    const MODEL: &'static Message = &BATCH_PARAMETERS;
}

static SQS_PARAMETERS: Message =
    Message { members: &[Member::one("MessageGroupId", 1, Kind::Text(&MESSAGE_GROUP_ID))] };
impl Model for v1::SqsParameters {
    const MODEL: &'static Message = &SQS_PARAMETERS;
}

static HTTP_PARAMETERS: Message = Message {
    members: &[
        Member::list("PathParameterValues", 1, Kind::Text(&PATH_PARAMETER), Length::any()),
        Member::map("HeaderParameters", 2, Kind::Text(&HEADER_VALUE)).keyed(&HEADER_KEY, Length::any()),
        Member::map("QueryStringParameters", 3, Kind::Text(&QUERY_STRING_VALUE))
            .keyed(&QUERY_STRING_KEY, Length::any()),
    ],
};
impl Model for v1::HttpParameters {
    const MODEL: &'static Message = &HTTP_PARAMETERS;
}

static REDSHIFT_DATA_PARAMETERS: Message = Message {
    members: &[
        Member::one("SecretManagerArn", 1, Kind::Text(&REDSHIFT_SECRET_MANAGER_ARN)),
        Member::one("Database", 2, Kind::Text(&DATABASE)).required(),
        Member::one("DbUser", 3, Kind::Text(&DB_USER)),
        Member::one("Sql", 4, Kind::Text(&SQL)).hidden(),
        Member::one("StatementName", 5, Kind::Text(&STATEMENT_NAME)),
        Member::one("WithEvent", 6, Kind::Truth),
        Member::list("Sqls", 7, Kind::Text(&SQL), Length::any().max(40)).hidden(),
    ],
};
impl Model for v1::RedshiftDataParameters {
    const MODEL: &'static Message = &REDSHIFT_DATA_PARAMETERS;
}

static SAGE_MAKER_PIPELINE_PARAMETER: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&SAGE_MAKER_PIPELINE_PARAMETER_NAME)).required(),
        Member::one("Value", 2, Kind::Text(&SAGE_MAKER_PIPELINE_PARAMETER_VALUE)).required(),
    ],
};
impl Model for v1::SageMakerPipelineParameter {
    const MODEL: &'static Message = &SAGE_MAKER_PIPELINE_PARAMETER;
}

static SAGE_MAKER_PIPELINE_PARAMETERS: Message = Message {
    members: &[Member::list(
        "PipelineParameterList",
        1,
        Kind::Structure(&SAGE_MAKER_PIPELINE_PARAMETER),
        Length::any().max(200),
    )],
};
impl Model for v1::SageMakerPipelineParameters {
    const MODEL: &'static Message = &SAGE_MAKER_PIPELINE_PARAMETERS;
}

static RETRY_POLICY: Message = Message {
    members: &[
        Member::one("MaximumRetryAttempts", 1, Kind::Integer(&MAXIMUM_RETRY_ATTEMPTS)),
        Member::one("MaximumEventAgeInSeconds", 2, Kind::Integer(&MAXIMUM_EVENT_AGE_IN_SECONDS)),
    ],
};
impl Model for v1::RetryPolicy {
    const MODEL: &'static Message = &RETRY_POLICY;
}

static APP_SYNC_PARAMETERS: Message =
    Message { members: &[Member::one("GraphQLOperation", 1, Kind::Text(&GRAPH_QL_OPERATION)).hidden()] };
impl Model for v1::AppSyncParameters {
    const MODEL: &'static Message = &APP_SYNC_PARAMETERS;
}

static TARGET: Message = Message {
    members: &[
        Member::one("Id", 1, Kind::Text(&TARGET_ID)).required(),
        Member::one("Arn", 2, Kind::Text(&TARGET_ARN)).required(),
        Member::one("RoleArn", 3, Kind::Text(&ROLE_ARN)),
        Member::one("Input", 4, Kind::Text(&TARGET_INPUT)).hidden(),
        Member::one("InputPath", 5, Kind::Text(&TARGET_INPUT_PATH)),
        Member::one("InputTransformer", 6, Kind::Structure(&INPUT_TRANSFORMER)),
        Member::one("KinesisParameters", 7, Kind::Structure(&KINESIS_PARAMETERS)),
        Member::one("RunCommandParameters", 8, Kind::Structure(&RUN_COMMAND_PARAMETERS)),
        Member::one("EcsParameters", 9, Kind::Structure(&ECS_PARAMETERS)),
        Member::one("BatchParameters", 10, Kind::Structure(&BATCH_PARAMETERS)),
        Member::one("SqsParameters", 11, Kind::Structure(&SQS_PARAMETERS)),
        Member::one("HttpParameters", 12, Kind::Structure(&HTTP_PARAMETERS)),
        Member::one("RedshiftDataParameters", 13, Kind::Structure(&REDSHIFT_DATA_PARAMETERS)),
        Member::one("SageMakerPipelineParameters", 14, Kind::Structure(&SAGE_MAKER_PIPELINE_PARAMETERS)),
        Member::one("DeadLetterConfig", 15, Kind::Structure(&DEAD_LETTER_CONFIG)),
        Member::one("RetryPolicy", 16, Kind::Structure(&RETRY_POLICY)),
        Member::one("AppSyncParameters", 17, Kind::Structure(&APP_SYNC_PARAMETERS)),
    ],
};
impl Model for v1::Target {
    const MODEL: &'static Message = &TARGET;
}

static EVENT_BUS: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Policy", 4, Kind::Text(&ANY_TEXT)),
        Member::one("CreationTime", 5, Kind::Time),
        Member::one("LastModifiedTime", 6, Kind::Time),
        Member::one("ManagedBy", 7, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::EventBus {
    const MODEL: &'static Message = &EVENT_BUS;
}

static RULE: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("EventPattern", 3, Kind::Text(&ANY_TEXT)),
        Member::one("State", 4, Kind::Enumeration(v1::RuleState::NAMES)),
        Member::one("Description", 5, Kind::Text(&ANY_TEXT)),
        Member::one("ScheduleExpression", 6, Kind::Text(&ANY_TEXT)),
        Member::one("RoleArn", 7, Kind::Text(&ANY_TEXT)),
        Member::one("ManagedBy", 8, Kind::Text(&ANY_TEXT)),
        Member::one("EventBusName", 9, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::Rule {
    const MODEL: &'static Message = &RULE;
}

static PUT_EVENTS_RESULT_ENTRY: Message = Message {
    members: &[
        Member::one("EventId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ErrorCode", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ErrorMessage", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PutEventsResultEntry {
    const MODEL: &'static Message = &PUT_EVENTS_RESULT_ENTRY;
}

static PUT_TARGETS_RESULT_ENTRY: Message = Message {
    members: &[
        Member::one("TargetId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ErrorCode", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ErrorMessage", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PutTargetsResultEntry {
    const MODEL: &'static Message = &PUT_TARGETS_RESULT_ENTRY;
}

static REMOVE_TARGETS_RESULT_ENTRY: Message = Message {
    members: &[
        Member::one("TargetId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ErrorCode", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ErrorMessage", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::RemoveTargetsResultEntry {
    const MODEL: &'static Message = &REMOVE_TARGETS_RESULT_ENTRY;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 21] = [
            &super::ACTION,
            &super::ENDPOINT_ID,
            &super::EVENT_BUS_NAME,
            &super::EVENT_BUS_NAME_OR_ARN,
            &super::EVENT_SOURCE_NAME,
            &super::HEADER_KEY,
            &super::HEADER_VALUE,
            &super::INPUT_TRANSFORMER_PATH_KEY,
            &super::KMS_KEY_IDENTIFIER,
            &super::NON_PARTNER_EVENT_BUS_NAME,
            &super::NON_PARTNER_EVENT_BUS_NAME_OR_ARN,
            &super::PATH_PARAMETER,
            &super::PRINCIPAL,
            &super::QUERY_STRING_KEY,
            &super::QUERY_STRING_VALUE,
            &super::REDSHIFT_SECRET_MANAGER_ARN,
            &super::RULE_NAME,
            &super::RUN_COMMAND_TARGET_KEY,
            &super::SAGE_MAKER_PIPELINE_PARAMETER_NAME,
            &super::STATEMENT_ID,
            &super::TARGET_ID,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
