//! EnableAlarmActions: lets alarms execute their actions again. Names that no alarm has are ignored.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_EnableAlarmActions.html>

use crate::tables::state::EnableAlarmActionsCommand;
use crate::{CloudWatch, CloudWatchError, tables};
use operation::Call;
use proto::cloudwatch::v1::{EnableAlarmActionsRequest, EnableAlarmActionsResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    cloudwatch: Arc<CloudWatch>,
    call: Call,
    request: EnableAlarmActionsRequest,
) -> Result<EnableAlarmActionsResponse, CloudWatchError> {
    cloudwatch.enable_actions(&call, "cloudwatch:EnableAlarmActions", &request.alarm_names, true).await?;
    Ok(EnableAlarmActionsResponse {})
}

impl CloudWatch {
    /// Enables or disables the actions of alarms.
    pub(crate) async fn enable_actions(
        &self,
        call: &Call,
        action: &'static str,
        names: &[String],
        are_enabled: bool,
    ) -> Result<(), CloudWatchError> {
        let decide = |view: &dyn View| {
            let permit = self.permit_alarms(view, call, action, names)?;
            let account = call.caller.account.to_string();
            let names = names.to_vec();
            Ok((permit, EnableAlarmActionsCommand { account, names, are_enabled }))
        };
        self.host.change(call, decide).await
    }
}

impl Command for EnableAlarmActionsCommand {
    const KIND: u32 = kind::CLOUDWATCH + 3;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        for mut record in self.names.iter().filter_map(|name| tables::alarm(view, &account, name)) {
            let configuration = record.configuration.as_mut().expect("an alarm has its configuration");
            configuration.actions_enabled = self.are_enabled;
            writes.put_message(tables::alarm_row(&account, &record.name), &record);
        }
        Ok(writes.into())
    }
}
