//! DeleteAlarms: deletes alarms. Names that no alarm has are ignored.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_DeleteAlarms.html>

use crate::alarm_history::AlarmHistory;
use crate::tables::state::DeleteAlarmsCommand;
use crate::{CloudWatch, CloudWatchError, alarm_configuration, tables};
use access::quota::{self, Quota};
use operation::Call;
use proto::cloudwatch::v1::{DeleteAlarmsRequest, DeleteAlarmsResponse, HistoryItemType};
use serde_json::json;
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::collections::BTreeSet;
use std::sync::Arc;

pub(crate) async fn run(
    cloudwatch: Arc<CloudWatch>,
    call: Call,
    request: DeleteAlarmsRequest,
) -> Result<DeleteAlarmsResponse, CloudWatchError> {
    let decide = |view: &dyn View| {
        let permit = cloudwatch.permit_alarms(view, &call, "cloudwatch:DeleteAlarms", &request.alarm_names)?;
        let account = call.caller.account.to_string();
        let names = request.alarm_names.clone();
        Ok::<_, CloudWatchError>((permit, DeleteAlarmsCommand { account, names }))
    };
    cloudwatch.host.change(&call, decide).await?;
    Ok(DeleteAlarmsResponse {})
}

impl Command for DeleteAlarmsCommand {
    const KIND: u32 = kind::CLOUDWATCH + 2;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        let mut history = AlarmHistory::of(view, &account, at);

        // Remove duplicates, or a repeated name would release its quota twice.
        let names: BTreeSet<String> = self.names.into_iter().collect();
        let alarms: Vec<_> = names.iter().filter_map(|name| tables::alarm(view, &account, name)).collect();
        for alarm in &alarms {
            let name = &alarm.name;
            let kind = HistoryItemType::ConfigurationUpdate;
            let data = json!({"version": "1.0", "type": "Delete"});
            history.add(&mut writes, name, kind, format!("Alarm \"{name}\" deleted"), &data);
            alarm_configuration::emit(view, &mut writes, at, &account, "delete", alarm, None);
            writes.delete(tables::alarm_row(&account, name));
        }

        quota::give_back(view, &mut writes, &account, Quota::Alarms, alarms.len() as u64);
        Ok(writes.into())
    }
}
