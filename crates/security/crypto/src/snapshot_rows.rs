//! The rows of a snapshot file. Each frame is a sealed record under the keyring that the file contains, so the file needs nothing
//! that the cluster could later retire.

use crate::purpose::Purpose;
use crate::record::Owner;
use crate::{CryptoError, Secret, Vault};

impl Vault {
    /// Encrypts a frame of rows. `preceding` is the hash of the file before that frame.
    ///
    /// # Errors
    /// [`CryptoError::Locked`].
    pub fn seal_snapshot_rows(&self, preceding: &[u8; 32], rows: &[u8]) -> Result<Vec<u8>, CryptoError> {
        self.seal_record(&Owner { purpose: Purpose::SnapshotRows, names: &[&hex::encode(preceding)] }, rows)
    }

    /// Decrypts a record of [`Vault::seal_snapshot_rows`].
    ///
    /// # Errors
    /// [`CryptoError::Damaged`], [`CryptoError::EpochMissing`], [`CryptoError::Locked`].
    pub fn open_snapshot_rows(&self, preceding: &[u8; 32], record: &[u8]) -> Result<Secret, CryptoError> {
        self.open_record(&Owner { purpose: Purpose::SnapshotRows, names: &[&hex::encode(preceding)] }, record)
    }
}
