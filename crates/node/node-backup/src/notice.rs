//! The notice in the bucket that stops an incarnation, and its proofs.
//!
//! Its author must be a present member, as after a promotion or a recovery. Or it must have data of the cluster from after the last
//! removal of a node, as after a restore. Access to the bucket proves neither, and neither does the disk of a removed node.

use crate::{limits, membership_key};
use crypto::{BackupKey, sha256};
use node_base::NodeError;
use node_records::v1::BackupRecord;
use node_state::MemberState;
use raft::PeerName;
use recovery::backup_catalogue;
use recovery::inherited_backups;
use serde::{Deserialize, Serialize};
use state_machine::{NodeId, Replica as _};

/// Names the node that continues the cluster.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Notice {
    pub(crate) node_id: u64,
    pub(crate) name: String,
    /// The node's signature, hexadecimal.
    #[serde(default)]
    vouchers: Vec<String>,
    /// An empty message under each key that the other incarnation may accept, hexadecimal.
    #[serde(default)]
    proofs: Vec<String>,
}

impl Notice {
    /// One without any proof.
    pub(crate) fn unproven(name: String) -> Self {
        Self { name, ..Self::default() }
    }

    /// This node's notice for the incarnation in `folder`.
    pub(crate) async fn of(member: &MemberState, folder: &str) -> Result<Self, NodeError> {
        let mut notice = Self { node_id: member.identity.node.0, ..Self::unproven(member.node.status().member.name) };
        let statement = notice.statement(folder);

        let vouchers = member.own_identity.vouch_for(signed_name(member), sha256(statement.as_bytes())).await;
        notice.vouchers = vouchers?.iter().map(hex::encode).collect();

        // After a restore to an earlier moment, the tables may lack the last membership key. The key of that
        // incarnation's last backup is then the proof.
        let backups = inherited_backups::all(&member.node.local());
        let last_backup_key =
            backups.iter().rev().filter(|backup| backup.folder == folder).find_map(|backup| key_of(member, backup));
        let keys = membership_key::open_all(member).into_iter().chain(last_backup_key);
        notice.proofs = keys.map(|key| hex::encode(key.encrypt(&statement, &[]))).collect();
        Ok(notice)
    }

    /// True if it has a valid proof for this node's incarnation, which is in `folder`.
    pub(crate) fn is_authentic(&self, member: &MemberState, folder: &str) -> bool {
        let statement = self.statement(folder);
        let vouchers: Vec<_> = decoded(&self.vouchers).map(Into::into).collect();
        if member.member_keys.is_vouched(signed_name(member), sha256(statement.as_bytes()), &vouchers) {
            return true;
        }

        // A starting node asks before it has decrypted its keyring.
        let _ = member.keyring.open_own();
        let Some(current) = membership_key::current(&member.node.local()) else { return false };

        // Only backups under the current membership key count: a removed node may have the keys of earlier ones.
        let backups = backup_catalogue::backups(&member.node.local());
        let recent_backups = backups
            .iter()
            .rev()
            .take(limits::PROVING_KEYS_MAX)
            .filter(|backup| backup.membership_key == Some(current.number));
        let mut keys =
            recent_backups.filter_map(|backup| key_of(member, backup)).chain(membership_key::open_current(member));
        keys.any(|key| decoded(&self.proofs).any(|proof| key.decrypt(&statement, &proof).is_ok()))
    }

    /// True if this node has written it.
    pub(crate) fn is_of(&self, member: &MemberState) -> bool {
        self.node_id == member.identity.node.0 && self.name == member.node.status().member.name
    }

    fn statement(&self, folder: &str) -> String {
        format!("{folder} is superseded by node {} {}", self.node_id, self.name)
    }
}

/// The name under which a voucher serves as a signature of the notice. No real node gets this id.
fn signed_name(member: &MemberState) -> PeerName {
    PeerName { node: NodeId(u64::MAX), cluster: member.cluster() }
}

fn key_of(member: &MemberState, backup: &BackupRecord) -> Option<BackupKey> {
    member.vault.open_backup_key(backup.saved_at, &backup.key_sealed).ok()
}

fn decoded(list: &[String]) -> impl Iterator<Item = Vec<u8>> {
    list.iter().take(limits::PROVING_KEYS_MAX + 1).filter_map(|text| hex::decode(text).ok())
}
