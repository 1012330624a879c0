//! An alarm: its ARN, its permissions, and its form in responses. [`crate::alarm_evaluation`] decides its state, and
//! [`crate::alarm_state`] changes it.

use crate::metric::Metric;
use crate::tables::{self, AlarmConfiguration, AlarmRecord, AlarmState};
use crate::{CloudWatch, CloudWatchError};
use operation::{Call, Conditions, Permit, Resource, ResourceArn, ResourceType, tag};
use prost::Message as _;
use proto::cloudwatch::v1::{MetricAlarm, StandardUnit};
use proto::timestamp;
use state_machine::{AccountId, Region, View};

/// The ARN of an alarm.
pub(crate) fn arn(region: &Region, account: &AccountId, name: &str) -> ResourceArn {
    ResourceArn::new(ResourceType::Alarm, region, account, name)
}

/// The name in an ARN of an alarm of the caller's account.
///
/// # Errors
/// If the ARN is malformed, or if it names something else.
pub(crate) fn name_in(call: &Call, text: &str) -> Result<String, CloudWatchError> {
    let own = ResourceArn::parse(ResourceType::Alarm, &call.region, text).filter(|arn| call.owns(arn));
    own.map(|arn| arn.name().to_owned()).ok_or_else(|| CloudWatchError::invalid("ResourceARN", text))
}

impl CloudWatch {
    /// Rejects a caller who may not do `action` with an alarm, whether or not it exists.
    pub(crate) fn check_alarm(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &str,
        conditions: Conditions<'_>,
    ) -> Result<(), CloudWatchError> {
        self.permit_alarm(view, call, action, name, conditions).map(drop)
    }

    /// Rejects a caller who may not do `action` with all alarms. The tags of an alarm with the name `*` do not count.
    pub(crate) fn check_all_alarms(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
    ) -> Result<(), CloudWatchError> {
        let all = call.all_resources("cloudwatch", "alarm:*");
        Ok(self.host.check(view, call, action, Resource::untagged(&all), Conditions::NONE)?)
    }

    /// Like [`Self::check_alarm`], for a change.
    pub(crate) fn permit_alarm(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &str,
        conditions: Conditions<'_>,
    ) -> Result<Permit, CloudWatchError> {
        let record = self.alarm(view, call, name);
        let arn = arn(&call.region, &call.caller.account, name);
        let tag = |key: &str| tag::values(&record.as_ref()?.tags, key);
        let resource = Resource { tag: &tag, ..Resource::untagged(&arn) };
        Ok(self.host.permit(view, call, action, resource, conditions)?)
    }

    /// Authorizes `action` on each alarm, and returns the last permit. Without names, it authorizes the action itself.
    pub(crate) fn permit_alarms(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        names: &[String],
    ) -> Result<Permit, CloudWatchError> {
        // The alarms have one account and no policies of their own, so all permits are equal.
        let mut last_permit = None;
        for name in names {
            last_permit = Some(self.permit_alarm(view, call, action, name, Conditions::NONE)?);
        }
        last_permit.map_or_else(|| Ok(self.host.permit_any(view, call, action, Conditions::NONE)?), Ok)
    }

    fn alarm(&self, view: &dyn View, call: &Call, name: &str) -> Option<AlarmRecord> {
        tables::alarm(view, &call.caller.account, name)
    }
}

impl AlarmRecord {
    /// The alarm's settings, as PutMetricAlarm has them.
    pub(crate) fn configuration(&self) -> &AlarmConfiguration {
        self.configuration.as_ref().expect("an alarm has its configuration")
    }

    /// The present state.
    pub(crate) fn state(&self) -> &AlarmState {
        self.state.as_ref().expect("an alarm has a state")
    }

    /// The alarm for a response.
    pub(crate) fn shown(&self, region: &Region, account: &AccountId) -> MetricAlarm {
        let configuration = self.configuration();
        let state = self.state();
        let non_empty = |text: &String| (!text.is_empty()).then(|| text.clone());
        MetricAlarm {
            alarm_name: Some(self.name.clone()),
            alarm_arn: Some(arn(region, account, &self.name).to_string()),
            alarm_description: non_empty(&configuration.description),
            alarm_configuration_updated_timestamp: Some(timestamp(self.configured_at)),
            actions_enabled: Some(configuration.actions_enabled),
            ok_actions: configuration.ok_actions.clone(),
            alarm_actions: configuration.alarm_actions.clone(),
            insufficient_data_actions: configuration.insufficient_data_actions.clone(),
            state_value: Some(state.value),
            state_reason: Some(state.reason.clone()),
            state_reason_data: non_empty(&state.reason_data),
            state_updated_timestamp: Some(timestamp(state.updated_at)),
            state_transitioned_timestamp: Some(timestamp(state.changed_at)),
            evaluation_periods: i32::try_from(configuration.evaluation_periods).ok(),
            datapoints_to_alarm: i32::try_from(configuration.datapoints_to_alarm).ok().filter(|number| *number > 0),
            comparison_operator: Some(configuration.comparison),
            treat_missing_data: non_empty(&configuration.treat_missing_data),
            ..configuration.metric_and_threshold()
        }
    }
}

impl AlarmConfiguration {
    /// The metric that the alarm watches.
    pub(crate) fn metric(&self) -> Metric {
        Metric::from_stored(self.metric.as_ref().expect("an alarm has its metric"))
    }

    /// The members of a response about the metric and the threshold.
    fn metric_and_threshold(&self) -> MetricAlarm {
        // An alarm that Lockstep cannot evaluate has these members stored as they were given.
        if !self.is_evaluated() {
            return MetricAlarm::decode(self.aws_only.as_slice()).expect("an alarm has sound members");
        }

        let metric = self.metric().shown();
        MetricAlarm {
            metric_name: metric.metric_name,
            namespace: metric.namespace,
            dimensions: metric.dimensions,
            statistic: Some(self.statistic),
            period: i32::try_from(self.period_minutes * 60).ok(),
            unit: self.unit().map(Into::into),
            threshold: Some(self.threshold),
            ..MetricAlarm::default()
        }
    }

    /// False for an alarm with features that only AWS has. A development cluster stores it, but never evaluates it.
    pub(crate) fn is_evaluated(&self) -> bool {
        self.aws_only.is_empty()
    }

    /// The unit of the values that count; `None` for all.
    pub(crate) fn unit(&self) -> Option<StandardUnit> {
        StandardUnit::try_from(self.unit).ok().filter(|unit| *unit != StandardUnit::Unspecified)
    }
}
