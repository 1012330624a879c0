//! Finds out which disk key encrypts a database.
//!
//! The database only names its key. The caller's keys decide whether plaintext is accepted, so no change to the files can turn
//! the encryption off.

use crypto::DiskKey;
use rocksdb::WriteBatch;

use super::codec::Codec;
use super::layout::{self, number, own_key};
use super::{Db, records};
use crate::StoreError;

/// The keys that a database may be under.
#[derive(Debug, Clone, Default)]
pub struct DiskKeys {
    /// The key of the database, also of a new one. `None` stands for plaintext.
    pub current: Option<DiskKey>,
    /// The key of a [`crate::Engine::rekey`] that is not done yet.
    pub next: Option<DiskKey>,
}

/// The record of an encrypted database: two numbers.
#[derive(Debug, Clone, Copy)]
pub(super) struct Encryption {
    pub(super) key_id: u64,
    /// Generation of the log. Each rekey starts another.
    pub(super) log_generation: u64,
}

impl DiskKeys {
    /// The codec of a database.
    ///
    /// # Errors
    /// [`StoreError::Damaged`] if it is under none of these keys.
    pub(super) fn codec(&self, db: &Db) -> Result<Codec, StoreError> {
        let Some(encryption) = Encryption::read(db)? else {
            let has_encrypted_form = records::get_number(db, own_key::FORM)? == Some(layout::FORM_ENCRYPTED);
            if self.current.is_some() || has_encrypted_form {
                return Err(StoreError::damaged("the database, which must be encrypted and names no disk key,"));
            }
            return Ok(Codec { key: None });
        };

        match self.current.iter().chain(&self.next).find(|key| key.id() == encryption.key_id) {
            Some(key) => Ok(Codec { key: Some(key.clone()) }),
            None => Err(StoreError::damaged("the database, which is encrypted with another disk key,")),
        }
    }
}

impl Encryption {
    /// Returns `None` for a database in plaintext.
    pub(super) fn read(db: &Db) -> Result<Option<Encryption>, StoreError> {
        let Some(value) = records::get(db, own_key::DISK_KEY)? else { return Ok(None) };
        Encryption::from_bytes(&value).map(Some).ok_or_else(|| StoreError::damaged("the record disk-key"))
    }

    /// Adds the record to a batch, with the format that keeps earlier releases from opening the database.
    pub(super) fn put(self, batch: &mut WriteBatch) {
        let value = [self.key_id.to_be_bytes(), self.log_generation.to_be_bytes()].concat();
        records::put(batch, own_key::DISK_KEY, &value);
        records::put(batch, own_key::FORM, &layout::FORM_ENCRYPTED.to_be_bytes());
    }

    fn from_bytes(bytes: &[u8]) -> Option<Encryption> {
        let (key_id, log_generation) = bytes.split_at_checked(8)?;
        Some(Encryption { key_id: number(key_id)?, log_generation: number(log_generation)? })
    }
}

/// The current generation of the log.
pub(super) fn log_generation(db: &Db) -> Result<u64, StoreError> {
    Ok(Encryption::read(db)?.map_or(0, |encryption| encryption.log_generation))
}
