//! The data directory of a node: its files, its lock, and atomic replacement of files.
//!
//! Only its user can read it (mode 0700), and one process owns it at a time.

use node_base::NodeError;
use rustix::fs::{FlockOperation, flock};
use std::fs::{DirBuilder, File, OpenOptions, Permissions};
use std::io::Write as _;
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

/// The admin socket's name in the directory.
const ADMIN_SOCKET: &str = "admin.sock";
/// The file with the path of the configuration at the last start.
const CONFIG_PATH: &str = "config-path";

/// A data directory that this process owns.
#[derive(Debug)]
pub struct DataDirectory {
    root: PathBuf,
    _lock: File,
}

impl DataDirectory {
    /// Creates the directory if it is not there, and locks it.
    ///
    /// # Errors
    /// [`NodeError::InUse`] when another process owns it, [`NodeError::DataDirectory`] when others may enter it or it is another
    /// user's.
    pub fn open(root: &Path) -> Result<Self, NodeError> {
        Self::open_as(root, rustix::process::geteuid().as_raw())
    }

    /// Opens the directory for the user with the id `own_uid`.
    fn open_as(root: &Path, own_uid: u32) -> Result<Self, NodeError> {
        DirBuilder::new().recursive(true).mode(0o700).create(root).map_err(NodeError::file("cannot create", root))?;

        let metadata = std::fs::metadata(root).map_err(NodeError::file("cannot read", root))?;
        let mode = metadata.permissions().mode();
        let owner = metadata.uid();
        let reject = |reason| Err(NodeError::DataDirectory { path: root.to_owned(), reason });
        if mode & 0o077 != 0 {
            return reject(format!("its mode is {:o}; it must be 700, for it holds keys", mode & 0o777));
        }

        // Root could use another user's directory, but would leave files that this user cannot open.
        if owner != own_uid {
            return reject(format!("it belongs to user {owner}; run the node as that user, not as user {own_uid}"));
        }

        let path = Self::lock_in(root);
        let options = OpenOptions::new().create(true).truncate(false).write(true).mode(0o600).to_owned();
        let lock = options.open(&path).map_err(NodeError::file("cannot create", &path))?;
        flock(&lock, FlockOperation::NonBlockingLockExclusive)
            .map_err(|_| NodeError::InUse { path: root.to_owned() })?;
        Ok(Self { root: root.to_owned(), _lock: lock })
    }

    /// The directory itself.
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// The admin socket of the node with this data directory.
    pub fn admin_socket_in(root: &Path) -> PathBuf {
        root.join(ADMIN_SOCKET)
    }

    /// The admin socket.
    pub fn admin_socket(&self) -> PathBuf {
        Self::admin_socket_in(&self.root)
    }

    /// The configuration file of the node's last start, for commands that run while it is stopped.
    pub fn config_path(&self) -> Option<PathBuf> {
        std::fs::read_to_string(self.root.join(CONFIG_PATH)).ok().filter(|path| !path.is_empty()).map(PathBuf::from)
    }

    /// Records [`Self::config_path`]. The node runs without it, so a failure is only logged.
    pub fn set_config_path(&self, path: &Path) {
        let write = |path: PathBuf| std::fs::write(self.root.join(CONFIG_PATH), path.as_os_str().as_encoded_bytes());
        if let Err(cause) = std::path::absolute(path).and_then(write) {
            tracing::warn!(%cause, "failed to record the path of the configuration");
        }
    }

    /// The database.
    pub fn database(&self) -> PathBuf {
        self.root.join("db")
    }

    /// The keyring, beside the database and never in it.
    pub fn keyring(&self) -> PathBuf {
        Self::keyring_in(&self.root)
    }

    /// The keyring of the node with this data directory.
    pub fn keyring_in(root: &Path) -> PathBuf {
        root.join("keyring")
    }

    /// The file that the owner of this data directory locks.
    pub fn lock_in(root: &Path) -> PathBuf {
        root.join("lock")
    }

    /// The identity. Its existence makes the node a member.
    pub fn identity(&self) -> PathBuf {
        Self::identity_in(&self.root)
    }

    /// The identity of the node with this data directory.
    pub fn identity_in(root: &Path) -> PathBuf {
        root.join("identity.json")
    }

    /// The file that records why the node is quarantined.
    pub fn quarantine(&self) -> PathBuf {
        Self::quarantine_in(&self.root)
    }

    /// The quarantine file of the node with this data directory.
    pub fn quarantine_in(root: &Path) -> PathBuf {
        root.join("quarantine.json")
    }

    /// Exists after the node with this data directory has read in the bucket that its cluster was superseded.
    pub fn supersession_in(root: &Path) -> PathBuf {
        root.join("superseded")
    }

    /// Exists after a peer has reported the removal of the node with this data directory.
    pub fn removal_in(root: &Path) -> PathBuf {
        root.join("removed")
    }

    /// The known peers.
    pub fn known_peers(&self) -> PathBuf {
        Self::known_peers_in(&self.root)
    }

    /// The known peers of the node with this data directory.
    pub fn known_peers_in(root: &Path) -> PathBuf {
        root.join("peers.json")
    }

    /// The previous root keys of the node with this data directory, under its current one.
    pub fn previous_root_keys_in(root: &Path) -> PathBuf {
        root.join("root.previous")
    }

    /// The ticket of the node with this data directory.
    pub fn ticket_in(root: &Path) -> PathBuf {
        root.join("unseal.ticket")
    }

    /// The audit trails of the node with this data directory.
    pub fn audit_in(root: &Path) -> PathBuf {
        root.join("audit")
    }

    /// The disk reserve of the node with this data directory.
    pub fn reserve_in(root: &Path) -> PathBuf {
        root.join("reserve")
    }

    /// Exists while a bootstrap or restore is in progress.
    pub fn bootstrap_marker(&self) -> PathBuf {
        self.root.join("bootstrap.pending")
    }

    /// Exists from the decision to recover the cluster on this node until it is recovered.
    pub fn recovery(&self) -> PathBuf {
        self.root.join("recovery.pending")
    }

    /// The keyring of a snapshot file while it is being checked.
    pub fn tried_keyring(&self) -> PathBuf {
        self.root.join("keyring.tried")
    }

    /// The sealed private key of a node that is joining.
    pub fn joining_key(&self) -> PathBuf {
        self.root.join("joining.key")
    }

    /// Replaces `path` by `bytes` atomically. Durable on return.
    pub fn replace(path: &Path, bytes: &[u8]) -> Result<(), NodeError> {
        Self::replace_by(path, |mut file| file.write_all(bytes).map_err(NodeError::file("cannot write", path)))
    }

    /// As [`DataDirectory::replace`], but `write` produces the contents.
    pub fn replace_by(path: &Path, write: impl FnOnce(&File) -> Result<(), NodeError>) -> Result<(), NodeError> {
        // Appends to the whole name: `app.new` beside `app.json` may be another file.
        let mut temporary = path.as_os_str().to_owned();
        temporary.push(".new");
        let temporary = PathBuf::from(temporary);
        let file = OpenOptions::new()
            .create(true)
            .write(true)
            .truncate(true)
            .mode(0o600)
            .open(&temporary)
            .map_err(NodeError::file("cannot create", &temporary))?;
        // `mode` applies only to a new file, and this one may be left from an earlier attempt.
        file.set_permissions(Permissions::from_mode(0o600)).map_err(NodeError::file("cannot protect", &temporary))?;

        write(&file)?;
        file.sync_all().map_err(NodeError::file("cannot write", &temporary))?;
        faults::point("node.file.written");

        std::fs::rename(&temporary, path).map_err(NodeError::file("cannot replace", path))?;
        faults::point("node.file.renamed");
        sync_parent(path)
    }

    /// As [`DataDirectory::replace`], with checksums in a second file. That one is written first, and holds the checksums of the previous
    /// and the new content, so that it is valid at each moment.
    pub fn replace_summed(path: &Path, bytes: &[u8]) -> Result<(), NodeError> {
        let previous = std::fs::read(path).map(|previous| sum_of(&previous) + "\n").unwrap_or_default();
        Self::replace(&sums(path), format!("{previous}{}\n", sum_of(bytes)).as_bytes())?;
        Self::replace(path, bytes)
    }

    /// Removes a file and its checksums. Durable on return.
    pub fn remove_summed(path: &Path) -> Result<(), NodeError> {
        Self::remove(path)?;
        Self::remove(&sums(path))
    }

    /// False if the checksums prove that `bytes`, read from `path`, are damaged. Checksums that are missing or damaged
    /// themselves prove nothing.
    pub fn is_whole(path: &Path, bytes: &[u8]) -> bool {
        let text = std::fs::read(sums(path)).unwrap_or_default();
        let lines: Vec<&[u8]> = text.trim_ascii_end().split(|byte| *byte == b'\n').collect();
        let actual = sum_of(bytes);
        let is_sum = |line: &&[u8]| line.len() == actual.len() && line.iter().all(u8::is_ascii_hexdigit);
        // Any change of the file changes nearly all digits. A few digits differ only if the checksum has changed.
        let fits = |line: &&[u8]| line.iter().zip(actual.bytes()).filter(|(one, other)| **one == *other).count() >= 48;
        !lines.last().is_some_and(is_sum) || lines.iter().any(fits)
    }

    /// True if the file has its checksum, exactly.
    pub fn has_sum(path: &Path) -> bool {
        let (Ok(bytes), Ok(sums)) = (std::fs::read(path), std::fs::read_to_string(sums(path))) else { return false };
        sums.lines().any(|sum| sum == sum_of(&bytes))
    }

    /// Removes the directory `path` if it exists. Durable on return.
    pub fn remove_directory(path: &Path) -> Result<(), NodeError> {
        match std::fs::remove_dir_all(path) {
            Ok(()) => sync_parent(path),
            Err(cause) if cause.kind() == std::io::ErrorKind::NotFound => Ok(()),
            Err(cause) => Err(NodeError::file("cannot remove", path)(cause)),
        }
    }

    /// Removes the file `path` if it exists. Durable on return.
    pub fn remove(path: &Path) -> Result<(), NodeError> {
        match std::fs::remove_file(path) {
            Ok(()) => sync_parent(path),
            Err(cause) if cause.kind() == std::io::ErrorKind::NotFound => Ok(()),
            Err(cause) => Err(NodeError::file("cannot remove", path)(cause)),
        }
    }
}

/// The file with the checksums of `path`.
fn sums(path: &Path) -> PathBuf {
    path.with_extension("sum")
}

fn sum_of(bytes: &[u8]) -> String {
    hex::encode(crypto::sha256(bytes))
}

/// Syncs the parent directory of `path`, which makes a rename or removal durable.
fn sync_parent(path: &Path) -> Result<(), NodeError> {
    let directory = path.parent().expect("a file of the data directory is in a directory");
    File::open(directory).and_then(|directory| directory.sync_all()).map_err(NodeError::file("cannot sync", directory))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_of_another_user_is_rejected() {
        let temp = tempfile::tempdir().expect("temp");
        let root = temp.path().join("data");
        drop(DataDirectory::open(&root).expect("new"));
        let other = rustix::process::geteuid().as_raw() + 1;
        let rejected = DataDirectory::open_as(&root, other).expect_err("another's").to_string();
        assert!(rejected.contains("run the node as that user"), "{rejected}");
    }

    #[test]
    fn a_directory_has_one_owner() {
        let temp = tempfile::tempdir().expect("temp");
        let root = temp.path().join("data");
        let first = DataDirectory::open(&root).expect("free");
        assert!(matches!(DataDirectory::open(&root), Err(NodeError::InUse { .. })));
        drop(first);
        DataDirectory::open(&root).expect("free again");
    }

    #[test]
    fn a_directory_that_others_may_enter_is_rejected() {
        let temp = tempfile::tempdir().expect("temp");
        let root = temp.path().join("data");
        drop(DataDirectory::open(&root).expect("made 0700"));
        std::fs::set_permissions(&root, Permissions::from_mode(0o750)).expect("chmod");
        let error = DataDirectory::open(&root).expect_err("others may enter");
        assert!(error.to_string().contains("mode is 750"), "{error}");
    }

    #[test]
    fn only_the_owner_can_access_a_replaced_file() {
        let temp = tempfile::tempdir().expect("temp");
        let path = temp.path().join("file");
        for content in ["first", "second, longer"] {
            DataDirectory::replace(&path, content.as_bytes()).expect("written");
            assert_eq!(std::fs::read_to_string(&path).expect("there"), content);
        }
        assert_eq!(std::fs::metadata(&path).expect("there").permissions().mode() & 0o777, 0o600);
        DataDirectory::remove(&path).expect("removed");
        DataDirectory::remove(&path).expect("removing twice is no error");
        assert!(!path.exists());
    }

    #[test]
    fn checksums_detect_a_damaged_file() {
        let temp = tempfile::tempdir().expect("temp");
        let path = temp.path().join("identity.json");
        std::fs::write(&path, "earlier").expect("written");
        assert!(DataDirectory::is_whole(&path, b"earlier"), "without checksums");
        DataDirectory::replace_summed(&path, b"first").expect("written");
        assert!(
            DataDirectory::is_whole(&path, b"first") && DataDirectory::is_whole(&path, b"earlier"),
            "a crash may leave the previous version"
        );
        assert!(!DataDirectory::is_whole(&path, b"fIrst"));
        DataDirectory::replace_summed(&path, b"second").expect("written");
        assert!(DataDirectory::is_whole(&path, b"second") && !DataDirectory::is_whole(&path, b"earlier"));
    }

    #[test]
    fn damaged_checksums_condemn_no_whole_file() {
        let temp = tempfile::tempdir().expect("temp");
        let path = temp.path().join("identity.json");
        for content in ["first", "second"] {
            DataDirectory::replace_summed(&path, content.as_bytes()).expect("written");
        }
        let whole = std::fs::read(sums(&path)).expect("read");
        assert!(DataDirectory::has_sum(&path));

        let flipped = (0..whole.len() * 8).map(|bit| {
            let mut bytes = whole.clone();
            bytes[bit / 8] ^= 1 << (bit % 8);
            bytes
        });
        for damaged in flipped.chain([Vec::new(), vec![0; 130], whole[..100].to_vec()]) {
            std::fs::write(sums(&path), &damaged).expect("written");
            assert!(DataDirectory::is_whole(&path, b"second"), "{damaged:?}");
        }
        assert!(!DataDirectory::has_sum(&path));
    }
}
