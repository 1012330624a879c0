//! Service settings: settings of an account in a Region.
//!
//! Systems Manager has ten. Parameter Store uses two of them.
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_ServiceSetting.html>

use crate::tables::state::{ServiceSettingRecord, UpdateServiceSettingCommand};
use crate::tables::{self, FORMAT};
use crate::{Ssm, SsmError};
use operation::{Call, Conditions, Resource, ResourceArn, ResourceType};
use proto::ssm::v1::ServiceSetting;
use proto::timestamp;
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, cluster, kind};

/// A service setting of this service.
#[derive(Debug)]
pub(crate) struct Setting {
    pub(crate) id: &'static str,
    /// The valid values. The first one is the default.
    values: &'static [&'static str],
}

/// The tier of parameters whose request names none.
pub(crate) static DEFAULT_TIER: Setting = Setting {
    id: "/ssm/parameter-store/default-parameter-tier",
    values: &["Standard", "Advanced", "Intelligent-Tiering"],
};

/// Has no effect: every account has the higher request rates.
static HIGH_THROUGHPUT: Setting =
    Setting { id: "/ssm/parameter-store/high-throughput-enabled", values: &["false", "true"] };

impl Setting {
    /// Finds a setting by its id, or by its ARN in the caller's account and Region.
    pub(crate) fn find(id: &str, call: &Call) -> Result<&'static Self, SsmError> {
        let settings = [&DEFAULT_TIER, &HIGH_THROUGHPUT];
        let is_meant = |setting: &&Self| id == setting.id || id == setting.arn(call).as_str();
        settings.into_iter().find(is_meant).ok_or_else(|| SsmError::ServiceSettingNotFound { id: id.to_owned() })
    }

    fn arn(&self, call: &Call) -> ResourceArn {
        call.own_resource(ResourceType::ServiceSetting, self.id.trim_start_matches('/'))
    }

    /// The current value.
    pub(crate) fn value(&self, view: &(impl View + ?Sized), account: &AccountId) -> &'static str {
        let stored = tables::service_setting(view, account, self.id).map(|record| record.value);
        let stored = stored.and_then(|stored| self.values.iter().find(|value| **value == stored));
        stored.unwrap_or(&self.values[0])
    }

    /// The setting in the wire format, if the caller may do `action`.
    pub(crate) fn show(
        &self,
        ssm: &Ssm,
        view: &dyn View,
        call: &Call,
        action: &'static str,
    ) -> Result<ServiceSetting, SsmError> {
        let arn = self.arn(call);
        ssm.check(view, call, action, &arn, Conditions::NONE)?;

        let record = tables::service_setting(view, &call.caller.account, self.id);
        let status = if record.is_some() { "Customized" } else { "Default" };
        // The defaults are as old as the cluster.
        let modified_at = match &record {
            Some(record) => Some(record.modified_at),
            None => cluster::record(view).map(|cluster| cluster.born_at),
        };

        Ok(ServiceSetting {
            setting_id: Some(self.id.to_owned()),
            setting_value: Some(self.value(view, &call.caller.account).to_owned()),
            last_modified_date: modified_at.map(timestamp),
            last_modified_user: Some(record.map_or_else(|| "System".to_owned(), |record| record.modified_by)),
            arn: Some(arn.to_string()),
            status: Some(status.to_owned()),
        })
    }

    /// Sets the value. An empty `value` resets it to the default.
    pub(crate) async fn change(
        &self,
        ssm: &Ssm,
        call: &Call,
        action: &'static str,
        value: &str,
    ) -> Result<(), SsmError> {
        if !value.is_empty() && !self.values.contains(&value) {
            let values = self.values.join(", ");
            return Err(SsmError::Validation(format!("The value of {} must be one of: {values}.", self.id)));
        }

        let arn = self.arn(call);
        let decide = |view: &dyn View| {
            let permit = ssm.host.permit(view, call, action, Resource::untagged(&arn), Conditions::NONE)?;
            let command = UpdateServiceSettingCommand {
                account: call.caller.account.to_string(),
                setting_id: self.id.to_owned(),
                value: value.to_owned(),
                modified_by: call.caller.arn.clone(),
            };
            Ok((permit, command))
        };
        ssm.change(call, decide).await
    }
}

impl Command for UpdateServiceSettingCommand {
    const KIND: u32 = kind::SSM + 7;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let row = tables::service_setting_row(&account, &self.setting_id);
        let mut writes = Writes::new();
        if self.value.is_empty() {
            writes.delete(row);
        } else {
            let Self { value, modified_by, .. } = self;
            let record = ServiceSettingRecord { format: FORMAT, value, modified_at: at.as_millis(), modified_by };
            writes.put_message(row, &record);
        }
        Ok(writes.into())
    }
}
