//! The number and size of an account's rows in the tables that have a limit, such as its policies.
//!
//! Apply compares them with the limit before it adds a row. The policies of an account can have 300 MB. So the size of a large table is
//! stored, and every command updates it. Small tables are read.
//!
//! `docs/decisions/0204-apply-counts-the-bytes-of-accounts.md` has the reasons.

use crate::{AccountId, Key, KeyReader, Table, View, Write, Writes, scan_lazily};
use std::collections::BTreeMap;

/// The tables with a limit.
const TABLES: [Table; 10] = [
    Table::IamUsers,
    Table::IamGroups,
    Table::IamRoles,
    Table::IamPolicies,
    Table::IamProviders,
    Table::IamInstanceProfiles,
    Table::IamMfaDevices,
    Table::Shares,
    Table::EventRules,
    Table::EventTargets,
];
/// Largest size that is not stored, in bytes. Reading such a table takes a quarter of a millisecond. Most accounts have only small tables:
/// their commands write no further row, so that the chain hash of recorded logs stays the same.
const READ_BYTES_MAX: usize = 256 << 10;
/// Growth of existing rows that does not make a table large, in bytes. Each delivery of an event changes some bytes of its target, and
/// must not read all targets of the account.
const GROWTH_BYTES_MIN: usize = 1024;

/// The size of a table for one account.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TableSize {
    /// Number of rows.
    pub rows: usize,
    /// Length of all keys and values.
    pub bytes: usize,
}

impl TableSize {
    /// The size of a table with a limit.
    pub fn read(view: &dyn View, account: &AccountId, table: Table) -> Self {
        if let Some(stored) = view.get(size_key(account, table).as_bytes()) {
            return Self::from_bytes(&stored);
        }

        let mut size = Self::default();
        scan_lazily(view, Key::of(table, account)).for_each(|(key, value)| size.add(&key, &value));
        size
    }

    fn add(&mut self, key: &[u8], value: &[u8]) {
        self.rows += 1;
        self.bytes += key.len() + value.len();
    }

    /// The size after a change.
    fn after(self, change: Change) -> Self {
        // Saturate, because a panic on a wrong stored size would make it impossible to delete a row.
        Self {
            rows: (self.rows + change.next.rows).saturating_sub(change.previous.rows),
            bytes: (self.bytes + change.next.bytes).saturating_sub(change.previous.bytes),
        }
    }

    fn to_bytes(self) -> Vec<u8> {
        [self.rows, self.bytes].map(|number| (number as u64).to_be_bytes()).concat()
    }

    fn from_bytes(stored: &[u8]) -> Self {
        let number = |part: &[u8]| {
            let number = u64::from_be_bytes(part.try_into().expect("a size is two numbers"));
            usize::try_from(number).expect("it was a usize")
        };
        let (rows, bytes) = stored.split_at(size_of::<u64>());
        Self { rows: number(rows), bytes: number(bytes) }
    }
}

/// The changed rows of a table: the size of their previous and of their next versions.
#[derive(Clone, Copy, Default)]
struct Change {
    previous: TableSize,
    next: TableSize,
}

/// TableSizes: account, table.
fn size_key(account: &AccountId, table: Table) -> Key {
    Key::of(Table::TableSizes, account).number(table as u64)
}

/// True if a table with a limit has at most `bytes_max` after the `writes` of a command, or if they do not make it larger.
pub fn fits(view: &dyn View, writes: &Writes, account: &AccountId, table: Table, bytes_max: usize) -> bool {
    let change = changes(view, writes).remove(&(account.clone(), table)).unwrap_or_default();
    change.next.bytes <= change.previous.bytes || TableSize::read(view, account, table).after(change).bytes <= bytes_max
}

/// Updates the sizes of the tables that the `writes` of a command change.
pub(crate) fn update(view: &dyn View, writes: &mut Writes) {
    for ((account, table), change) in changes(view, writes) {
        let key = size_key(&account, table);
        let has_stored_size = view.get(key.as_bytes()).is_some();
        let Change { previous, next } = change;
        // A small table has no stored size. Scan it only if it gains a row or grows noticeably.
        if !has_stored_size && next.rows <= previous.rows && next.bytes < previous.bytes + GROWTH_BYTES_MIN {
            continue;
        }

        let size = TableSize::read(view, &account, table).after(change);
        if size.bytes > READ_BYTES_MAX {
            writes.put(key, size.to_bytes());
        } else if has_stored_size {
            writes.delete(key);
        }
    }
}

fn changes(view: &dyn View, writes: &Writes) -> BTreeMap<(AccountId, Table), Change> {
    // The last write of a row wins.
    let mut rows = BTreeMap::new();
    for write in writes.as_slice() {
        if let Some(account_and_table) = account_and_table(write.key()) {
            rows.insert(write.key(), (account_and_table, write));
        }
    }

    let mut changes: BTreeMap<_, Change> = BTreeMap::new();
    for (key, (account_and_table, write)) in rows {
        let change = changes.entry(account_and_table).or_default();
        if let Some(previous) = view.get(key) {
            change.previous.add(key, &previous);
        }
        if let Write::Put { value, .. } = write {
            change.next.add(key, value);
        }
    }
    changes
}

/// The account and table of a row, if the table has a limit.
fn account_and_table(key: &[u8]) -> Option<(AccountId, Table)> {
    let table = TABLES.into_iter().find(|table| key.first() == Some(&(*table as u8)))?;
    Some((KeyReader::new(key, table)?.text()?.parse().ok()?, table))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Tables;

    fn account() -> AccountId {
        "111122223333".parse().expect("an account")
    }

    #[test]
    fn the_row_is_pinned() {
        let size = TableSize { rows: 2, bytes: 3 };
        assert_eq!(size.to_bytes(), [0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 3]);
        assert_eq!(TableSize::from_bytes(&size.to_bytes()), size);
        let key = size_key(&account(), Table::IamPolicies);
        assert_eq!(key.as_bytes(), b"\xc3111122223333\x00\x01\x00\x00\x00\x00\x00\x00\x00\x16");
    }

    #[test]
    fn only_large_tables_have_a_stored_size() {
        let mut tables = Tables::default();
        let large = READ_BYTES_MAX + 1;
        for (name, bytes, rows, is_stored) in [
            ("a", Some(10), 1, false),
            ("b", Some(large), 2, true),
            ("b", Some(large + 5), 2, true),
            ("none", None, 2, true),
            ("a", None, 1, true),
            ("b", Some(7), 1, false),
            ("b", Some(large), 1, true),
            ("b", None, 0, false),
            ("a", Some(READ_BYTES_MAX - 100), 1, false),
            // A few more bytes do not read the table.
            ("a", Some(large), 1, false),
            ("b", Some(1), 2, true),
        ] {
            let mut writes = Writes::new();
            let row = Key::of(Table::IamPolicies, &account()).text(name);
            // A new name that differs only in case deletes the row before it is written.
            writes.delete(row.clone());
            if let Some(bytes) = bytes {
                writes.put(row, vec![0; bytes]);
            }
            update(&tables, &mut writes);
            tables.commit(&writes);
            let mut counted = TableSize::default();
            let all = scan_lazily(&tables, Key::of(Table::IamPolicies, &account()));
            all.for_each(|(key, value)| counted.add(&key, &value));
            assert_eq!(TableSize::read(&tables, &account(), Table::IamPolicies), counted, "{name} {bytes:?}");
            let stored = tables.get(size_key(&account(), Table::IamPolicies).as_bytes());
            assert_eq!((counted.rows, stored.is_some()), (rows, is_stored), "{name} {bytes:?}");
        }
    }
}
