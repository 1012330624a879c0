//! This node's identity file while the node runs: its key is replaced there, and vouches for other nodes' keys.

use crate::expiry;
use crate::identity::Identity;
use crypto::{KeyHash, NamedKey, NodeKeyPair, Seal};
use node_base::NodeError;
use node_peers::member_keys::VOUCHERS_MAX;
use raft::PeerName;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::sync::{Mutex, MutexGuard};

/// The identity file, and the seal that decrypts its key.
pub struct OwnIdentity {
    /// Encrypts the private key in the file.
    pub seal: Arc<dyn Seal>,
    /// Where the file is, in the data directory.
    pub path: PathBuf,
    /// The file's content. Locked while it is replaced.
    current: Mutex<Identity>,
    /// The end of its certificate, in seconds since 1970.
    certificate_ends_at: AtomicU64,
}

impl OwnIdentity {
    /// The file at `path` holds `identity`.
    pub fn new(seal: Arc<dyn Seal>, path: PathBuf, identity: Identity) -> Arc<Self> {
        let certificate_ends_at = expiry::ends_at(&identity.certificate).unwrap_or(0).into();
        Arc::new(Self { seal, path, current: Mutex::new(identity), certificate_ends_at })
    }

    /// The end of the node's certificate, in seconds since 1970.
    pub fn certificate_ends_at(&self) -> u64 {
        self.certificate_ends_at.load(Ordering::Relaxed)
    }

    /// Notes the end of a new certificate.
    pub fn set_certificate_ends_at(&self, ends_at: u64) {
        self.certificate_ends_at.store(ends_at, Ordering::Relaxed);
    }

    /// The file's content, for as long as the guard lives.
    pub async fn lock(&self) -> MutexGuard<'_, Identity> {
        self.current.lock().await
    }

    /// As [`OwnIdentity::lock`], on a thread that may block.
    pub fn blocking_lock(&self) -> MutexGuard<'_, Identity> {
        self.current.blocking_lock()
    }

    /// Vouches for a node that is admitted. Returns the new voucher, followed by those for this node.
    pub async fn vouch_for(&self, node: PeerName, key: KeyHash) -> Result<Vec<Vec<u8>>, NodeError> {
        let own = self.lock().await;
        vouch(&own, &own.key_pair(&*self.seal)?, node, key)
    }
}

/// Vouches by the key of `own` for the key of `node`. Returns the new voucher, followed by those of `own`.
pub fn vouch(own: &Identity, keys: &NodeKeyPair, node: PeerName, key: KeyHash) -> Result<Vec<Vec<u8>>, NodeError> {
    let subject = NamedKey { name: node.to_string(), key };
    let newest = keys.vouch(&own.name().to_string(), &subject).map_err(NodeError::crypto("vouching for a key"))?;
    Ok(std::iter::once(newest).chain(own.vouchers.iter().cloned()).take(VOUCHERS_MAX).collect())
}
