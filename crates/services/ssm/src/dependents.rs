//! Finds the accounts that would lose parameters with another account.

use crate::parameter_name::arn_of;
use crate::review::{READS, add_attributes, ciphertext};
use crate::tables::{self, ParameterRecord, VersionRecord};
use access::review::{Check, Target};
use kms::closure::CustomerKeys;
use operation::Call;
use operation::dependents::Dependents;
use prost::Message as _;
use state_machine::{AccountId, Key, KeyReader, Table, View, scan_lazily};

/// Adds the accounts with which the owner shares parameters, and those that have a version under one of its `keys`.
pub fn add_dependents(dependents: &mut Dependents<'_>, keys: &CustomerKeys) {
    add_receivers(dependents);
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

fn add_receivers(dependents: &mut Dependents<'_>) {
    let view = dependents.view;
    let call = Call::by_service("ssm", &dependents.region, dependents.owner.clone(), view.applied_at());
    for (owner, parameter) in parameters(view, tables::parameter_rows(&dependents.owner)) {
        let arn = arn_of(&dependents.region, &owner, &parameter.name);
        let mut reads: Vec<Check> = READS.iter().map(|action| Check::new(action, &arn, &[])).collect();
        add_attributes(view, &call, &parameter, &mut reads);
        if reads.iter().any(|read| !read.names.is_empty()) {
            dependents.add_users(&Target::new(arn, reads));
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
