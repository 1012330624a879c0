//! SetAlarmState: sets the state of an alarm until its next evaluation, to test its actions.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_SetAlarmState.html>

use crate::tables::state::SetAlarmStateCommand;
use crate::{CloudWatch, CloudWatchError, tables};
use operation::{Call, Conditions};
use proto::cloudwatch::v1::{SetAlarmStateRequest, SetAlarmStateResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    cloudwatch: Arc<CloudWatch>,
    call: Call,
    request: SetAlarmStateRequest,
) -> Result<SetAlarmStateResponse, CloudWatchError> {
    let name = request.alarm_name();
    let data = request.state_reason_data();
    if !data.is_empty() && proto::read_document(data.as_bytes()).is_err() {
        return Err(CloudWatchError::Format("StateReasonData is not valid JSON.".to_owned()));
    }

    let decide = |view: &dyn View| {
        let permit = cloudwatch.permit_alarm(view, &call, "cloudwatch:SetAlarmState", name, Conditions::NONE)?;
        tables::alarm(view, &call.caller.account, name).ok_or(CloudWatchError::UnknownAlarm)?;
        let command = SetAlarmStateCommand {
            account: call.caller.account.to_string(),
            name: name.to_owned(),
            value: request.state_value().into(),
            reason: request.state_reason().to_owned(),
            reason_data: data.to_owned(),
            // 0 means unconditional. Only the leader's evaluations are tied to one configuration of the alarm.
            configured_at: 0,
        };
        Ok::<_, CloudWatchError>((permit, command))
    };

    cloudwatch.host.change(&call, decide).await?;
    Ok(SetAlarmStateResponse {})
}
