//! The keyrings that a thief can decrypt with the nodes' files and every seal.

use crate::chaos::leak::read_unless_deleted;
use anyhow::{Context as _, Result};
use crypto::{KeyringFile, RootSeal, Seal, Vault, stanzas};
use serde_json::Value;
use std::path::PathBuf;

/// The beginning of a keyring file.
const KEYRING_MAGIC: &[u8] = b"LSKR";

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
