//! A node rejects the files of a later version. It names both formats, reports no damage, and changes nothing.

use anyhow::{Context as _, Result, ensure};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;
use tests::{Cluster, Options, until};

/// Timeout for a node's exit, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Returns the hash of each file below a directory, except for the disk reserve, which has no data.
fn files(directory: &Path) -> Result<BTreeMap<PathBuf, [u8; 32]>> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        if path.is_dir() {
            found.extend(files(&path)?);
        } else if path.is_file() && !path.ends_with("reserve") {
            found.insert(path.clone(), crypto::sha256(&fs::read(path)?));
        }
    }
    Ok(found)
}

#[test]
fn a_later_format_is_named_and_changes_nothing() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    ensure!(cluster.terminate(0)?, "the node did not exit cleanly");
    let data = cluster.zones()[0].data.clone();
    let log = cluster.zones()[0].log.clone();
    let mut trails = fs::read_dir(data.join("audit"))?.flatten().map(|entry| entry.path());
    let trail = trails.find(|path| path.is_dir()).context("the node has an audit trail")?;

    // Each row has a file, content in the unknown format 7, and the highest format that this version knows there.
    let json = b"{\"format\":7,\"other\":true}\n".as_slice();
    for (path, content, known) in [
        (data.join("identity.json"), json, 2),
        (data.join("peers.json"), json, 2),
        (data.join("quarantine.json"), json, 1),
        (trail.join("000000000099.blocks"), json, 1),
        (data.join("keyring"), b"LSKR\x07other", 1),
        // The file's own format is known. The 7 is that of the wrapped key, after a version (8 bytes) and a length (2).
        (data.join("keyring.next"), b"LSKR\x01versions\0\x01\x07", 2),
        (data.join("db/snapshots/0000000000000009.snapshot"), b"LOCKSNP\x07other", 2),
    ] {
        let original = fs::read(&path).ok();
        fs::write(&path, content)?;
        fs::write(&log, "")?;
        let before = files(&data)?;

        // The result is ignored, because `run` fails if the node exits at once.
        let _ = cluster.run(0);
        let exit = until("the node exits", TIMEOUT, || cluster.exit(0)).with_context(|| path.display().to_string())?;
        let message = fs::read_to_string(&log)?;
        let has_formats = message.contains("has format 7") && message.contains(&format!("up to {known}:"));
        ensure!(!exit.success() && has_formats && !message.contains("damage"), "{}: {message}", path.display());
        ensure!(files(&data)? == before, "{}: files have changed", path.display());

        // Put the original back, or remove the file if there was none.
        match original {
            Some(original) => fs::write(&path, original)?,
            None => fs::remove_file(&path)?,
        }
    }

    // With its original files, the node starts.
    cluster.run(0)?;
    cluster.wait_ready(0)
}
