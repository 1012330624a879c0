//! Rejects a data directory that a later version wrote, before anything in it changes. It is not damaged, and must not be quarantined.

use crate::{Config, DataDirectory, NodeError};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use crypto::{KeyringFile, RootSeal};
use node_disk::{database, quarantine};
use node_keys::identity;
use node_peers::known_peers;
use node_state::succession;
use prost::Message as _;
use recovery::UnknownFormat;
use serde_json::Value;
use state_machine::cluster::{self, ClusterRecord};
use state_machine::feature_level;
use std::path::Path;
use store::rocks::{DiskKeys, Preview};

/// Checks every format that can be read without a key. Ignores damage, which the start reports afterwards.
///
/// # Errors
/// [`NodeError::UnknownFormat`], [`NodeError::Store`], [`NodeError::File`] and [`NodeError::Refused`], each with the versions.
pub(crate) fn check(config: &Config, directory: &DataDirectory) -> Result<Preview, NodeError> {
    check_json(&directory.quarantine(), quarantine::FORMAT)?;
    check_json(&directory.known_peers(), known_peers::FORMAT)?;
    check_json(&succession::path(directory.root()), succession::FORMAT)?;

    let identity = check_json(&directory.identity(), identity::FORMAT)?;
    let key = identity["key_wrapped"].as_str().and_then(|key| BASE64_STANDARD.decode(key).ok());
    check_wrapped(&directory.identity(), &key.unwrap_or_default())?;
    for path in [directory.keyring(), directory.keyring().with_extension("next")] {
        check_keyring(path.display(), &std::fs::read(&path).unwrap_or_default())?;
    }

    let audit = DataDirectory::audit_in(directory.root());
    audit_trail::Archive::check_format(&audit).map_err(NodeError::file("cannot open the audit trail in", &audit))?;

    check_database(config, directory, &DiskKeys::default())
}

/// Checks the formats of the database, and of the values in it that `keys` decrypt.
///
/// # Errors
/// As [`check`].
pub(crate) fn check_database(
    config: &Config,
    directory: &DataDirectory,
    keys: &DiskKeys,
) -> Result<Preview, NodeError> {
    let preview = database::preview(config, directory, cluster::record_row().as_bytes(), keys)?;
    let meta = preview.meta.as_deref().unwrap_or_default();
    let entry = preview.last_entry.as_deref().unwrap_or_default();
    for stored in raft::stored_formats(meta, entry) {
        UnknownFormat::check(stored.what, stored.found, stored.known)?;
    }

    let cluster = ClusterRecord::decode(preview.row.as_deref().unwrap_or_default()).unwrap_or_default();
    check_feature_level(cluster.feature_level)?;
    Ok(preview)
}

/// An older version would apply commands differently from the other nodes.
///
/// # Errors
/// [`NodeError::Refused`]
pub(crate) fn check_feature_level(level: u32) -> Result<(), NodeError> {
    let known = feature_level::newest();
    if level <= known {
        return Ok(());
    }
    let text = format!(
        "the cluster uses feature level {level}, and this version knows {known}: install that of the other nodes"
    );
    Err(NodeError::Refused(text))
}

/// Checks the formats of a keyring's file and of the key in it.
///
/// # Errors
/// [`UnknownFormat`]
pub(crate) fn check_keyring(name: impl std::fmt::Display, file: &[u8]) -> Result<(), UnknownFormat> {
    UnknownFormat::check_magic(&name, file, KeyringFile::MAGIC)?;
    let wrapped = KeyringFile::wrapped_key(file).unwrap_or_default();
    UnknownFormat::check_magic(format_args!("the key in {name}"), wrapped, &[RootSeal::FORMAT])
}

fn check_wrapped(path: &Path, wrapped: &[u8]) -> Result<(), UnknownFormat> {
    UnknownFormat::check_magic(format_args!("the key in {}", path.display()), wrapped, &[RootSeal::FORMAT])
}

/// Returns the content of the file; null if it is missing or no JSON.
fn check_json(path: &Path, known: u32) -> Result<Value, UnknownFormat> {
    let content: Value = serde_json::from_slice(&std::fs::read(path).unwrap_or_default()).unwrap_or_default();
    UnknownFormat::check(path.display(), content["format"].as_u64().unwrap_or_default(), known)?;
    Ok(content)
}
