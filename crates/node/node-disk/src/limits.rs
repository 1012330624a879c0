//! Every limit of this crate, with its reason.

use std::time::Duration;
use store::rocks::RocksOptions;

/// Interval of free space checks. A disk fills by gigabytes a second at most; the reserve is larger than what one interval
/// writes.
pub(crate) const DISK_SPACE_INTERVAL: Duration = Duration::from_millis(200);
/// Interval of free space checks while the disk has [`AMPLE_SPACE_BYTES`].
pub const AMPLE_SPACE_INTERVAL: Duration = Duration::from_secs(1);
/// Free bytes beyond the reserve that count as ample: more than is written in one [`AMPLE_SPACE_INTERVAL`].
pub(crate) const AMPLE_SPACE_BYTES: u64 = 8 << 30;
/// A disk is at least this many times as large as the memtables. The write-ahead log and each flush take as much space as they do.
pub(crate) const DISK_PER_MEMTABLES: u64 = 32;
/// The size of the memtables on the smallest disks.
pub(crate) const MEMTABLES_BYTES_MIN: u64 = 4 << 20;
/// What RocksDB allocates for its manifest.
pub(crate) const MANIFEST_BYTES: u64 = 4 << 20;

/// The first scrub begins this long after the start: the node has caught up by then.
pub const SCRUB_DELAY: Duration = Duration::from_secs(5);
/// Interval of further scrubs, which verify the checksums of all stored data. Bit rot is slow.
pub const SCRUB_INTERVAL: Duration = Duration::from_secs(24 * 3_600);

/// Memory of one database in a development cluster: a machine has one for each zone of each Region.
pub(crate) const DEV_ENGINE: RocksOptions =
    RocksOptions { block_cache_bytes: 8 * 1024 * 1024, memtables_bytes: 16 * 1024 * 1024 };

/// A disk with fewer free inodes counts as full. A flush, a compaction and a snapshot together create fewer files.
pub(crate) const FREE_INODES_MIN: u64 = 64;
