//! Describes the stored keys and grants as [`Permission`]s, with the API calls that set or remove them. A node compares
//! these between two forks of the cluster's history, to find revocations that were lost.

use crate::key::Key;
use crate::key_name::KeyPath;
use crate::key_policy;
use crate::tables::{self, KeyRecord, KeyState};
use access::policy::Policy;
use operation::{Permission, Terms};
use prost::Message as _;
use state_machine::{AccountId, KeyReader, Row, Table, View, cluster};

/// The permissions in a row of `KmsKeys`: the key's policy, its tags, and its use while it is enabled.
pub fn of_key(view: &dyn View, account: &AccountId, (_, value): &Row) -> Vec<Permission> {
    let record = KeyRecord::decode(value.as_slice()).expect("a row of a key is a key record");
    let region = cluster::region(view);
    let key = Key::of(view, KeyPath::new(&region, account, &record.key_id), record);
    let id = key.record.key_id.as_str();

    // Statements without an action or a resource revoke nothing, and PutKeyPolicy would reject them.
    let stored = key_policy::text(&key, &region);
    let stored = Policy::without_incomplete_statements(&stored).unwrap_or_else(|| stored.into_owned());

    let with_arns = key_policy::with_arns(&key, &stored);

    let policy = Permission::policy(format!("policy of key {id}"), &stored);
    let mut permissions = vec![policy.put_by("kms:PutKeyPolicy", &[("KeyId", id), ("Policy", &with_arns)])];
    permissions.push(Permission::tags(&format!("key {id}"), &key.record.tags));

    if matches!(key.record.state(), KeyState::Enabled | KeyState::Updating) {
        let enabled = Permission::new(format!("use of key {id}"), Terms::Access);
        permissions.push(enabled.removed_by("kms:DisableKey", &[("KeyId", id)]));
    }
    permissions
}

/// True if the key in a row of `KmsKeys` is pending deletion.
pub fn is_pending_deletion(value: &[u8]) -> bool {
    let record = KeyRecord::decode(value).expect("a row of a key is a key record");
    matches!(record.state(), KeyState::PendingDeletion | KeyState::PendingReplicaDeletion)
}

/// The permission in a row of `KmsGrants`: the grant, which RevokeGrant removes.
pub fn of_grant(_view: &dyn View, _account: &AccountId, (row, _): &Row) -> Vec<Permission> {
    // The row's key begins with the account, followed by the id of the KMS key.
    let key_id = KeyReader::new(row, Table::KmsGrants).and_then(|mut reader| reader.text().and_then(|_| reader.text()));
    let key_id = key_id.expect("a row of grants names its key");
    let grant_id = tables::grant_id_of_row(row);

    let grant = Permission::new(format!("grant {grant_id} of key {key_id}"), Terms::Access);
    vec![grant.removed_by("kms:RevokeGrant", &[("KeyId", &key_id), ("GrantId", &grant_id)])]
}
