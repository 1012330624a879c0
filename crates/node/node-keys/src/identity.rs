//! The identity of a node: cluster, node id, certificate, and the private key under the node's seal.
//!
//! It is one file, replaced atomically. Bootstrap and join write it last: the node is a member once it is on disk.
//!
//! It also has the disk keys. The wrapping of the private key authenticates them, so a node whose disk key was taken out does not
//! start on a plaintext database.

use crate::disk_keys::WrappedDiskKeys;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use crypto::{KeyHash, NodeKeyPair, Seal, certified_key_hash};
use node_base::NodeError;
use node_disk::DataDirectory;
use raft::{ClusterId, Incarnation, PeerName};
use serde::{Deserialize, Serialize};
use state_machine::NodeId;
use std::path::Path;
use store::rocks::DiskKeys;

/// The format of the file.
pub const FORMAT: u32 = 2;
/// The format of a file without disk keys, which earlier releases can read.
const FORMAT_WITHOUT_DISK_KEYS: u32 = 1;
/// Context of the private key's wrapping.
const KEY_PURPOSE: &[u8] = b"lockstep node key";

/// The identity of a node.
#[derive(Clone, PartialEq, Eq)]
pub struct Identity {
    /// Its cluster.
    pub cluster: ClusterId,
    /// The node id.
    pub node: NodeId,
    /// The cluster's incarnation.
    pub incarnation: Incarnation,
    /// The cluster's Region.
    pub region: String,
    /// True for a dev cluster.
    pub dev: bool,
    /// Certificate of the cluster's CA (DER).
    pub ca_certificate: Vec<u8>,
    /// Its own certificate (DER).
    pub certificate: Vec<u8>,
    /// Vouchers for the certificate's key (DER), newest first.
    pub vouchers: Vec<Vec<u8>>,
    /// The key of that certificate, wrapped by the seal.
    pub key_wrapped: Vec<u8>,
    /// Changes only together with `key_wrapped`: see [`Self::with_disk_keys`].
    pub disk_keys: WrappedDiskKeys,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct IdentityFile {
    format: u32,
    cluster_id: String,
    node_id: u64,
    /// Absent in a cluster that was never restored.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    incarnation: String,
    region: String,
    dev: bool,
    ca_certificate: String,
    certificate: String,
    /// Absent before the first renewal of the first node.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    vouchers: Vec<String>,
    key_wrapped: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    disk_key_wrapped: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    next_disk_key_wrapped: Option<String>,
}

impl Identity {
    /// The owner record of this node's database.
    pub fn mark(&self) -> Vec<u8> {
        [self.cluster.0.as_slice(), &self.node.0.to_be_bytes(), &self.incarnation.to_wire()].concat()
    }

    /// The name in its certificate.
    pub fn name(&self) -> PeerName {
        PeerName { node: self.node, cluster: self.cluster }
    }

    /// The hash of its key, as the tables hold it.
    pub fn key_hash(&self) -> Result<KeyHash, NodeError> {
        let unreadable = || NodeError::Refused("the node's certificate cannot be read".to_owned());
        certified_key_hash(&self.certificate).ok_or_else(unreadable)
    }

    /// Decrypts the node's key pair. Fails if the disk keys were changed.
    pub fn key_pair(&self, seal: &dyn Seal) -> Result<NodeKeyPair, NodeError> {
        unwrap_bound(seal, &self.key_wrapped, &self.disk_keys)
    }

    /// Decrypts the keys of the database.
    pub fn open_disk_keys(&self, seal: &dyn Seal) -> Result<DiskKeys, NodeError> {
        // Proves that none was taken out.
        self.key_pair(seal)?;
        self.disk_keys.open(seal)
    }

    /// This identity with another key pair.
    pub fn with_key_pair(&self, seal: &dyn Seal, keys: &NodeKeyPair) -> Result<Self, NodeError> {
        self.with_secrets(seal, keys, &self.open_disk_keys(seal)?)
    }

    /// This identity with other disk keys.
    pub fn with_disk_keys(&self, seal: &dyn Seal, disk_keys: &DiskKeys) -> Result<Self, NodeError> {
        self.with_secrets(seal, &self.key_pair(seal)?, disk_keys)
    }

    /// This identity under the seal's current root key.
    pub fn rewrapped(&self, seal: &dyn Seal) -> Result<Self, NodeError> {
        self.with_key_pair(seal, &self.key_pair(seal)?)
    }

    /// Wraps all secrets anew, because a start opens only the root key of `key_wrapped`.
    fn with_secrets(&self, seal: &dyn Seal, keys: &NodeKeyPair, disk_keys: &DiskKeys) -> Result<Self, NodeError> {
        let disk_keys = WrappedDiskKeys::wrap(seal, disk_keys)?;
        let key_wrapped = wrap_bound(seal, keys, &disk_keys)?;
        Ok(Self { key_wrapped, disk_keys, ..self.clone() })
    }

    /// Reads the file; `None` when there is none.
    pub fn read(path: &Path) -> Result<Option<Self>, NodeError> {
        let text = match std::fs::read_to_string(path) {
            Ok(text) => text,
            Err(cause) if cause.kind() == std::io::ErrorKind::NotFound => return Ok(None),
            // Not UTF-8. The empty string is reported as damaged below.
            Err(cause) if cause.kind() == std::io::ErrorKind::InvalidData => String::new(),
            Err(cause) => return Err(NodeError::file("cannot read", path)(cause)),
        };

        let matches_checksum = DataDirectory::is_whole(path, text.as_bytes());
        Self::from_text(&text).filter(|_| matches_checksum).map(Some).ok_or_else(|| damaged(path))
    }

    /// Reads a file that may be damaged, in order to save the node's data. The seal verifies the keys in it.
    pub fn read_without_checksum(path: &Path) -> Result<Self, NodeError> {
        let bytes = std::fs::read(path).map_err(NodeError::file("cannot read", path))?;
        Self::from_text(&String::from_utf8_lossy(&bytes)).ok_or_else(|| damaged(path))
    }

    /// Writes the file; the node is a member when this returns.
    pub fn write(&self, path: &Path) -> Result<(), NodeError> {
        DataDirectory::replace_summed(path, self.to_text().as_bytes())
    }

    fn from_text(text: &str) -> Option<Self> {
        let file: IdentityFile = serde_json::from_str(text).ok()?;
        let decode = |key: Option<String>| key.map(|key| BASE64_STANDARD.decode(key)).transpose().ok();
        let disk_keys =
            WrappedDiskKeys { current: decode(file.disk_key_wrapped)?, next: decode(file.next_disk_key_wrapped)? };
        if file.format != format_for(&disk_keys) {
            return None;
        }
        Some(Self {
            cluster: file.cluster_id.parse().ok()?,
            node: NodeId(file.node_id),
            incarnation: file.incarnation.parse().ok()?,
            region: file.region,
            dev: file.dev,
            ca_certificate: BASE64_STANDARD.decode(file.ca_certificate).ok()?,
            certificate: BASE64_STANDARD.decode(file.certificate).ok()?,
            vouchers: file.vouchers.iter().map(|der| BASE64_STANDARD.decode(der).ok()).collect::<Option<_>>()?,
            key_wrapped: BASE64_STANDARD.decode(file.key_wrapped).ok()?,
            disk_keys,
        })
    }

    fn to_text(&self) -> String {
        let file = IdentityFile {
            format: format_for(&self.disk_keys),
            cluster_id: self.cluster.to_string(),
            node_id: self.node.0,
            incarnation: self.incarnation.to_string(),
            region: self.region.clone(),
            dev: self.dev,
            ca_certificate: BASE64_STANDARD.encode(&self.ca_certificate),
            certificate: BASE64_STANDARD.encode(&self.certificate),
            vouchers: self.vouchers.iter().map(|der| BASE64_STANDARD.encode(der)).collect(),
            key_wrapped: BASE64_STANDARD.encode(&self.key_wrapped),
            disk_key_wrapped: self.disk_keys.current.as_ref().map(|key| BASE64_STANDARD.encode(key)),
            next_disk_key_wrapped: self.disk_keys.next.as_ref().map(|key| BASE64_STANDARD.encode(key)),
        };
        serde_json::to_string_pretty(&file).expect("strings and numbers serialise")
    }
}

fn damaged(path: &Path) -> NodeError {
    let reason = "this is not the identity of a node, or it is damaged".to_owned();
    NodeError::DataDirectory { path: path.to_owned(), reason }
}

fn format_for(disk_keys: &WrappedDiskKeys) -> u32 {
    if disk_keys.is_empty() { FORMAT_WITHOUT_DISK_KEYS } else { FORMAT }
}

/// Wraps the key pair of a node that has no disk key yet.
pub fn wrap_key(seal: &dyn Seal, keys: &NodeKeyPair) -> Result<Vec<u8>, NodeError> {
    wrap_bound(seal, keys, &WrappedDiskKeys::default())
}

/// Decrypts a key pair from [`wrap_key`]. For that of an identity, use [`Identity::key_pair`].
pub fn unwrap_joining_key(seal: &dyn Seal, wrapped: &[u8]) -> Result<NodeKeyPair, NodeError> {
    unwrap_bound(seal, wrapped, &WrappedDiskKeys::default())
}

fn wrap_bound(seal: &dyn Seal, keys: &NodeKeyPair, disk_keys: &WrappedDiskKeys) -> Result<Vec<u8>, NodeError> {
    let context = [KEY_PURPOSE, &disk_keys.binding()].concat();
    seal.wrap(keys.private_key_pem().expose_secret(), &context).map_err(NodeError::crypto("sealing the node's key"))
}

fn unwrap_bound(seal: &dyn Seal, wrapped: &[u8], disk_keys: &WrappedDiskKeys) -> Result<NodeKeyPair, NodeError> {
    let context = [KEY_PURPOSE, &disk_keys.binding()].concat();
    let pem = seal.unwrap(wrapped, &context).map_err(NodeError::crypto("opening the node's key"))?;
    NodeKeyPair::from_pem(&pem).map_err(NodeError::crypto("reading the node's key"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn identity() -> Identity {
        Identity {
            cluster: ClusterId([0xab; 16]),
            node: NodeId(3),
            incarnation: Incarnation::default(),
            region: "us-east-1".to_owned(),
            dev: true,
            ca_certificate: vec![1, 2],
            certificate: vec![3],
            vouchers: Vec::new(),
            key_wrapped: vec![4, 5, 6],
            disk_keys: WrappedDiskKeys::default(),
        }
    }

    #[test]
    fn an_identity_round_trips() {
        let temp = tempfile::tempdir().expect("temp");
        let path = temp.path().join("identity.json");
        assert!(Identity::read(&path).expect("absent is no error").is_none());
        identity().write(&path).expect("written");
        assert!(Identity::read(&path).expect("read") == Some(identity()));
        let restored = Identity { incarnation: Incarnation::generated([0xcd; 16]), ..identity() };
        restored.write(&path).expect("written");
        assert!(Identity::read(&path).expect("read") == Some(restored));
    }

    #[test]
    fn a_database_belongs_to_one_node_of_one_incarnation() {
        let restored = Identity { incarnation: Incarnation::generated([0xcd; 16]), ..identity() };
        assert_eq!(hex::encode(identity().mark()), format!("{}0000000000000003", "ab".repeat(16)));
        assert_eq!(hex::encode(restored.mark()), format!("{}0000000000000003{}", "ab".repeat(16), "cd".repeat(16)));
    }

    #[test]
    fn identity_format_1_is_pinned() {
        let golden = r#"{
  "format": 1,
  "cluster_id": "abababababababababababababababab",
  "node_id": 3,
  "region": "us-east-1",
  "dev": true,
  "ca_certificate": "AQI=",
  "certificate": "Aw==",
  "key_wrapped": "BAUG"
}"#;
        assert_eq!(identity().to_text(), golden);
        let restored = Identity { incarnation: Incarnation::generated([0xcd; 16]), ..identity() };
        let line = format!("\"node_id\": 3,\n  \"incarnation\": \"{}\",", "cd".repeat(16));
        assert_eq!(restored.to_text(), golden.replace("\"node_id\": 3,", &line));
        let renewed = Identity { vouchers: vec![vec![1, 2], vec![3]], ..identity() };
        let lines = "\"Aw==\",\n  \"vouchers\": [\n    \"AQI=\",\n    \"Aw==\"\n  ],";
        assert_eq!(renewed.to_text(), golden.replace("\"Aw==\",", lines));
        assert!(Identity::from_text(&renewed.to_text()) == Some(renewed));
    }

    #[test]
    fn identity_format_2_is_pinned() {
        let disk_keys = WrappedDiskKeys { current: Some(vec![1, 2]), next: Some(vec![3]) };
        let encrypted = Identity { disk_keys, ..identity() };
        let lines = "\"BAUG\",\n  \"disk_key_wrapped\": \"AQI=\",\n  \"next_disk_key_wrapped\": \"Aw==\"";
        let golden = identity().to_text().replace("\"format\": 1", "\"format\": 2").replace("\"BAUG\"", lines);
        assert_eq!(encrypted.to_text(), golden);
        assert!(Identity::from_text(&golden) == Some(encrypted));
    }

    #[test]
    fn a_disk_key_cannot_be_taken_out_or_moved() {
        let seal = crypto::RootSeal::new(crypto::RootKey::generate(), &[], Vec::new()).expect("a seal");
        let keys = NodeKeyPair::generate().expect("a key");
        let disk_keys = crate::disk_keys::generate();
        let encrypted = identity().with_secrets(&seal, &keys, &disk_keys).expect("wrapped");
        assert!(encrypted.open_disk_keys(&seal).is_ok());

        for next in [None, encrypted.disk_keys.current.clone()] {
            let edited = Identity { disk_keys: WrappedDiskKeys { current: None, next }, ..encrypted.clone() };
            assert!(edited.open_disk_keys(&seal).is_err());
        }
    }

    #[test]
    fn a_damaged_identity_is_rejected() {
        let good = identity().to_text();
        for (from, to) in
            [("\"format\": 1", "\"format\": 2"), ("ababab", "zzabab"), ("AQI=", "?"), ("}", ""), ("node_id", "n")]
        {
            let text = good.replacen(from, to, 1);
            assert_ne!(text, good);
            assert!(Identity::from_text(&text).is_none(), "{from} to {to}");
        }
    }
}
