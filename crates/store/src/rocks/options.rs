//! The options of RocksDB. The defaults are small, because many nodes share a machine in development.

use rocksdb::{BlockBasedOptions, Cache, DBCompressionType, DBRecoveryMode, Options};

use super::layout::family;
use crate::limits;

/// Configurable sizes, in bytes.
#[derive(Debug, Clone)]
pub struct RocksOptions {
    /// Cache of blocks that were read, shared by all column families.
    pub block_cache_bytes: usize,
    /// Memory for writes that are not in files yet, all column families together.
    pub memtables_bytes: usize,
}

impl Default for RocksOptions {
    fn default() -> RocksOptions {
        RocksOptions { block_cache_bytes: limits::BLOCK_CACHE_BYTES, memtables_bytes: limits::MEMTABLES_BYTES }
    }
}

impl RocksOptions {
    /// Options of the database as a whole.
    pub(super) fn database(&self) -> Options {
        let mut options = Options::default();
        options.create_if_missing(true);
        options.create_missing_column_families(true);
        // A tail torn by a power cut was never acknowledged and may be dropped. Damage before the tail fails the open. The
        // default, point in time, would silently drop acknowledged entries after a damaged block. Absolute consistency would
        // refuse an ordinary torn tail. The high-water mark detects a synced tail that was lost.
        options.set_wal_recovery_mode(match faults::planted(faults::Bug::TruncatingRecovery) {
            false => DBRecoveryMode::TolerateCorruptedTailRecords,
            true => DBRecoveryMode::PointInTime,
        });
        options.set_track_and_verify_wals_in_manifest(true);
        options.set_paranoid_checks(true);
        // Writes go to the operating system at once, so that a killed process loses nothing. `flush_wal(true)` syncs them.
        options.set_manual_wal_flush(false);
        // An installation bypasses the write-ahead log. With this option, all families are flushed to files at the same point.
        options.set_atomic_flush(true);
        options.set_db_write_buffer_size(self.memtables_bytes);
        options.set_max_total_wal_size(limits::WAL_BYTES_MAX);
        options.set_max_open_files(limits::OPEN_FILES_MAX);
        options.set_max_background_jobs(limits::BACKGROUND_JOBS_MAX);
        options.set_bytes_per_sync(limits::BYTES_PER_SYNC);
        options.set_keep_log_file_num(limits::INFO_LOGS_MAX);
        options.set_max_log_file_size(limits::INFO_LOG_BYTES_MAX);
        options
    }

    /// The cache that all families share.
    pub(super) fn cache(&self) -> Cache {
        Cache::new_lru_cache(self.block_cache_bytes)
    }

    /// Options of the column family `name`.
    pub(super) fn family(&self, name: &str, cache: &Cache) -> Options {
        if name == family::LOG { self.log_family(cache) } else { self.tables_family(cache) }
    }

    /// The log is read by position and deleted soon, so filters and compression would cost more than they save.
    fn log_family(&self, cache: &Cache) -> Options {
        let mut blocks = BlockBasedOptions::default();
        blocks.set_block_cache(cache);
        // Files of the log do not overlap, so RocksDB would rewrite each at once, only to clear its sequence numbers.
        let delay = format!("bottommost_file_compaction_delay={}", limits::LOG_REWRITE_DELAY_SECONDS);
        let options = Options::default().get_options_from_string(delay).expect("RocksDB has this option");
        let mut options = self.any_family(options, &blocks);
        options.set_compression_type(DBCompressionType::None);
        options
    }

    /// Options of the tables, and of the small records beside them.
    pub(super) fn tables_family(&self, cache: &Cache) -> Options {
        let mut blocks = BlockBasedOptions::default();
        blocks.set_block_cache(cache);
        blocks.set_bloom_filter(10.0, false);
        // Open files hold their index and filter in memory: 1.6 bytes for each row. In the cache, those of a large file would take
        // more than a shard. In parts that fit there, each lookup would search for its part first, in the index and in the filter.
        blocks.set_cache_index_and_filter_blocks(false);
        blocks.set_index_block_restart_interval(limits::INDEX_RESTART_INTERVAL);
        let mut options = self.any_family(Options::default(), &blocks);
        options.set_compression_type(DBCompressionType::Lz4);
        // A third of a call's lookups are for rows that do not exist, such as the outcome of an earlier attempt.
        options.set_memtable_prefix_bloom_ratio(limits::MEMTABLE_FILTER_RATIO);
        options.set_memtable_whole_key_filtering(true);
        options
    }

    fn any_family(&self, mut options: Options, blocks: &BlockBasedOptions) -> Options {
        options.set_block_based_table_factory(blocks);
        options.set_write_buffer_size(self.memtables_bytes / 2);
        options.set_max_write_buffer_number(limits::MEMTABLES_MAX);
        options.set_paranoid_checks(true);
        options
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rocksdb::{DB, WaitForCompactOptions};

    #[test]
    fn a_new_file_of_the_log_is_not_rewritten() {
        let (options, directory) = (RocksOptions::default(), tempfile::tempdir().unwrap());
        let families = [(family::LOG, options.log_family(&options.cache()))];
        let db = DB::open_cf_with_opts(&options.database(), directory.path(), families).unwrap();
        let log = db.cf_handle(family::LOG).unwrap();
        let files = || db.live_files().unwrap().into_iter().map(|file| file.name).collect::<Vec<_>>();
        db.put_cf(&log, [1], "entry").unwrap();
        db.flush_cf(&log).unwrap();
        let flushed = files();
        db.put_cf(&log, [2], "entry").unwrap();
        drop(db.snapshot()); // as after every read
        db.wait_for_compact(&WaitForCompactOptions::default()).unwrap();
        assert_eq!((flushed.len(), files()), (1, flushed));
    }
}
