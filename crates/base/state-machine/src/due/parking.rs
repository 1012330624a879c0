//! Keeps due commands that wait for an account outside of the queue, so that no reader of the queue has to pass them.
//!
//! [`super::cancel`] does not reach a parked row. It returns as an outdated row, whose command changes nothing.

use super::{Due, FORMAT, terms};
use crate::{
    AccountId, Applied, Command, Key, KeyReader, Refusal, Row, Table, Timestamp, View, Writes, account, feature_level,
    kind,
};

pub use crate::envelope::state::{ParkDue, UnparkDue};

/// Rows that one command returns to the queue.
const UNPARKED_MAX: usize = 1_000;

/// The value of the row of a deletion that has removed a part of its resource.
const BEGUN: [u8; 2] = [FORMAT, 1];

/// True if a deletion that is scheduled for `at` can be cancelled `now`: it is not due, or a suspension has kept it from beginning.
pub fn can_cancel<C: Command>(view: &dyn View, at: Timestamp, command: &C, now: Timestamp) -> bool {
    if now < at {
        return true;
    }

    let due = Due { at, kind: C::KIND, body: command.encode_to_vec() };
    let parked = || view.get(parked_row(&due.account()?, &due).as_bytes());
    let is_untouched = view.get(due.key().as_bytes()).or_else(parked).is_some_and(|value| value != BEGUN);
    is_untouched && due.must_wait(&due.account_record(view), now)
}

/// Records that a deletion in several steps has begun, for [`can_cancel`].
pub fn mark_begun<C: Command>(view: &dyn View, writes: &mut Writes, at: Timestamp, command: &C) {
    if feature_level::is_reached(view, feature_level::ACCOUNT_STATES) {
        writes.put(super::row(at, command), BEGUN);
    }
}

/// The accounts with parked rows that need not wait any longer. Reads one or two rows for each account that has some.
pub fn accounts_to_unpark(view: &(impl View + ?Sized), now: Timestamp) -> Vec<AccountId> {
    let mut accounts = Vec::new();
    let mut from = Vec::new();
    while let Some((key, _)) = view.scan(Key::cluster(Table::ParkedDue).as_bytes(), &from, 1).pop() {
        let (account, _) = read(&key);
        from = parked_rows(&account).number(u64::MAX).into();
        if !ready_rows(view, &account, now, 1).is_empty() {
            accounts.push(account);
        }
    }
    accounts
}

impl Command for ParkDue {
    const KIND: u32 = kind::PARK_DUE;
    const LEVEL: u32 = feature_level::ACCOUNT_STATES;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let record = account::record(view, &self.account);
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        for row in self.rows {
            let due = super::read(&row).expect("only rows of the due queue are parked");
            // A command that usually continues can wait, too, if its preparation asks for that.
            let must_wait = !record.is_active() || due.must_wait(&record, at);
            if must_wait && let Some(value) = view.get(&row) {
                writes.put(parked_row(&account, &due), value);
                writes.delete(row);
            }
        }
        Ok(writes.into())
    }
}

impl Command for UnparkDue {
    const KIND: u32 = kind::UNPARK_DUE;
    const LEVEL: u32 = feature_level::ACCOUNT_STATES;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        for (key, value) in ready_rows(view, &account, at, UNPARKED_MAX) {
            let (_, row) = read(&key);
            writes.put(row, value);
            writes.delete(key);
        }
        Ok(writes.into())
    }
}

/// The parked rows of an account that may return at `now`.
fn ready_rows(view: &(impl View + ?Sized), account: &AccountId, now: Timestamp, limit: usize) -> Vec<Row> {
    let record = account::record(view, account.as_str());
    if !record.is_active() {
        return Vec::new();
    }

    let all = parked_rows(account);
    let ready = if now < terms::grace_ends_at(&record) { all.number(0) } else { all };
    view.scan(ready.as_bytes(), &[], limit)
}

/// The deletions that can be cancelled are behind the account's other rows, which return first.
fn parked_row(account: &AccountId, due: &Due) -> Key {
    parked_rows(account).number(due.is_cancellable().into()).bytes(due.key().as_bytes())
}

fn parked_rows(account: &AccountId) -> Key {
    Key::of(Table::ParkedDue, account)
}

/// The account that a parked row waits for, and the row's key in the queue.
fn read(key: &[u8]) -> (AccountId, Vec<u8>) {
    let mut reader = KeyReader::new(key, Table::ParkedDue).expect("a row of its table");
    let account = reader.text().and_then(|account| account.parse().ok()).expect("a parked row names its account");
    let _is_cancellable = reader.number();
    (account, reader.bytes().expect("a parked row holds its key"))
}
