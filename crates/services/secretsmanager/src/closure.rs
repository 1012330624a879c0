//! This service's part in closing an account: whose secrets depend on it, and the end of their associations.

use crate::cross_account_replica;
use crate::secret_id::arn_of_record;
use crate::tables::state::Association;
use crate::tables::{self, Order, SecretRecord};
use kms::closure::CustomerKeys;
use operation::dependents::Dependents;
use state_machine::{AccountId, Arn, Timestamp, View, Writes, get_message};

/// Adds those that the policies of the owner's secrets name, those that replicate them, and the accounts that have a version under one of its `keys`.
pub fn add_dependents(dependents: &mut Dependents<'_>, keys: &CustomerKeys) {
    let view = dependents.view;
    for (account, record) in tables::all_secrets(view) {
        if account == dependents.owner {
            add_counterparts(dependents, &record);
        } else if !keys.is_empty() && needs_key(view, &account, &record, keys) {
            let arn = arn_of_record(&dependents.region, &account, &record);
            dependents.add_account(account.as_str(), "needs a key to decrypt", &arn);
        }
    }
}

/// Deletes a row of the table of secrets. An associated secret in another account shows as detached afterwards.
pub fn erase_row(view: &dyn View, writes: &mut Writes, at: Timestamp, account: &AccountId, row: &[u8]) {
    if row.starts_with(Order::Name.rows(account).as_bytes())
        && let Some(record) = get_message::<SecretRecord>(view, row)
    {
        cross_account_replica::detach_primary(view, writes, account, &record);
        let replica = record.associated_replica().and_then(|link| cross_account_replica::find(view, &link.arn));
        if let Some((owner, replica)) = replica {
            tables::put_secret(writes, &owner, Some(&replica), &replica.with_association(at, Association::Detached));
        }
    }
    writes.delete(row);
}

fn add_counterparts(dependents: &mut Dependents<'_>, record: &SecretRecord) {
    let arn = arn_of_record(&dependents.region, &dependents.owner, record);
    dependents.add_stored_policy(&arn, &record.policy, &record.policy_as_given);

    let replica_regions = record.replicas().iter().map(|replica| replica.region.as_str());
    for region in replica_regions.chain(record.primary_region()) {
        dependents.add_region(region, &arn);
    }

    if let Some(replica) = record.account_replica.as_ref().filter(|replica| !replica.is_detached) {
        let replica_arn: Arn = replica.arn.parse().expect("a replica has an ARN");
        dependents.add_account(replica_arn.account(), "replicates", &arn);
    }
}

/// The previous key of a version counts too: a reader may be allowed to use only that one.
fn needs_key(view: &dyn View, account: &AccountId, record: &SecretRecord, keys: &CustomerKeys) -> bool {
    record.versions.iter().any(|version| {
        let sealed = tables::version(view, account, &record.name, &version.version_id).and_then(|row| row.value);
        sealed
            .is_some_and(|sealed| keys.have_encrypted(&sealed.data_key) || keys.have_encrypted(&sealed.former_data_key))
    })
}
