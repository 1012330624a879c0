//! AWS's strings for the enumerations of cloudwatch, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::cloudwatch::v1;
use crate::enumeration::Enumeration;

impl Enumeration for v1::AlarmType {
    const NAMES: &'static [&'static str] = &["", "CompositeAlarm", "MetricAlarm", "LogAlarm"];
}

impl Enumeration for v1::HistoryItemType {
    const NAMES: &'static [&'static str] =
        &["", "ConfigurationUpdate", "StateUpdate", "Action", "AlarmContributorStateUpdate", "AlarmContributorAction"];
}

impl Enumeration for v1::ScanBy {
    const NAMES: &'static [&'static str] = &["", "TimestampDescending", "TimestampAscending"];
}

impl Enumeration for v1::StateValue {
    const NAMES: &'static [&'static str] = &["", "OK", "ALARM", "INSUFFICIENT_DATA"];
}

impl Enumeration for v1::Statistic {
    const NAMES: &'static [&'static str] = &["", "SampleCount", "Average", "Sum", "Minimum", "Maximum"];
}

impl Enumeration for v1::StandardUnit {
    const NAMES: &'static [&'static str] = &[
        "",
        "Seconds",
        "Microseconds",
        "Milliseconds",
        "Bytes",
        "Kilobytes",
        "Megabytes",
        "Gigabytes",
        "Terabytes",
        "Bits",
        "Kilobits",
        "Megabits",
        "Gigabits",
        "Terabits",
        "Percent",
        "Count",
        "Bytes/Second",
        "Kilobytes/Second",
        "Megabytes/Second",
        "Gigabytes/Second",
        "Terabytes/Second",
        "Bits/Second",
        "Kilobits/Second",
        "Megabits/Second",
        "Gigabits/Second",
        "Terabits/Second",
        "Count/Second",
        "None",
    ];
}

impl Enumeration for v1::RecentlyActive {
    const NAMES: &'static [&'static str] = &["", "PT3H"];
}

impl Enumeration for v1::ComparisonOperator {
    const NAMES: &'static [&'static str] = &[
        "",
        "GreaterThanOrEqualToThreshold",
        "GreaterThanThreshold",
        "LessThanThreshold",
        "LessThanOrEqualToThreshold",
        "LessThanLowerOrGreaterThanUpperThreshold",
        "LessThanLowerThreshold",
        "GreaterThanUpperThreshold",
    ];
}

impl Enumeration for v1::ActionsSuppressedBy {
    const NAMES: &'static [&'static str] = &["", "WaitPeriod", "ExtensionPeriod", "Alarm"];
}

impl Enumeration for v1::EvaluationState {
    const NAMES: &'static [&'static str] = &["", "PARTIAL_DATA", "EVALUATION_FAILURE", "EVALUATION_ERROR"];
}

impl Enumeration for v1::StatusCode {
    const NAMES: &'static [&'static str] = &["", "Complete", "InternalError", "PartialData", "Forbidden"];
}
