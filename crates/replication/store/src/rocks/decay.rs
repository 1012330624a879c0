//! Notices changed bytes in the files that RocksDB reads only when it opens: `CURRENT`, the manifest and the write-ahead logs.
//!
//! These files only grow. So each check hashes what the previous one has seen once more, and then the rest.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::num::NonZeroU64;
use std::path::{Path, PathBuf};

use super::held_file::if_found;
use crate::StoreError;

const PIECE_BYTES: u64 = 1 << 20;

/// What the last check has read of each file.
#[derive(Default)]
pub(super) struct DecayCheck(BTreeMap<PathBuf, Beginning>);

#[derive(Clone, Copy, PartialEq, Eq)]
struct Beginning {
    bytes: u64,
    hash: u64,
}

impl DecayCheck {
    /// Returns the files that have changed. One is returned by each call, until RocksDB deletes it.
    pub(super) fn run(&mut self, database: &Path) -> Result<Vec<PathBuf>, StoreError> {
        let mut decayed = Vec::new();
        let mut seen = BTreeMap::new();
        for entry in fs::read_dir(database).map_err(StoreError::during("list the database"))? {
            let path = entry.map_err(StoreError::during("list the database"))?.path();
            let is_manifest = path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"MANIFEST-"));
            if !is_manifest && !is_write_ahead_log(&path) {
                continue;
            }
            // RocksDB may have deleted it since.
            let Some(now) = if_found(read_beginning(&path, u64::MAX))? else { continue };

            let before = self.0.get(&path).copied().unwrap_or(now);
            drop_from_cache(&path, NonZeroU64::new(before.bytes));
            if if_found(read_beginning(&path, before.bytes))?.is_some_and(|again| again != before) {
                decayed.push(path.clone());
                seen.insert(path, before);
            } else {
                seen.insert(path, now);
            }
        }
        self.0 = seen;

        // It is read again, because RocksDB may have begun another manifest.
        let current = database.join("CURRENT");
        let names_manifest = || {
            let text = fs::read_to_string(&current).unwrap_or_default();
            text.strip_suffix('\n').is_some_and(|name| name.starts_with("MANIFEST-") && database.join(name).exists())
        };
        if current.exists() && !names_manifest() && !names_manifest() {
            decayed.push(current);
        }
        Ok(decayed)
    }
}

/// Makes the next read of a file's first `bytes` come from the disk, or of all for `None`. The page cache would hide their decay.
pub fn drop_from_cache(path: &Path, bytes: Option<NonZeroU64>) {
    // The read that follows reports a file that cannot be opened. Other systems lack the call.
    #[cfg(target_os = "linux")]
    let _ = File::open(path).map(|file| rustix::fs::fadvise(file, 0, bytes, rustix::fs::Advice::DontNeed));
    #[cfg(not(target_os = "linux"))]
    let _ = (path, bytes);
}

pub(super) fn is_write_ahead_log(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "log")
}

fn read_beginning(path: &Path, bytes_max: u64) -> io::Result<Beginning> {
    let mut file = File::open(path)?.take(bytes_max);
    let mut beginning = Beginning { bytes: 0, hash: 0 };
    let mut piece = Vec::new();
    loop {
        piece.clear();
        let count = (&mut file).take(PIECE_BYTES).read_to_end(&mut piece)? as u64;
        beginning.bytes += count;
        beginning.hash = beginning.hash.rotate_left(1) ^ rapidhash::v3::rapidhash_v3(&piece);
        // A file that grows meanwhile must be cut into the same pieces next time.
        if count < PIECE_BYTES {
            return Ok(beginning);
        }
    }
}
