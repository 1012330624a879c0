//! The keyrings and databases that a thief can decrypt with the nodes' files and every seal.

use crate::Cluster;
use crate::chaos::leak::read_unless_deleted;
use crate::rocks_file::{self, Pair};
use anyhow::{Context as _, Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use crypto::{DiskKey, DiskValue, FileDecryptor, KeyFileSeal, KeyringFile, RootSeal, Seal, Vault, stanzas};
use serde_json::Value;
use std::path::{Path, PathBuf};

/// The beginning of a keyring file.
const KEYRING_MAGIC: &[u8] = b"LSKR";
/// The beginning of an encrypted snapshot, and the size of its chunks' plaintext.
const SNAPSHOT_MAGIC: &[u8] = b"LOCKSNP\x02";
const SNAPSHOT_CHUNK_BYTES: usize = 64 << 10;

/// Tries to decrypt every keyring among the files, whatever its name, with every seal.
pub fn keyrings<S: Seal>(files: &[PathBuf], seals: &[S], region: &str) -> Result<Vec<Vault>> {
    let cluster_id = cluster_id(files)?;
    let mut vaults = Vec::new();
    for path in files {
        // The nodes may delete files meanwhile.
        let Some(bytes) = read_unless_deleted(path)?.filter(|bytes| bytes.starts_with(KEYRING_MAGIC)) else { continue };
        let file = KeyringFile { path: path.clone(), region: region.to_owned(), cluster_id: cluster_id.clone() };
        for seal in root_seals(seals, KeyringFile::wrapped_key(&bytes))? {
            let vault = Vault::locked();
            if vault.load(&seal, &file).is_ok() {
                vaults.push(vault);
            }
        }
    }
    Ok(vaults)
}

/// Returns the root keys that these seals decrypt. `wrapped` has stanzas: copies of a root key, each under one seal.
pub fn root_seals<S: Seal>(seals: &[S], wrapped: Option<&[u8]>) -> Result<Vec<RootSeal>> {
    let stanzas = wrapped.and_then(stanzas).unwrap_or_default();
    let roots = seals.iter().flat_map(|seal| stanzas.iter().filter_map(|stanza| stanza.open(seal).ok()));
    Ok(roots.map(|root| RootSeal::new(root, &stanzas, Vec::new())).collect::<Result<_, _>>()?)
}

/// The cluster's id in the identity of a node among the files.
pub fn cluster_id(files: &[PathBuf]) -> Result<String> {
    let path = files.iter().find(|path| path.ends_with("identity.json")).context("no identity.json among the files")?;
    let identity: Value = serde_json::from_slice(&std::fs::read(path)?)?;
    Ok(identity["cluster_id"].as_str().context("identity.json has no cluster_id")?.to_owned())
}

/// The disk keys that a thief has. The default is none: a thief with only the disks.
#[derive(Default)]
pub struct DiskKeys(Vec<DiskKey>);

impl DiskKeys {
    /// Tries to decrypt the disk keys of every identity among the files, whatever its suffix, with every seal.
    ///
    /// # Errors
    /// If there are disk keys, but none decrypts. A search would prove nothing then.
    pub fn open<S: Seal>(files: &[PathBuf], seals: &[S]) -> Result<Self> {
        let mut wrapped_keys = Vec::new();
        for path in files.iter().filter(|path| path.to_string_lossy().contains("identity.")) {
            let bytes = read_unless_deleted(path)?.unwrap_or_default();
            // Other files have such names too, and some scenarios damage an identity.
            let identity: Value = serde_json::from_slice(&bytes).unwrap_or_default();
            let decode = |field: &str| BASE64_STANDARD.decode(identity[field].as_str()?).ok();
            wrapped_keys.extend(["disk_key_wrapped", "next_disk_key_wrapped"].into_iter().filter_map(decode));
        }

        let mut keys = Vec::new();
        for wrapped in &wrapped_keys {
            let roots = root_seals(seals, Some(wrapped.as_slice()))?;
            keys.extend(roots.iter().find_map(|root| DiskKey::unwrap(root, wrapped, b"lockstep disk key").ok()));
        }
        ensure!(keys.is_empty() == wrapped_keys.is_empty(), "no disk key decrypts");
        Ok(Self(keys))
    }

    /// The disk keys of a cluster whose seals are key files in its directory.
    pub fn of_cluster(cluster: &Cluster) -> Result<Self> {
        let mut seals = Vec::new();
        for entry in std::fs::read_dir(cluster.directory())? {
            let path = entry?.path();
            if path.extension().is_some_and(|extension| extension == "seal" || extension == "key") {
                seals.extend(KeyFileSeal::open(&path).ok());
            }
        }
        let identities: Vec<_> = cluster.zones().iter().map(|zone| zone.data.join("identity.json")).collect();
        Self::open(&identities, &seals)
    }

    /// All that a file shows to this thief, for a search: its bytes, and what can be decompressed or decrypted.
    pub fn contents(&self, path: &Path, mut bytes: Vec<u8>) -> Vec<u8> {
        let pairs = self.pairs(path, &bytes);
        let snapshot = self.decrypt_snapshot(&bytes).unwrap_or_default();
        bytes.extend_from_slice(&snapshot);
        for pair in pairs {
            bytes.extend_from_slice(&pair.key);
            bytes.extend_from_slice(&pair.value);
        }
        bytes
    }

    /// The rows and log entries in a file of the database. Values that do not decrypt stay as they are.
    pub fn pairs(&self, path: &Path, bytes: &[u8]) -> Vec<Pair> {
        let decrypt = |pair: Pair| Pair { value: self.decrypt_value(&pair).unwrap_or(pair.value), key: pair.key };
        rocks_file::pairs(path, bytes).list.into_iter().map(decrypt).collect()
    }

    fn decrypt_value(&self, pair: &Pair) -> Option<Vec<u8>> {
        // A log index begins with a zero byte, and no table has this number.
        let kind = if pair.key.first() == Some(&0) { DiskValue::Entry } else { DiskValue::Row };
        self.0.iter().find_map(|key| key.decrypt(kind, &pair.key, pair.value.clone()))
    }

    fn decrypt_snapshot(&self, bytes: &[u8]) -> Option<Vec<u8>> {
        let (salt, chunks) = bytes.strip_prefix(SNAPSHOT_MAGIC)?.split_first_chunk()?;
        let mut plaintext = Vec::new();
        for decryptor in self.0.iter().map(|key| FileDecryptor::new(key, salt)) {
            let mut rest = chunks;
            for number in 0.. {
                let Some(chunk) = next_chunk(&decryptor, number, &mut rest) else { break };
                plaintext.extend_from_slice(&chunk);
            }
        }
        Some(plaintext)
    }
}

/// Takes a chunk of a snapshot from `input`, and returns its plaintext.
fn next_chunk(decryptor: &FileDecryptor, number: u64, input: &mut &[u8]) -> Option<Vec<u8>> {
    let (length, rest) = input.split_first_chunk::<4>()?;
    let (ciphertext, rest) = rest.split_at_checked(u32::from_be_bytes(*length) as usize)?;
    *input = rest;
    let block = decryptor.decrypt(number, ciphertext.to_vec()).ok()?;
    lz4_flex::block::decompress(&block, SNAPSHOT_CHUNK_BYTES).ok()
}
