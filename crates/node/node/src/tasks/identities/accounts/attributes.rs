//! `lockstep operator account set`: the name and the organization of an account.

use crate::NodeError;
use crate::base::limits::{ACCOUNT_NAME_CHARS_MAX, ORGANIZATION_ID_CHARS};
use crate::base::messages::v1::{SetAccount, SetAccountResponse};
use crate::state::member::Member;
use state_machine::{
    AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, account, feature_level, kind,
};

impl Member {
    /// Sets what is given, and waits a few seconds for the other Regions. An empty organization is none.
    pub(crate) async fn set_account(
        &self,
        account: &AccountId,
        name: Option<String>,
        organization: Option<String>,
    ) -> Result<SetAccountResponse, NodeError> {
        if name.as_deref().is_some_and(|name| !is_name(name)) {
            let rule = format!("an account's name has 1 to {ACCOUNT_NAME_CHARS_MAX} printable characters");
            return Err(NodeError::Refused(rule));
        }
        if organization.as_deref().is_some_and(|id| !id.is_empty() && !is_organization(id)) {
            let (min, max) = ORGANIZATION_ID_CHARS.into_inner();
            let rule = format!("an organization's id is o- and {min} to {max} lowercase letters or digits");
            return Err(NodeError::Refused(rule));
        }

        self.change_account(account, SetAccount { account: account.to_string(), name, organization }).await?;
        Ok(SetAccountResponse { other_regions: self.confirm_account(account).await? })
    }
}

fn is_name(name: &str) -> bool {
    !name.trim().is_empty() && name.chars().count() <= ACCOUNT_NAME_CHARS_MAX && !name.contains(char::is_control)
}

fn is_organization(id: &str) -> bool {
    let Some(rest) = id.strip_prefix("o-") else { return false };
    ORGANIZATION_ID_CHARS.contains(&rest.len())
        && rest.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
}

impl Command for SetAccount {
    const KIND: u32 = kind::ACCOUNTS + 40;
    const LEVEL: u32 = feature_level::ACCOUNT_STATES;
    type Reply = ();

    /// Leaving an organization revokes access.
    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::withdrawal_if(self.organization.is_some())
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let id: AccountId = self.account.parse().expect("a command names an account");
        let mut record = account::record(view, id.as_str());
        record.name = self.name.unwrap_or(record.name);
        record.organization = self.organization.unwrap_or(record.organization);

        // This raises the access version, so a write that the previous organization allowed is authorized again.
        let mut writes = Writes::new();
        account::put(view, &mut writes, at, &id, record);
        Ok(writes.into())
    }
}
