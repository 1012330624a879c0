//! This service's part in closing an account: who depends on its keys, and their deletion.

use crate::key::Key;
use crate::key_name::KeyPath;
use crate::key_spec::usage_of;
use crate::review::SECRET_USES;
use crate::tables::state::{MultiRegion, ReportReplicaDeletionCommand};
use crate::tables::{self, KeyRecord};
use crate::{Kms, key_deletion, replica_deletion};
use access::review::Target;
use operation::Call;
use operation::dependents::Dependents;
use prost::Message as _;
use state_machine::{AccountId, Command as _, Timestamp, View, Writes, scan_lazily};
use std::collections::BTreeSet;

/// The due command that has to outlive the account: a primary key in another Region waits for it.
pub const REPORT_KIND: u32 = ReportReplicaDeletionCommand::KIND;

/// The cryptographic operations that an access review leaves out, because they reveal nothing.
const OTHER_USES: [&str; 9] = [
    "kms:Encrypt",
    "kms:ReEncryptTo",
    "kms:GenerateDataKey",
    "kms:GenerateDataKeyWithoutPlaintext",
    "kms:GenerateDataKeyPair",
    "kms:GenerateDataKeyPairWithoutPlaintext",
    "kms:Verify",
    "kms:VerifyMac",
    "kms:Encapsulate",
];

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

/// Adds the accounts that may use the owner's keys, and the Regions with related keys. Returns the keys.
pub fn add_dependents(dependents: &mut Dependents<'_>) -> CustomerKeys {
    let view = dependents.view;
    let call = Call::by_service("kms", &dependents.region, dependents.owner.clone(), view.applied_at());
    let records = scan_lazily(view, tables::key_rows(&dependents.owner)).map(|(_, row)| decode(&row));

    let mut key_ids = BTreeSet::new();
    // A role can use an AWS managed key. A managed key with a usage is a CA's, and is reviewed with that.
    for record in records.filter(|record| record.managed_by.is_empty() || record.key_usage.is_empty()) {
        let path = KeyPath::new(&dependents.region, &dependents.owner, &record.key_id);
        let key = Key::of(view, path, record);
        for region in key.record.multi_region.iter().flat_map(MultiRegion::other_regions) {
            dependents.add_region(region, &key.arn);
        }

        let fits_key = |action: &&str| usage_of(action.trim_start_matches("kms:")) == key.kind().usage;
        let actions = SECRET_USES.into_iter().chain(OTHER_USES).filter(fits_key).chain(["kms:CreateGrant"]);
        let uses = actions.map(|action| Kms::review_use(view, &call, &key, action, None)).collect();
        dependents.add_users(&Target::new(key.arn.clone(), uses));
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
