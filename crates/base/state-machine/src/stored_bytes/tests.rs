//! The counters equal a recount after any history, and the quota rejects only a caller's growth.

use super::*;
use crate::testing::Tables;
use crate::{AccessVersion, DryRun, Envelope, Machine, NodeId, Outcome, Proposal, RequestId};
use proptest::collection::vec;
use proptest::prelude::{Strategy, proptest};
use prost::Message as _;

const ACCOUNTS: [&str; 2] = ["111122223333", "444455556666"];
const TABLES: [Table; 4] = [Table::KeyDirectory, Table::Secrets, Table::SharesReceived, Table::Stacks];

/// A command that writes any rows.
#[derive(Clone, PartialEq, prost::Message)]
struct WriteRows {
    #[prost(message, repeated, tag = "1")]
    rows: Vec<TestRow>,
    #[prost(bool, tag = "2")]
    withdraws: bool,
}

/// Its encoding is also the row's value, and has the account where a directory has it.
#[derive(Clone, PartialEq, prost::Message)]
struct TestRow {
    #[prost(bytes = "vec", tag = "1")]
    key: Vec<u8>,
    #[prost(string, tag = "2")]
    account: String,
    /// Empty for a deletion.
    #[prost(bytes = "vec", tag = "3")]
    padding: Vec<u8>,
}

impl Command for WriteRows {
    const KIND: u32 = kind::NODE;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::withdrawal_if(self.withdraws)
    }

    fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        for row in self.rows {
            if row.padding.is_empty() { writes.delete(row.key) } else { writes.put_message(row.key.clone(), &row) }
        }
        Ok(writes.into())
    }
}

fn row(table: Table, account: &str, number: u64, bytes: usize) -> TestRow {
    let prefix = match table {
        // Both accounts use the same keys, so rows change their owner.
        Table::KeyDirectory => Key::cluster(table),
        Table::SharesReceived => Key::cluster(table).text(ACCOUNTS[0]).text(account),
        _ => Key::cluster(table).text(account),
    };
    TestRow { key: prefix.number(number).into(), account: account.to_owned(), padding: vec![1; bytes] }
}

/// Tables that an upgrade has left uncounted.
struct State {
    machine: Machine,
    tables: Tables,
    entries: u128,
}

impl State {
    fn new() -> Self {
        let mut state = Self { machine: Machine::new(), tables: Tables::default(), entries: 0 };
        state.machine.register::<WriteRows>();
        state.tables.set_level(feature_level::STORED_BYTES);
        state
    }

    fn run<C: Command>(&mut self, command: &C) {
        assert!(self.accepts(proposal(command)));
    }

    /// Applies a proposal, and checks that the dry run agrees.
    fn accepts(&mut self, proposal: Proposal) -> bool {
        self.entries += 1;
        let proposal = Proposal { id: RequestId(self.entries.to_be_bytes()), ..proposal };
        let stamped_at = Timestamp::from_millis(1);
        let envelope = Envelope { proposal, origin: NodeId(1), stamped_at, term: 0, traceparent: String::new() };
        let dry_run = self.machine.dry_run(&envelope, &self.tables).expect("known");
        let entry = self.machine.apply(&envelope, &self.tables).expect("known");
        self.tables.commit(&entry.writes);

        let is_accepted = matches!(entry.outcome, Outcome::Reply(_));
        assert_eq!(dry_run == DryRun::Accepted, is_accepted);
        is_accepted
    }
}

fn proposal<C: Command>(command: &C) -> Proposal {
    Proposal { id: RequestId([0; 16]), is_retry: false, access: vec![], kind: C::KIND, body: command.encode_to_vec() }
}

/// Rows next to the ends of pieces, where the cursor stops.
fn any_row() -> impl Strategy<Value = TestRow> {
    let place = (0..TABLES.len(), 0..ACCOUNTS.len(), 0..3_u64, 0..3_u64);
    (place, 0..3_usize).prop_map(|((table, account, half, offset), size)| {
        row(TABLES[table], ACCOUNTS[account], (half * 512 + offset).saturating_sub(1), size * 100)
    })
}

proptest! {
    #![proptest_config(proptest::test_runner::Config::with_cases(32))]

    #[test]
    fn counters_equal_a_recount_despite_writes_during_the_count(rounds in vec(vec(any_row(), 0..60), 6)) {
        let mut state = State::new();
        for table in TABLES {
            let rows = (0..1_536).map(|number| row(table, ACCOUNTS[0], number, 1)).collect();
            state.run(&WriteRows { rows, withdraws: false });
        }

        for (steps, rows) in rounds.into_iter().enumerate() {
            state.run(&WriteRows { rows, withdraws: false });
            match all(&state.tables) {
                Some(counters) => assert_eq!((counters, steps >= 3), (recount(&state.tables), true)),
                None => assert!(steps <= 3, "the count ends"),
            }
            state.run(&CountStoredBytes {});
        }
    }
}

#[test]
fn the_quota_rejects_only_growth_that_a_caller_stores() {
    let account: AccountId = ACCOUNTS[0].parse().expect("an account");
    let write = |bytes, withdraws| WriteRows { rows: vec![row(Table::Secrets, ACCOUNTS[0], 1, bytes)], withdraws };
    // The caller is of another account. The limit is that of the row's owner.
    let access = vec![AccessVersion { account: ACCOUNTS[1].parse().expect("an account"), version: 0 }];
    let by_caller = |command: WriteRows| Proposal { access: access.clone(), ..proposal(&command) };

    let mut state = State::new();
    state.run(&CountStoredBytes {});
    state.run(&write(20, false));
    let row_bytes = 23 + write(20, false).rows[0].encoded_len() as u64;
    assert_eq!(of(&state.tables, &account), Some(row_bytes));
    let mut writes = Writes::new();
    writes.put(limit_row(&account), (row_bytes + 1).to_be_bytes());
    state.tables.commit(&writes);

    for (case, proposal, is_accepted) in [
        ("up to the limit", by_caller(write(21, false)), true),
        ("above the limit", by_caller(write(22, false)), false),
        ("a withdrawal", by_caller(write(30, true)), true),
        ("background work", proposal(&write(40, false)), true),
        ("an operator's call", crate::by_operator::wrap(by_caller(write(50, false))), true),
        ("the same size", by_caller(write(50, false)), true),
        ("smaller, and still above", by_caller(write(49, false)), true),
        ("a deletion", by_caller(write(0, false)), true),
    ] {
        assert_eq!(state.accepts(proposal), is_accepted, "{case}");
        assert_eq!(all(&state.tables), Some(recount(&state.tables)), "{case}");
    }
    assert_eq!(of(&state.tables, &account), Some(0));
}
