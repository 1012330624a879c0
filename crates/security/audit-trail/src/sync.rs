//! Syncs files and directories. Callers can distinguish a failed sync from other errors.

use std::fmt::{self, Display, Formatter};
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;

/// A failed fsync. It must not be retried: the kernel reports lost writes once, and the next one succeeds without them.
#[derive(Debug)]
struct FailedSync(io::Error);

impl Display for FailedSync {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        write!(formatter, "a sync failed: {}", self.0)
    }
}

impl std::error::Error for FailedSync {}

/// Syncs the content of a file.
pub(crate) fn sync(file: &File) -> io::Result<()> {
    file.sync_data().map_err(failed)
}

/// Syncs the names in a directory. Some file systems do not write new names when only the data is synced.
pub(crate) fn sync_directory(directory: &Path) -> io::Result<()> {
    File::open(directory)?.sync_all().map_err(failed)
}

/// Replaces a file atomically. Durable on return.
pub(crate) fn replace(path: &Path, content: &[u8]) -> io::Result<()> {
    let draft_path = path.with_extension("new");
    let mut draft = OpenOptions::new().create(true).truncate(true).write(true).mode(0o600).open(&draft_path)?;
    draft.write_all(content)?;
    sync(&draft)?;

    fs::rename(&draft_path, path)?;
    sync_directory(path.parent().expect("a file is in a directory"))
}

fn failed(cause: io::Error) -> io::Error {
    io::Error::new(cause.kind(), FailedSync(cause))
}

/// True if an error of an [`Archive`](crate::Archive) is a failed sync. Then records can be lost that seem to be on disk.
pub fn is_failed_sync(error: &io::Error) -> bool {
    error.get_ref().is_some_and(|inner| inner.is::<FailedSync>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_failed_sync_is_one() {
        let device = File::open("/dev/null").unwrap();
        assert!(is_failed_sync(&sync(&device).unwrap_err()), "devices cannot be synced");

        // Here the open fails, before any sync.
        assert!(!is_failed_sync(&sync_directory(Path::new("/no/such/folder")).unwrap_err()));
        sync_directory(&std::env::temp_dir()).unwrap();
    }
}
