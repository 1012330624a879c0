//! The version vector of an account's identities, and their base for a three-way merge.
//!
//! A vector has an entry for each incarnation, of any cluster, that has changed the account. A copy follows its home
//! only if the home's vector includes its own. The base is the account as it was before this incarnation first changed
//! it. Only rows that differ from it are stored, without their secrets.

use super::{changes, command, rows};
use crate::tables::FORMAT;
use crate::tables::state::{AccountVersion, AccountVersionRecord, IdentityRow, RowState};
use operation::replicated;
use prost::Message as _;
use state_machine::{
    AccountId, Key, KeyReader, Table, Timestamp, View, Write, Writes, cluster, feature_level, get_message, scan_lazily,
};
use std::collections::{BTreeMap, BTreeSet};

impl AccountVersion {
    /// True if this version has every change of `other`.
    pub(super) fn includes(&self, other: &Self) -> bool {
        self.common(other) == *other
    }

    /// The changes that both have.
    pub(super) fn common(&self, other: &Self) -> Self {
        let lower = |(writer, number): (&u64, &u64)| Some((*writer, *other.changes.get(writer)?.min(number)));
        Self { changes: self.changes.iter().filter_map(lower).collect() }
    }

    /// Adds the changes of `other`.
    pub(super) fn join(&mut self, other: &Self) {
        for (writer, number) in &other.changes {
            let own = self.changes.entry(*writer).or_default();
            *own = (*own).max(*number);
        }
    }
}

impl AccountVersionRecord {
    pub(super) fn vector(&self) -> AccountVersion {
        self.version.clone().unwrap_or_default()
    }
}

pub(super) fn are_kept(view: &dyn View) -> bool {
    feature_level::is_reached(view, feature_level::IDENTITY_VERSIONS)
}

/// The version of an account, which need not exist.
pub(super) fn of(view: &dyn View, account: &AccountId) -> AccountVersionRecord {
    if let Some(record) = get_message(view, key(account).as_bytes()) {
        return record;
    }

    let mut record = AccountVersionRecord { format: FORMAT, ..Default::default() };
    if rows::of_account(view, account).next().is_none() {
        record.is_shared = !command::copied(view).home.is_empty();
    } else {
        // All changes from before versions were kept count as those of one writer.
        let writer = short_hash(&cluster::record(view).unwrap_or_default().cluster_id);
        record.version = Some(AccountVersion { changes: [(writer, changes::last_of(view, account) + 1)].into() });
    }
    record
}

/// The accounts that this cluster has copied, and does not give up by itself.
pub(super) fn shared(view: &dyn View) -> impl Iterator<Item = (AccountId, AccountVersionRecord)> {
    let read = |(key, value): (Vec<u8>, Vec<u8>)| Some((owner(&key)?, AccountVersionRecord::decode(&*value).ok()?));
    let records = scan_lazily(view, all_keys()).map(move |row| read(row).expect("a row of versions is an account's"));
    records.filter(|(_, record)| record.is_shared)
}

/// Stores the next revision of the record.
pub(super) fn put(writes: &mut Writes, account: &AccountId, record: AccountVersionRecord) {
    writes.put_message(key(account), &AccountVersionRecord { revision: record.revision + 1, ..record });
}

/// Records that the account is now as its home had it. An older home names no version.
pub(super) fn follow(view: &dyn View, writes: &mut Writes, account: &AccountId, version: Option<AccountVersion>) {
    clear_base(view, writes, account);
    if version.is_some() {
        let revision = of(view, account).revision;
        let record = AccountVersionRecord { format: FORMAT, version, revision, is_shared: true, ..Default::default() };
        put(writes, account, record);
    } else if view.get(key(account).as_bytes()).is_some() {
        writes.delete(key(account));
    }
}

/// Raises the versions of the accounts that the `writes` of a command change.
pub(crate) fn track(view: &dyn View, _at: Timestamp, writes: &mut Writes) {
    let accounts: BTreeSet<_> = writes.as_slice().iter().filter_map(|write| rows::owner(write.key())).collect();
    // The commands that copy and merge set the versions themselves.
    let is_bookkeeping = |write: &Write| write.key().first() == Some(&(Table::CopiedIdentities as u8));
    if accounts.is_empty() || !are_kept(view) || writes.as_slice().iter().any(is_bookkeeping) {
        return;
    }

    for account in &accounts {
        let changed = changed_rows(view, writes, account);
        if changed.is_empty() {
            continue;
        }
        let mut record = of(view, account);
        raise(view, writes, account, &mut record, &changed);
        record.is_held = record.is_shared;
        put(writes, account, record);
        command::raise_revision(view, writes);
    }
}

/// The new states of the account's rows in `writes`. Resealing a secret is no change.
pub(super) fn changed_rows(view: &dyn View, writes: &Writes, account: &AccountId) -> Vec<RowState> {
    let mut last_writes = BTreeMap::new();
    for write in writes.as_slice().iter().filter(|write| rows::owner(write.key()).as_ref() == Some(account)) {
        let value = if let Write::Put { value, .. } = write { Some(value.clone()) } else { None };
        last_writes.insert(write.key().to_vec(), value);
    }

    let states = last_writes.into_iter().map(|(key, value)| RowState { key, value }.without_secret());
    states.filter(|row| !rows::is_index(&row.key) && *row != RowState::read(view, &row.key).without_secret()).collect()
}

/// Counts a change by this incarnation, and keeps the base of the `changed` rows.
pub(super) fn raise(
    view: &dyn View,
    writes: &mut Writes,
    account: &AccountId,
    record: &mut AccountVersionRecord,
    changed: &[RowState],
) {
    let writer = own_writer(view);
    let has_base = record.base_writer == writer;
    if !has_base {
        clear_base(view, writes, account);
        record.base_writer = writer;
        record.base_version = Some(record.vector());
        record.merged_version = None;
    }

    for row in changed {
        let stored = get_message(view, base_key(account, &row.key).as_bytes()).filter(|_| has_base);
        let base = stored.unwrap_or_else(|| RowState::read(view, &row.key).without_secret());
        set_base(writes, account, &base, row);
    }

    // The cluster's change number never repeats, even if the vector has lost this writer's entry in a discard.
    record.version.get_or_insert_default().changes.insert(writer, changes::newest(view) + 1);
}

pub(super) fn set_base(writes: &mut Writes, account: &AccountId, base: &RowState, present: &RowState) {
    if base == present {
        writes.delete(base_key(account, &base.key));
    } else {
        writes.put_message(base_key(account, &base.key), base);
    }
}

/// The rows in which the base differs from the account, sorted by key.
pub(super) fn base_rows(view: &dyn View, account: &AccountId) -> impl Iterator<Item = RowState> {
    scan_lazily(view, base_keys(account)).map(|(_, value)| RowState::decode(&*value).expect("a base row is a state"))
}

fn clear_base(view: &dyn View, writes: &mut Writes, account: &AccountId) {
    scan_lazily(view, base_keys(account)).for_each(|(key, _)| writes.delete(key));
}

/// This incarnation's entry in vectors.
pub(super) fn own_writer(view: &dyn View) -> u64 {
    let cluster = cluster::record(view).unwrap_or_default();
    let incarnation_id = replicated::incarnation_id(view);
    short_hash(&[&*cluster.cluster_id, &cluster.incarnation.to_be_bytes(), &incarnation_id].concat())
}

fn short_hash(bytes: &[u8]) -> u64 {
    u64::from_be_bytes(*crypto::sha256(bytes).first_chunk().expect("a hash has 32 bytes"))
}

/// The account whose version is in the row with this key.
pub(super) fn owner(key: &[u8]) -> Option<AccountId> {
    let mut reader = KeyReader::new(key, Table::CopiedIdentities)?;
    reader.text().filter(|label| label == "version")?;
    reader.text()?.parse().ok()
}

fn all_keys() -> Key {
    Key::cluster(Table::CopiedIdentities).text("version")
}

fn key(account: &AccountId) -> Key {
    all_keys().text(account.as_str())
}

fn base_keys(account: &AccountId) -> Key {
    Key::cluster(Table::CopiedIdentities).text("base").text(account.as_str())
}

fn base_key(account: &AccountId, row: &[u8]) -> Key {
    base_keys(account).bytes(row)
}

impl RowState {
    pub(super) fn read(view: &dyn View, key: &[u8]) -> Self {
        Self { key: key.to_vec(), value: view.get(key) }
    }

    /// `None` if the row does not exist.
    pub(super) fn row(&self) -> Option<IdentityRow> {
        Some(IdentityRow { key: self.key.clone(), value: self.value.clone()? })
    }

    pub(super) fn without_secret(self) -> Self {
        let stripped = self.row().and_then(|row| row.value_with(Vec::new()));
        Self { key: self.key, value: stripped.or(self.value) }
    }

    pub(super) fn to_write(&self) -> Write {
        match self.row() {
            Some(IdentityRow { key, value }) => Write::Put { key, value },
            None => Write::Delete { key: self.key.clone() },
        }
    }
}
