//! The journal of a node: records that are not in a block yet, one to a line.

use crate::limits::BLOCK_BYTES;
use crate::record::lines;
use crate::sync::{replace, sync_directory};
use rustix::fs::{FallocateFlags, fallocate};
use serde_json::value::RawValue;
use std::fs::{File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::time::Instant;

/// The file extension of journals.
pub(crate) const EXTENSION: &str = "journal";

/// The journal that the node writes to.
pub(crate) struct Journal {
    /// The number of the block that it becomes.
    pub number: u64,
    pub path: PathBuf,
    file: File,
    /// Its length in bytes.
    pub length: u64,
    /// The synced length in bytes. Peers get only this part, so that they never have records that this node can lose.
    pub synced: u64,
    /// When it got its first record.
    pub since: Option<Instant>,
    /// True while the node stops. Later records would be in no trail.
    pub is_closed: bool,
}

impl Journal {
    /// Creates an empty journal. Its name is on disk on return.
    pub(crate) fn create(path: &Path, number: u64) -> io::Result<Self> {
        let file = OpenOptions::new().create(true).read(true).append(true).mode(0o600).open(path)?;
        file.set_len(0)?;

        // Reserved space lets calls succeed for a while on a full disk. If reserving fails, they only fail sooner.
        let _ = fallocate(&file, FallocateFlags::KEEP_SIZE, 0, 2 * BLOCK_BYTES);

        sync_directory(path.parent().expect("a journal is in a directory"))?;
        Ok(Self { number, path: path.to_owned(), file, length: 0, synced: 0, since: None, is_closed: false })
    }

    /// Appends a line without syncing. The line survives a crash of the process, but not a power loss.
    pub(crate) fn append(&mut self, line: &[u8]) -> io::Result<()> {
        if self.is_closed {
            return Err(io::Error::other("the node has ended its audit trail"));
        }

        if let Err(cause) = self.file.write_all(line) {
            let _ = self.file.set_len(self.length); // remove the partial line
            return Err(cause);
        }

        self.length += line.len() as u64;
        self.since.get_or_insert_with(Instant::now);
        Ok(())
    }

    /// Writes the file again if another program has deleted it, and returns true then.
    pub(crate) fn restore(&mut self) -> io::Result<bool> {
        if self.is_closed || self.path.exists() {
            return Ok(false);
        }

        let mut content = vec![0; self.length as usize];
        self.file.read_exact_at(&mut content, 0)?;
        replace(&self.path, &content)?;
        self.file = OpenOptions::new().read(true).append(true).open(&self.path)?;
        Ok(true)
    }

    /// The file to sync, and its length. `None` if everything is on disk.
    pub(crate) fn unsynced(&self) -> io::Result<Option<(File, u64)>> {
        if self.synced == self.length {
            return Ok(None);
        }
        Ok(Some((self.file.try_clone()?, self.length)))
    }
}

/// Removes the zeros that a power failure can leave at the end of a journal. A copy then fetches that part again.
pub(crate) fn truncate_unwritten(path: &Path) -> io::Result<()> {
    let content = std::fs::read(path)?;
    let written = content.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1);
    if written == content.len() {
        return Ok(());
    }
    OpenOptions::new().write(true).open(path)?.set_len(written as u64)
}

/// The complete lines of a journal. Any other one is damaged, or was cut off when the process or machine stopped.
pub(crate) fn whole_lines(journal: &[u8]) -> Vec<u8> {
    lines(journal).filter(|line| is_whole(line)).collect::<Vec<_>>().concat()
}

/// True if a line has the beginning and the end of a record.
pub(crate) fn is_whole(line: &[u8]) -> bool {
    line.starts_with(b"{") && line.ends_with(b"}\n")
}

/// True for a line that was written to its end, and is no record now.
pub(crate) fn is_damaged(line: &[u8]) -> bool {
    line.ends_with(b"\n") && (!is_whole(line) || serde_json::from_slice::<&RawValue>(line).is_err())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_torn_end_is_no_record() {
        let rows: [(&[u8], &[u8]); 6] = [
            (b"", b""),
            (b"{1}\nz2}\n{3}\n", b"{1}\n{3}\n"),
            (b"{1}\n{2}\n", b"{1}\n{2}\n"),
            (b"{1}\n{2}", b"{1}\n"),
            (b"{1}\n{2", b"{1}\n"),
            (b"{1}\n\0\0\0\0{3}\n", b"{1}\n"),
        ];
        for (journal, expected) in rows {
            assert_eq!(whole_lines(journal), expected);
        }
    }
}
