//! The keys of the node's database, as the identity file stores them under the root key. They never leave the node.

use crypto::{DiskKey, Seal, sha256};
use node_base::NodeError;
use store::rocks::DiskKeys;

/// Context of a disk key's wrapping.
const PURPOSE: &[u8] = b"lockstep disk key";

/// The wrapped form of [`DiskKeys`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct WrappedDiskKeys {
    /// `None` until the database is encrypted. Only then does the node accept plaintext.
    pub current: Option<Vec<u8>>,
    /// Exists during a rekey. The database is under either key then.
    pub next: Option<Vec<u8>>,
}

impl WrappedDiskKeys {
    pub(crate) fn wrap(seal: &dyn Seal, keys: &DiskKeys) -> Result<Self, NodeError> {
        let wrap = |key: &DiskKey| key.wrap(seal, PURPOSE).map_err(NodeError::crypto("encrypting the disk key"));
        let current = keys.current.as_ref().map(wrap).transpose()?;
        let next = keys.next.as_ref().map(wrap).transpose()?;
        Ok(Self { current, next })
    }

    pub(crate) fn open(&self, seal: &dyn Seal) -> Result<DiskKeys, NodeError> {
        let open =
            |key: &[u8]| DiskKey::unwrap(seal, key, PURPOSE).map_err(NodeError::crypto("decrypting the disk key"));
        let current = self.current.as_deref().map(open).transpose()?;
        let next = self.next.as_deref().map(open).transpose()?;
        Ok(DiskKeys { current, next })
    }

    /// True if the database is not encrypted, and no rekey has begun.
    pub fn is_empty(&self) -> bool {
        self.current.is_none() && self.next.is_none()
    }

    /// What the wrapping of the node's private key authenticates: the hash of each field. Empty without keys.
    pub(crate) fn binding(&self) -> Vec<u8> {
        if self.is_empty() {
            return Vec::new();
        }
        [&self.current, &self.next].map(|key| sha256(key.as_deref().unwrap_or_default())).concat()
    }
}

/// Generates the key of a new database.
pub fn generate() -> DiskKeys {
    DiskKeys { current: Some(DiskKey::generate()), next: None }
}
