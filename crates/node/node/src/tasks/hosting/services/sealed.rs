//! The rows that hold records sealed under the keyring. Apply counts them, and the leader reseals them under new epochs.
//!
//! All tables are searched before an epoch is retired. So a kind of row that is missing here blocks the retirement.

use super::SERVICES;
use crate::base::messages::v1::AuditKeyRecord;
use crypto::RecordOwner;
use node_audit::key;
use node_backup::{membership_key, shares_mac};
use operation::SealedRecords;
use prost::Message as _;
use recovery::backup_catalogue;
use state_machine::cluster::{self, ClusterRecord};
use state_machine::{Region, SealedRows, Table, View};

/// Every kind of row with sealed records: the cluster's own, and those of every service.
pub(crate) fn kinds() -> Vec<SealedRecords> {
    let epochs = |row: &[u8]| crypto::record_epoch(&decode(row).ca_key_sealed).into_iter().collect();
    let own = SealedRecords { rows: SealedRows { prefix: cluster::record_row(), epochs }, records: authority };
    let epochs = |row: &[u8]| crypto::record_epoch(&audit_key(row).sealed).into_iter().collect();
    let audit = SealedRecords { rows: SealedRows { prefix: key::key_row(), epochs }, records: audit_records };
    [
        own,
        audit,
        backup_catalogue::sealed(Table::Backups),
        backup_catalogue::sealed(Table::InheritedBackups),
        membership_key::sealed(),
        shares_mac::sealed(),
    ]
    .into_iter()
    .chain(SERVICES.iter().flat_map(|service| (service.sealed)()))
    .collect()
}

/// How many records are sealed under an older epoch than the newest.
pub(crate) fn records_left(view: &(impl View + ?Sized)) -> u64 {
    let newest = cluster::keyring(view).unwrap_or_default().newest_epoch;
    state_machine::sealed::records(view).unwrap_or_default().range(..newest).map(|(_, count)| count).sum()
}

/// The key of the cluster's certificate authority.
fn authority(_region: &Region, _key: &[u8], row: &[u8]) -> Vec<(RecordOwner, Vec<u8>)> {
    let ClusterRecord { cluster_id, ca_key_sealed, .. } = decode(row);
    vec![(RecordOwner::Authority { cluster_id: hex::encode(cluster_id) }, ca_key_sealed)]
}

/// The key that signs audit trails.
fn audit_records(region: &Region, _key: &[u8], row: &[u8]) -> Vec<(RecordOwner, Vec<u8>)> {
    vec![(RecordOwner::KeyMaterial(key::identity(region)), audit_key(row).sealed)]
}

fn audit_key(row: &[u8]) -> AuditKeyRecord {
    AuditKeyRecord::decode(row).expect("the row of the key is its record")
}

fn decode(row: &[u8]) -> ClusterRecord {
    ClusterRecord::decode(row).expect("the cluster's row is its record")
}
