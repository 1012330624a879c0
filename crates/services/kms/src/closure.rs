//! This service's part in closing an account: who depends on its keys, and their deletion.

use crate::key::Key;
use crate::key_name::KeyPath;
use crate::tables::state::{MultiRegion, ReportReplicaDeletionCommand};
use crate::tables::{self, GrantRecord, KeyRecord};
use crate::{key_deletion, key_policy, replica_deletion};
use access::policy::PolicyKind;
use operation::dependents::{Dependents, MAY_USE};
use prost::Message as _;
use state_machine::{AccountId, Arn, Command as _, Timestamp, View, Writes, scan_lazily};
use std::collections::BTreeSet;

/// The due command that has to outlive the account: a primary key in another Region waits for it.
pub const REPORT_KIND: u32 = ReportReplicaDeletionCommand::KIND;

/// The ids of an account's customer managed keys. No other account can store values under the others.
pub struct CustomerKeys(BTreeSet<String>);

impl CustomerKeys {
    /// True if the account has none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// True if one of them has encrypted this ciphertext.
    pub fn have_encrypted(&self, ciphertext: &[u8]) -> bool {
        crypto::parse_blob(ciphertext).is_some_and(|header| self.0.contains(&header.key_id))
    }
}

/// Adds the accounts that the policies and grants of the owner's keys name, and the Regions with related keys. Returns the keys.
pub fn add_dependents(dependents: &mut Dependents<'_>) -> CustomerKeys {
    let view = dependents.view;
    let mut key_ids = BTreeSet::new();
    for (_, row) in scan_lazily(view, tables::key_rows(&dependents.owner)) {
        let record = decode(&row);
        let key = Key::of(view, KeyPath::new(&dependents.region, &dependents.owner, &record.key_id), record);
        for region in key.record.multi_region.iter().flat_map(MultiRegion::other_regions) {
            dependents.add_region(region, &key.arn);
        }

        let policy = key_policy::with_arns(&key, &key_policy::text(&key, &dependents.region));
        dependents.add_policy(&key.arn, PolicyKind::Key, &policy);
        for (_, row) in scan_lazily(view, tables::grant_rows(&key.account, &key.record.key_id)) {
            let grant = GrantRecord::decode(row.as_slice()).expect("a row of grants is a grant");
            // A service has no ARN. It calls for the source that the grant names.
            let grantee = grant.grantee.map(|grantee| grantee.arn).filter(|arn| !arn.is_empty());
            if let Ok(user) = grantee.unwrap_or(grant.source_arn).parse::<Arn>() {
                dependents.add_account(user.account(), MAY_USE, &key.arn);
            }
        }

        if key.record.managed_by.is_empty() {
            key_ids.insert(key.record.key_id.clone());
        }
    }
    CustomerKeys(key_ids)
}

/// Deletes the key with this record, and marks its material for shredding. Delete its grants first: there can be many.
pub fn erase_key(view: &dyn View, writes: &mut Writes, at: Timestamp, account: &AccountId, record: &[u8]) {
    let record = decode(record);
    key_deletion::erase(view, writes, at, account, &record);
    replica_deletion::report(writes, at, account, &record);
}

fn decode(row: &[u8]) -> KeyRecord {
    KeyRecord::decode(row).expect("a row of a key is a key record")
}
