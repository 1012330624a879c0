//! Gives a restored copy its own cluster id, so that no node, restore or bucket mistakes it for the original cluster.

use crate::NodeError;
use crypto::{Seal, Vault};
use prost::Message as _;
use raft::ClusterId;
use state_machine::cluster::{self, ClusterRecord, KeyringRecord};
use state_machine::{Key, Table};

/// The new id, and the hash of the keyring, which depends on it.
#[derive(Clone, Copy)]
pub(super) struct CopyIdentity {
    pub(super) cluster: ClusterId,
    keyring_hash: [u8; 32],
}

impl CopyIdentity {
    /// Generates a cluster id. Also returns the content of the copy's keyring file: `vault`'s keyring, sealed for that id.
    pub(super) fn generate(vault: &Vault, seal: &dyn Seal, region: &str) -> Result<(Self, Vec<u8>), NodeError> {
        let cluster = ClusterId(crypto::random_bytes());
        let id = cluster.to_string();
        let file = vault.keyring_for_copy(seal, &id).map_err(NodeError::crypto("sealing the keyring"))?;

        // Open the new file only to learn its hash.
        let opened =
            Vault::of_sealed_keyring(seal, region, &id, &file).map_err(NodeError::crypto("opening the keyring"))?;
        Ok((Self { cluster, keyring_hash: opened.status().expect("it is open").hash }, file))
    }

    /// The value that a row has in the copy; `None` if it stays the same.
    pub(super) fn rewrite(&self, row: &[u8], value: &[u8]) -> Option<Vec<u8>> {
        if row == cluster::record_row().as_bytes() {
            let record = ClusterRecord { cluster_id: self.cluster.0.to_vec(), ..ClusterRecord::decode(value).ok()? };
            return Some(record.encode_to_vec());
        }
        if row == Key::cluster(Table::Settings).text("keyring").as_bytes() {
            let record =
                KeyringRecord { hash: self.keyring_hash.to_vec(), next: None, ..KeyringRecord::decode(value).ok()? };
            return Some(record.encode_to_vec());
        }
        None
    }
}
