//! The records of this service, and their row keys.
//!
//! Each secret also has index rows without values, which sort the secrets of an account in other orders. Rows can only
//! be read in ascending order, so descending orders have inverted keys.

use crate::{SecretsError, cross_account_copy, replication, rotation};
use prost::Message as _;
use state_machine::{AccountId, Key, KeyReader, Table, View, Writes, get_message};
use std::collections::BTreeSet;

/// The messages on disk.
#[allow(missing_docs)]
pub(crate) mod state {
    include!(concat!(env!("OUT_DIR"), "/lockstep.secretsmanager.v1.rs"));
    include!(concat!(env!("OUT_DIR"), "/commands.rs"));
}

pub(crate) use state::{SecretRecord, VersionRecord};

/// The record format that this version writes.
pub(crate) const FORMAT: u32 = 1;

/// A sort order of the secrets of an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Order {
    /// By name.
    Name,
    /// By name, descending.
    NameDown,
    /// Oldest first.
    Created,
    /// Newest first.
    CreatedDown,
    /// Least recently changed first.
    Changed,
    /// Most recently changed first.
    ChangedDown,
    /// Least recently read first.
    Accessed,
    /// Most recently read first.
    AccessedDown,
}

/// The sort key of a secret in an [`Order`].
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Position {
    /// Which of the [`Order::parts`] has the secret.
    pub(crate) is_in_second_part: bool,
    /// The secret's row key in that part.
    pub(crate) row: Vec<u8>,
}

impl Order {
    /// The orders with index rows.
    const INDEXED: [Self; 7] = [
        Self::NameDown,
        Self::Created,
        Self::CreatedDown,
        Self::Changed,
        Self::ChangedDown,
        Self::Accessed,
        Self::AccessedDown,
    ];

    /// The name of its rows on disk.
    pub(crate) const fn label(self) -> &'static str {
        match self {
            Self::Name => "name",
            Self::NameDown => "name-down",
            Self::Created => "created",
            Self::CreatedDown => "created-down",
            Self::Changed => "changed",
            Self::ChangedDown => "changed-down",
            Self::Accessed => "accessed",
            Self::AccessedDown => "accessed-down",
        }
    }

    /// All rows in this order.
    pub(crate) fn rows(self, account: &AccountId) -> Key {
        Key::of(Table::Secrets, account).text(self.label())
    }

    /// The orders whose rows together contain every secret. Secrets that were never read have no row in the orders by
    /// access, and are sorted by creation time instead.
    pub(crate) fn parts(self) -> (Self, Option<Self>) {
        match self {
            Self::Accessed => (Self::Created, Some(self)),
            Self::AccessedDown => (self, Some(Self::CreatedDown)),
            _ => (self, None),
        }
    }

    /// The row of a secret; `None` if it has none in this order.
    pub(crate) fn row(self, account: &AccountId, record: &SecretRecord) -> Option<Key> {
        let rows = self.rows(account);
        let name = record.name.as_str();
        Some(match self {
            Self::Name => rows.text(name),
            Self::NameDown => rows.bytes(&inverted(name)),
            Self::Created => rows.number(record.created_at).text(name),
            Self::CreatedDown => rows.number(!record.created_at).text(name),
            Self::Changed => rows.number(record.changed_at).text(name),
            Self::ChangedDown => rows.number(!record.changed_at).text(name),
            Self::Accessed | Self::AccessedDown if record.accessed_on == 0 => return None,
            Self::Accessed => rows.number(record.accessed_on).text(name),
            Self::AccessedDown => rows.number(!record.accessed_on).text(name),
        })
    }

    /// The position of a secret in this order.
    pub(crate) fn position(self, account: &AccountId, record: &SecretRecord) -> Position {
        let was_read = record.accessed_on != 0;
        let part = match self {
            Self::Accessed if !was_read => Self::Created,
            Self::AccessedDown if !was_read => Self::CreatedDown,
            _ => self,
        };
        let (first_part, _) = self.parts();
        let row = part.row(account, record).expect("one of the parts holds the secret");
        Position { is_in_second_part: part != first_part, row: row.into() }
    }

    /// The name in a row of this order.
    pub(crate) fn name_of_row(self, row: &[u8]) -> String {
        let mut reader = KeyReader::new(row, Table::Secrets).expect("a row of secrets");
        let _account = reader.text();
        let _label = reader.text();
        let name = match self {
            Self::Name => reader.text(),
            Self::NameDown => reader.bytes().and_then(|bytes| {
                // Reverses `inverted`.
                let name = bytes.split_last().map(|(_, name)| name.iter().map(|byte| !byte).collect());
                String::from_utf8(name.unwrap_or_default()).ok()
            }),
            _ => {
                let _time = reader.number();
                reader.text()
            }
        };
        name.expect("a row of secrets names one")
    }
}

/// A name that sorts in descending order. The last byte sorts a name after those that it is a prefix of.
fn inverted(name: &str) -> Vec<u8> {
    name.bytes().map(|byte| !byte).chain([0xff]).collect()
}

/// The secret of this name, in any state.
pub(crate) fn secret(view: &(impl View + ?Sized), account: &AccountId, name: &str) -> Option<SecretRecord> {
    get_message(view, secret_row(account, name).as_bytes())
}

/// Every secret of the cluster, with its account, read as the iterator needs them.
pub(crate) fn all_secrets(view: &dyn View) -> impl Iterator<Item = (AccountId, SecretRecord)> {
    state_machine::scan_lazily(view, Key::cluster(Table::Secrets)).filter_map(|(row, value)| {
        let mut reader = KeyReader::new(&row, Table::Secrets)?;
        let account = reader.text()?.parse().ok()?;
        (reader.text()? == Order::Name.label()).then(|| (account, decode_secret(&value)))
    })
}

/// Replaces the empty values of index rows by the records of the secrets. Rows of the order by name already contain them.
pub(crate) fn add_records<K>(
    view: &dyn View,
    account: &AccountId,
    rows: &mut [(K, Vec<u8>)],
    name: impl Fn(&K) -> String,
) {
    let named = rows.iter().filter(|(_, value)| value.is_empty());
    let keys: Vec<Key> = named.map(|(row, _)| secret_row(account, &name(row))).collect();
    let mut records = view.get_many(&keys).into_iter().flatten();
    for (_, value) in rows.iter_mut().filter(|(_, value)| value.is_empty()) {
        *value = records.next().expect("a row names a secret");
    }
}

/// Decodes the value of a row that contains a secret.
pub(crate) fn decode_secret(value: &[u8]) -> SecretRecord {
    SecretRecord::decode(value).expect("a row of secrets is a secret")
}

pub(crate) fn secret_row(account: &AccountId, name: &str) -> Key {
    Order::Name.rows(account).text(name)
}

/// The secret of this name and suffix, in any state.
pub(crate) fn same_secret(
    view: &(impl View + ?Sized),
    account: &AccountId,
    name: &str,
    suffix: &str,
) -> Result<SecretRecord, SecretsError> {
    secret(view, account, name).filter(|record| record.suffix == suffix).ok_or(SecretsError::SecretNotFound)
}

/// The secret of this name and suffix, unless it is scheduled for deletion or a replica.
pub(crate) fn changeable_secret(
    view: &(impl View + ?Sized),
    account: &AccountId,
    name: &str,
    suffix: &str,
) -> Result<SecretRecord, SecretsError> {
    let record = same_secret(view, account, name, suffix)?;
    check_changeable(&record)?;
    Ok(record)
}

/// Rejects a secret that is scheduled for deletion or a replica.
pub(crate) fn check_changeable(record: &SecretRecord) -> Result<(), SecretsError> {
    check_configurable(record)?;
    if record.account_primary.is_some() { Err(SecretsError::IsAccountReplica) } else { Ok(()) }
}

/// Like [`changeable_secret`], for a change of tags or of the policy.
pub(crate) fn configurable_secret(
    view: &(impl View + ?Sized),
    account: &AccountId,
    name: &str,
    suffix: &str,
) -> Result<SecretRecord, SecretsError> {
    let record = same_secret(view, account, name, suffix)?;
    check_configurable(&record)?;
    Ok(record)
}

/// Like [`check_changeable`], for a change of tags or of the policy. Accepts the replica of another account's secret,
/// which has its own tags and policy.
pub(crate) fn check_configurable(record: &SecretRecord) -> Result<(), SecretsError> {
    replication::check_primary(record)?;
    check_live(record)
}

/// Rejects a secret that is scheduled for deletion.
pub(crate) fn check_live(record: &SecretRecord) -> Result<(), SecretsError> {
    if record.deletion_due_at == 0 { Ok(()) } else { Err(SecretsError::MarkedForDeletion) }
}

/// The value of a version.
pub(crate) fn version(
    view: &(impl View + ?Sized),
    account: &AccountId,
    name: &str,
    version_id: &str,
) -> Option<VersionRecord> {
    get_message(view, version_row(account, name, version_id).as_bytes())
}

/// The index of secrets by tag key or tag value, selected by `label`. The values are empty; the row keys end with the name.
pub(crate) fn tagged_rows(account: &AccountId, label: &str) -> Key {
    Key::of(Table::Secrets, account).text(label)
}

/// The labels of [`tagged_rows`], as on disk.
pub(crate) const TAG_KEYS: &str = "tag-key";
pub(crate) const TAG_VALUES: &str = "tag-value";

fn rows_of_tags(account: &AccountId, record: &SecretRecord) -> BTreeSet<Key> {
    let row = |label: &str, text: &str| tagged_rows(account, label).text(text).text(&record.name);
    record.tags.iter().flat_map(|tag| [row(TAG_KEYS, &tag.key), row(TAG_VALUES, &tag.value)]).collect()
}

/// The name in a row of [`tagged_rows`], or of the order by name.
pub(crate) fn name_at_end(row: &[u8]) -> String {
    let mut reader = KeyReader::new(row, Table::Secrets).expect("a row of secrets");
    std::iter::from_fn(|| reader.text()).last().expect("the row ends in a name")
}

/// Writes a secret, and updates its index rows. `previous` is the current record. If the change affects replicas,
/// schedules their update.
pub(crate) fn put_secret(
    writes: &mut Writes,
    account: &AccountId,
    previous: Option<&SecretRecord>,
    record: &SecretRecord,
) {
    let record = &*replication::revised(previous, record);
    let record = &*cross_account_copy::revised(previous, record);

    for order in Order::INDEXED {
        let before = previous.and_then(|previous| order.row(account, previous));
        let after = order.row(account, record);
        if before == after {
            continue;
        }
        if let Some(before) = before {
            writes.delete(before);
        }
        if let Some(after) = after {
            writes.put(after, []);
        }
    }

    if previous.is_none_or(|previous| previous.tags != record.tags) {
        let before = previous.map(|previous| rows_of_tags(account, previous)).unwrap_or_default();
        let after = rows_of_tags(account, record);
        before.difference(&after).for_each(|row| writes.delete(row.clone()));
        after.difference(&before).for_each(|row| writes.put(row.clone(), []));
    }

    rotation::reschedule(writes, account, previous, Some(record));
    replication::reschedule(writes, account, previous, Some(record));
    cross_account_copy::reschedule(writes, account, previous, record);
    writes.put_message(secret_row(account, &record.name), record);
}

/// Deletes a secret with its versions.
pub(crate) fn delete_secret(writes: &mut Writes, account: &AccountId, record: &SecretRecord) {
    rotation::reschedule(writes, account, Some(record), None);
    replication::reschedule(writes, account, Some(record), None);
    let orders = Order::INDEXED.into_iter().filter_map(|order| order.row(account, record));
    orders.chain(rows_of_tags(account, record)).for_each(|row| writes.delete(row));
    for version in &record.versions {
        writes.delete(version_row(account, &record.name, &version.version_id));
    }
    writes.delete(secret_row(account, &record.name));
}

/// Writes the value of a version.
pub(crate) fn put_version(
    writes: &mut Writes,
    account: &AccountId,
    name: &str,
    version_id: &str,
    value: Option<state::Sealed>,
) {
    writes.put_message(version_row(account, name, version_id), &VersionRecord { format: FORMAT, value });
}

/// Deletes the value of a version.
pub(crate) fn delete_version(writes: &mut Writes, account: &AccountId, name: &str, version_id: &str) {
    writes.delete(version_row(account, name, version_id));
}

/// The row with the destroyed versions of a deleted secret.
pub(crate) fn destroyed_row(account: &AccountId, record: &SecretRecord) -> Key {
    Key::of(Table::Secrets, account).text("destroyed").text(&record.name).text(&record.suffix)
}

fn version_row(account: &AccountId, name: &str, version_id: &str) -> Key {
    Key::of(Table::SecretVersions, account).text(name).text(version_id)
}

#[cfg(test)]
mod tests {
    use super::state::{Sealed, Version};
    use super::*;
    use expect_test::{Expect, expect};
    use operation::Tag;
    use prost::Message;
    use state_machine::testing::Tables;

    fn account() -> AccountId {
        "000000000000".parse().expect("account")
    }

    fn check(message: &impl Message, golden: Expect) {
        golden.assert_eq(&hex::encode(message.encode_to_vec()));
    }

    #[test]
    fn records_of_format_1_are_pinned() {
        let version = Version {
            version_id: "v".to_owned(),
            created_at: 1_700_000_000_000,
            stages: vec!["s".to_owned()],
            kms_key_id: "k".to_owned(),
            accessed_on: 6,
            lacks_value: false,
            by_rotation: false,
        };
        let record = SecretRecord {
            format: FORMAT,
            name: "n".to_owned(),
            suffix: "AbCdEf".to_owned(),
            description: "d".to_owned(),
            kms_key_id: "k".to_owned(),
            tags: vec![Tag { key: "a".to_owned(), value: "b".to_owned() }],
            created_at: 1,
            changed_at: 2,
            deleted_at: 3,
            deletion_due_at: 4,
            versions: vec![version],
            revision: 5,
            accessed_on: 7,
            untagged: true,
            policy: "p".to_owned(),
            policy_as_given: "g".to_owned(),
            rotation: None,
            replication: None,
            origin: None,
            partner: String::new(),
            deleted_versions: Vec::new(),
            destroyed_versions: Vec::new(),
            account_replica: None,
            account_primary: None,
        };
        check(
            &record,
            expect![
                "080112016e1a064162436445662201642a016b32060a016112016238014002480350045a120a01761080d095ffbc311a017322016b28066005680770017a017082010167"
            ],
        );
        let value = Some(Sealed {
            value: vec![1],
            data_key: vec![2],
            binary: true,
            former_data_key: vec![3],
            ..Sealed::default()
        });
        check(&VersionRecord { format: FORMAT, value }, expect!["0801120b0a01011201021801220103"]);
    }

    #[test]
    fn rows_are_pinned() {
        let record = SecretRecord {
            name: "n".to_owned(),
            created_at: 1,
            changed_at: 2,
            accessed_on: 3,
            ..SecretRecord::default()
        };
        let orders = [Order::Name].into_iter().chain(Order::INDEXED);
        let mut rows: Vec<Key> = orders.filter_map(|order| order.row(&account(), &record)).collect();
        rows.push(version_row(&account(), "n", "v"));
        let text: Vec<String> = rows.iter().map(|row| hex::encode(row.as_bytes())).collect();
        expect![[r#"
            4030303030303030303030303000016e616d6500016e0001
            4030303030303030303030303000016e616d652d646f776e000191ff0001
            40303030303030303030303030000163726561746564000100000000000000016e0001
            403030303030303030303030300001637265617465642d646f776e0001fffffffffffffffe6e0001
            4030303030303030303030303000016368616e676564000100000000000000026e0001
            4030303030303030303030303000016368616e6765642d646f776e0001fffffffffffffffd6e0001
            4030303030303030303030303000016163636573736564000100000000000000036e0001
            40303030303030303030303030000161636365737365642d646f776e0001fffffffffffffffc6e0001
            4130303030303030303030303000016e0001760001"#]]
        .assert_eq(&text.join("\n"));
    }

    #[test]
    fn every_order_holds_every_secret_once_however_often_it_changes() {
        let mut tables = Tables::default();
        let mut put = |previous: Option<&SecretRecord>, record: &SecretRecord| {
            let mut writes = Writes::new();
            put_secret(&mut writes, &account(), previous, record);
            tables.commit(&writes);
        };
        let record = |name: &str, created_at, changed_at| SecretRecord {
            name: name.to_owned(),
            created_at,
            changed_at,
            accessed_on: if changed_at == 9 { 5 } else { 0 },
            ..SecretRecord::default()
        };
        put(None, &record("ab", 1, 1));
        put(None, &record("a", 2, 2));
        put(None, &record("b", 3, 3));
        put(Some(&record("ab", 1, 1)), &record("ab", 1, 9));
        let listed = |tables: &Tables, order: Order| {
            let rows = tables.scan(order.rows(&account()).as_bytes(), &[], 9);
            rows.iter().map(|(row, _)| order.name_of_row(row)).collect::<Vec<_>>().join(" ")
        };
        for (order, expected) in [
            (Order::Name, "a ab b"),
            (Order::NameDown, "b ab a"),
            (Order::Created, "ab a b"),
            (Order::CreatedDown, "b a ab"),
            (Order::Changed, "a b ab"),
            (Order::ChangedDown, "ab b a"),
            (Order::Accessed, "ab"),
            (Order::AccessedDown, "ab"),
        ] {
            assert_eq!(listed(&tables, order), expected, "{order:?}");
        }
        let mut writes = Writes::new();
        delete_secret(&mut writes, &account(), &record("ab", 1, 9));
        tables.commit(&writes);
        assert_eq!((listed(&tables, Order::ChangedDown).as_str(), tables.rows()), ("b a", 12));
    }
}
