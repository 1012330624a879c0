//! This node's keyring file, which has to be the version that the cluster committed.
//!
//! A node fetches the keyring from a peer, encrypted for this transfer, when its own file is missing, damaged or older than the
//! applied state requires. Until then the vault stays locked and the node is not ready. A keyring that is newer than the applied
//! state belongs to a commit that the node has not applied yet.

use crate::seal;
use crypto::{CryptoError, Expected, KeyringFile, KeyringStatus, NextKeyring, Seal, Vault};
use node_base::NodeError;
use node_config::Config;
use node_disk::DataDirectory;
use raft::{ClusterId, Member};
use recovery::snapshot_file::is_legacy_keyring;
use rustls::ClientConfig;
use state_machine::{View, cluster};
use std::sync::{Arc, Mutex, PoisonError};

mod fetch;

pub use fetch::needed_to_join;

/// This node's keyring.
pub struct Keyring {
    vault: Arc<Vault>,
    seal: Arc<dyn Seal>,
    file: KeyringFile,
    cluster: ClusterId,
    /// Mark of the last valid file. An unchanged file is not decrypted again.
    valid_mark: Mutex<Option<FileMark>>,
    /// Held while a next version is stored.
    storing: Mutex<()>,
}

/// The bytes of a keyring file, and the vault that it unlocks.
pub struct Sealed {
    /// The file's content, encrypted under the node's seal.
    pub bytes: Vec<u8>,
    /// Holds the decrypted keyring.
    pub vault: Vault,
}

/// The hash of a file. Its size and time would not show that it has decayed.
type FileMark = [u8; 32];

impl Keyring {
    /// The keyring of a node, with a locked vault. `dev` is true for a dev cluster.
    pub fn new(
        config: &Config,
        directory: &DataDirectory,
        cluster: ClusterId,
        dev: bool,
        seal: Arc<dyn Seal>,
    ) -> Result<Self, NodeError> {
        let file =
            KeyringFile { path: directory.keyring(), region: config.region.clone(), cluster_id: cluster.to_string() };
        let vault = Arc::new(seal::vault(dev)?);
        Ok(Self { vault, seal, file, cluster, valid_mark: Mutex::new(None), storing: Mutex::default() })
    }

    /// The vault that the keyring unlocks.
    pub fn vault(&self) -> Arc<Vault> {
        self.vault.clone()
    }

    /// Decrypts the keyring of a snapshot file; `None` when the seal cannot. The keyring is on the node's disk only during the call.
    pub fn open_saved(
        config: &Config,
        directory: &DataDirectory,
        cluster: ClusterId,
        seal: &dyn Seal,
        sealed: &[u8],
    ) -> Result<Option<Vault>, NodeError> {
        let path = directory.tried_keyring();
        DataDirectory::replace(&path, sealed)?;
        let file = KeyringFile { path, region: config.region.clone(), cluster_id: cluster.to_string() };
        let vault = Vault::locked();
        let opened = vault.load(seal, &file);
        DataDirectory::remove(&file.path)?;

        match opened {
            Ok(_) => Ok(Some(vault)),
            Err(CryptoError::KeyringDamaged) => Ok(None),
            Err(cause) => Err(NodeError::crypto("opening the keyring in the file")(cause)),
        }
    }

    /// Migrates a file of the legacy release to the version `committed` at most. Leaves any other file as it is.
    pub fn migrate(&self, committed: u64) -> Result<(), NodeError> {
        if !std::fs::read(&self.file.path).is_ok_and(|file| is_legacy_keyring(&file)) {
            return Ok(());
        }
        match self.file.migrate(&*self.seal, committed) {
            // The node fetches a damaged keyring from a peer.
            Ok(()) | Err(CryptoError::KeyringDamaged) => Ok(()),
            Err(cause) => Err(NodeError::crypto("migrating the keyring")(cause)),
        }
    }

    /// Adopts the keyring of a snapshot file whose tables have the version `committed`, and seals it with this node's seals. On an
    /// empty node.
    pub fn take_over(&self, sealed: &[u8], committed: u64) -> Result<(), NodeError> {
        DataDirectory::replace(&self.file.path, sealed)?;
        self.migrate(committed)?;
        self.vault.load(&*self.seal, &self.file).map_err(NodeError::crypto("opening the keyring"))?;
        self.rewrite()
    }

    /// Writes the keyring once more, after a change of the seals. Durable on return.
    pub fn rewrite(&self) -> Result<(), NodeError> {
        self.vault.rewrite(&*self.seal, &self.file).map_err(NodeError::crypto("sealing the keyring"))?;
        self.remember(self.mark());
        Ok(())
    }

    /// Decrypts this node's file if it has the version `needed`. A newer one may lack epochs that an older view still uses.
    pub fn read_version(&self, needed: u64) -> Result<Vault, NodeError> {
        let vault = Vault::locked();
        let opened = vault.load(&*self.seal, &self.file);
        let version = opened.map_err(NodeError::crypto("opening the keyring"))?.version;
        if version != needed {
            return Err(NodeError::Refused("this node's keyring is changing; try again".to_owned()));
        }
        Ok(vault)
    }

    /// Creates the keyring of a new cluster.
    pub fn generate(&self) -> Result<KeyringStatus, NodeError> {
        self.vault.generate(&*self.seal, &self.file).map_err(NodeError::crypto("making the keyring"))
    }

    /// Generates the version after the committed one, in memory only.
    pub fn generate_after(&self, committed: &Expected, new_epoch: bool) -> Result<NextKeyring, NodeError> {
        if self.adopt(committed)? != committed.status {
            let text = "this node does not hold the committed keyring; ask another";
            return Err(NodeError::Refused(text.to_owned()));
        }
        self.vault
            .generate_next(committed.oldest_epoch, new_epoch)
            .map_err(NodeError::crypto("generating the next keyring"))
    }

    /// Stores a generated version beside the committed one. Durable on return. False if it is no longer announced.
    pub fn keep_next(&self, next: NextKeyring, is_announced: impl FnOnce() -> bool) -> Result<bool, NodeError> {
        self.store_announced(is_announced, || self.vault.keep_next(next, &*self.seal, &self.file))
    }

    /// Stores a next version if this node's tables still announce it. False when they do not: a late version must not replace the one
    /// that the cluster may commit next.
    fn store_announced(
        &self,
        is_announced: impl FnOnce() -> bool,
        store: impl FnOnce() -> Result<(), CryptoError>,
    ) -> Result<bool, NodeError> {
        let _storing = self.storing.lock().unwrap_or_else(PoisonError::into_inner);
        if !is_announced() {
            return Ok(false);
        }
        store().map_err(NodeError::crypto("storing the next keyring"))?;
        Ok(true)
    }

    /// Replaces the keyring by the next version if the cluster has committed it. Returns the version that the node holds then.
    pub fn adopt(&self, committed: &Expected) -> Result<KeyringStatus, NodeError> {
        self.vault.commit_next(&committed.status, &self.file).map_err(NodeError::crypto("replacing the keyring"))
    }

    /// Deletes previous copies of the keyring, which may have retired epochs.
    pub fn remove_leftovers(&self, committed: &Expected) -> Result<(), NodeError> {
        let removed = self.vault.remove_leftovers(&committed.status, &self.file);
        removed.map_err(NodeError::crypto("deleting previous copies of the keyring"))
    }

    /// The oldest epoch on this node's disk; `None` if there may be previous copies of the keyring.
    pub fn oldest_epoch_stored(&self) -> Option<u32> {
        self.vault.oldest_epoch_stored(&self.file)
    }

    /// The decrypted version; `None` while the vault is locked.
    pub fn held(&self) -> Option<KeyringStatus> {
        self.vault.status()
    }

    /// True if the node holds the committed version or a newer one.
    pub fn is_current(&self, view: &(impl View + ?Sized)) -> bool {
        match (committed(view), self.held()) {
            (Some(needed), Some(held)) => held.suffices(&needed.status),
            _ => false,
        }
    }

    /// Checks the file once: decrypts it if it holds `needed`, else replaces it by a peer's, after `before_fetch`.
    ///
    /// # Errors
    /// When the keyring is still not the committed one.
    pub async fn load_or_fetch(
        &self,
        needed: Expected,
        peers: &[Member],
        tls: &Arc<ClientConfig>,
        before_fetch: impl Future<Output = Result<(), NodeError>>,
    ) -> Result<(), NodeError> {
        let holds_needed = self.held().is_some_and(|held| held.suffices(&needed.status));
        if holds_needed && self.file_is_unchanged() {
            return Ok(());
        }

        if let Some(reason) = self.open_file(&needed)? {
            before_fetch.await?;
            self.fetch(&needed, &reason, peers, tls).await?;
        }
        Ok(())
    }

    /// Decrypts the file on a node that has applied nothing yet: it does not know the committed version, and its peers reject it
    /// while the vault is locked.
    ///
    /// # Errors
    /// When the file cannot be decrypted.
    pub fn open_own(&self) -> Result<(), NodeError> {
        if self.held().is_none() {
            self.vault.load(&*self.seal, &self.file).map_err(NodeError::crypto("opening the keyring"))?;
        }
        Ok(())
    }

    /// Decrypts the file if it holds `needed`, and returns `None`. Otherwise returns why a peer's copy is needed.
    pub fn open_file(&self, needed: &Expected) -> Result<Option<String>, NodeError> {
        let held = self.held();
        // The mark is taken before the read, so a file that changes in between is read again next time.
        let mark = self.mark();
        match self.vault.load_committed(&*self.seal, &self.file, &needed.status) {
            Ok(loaded) => {
                if held != Some(loaded) {
                    tracing::info!(version = loaded.version, "opened the keyring");
                }
                self.remember(mark);
                Ok(None)
            }
            Err(cause @ (CryptoError::KeyringMissing | CryptoError::KeyringDamaged | CryptoError::KeyringStale)) => {
                Ok(Some(cause.to_string()))
            }
            Err(cause) => Err(NodeError::crypto("opening the keyring")(cause)),
        }
    }

    /// True if the next start could decrypt the file.
    pub fn is_file_whole(&self) -> bool {
        self.file_is_unchanged() || Vault::locked().load(&*self.seal, &self.file).is_ok()
    }

    fn file_is_unchanged(&self) -> bool {
        let valid_mark = *self.valid_mark.lock().unwrap_or_else(PoisonError::into_inner);
        valid_mark.is_some() && valid_mark == self.mark()
    }

    fn remember(&self, mark: Option<FileMark>) {
        *self.valid_mark.lock().unwrap_or_else(PoisonError::into_inner) = mark;
    }

    fn mark(&self) -> Option<FileMark> {
        std::fs::read(&self.file.path).ok().map(|bytes| crypto::sha256(&bytes))
    }
}

/// The committed version; `None` before the cluster's first entry is applied here.
pub fn committed(view: &(impl View + ?Sized)) -> Option<Expected> {
    let record = cluster::keyring(view)?;
    Some(Expected { status: status(record.version, record.hash), oldest_epoch: record.oldest_epoch })
}

/// The last announced version, which the cluster may commit next.
pub fn announced(view: &(impl View + ?Sized)) -> Option<Expected> {
    let record = cluster::keyring(view)?;
    let next = membership::keyring::announced(&record)?.clone();
    Some(Expected { status: status(next.version, next.hash), oldest_epoch: record.oldest_epoch })
}

fn status(version: u64, hash: Vec<u8>) -> KeyringStatus {
    KeyringStatus { version, hash: hash.try_into().expect("the hash of a keyring has 32 bytes") }
}

/// True if a peer with this version may vote: the committed version, or a newer one.
pub fn may_vote(version: u64, hash: &[u8], needed: &KeyringStatus) -> bool {
    version > needed.version || (version == needed.version && hash == needed.hash)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn may_vote_requires_the_committed_keyring_or_a_newer_one() {
        let needed = KeyringStatus { version: 2, hash: [7; 32] };
        for (version, hash, may) in [
            (2, vec![7; 32], true),
            (3, vec![8; 32], true),
            (2, vec![8; 32], false),
            (2, vec![7; 31], false),
            (1, vec![7; 32], false),
            (0, vec![], false),
        ] {
            assert_eq!(may_vote(version, &hash, &needed), may, "version {version}, hash {hash:?}");
        }
    }
}
