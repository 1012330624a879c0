//! Keeps a running node from replacing files while another process reads its trails.
//!
//! The lock is advisory. Without it, as on a file system that has none, such a reader fails for a file that is gone.

use crate::Archive;
use rustix::fs::{FlockOperation, flock};
use rustix::io::Errno;
use std::fs::File;
use std::io;
use std::path::Path;

/// Waits until no node replaces files in `path`. The lock lasts as long as the result.
pub(crate) fn lock_for_reading(path: &Path) -> io::Result<Option<File>> {
    // An export can be a pipe, which must be opened only once.
    if !path.is_dir() {
        return Ok(None);
    }

    let opened = File::open(path)?;
    let _ = flock(&opened, FlockOperation::LockShared);
    Ok(Some(opened))
}

impl Archive {
    /// Makes `lockstep audit` wait as long as the result lasts. `None` while it is reading.
    ///
    /// # Errors
    /// When the directory cannot be opened.
    pub fn exclude_readers(&self) -> io::Result<Option<File>> {
        let opened = File::open(self.directory())?;
        let is_read = flock(&opened, FlockOperation::NonBlockingLockExclusive) == Err(Errno::WOULDBLOCK);
        Ok((!is_read).then_some(opened))
    }
}
