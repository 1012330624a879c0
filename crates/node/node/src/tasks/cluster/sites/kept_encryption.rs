//! Encrypts the snapshot files that this node has kept from before an upgrade. They may wait for a merge for any length of time.
//!
//! A file may have the only copy of a key. So its encrypted copy replaces it only after that was synced and read back.

use crate::base::limits;
use crate::state::member::Member;
use crate::{DataDirectory, NodeError};
use crypto::{KeyringFile, RootSeal, Vault};
use node_backup::shares_mac;
use node_state::succession;
use recovery::snapshot_file::{self, Reader};
use state_machine::{Replica as _, feature_level};
use std::fs::{self, File, OpenOptions};
use std::io::{BufReader, BufWriter};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;
use std::sync::Arc;

/// Ends once no kept file has plaintext rows. Files that are saved later are encrypted from the beginning.
/// `reserve_bytes` is the free space that the node itself needs.
pub(crate) async fn run(member: Arc<Member>, reserve_bytes: u64) {
    remove_copy(&member);

    // Until a rejoin ends, its file may be a second name of a kept one.
    let mut trigger = member.trigger();
    while !may_encrypt(&member) || succession::rejoin_file(&member.data_dir).exists() {
        if !trigger.next(node_base::limits::RECONCILE_INTERVAL, node_base::limits::IDLE_INTERVAL).await {
            return;
        }
    }

    while !encrypt_all(&member, reserve_bytes).await {
        tokio::time::sleep(limits::KEPT_FILE_RETRY).await;
    }
}

fn may_encrypt(member: &Member) -> bool {
    feature_level::is_reached(&*member.node.local(), feature_level::DISK_KEYS)
}

/// Returns false if a file is left.
async fn encrypt_all(member: &Member, reserve_bytes: u64) -> bool {
    let mut is_complete = true;
    for path in succession::kept_files(&member.data_dir) {
        if let Err(cause) = encrypt(member, &path, reserve_bytes).await {
            tracing::warn!(%cause, file = %path.display(), "failed to encrypt a kept snapshot file; merge or discard it");
            is_complete = false;
        }
        remove_copy(member);
    }
    is_complete
}

async fn encrypt(member: &Member, path: &Path, reserve_bytes: u64) -> Result<(), NodeError> {
    let source = open(path)?;
    if source.is_encrypted() {
        return Ok(());
    }
    reject_full_disk(path, reserve_bytes)?;

    let cluster = source.cluster.to_string();
    let wrapped = KeyringFile::wrapped_key(&source.keyring).unwrap_or_default();
    let decrypt = |seal: &RootSeal| Vault::of_sealed_keyring(seal, &source.head.region, &cluster, &source.keyring);
    let opened = shares_mac::file_opener(member).open(wrapped, decrypt).await;
    let vault = opened.map_err(|cause| NodeError::Refused(format!("cannot decrypt its keyring: {cause}")))?.value;

    let copy = succession::kept_file_copy(&member.data_dir);
    let copying = tokio::task::spawn_blocking(move || write_copy(source, &vault, &copy));
    copying.await.map_err(|cause| NodeError::Refused(cause.to_string()))??;

    // A merge deletes the file under this lock, and it must not come back.
    let _saving = member.saving.lock().await;
    if path.exists() {
        fs::rename(succession::kept_file_copy(&member.data_dir), path)
            .map_err(NodeError::file("cannot replace", path))?;
        let synced = File::open(&member.data_dir).and_then(|directory| directory.sync_all());
        synced.map_err(NodeError::file("cannot sync", &member.data_dir))?;
        tracing::info!(file = %path.display(), "encrypted a kept snapshot file");
    }
    Ok(())
}

/// A copy that took the reserve would block the node's writes.
fn reject_full_disk(path: &Path, reserve_bytes: u64) -> Result<(), NodeError> {
    let file_bytes = path.metadata().map_err(NodeError::file("cannot read", path))?.len();
    // The copy is slightly larger, and the database grows meanwhile.
    let needed = reserve_bytes.saturating_add(file_bytes + file_bytes / 4);
    let disk = rustix::fs::statvfs(path).map_err(std::io::Error::from);
    let disk = disk.map_err(NodeError::file("cannot measure the disk of", path))?;
    if disk.f_bavail.saturating_mul(disk.f_frsize) < needed {
        return Err(NodeError::Refused(format!("the disk has less than {needed} bytes free")));
    }
    Ok(())
}

fn write_copy(source: Reader<BufReader<File>>, vault: &Vault, path: &Path) -> Result<(), NodeError> {
    let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
    let file = file.map_err(NodeError::file("cannot create", path))?;
    snapshot_file::encrypt(source, vault, BufWriter::new(&file))?;
    file.sync_all().map_err(NodeError::file("cannot write", path))?;

    let mut copy = open(path)?;
    while copy.rows(vault)?.is_some() {}
    Ok(copy.verify(vault)?)
}

fn open(path: &Path) -> Result<Reader<BufReader<File>>, NodeError> {
    let file = File::open(path).map_err(NodeError::file("cannot read", path))?;
    Ok(Reader::begin(BufReader::new(file))?)
}

/// A copy has an old keyring, which must not outlast the kept file.
fn remove_copy(member: &Member) {
    let path = succession::kept_file_copy(&member.data_dir);
    if path.exists()
        && let Err(cause) = DataDirectory::remove(&path)
    {
        tracing::warn!(%cause, "failed to delete the copy of a kept snapshot file");
    }
}
