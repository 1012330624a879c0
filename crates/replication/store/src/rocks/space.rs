//! Measures the space of the files, and frees that of deleted data.

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use rocksdb::{AsColumnFamilyRef, BottommostLevelCompaction, CompactOptions};

use super::Db;
use super::held_file::if_found;
use crate::StoreError;

/// The unit of `st_blocks`.
const BLOCK_BYTES: u64 = 512;

/// The space of the files in a directory. It exceeds their lengths, because RocksDB allocates ahead.
pub(super) fn allocated_bytes(directory: &Path) -> Result<u64, StoreError> {
    let mut blocks = 0;
    for entry in fs::read_dir(directory).map_err(StoreError::during("list the files"))? {
        let metadata = if_found(entry.and_then(|entry| entry.metadata()))?;
        blocks += metadata.map_or(0, |metadata| metadata.blocks());
    }
    Ok(blocks * BLOCK_BYTES)
}

/// True if the disk of a snapshot file has room for its rows as tables, and for their compaction. `bytes` is its uncompressed size.
pub(super) fn has_room_to_load(snapshot: &Path, bytes: u64) -> Result<bool, StoreError> {
    Ok(free_bytes(snapshot)? >= 2 * bytes)
}

/// The free space of the disk that holds `path`.
pub(super) fn free_bytes(path: &Path) -> Result<u64, StoreError> {
    let disk = rustix::fs::statvfs(path).map_err(StoreError::during("measure the free space"))?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}

/// The size of the SST files of a column family.
pub(super) fn family_bytes(db: &Db, family: &impl AsColumnFamilyRef) -> Result<u64, StoreError> {
    let bytes = db.property_int_value_cf(family, "rocksdb.live-sst-files-size");
    Ok(bytes.map_err(StoreError::during("measure the files"))?.expect("RocksDB has this property"))
}

/// Flushes and rewrites a column family. By itself, RocksDB compacts only after further writes, which a full disk does not take.
pub(super) fn compact(db: &Db, family: &impl AsColumnFamilyRef) {
    // The last level keeps deleted rows that a view could still read when it was written.
    let mut options = CompactOptions::default();
    options.set_bottommost_level_compaction(BottommostLevelCompaction::ForceOptimized);
    db.compact_range_cf_opt(family, None::<&[u8]>, None::<&[u8]>, &options);
}

#[cfg(test)]
mod tests {
    use crate::suite::{RocksHarness, append};
    use crate::{Change, Engine};

    #[test]
    fn compact_frees_purged_entries_and_deleted_rows() {
        let harness = RocksHarness::new();
        let engine = &harness.engine;
        append(&**engine, 0..100).unwrap();
        engine.commit(vec![Change::Put(vec![1], vec![2])], vec![]).unwrap();
        engine.compact().unwrap();
        let before = engine.disk_usage().unwrap();
        assert!(before.log > 0 && before.tables > 0, "{before:?}");

        engine.purge_to(99).unwrap();
        engine.commit(vec![Change::Delete(vec![1])], vec![]).unwrap();
        engine.compact().unwrap();
        let after = engine.disk_usage().unwrap();
        assert!(after.log < before.log && after.tables == 0, "{after:?}");
    }
}
