//! The command that empties a development cluster, for test suites.
//!
//! Deletes all rows that callers created, which are all tables except `KEPT`. Access versions are raised instead of deleted, so
//! that proposals authorized before the reset are rejected after it.

use crate::command::{Applied, Command, Refusal, kind};
use crate::{AccountId, Key, Table, Timestamp, View, Writes, access_version, cluster};
use std::collections::BTreeSet;

pub use crate::envelope::state::{Reset, ResetReply};

/// Rejection kinds of this module's command.
pub mod refusal {
    /// The cluster was not created as a development cluster.
    pub const NOT_A_DEV_CLUSTER: u32 = 1;
}

/// Tables that are kept: the cluster's records, its nodes, the operator's settings, its backups, and the stored outcomes. All other
/// tables are emptied, including tables of later versions.
const KEPT: [Table; 9] = [
    Table::Settings,
    Table::Requests,
    Table::AccessVersions,
    Table::Nodes,
    Table::JoinTokens,
    Table::QuotaLimits,
    Table::AuditTrails,
    Table::Backups,
    // The counters follow the deletions.
    Table::StoredBytes,
];

/// Number of rows that are in memory at once.
const PAGE_ROWS: usize = 1_000;

/// Twelve digits and the end marker of a string part.
const ACCOUNT_PART_BYTES: usize = 14;

impl Command for Reset {
    const KIND: u32 = kind::RESET;
    type Reply = ResetReply;

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<ResetReply>, Refusal> {
        if !cluster::is_dev(view) {
            return Err(Refusal::new(refusal::NOT_A_DEV_CLUSTER, []));
        }

        let mut writes = Writes::new();
        let mut accounts = BTreeSet::new();
        let mut rows = 0;
        for table in (1..=u8::MAX).filter(|table| !KEPT.iter().any(|kept| *kept as u8 == *table)) {
            each_key(view, table, |key| {
                accounts.extend(account_of(&key));
                writes.delete(key);
                rows += 1;
            });
        }

        each_key(view, Table::AccessVersions as u8, |key| accounts.extend(account_of(&key)));
        for account in &accounts {
            access_version::raise(view, &mut writes, account);
        }

        writes.evict_all();
        Ok(Applied { writes, reply: ResetReply { rows } })
    }
}

/// Calls `each` with every key of a table.
fn each_key(view: &dyn View, table: u8, mut each: impl FnMut(Vec<u8>)) {
    let mut from = Vec::new();
    loop {
        let page = view.scan(&[table], &from, PAGE_ROWS);
        let full = page.len() == PAGE_ROWS;
        for (key, _) in page {
            from.clone_from(&key);
            each(key);
        }
        if !full {
            return;
        }
        from.push(0); // the smallest key after it
    }
}

/// The account in a key. In tables without accounts, a string that looks like an account counts as one. That is harmless: raising a
/// version needlessly costs one authorization.
fn account_of(key: &[u8]) -> Option<AccountId> {
    let part = key.get(1..=ACCOUNT_PART_BYTES)?;
    let text = std::str::from_utf8(&part[..12]).ok()?;
    let account: AccountId = text.parse().ok()?;
    // Compare with an encoded part, without its table byte, to check the end marker. Any table would do.
    let whole = Key::cluster(Table::AccessVersions).text(text);
    (part == &whole.as_bytes()[1..]).then_some(account)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::{Birth, ClusterRecord};
    use crate::testing::Tables;

    fn bootstrapped(dev: bool) -> Tables {
        let mut tables = Tables::default();
        let birth = Birth { cluster: Some(ClusterRecord { dev, ..ClusterRecord::default() }), keyring: None };
        tables.apply(Timestamp::from_millis(7), birth).expect("born");
        tables
    }

    fn account(text: &str) -> AccountId {
        text.parse().expect("an account")
    }

    #[test]
    fn a_reset_deletes_the_callers_data_and_keeps_the_cluster() {
        let mut tables = bootstrapped(true);
        let account = account("111122223333");
        let mut kept = Writes::new();
        for table in [Table::Nodes, Table::JoinTokens, Table::QuotaLimits, Table::Requests, Table::AuditTrails] {
            kept.put(Key::cluster(table).number(1), [1]);
        }
        tables.commit(&kept);
        let before = tables.clone();
        let mut callers_rows = Writes::new();
        for table in [Table::KmsKeys, Table::SsmParameters, Table::Secrets, Table::IamAccounts, Table::QuotaUse] {
            (0..1_100).for_each(|n| callers_rows.put(Key::of(table, &account).number(n), [1]));
        }
        for table in [Table::AccessKeys, Table::KeyDirectory, Table::Due, Table::Events] {
            callers_rows.put(Key::cluster(table).text("x"), [1]);
        }
        callers_rows.put([255, 1], [1]); // of an unknown table
        tables.commit(&callers_rows);
        let applied = Reset {}.apply(Timestamp::from_millis(8), &tables).expect("reset");
        assert_eq!(applied.reply, ResetReply { rows: 5 * 1_100 + 5 });
        assert!(applied.writes.evicts_all());
        tables.commit(&applied.writes);
        assert_eq!(access_version::read(&tables, &account), 1);
        let mut expected = before;
        let mut writes = Writes::new();
        access_version::raise(&expected, &mut writes, &account);
        expected.commit(&writes);
        assert!(tables == expected, "{} rows are left", tables.rows());
    }

    #[test]
    fn every_account_that_had_anything_is_authorized_anew() {
        let mut tables = bootstrapped(true);
        let with_version = account("111122223333");
        let with_parameter = account("444455556666");
        let unused = account("777788889999");
        let mut writes = Writes::new();
        access_version::raise(&tables, &mut writes, &with_version);
        writes.put(Key::of(Table::SsmParameters, &with_parameter).text("/a"), [1]);
        tables.commit(&writes);
        for expected in [[2, 1, 0], [3, 2, 0]] {
            tables.apply(Timestamp::from_millis(8), Reset {}).expect("reset");
            assert_eq!(
                [&with_version, &with_parameter, &unused].map(|account| access_version::read(&tables, account)),
                expected
            );
        }
    }

    #[test]
    fn a_cluster_that_is_none_for_development_rejects() {
        for mut tables in [Tables::default(), bootstrapped(false)] {
            let mut writes = Writes::new();
            writes.put(Key::of(Table::SsmParameters, &account("111122223333")).text("/a"), [1]);
            tables.commit(&writes);
            let applied = Reset {}.apply(Timestamp::from_millis(8), &tables);
            assert_eq!(applied, Err(Refusal::new(refusal::NOT_A_DEV_CLUSTER, [])));
        }
    }
}
