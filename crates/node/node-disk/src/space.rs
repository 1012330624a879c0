//! Free space on the disk of a data directory, and a reserve for a full disk.
//!
//! The reserve is an allocated file. The node deletes it when there is no space for its own files, and creates it again later.
//! New data never gets its space. A dev node has no reserve, since many share a machine.
//!
//! `docs/decisions/0014-a-full-disk-is-read-only.md` has the reasons.

use crate::directory::DataDirectory;
use crate::limits;
use node_base::{NodeError, pace};
use node_config::{Config, SealConfig};
use raft::{DiskSpace, Node};
use rustix::fs::{FallocateFlags, fallocate, statvfs};
use std::fs::{Metadata, OpenOptions};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use store::rocks::RocksOptions;
use tokio_util::sync::CancellationToken;

/// The unit in which stat(2) counts the blocks of a file.
const STAT_BLOCK_BYTES: u64 = 512;

/// The free space of one data directory.
#[derive(Debug)]
pub struct Space {
    root: PathBuf,
    /// Required free space, and the size of the reserve, in bytes; 0 switches the check off.
    threshold: u64,
    has_reserve: bool,
}

/// The room on a disk, in bytes.
#[derive(Debug, Clone, Copy)]
pub struct Room {
    /// The size to which the database can grow before the disk counts as full.
    pub database: u64,
    /// The same if the disk had no other files.
    pub database_max: u64,
    /// What a snapshot or a compaction may take for a moment in order to free space.
    pub temporary: u64,
    /// The size of the memtables, whose rows are in no table file yet.
    pub memtables: u64,
    /// The time until the next measurement.
    pub check_interval: Duration,
}

impl Space {
    /// Takes the threshold from `[limits] disk_reserve_bytes`. A development node keeps no reserve.
    pub fn new(config: &Config) -> Self {
        let threshold = config.limits.disk_reserve_bytes;
        let has_reserve = threshold > 0 && config.seal != SealConfig::Dev;
        Self { root: config.data_dir.clone(), threshold, has_reserve }
    }

    /// Classifies the free space. After a shortage, a quarter more than the threshold is required, so that the result does not
    /// flap.
    fn classify(&self, free: Option<u64>, previous: DiskSpace) -> DiskSpace {
        match free {
            Some(free) if free + self.held_reserve_bytes() < self.threshold / 4 * 3 => DiskSpace::Critical,
            Some(free) => {
                classify_with_hysteresis(free.saturating_sub(self.missing_reserve_bytes()), self.threshold, previous)
            }
            None => previous,
        }
    }

    /// Creates the reserve when there is space for it, and deletes it when there is hardly any left.
    fn maintain_reserve(&self, free: Option<u64>, room: DiskSpace) {
        if !self.has_reserve {
            return;
        }
        match (room, free) {
            // A sparse file is not created again: it would be sparse again.
            (DiskSpace::Enough, _) if self.reserve().is_none_or(|file| file.len() < self.threshold) => {
                self.create_reserve()
            }
            (_, Some(free)) if free < self.threshold / 2 => self.delete_reserve(),
            _ => {}
        }
    }

    /// Deletes the reserve: the node may need its space to start.
    pub fn delete_reserve(&self) {
        let path = DataDirectory::reserve_in(&self.root);
        if path.exists() {
            tracing::warn!(path = %path.display(), "the disk is full: deleted the reserve file");
            if let Err(cause) = DataDirectory::remove(&path) {
                tracing::error!(%cause, "failed to delete the reserve file");
            }
        }
    }

    /// Allocates the reserve file. After a failure, the next check tries again.
    fn create_reserve(&self) {
        let path = DataDirectory::reserve_in(&self.root);
        if let Err(cause) = allocate(&path, self.threshold) {
            tracing::debug!(%cause, "no reserve could be made");
            let _ = DataDirectory::remove(&path);
        }
    }

    /// The part of the free space that belongs to a missing reserve.
    fn missing_reserve_bytes(&self) -> u64 {
        if self.has_reserve { self.threshold.saturating_sub(self.held_reserve_bytes()) } else { 0 }
    }

    /// The space that the deletion of the reserve would free. ZFS allocates none.
    fn held_reserve_bytes(&self) -> u64 {
        self.reserve().map_or(0, |file| file.len().min(file.blocks() * STAT_BLOCK_BYTES))
    }

    fn reserve(&self) -> Option<Metadata> {
        std::fs::metadata(DataDirectory::reserve_in(&self.root)).ok()
    }

    /// Measures the room for a database that has `database_bytes` now. `None` if the check is off, or the disk is unknown.
    pub fn room(&self, database_bytes: u64) -> Option<Room> {
        let (size, free) = size_and_free(&self.root).filter(|_| self.threshold > 0)?;
        let reserve = if self.has_reserve { self.threshold } else { 0 };
        let memtables = memtables_bytes_max(size);
        // Two write-ahead logs exist during a flush.
        let unusable = self.threshold + 2 * memtables + limits::MANIFEST_BYTES;
        Some(Room {
            database: (free + database_bytes).saturating_sub(unusable + self.missing_reserve_bytes()),
            database_max: size.saturating_sub(unusable + reserve),
            temporary: free.saturating_sub(self.threshold / 4),
            memtables,
            check_interval: check_interval(Some(free), self.threshold),
        })
    }
}

fn classify_with_hysteresis(room: u64, threshold: u64, previous: DiskSpace) -> DiskSpace {
    let enough = match previous {
        DiskSpace::Enough => threshold,
        DiskSpace::Low | DiskSpace::Critical => threshold.saturating_add(threshold / 4),
    };
    if room >= enough { DiskSpace::Enough } else { DiskSpace::Low }
}

fn check_interval(free: Option<u64>, threshold: u64) -> Duration {
    // Subtract the required free space and the reserve, which may be missing. Each has the size `threshold`.
    let is_ample =
        free.is_some_and(|free| free.saturating_sub(threshold.saturating_mul(2)) >= limits::AMPLE_SPACE_BYTES);
    if is_ample { limits::AMPLE_SPACE_INTERVAL } else { limits::DISK_SPACE_INTERVAL }
}

/// The size of the memtables on a disk of this size.
pub(crate) fn memtables_bytes_max(disk_bytes: u64) -> u64 {
    let default = RocksOptions::default().memtables_bytes as u64;
    (disk_bytes / limits::DISK_PER_MEMTABLES).clamp(limits::MEMTABLES_BYTES_MIN, default)
}

/// Size and free space of the disk that holds a directory, in bytes. Without inodes for new files, none is free.
pub fn size_and_free(directory: &Path) -> Option<(u64, u64)> {
    let disk = statvfs(directory).ok()?;
    let free_blocks = if lacks_inodes(disk.f_files, disk.f_favail) { 0 } else { disk.f_bavail };
    Some((disk.f_blocks.saturating_mul(disk.f_frsize), free_blocks.saturating_mul(disk.f_frsize)))
}

/// A file system that creates inodes as it needs them reports a total of 0.
fn lacks_inodes(total: u64, free: u64) -> bool {
    total > 0 && free < limits::FREE_INODES_MIN
}

fn allocate(path: &Path, bytes: u64) -> Result<(), NodeError> {
    let file = OpenOptions::new().create(true).truncate(true).write(true).mode(0o600).open(path);
    let file = file.map_err(NodeError::file("cannot create", path))?;
    let allocated = fallocate(&file, FallocateFlags::empty(), 0, bytes);
    allocated.map_err(|cause| NodeError::file("cannot reserve", path)(cause.into()))
}

/// Reports the free space to Raft at once, so that a node's first write sees it. The returned task goes on until `stop`.
pub fn watch(node: Arc<Node>, space: Space, stop: CancellationToken) -> impl Future<Output = ()> {
    let mut interval = report(&node, &space);
    async move {
        while stop.run_until_cancelled(pace::sleep(interval)).await.is_some() {
            interval = report(&node, &space);
        }
    }
}

/// Checks the free space once. Returns the time until the next check.
fn report(node: &Node, space: &Space) -> Duration {
    let free = size_and_free(&space.root).map(|(_, free)| free);
    let room = space.classify(free, node.disk_space());
    space.maintain_reserve(free, room);
    node.set_disk_space(room);
    metrics::gauge!("lockstep_disk_full").set(f64::from(u8::from(room != DiskSpace::Enough)));
    check_interval(free, space.threshold)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn free_space_is_judged_by_the_threshold_and_the_previous_state() {
        use DiskSpace::{Critical, Enough, Low};
        let temp = tempfile::tempdir().expect("temp");
        let space = Space { root: temp.path().to_owned(), threshold: 100, has_reserve: false };
        for (room, previous, expected) in [
            (100, Enough, Enough),
            (99, Enough, Low),
            (75, Enough, Low),
            (74, Enough, Critical),
            (0, Low, Critical),
            (75, Critical, Low),
            (124, Low, Low),
            (124, Critical, Low),
            (125, Low, Enough),
            (125, Critical, Enough),
        ] {
            assert_eq!(space.classify(Some(room), previous), expected, "{room} after {previous:?}");
        }
        assert_eq!(classify_with_hysteresis(0, 0, Low), Enough, "nothing is looked after");
    }

    #[test]
    fn only_a_disk_with_ample_space_is_checked_less_often() {
        for (free, millis) in [(None, 200), (Some(0), 200), (Some(9 << 30), 200), (Some(10 << 30), 1_000)] {
            assert_eq!(check_interval(free, 1 << 30), Duration::from_millis(millis), "{free:?}");
        }
    }

    #[test]
    fn a_sparse_reserve_is_missing_and_is_not_created_again() {
        let temp = tempfile::tempdir().expect("temp");
        let space = Space { root: temp.path().to_owned(), threshold: 1 << 20, has_reserve: true };
        let file = std::fs::File::create(DataDirectory::reserve_in(temp.path())).expect("created");
        file.set_len(1 << 20).expect("extended");
        space.maintain_reserve(Some(1 << 30), DiskSpace::Enough);
        assert_eq!(space.missing_reserve_bytes(), 1 << 20);
        assert_eq!(space.classify(Some(3 << 19), DiskSpace::Enough), DiskSpace::Low);
    }

    #[test]
    fn only_a_disk_that_counts_inodes_can_lack_them() {
        assert!(lacks_inodes(1_000, 3) && !lacks_inodes(1_000, 500) && !lacks_inodes(0, 0));
    }

    #[test]
    fn the_reserve_takes_room_and_gives_it_back() {
        let temp = tempfile::tempdir().expect("temp");
        let space = Space { root: temp.path().to_owned(), threshold: 1 << 20, has_reserve: true };
        let reserve = DataDirectory::reserve_in(temp.path());
        assert_eq!(space.missing_reserve_bytes(), 1 << 20);
        space.maintain_reserve(None, DiskSpace::Low);
        assert!(!reserve.exists());
        space.maintain_reserve(None, DiskSpace::Enough);
        assert_eq!((std::fs::metadata(&reserve).expect("made").len(), space.missing_reserve_bytes()), (1 << 20, 0));
        assert_eq!(space.classify(Some(0), DiskSpace::Enough), DiskSpace::Low);
        space.delete_reserve();
        assert!(!reserve.exists());
        assert_eq!(space.classify(Some(1 << 20), DiskSpace::Low), DiskSpace::Low);
    }
}
