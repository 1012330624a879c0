//! Limits of this crate, each with its reason.

use std::time::Duration;

/// Size of the frames of a snapshot: large enough to make their headers cheap, small enough to hold several in memory.
pub(crate) const SNAPSHOT_FRAME_BYTES: usize = 64 * 1024;

/// Maximum size of a frame. Rows are far smaller, so a larger length means damage, and no memory is reserved for it.
pub(crate) const SNAPSHOT_FRAME_BYTES_MAX: usize = 64 * 1024 * 1024;

/// A snapshot up to this size is written without a pause.
pub(crate) const SNAPSHOT_UNPACED_BYTES: usize = 16 * 1024 * 1024;

/// The rest is written and synced in steps of this size. A sync of the log waits for one step at most.
pub(crate) const SNAPSHOT_STEP_BYTES: usize = 4 * 1024 * 1024;

/// The pause after a step is this many times as long as the step, which leaves a snapshot a tenth of a core.
pub(crate) const SNAPSHOT_PAUSE_FACTOR: u32 = 9;

/// Longest pause after a step: about two minutes for each GiB. The log is not purged meanwhile.
pub(crate) const SNAPSHOT_PAUSE_MAX: Duration = Duration::from_millis(500);

/// Size of the batches in which a scrub reads the log.
pub(crate) const SCRUB_BYTES: usize = 1024 * 1024;

/// Rows that a scrub or a rekey reads at once. A commit waits for the write of one such page at most.
pub(crate) const PAGE_ROWS: usize = 1_000;

/// A page of large rows ends at this size.
pub(crate) const PAGE_BYTES: usize = 256 * 1024;

/// Longest pause of a rekey after a page. It notices no stop meanwhile.
pub(crate) const REKEY_PAUSE_MAX: Duration = Duration::from_millis(50);

/// A rekey waits this long for old files that are in use. Then it returns, so that its caller can report the delay.
pub(crate) const OLD_FILES_WAIT_MAX: Duration = Duration::from_secs(30);

/// How often it looks at them. Most views end within this time.
pub(crate) const OLD_FILES_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Default of [`crate::rocks::RocksOptions::block_cache_bytes`]: the hot rows of a key service are few and small.
pub(crate) const BLOCK_CACHE_BYTES: usize = 32 * 1024 * 1024;

/// An SST file's index stores one in this many keys whole, and prefix-compresses the others. That takes a third of the
/// space, and is as fast.
pub(crate) const INDEX_RESTART_INTERVAL: i32 = 4;
/// Share of a memtable's memory for its Bloom filter.
pub(crate) const MEMTABLE_FILTER_RATIO: f64 = 0.01;
/// Default of [`crate::rocks::RocksOptions::memtables_bytes`]: replication reads recent log entries from them.
pub(crate) const MEMTABLES_BYTES: usize = 32 * 1024 * 1024;

/// Memtables of one column family. Writes continue in the next one while others are flushed.
pub(crate) const MEMTABLES_MAX: i32 = 4;

/// RocksDB's `bottommost_file_compaction_delay`. Without it, each new file of the last level is rewritten at once, only
/// to clear its sequence numbers. After this delay, a busy node has already purged or merged the file.
pub(crate) const REWRITE_DELAY_SECONDS: u32 = 3_600;

/// Number of level-0 files of the tables that triggers a compaction. They are small and span all tables, so each
/// compaction rewrites the whole next level.
pub(crate) const LEVEL_ZERO_FILES: i32 = 8;

/// Size of the blocks of the Raft log, which is read in order.
pub(crate) const LOG_BLOCK_BYTES: usize = 64 * 1024;

/// Size of the write-ahead log at which memtables are flushed. Bounds the time of a start.
pub(crate) const WAL_BYTES_MAX: u64 = 64 * 1024 * 1024;

/// Files that RocksDB keeps open: far below the usual limit of 1,024 per process.
pub(crate) const OPEN_FILES_MAX: i32 = 256;

/// The cache of open files has two shards. RocksDB pins up to a quarter of [`OPEN_FILES_MAX`], which can fill one of its default 64
/// shards. Each read of another file of that shard would then open it again, and load its whole index and filter.
pub(crate) const OPEN_FILES_SHARD_BITS: i32 = 1;

/// Threads of RocksDB for flushes and compactions.
pub(crate) const BACKGROUND_JOBS_MAX: i32 = 2;

/// Files are written back in steps of this size, so that a big compaction does not delay the sync of the log.
pub(crate) const BYTES_PER_SYNC: u64 = 1024 * 1024;

/// Number of RocksDB's own log files.
pub(crate) const INFO_LOGS_MAX: usize = 2;

/// Size of one of RocksDB's own log files.
pub(crate) const INFO_LOG_BYTES_MAX: usize = 4 * 1024 * 1024;

/// Pause before a deleted directory or write-ahead log is replaced, in which a running `rm -r` ends.
pub(crate) const RESTORE_PAUSE: Duration = Duration::from_millis(100);

/// Passes over the files before their restoration fails. One deletion takes two or three.
pub(crate) const RESTORE_PASSES_MAX: usize = 16;
