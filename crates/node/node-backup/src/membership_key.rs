//! A key that only present members have, and whoever can decrypt a recent backup. The keyring is no such secret: a removed node keeps
//! it until the next rotation. The leader generates a new membership key after each removal, and with new root keys: the
//! old ones open the backups that contain it.

use crate::limits;
use crate::v1::MembershipKey;
use crypto::{BackupKey, RecordOwner};
use node_base::NodeError;
use node_records::records::{self, command};
use node_records::root_keys;
use node_state::MemberState;
use operation::SealedRecords;
use prost::Message as _;
use state_machine::{
    Applied, Command, Key, Refusal, Region, Replica as _, SealedRows, Table, Timestamp, View, Writes, feature_level,
    get_message, scan_all,
};

/// The key that no removed node has. `None` until the leader has generated it.
pub(crate) fn current(view: &(impl View + ?Sized)) -> Option<MembershipKey> {
    get_message(view, rows().number(number(view)).as_bytes())
}

/// The current key, decrypted.
pub(crate) fn open_current(member: &MemberState) -> Option<BackupKey> {
    open(member, &current(&member.node.local())?)
}

/// The last keys, which include those of the previous incarnation.
pub(crate) fn open_all(member: &MemberState) -> Vec<BackupKey> {
    let rows = scan_all(&member.node.local(), rows().as_bytes());
    rows.iter().filter_map(|(_, row)| open(member, &decode(row))).collect()
}

/// Generates the key if it is missing, once the log no longer goes to any removed node.
pub(crate) async fn renew(member: &MemberState) -> Result<(), NodeError> {
    let number = number(&member.node.local());
    let is_leaving = member.node.members().iter().any(|one| records::is_removed(&member.node.local(), one.id()));
    if is_leaving || current(&member.node.local()).is_some() || member.require_level(feature_level::FORKS).is_err() {
        return Ok(());
    }

    // Under an epoch that a thief has, it would reveal the keys of all later backups.
    if !member.keyring.is_current(&member.node.local()) {
        return Ok(());
    }

    let sealed = member
        .vault
        .seal_backup_key(number, &BackupKey::generate())
        .map_err(NodeError::crypto("sealing the membership key"))?;
    member.propose(MembershipKey { number, sealed }).await
}

/// For the rotation of the keyring.
pub fn sealed() -> SealedRecords {
    let epochs = |row: &[u8]| crypto::record_epoch(&decode(row).sealed).into_iter().collect();
    let records = |_: &Region, _: &[u8], row: &[u8]| {
        let MembershipKey { number, sealed } = decode(row);
        vec![(RecordOwner::BackupKey { backup: number }, sealed)]
    };
    SealedRecords { rows: SealedRows { prefix: rows(), epochs }, records }
}

/// A number that rises with every removal, and every replacement of the root keys.
fn number(view: &(impl View + ?Sized)) -> u64 {
    let removals: u64 = records::nodes(view).iter().map(|node| node.removed_at).sum();
    removals + root_keys::last_request_with_epoch(view)
}

fn open(member: &MemberState, key: &MembershipKey) -> Option<BackupKey> {
    member.vault.open_backup_key(key.number, &key.sealed).ok()
}

fn rows() -> Key {
    Key::cluster(Table::MembershipKeys)
}

fn decode(row: &[u8]) -> MembershipKey {
    MembershipKey::decode(row).expect("a row of membership keys is one")
}

impl Command for MembershipKey {
    const KIND: u32 = command::MEMBERSHIP_KEY;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        // Ignore a key that was generated before another removal, or that lost the race against another leader's.
        if self.number == number(view) && current(view).is_none() {
            // Keep the newest keys, so that there are `PROVING_KEYS_MAX` with the new one.
            for (row, _) in scan_all(view, rows().as_bytes()).into_iter().rev().skip(limits::PROVING_KEYS_MAX - 1) {
                writes.delete(row);
            }
            writes.put_message(rows().number(self.number), &self);
        }
        Ok(writes.into())
    }
}
