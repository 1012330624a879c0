//! Creates a missing parameter again from a backup or from lost writes: with its policy, tags, labels and versions at once.
//!
//! [`crate::whole_parameter`] decides what the command contains.

use crate::change_event::{self, Change};
use crate::parameter_policy::next_due;
use crate::tables::state::RecreateParameterCommand;
use crate::tier::quota_of;
use crate::{SsmError, image_search, policy_enforcement, tables};
use access::quota;
use state_machine::{
    AccountId, Applied, Command, Refusal, Timestamp, View, Writes, access_version, feature_level, kind,
};

impl Command for RecreateParameterCommand {
    const KIND: u32 = kind::SSM + 10;
    const LEVEL: u32 = feature_level::RESTORED_VALUES;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = self.parameter.expect("a command has its parameter");
        let name = record.name.as_str();
        if tables::parameter(view, &account, name).is_some() {
            return Err(SsmError::ParameterAlreadyExists.into());
        }
        image_search::check_no_pending_version(view, &account, name)?;

        let mut writes = Writes::new();
        let advanced = record.newest.as_ref().expect("a parameter has a newest version").advanced;
        quota::take(view, &mut writes, &account, quota_of(advanced)).map_err(|_| SsmError::ParameterLimit)?;

        for version in &self.previous_versions {
            writes.put_message(tables::previous_version_row(&account, name, version.version), version);
        }
        writes.put_message(tables::parameter_row(&account, name), &record);
        tables::update_tag_index(&mut writes, &account, name, &[], &record.tags);
        tables::update_policy_index(&mut writes, &account, name, None, record.policy.as_ref());
        policy_enforcement::reschedule(&mut writes, &account, name, None, next_due(&record));
        change_event::changed(view, &mut writes, at, &account, &record, Change::Create);

        // As after PutResourcePolicy. A proposal may have been authorized while the parameter had no policy.
        if record.policy.is_some() {
            access_version::raise(view, &mut writes, &account);
        }
        Ok(writes.into())
    }
}
