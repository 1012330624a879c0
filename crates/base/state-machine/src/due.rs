//! The due queue: commands to propose at a given time.
//!
//! Apply code that sets or moves a time also writes a row here. Rows are ordered by time. The leader proposes the commands that
//! are due. Apply then checks whether the command is still needed, and deletes the row. So an outdated row is harmless: its
//! command changes nothing.

mod parking;
mod terms;

use crate::command::Command;
use crate::{AccountId, Key, KeyReader, Table, Timestamp, View, Writes};

pub use parking::{ParkDue, UnparkDue, accounts_to_unpark, can_cancel, mark_begun};
pub(crate) use terms::rejection;
pub use terms::{account, needs_active_account};

/// The format of every row that this binary writes.
const FORMAT: u8 = 1;

/// A scheduled command. They are ordered as in the queue.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Due {
    /// The earliest time of the proposal.
    pub at: Timestamp,
    /// The command's number.
    pub kind: u32,
    /// The encoded command, without values that are generated when it is proposed.
    pub body: Vec<u8>,
}

impl Due {
    /// The key of its row.
    pub fn key(&self) -> Key {
        place(self.at, self.kind, &self.body)
    }

    /// Its account; `None` if it is the cluster's own.
    pub fn account(&self) -> Option<AccountId> {
        account(self.kind, &self.body)
    }
}

/// The account of a row of the queue; `None` if it is the cluster's own.
pub fn account_of_row(key: &[u8]) -> Option<AccountId> {
    read(key)?.account()
}

/// Schedules `command` for `at`. Random values are left out and generated when it is proposed.
pub fn schedule<C: Command>(writes: &mut Writes, at: Timestamp, command: &C) {
    const { assert!(terms::is_declared(C::KIND), "declare the due command in due/terms.rs") };
    writes.put(row(at, command), [FORMAT]);
}

/// Deletes the row that [`schedule`] wrote with the same arguments, if it exists. The command's own apply calls this last.
pub fn cancel<C: Command>(writes: &mut Writes, at: Timestamp, command: &C) {
    writes.delete(row(at, command));
}

/// Replaces the row of the `previous` command by that of the `next` one. `at` returns the time of a command, in milliseconds. An equal
/// command keeps its row.
pub fn replace<C: Command + PartialEq>(
    writes: &mut Writes,
    previous: Option<C>,
    next: Option<C>,
    at: impl Fn(&C) -> u64,
) {
    if previous == next {
        return;
    }
    if let Some(command) = previous {
        cancel(writes, Timestamp::from_millis(at(&command)), &command);
    }
    if let Some(command) = next {
        schedule(writes, Timestamp::from_millis(at(&command)), &command);
    }
}

/// True if the row that [`schedule`] wrote with the same arguments still exists.
pub fn is_scheduled<C: Command>(view: &(impl View + ?Sized), at: Timestamp, command: &C) -> bool {
    view.get(row(at, command).as_bytes()).is_some()
}

/// Commands that are due at `now`, oldest first, at most `limit`.
pub fn until(view: &(impl View + ?Sized), now: Timestamp, limit: usize) -> Vec<Due> {
    scan(view, &[], now, limit)
}

/// As [`until`], but only commands after `last`. For callers that cannot remove `last` from the queue.
pub fn behind(view: &(impl View + ?Sized), last: &Due, now: Timestamp, limit: usize) -> Vec<Due> {
    scan(view, &last.key().after(), now, limit)
}

fn scan(view: &(impl View + ?Sized), from: &[u8], now: Timestamp, limit: usize) -> Vec<Due> {
    let rows = view.scan(Key::cluster(Table::Due).as_bytes(), from, limit);
    rows.iter()
        .map(|(key, _)| read(key).expect("a row names its time and its command"))
        .take_while(|due| due.at <= now)
        .collect()
}

fn row<C: Command>(at: Timestamp, command: &C) -> Key {
    place(at, C::KIND, &command.encode_to_vec())
}

fn place(at: Timestamp, kind: u32, body: &[u8]) -> Key {
    Key::cluster(Table::Due).number(at.as_millis()).number(u64::from(kind)).bytes(body)
}

fn read(key: &[u8]) -> Option<Due> {
    let mut reader = KeyReader::new(key, Table::Due)?;
    let at = Timestamp::from_millis(reader.number()?);
    let kind = reader.number()?.try_into().ok()?;
    Some(Due { at, kind, body: reader.bytes()? })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::account::{AccountRecord, AccountState};
    use crate::cluster::{self, Birth, ClusterRecord};
    use crate::testing::Tables;
    use crate::{Applied, Machine, Outcome, Proposal, Refusal, RequestId, feature_level, kind};

    const FIRST: &str = "111122223333";
    const SECOND: &str = "444455556666";

    /// Stands for the deletion of a key.
    #[derive(Clone, PartialEq, prost::Message)]
    struct Deletion {
        #[prost(string, tag = "1")]
        account: String,
    }

    impl Command for Deletion {
        const KIND: u32 = kind::KMS + 9;
        type Reply = ();

        fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
            Ok(Writes::new().into())
        }
    }

    fn command(account: &str) -> Deletion {
        Deletion { account: account.to_owned() }
    }

    fn set_state(tables: &mut Tables, account: &str, state: AccountState) {
        let mut writes = Writes::new();
        let cluster = ClusterRecord { feature_level: feature_level::ACCOUNT_STATES, ..ClusterRecord::default() };
        writes.put_message(cluster::record_row(), &cluster);
        let record = AccountRecord { state: state.into(), ..AccountRecord::default() };
        crate::account::put(&*tables, &mut writes, at(300), &account.parse().unwrap(), record);
        tables.commit(&writes);
    }

    #[test]
    fn apply_rejects_a_deletion_that_was_proposed_before_the_suspension() {
        let mut machine = Machine::new();
        machine.register::<Deletion>();
        let is_applied = |tables: &Tables, account: &str| {
            let body = prost::Message::encode_to_vec(&command(account));
            let id = RequestId([1; 16]);
            let proposal = Proposal { id, is_retry: false, access: Vec::new(), kind: Deletion::KIND, body };
            let mut accounting = crate::machine::Accounting::trial(&proposal);
            matches!(machine.run_proposal(&proposal, at(1), tables, &mut accounting).unwrap().1, Outcome::Reply(_))
        };

        let mut tables = Tables::default();
        for state in [AccountState::Suspended, AccountState::Closing, AccountState::Active] {
            set_state(&mut tables, FIRST, state);
            assert_eq!(is_applied(&tables, FIRST), state == AccountState::Active);
            assert!(is_applied(&tables, SECOND));
        }
    }

    #[test]
    fn deletions_are_parked_until_a_day_after_their_account_has_resumed() {
        let mut tables = Tables::default();
        let mut writes = Writes::new();
        for (time, account) in [(100, FIRST), (200, FIRST), (300, SECOND)] {
            schedule(&mut writes, at(time), &command(account));
        }
        set_state(&mut tables, FIRST, AccountState::Active);
        mark_begun(&tables, &mut writes, at(200), &command(FIRST));
        tables.commit(&writes);
        let all = until(&tables, at(300), 9);
        let rows = all[..2].iter().map(|due| due.key().into()).collect();
        let park = ParkDue { account: FIRST.to_owned(), rows };
        let unpark = UnparkDue { account: FIRST.to_owned() };

        tables.apply(at(300), park.clone()).unwrap();
        assert_eq!(until(&tables, at(300), 9), all);

        set_state(&mut tables, FIRST, AccountState::Suspended);
        tables.apply(at(300), park).unwrap();
        tables.apply(at(300), unpark.clone()).unwrap();
        assert_eq!(until(&tables, at(300), 9), all[2..]);
        let next_day = at(crate::DAY_MILLIS + 1_000);
        assert!(accounts_to_unpark(&tables, next_day).is_empty());

        set_state(&mut tables, FIRST, AccountState::Active);
        assert!(can_cancel(&tables, at(100), &command(FIRST), at(400)));
        assert!(!can_cancel(&tables, at(100), &command(FIRST), next_day));
        assert!(!can_cancel(&tables, at(200), &command(FIRST), at(400)), "it has begun");
        assert!(accounts_to_unpark(&tables, at(400)).is_empty());
        assert_eq!(accounts_to_unpark(&tables, next_day), [FIRST.parse::<AccountId>().unwrap()]);
        tables.apply(next_day, unpark).unwrap();
        assert_eq!(until(&tables, at(300), 9), all);
        assert!(accounts_to_unpark(&tables, next_day).is_empty());
    }

    fn at(millis: u64) -> Timestamp {
        Timestamp::from_millis(millis)
    }

    #[test]
    fn due_commands_are_returned_in_the_order_of_their_times() {
        let mut tables = Tables::default();
        let mut writes = Writes::new();
        for (time, id) in [(300, "c"), (100, "a"), (200, "b"), (200, "b2")] {
            schedule(&mut writes, at(time), &command(id));
        }
        cancel(&mut writes, at(200), &command("b2"));
        cancel(&mut writes, at(100), &command("never scheduled"));
        tables.commit(&writes);
        assert!(is_scheduled(&tables, at(200), &command("b")) && !is_scheduled(&tables, at(200), &command("b2")));
        let due =
            |now, limit| until(&tables, at(now), limit).into_iter().map(|due| due.at.as_millis()).collect::<Vec<_>>();
        assert_eq!(due(99, 9), [0; 0]);
        assert_eq!(due(100, 9), [100]);
        assert_eq!(due(1_000, 9), [100, 200, 300]);
        assert_eq!(due(1_000, 2), [100, 200]);
        let first = &until(&tables, at(100), 1)[0];
        assert_eq!((first.kind, &first.body), (Deletion::KIND, &prost::Message::encode_to_vec(&command("a"))));
    }

    #[test]
    fn a_command_is_replaced_unless_the_next_one_is_equal() {
        let mut tables = Tables::default();
        let mut change = |previous: Option<&str>, next: Option<&str>| {
            let mut writes = Writes::new();
            replace(&mut writes, previous.map(command), next.map(command), |_| 100);
            tables.commit(&writes);
            until(&tables, at(100), 9).into_iter().map(|due| due.body).collect::<Vec<_>>()
        };
        let body = |id: &str| prost::Message::encode_to_vec(&command(id));
        assert_eq!(change(None, Some("a")), [body("a")]);
        assert_eq!(change(Some("a"), Some("a")), [body("a")]);
        assert_eq!(change(Some("a"), Some("b")), [body("b")]);
        assert!(change(Some("b"), None).is_empty());
    }

    #[test]
    fn a_scan_behind_a_row_returns_each_later_row_once() {
        let mut tables = Tables::default();
        let mut writes = Writes::new();
        for (time, id) in [(100, "a"), (100, "a\0"), (100, "ab"), (100, "b"), (200, "a"), (900, "later")] {
            schedule(&mut writes, at(time), &command(id));
        }
        tables.commit(&writes);
        let all = until(&tables, at(200), 9);
        assert_eq!(all.len(), 5);
        for (place, row) in all.iter().enumerate() {
            assert_eq!(behind(&tables, row, at(200), 9), all[place + 1..]);
        }
        assert_eq!(behind(&tables, &all[0], at(200), 1), all[1..2]);
    }

    #[test]
    fn rows_are_pinned() {
        let row = row(at(0x0102), &Birth::default());
        assert_eq!(hex(row.as_bytes()), "0600000000000001020000000000000001 0001".replace(' ', ""));
    }

    fn hex(bytes: &[u8]) -> String {
        bytes.iter().map(|byte| format!("{byte:02x}")).collect()
    }
}
