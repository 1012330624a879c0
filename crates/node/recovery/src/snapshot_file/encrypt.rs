//! Converts a file of format 2 to format 3.

use super::{BackupError, Reader, RowFormat, Writer};
use crypto::Vault;
use std::io::{self, Read, Write};

/// Copies a file with the same head and keyring, and encrypts its rows. `vault` has the file's keyring.
///
/// # Errors
/// [`BackupError`]. The copy is incomplete then.
pub fn encrypt(mut source: Reader<impl Read>, vault: &Vault, sink: impl Write) -> Result<(), BackupError> {
    let writer = Writer::begin(sink, &source.head, &source.keyring, RowFormat::Encrypted(vault));
    let mut writer = writer.map_err(BackupError::Unwritable)?;
    while let Some(rows) = source.rows(vault)? {
        for (key, value) in rows {
            writer.row(&key, &value).map_err(BackupError::Unwritable)?;
        }
    }

    // A file that somebody has changed must not get a valid proof.
    source.verify(vault)?;
    let prove = |hash: &[u8; 32]| vault.prove_snapshot(hash).map_err(io::Error::other);
    writer.end(prove).map(drop).map_err(BackupError::Unwritable)
}
