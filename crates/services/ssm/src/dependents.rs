//! Finds the accounts that would lose parameters with another account.

use crate::parameter_name::arn_of;
use crate::review::ciphertext;
use crate::tables::{self, ParameterRecord, VersionRecord};
use kms::closure::CustomerKeys;
use operation::dependents::Dependents;
use prost::Message as _;
use state_machine::{AccountId, Key, KeyReader, Table, View, scan_lazily};

/// Adds the accounts that the policies of the owner's parameters name, and those that have a version under one of its `keys`.
pub fn add_dependents(dependents: &mut Dependents<'_>, keys: &CustomerKeys) {
    add_policies(dependents);
    if keys.is_empty() {
        return;
    }

    let view = dependents.view;
    for (account, parameter) in parameters(view, Key::cluster(Table::SsmParameters)) {
        if account == dependents.owner {
            continue;
        }
        let rows = scan_lazily(view, tables::previous_version_rows(&account, &parameter.name));
        let previous = rows.map(|(_, row)| VersionRecord::decode(&*row).expect("a row of versions is a version"));
        let versions = parameter.newest.into_iter().chain(previous);
        if versions.filter_map(|version| ciphertext(&version)).any(|blob| keys.have_encrypted(&blob)) {
            let arn = arn_of(&dependents.region, &account, &parameter.name);
            dependents.add_account(account.as_str(), "needs a key to decrypt", &arn);
        }
    }
}

fn add_policies(dependents: &mut Dependents<'_>) {
    for (owner, parameter) in parameters(dependents.view, tables::parameter_rows(&dependents.owner)) {
        if let Some(policy) = &parameter.policy {
            let arn = arn_of(&dependents.region, &owner, &parameter.name);
            dependents.add_stored_policy(&arn, &policy.text, &policy.as_given);
        }
    }
}

/// The parameters among the rows with this prefix. Their table also has indexes.
fn parameters(view: &dyn View, prefix: Key) -> impl Iterator<Item = (AccountId, ParameterRecord)> {
    scan_lazily(view, prefix).filter_map(|(row, value)| {
        let account: AccountId = KeyReader::new(&row, Table::SsmParameters)?.text()?.parse().ok()?;
        let is_parameter = row.starts_with(tables::parameter_rows(&account).as_bytes());
        is_parameter.then(|| (account, ParameterRecord::decode(&*value).expect("a row of names is a parameter")))
    })
}
