//! Stores the [`Ledger`] of a trail beside its directory. Releases up to 0.3.0 ignore the file.

use crate::sync::replace;
use crate::{Ledger, TrailName};
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};
use std::{fs, io};

const FORMAT: u32 = 1;

#[derive(Serialize, Deserialize)]
struct LedgerFile {
    format: u32,
    ledger: serde_json::Value,
    /// Of the ledger's JSON: a flipped bit must not pass a hole off as expired.
    sha256: String,
}

/// Returns `None` if the file is missing or damaged. Fails with [`io::ErrorKind::Unsupported`] for a later format.
pub(crate) fn read(root: &Path, trail: &TrailName) -> io::Result<Option<Ledger>> {
    let path = path(root, trail);
    let content = match fs::read(&path) {
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => return Ok(None),
        read => read?,
    };
    crate::block::check_format("a ledger", &content, FORMAT)?;

    let file = serde_json::from_slice::<LedgerFile>(&content).ok().filter(|file| file.sha256 == hash(&file.ledger));
    let ledger = file.and_then(|file| serde_json::from_value(file.ledger).ok());
    if ledger.is_none() {
        tracing::warn!(path = %path.display(), "the ledger of an audit trail is damaged; rebuilding it");
    }
    Ok(ledger)
}

/// Durable on return.
pub(crate) fn write(root: &Path, trail: &TrailName, ledger: &Ledger) -> io::Result<()> {
    let ledger = serde_json::to_value(ledger)?;
    let file = LedgerFile { format: FORMAT, sha256: hash(&ledger), ledger };
    replace(&path(root, trail), &serde_json::to_vec(&file)?)
}

/// The trail whose ledger has this file name.
pub(crate) fn trail_of(file_name: &str) -> Option<TrailName> {
    file_name.strip_prefix("ledger-")?.strip_suffix(".json")?.parse().ok()
}

pub(crate) fn path(root: &Path, trail: &TrailName) -> PathBuf {
    root.join(format!("ledger-{trail}.json"))
}

fn hash(ledger: &serde_json::Value) -> String {
    hex::encode(crypto::sha256(ledger.to_string().as_bytes()))
}
