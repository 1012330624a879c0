//! Suspends and resumes accounts. The crate `access` rejects the calls of a suspended one, and the due queue parks its work.

use super::kind;
use crate::{
    Iam, IamError, MirrorAccountCommand, ResumeAccountCommand, RevokeSessionsCommand, SuspendAccountCommand, tables,
};
use state_machine::account::{self, AccountRecord, AccountState};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, access_version, feature_level};

impl Iam {
    /// Rejects a command for an account's record in a copy, except for a suspension or revocation that the home cannot take.
    ///
    /// # Errors
    /// [`IamError::ManagedElsewhere`], [`IamError::Propose`].
    pub async fn check_account_change(&self, account: &AccountId, command_kind: u32) -> Result<(), IamError> {
        if [kind::SUSPEND_ACCOUNT, RevokeSessionsCommand::KIND].contains(&command_kind) {
            self.check_home_or_cut_off(account).await
        } else {
            self.check_home()
        }
    }
}

impl Command for SuspendAccountCommand {
    const KIND: u32 = kind::SUSPEND_ACCOUNT;
    const LEVEL: u32 = feature_level::ACCOUNT_STATES;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        // A repeated suspension gets a new time. Then no resumption that this cluster has not seen yet can undo it.
        let mut record = account::record(view, &self.account);
        record.state_since = at.as_millis();
        match record.state() {
            AccountState::Active => record.set_state(AccountState::Suspended),
            AccountState::Suspended | AccountState::Closing => {}
            AccountState::Closed => return Ok(Writes::new().into()),
        }
        store(view, at, &self.account, record)
    }
}

impl Command for ResumeAccountCommand {
    const KIND: u32 = kind::RESUME_ACCOUNT;
    const LEVEL: u32 = feature_level::ACCOUNT_STATES;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let record = account::record(view, &self.account);
        match record.state() {
            AccountState::Active => Ok(Writes::new().into()),
            AccountState::Suspended | AccountState::Closing => {
                store(view, at, &self.account, record.with_state(AccountState::Active, at.as_millis()))
            }
            AccountState::Closed => Err(account::rejection(format!("account {} is closed", self.account))),
        }
    }
}

fn store(view: &dyn View, at: Timestamp, account: &str, record: AccountRecord) -> Result<Applied, Refusal> {
    let account: AccountId = account.parse().map_err(|_| IamError::Malformed)?;
    let mut writes = Writes::new();
    account::put(view, &mut writes, at, &account, record);
    Ok(writes.into())
}

impl Command for MirrorAccountCommand {
    const KIND: u32 = kind::MIRROR_ACCOUNT;
    const LEVEL: u32 = feature_level::ACCOUNT_STATES;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().map_err(|_| IamError::Malformed)?;
        let mut writes = Writes::new();
        writes.put_message(tables::account_key(&account), &self.record.unwrap_or_default());
        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::testing::Tables;

    const OWNER: &str = "111122223333";

    #[test]
    fn suspend_keeps_a_closure_and_resume_undoes_it_until_it_is_final() {
        use AccountState::{Active, Closed, Closing, Suspended};
        let at = Timestamp::from_millis(1);
        for (first, suspended, resumed) in
            [(Active, Suspended, Active), (Closing, Closing, Active), (Closed, Closed, Closed)]
        {
            let mut tables = Tables::default();
            let applied = store(&tables, Timestamp::default(), OWNER, AccountRecord::default().with_state(first, 0))
                .expect("a state");
            tables.commit(&applied.writes);

            tables.apply(at, SuspendAccountCommand { account: OWNER.to_owned() }).expect("a suspension");
            assert_eq!(account::state(&tables, OWNER), suspended);
            assert_eq!(account::record(&tables, OWNER).state_since, u64::from(first != Closed));
            let is_accepted = tables.apply(at, ResumeAccountCommand { account: OWNER.to_owned() }).is_ok();
            assert_eq!((is_accepted, account::state(&tables, OWNER)), (resumed == Active, resumed));
        }
    }

    #[test]
    fn a_suspension_rejects_the_proposals_that_were_authorized_before() {
        let mut tables = Tables::default();
        let command = SuspendAccountCommand { account: OWNER.to_owned() };
        tables.apply(Timestamp::from_millis(1), command).expect("a suspension");
        assert_eq!(access_version::read(&tables, &OWNER.parse().expect("an account")), 1);
    }
}
