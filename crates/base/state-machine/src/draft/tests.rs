//! Drafts and their transactions, with a command that takes from a number.

use super::*;
use crate::testing::Tables;
use crate::{Applied, Command, Envelope, Key, NodeId, Refusal, RequestId, feature_level, get_number};

const NOW: Timestamp = Timestamp::from_millis(1_000);

/// Takes from a number in the table of parameters, or in that of quotas, whose reads a draft does not note.
#[derive(Clone, PartialEq, prost::Message)]
struct Withdraw {
    #[prost(string, tag = "1")]
    name: String,
    #[prost(uint64, tag = "2")]
    amount: u64,
}

impl Command for Withdraw {
    const KIND: u32 = 9_000;
    type Reply = ();

    fn apply(self, _: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let left = balance(view, &self.name).checked_sub(self.amount).ok_or(Refusal::new(1, []))?;
        let mut writes = Writes::new();
        writes.put(row(&self.name), left.to_be_bytes());
        access_version::raise(view, &mut writes, &account());
        Ok(writes.into())
    }
}

fn account() -> AccountId {
    "111122223333".parse().unwrap()
}

fn row(name: &str) -> Key {
    Key::of(if name == "quota" { Table::QuotaLimits } else { Table::SsmParameters }, &account()).text(name)
}

fn balance(view: &dyn View, name: &str) -> u64 {
    get_number(view, &row(name)).unwrap_or(10)
}

fn set(tables: &mut Tables, name: &str, balance: u64) {
    let mut writes = Writes::new();
    writes.put(row(name), balance.to_be_bytes());
    tables.commit(&writes);
}

fn machine() -> Machine {
    let mut machine = Machine::new();
    machine.register::<Withdraw>();
    machine
}

fn tables_at(level: u32) -> Tables {
    let mut tables = Tables::default();
    tables.set_level(level);
    tables
}

/// Drafts the withdrawals, and returns which of them succeeded.
fn draft(tables: &Tables, withdrawals: &[(&str, u64)]) -> (Proposal, Vec<bool>) {
    let mut draft = Draft::new(Box::new(tables.clone()), &account(), NOW);
    let mut succeeded = Vec::new();
    for &(name, amount) in withdrawals {
        let access = vec![AccessVersion { account: account(), version: access_version::read(&draft, &account()) }];
        let body = Withdraw { name: name.to_owned(), amount }.encode_to_vec();
        let proposal = Proposal { id: RequestId([0; 16]), is_retry: false, access, kind: Withdraw::KIND, body };
        succeeded.push(matches!(draft.stage(&machine(), proposal), Ok(Outcome::Reply(_))));
    }
    (draft.take_proposal(RequestId([1; 16]).into(), b"done".to_vec()), succeeded)
}

fn apply(tables: &mut Tables, proposal: &Proposal) -> Result<Outcome, Malformed> {
    let envelope = Envelope {
        proposal: proposal.clone(),
        origin: NodeId(1),
        stamped_at: NOW,
        term: 0,
        traceparent: String::new(),
    };
    let applied = machine().apply(&envelope, tables)?;
    tables.commit(&applied.writes);
    Ok(applied.outcome)
}

#[test]
fn steps_see_each_other_and_commit_once() {
    let mut tables = tables_at(feature_level::TRANSACTIONS);
    let (proposal, succeeded) = draft(&tables, &[("a", 6), ("a", 6), ("a", 3), ("b", 1)]);
    assert_eq!(succeeded, [true, false, true, true]);
    assert_eq!(balance(&tables, "a"), 10);

    for _attempt in 0..2 {
        assert_eq!(apply(&mut tables, &proposal), Ok(Outcome::Reply(b"done".to_vec())));
        assert_eq!([balance(&tables, "a"), balance(&tables, "b")], [1, 9]);
        assert_eq!(access_version::read(&tables, &account()), 3);
    }
}

#[test]
fn a_transaction_starts_over_without_effect_if_its_decisions_are_outdated() {
    type Change = fn(&mut Tables);
    let raise_access_version: Change = |tables| {
        let mut writes = Writes::new();
        access_version::raise(tables, &mut writes, &account());
        tables.commit(&writes);
    };
    let row_changed = Outcome::Refused(guard::row_changed());
    let changes: [(Change, Outcome); 3] = [
        (|tables| set(tables, "b", 9), row_changed.clone()),
        (|tables| set(tables, "quota", 0), row_changed),
        (raise_access_version, Outcome::Reauthorize),
    ];

    for (change, expected) in changes {
        let mut tables = tables_at(feature_level::TRANSACTIONS);
        let (proposal, _) = draft(&tables, &[("a", 1), ("b", 1), ("quota", 1)]);
        change(&mut tables);
        assert_eq!(apply(&mut tables, &proposal), Ok(expected));
        assert_eq!(balance(&tables, "a"), 10);
        assert_eq!(crate::deduplication::outcome(&tables, proposal.id), None);
    }
}

#[test]
fn a_transaction_needs_its_feature_level() {
    let mut tables = tables_at(feature_level::TRANSACTIONS - 1);
    let (proposal, _) = draft(&tables, &[("a", 1)]);
    assert_eq!(apply(&mut tables, &proposal), Err(Malformed::NotYet { kind: 16, level: 4 }));
}
