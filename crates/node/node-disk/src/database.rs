//! The database in the data directory, and its owner.
//!
//! A node without its log must not vote again under its old id. The database therefore names its owner.

use crate::directory::DataDirectory;
use crate::{limits, space};
use node_base::NodeError;
use node_config::{Config, SealConfig};
use std::sync::Arc;
use store::Engine;
use store::rocks::{DiskKeys, LostEntries, Preview, RocksEngine, RocksOptions};

/// The record in the database that names its owner.
const OWNER_RECORD: &str = "owner";

/// Opens the database of a data directory. Creates it when there is none.
///
/// # Errors
/// [`NodeError::Quarantine`] when synced log entries are missing, [`NodeError::Store`].
pub fn open(config: &Config, directory: &DataDirectory, keys: &DiskKeys) -> Result<Arc<dyn Engine>, NodeError> {
    let engine = RocksEngine::open_with_keys(&directory.database(), &options(config), keys)?;
    if let Some(LostEntries { synced, found }) = engine.lost_entries() {
        let found = found.map_or_else(|| "nothing".to_owned(), |found| format!("entry {found}"));
        return Err(distrusted(&format!("was synced up to entry {synced} and holds {found} now")));
    }
    Ok(Arc::new(engine))
}

/// Opens the database of a member. It must have one of the `owners`: there are several during a recovery.
///
/// # Errors
/// As [`open`]; [`NodeError::Quarantine`] also when the database is gone or belongs to another node.
pub fn open_owned(
    config: &Config,
    directory: &DataDirectory,
    keys: &DiskKeys,
    owners: &[Vec<u8>],
) -> Result<Arc<dyn Engine>, NodeError> {
    if !directory.database().exists() {
        return Err(distrusted("is gone"));
    }
    let engine = open(config, directory, keys)?;
    if !engine.record(OWNER_RECORD)?.is_some_and(|owner| owners.contains(&owner)) {
        return Err(distrusted("belongs to another node, or lost its first records"));
    }
    Ok(engine)
}

/// Records the owner in the database. Durable on return. Must come before the identity file, so that the database of every
/// member names its owner.
pub fn claim(engine: &dyn Engine, owner: &[u8]) -> Result<(), NodeError> {
    Ok(engine.put_record(OWNER_RECORD, owner, true)?)
}

/// Reads one row, and the values that name formats. Changes nothing on disk.
///
/// # Errors
/// [`NodeError::Store`] for a database of a later format.
pub fn preview(config: &Config, directory: &DataDirectory, row: &[u8], keys: &DiskKeys) -> Result<Preview, NodeError> {
    Ok(store::rocks::preview(&directory.database(), &options(config), row, keys)?)
}

/// The options of the database, for the size of this machine.
pub fn options(config: &Config) -> RocksOptions {
    let mut options = options_for_memory(config);
    if let Some((disk_bytes, _)) = space::size_and_free(&config.data_dir) {
        options.memtables_bytes = options.memtables_bytes.min(space::memtables_bytes_max(disk_bytes) as usize);
    }
    options
}

fn options_for_memory(config: &Config) -> RocksOptions {
    if config.seal == SealConfig::Dev {
        return limits::DEV_ENGINE;
    }

    // `fit` scales a size to the available memory. The floor is a development cluster's size, which tests cover.
    let defaults = RocksOptions::default();
    let minimum = limits::DEV_ENGINE;
    RocksOptions {
        block_cache_bytes: access::memory::fit(defaults.block_cache_bytes).max(minimum.block_cache_bytes),
        memtables_bytes: access::memory::fit(defaults.memtables_bytes).max(minimum.memtables_bytes),
    }
}

fn distrusted(what: &str) -> NodeError {
    NodeError::Quarantine(format!("the node's database {what}"))
}
