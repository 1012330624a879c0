//! The options of RocksDB. The defaults are small, because many nodes share a machine in development.
//!
//! `docs/decisions/0122-files-have-their-index-in-memory.md` has the reasons.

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
        // reject an ordinary torn tail. The high-water mark detects a synced tail that was lost.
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
        options.set_table_cache_num_shard_bits(limits::OPEN_FILES_SHARD_BITS);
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
        if family::is_log(name) { self.log_family(cache) } else { self.tables_family(cache) }
    }

    /// The log is read by position and deleted soon, so filters and compression would cost more than they save.
    fn log_family(&self, cache: &Cache) -> Options {
        let mut blocks = BlockBasedOptions::default();
        blocks.set_block_cache(cache);
        blocks.set_block_size(limits::LOG_BLOCK_BYTES);

        let mut options = self.any_family("", &blocks);
        // A purge cannot drop whole files from level 0, so compact at once. The files do not overlap, so they move
        // down without a rewrite.
        options.set_level_zero_file_num_compaction_trigger(1);
        options.set_compression_type(DBCompressionType::None);
        options
    }

    /// Options of the tables, and of the small records beside them.
    pub(super) fn tables_family(&self, cache: &Cache) -> Options {
        let mut blocks = BlockBasedOptions::default();
        blocks.set_block_cache(cache);
        blocks.set_bloom_filter(10.0, false);
        // Indexes and filters stay outside of the block cache, at 1.6 bytes per row. Those of a large file would not
        // fit into a cache shard, and partitioning them would add a search to each lookup.
        blocks.set_cache_index_and_filter_blocks(false);
        blocks.set_index_block_restart_interval(limits::INDEX_RESTART_INTERVAL);

        // The rows of a commit are sorted. The search for each one's place begins at the previous row of its table.
        let mut options = self.any_family("memtable_insert_with_hint_prefix_extractor=capped:1", &blocks);
        options.set_level_zero_file_num_compaction_trigger(limits::LEVEL_ZERO_FILES);
        options.set_compression_type(DBCompressionType::Lz4);
        // A third of a call's lookups are for rows that do not exist, such as the outcome of an earlier attempt.
        options.set_memtable_prefix_bloom_ratio(limits::MEMTABLE_FILTER_RATIO);
        options.set_memtable_whole_key_filtering(true);
        options
    }

    /// `text` has options without a setter, in RocksDB's syntax.
    fn any_family(&self, text: &str, blocks: &BlockBasedOptions) -> Options {
        // RocksDB would rewrite each new file of the last level at once, only to clear its sequence numbers.
        let text = format!("bottommost_file_compaction_delay={};{text}", limits::REWRITE_DELAY_SECONDS);
        let mut options = Options::default().get_options_from_string(text).expect("RocksDB has these options");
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
    fn a_new_file_is_not_rewritten_and_only_that_of_the_log_leaves_level_zero() {
        for (name, level) in [(family::LOG, 6), (&family::tables(0), 0)] {
            let options = RocksOptions::default();
            let directory = tempfile::tempdir().unwrap();
            let families = [(name, options.family(name, &options.cache()))];
            let db = DB::open_cf_with_opts(&options.database(), directory.path(), families).unwrap();
            let family = db.cf_handle(name).unwrap();
            let files = || db.live_files().unwrap().into_iter().map(|file| (file.name, file.level)).collect::<Vec<_>>();
            db.put_cf(&family, [1], "value").unwrap();
            db.flush_cf(&family).unwrap();
            let (flushed, _) = files().remove(0);
            db.put_cf(&family, [2], "value").unwrap();
            drop(db.snapshot()); // as after every read
            db.wait_for_compact(&WaitForCompactOptions::default()).unwrap();
            assert_eq!(files(), [(flushed, level)], "{name}");
        }
    }
}
