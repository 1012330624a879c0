//! The types of RAM, SNS, EventBridge, CloudWatch and CloudTrail.

use super::{Member, ResourceType, Source, TypeName, additive_set, create_only, optional, required};
use crate::expression::REF;
use crate::property::Kind::{
    self, Decimal, Dimensions, Document, Flag, List, Number, Object, Policy, TagMap, Tags, Targets, Text, Texts,
};

const EVENT_SELECTOR: Kind = Object(&[
    ("ExcludeManagementEventSources", List(&Text)),
    ("IncludeManagementEvents", Flag),
    ("ReadWriteType", Text),
]);

const FIELD_SELECTOR: Kind = Object(&[
    ("EndsWith", List(&Text)),
    ("Equals", List(&Text)),
    ("Field", Text),
    ("NotEndsWith", List(&Text)),
    ("NotEquals", List(&Text)),
    ("NotStartsWith", List(&Text)),
    ("StartsWith", List(&Text)),
]);

/// The members of a rule's target, without its `Id`.
const TARGET: Kind = Object(&[
    ("Arn", Text),
    ("Input", Text),
    ("InputPath", Text),
    ("InputTransformer", Object(&[("InputPathsMap", TagMap), ("InputTemplate", Text)])),
    ("RetryPolicy", Object(&[("MaximumEventAgeInSeconds", Number), ("MaximumRetryAttempts", Number)])),
    ("RoleArn", Text),
]);

pub(super) static TYPES: [ResourceType; 8] = [
    ResourceType {
        name: TypeName::Share,
        aws_name: "AWS::RAM::ResourceShare",
        named_by: Some("Name"),
        members: &[
            optional("AllowExternalPrincipals", Flag),
            required("Name", Text),
            create_only("PermissionArns", Texts),
            optional("Principals", Texts),
            optional("ResourceArns", Texts),
            optional("Tags", Tags),
        ],
        attributes: &[(REF, Source::Cluster), ("Arn", Source::Cluster)],
    },
    ResourceType {
        name: TypeName::Topic,
        aws_name: "AWS::SNS::Topic",
        named_by: Some("TopicName"),
        members: &[
            optional("DisplayName", Text),
            optional("SignatureVersion", Text),
            optional("Subscription", List(&Object(&[("Endpoint", Text), ("Protocol", Text)]))),
            optional("Tags", Tags),
            optional("TopicName", Text),
        ],
        attributes: &[(REF, Source::Cluster), ("TopicArn", Source::Cluster), ("TopicName", Source::Name)],
    },
    ResourceType {
        name: TypeName::TopicPolicy,
        aws_name: "AWS::SNS::TopicPolicy",
        named_by: None,
        members: &[required("PolicyDocument", Policy), Member { is_required: true, ..additive_set("Topics") }],
        attributes: &[(REF, Source::Name), ("Id", Source::Name)],
    },
    ResourceType {
        name: TypeName::Subscription,
        aws_name: "AWS::SNS::Subscription",
        named_by: Some("TopicArn"),
        members: &[
            required("Endpoint", Text),
            optional("FilterPolicy", Document),
            optional("FilterPolicyScope", Text),
            required("Protocol", Text),
            optional("RawMessageDelivery", Flag),
            required("TopicArn", Text),
        ],
        attributes: &[(REF, Source::Cluster), ("Arn", Source::Cluster)],
    },
    ResourceType {
        name: TypeName::Bus,
        aws_name: "AWS::Events::EventBus",
        named_by: Some("Name"),
        members: &[
            optional("Description", Text),
            required("Name", Text),
            optional("Policy", Policy),
            optional("Tags", Tags),
        ],
        attributes: &[(REF, Source::Name), ("Name", Source::Name), ("Arn", Source::Cluster)],
    },
    ResourceType {
        name: TypeName::Rule,
        aws_name: "AWS::Events::Rule",
        named_by: Some("Name"),
        members: &[
            optional("Description", Text),
            create_only("EventBusName", Text),
            optional("EventPattern", Document),
            optional("Name", Text),
            optional("RoleArn", Text),
            optional("ScheduleExpression", Text),
            optional("State", Text),
            optional("Tags", Tags),
            optional("Targets", Targets(&TARGET)),
        ],
        attributes: &[(REF, Source::Cluster), ("Arn", Source::Cluster)],
    },
    ResourceType {
        name: TypeName::Alarm,
        aws_name: "AWS::CloudWatch::Alarm",
        named_by: Some("AlarmName"),
        members: &[
            optional("ActionsEnabled", Flag),
            optional("AlarmActions", List(&Text)),
            optional("AlarmDescription", Text),
            optional("AlarmName", Text),
            required("ComparisonOperator", Text),
            optional("DatapointsToAlarm", Number),
            optional("Dimensions", Dimensions),
            required("EvaluationPeriods", Number),
            optional("InsufficientDataActions", List(&Text)),
            optional("MetricName", Text),
            optional("Namespace", Text),
            optional("OKActions", List(&Text)),
            optional("Period", Number),
            optional("Statistic", Text),
            optional("Tags", Tags),
            optional("Threshold", Decimal),
            optional("TreatMissingData", Text),
            optional("Unit", Text),
        ],
        attributes: &[(REF, Source::Name), ("Arn", Source::Cluster)],
    },
    ResourceType {
        name: TypeName::Trail,
        aws_name: "AWS::CloudTrail::Trail",
        named_by: Some("TrailName"),
        members: &[
            optional(
                "AdvancedEventSelectors",
                List(&Object(&[("FieldSelectors", List(&FIELD_SELECTOR)), ("Name", Text)])),
            ),
            optional("EnableLogFileValidation", Flag),
            optional("EventSelectors", List(&EVENT_SELECTOR)),
            optional("IncludeGlobalServiceEvents", Flag),
            required("IsLogging", Flag),
            optional("IsMultiRegionTrail", Flag),
            required("S3BucketName", Text),
            optional("S3KeyPrefix", Text),
            optional("Tags", Tags),
            optional("TrailName", Text),
        ],
        attributes: &[(REF, Source::Name), ("Arn", Source::Cluster)],
    },
];
