//! The limits of this crate.

use std::time::Duration;
use store::rocks::RocksOptions;

/// Time to delete the objects of a save that failed. The rest stays in the bucket, and is useless.
pub(crate) const BACKUP_DISCARD_TIMEOUT: Duration = Duration::from_secs(5);
/// The changes that the dry run of a restore may stage. It needs about twice this memory, on a node that serves.
pub(crate) const DRY_RUN_BYTES_MAX: usize = 256 * 1024 * 1024;
/// How long a restore waits for a key from another Region.
pub(crate) const KEY_REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
/// Rows in one `NoteMergedRows` command, during a merge of lost writes.
pub(crate) const MERGED_ROWS_AT_ONCE: usize = 200;
/// The pause between two looks for a key that another Region sends.
pub(crate) const KEY_REQUEST_POLL: Duration = Duration::from_millis(200);
/// Memory of a temporary database, which a node opens beside its own.
pub(crate) const SCRATCH_ENGINE: RocksOptions =
    RocksOptions { block_cache_bytes: 8 * 1024 * 1024, memtables_bytes: 16 * 1024 * 1024 };
