//! The Raft command that updates this cluster's replica ("copy") of the IAM tables of the primary ("home") Region.
//!
//! The changes of a large account arrive in parts. New rows and deletions wait in the table CopiedIdentities, and the
//! last part applies all of them in one commit.

use super::{rows, versions};
use crate::IamError;
use crate::account_alias::{alias_key, owner_key};
use crate::tables::state::{AccountAliasRecord, AliasOwnerRecord, CopiedRecord, CopyIdentitiesCommand, IdentityRow};
use crate::tables::{self, AccessKeyRecord, FORMAT, MfaDeviceRecord, RoleRecord};
use state_machine::{
    AccountId, Applied, Command, Key, KeyReader, Refusal, Table, Timestamp, View, Writes, access_version, get_message,
    kind, scan_all, scan_lazily,
};
use std::collections::HashSet;

/// The state of this cluster's copy.
pub(super) fn copied(view: &dyn View) -> CopiedRecord {
    get_message(view, state_key().as_bytes()).unwrap_or_default()
}

/// Makes apply reject the parts that were prepared before another change of the copy.
pub(super) fn raise_revision(view: &dyn View, writes: &mut Writes) {
    let state = copied(view);
    if !state.home.is_empty() {
        writes.put_message(state_key(), &CopiedRecord { revision: state.revision + 1, ..state });
    }
}

/// The new rows of an account that wait for the last part, read as the iterator needs them.
pub(super) fn waiting(view: &dyn View, account: &AccountId) -> impl Iterator<Item = IdentityRow> {
    let read = |(key, value): (Vec<u8>, Vec<u8>)| {
        let mut reader = KeyReader::new(&key, Table::CopiedIdentities)?;
        let _account = reader.text()?;
        let key = reader.bytes()?;
        Some(IdentityRow { key, value })
    };
    let rows = scan_lazily(view, Key::of(Table::CopiedIdentities, account));
    // Skips the markers of `deletion_key`, which read as waiting rows with an empty key.
    rows.map(move |row| read(row).expect("a waiting row has its key")).filter(|row| !row.key.is_empty())
}

/// The keys of an account's rows that the last part deletes.
pub(super) fn deletions(view: &dyn View, account: &AccountId) -> Vec<Vec<u8>> {
    let read = |(key, _): (Vec<u8>, Vec<u8>)| {
        let mut reader = KeyReader::new(&key, Table::CopiedIdentities)?;
        let _account = reader.text()?;
        let _empty = reader.bytes()?;
        reader.bytes()
    };
    let rows = scan_all(view, waiting_key(account, &[]).as_bytes());
    rows.into_iter().map(|row| read(row).expect("a deletion has the key of a row")).collect()
}

fn state_key() -> Key {
    Key::cluster(Table::CopiedIdentities)
}

fn waiting_key(account: &AccountId, key: &[u8]) -> Key {
    Key::of(Table::CopiedIdentities, account).bytes(key)
}

/// Marks a row that the last part deletes.
fn deletion_key(account: &AccountId, key: &[u8]) -> Key {
    waiting_key(account, &[]).bytes(key)
}

impl Command for CopyIdentitiesCommand {
    const KIND: u32 = kind::IAM + 90;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        // A previous leader may still propose a response that is older than the current copy.
        if copied(view).revision != self.revision {
            return Err(IamError::CopiedMeanwhile.into());
        }

        let mut writes = Writes::new();
        let Self { revision, home, position, account, rows, deleted, withdrawn, is_complete, version } = self;
        let state = CopiedRecord { format: FORMAT, home, position, revision: revision + 1 };
        writes.put_message(state_key(), &state);

        // The command that starts the copy of a new home cluster has no account.
        let Ok(account) = account.parse::<AccountId>() else { return Ok(writes.into()) };
        // `withdrawn` names waiting rows that the home cluster has changed or deleted since an earlier part.
        withdrawn.iter().for_each(|key| writes.delete(waiting_key(&account, key)));
        if !is_complete {
            deleted.iter().for_each(|key| writes.put(deletion_key(&account, key), []));
            rows.into_iter().for_each(|row| writes.put(waiting_key(&account, &row.key), row.value));
            return Ok(writes.into());
        }

        // This is the last part. It takes the waiting rows and deletions, and applies them with its own.
        let withdrawn: HashSet<_> = withdrawn.into_iter().collect();
        let mut new_rows: Vec<_> = waiting(view, &account).filter(|row| !withdrawn.contains(&row.key)).collect();
        new_rows.iter().for_each(|row| writes.delete(waiting_key(&account, &row.key)));
        new_rows.extend(rows);

        let mut outdated = deletions(view, &account);
        outdated.iter().for_each(|key| writes.delete(deletion_key(&account, key)));
        outdated.extend(deleted);

        let new_keys: HashSet<&[u8]> = new_rows.iter().map(|row| &*row.key).collect();
        if !outdated.is_empty() || !new_rows.is_empty() {
            access_version::raise(view, &mut writes, &account);
        }
        // Deletions come first, because a changed row is in both lists.
        for key in &outdated {
            delete(view, &mut writes, &account, key, new_keys.contains(&**key));
        }
        new_rows.into_iter().for_each(|row| put(&mut writes, &account, row));
        versions::follow(view, &mut writes, &account, version);
        Ok(writes.into())
    }
}

/// Deletes a row, and the rows derived from it. `is_replaced` is true if a new version of it follows.
pub(super) fn delete(view: &dyn View, writes: &mut Writes, account: &AccountId, key: &[u8], is_replaced: bool) {
    let Some(value) = view.get(key) else { return };
    let row = IdentityRow { key: key.to_vec(), value };
    writes.delete(key);

    if let Some(record) = row.credential() {
        writes.evict(record.sealed_secret);
        // Accounts are copied one by one, so the index may already name another account as the key's owner.
        if tables::account_of(view, &record.access_key_id).as_ref() == Some(account) {
            writes.delete(tables::access_key_key(&record.access_key_id));
        }
        if !is_replaced {
            writes.delete(tables::last_use_key(account, &record.access_key_id));
        }
    }

    match rows::table(key) {
        Some(Table::IamRoles) if !is_replaced => {
            let role: RoleRecord = get_message(view, key).expect("the row is there");
            writes.delete(tables::last_use_key(account, &role.id));
        }
        Some(Table::IamMfaDevices) if !is_replaced => {
            let device: MfaDeviceRecord = get_message(view, key).expect("the row is there");
            writes.delete(tables::mfa_use_key(account, &device.serial_number));
        }
        Some(Table::IamAccountAliases) => {
            let AccountAliasRecord { alias, .. } = get_message(view, key).expect("the row is there");
            let owner: Option<AliasOwnerRecord> = get_message(view, owner_key(&alias).as_bytes());
            if owner.is_some_and(|owner| owner.account == account.as_str()) {
                writes.delete(owner_key(&alias));
            }
        }
        _ => {}
    }
}

/// Writes a row, and its entry in the cluster-wide index of access keys or aliases.
pub(super) fn put(writes: &mut Writes, account: &AccountId, row: IdentityRow) {
    if let Some(record) = row.credential() {
        let owner = AccessKeyRecord { format: FORMAT, account: account.to_string() };
        writes.put_message(tables::access_key_key(&record.access_key_id), &owner);
    }
    if row.key == alias_key(account).as_bytes() {
        let AccountAliasRecord { alias, .. } = prost::Message::decode(&*row.value).expect("it was checked before");
        writes.put_message(owner_key(&alias), &AliasOwnerRecord { format: FORMAT, account: account.to_string() });
    }
    writes.put(row.key, row.value);
}
