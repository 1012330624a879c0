//! Access versions: a number per account, raised by every change of a credential, policy or grant. An envelope contains the
//! versions that its authorization used. Apply rejects it if one has changed, so no command is applied with outdated permissions.

use crate::{AccountId, Key, KeyReader, Table, View, Writes, get_number, scan_all};

/// The account's access version; 0 before the first change.
pub fn read(view: &(impl View + ?Sized), account: &AccountId) -> u64 {
    get_number(view, &key(account)).unwrap_or_default()
}

/// Raises the account's access version. Every command that changes permissions calls this in apply.
pub fn raise(view: &(impl View + ?Sized), writes: &mut Writes, account: &AccountId) {
    writes.put(key(account), (read(view, account) + 1).to_be_bytes());
}

/// Every account that has had a credential, a policy or a grant.
pub fn accounts(view: &(impl View + ?Sized)) -> Vec<AccountId> {
    let rows = scan_all(view, Key::cluster(Table::AccessVersions).as_bytes());
    rows.iter().filter_map(|(row, _)| KeyReader::new(row, Table::AccessVersions)?.text()?.parse().ok()).collect()
}

fn key(account: &AccountId) -> Key {
    Key::cluster(Table::AccessVersions).text(account.as_str())
}
