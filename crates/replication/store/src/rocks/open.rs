//! Opens a directory. Initializes a new one, and removes leftovers of a crash from an old one.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::sync::Arc;

use rocksdb::{Cache, ColumnFamilyDescriptor, Options};

use super::file_guard::FileGuard;
use super::high_water::HighWater;
use super::layout::{self, Current, Directory, family, own_key};
use super::log::Log;
use super::options::RocksOptions;
use super::records::SyncedRecords;
use super::snapshots::Snapshots;
use super::tables::Tables;
use super::{Db, files, headers, preview, records};
use crate::{StoreError, checksum};

/// The parts of an engine.
pub(super) struct Opened {
    pub(super) log: Log,
    pub(super) tables: Tables,
    pub(super) snapshots: Snapshots,
    pub(super) synced_records: SyncedRecords,
    pub(super) guard: Arc<FileGuard>,
    pub(super) db: Arc<Db>,
    pub(super) family: Options,
}

/// Opens a directory.
pub(super) fn open(root: &Path, options: &RocksOptions) -> Result<Opened, StoreError> {
    let directory = Directory::new(root);
    files::create_directory(directory.root())?;
    files::create_directory(&directory.snapshots())?;

    let cache = options.cache();
    let (db, families) = open_database(&directory, options, &cache)?;
    let family = options.tables_family(&cache);
    let db = Arc::new(db);
    check_form(&db)?;

    let current = read_current(&db)?;
    drop_stale_tables(&db, &families, current, &family)?;
    remove_stale_snapshots(&directory, current)?;

    let snapshots = Snapshots::open(db.clone(), directory.clone(), current)?;
    let guard = Arc::new(FileGuard::open(db.clone(), directory.clone())?);
    Ok(Opened {
        log: Log::open(db.clone(), HighWater::open(&directory.high_water())?, guard.clone())?,
        tables: Tables::open(db.clone(), current.generation),
        synced_records: SyncedRecords::new(HighWater::open(&directory.synced_records())?),
        snapshots,
        guard,
        db,
        family,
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
    let mut names = BTreeSet::from([family::DEFAULT, family::LOG, family::RECORDS].map(str::to_owned));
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
fn open_error(cause: &rocksdb::Error) -> StoreError {
    match StoreError::engine("open the database", cause) {
        StoreError::Damaged { .. } if !cause.to_string().contains('/') => {
            StoreError::damaged(format!("the write-ahead log ({cause})"))
        }
        other => other,
    }
}

/// Rejects a later format. Writes the format record of a new database, and marks a legacy database as mixed.
fn check_form(db: &Db) -> Result<(), StoreError> {
    let place = own_key::FORM.as_bytes();
    let stored = db.get(place).map_err(StoreError::during("read a record"))?.unwrap_or_default();
    preview::check_form(&stored)?;

    let next = match records::get_number(db, own_key::FORM)? {
        None => checksum::seal(place, &layout::FORM.to_be_bytes()),
        Some(layout::FORM) if checksum::is_legacy(place, &stored) => {
            let form = layout::FORM_MIXED.to_be_bytes();
            [checksum::legacy(place, &form), form].concat()
        }
        Some(_) => return Ok(()),
    };
    db.put_opt(place, next, &records::synced()).map_err(StoreError::during("write a record"))
}

pub(super) fn read_current(db: &Db) -> Result<Current, StoreError> {
    let Some(value) = records::get(db, own_key::CURRENT)? else { return Ok(Current::default()) };
    Current::from_bytes(&value).ok_or_else(|| StoreError::damaged("the record current"))
}

/// Drops all generations except the current one. The first open creates it.
fn drop_stale_tables(
    db: &Db,
    families: &BTreeSet<String>,
    current: Current,
    family: &Options,
) -> Result<(), StoreError> {
    let kept = family::tables(current.generation);
    for name in families.iter().filter(|name| family::is_tables(name) && **name != kept) {
        db.drop_cf(name).map_err(StoreError::during("drop former tables"))?;
    }

    if db.cf_handle(&kept).is_some() {
        return Ok(());
    }
    if current.generation > 0 {
        return Err(StoreError::damaged("the database, which lacks its tables,"));
    }
    db.create_cf(&kept, family).map_err(StoreError::during("make the tables"))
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
