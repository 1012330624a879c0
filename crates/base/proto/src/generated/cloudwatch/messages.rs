//! AWS's model of the messages of cloudwatch.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::cloudwatch::v1;
use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::model::{Kind, Member, Message, Model};

static ACCOUNT_ID: Text = Text::any().min(1).max(255);
static ACTION_PREFIX: Text = Text::any().min(1).max(1024);
static ALARM_DESCRIPTION: Text = Text::any().max(1024);
static ALARM_NAME: Text = Text::any().min(1).max(255);
static ALARM_NAME_PREFIX: Text = Text::any().min(1).max(255);
static ALARM_TAGS_PROPAGATION_TAG_KEY: Text = Text::any().min(1).max(128);
static AMAZON_RESOURCE_NAME: Text = Text::any().min(1).max(1024);
static CONTRIBUTOR_ID: Text = Text::any().min(1).max(16);
static DATAPOINTS_TO_ALARM: Number = Number::any().min(1);
static DIMENSION_NAME: Text = Text::any().min(1).max(255);
static DIMENSION_VALUE: Text = Text::any().min(1).max(1024);
static EVALUATE_LOW_SAMPLE_COUNT_PERCENTILE: Text = Text::any().min(1).max(255);
static EVALUATION_INTERVAL: Number = Number::any().min(10).max(3600);
static EVALUATION_PERIODS: Number = Number::any().min(1);
static MAX_RECORDS: Number = Number::any().min(1).max(100);
static METRIC_EXPRESSION: Text = Text::any().min(1).max(2048);
static METRIC_ID: Text = Text::any().min(1).max(255);
static METRIC_NAME: Text = Text::any().min(1).max(255);
static NAMESPACE: Text = Text::matching("[^:].*", "[^:].*").min(1).max(255);
static PENDING_PERIOD: Number = Number::any().min(0).max(86400);
static PERIOD: Number = Number::any().min(1);
static QUERY: Text = Text::any().min(1).max(10000);
static RECOVERY_PERIOD: Number = Number::any().min(0).max(86400);
static RESOURCE_NAME: Text = Text::any().min(1).max(1024);
static STATE_REASON: Text = Text::any().max(1023);
static STATE_REASON_DATA: Text = Text::any().max(4000);
static STORAGE_RESOLUTION: Number = Number::any().min(1);
static TAG_KEY: Text = Text::any().min(1).max(128);
static TAG_VALUE: Text = Text::any().max(256);
static TIMEZONE: Text = Text::any().min(1).max(50);
static TREAT_MISSING_DATA: Text = Text::any().min(1).max(255);
static WARM_UP_PERIOD_DURATION_IN_MINUTES: Number = Number::any().min(1).max(2880);

static DELETE_ALARMS_REQUEST: Message =
    Message { members: &[Member::list("AlarmNames", 1, Kind::Text(&ALARM_NAME), Length::any().max(100)).required()] };
impl Model for v1::DeleteAlarmsRequest {
    const MODEL: &'static Message = &DELETE_ALARMS_REQUEST;
}

static DELETE_ALARMS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteAlarmsResponse {
    const MODEL: &'static Message = &DELETE_ALARMS_RESPONSE;
}

static DESCRIBE_ALARM_HISTORY_REQUEST: Message = Message {
    members: &[
        Member::one("AlarmName", 1, Kind::Text(&ALARM_NAME)),
        Member::one("AlarmContributorId", 2, Kind::Text(&CONTRIBUTOR_ID)),
        Member::list("AlarmTypes", 3, Kind::Enumeration(v1::AlarmType::NAMES), Length::any()),
        Member::one("HistoryItemType", 4, Kind::Enumeration(v1::HistoryItemType::NAMES)),
        Member::one("StartDate", 5, Kind::Time),
        Member::one("EndDate", 6, Kind::Time),
        Member::one("MaxRecords", 7, Kind::Integer(&MAX_RECORDS)),
        Member::one("NextToken", 8, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("ScanBy", 9, Kind::Enumeration(v1::ScanBy::NAMES)),
    ],
};
impl Model for v1::DescribeAlarmHistoryRequest {
    const MODEL: &'static Message = &DESCRIBE_ALARM_HISTORY_REQUEST;
}

static DESCRIBE_ALARM_HISTORY_RESPONSE: Message = Message {
    members: &[
        Member::list("AlarmHistoryItems", 1, Kind::Structure(&ALARM_HISTORY_ITEM), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::DescribeAlarmHistoryResponse {
    const MODEL: &'static Message = &DESCRIBE_ALARM_HISTORY_RESPONSE;
}

static DESCRIBE_ALARMS_REQUEST: Message = Message {
    members: &[
        Member::list("AlarmNames", 1, Kind::Text(&ALARM_NAME), Length::any().max(100)),
        Member::one("AlarmNamePrefix", 2, Kind::Text(&ALARM_NAME_PREFIX)),
        Member::list("AlarmTypes", 3, Kind::Enumeration(v1::AlarmType::NAMES), Length::any()),
        Member::one("ChildrenOfAlarmName", 4, Kind::Text(&ALARM_NAME)),
        Member::one("ParentsOfAlarmName", 5, Kind::Text(&ALARM_NAME)),
        Member::one("StateValue", 6, Kind::Enumeration(v1::StateValue::NAMES)),
        Member::one("ActionPrefix", 7, Kind::Text(&ACTION_PREFIX)),
        Member::one("MaxRecords", 8, Kind::Integer(&MAX_RECORDS)),
        Member::one("NextToken", 9, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::DescribeAlarmsRequest {
    const MODEL: &'static Message = &DESCRIBE_ALARMS_REQUEST;
}

static DESCRIBE_ALARMS_RESPONSE: Message = Message {
    members: &[
        Member::list("CompositeAlarms", 1, Kind::Structure(&COMPOSITE_ALARM), Length::any()).written_empty(),
        Member::list("MetricAlarms", 2, Kind::Structure(&METRIC_ALARM), Length::any()).written_empty(),
        Member::list("LogAlarms", 3, Kind::Structure(&LOG_ALARM), Length::any()).written_empty(),
        Member::one("NextToken", 4, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::DescribeAlarmsResponse {
    const MODEL: &'static Message = &DESCRIBE_ALARMS_RESPONSE;
}

static DESCRIBE_ALARMS_FOR_METRIC_REQUEST: Message = Message {
    members: &[
        Member::one("MetricName", 1, Kind::Text(&METRIC_NAME)).required(),
        Member::one("Namespace", 2, Kind::Text(&NAMESPACE)).required(),
        Member::one("Statistic", 3, Kind::Enumeration(v1::Statistic::NAMES)),
        Member::one("ExtendedStatistic", 4, Kind::Text(&ANY_TEXT)),
        Member::list("Dimensions", 5, Kind::Structure(&DIMENSION), Length::any().max(30)),
        Member::one("Period", 6, Kind::Integer(&PERIOD)),
        Member::one("Unit", 7, Kind::Enumeration(v1::StandardUnit::NAMES)),
    ],
};
impl Model for v1::DescribeAlarmsForMetricRequest {
    const MODEL: &'static Message = &DESCRIBE_ALARMS_FOR_METRIC_REQUEST;
}

static DESCRIBE_ALARMS_FOR_METRIC_RESPONSE: Message = Message {
    members: &[Member::list("MetricAlarms", 1, Kind::Structure(&METRIC_ALARM), Length::any()).written_empty()],
};
impl Model for v1::DescribeAlarmsForMetricResponse {
    const MODEL: &'static Message = &DESCRIBE_ALARMS_FOR_METRIC_RESPONSE;
}

static DISABLE_ALARM_ACTIONS_REQUEST: Message =
    Message { members: &[Member::list("AlarmNames", 1, Kind::Text(&ALARM_NAME), Length::any().max(100)).required()] };
impl Model for v1::DisableAlarmActionsRequest {
    const MODEL: &'static Message = &DISABLE_ALARM_ACTIONS_REQUEST;
}

static DISABLE_ALARM_ACTIONS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DisableAlarmActionsResponse {
    const MODEL: &'static Message = &DISABLE_ALARM_ACTIONS_RESPONSE;
}

static ENABLE_ALARM_ACTIONS_REQUEST: Message =
    Message { members: &[Member::list("AlarmNames", 1, Kind::Text(&ALARM_NAME), Length::any().max(100)).required()] };
impl Model for v1::EnableAlarmActionsRequest {
    const MODEL: &'static Message = &ENABLE_ALARM_ACTIONS_REQUEST;
}

static ENABLE_ALARM_ACTIONS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::EnableAlarmActionsResponse {
    const MODEL: &'static Message = &ENABLE_ALARM_ACTIONS_RESPONSE;
}

static GET_METRIC_DATA_REQUEST: Message = Message {
    members: &[
        Member::list("MetricDataQueries", 1, Kind::Structure(&METRIC_DATA_QUERY), Length::any()).required(),
        Member::one("StartTime", 2, Kind::Time).required(),
        Member::one("EndTime", 3, Kind::Time).required(),
        Member::one("NextToken", 4, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("ScanBy", 5, Kind::Enumeration(v1::ScanBy::NAMES)),
        Member::one("MaxDatapoints", 6, Kind::Integer(&ANY_NUMBER)),
        Member::one("LabelOptions", 7, Kind::Structure(&LABEL_OPTIONS)),
    ],
};
impl Model for v1::GetMetricDataRequest {
    const MODEL: &'static Message = &GET_METRIC_DATA_REQUEST;
}

static GET_METRIC_DATA_RESPONSE: Message = Message {
    members: &[
        Member::list("MetricDataResults", 1, Kind::Structure(&METRIC_DATA_RESULT), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("Messages", 3, Kind::Structure(&MESSAGE_DATA), Length::any()).written_empty(),
    ],
};
impl Model for v1::GetMetricDataResponse {
    const MODEL: &'static Message = &GET_METRIC_DATA_RESPONSE;
}

static GET_METRIC_STATISTICS_REQUEST: Message = Message {
    members: &[
        Member::one("Namespace", 1, Kind::Text(&NAMESPACE)).required(),
        Member::one("MetricName", 2, Kind::Text(&METRIC_NAME)).required(),
        Member::list("Dimensions", 3, Kind::Structure(&DIMENSION), Length::any().max(30)),
        Member::one("StartTime", 4, Kind::Time).required(),
        Member::one("EndTime", 5, Kind::Time).required(),
        Member::one("Period", 6, Kind::Integer(&PERIOD)).required(),
        Member::list("Statistics", 7, Kind::Enumeration(v1::Statistic::NAMES), Length::any().min(1).max(5)),
        Member::list("ExtendedStatistics", 8, Kind::Text(&ANY_TEXT), Length::any().min(1).max(10)),
        Member::one("Unit", 9, Kind::Enumeration(v1::StandardUnit::NAMES)),
    ],
};
impl Model for v1::GetMetricStatisticsRequest {
    const MODEL: &'static Message = &GET_METRIC_STATISTICS_REQUEST;
}

static GET_METRIC_STATISTICS_RESPONSE: Message = Message {
    members: &[
        Member::one("Label", 1, Kind::Text(&ANY_TEXT)),
        Member::list("Datapoints", 2, Kind::Structure(&DATAPOINT), Length::any()).written_empty(),
    ],
};
impl Model for v1::GetMetricStatisticsResponse {
    const MODEL: &'static Message = &GET_METRIC_STATISTICS_RESPONSE;
}

static LIST_METRICS_REQUEST: Message = Message {
    members: &[
        Member::one("Namespace", 1, Kind::Text(&NAMESPACE)),
        Member::one("MetricName", 2, Kind::Text(&METRIC_NAME)),
        Member::list("Dimensions", 3, Kind::Structure(&DIMENSION_FILTER), Length::any().max(10)),
        Member::one("NextToken", 4, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("RecentlyActive", 5, Kind::Enumeration(v1::RecentlyActive::NAMES)),
        Member::one("IncludeLinkedAccounts", 6, Kind::Truth),
        Member::one("OwningAccount", 7, Kind::Text(&ACCOUNT_ID)),
    ],
};
impl Model for v1::ListMetricsRequest {
    const MODEL: &'static Message = &LIST_METRICS_REQUEST;
}

static LIST_METRICS_RESPONSE: Message = Message {
    members: &[
        Member::list("Metrics", 1, Kind::Structure(&METRIC), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("OwningAccounts", 3, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
    ],
};
impl Model for v1::ListMetricsResponse {
    const MODEL: &'static Message = &LIST_METRICS_RESPONSE;
}

static LIST_TAGS_FOR_RESOURCE_REQUEST: Message =
    Message { members: &[Member::one("ResourceARN", 1, Kind::Text(&AMAZON_RESOURCE_NAME)).required()] };
impl Model for v1::ListTagsForResourceRequest {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_REQUEST;
}

static LIST_TAGS_FOR_RESOURCE_RESPONSE: Message =
    Message { members: &[Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty()] };
impl Model for v1::ListTagsForResourceResponse {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_RESPONSE;
}

static PUT_METRIC_ALARM_REQUEST: Message = Message {
    members: &[
        Member::one("AlarmName", 1, Kind::Text(&ALARM_NAME)).required(),
        Member::one("AlarmDescription", 2, Kind::Text(&ALARM_DESCRIPTION)),
        Member::one("ActionsEnabled", 3, Kind::Truth),
        Member::list("OKActions", 4, Kind::Text(&RESOURCE_NAME), Length::any().max(5)),
        Member::list("AlarmActions", 5, Kind::Text(&RESOURCE_NAME), Length::any().max(5)),
        Member::list("InsufficientDataActions", 6, Kind::Text(&RESOURCE_NAME), Length::any().max(5)),
        Member::one("MetricName", 7, Kind::Text(&METRIC_NAME)),
        Member::one("Namespace", 8, Kind::Text(&NAMESPACE)),
        Member::one("Statistic", 9, Kind::Enumeration(v1::Statistic::NAMES)),
        Member::one("ExtendedStatistic", 10, Kind::Text(&ANY_TEXT)),
        Member::list("Dimensions", 11, Kind::Structure(&DIMENSION), Length::any().max(30)),
        Member::one("Period", 12, Kind::Integer(&PERIOD)),
        Member::one("Unit", 13, Kind::Enumeration(v1::StandardUnit::NAMES)),
        Member::one("EvaluationPeriods", 14, Kind::Integer(&EVALUATION_PERIODS)),
        Member::one("DatapointsToAlarm", 15, Kind::Integer(&DATAPOINTS_TO_ALARM)),
        Member::one("Threshold", 16, Kind::Double),
        Member::one("ComparisonOperator", 17, Kind::Enumeration(v1::ComparisonOperator::NAMES)),
        Member::one("TreatMissingData", 18, Kind::Text(&TREAT_MISSING_DATA)),
        Member::one("EvaluateLowSampleCountPercentile", 19, Kind::Text(&EVALUATE_LOW_SAMPLE_COUNT_PERCENTILE)),
        Member::list("Metrics", 20, Kind::Structure(&METRIC_DATA_QUERY), Length::any()),
        Member::list("Tags", 21, Kind::Structure(&TAG), Length::any()),
        Member::one("ThresholdMetricId", 22, Kind::Text(&METRIC_ID)),
        Member::one("EvaluationWindow", 23, Kind::Structure(&EVALUATION_WINDOW)),
        Member::one("WarmUpConfiguration", 24, Kind::Structure(&WARM_UP_CONFIGURATION)),
        Member::one("EvaluationCriteria", 25, Kind::Structure(&EVALUATION_CRITERIA)),
        Member::one("EvaluationInterval", 26, Kind::Integer(&EVALUATION_INTERVAL)),
        Member::one("ActionConfiguration", 27, Kind::Structure(&ACTION_CONFIGURATION)),
    ],
};
impl Model for v1::PutMetricAlarmRequest {
    const MODEL: &'static Message = &PUT_METRIC_ALARM_REQUEST;
}

static PUT_METRIC_ALARM_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutMetricAlarmResponse {
    const MODEL: &'static Message = &PUT_METRIC_ALARM_RESPONSE;
}

static PUT_METRIC_DATA_REQUEST: Message = Message {
    members: &[
        Member::one("Namespace", 1, Kind::Text(&NAMESPACE)).required(),
        Member::list("MetricData", 2, Kind::Structure(&METRIC_DATUM), Length::any()),
        Member::list("EntityMetricData", 3, Kind::Structure(&ENTITY_METRIC_DATA), Length::any()),
    ],
};
impl Model for v1::PutMetricDataRequest {
    const MODEL: &'static Message = &PUT_METRIC_DATA_REQUEST;
}

static PUT_METRIC_DATA_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutMetricDataResponse {
    const MODEL: &'static Message = &PUT_METRIC_DATA_RESPONSE;
}

static SET_ALARM_STATE_REQUEST: Message = Message {
    members: &[
        Member::one("AlarmName", 1, Kind::Text(&ALARM_NAME)).required(),
        Member::one("StateValue", 2, Kind::Enumeration(v1::StateValue::NAMES)).required(),
        Member::one("StateReason", 3, Kind::Text(&STATE_REASON)).required(),
        Member::one("StateReasonData", 4, Kind::Text(&STATE_REASON_DATA)),
    ],
};
impl Model for v1::SetAlarmStateRequest {
    const MODEL: &'static Message = &SET_ALARM_STATE_REQUEST;
}

static SET_ALARM_STATE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::SetAlarmStateResponse {
    const MODEL: &'static Message = &SET_ALARM_STATE_RESPONSE;
}

static TAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceARN", 1, Kind::Text(&AMAZON_RESOURCE_NAME)).required(),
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

static UNTAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceARN", 1, Kind::Text(&AMAZON_RESOURCE_NAME)).required(),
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

static DIMENSION: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&DIMENSION_NAME)).required(),
        Member::one("Value", 2, Kind::Text(&DIMENSION_VALUE)).required(),
    ],
};
impl Model for v1::Dimension {
    const MODEL: &'static Message = &DIMENSION;
}

static METRIC: Message = Message {
    members: &[
        Member::one("Namespace", 1, Kind::Text(&NAMESPACE)),
        Member::one("MetricName", 2, Kind::Text(&METRIC_NAME)),
        Member::list("Dimensions", 3, Kind::Structure(&DIMENSION), Length::any().max(30)).written_empty(),
    ],
};
impl Model for v1::Metric {
    const MODEL: &'static Message = &METRIC;
}

static METRIC_STAT: Message = Message {
    members: &[
        Member::one("Metric", 1, Kind::Structure(&METRIC)).required(),
        Member::one("Period", 2, Kind::Integer(&PERIOD)).required(),
        Member::one("Stat", 3, Kind::Text(&ANY_TEXT)).required(),
        Member::one("Unit", 4, Kind::Enumeration(v1::StandardUnit::NAMES)),
    ],
};
impl Model for v1::MetricStat {
    const MODEL: &'static Message = &METRIC_STAT;
}

static METRIC_DATA_QUERY: Message = Message {
    members: &[
        Member::one("Id", 1, Kind::Text(&METRIC_ID)).required(),
        Member::one("MetricStat", 2, Kind::Structure(&METRIC_STAT)),
        Member::one("Expression", 3, Kind::Text(&METRIC_EXPRESSION)),
        Member::one("Label", 4, Kind::Text(&ANY_TEXT)),
        Member::one("ReturnData", 5, Kind::Truth),
        Member::one("Period", 6, Kind::Integer(&PERIOD)),
        Member::one("AccountId", 7, Kind::Text(&ACCOUNT_ID)),
    ],
};
impl Model for v1::MetricDataQuery {
    const MODEL: &'static Message = &METRIC_DATA_QUERY;
}

static LABEL_OPTIONS: Message = Message { members: &[Member::one("Timezone", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::LabelOptions {
    const MODEL: &'static Message = &LABEL_OPTIONS;
}

static DIMENSION_FILTER: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&DIMENSION_NAME)).required(),
        Member::one("Value", 2, Kind::Text(&DIMENSION_VALUE)),
    ],
};
impl Model for v1::DimensionFilter {
    const MODEL: &'static Message = &DIMENSION_FILTER;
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

static WALL_CLOCK_WINDOW: Message = Message { members: &[Member::one("Timezone", 1, Kind::Text(&TIMEZONE))] };
impl Model for v1::WallClockWindow {
    const MODEL: &'static Message = &WALL_CLOCK_WINDOW;
}

static SLIDING_WINDOW: Message = Message { members: &[] };
impl Model for v1::SlidingWindow {
    const MODEL: &'static Message = &SLIDING_WINDOW;
}

static EVALUATION_WINDOW: Message = Message {
    members: &[
        Member::one("WallClockWindow", 1, Kind::Structure(&WALL_CLOCK_WINDOW)),
        Member::one("SlidingWindow", 2, Kind::Structure(&SLIDING_WINDOW)),
    ],
};
impl Model for v1::EvaluationWindow {
    const MODEL: &'static Message = &EVALUATION_WINDOW;
}

static WARM_UP_CONFIGURATION: Message = Message {
    members: &[
        Member::one("WarmUpPeriodDurationInMinutes", 1, Kind::Integer(&WARM_UP_PERIOD_DURATION_IN_MINUTES)).required(),
        Member::one("OnlyStartEvaluatingAfterWarmUpPeriodEnds", 2, Kind::Truth),
    ],
};
impl Model for v1::WarmUpConfiguration {
    const MODEL: &'static Message = &WARM_UP_CONFIGURATION;
}

static ALARM_PROM_QL_CRITERIA: Message = Message {
    members: &[
        Member::one("Query", 1, Kind::Text(&QUERY)).required(),
        Member::one("PendingPeriod", 2, Kind::Integer(&PENDING_PERIOD)),
        Member::one("RecoveryPeriod", 3, Kind::Integer(&RECOVERY_PERIOD)),
    ],
};
impl Model for v1::AlarmPromQlCriteria {
    const MODEL: &'static Message = &ALARM_PROM_QL_CRITERIA;
}

static EVALUATION_CRITERIA: Message =
    Message { members: &[Member::one("PromQLCriteria", 1, Kind::Structure(&ALARM_PROM_QL_CRITERIA))] };
impl Model for v1::EvaluationCriteria {
    const MODEL: &'static Message = &EVALUATION_CRITERIA;
}

static ALARM_TAGS_PROPAGATION: Message = Message {
    members: &[
        Member::one("Enabled", 1, Kind::Truth).required(),
        Member::list("IncludedTagKeys", 2, Kind::Text(&ALARM_TAGS_PROPAGATION_TAG_KEY), Length::any().min(1).max(50)),
        Member::list("ExcludedTagKeys", 3, Kind::Text(&ALARM_TAGS_PROPAGATION_TAG_KEY), Length::any().min(1).max(50)),
    ],
};
impl Model for v1::AlarmTagsPropagation {
    const MODEL: &'static Message = &ALARM_TAGS_PROPAGATION;
}

static ACTION_CONFIGURATION: Message =
    Message { members: &[Member::one("AlarmTagsPropagation", 1, Kind::Structure(&ALARM_TAGS_PROPAGATION))] };
impl Model for v1::ActionConfiguration {
    const MODEL: &'static Message = &ACTION_CONFIGURATION;
}

static STATISTIC_SET: Message = Message {
    members: &[
        Member::one("SampleCount", 1, Kind::Double).required(),
        Member::one("Sum", 2, Kind::Double).required(),
        Member::one("Minimum", 3, Kind::Double).required(),
        Member::one("Maximum", 4, Kind::Double).required(),
    ],
};
impl Model for v1::StatisticSet {
    const MODEL: &'static Message = &STATISTIC_SET;
}

static METRIC_DATUM: Message = Message {
    members: &[
        Member::one("MetricName", 1, Kind::Text(&METRIC_NAME)).required(),
        Member::list("Dimensions", 2, Kind::Structure(&DIMENSION), Length::any().max(30)),
        Member::one("Timestamp", 3, Kind::Time),
        Member::one("Value", 4, Kind::Double),
        Member::one("StatisticValues", 5, Kind::Structure(&STATISTIC_SET)),
        Member::list("Values", 6, Kind::Double, Length::any()),
        Member::list("Counts", 7, Kind::Double, Length::any()),
        Member::one("Unit", 8, Kind::Enumeration(v1::StandardUnit::NAMES)),
        Member::one("StorageResolution", 9, Kind::Integer(&STORAGE_RESOLUTION)),
    ],
};
impl Model for v1::MetricDatum {
    const MODEL: &'static Message = &METRIC_DATUM;
}

static ENTITY_METRIC_DATA: Message =
    Message { members: &[Member::list("MetricData", 1, Kind::Structure(&METRIC_DATUM), Length::any())] };
impl Model for v1::EntityMetricData {
    const MODEL: &'static Message = &ENTITY_METRIC_DATA;
}

static ALARM_HISTORY_ITEM: Message = Message {
    members: &[
        Member::one("AlarmName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmContributorId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmType", 3, Kind::Enumeration(v1::AlarmType::NAMES)),
        Member::one("Timestamp", 4, Kind::Time),
        Member::one("HistoryItemType", 5, Kind::Enumeration(v1::HistoryItemType::NAMES)),
        Member::one("HistorySummary", 6, Kind::Text(&ANY_TEXT)),
        Member::one("HistoryData", 7, Kind::Text(&ANY_TEXT)),
        Member::map("AlarmContributorAttributes", 8, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::AlarmHistoryItem {
    const MODEL: &'static Message = &ALARM_HISTORY_ITEM;
}

static COMPOSITE_ALARM: Message = Message {
    members: &[
        Member::one("ActionsEnabled", 1, Kind::Truth),
        Member::list("AlarmActions", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("AlarmArn", 3, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmConfigurationUpdatedTimestamp", 4, Kind::Time),
        Member::one("AlarmDescription", 5, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmName", 6, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmRule", 7, Kind::Text(&ANY_TEXT)),
        Member::list("InsufficientDataActions", 8, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("OKActions", 9, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("StateReason", 10, Kind::Text(&ANY_TEXT)),
        Member::one("StateReasonData", 11, Kind::Text(&ANY_TEXT)),
        Member::one("StateUpdatedTimestamp", 12, Kind::Time),
        Member::one("StateValue", 13, Kind::Enumeration(v1::StateValue::NAMES)),
        Member::one("StateTransitionedTimestamp", 14, Kind::Time),
        Member::one("ActionsSuppressedBy", 15, Kind::Enumeration(v1::ActionsSuppressedBy::NAMES)),
        Member::one("ActionsSuppressedReason", 16, Kind::Text(&ANY_TEXT)),
        Member::one("ActionsSuppressor", 17, Kind::Text(&ANY_TEXT)),
        Member::one("ActionsSuppressorWaitPeriod", 18, Kind::Integer(&ANY_NUMBER)),
        Member::one("ActionsSuppressorExtensionPeriod", 19, Kind::Integer(&ANY_NUMBER)),
        Member::one("ActionConfiguration", 20, Kind::Structure(&ACTION_CONFIGURATION)),
    ],
};
impl Model for v1::CompositeAlarm {
    const MODEL: &'static Message = &COMPOSITE_ALARM;
}

static METRIC_ALARM: Message = Message {
    members: &[
        Member::one("AlarmName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmDescription", 3, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmConfigurationUpdatedTimestamp", 4, Kind::Time),
        Member::one("ActionsEnabled", 5, Kind::Truth),
        Member::list("OKActions", 6, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::list("AlarmActions", 7, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::list("InsufficientDataActions", 8, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("StateValue", 9, Kind::Enumeration(v1::StateValue::NAMES)),
        Member::one("StateReason", 10, Kind::Text(&ANY_TEXT)),
        Member::one("StateReasonData", 11, Kind::Text(&ANY_TEXT)),
        Member::one("StateUpdatedTimestamp", 12, Kind::Time),
        Member::one("MetricName", 13, Kind::Text(&ANY_TEXT)),
        Member::one("Namespace", 14, Kind::Text(&ANY_TEXT)),
        Member::one("Statistic", 15, Kind::Enumeration(v1::Statistic::NAMES)),
        Member::one("ExtendedStatistic", 16, Kind::Text(&ANY_TEXT)),
        Member::list("Dimensions", 17, Kind::Structure(&DIMENSION), Length::any()).written_empty(),
        Member::one("Period", 18, Kind::Integer(&ANY_NUMBER)),
        Member::one("Unit", 19, Kind::Enumeration(v1::StandardUnit::NAMES)),
        Member::one("EvaluationPeriods", 20, Kind::Integer(&ANY_NUMBER)),
        Member::one("DatapointsToAlarm", 21, Kind::Integer(&ANY_NUMBER)),
        Member::one("Threshold", 22, Kind::Double),
        Member::one("ComparisonOperator", 23, Kind::Enumeration(v1::ComparisonOperator::NAMES)),
        Member::one("TreatMissingData", 24, Kind::Text(&ANY_TEXT)),
        Member::one("EvaluateLowSampleCountPercentile", 25, Kind::Text(&ANY_TEXT)),
        Member::list("Metrics", 26, Kind::Structure(&METRIC_DATA_QUERY), Length::any()),
        Member::one("ThresholdMetricId", 27, Kind::Text(&ANY_TEXT)),
        Member::one("EvaluationState", 28, Kind::Enumeration(v1::EvaluationState::NAMES)),
        Member::one("StateTransitionedTimestamp", 29, Kind::Time),
        Member::one("EvaluationWindow", 30, Kind::Structure(&EVALUATION_WINDOW)),
        Member::one("WarmUpConfiguration", 31, Kind::Structure(&WARM_UP_CONFIGURATION)),
        Member::one("EvaluationCriteria", 32, Kind::Structure(&EVALUATION_CRITERIA)),
        Member::one("EvaluationInterval", 33, Kind::Integer(&ANY_NUMBER)),
        Member::one("ActionConfiguration", 34, Kind::Structure(&ACTION_CONFIGURATION)),
    ],
};
impl Model for v1::MetricAlarm {
    const MODEL: &'static Message = &METRIC_ALARM;
}

static SCHEDULE_CONFIGURATION: Message = Message {
    members: &[
        Member::one("ScheduleExpression", 1, Kind::Text(&ANY_TEXT)),
        Member::one("StartTimeOffset", 2, Kind::Long(&ANY_NUMBER)),
        Member::one("EndTimeOffset", 3, Kind::Long(&ANY_NUMBER)),
    ],
};
impl Model for v1::ScheduleConfiguration {
    const MODEL: &'static Message = &SCHEDULE_CONFIGURATION;
}

static SCHEDULED_QUERY_CONFIGURATION: Message = Message {
    members: &[
        Member::one("QueryString", 1, Kind::Text(&ANY_TEXT)),
        Member::list("LogGroupIdentifiers", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("QueryARN", 3, Kind::Text(&ANY_TEXT)),
        Member::one("ScheduledQueryRoleARN", 4, Kind::Text(&ANY_TEXT)),
        Member::one("ScheduleConfiguration", 5, Kind::Structure(&SCHEDULE_CONFIGURATION)),
        Member::one("AggregationExpression", 6, Kind::Text(&ANY_TEXT)),
        Member::list("Tags", 7, Kind::Structure(&TAG), Length::any()),
    ],
};
impl Model for v1::ScheduledQueryConfiguration {
    const MODEL: &'static Message = &SCHEDULED_QUERY_CONFIGURATION;
}

static LOG_ALARM: Message = Message {
    members: &[
        Member::one("AlarmName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmDescription", 3, Kind::Text(&ANY_TEXT)),
        Member::one("AlarmConfigurationUpdatedTimestamp", 4, Kind::Time),
        Member::one("ActionsEnabled", 5, Kind::Truth),
        Member::list("OKActions", 6, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("AlarmActions", 7, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("InsufficientDataActions", 8, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("StateValue", 9, Kind::Enumeration(v1::StateValue::NAMES)),
        Member::one("StateReason", 10, Kind::Text(&ANY_TEXT)),
        Member::one("StateReasonData", 11, Kind::Text(&ANY_TEXT)),
        Member::one("StateUpdatedTimestamp", 12, Kind::Time),
        Member::one("ScheduledQueryConfiguration", 13, Kind::Structure(&SCHEDULED_QUERY_CONFIGURATION)),
        Member::one("QueryResultsToEvaluate", 14, Kind::Integer(&ANY_NUMBER)),
        Member::one("QueryResultsToAlarm", 15, Kind::Integer(&ANY_NUMBER)),
        Member::one("Threshold", 16, Kind::Double),
        Member::one("ComparisonOperator", 17, Kind::Enumeration(v1::ComparisonOperator::NAMES)),
        Member::one("TreatMissingData", 18, Kind::Text(&ANY_TEXT)),
        Member::one("StateTransitionedTimestamp", 19, Kind::Time),
        Member::one("EvaluationState", 20, Kind::Enumeration(v1::EvaluationState::NAMES)),
        Member::one("ActionLogLineCount", 21, Kind::Integer(&ANY_NUMBER)),
        Member::one("ActionLogLineRoleArn", 22, Kind::Text(&ANY_TEXT)),
        Member::one("WarmUpConfiguration", 23, Kind::Structure(&WARM_UP_CONFIGURATION)),
        Member::one("ActionConfiguration", 24, Kind::Structure(&ACTION_CONFIGURATION)),
    ],
};
impl Model for v1::LogAlarm {
    const MODEL: &'static Message = &LOG_ALARM;
}

static MESSAGE_DATA: Message = Message {
    members: &[Member::one("Code", 1, Kind::Text(&ANY_TEXT)), Member::one("Value", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::MessageData {
    const MODEL: &'static Message = &MESSAGE_DATA;
}

static METRIC_DATA_RESULT: Message = Message {
    members: &[
        Member::one("Id", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Label", 2, Kind::Text(&ANY_TEXT)),
        Member::list("Timestamps", 3, Kind::Time, Length::any()).written_empty(),
        Member::list("Values", 4, Kind::Double, Length::any()).written_empty(),
        Member::one("StatusCode", 5, Kind::Enumeration(v1::StatusCode::NAMES)),
        Member::list("Messages", 6, Kind::Structure(&MESSAGE_DATA), Length::any()),
    ],
};
impl Model for v1::MetricDataResult {
    const MODEL: &'static Message = &METRIC_DATA_RESULT;
}

static DATAPOINT: Message = Message {
    members: &[
        Member::one("Timestamp", 1, Kind::Time),
        Member::one("SampleCount", 2, Kind::Double),
        Member::one("Average", 3, Kind::Double),
        Member::one("Sum", 4, Kind::Double),
        Member::one("Minimum", 5, Kind::Double),
        Member::one("Maximum", 6, Kind::Double),
        Member::one("Unit", 7, Kind::Enumeration(v1::StandardUnit::NAMES)),
        Member::map("ExtendedStatistics", 8, Kind::Double),
    ],
};
impl Model for v1::Datapoint {
    const MODEL: &'static Message = &DATAPOINT;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 1] = [&super::NAMESPACE];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
