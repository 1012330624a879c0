//! Reads the parts of a database that name formats, without changing any file.
//!
//! A normal open moves the write-ahead log to table files, with this version's options. That must not happen to the data of a later
//! version.

use std::fs::{self, File};
use std::io::Read as _;
use std::path::Path;

use crypto::DiskValue;
use rocksdb::{ColumnFamilyDescriptor, Options};

use super::codec::Codec;
use super::encryption::{DiskKeys, Encryption, log_generation};
use super::layout::{self, Directory, family, own_key};
use super::open::{open_error, read_current};
use super::options::RocksOptions;
use super::{Db, headers};
use crate::{StoreError, checksum, snapshot};

/// The values in which the caller checks its own formats. Each is `None` if it is missing, unreadable, or under another key.
#[derive(Debug, Default)]
pub struct Preview {
    /// The meta value of the tables.
    pub meta: Option<Vec<u8>>,
    /// The last entry of the log.
    pub last_entry: Option<Vec<u8>>,
    /// The requested row of the tables.
    pub row: Option<Vec<u8>>,
    /// True if commit 40f41c3 created the database.
    pub is_legacy: bool,
    /// True if the database is under a disk key.
    pub is_encrypted: bool,
}

/// Checks the engine's own formats, and reads the caller's values. Ignores damage, which [`super::RocksEngine::open`] reports.
///
/// # Errors
/// [`StoreError::UnknownFormat`]
pub fn preview(root: &Path, options: &RocksOptions, row: &[u8], keys: &DiskKeys) -> Result<Preview, StoreError> {
    let directory = Directory::new(root);
    check_snapshots(&directory)?;

    let Ok(db) = open_read_only(&directory, options, options.database()) else { return Ok(Preview::default()) };
    let form = db.get(own_key::FORM).ok().flatten().unwrap_or_default();
    check_form(&form)?;

    let mut preview = Preview {
        is_legacy: checksum::is_legacy(own_key::FORM.as_bytes(), &form),
        is_encrypted: matches!(Encryption::read(&db), Ok(Some(_))),
        ..Preview::default()
    };
    if let Ok(codec) = keys.codec(&db) {
        preview.meta = read_meta(&db, &codec);
        preview.last_entry = read_last_entry(&db, &codec);
        preview.row = read_row(&db, &codec, row);
    }
    Ok(preview)
}

/// Rejects the stored record of a later format. Its checksum is not verified, because that format may have another one.
pub(super) fn check_form(stored: &[u8]) -> Result<(), StoreError> {
    match stored.last_chunk().map(|number| u64::from_be_bytes(*number)) {
        Some(found) if found > layout::FORM_ENCRYPTED => {
            Err(StoreError::UnknownFormat { what: "the database", found, known: layout::FORM_ENCRYPTED })
        }
        _ => Ok(()),
    }
}

fn check_snapshots(directory: &Directory) -> Result<(), StoreError> {
    for entry in fs::read_dir(directory.snapshots()).into_iter().flatten().flatten() {
        let mut magic = [0; 8];
        let is_complete = entry.path().extension().is_some_and(|extension| extension == "snapshot");
        if is_complete && File::open(entry.path()).and_then(|mut file| file.read_exact(&mut magic)).is_ok() {
            snapshot::check_format(magic)?;
        }
    }
    Ok(())
}

/// `database` has the options of the database as a whole.
pub(super) fn open_read_only(
    directory: &Directory,
    options: &RocksOptions,
    database: Options,
) -> Result<Db, StoreError> {
    let path = directory.database();
    if !path.join("CURRENT").exists() {
        return Err(StoreError::damaged("the database, which lacks the file CURRENT,"));
    }
    if !headers::are_readable(&path) {
        return Err(StoreError::damaged("a log of the database (a record of an unknown type)"));
    }

    let cache = options.cache();
    let names = Db::list_cf(&database, &path).map_err(StoreError::during("list the column families"))?;
    let families = names.iter().map(|name| ColumnFamilyDescriptor::new(name, options.family(name, &cache)));
    Db::open_cf_descriptors_read_only(&database, &path, families, false).map_err(|cause| open_error(&cause))
}

fn read_meta(db: &Db, codec: &Codec) -> Option<Vec<u8>> {
    let stored = db.get(own_key::META).ok()??;
    codec.decode(DiskValue::Meta, own_key::META.as_bytes(), stored).ok()
}

fn read_last_entry(db: &Db, codec: &Codec) -> Option<Vec<u8>> {
    let log = db.cf_handle(&family::log(log_generation(db).ok()?))?;
    let mut iterator = db.raw_iterator_cf(&log);
    iterator.seek_to_last();
    let (key, stored) = iterator.item()?;
    codec.decode(DiskValue::Entry, key, stored.to_vec()).ok()
}

fn read_row(db: &Db, codec: &Codec, key: &[u8]) -> Option<Vec<u8>> {
    let tables = db.cf_handle(&family::tables(read_current(db).ok()?.generation))?;
    let stored = db.get_cf(&tables, key).ok()??;
    codec.decode(DiskValue::Row, key, stored).ok()
}
