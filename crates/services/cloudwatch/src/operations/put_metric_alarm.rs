//! PutMetricAlarm: creates an alarm on a metric, or replaces its configuration. Metric math, percentiles, anomaly
//! detection and queries are not supported. Actions are SNS topics.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_PutMetricAlarm.html>

use crate::alarm_history::AlarmHistory;
use crate::limits::{HOUR_MINUTES, HOURLY_LOOKBACK_MINUTES_MAX, LOOKBACK_MINUTES_MAX};
use crate::metric::Metric;
use crate::tables::state::PutAlarmCommand;
use crate::tables::{self, AlarmConfiguration, AlarmRecord, AlarmState, FORMAT};
use crate::{CloudWatch, CloudWatchError, alarm_configuration, time};
use access::quota::{self, Quota};
use operation::{Call, Conditions, tag};
use prost::Message as _;
use proto::Enumeration as _;
use proto::cloudwatch::v1::{
    ComparisonOperator, HistoryItemType, MetricAlarm, PutMetricAlarmRequest, PutMetricAlarmResponse, StateValue,
};
use state_machine::{AccountId, Applied, Arn, Command, Partition, Refusal, Timestamp, View, Writes, cluster, kind};
use std::sync::Arc;

pub(crate) async fn run(
    cloudwatch: Arc<CloudWatch>,
    call: Call,
    request: PutMetricAlarmRequest,
) -> Result<PutMetricAlarmResponse, CloudWatchError> {
    if request.alarm_name().chars().any(char::is_control) {
        let reason = "The value for parameter AlarmName is invalid: it must not contain control characters.";
        return Err(CloudWatchError::Validation(reason.to_owned()));
    }
    let configuration =
        configuration(&call, &request, cloudwatch.host.is_dev()).map_err(CloudWatchError::Validation)?;
    let tags = tag::parse(request.tags.clone())?;

    let actions = [&request.alarm_actions, &request.insufficient_data_actions, &request.ok_actions];
    let conditions = |key: &str| match key {
        "cloudwatch:AlarmActions" => Some(actions.into_iter().flatten().cloned().collect()),
        _ => tag::condition(&tags, key),
    };

    let topics = actions.into_iter().flatten().filter_map(|action| action.parse().ok());
    let topics: Vec<Arn> = topics.filter(|arn: &Arn| arn.service() == "sns" && call.owns(arn)).collect();
    let name = request.alarm_name();

    let decide = |view: &dyn View| {
        let mut permit =
            cloudwatch.permit_alarm(view, &call, "cloudwatch:PutMetricAlarm", name, Conditions::of(&conditions))?;
        // The default policy of a topic admits every alarm of its account. So the caller must be allowed to publish directly.
        for topic in &topics {
            let account = &call.caller.account;
            permit = permit.and(cloudwatch.topics.permit_publish(view, &call, account, topic.resource())?);
        }

        // An update ignores the tags, so only a new alarm needs the permission to tag.
        let is_update = tables::alarm(view, &call.caller.account, name).is_some();
        if !tags.is_empty() && !is_update {
            cloudwatch.check_alarm(view, &call, "cloudwatch:TagResource", name, Conditions::of(&conditions))?;
        }

        let command = PutAlarmCommand {
            account: call.caller.account.to_string(),
            name: name.to_owned(),
            configuration: Some(configuration.clone()),
            tags: call.with_stack_tags(&tags),
            is_update,
        };
        Ok::<_, CloudWatchError>((permit, command))
    };
    cloudwatch.host.change(&call, decide).await?;
    Ok(PutMetricAlarmResponse {})
}

/// Reads the configuration of an alarm. Only a development cluster accepts one that Lockstep cannot evaluate.
fn configuration(call: &Call, request: &PutMetricAlarmRequest, is_dev: bool) -> Result<AlarmConfiguration, String> {
    let actions = [&request.ok_actions, &request.alarm_actions, &request.insufficient_data_actions];
    for action in actions.into_iter().flatten() {
        check_action(call, action, is_dev)?;
    }

    let evaluation_periods = request.evaluation_periods.ok_or_else(|| required("EvaluationPeriods"))?;
    let common = AlarmConfiguration {
        description: request.alarm_description().to_owned(),
        actions_enabled: request.actions_enabled.unwrap_or(true),
        ok_actions: request.ok_actions.clone(),
        alarm_actions: request.alarm_actions.clone(),
        insufficient_data_actions: request.insufficient_data_actions.clone(),
        evaluation_periods: evaluation_periods.unsigned_abs(),
        datapoints_to_alarm: request.datapoints_to_alarm.unwrap_or_default().unsigned_abs(),
        comparison: request.comparison_operator.ok_or_else(|| required("ComparisonOperator"))?,
        treat_missing_data: request.treat_missing_data().to_owned(),
        ..AlarmConfiguration::default()
    };
    check_common(&common)?;

    let is_high_resolution = request.period.is_some_and(|seconds| [10, 20, 30].contains(&seconds));
    let unsupported_member = unsupported(request);
    if is_dev && (unsupported_member.is_some() || is_high_resolution) {
        // A development cluster stores the unsupported members in `aws_only`. The metric is a placeholder.
        check_percentile(request)?;
        check_metrics(request)?;
        let metric = Some(Metric::new("", "", []).state());
        return Ok(AlarmConfiguration { metric, aws_only: aws_only_members(request).encode_to_vec(), ..common });
    }
    if let Some(member) = unsupported_member {
        return Err(format!("The parameter {member} is not supported: alarms watch one statistic of one metric."));
    }
    // This rejects a period of less than a minute.
    with_metric(request, common)
}

fn required(member: &str) -> String {
    format!("The parameter {member} is required.")
}

/// The first member in the request that Lockstep does not support.
fn unsupported(request: &PutMetricAlarmRequest) -> Option<&'static str> {
    let members = [
        ("Metrics", !request.metrics.is_empty()),
        ("ExtendedStatistic", request.extended_statistic.is_some()),
        ("EvaluateLowSampleCountPercentile", request.evaluate_low_sample_count_percentile.is_some()),
        ("ThresholdMetricId", request.threshold_metric_id.is_some()),
        ("EvaluationWindow", request.evaluation_window.is_some()),
        ("WarmUpConfiguration", request.warm_up_configuration.is_some()),
        ("EvaluationCriteria", request.evaluation_criteria.is_some()),
        ("EvaluationInterval", request.evaluation_interval.is_some()),
        ("ActionConfiguration", request.action_configuration.is_some()),
    ];
    members.into_iter().find_map(|(member, is_given)| is_given.then_some(member))
}

/// Adds the metric, its statistic and the threshold to a configuration.
fn with_metric(request: &PutMetricAlarmRequest, common: AlarmConfiguration) -> Result<AlarmConfiguration, String> {
    let metric = Metric::of_request(
        request.namespace.as_deref().ok_or_else(|| required("Namespace"))?,
        request.metric_name.as_deref().ok_or_else(|| required("MetricName"))?,
        &request.dimensions,
        "Dimensions",
    );
    let threshold = request.threshold.ok_or_else(|| required("Threshold"))?;
    if !threshold.is_finite() {
        return Err(format!("The value {threshold} for parameter Threshold is invalid."));
    }
    let period_minutes = time::period(request.period.ok_or_else(|| required("Period"))?)?;

    let configuration = AlarmConfiguration {
        metric: Some(metric.map_err(|error| error.to_string())?.state()),
        statistic: request.statistic.ok_or_else(|| required("Statistic"))?,
        unit: request.unit.unwrap_or_default(),
        period_minutes: u32::try_from(period_minutes).map_err(|_| "The value for parameter Period is too large.")?,
        threshold,
        ..common
    };
    check(&configuration)?;
    Ok(configuration)
}

/// Rejects a percentile that AWS rejects, too.
fn check_percentile(request: &PutMetricAlarmRequest) -> Result<(), String> {
    if request.metrics.is_empty() && request.statistic.is_some() && request.extended_statistic.is_some() {
        return Err("An alarm has either a Statistic or an ExtendedStatistic, not both.".to_owned());
    }
    let option = request.evaluate_low_sample_count_percentile();
    if !["", "evaluate", "ignore"].contains(&option) {
        return Err(format!(
            "Option {option} is not supported. Supported options for EvaluateLowSampleCountPercentile are evaluate and ignore."
        ));
    }
    Ok(())
}

/// Rejects a list of metrics that AWS rejects, too.
fn check_metrics(request: &PutMetricAlarmRequest) -> Result<(), String> {
    if request.metrics.is_empty() {
        return Ok(());
    }

    let excluded = [
        ("Statistic", request.statistic.is_some()),
        ("ExtendedStatistic", request.extended_statistic.is_some()),
        ("MetricName", request.metric_name.is_some()),
        ("Namespace", request.namespace.is_some()),
        ("Dimensions", !request.dimensions.is_empty()),
        ("Period", request.period.is_some()),
        ("Unit", request.unit.is_some()),
    ];
    if let Some((member, _)) = excluded.iter().find(|(_, is_given)| *is_given) {
        return Err(format!("{member} should not be set if list of Metrics is set."));
    }

    let returned = request.metrics.iter().filter(|query| query.return_data.unwrap_or(true)).count();
    // With a threshold metric, the model of the metric can return data, too.
    if returned != 1 && request.threshold_metric_id.is_none() {
        return Err("Exactly one element of the metrics list should return data.".to_owned());
    }
    Ok(())
}

/// The metric, the statistic and the threshold of an alarm that only AWS can evaluate, as in responses.
fn aws_only_members(request: &PutMetricAlarmRequest) -> MetricAlarm {
    let request = request.clone();
    MetricAlarm {
        metric_name: request.metric_name,
        namespace: request.namespace,
        dimensions: request.dimensions,
        statistic: request.statistic,
        extended_statistic: request.extended_statistic,
        period: request.period,
        unit: request.unit,
        threshold: request.threshold,
        evaluate_low_sample_count_percentile: request.evaluate_low_sample_count_percentile,
        metrics: request.metrics,
        threshold_metric_id: request.threshold_metric_id,
        evaluation_window: request.evaluation_window,
        warm_up_configuration: request.warm_up_configuration,
        evaluation_criteria: request.evaluation_criteria,
        evaluation_interval: request.evaluation_interval,
        action_configuration: request.action_configuration,
        ..MetricAlarm::default()
    }
}

/// Checks the members that every alarm has.
fn check_common(configuration: &AlarmConfiguration) -> Result<(), String> {
    let option = configuration.treat_missing_data.as_str();
    if !["", "breaching", "notBreaching", "ignore", "missing"].contains(&option) {
        return Err(format!(
            "Option {option} is not supported. Supported options for TreatMissingData are breaching, notBreaching, ignore and \
             missing."
        ));
    }
    if configuration.datapoints_to_alarm > configuration.evaluation_periods {
        return Err("DatapointsToAlarm must be less than or equal to EvaluationPeriods".to_owned());
    }
    Ok(())
}

/// Rejects the operators of anomaly detection, and periods that together span too much time.
fn check(configuration: &AlarmConfiguration) -> Result<(), String> {
    let comparison = ComparisonOperator::try_from(configuration.comparison).unwrap_or_default();
    let needs_model = [
        ComparisonOperator::LessThanLowerOrGreaterThanUpperThreshold,
        ComparisonOperator::LessThanLowerThreshold,
        ComparisonOperator::GreaterThanUpperThreshold,
    ];
    if needs_model.contains(&comparison) {
        return Err(format!("The comparison operator {} needs a model of the metric.", comparison.aws_name()));
    }

    let period = u64::from(configuration.period_minutes);
    let (max, words) = if period < HOUR_MINUTES {
        (LOOKBACK_MINUTES_MAX, "a day")
    } else {
        (HOURLY_LOOKBACK_MINUTES_MAX, "seven days")
    };
    if u64::from(configuration.evaluation_periods) * period > max {
        return Err(format!(
            "Metrics cannot be checked across more than {words} (EvaluationPeriods * Period must be <= {}).",
            max * 60
        ));
    }
    Ok(())
}

fn check_action(call: &Call, action: &str, is_dev: bool) -> Result<(), String> {
    let arn: Arn = action.parse().map_err(|_| format!("Invalid arn syntax: {action}"))?;
    if arn.service() != "sns" && !is_dev {
        return Err(format!("Invalid action {action}. Only SNS topics are supported."));
    }
    let partition = Partition::of(&call.region);
    if arn.partition() != partition.as_str() {
        return Err(format!("Invalid partition {} specified. Only {partition} is supported.", arn.partition()));
    }
    if arn.region() != call.region.as_str() {
        return Err(format!("Invalid region {} specified. Only {} is supported.", arn.region(), call.region));
    }
    Ok(())
}

impl Command for PutAlarmCommand {
    const KIND: u32 = kind::CLOUDWATCH + 1;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let previous = tables::alarm(view, &account, &self.name);
        let mut writes = Writes::new();
        let (change, word, member) = match previous {
            Some(_) => ("Update", "updated", "updatedAlarm"),
            None => ("Create", "created", "createdAlarm"),
        };

        // The alarm was deleted after the call was authorized as an update, without the permission to tag. The call
        // starts over, and is then authorized as a creation.
        if previous.is_none() && self.is_update && !self.tags.is_empty() {
            return Err(CloudWatchError::Contended.into());
        }

        let record = match previous.clone() {
            Some(previous) => {
                AlarmRecord { configuration: self.configuration, configured_at: at.as_millis(), ..previous }
            }
            None => {
                quota::take(view, &mut writes, &account, Quota::Alarms).map_err(CloudWatchError::from)?;
                AlarmRecord {
                    format: FORMAT,
                    name: self.name,
                    configuration: self.configuration,
                    configured_at: at.as_millis(),
                    state: Some(AlarmState {
                        value: StateValue::InsufficientData.into(),
                        reason: "Unchecked: Initial alarm creation".to_owned(),
                        reason_data: String::new(),
                        updated_at: at.as_millis(),
                        changed_at: at.as_millis(),
                    }),
                    tags: self.tags,
                }
            }
        };

        let summary = format!("Alarm \"{}\" {word}", record.name);
        let data = alarm_configuration::history_data(&cluster::region(view), &account, change, member, &record);
        let kind = HistoryItemType::ConfigurationUpdate;
        AlarmHistory::of(view, &account, at).add(&mut writes, &record.name, kind, summary, &data);
        let operation = change.to_lowercase();
        alarm_configuration::emit(view, &mut writes, at, &account, &operation, &record, previous.as_ref());

        // Makes the leader evaluate the alarm at once.
        tables::count_configuration(view, &mut writes);
        writes.put_message(tables::alarm_row(&account, &record.name), &record);
        Ok(writes.into())
    }
}
