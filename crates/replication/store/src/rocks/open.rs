//! Opens a directory. Initializes a new one, and removes leftovers of a crash from an old one.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::sync::Arc;

use rocksdb::{Cache, ColumnFamilyDescriptor, WriteBatch};

use super::encryption::{DiskKeys, Encryption, log_generation};
use super::file_guard::FileGuard;
use super::generation::{Generation, drop_family};
use super::high_water::HighWater;
use super::layout::{self, Current, Directory, family, own_key};
use super::log::Log;
use super::options::RocksOptions;
use super::records::Records;
use super::snapshots::Snapshots;
use super::tables::Tables;
use super::{Db, files, headers, preview, records};
use crate::{StoreError, checksum};

/// The parts of an engine.
pub(super) struct Opened {
    pub(super) log: Log,
    pub(super) tables: Tables,
    pub(super) snapshots: Snapshots,
    pub(super) records: Records,
    pub(super) guard: Arc<FileGuard>,
    pub(super) db: Arc<Db>,
    pub(super) cache: Cache,
}

/// Opens a directory.
pub(super) fn open(root: &Path, options: &RocksOptions, keys: &DiskKeys) -> Result<Opened, StoreError> {
    let directory = Directory::new(root);
    files::create_directory(directory.root())?;
    files::create_directory(&directory.snapshots())?;

    let cache = options.cache();
    let (db, families) = open_database(&directory, options, &cache)?;
    let db = Arc::new(db);
    check_form(&db, keys)?;

    // Nothing is removed before the records have shown that the key is the right one.
    let codec = keys.codec(&db)?;
    let records = Records::new(db.clone(), codec.clone(), HighWater::open(&directory.synced_records())?);
    records.check()?;

    let current = read_current(&db)?;
    let tables = Generation::tables(current.generation, codec.clone());
    let log = Generation::log(log_generation(&db)?, codec.clone());
    for generation in [&log, &tables] {
        if !families.contains(&generation.name) {
            check_is_first(generation, &families)?;
            generation.create(&db, &options.family(&generation.name, &cache))?;
        }
    }
    drop_stale_generations(&db, &families, [&log.name, &tables.name])?;
    remove_stale_snapshots(&directory, current)?;

    let snapshots = Snapshots::open(db.clone(), directory.clone(), current, codec.key)?;
    let guard = Arc::new(FileGuard::open(db.clone(), directory.clone())?);
    Ok(Opened {
        log: Log::open(db.clone(), log, HighWater::open(&directory.high_water())?, guard.clone())?,
        tables: Tables::open(db.clone(), tables),
        records,
        snapshots,
        guard,
        db,
        cache,
    })
}

/// Opens the database. Returns it with the names of its column families. RocksDB needs the names of all existing families, and
/// creates missing ones.
fn open_database(
    directory: &Directory,
    options: &RocksOptions,
    cache: &Cache,
) -> Result<(Db, BTreeSet<String>), StoreError> {
    let path = directory.database();
    let database = options.database();
    let mut names = BTreeSet::from([family::DEFAULT, family::RECORDS].map(str::to_owned));
    // RocksDB writes this file last when it creates a database, and later replaces it atomically.
    if path.join("CURRENT").exists() {
        headers::check(&path)?;
        names.extend(Db::list_cf(&database, &path).map_err(StoreError::during("list the column families"))?);
    }

    let families = names.iter().map(|name| ColumnFamilyDescriptor::new(name, options.family(name, cache)));
    let db = Db::open_cf_descriptors(&database, &path, families).map_err(|cause| open_error(&cause))?;
    Ok((db, names))
}

/// RocksDB's errors have the path of the damaged file, except for the write-ahead log. So one without `/` is about it.
pub(super) fn open_error(cause: &rocksdb::Error) -> StoreError {
    match StoreError::engine("open the database", cause) {
        StoreError::Damaged { .. } if !cause.to_string().contains('/') => {
            StoreError::damaged(format!("the write-ahead log ({cause})"))
        }
        other => other,
    }
}

/// Rejects a later format. Writes the format record of a new database, and marks a legacy database as mixed.
fn check_form(db: &Db, keys: &DiskKeys) -> Result<(), StoreError> {
    let place = own_key::FORM.as_bytes();
    let stored = db.get(place).map_err(StoreError::during("read a record"))?.unwrap_or_default();
    preview::check_form(&stored)?;

    let mut batch = WriteBatch::default();
    match (records::get_number(db, own_key::FORM)?, &keys.current) {
        (None, _) if Encryption::read(db)?.is_some() => return Err(StoreError::damaged("the record form")),
        (None, None) => records::put(&mut batch, own_key::FORM, &layout::FORM.to_be_bytes()),
        (None, Some(key)) => Encryption { key_id: key.id(), log_generation: 0 }.put(&mut batch),
        (Some(layout::FORM), _) if checksum::is_legacy(place, &stored) => {
            let form = layout::FORM_MIXED.to_be_bytes();
            batch.put(place, [checksum::legacy(place, &form), form].concat());
        }
        (Some(_), _) => return Ok(()),
    }
    db.write_opt(batch, &records::synced()).map_err(StoreError::during("write a record"))
}

pub(super) fn read_current(db: &Db) -> Result<Current, StoreError> {
    let Some(value) = records::get(db, own_key::CURRENT)? else { return Ok(Current::default()) };
    Current::from_bytes(&value).ok_or_else(|| StoreError::damaged("the record current"))
}

/// A current generation may be missing only in a new database, which has no tables yet.
fn check_is_first(missing: &Generation, families: &BTreeSet<String>) -> Result<(), StoreError> {
    let is_first = [family::log(0), family::tables(0)].contains(&missing.name);
    if is_first && !families.iter().any(|name| family::is_tables(name)) {
        return Ok(());
    }
    let part = if family::is_log(&missing.name) { "log" } else { "tables" };
    Err(StoreError::damaged(format!("the database, which lacks its {part},")))
}

/// Drops what an interrupted installation or rekey has left.
fn drop_stale_generations(db: &Db, families: &BTreeSet<String>, current: [&String; 2]) -> Result<(), StoreError> {
    let generations = families.iter().filter(|name| family::is_log(name) || family::is_tables(name));
    generations.filter(|name| !current.contains(name)).try_for_each(|name| drop_family(db, name))
}

/// Removes all files except the current snapshot.
fn remove_stale_snapshots(directory: &Directory, current: Current) -> Result<(), StoreError> {
    let kept = directory.snapshot(current.snapshot);
    for file in fs::read_dir(directory.snapshots()).map_err(StoreError::during("list the snapshots"))? {
        let path = file.map_err(StoreError::during("list the snapshots"))?.path();
        if path != kept {
            files::remove(&path)?;
        }
    }
    Ok(())
}
