//! The stored form of the caller's values. With a disk key, each is encrypted. Without one, rows are stored as they are, and the
//! other values after a checksum.

use crypto::{DiskEncryptor, DiskKey, DiskValue};

use super::layout::{entry_place, number};
use crate::{StoreError, checksum};

/// Converts between values and their stored form.
#[derive(Clone)]
pub(super) struct Codec {
    pub(super) key: Option<DiskKey>,
}

/// Encodes the values of one batch.
pub(super) struct Encoder<'a> {
    encryptor: Option<DiskEncryptor<'a>>,
    stored: Vec<u8>,
}

impl Codec {
    /// See [`DiskKey::encryptor`].
    pub(super) fn encoder(&self) -> Encoder<'_> {
        Encoder { encryptor: self.key.as_ref().map(DiskKey::encryptor), stored: Vec::new() }
    }

    /// Verifies the value that is stored at `key`, and returns its plaintext.
    pub(super) fn decode(&self, kind: DiskValue, key: &[u8], stored: Vec<u8>) -> Result<Vec<u8>, StoreError> {
        let value = match (&self.key, kind) {
            (Some(disk_key), _) => disk_key.decrypt(kind, key, stored),
            (None, DiskValue::Row) => Some(stored),
            (None, DiskValue::Entry) => number(key).and_then(|index| without_checksum(&entry_place(index), stored)),
            (None, DiskValue::Record | DiskValue::Meta) => without_checksum(key, stored),
        };
        value.ok_or_else(|| StoreError::damaged(describe(kind, key)))
    }
}

impl Encoder<'_> {
    /// The bytes to store at `key`.
    pub(super) fn encode<'a>(&'a mut self, kind: DiskValue, key: &[u8], value: &'a [u8]) -> &'a [u8] {
        match (&mut self.encryptor, kind) {
            (Some(encryptor), _) => encryptor.encrypt(kind, key, value, &mut self.stored),
            (None, DiskValue::Row) => return value,
            (None, DiskValue::Entry) => {
                let index = number(key).expect("the key of an entry is its index");
                self.stored = checksum::seal(&entry_place(index), value);
            }
            (None, DiskValue::Record | DiskValue::Meta) => self.stored = checksum::seal(key, value),
        }
        &self.stored
    }
}

fn without_checksum(place: &[u8], mut stored: Vec<u8>) -> Option<Vec<u8>> {
    checksum::open(place, &stored)?;
    stored.drain(..checksum::LENGTH);
    Some(stored)
}

/// Names a value in an error. The key of a row is left out, because it has the names of users' resources.
fn describe(kind: DiskValue, key: &[u8]) -> String {
    match kind {
        DiskValue::Row => key.first().map_or_else(|| "a row".to_owned(), |table| format!("a row of table {table}")),
        DiskValue::Entry => number(key).map_or_else(|| "the log".to_owned(), |index| format!("log entry {index}")),
        DiskValue::Record | DiskValue::Meta => format!("the record {}", String::from_utf8_lossy(key)),
    }
}
