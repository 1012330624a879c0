//! PutMetricData: adds values to metrics of the caller's account. They are on disk at a majority of nodes before the
//! response is sent.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_PutMetricData.html>

use crate::limits::{AGE_MINUTES_MAX, AHEAD_MINUTES_MAX, DATA_MAX, VALUE_MAX, VALUES_MAX};
use crate::metric::Metric;
use crate::summary::Summary;
use crate::tables::state::{MetricPoints, Point, PutPointsCommand};
use crate::{CloudWatch, CloudWatchError, point_retention, time};
use operation::{Call, Conditions, one};
use proto::cloudwatch::v1::{
    Dimension, MetricDatum, PutMetricDataRequest, PutMetricDataResponse, StandardUnit, StatisticSet,
};
use state_machine::{MINUTE_MILLIS, View};
use std::sync::Arc;

pub(crate) async fn run(
    cloudwatch: Arc<CloudWatch>,
    call: Call,
    request: PutMetricDataRequest,
) -> Result<PutMetricDataResponse, CloudWatchError> {
    let namespace = request.namespace();
    let condition = |key: &str| if key == "cloudwatch:namespace" { one(namespace) } else { None };
    let decide = |view: &dyn View| {
        let permit = cloudwatch.host.permit_any(view, &call, "cloudwatch:PutMetricData", Conditions::of(&condition))?;
        let now = call.time(view);
        // Apply checks it again. Checking here keeps rejected retries out of the log.
        point_retention::check_rate(view, &call.caller.account, now)?;
        Ok::<_, CloudWatchError>((permit, command(&call, &request, now.as_millis() / MINUTE_MILLIS)?))
    };
    cloudwatch.host.change(&call, decide).await?;
    Ok(PutMetricDataResponse {})
}

fn command(call: &Call, request: &PutMetricDataRequest, now_minute: u64) -> Result<PutPointsCommand, CloudWatchError> {
    let namespace = request.namespace();
    if namespace.starts_with("AWS/") {
        return Err(CloudWatchError::invalid("Namespace", namespace));
    }
    check_characters(namespace, || "Namespace".to_owned())?;

    let data = data(request);
    if data.is_empty() {
        return Err(CloudWatchError::Missing("MetricData".to_owned()));
    }
    if data.len() > DATA_MAX {
        let text = format!("The collection MetricData must not have a size greater than {DATA_MAX}.");
        return Err(CloudWatchError::Value(text));
    }

    let metric = |(member, datum): (String, &MetricDatum)| {
        let dimensions = format!("{member}.Dimensions");
        check_dimensions(&datum.dimensions, &dimensions)?;
        let metric = Metric::of_request(namespace, datum.metric_name(), &datum.dimensions, &dimensions)?;
        let account = call.caller.account.to_string();
        Ok(MetricPoints { account, metric: Some(metric.state()), points: vec![point(datum, &member, now_minute)?] })
    };
    let metrics = data.into_iter().map(metric).collect::<Result<_, CloudWatchError>>()?;
    Ok(PutPointsCommand { metrics, is_measured: false })
}

/// Rejects values that AWS rejects. `path` is that of the dimensions in errors.
fn check_dimensions(dimensions: &[Dimension], path: &str) -> Result<(), CloudWatchError> {
    for (at, dimension) in dimensions.iter().enumerate() {
        let member = |name: &str| format!("{path}.member.{}.{name}", at + 1);
        for (name, text) in [("Name", dimension.name()), ("Value", dimension.value())] {
            if text.trim().is_empty() {
                return Err(CloudWatchError::Missing(member(name)));
            }
        }
        if dimension.name().starts_with(':') {
            return Err(CloudWatchError::invalid(&member("Name"), dimension.name()));
        }
        check_characters(dimension.name(), || member("Name"))?;
        check_characters(dimension.value(), || member("Value"))?;
    }
    Ok(())
}

/// Rejects a string that is not printable ASCII.
fn check_characters(text: &str, member: impl Fn() -> String) -> Result<(), CloudWatchError> {
    match text.is_ascii() && !text.contains(char::is_control) {
        true => Ok(()),
        false => {
            Err(CloudWatchError::Value(format!("The value for parameter {} contains non-ASCII characters.", member())))
        }
    }
}

/// The data of a request, each with its path in errors. The CloudWatch agent sends most of them with an entity, which is ignored.
fn data(request: &PutMetricDataRequest) -> Vec<(String, &MetricDatum)> {
    let mut data = Vec::new();
    for (index, datum) in request.metric_data.iter().enumerate() {
        data.push((format!("MetricData.member.{}", index + 1), datum));
    }
    for (entity_index, entity) in request.entity_metric_data.iter().enumerate() {
        for (index, datum) in entity.metric_data.iter().enumerate() {
            data.push((format!("EntityMetricData.member.{}.MetricData.member.{}", entity_index + 1, index + 1), datum));
        }
    }
    data
}

fn point(datum: &MetricDatum, member: &str, now_minute: u64) -> Result<Point, CloudWatchError> {
    let minute = datum.timestamp.as_ref().map_or(now_minute, time::minute);
    let reject = |rule: &str| {
        Err(CloudWatchError::Value(format!("The parameter {member}.Timestamp must specify a time {rule}.")))
    };
    if minute + AGE_MINUTES_MAX < now_minute {
        return reject("within the past two weeks");
    }
    if minute > now_minute + AHEAD_MINUTES_MAX {
        return reject("no more than two hours in the future");
    }

    // Both resolutions have one data point per minute. Queries reject shorter periods.
    if datum.storage_resolution.is_some_and(|seconds| ![1, 60].contains(&seconds)) {
        let text = format!("The parameter {member}.StorageResolution must be a value in the set [ 1, 60 ].");
        return Err(CloudWatchError::Value(text));
    }

    let unit = datum.unit.map_or(StandardUnit::None, |_| datum.unit()).into();
    let mut point = Point { minute, unit, ..Point::default() };
    for values in values(datum, member)? {
        point.add(values);
    }
    Ok(point)
}

/// The values of a datum, which has them in one of three forms.
fn values(datum: &MetricDatum, member: &str) -> Result<Vec<Summary>, CloudWatchError> {
    let given = [
        ("Value", datum.value.is_some()),
        ("StatisticValues", datum.statistic_values.is_some()),
        ("Values", !datum.values.is_empty()),
    ];
    let mut given = given.iter().filter(|(_, is_given)| *is_given).map(|(name, _)| *name);
    match (given.next(), given.next()) {
        (None, _) => {
            return Err(CloudWatchError::Combination(format!(
                "At least one of the parameters {member}.Value and {member}.StatisticValues must be specified."
            )));
        }
        (Some(one), Some(other)) => {
            return Err(CloudWatchError::Combination(format!(
                "The parameters {member}.{one} and {member}.{other} are mutually exclusive and you have specified both."
            )));
        }
        (Some(_), None) => {}
    }

    if let Some(set) = &datum.statistic_values {
        return Ok(vec![statistic_set(set, member)?]);
    }
    if let Some(value) = datum.value {
        return Ok(vec![Summary::of(checked(value, &format!("{member}.Value"))?, 1.0)]);
    }

    if !datum.counts.is_empty() && datum.counts.len() != datum.values.len() {
        return Err(CloudWatchError::Value(format!(
            "The parameters {member}.Values and {member}.Counts must be of the same size."
        )));
    }
    if datum.values.len() > VALUES_MAX {
        let text = format!("The collection {member}.Values must not have a size greater than {VALUES_MAX}.");
        return Err(CloudWatchError::Value(text));
    }

    // Without Counts, each value counts once.
    let counts = datum.counts.iter().copied().chain(std::iter::repeat(1.0));
    let pair = |(value, count): (&f64, f64)| {
        let value = checked(*value, &format!("{member}.Values"))?;
        Ok(Summary::of(value, positive(count, &format!("{member}.Counts"))?))
    };
    datum.values.iter().zip(counts).map(pair).collect()
}

fn statistic_set(set: &StatisticSet, member: &str) -> Result<Summary, CloudWatchError> {
    let member = |name: &str| format!("{member}.StatisticValues.{name}");
    let summary = Summary {
        samples: positive(set.sample_count(), &member("SampleCount"))?,
        sum: checked(set.sum(), &member("Sum"))?,
        minimum: checked(set.minimum(), &member("Minimum"))?,
        maximum: checked(set.maximum(), &member("Maximum"))?,
    };

    if summary.minimum > summary.maximum {
        return Err(CloudWatchError::Combination(format!(
            "The parameter {} must be greater than or equal to the parameter {}.",
            member("Maximum"),
            member("Minimum")
        )));
    }
    Ok(summary)
}

fn checked(value: f64, member: &str) -> Result<f64, CloudWatchError> {
    // False for NaN as well.
    if value.abs() <= VALUE_MAX { Ok(value) } else { Err(CloudWatchError::invalid(member, value)) }
}

fn positive(count: f64, member: &str) -> Result<f64, CloudWatchError> {
    if count > 0.0 { checked(count, member) } else { Err(CloudWatchError::invalid(member, count)) }
}
