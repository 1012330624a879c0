//! Marks a directory that lacks records of other nodes, so that no reader takes it for the whole cluster's.

use crate::archive::remove_if_exists;
use crate::sync::sync_directory;
use crate::{Archive, TrailName};
use std::fs::File;
use std::io;
use std::path::Path;
use std::sync::atomic::Ordering;

/// An empty file. Earlier releases copy every trail to every node, and ignore it.
const MARKER: &str = "partial";

/// True if the node of this directory is no keeper, or has not copied the other nodes' trails yet.
pub fn is_partial(directory: &Path) -> bool {
    directory.join(MARKER).exists()
}

impl Archive {
    /// As [`is_partial`], without reading the disk.
    pub fn is_partial(&self) -> bool {
        self.is_partial.load(Ordering::Acquire)
    }

    /// Sets or clears the mark, durably.
    ///
    /// # Errors
    /// When the directory cannot be written.
    pub fn set_partial(&self, is_partial: bool) -> io::Result<()> {
        let marker = self.directory().join(MARKER);
        if is_partial {
            File::create(&marker)?;
        } else {
            remove_if_exists(&marker)?;
        }
        sync_directory(self.directory())?;

        self.is_partial.store(is_partial, Ordering::Release);
        Ok(())
    }

    /// The lowest block that this node has of a trail.
    pub fn first_block(&self, trail: &TrailName) -> Option<u64> {
        self.above(trail, 0)
    }

    /// Deletes the old part of a copy that was not updated for longer than a keeper's retention. `first_kept` is the
    /// first block that has not expired there. Verification would report the expired blocks after that part as missing.
    ///
    /// # Errors
    /// When a file cannot be deleted.
    pub fn remove_stale_copy(&self, trail: &TrailName, first_kept: u64) -> io::Result<()> {
        match self.trails_mut().get_mut(trail).filter(|_| trail != self.own()) {
            Some(store) => {
                store.ledger.expired = store.ledger.expired.max(first_kept.saturating_sub(1));
                store.save_ledger()?;
                store.remove_before_gap(first_kept)
            }
            None => Ok(()),
        }
    }
}
