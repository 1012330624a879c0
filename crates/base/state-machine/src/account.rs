//! The record of an account: its state, name and organization.
//!
//! It is a row of identities, so other Regions copy it. A copy or a merge can change it as well as an operator's command.

use crate::{
    AccountId, Key, KeyReader, Refusal, Row, Table, Timestamp, View, Writes, access_version, feature_level,
    get_message, kind, scan_lazily,
};
use prost::Message as _;
use std::fmt;

/// The messages as they are on disk.
#[allow(missing_docs)]
mod stored {
    include!(concat!(env!("OUT_DIR"), "/lockstep.iam.v1.rs"));
}

pub use stored::{AccountRecord, AccountState};

/// The kind of a [`rejection`].
pub const REJECTED: u32 = kind::ACCOUNTS;

const FORMAT: u32 = 1;

/// The account's record. An account without one is active.
pub fn record(view: &(impl View + ?Sized), account: &str) -> AccountRecord {
    get_message(view, key(account).as_bytes()).map(|record| effective(view, record)).unwrap_or_default()
}

/// The account's state.
pub fn state(view: &(impl View + ?Sized), account: &str) -> AccountState {
    record(view, account).state()
}

/// False while the account is suspended, closing or closed.
pub fn is_active(view: &(impl View + ?Sized), account: &str) -> bool {
    record(view, account).is_active()
}

/// The accounts that have a record, in the order of their numbers.
pub fn all(view: &(impl View + ?Sized)) -> Vec<(AccountId, AccountRecord)> {
    let read = |(key, value): Row| {
        let account: AccountId = KeyReader::new(&key, Table::IamAccounts)?.text()?.parse().ok()?;
        Some((account, effective(view, AccountRecord::decode(&*value).ok()?)))
    };
    let rows = scan_lazily(view, Key::cluster(Table::IamAccounts));
    rows.map(|row| read(row).expect("a row of accounts is an account's record")).collect()
}

/// The accounts that are not active. Reads every account's record. The result holds until the auth revision changes.
pub fn inactive(view: &(impl View + ?Sized)) -> Vec<(AccountId, AccountRecord)> {
    all(view).into_iter().filter(|(_, record)| !record.is_active()).collect()
}

/// Stores the account's record. Apply then rejects the proposals that were authorized before.
pub fn put(
    view: &(impl View + ?Sized),
    writes: &mut Writes,
    at: Timestamp,
    account: &AccountId,
    mut next: AccountRecord,
) {
    next.format = FORMAT;
    if next.created_at == 0 {
        next.created_at = at.as_millis();
    }
    if next.state != record(view, account.as_str()).state {
        next.state_since = at.as_millis();
    }

    writes.put_message(key(account.as_str()), &next);
    access_version::raise(view, writes, account);
}

/// The error of a command that changes a record. Its only argument is the reason, for the operator.
pub fn rejection(reason: impl Into<String>) -> Refusal {
    Refusal::new(REJECTED, [reason.into()])
}

fn key(account: &str) -> Key {
    Key::cluster(Table::IamAccounts).text(account)
}

/// A copy can get a state or an organization from its home while it has nodes that ignore it. All its nodes must decide alike.
fn effective(view: &(impl View + ?Sized), record: AccountRecord) -> AccountRecord {
    let is_plain = record.is_active() && record.organization.is_empty();
    if is_plain || feature_level::of(view) >= feature_level::ACCOUNT_STATES {
        return record;
    }
    AccountRecord { organization: String::new(), ..record.with_state(AccountState::Active, 0) }
}

impl AccountRecord {
    /// The record of a new account.
    pub fn new(created_at: Timestamp) -> Self {
        Self { format: FORMAT, created_at: created_at.as_millis(), ..Self::default() }
    }

    /// False also for a state that only a later version knows.
    pub fn is_active(&self) -> bool {
        self.state == i32::from(AccountState::Active)
    }

    /// This record in another state, without the terms of a closure. `since` is in milliseconds since the Unix epoch.
    #[must_use]
    pub fn with_state(self, state: AccountState, since: u64) -> Self {
        Self { state: state.into(), state_since: since, closes_at: 0, is_close_forced: false, ..self }
    }
}

impl fmt::Display for AccountState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Active => "active",
            Self::Suspended => "suspended",
            Self::Closing => "closing",
            Self::Closed => "closed",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::{ClusterRecord, record_row};
    use crate::testing::Tables;

    #[test]
    fn a_copied_state_takes_effect_with_its_feature_level() {
        let account: AccountId = "111122223333".parse().expect("an account");
        let suspended = AccountRecord::default().with_state(AccountState::Suspended, 1);
        for (feature_level, is_stopped) in [(3, false), (4, true)] {
            let mut tables = Tables::default();
            let mut writes = Writes::new();
            writes.put_message(record_row(), &ClusterRecord { feature_level, ..Default::default() });
            writes.put_message(Key::of(Table::IamAccounts, &account), &suspended);
            tables.commit(&writes);

            assert_eq!(is_active(&tables, account.as_str()), !is_stopped);
            assert_eq!(inactive(&tables).len(), usize::from(is_stopped));
        }
    }
}
