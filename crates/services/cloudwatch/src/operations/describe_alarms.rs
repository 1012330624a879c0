//! DescribeAlarms: alarms of the caller's account, by name. All alarms here are metric alarms.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_DescribeAlarms.html>

use crate::limits::{ALARMS_PAGE_DEFAULT, ALARMS_PAGE_MAX};
use crate::tables::{self, AlarmRecord};
use crate::{CloudWatch, CloudWatchError};
use operation::{Call, Conditions, page};
use proto::cloudwatch::v1::{AlarmType, DescribeAlarmsRequest, DescribeAlarmsResponse};
use std::sync::Arc;

pub(crate) async fn run(
    cloudwatch: Arc<CloudWatch>,
    call: Call,
    request: DescribeAlarmsRequest,
) -> Result<DescribeAlarmsResponse, CloudWatchError> {
    check(&request)?;

    let view = cloudwatch.host.read().await?;
    if request.alarm_names.is_empty() {
        cloudwatch.check_all_alarms(&*view, &call, "cloudwatch:DescribeAlarms")?;
    }
    for name in &request.alarm_names {
        cloudwatch.check_alarm(&*view, &call, "cloudwatch:DescribeAlarms", name, Conditions::NONE)?;
    }

    let account = &call.caller.account;
    let scope = ["monitoring", "DescribeAlarms", account.as_str()];
    let pages = cloudwatch.host.pages(&scope);
    let from = pages.start(request.next_token.as_deref(), CloudWatchError::InvalidNextToken)?;

    let wanted = tables::alarms(&*view, account).into_iter().filter(|alarm| is_wanted(alarm, &request));
    let limit = page::limit(request.max_records, ALARMS_PAGE_DEFAULT, ALARMS_PAGE_MAX);
    let (alarms, next) = page::cut(wanted, |alarm| alarm.name.as_bytes(), &from, limit);
    let metric_alarms = alarms.into_iter().map(|alarm| alarm.shown(&call.region, account)).collect();
    let next_token = pages.marker(next)?;
    Ok(DescribeAlarmsResponse { metric_alarms, next_token, ..DescribeAlarmsResponse::default() })
}

/// Rejects filters that exclude each other.
fn check(request: &DescribeAlarmsRequest) -> Result<(), CloudWatchError> {
    let filters = [
        ("ChildrenOfAlarmName", request.children_of_alarm_name.is_some()),
        ("ParentsOfAlarmName", request.parents_of_alarm_name.is_some()),
        ("AlarmNames", !request.alarm_names.is_empty()),
        ("AlarmNamePrefix", request.alarm_name_prefix.is_some()),
        ("AlarmTypes", !request.alarm_types.is_empty()),
        ("StateValue", request.state_value.is_some()),
        ("ActionPrefix", request.action_prefix.is_some()),
    ];

    // The filters that exclude others come first in the list, so the first two given ones show any conflict.
    let mut given = filters.into_iter().filter_map(|(name, is_given)| is_given.then_some(name));
    match (given.next(), given.next()) {
        // The relatives of an alarm are found without any other filter.
        (Some(one @ ("ChildrenOfAlarmName" | "ParentsOfAlarmName")), Some(other))
        | (Some(one @ "AlarmNames"), Some(other @ "AlarmNamePrefix")) => {
            let text = format!("The parameters {one} and {other} are mutually exclusive and you have specified both.");
            Err(CloudWatchError::Validation(text))
        }
        _ => Ok(()),
    }
}

fn is_wanted(alarm: &AlarmRecord, request: &DescribeAlarmsRequest) -> bool {
    let configuration = alarm.configuration();
    let actions = [&configuration.ok_actions, &configuration.alarm_actions, &configuration.insufficient_data_actions];
    let has_action = |prefix: &String| actions.into_iter().flatten().any(|action| action.starts_with(prefix));

    // Parents and children need composite alarms, which do not exist here. So these two filters match nothing.
    request.children_of_alarm_name.is_none()
        && request.parents_of_alarm_name.is_none()
        && (request.alarm_types.is_empty() || request.alarm_types().any(|wanted| wanted == AlarmType::MetricAlarm))
        && (request.alarm_names.is_empty() || request.alarm_names.contains(&alarm.name))
        && request.alarm_name_prefix.as_ref().is_none_or(|prefix| alarm.name.starts_with(prefix))
        && request.state_value.is_none_or(|state| state == alarm.state().value)
        && request.action_prefix.as_ref().is_none_or(has_action)
}
