//! Encrypts a large file on a node's disk in chunks, so that it can be written as a stream and read at any offset.
//!
//! ```text
//! file key = derived from the disk key and a random salt
//! chunk    = AES-256-GCM ciphertext | tag 16        IV: the chunk's number from 0, in 12 bytes, big-endian
//! ```
//! A chunk decrypts only at its own position in its own file. The caller stores the salt, and marks the end of the file.

use crate::aead::{self, IV_BYTES, TAG_BYTES};
use crate::kdf::{self, SALT_BYTES};
use crate::locked::LockedKey;
use crate::purpose::Purpose;
use crate::{CryptoError, DiskKey, random_bytes};

/// Encrypts the chunks of a new file. It generates the salt and counts the chunks itself, so no caller can repeat an IV.
pub struct FileEncryptor {
    key: LockedKey,
    salt: [u8; SALT_BYTES],
    next_chunk: u64,
}

impl FileEncryptor {
    /// The length of a file's salt.
    pub const SALT_BYTES: usize = SALT_BYTES;
    /// The length of an encrypted chunk minus that of its plaintext.
    pub const TAG_BYTES: usize = TAG_BYTES;

    /// Begins a file under a fresh key.
    pub fn new(disk_key: &DiskKey) -> Self {
        let salt = random_bytes();
        Self { key: file_key(disk_key, &salt), salt, next_chunk: 0 }
    }

    /// The salt that [`FileDecryptor::new`] needs. Not secret.
    pub fn salt(&self) -> [u8; SALT_BYTES] {
        self.salt
    }

    /// Encrypts the next chunk in place.
    pub fn encrypt_next(&mut self, chunk: &mut Vec<u8>) {
        let tag = aead::encrypt(&self.key, &iv(self.next_chunk), &[], chunk);
        chunk.extend_from_slice(&tag);
        self.next_chunk += 1;
    }

    /// A decryptor of this file.
    pub fn decryptor(&self) -> FileDecryptor {
        FileDecryptor { key: self.key.clone(), salt: self.salt }
    }
}

/// Decrypts the chunks of one file, in any order.
pub struct FileDecryptor {
    key: LockedKey,
    salt: [u8; SALT_BYTES],
}

impl FileDecryptor {
    /// The decryptor of the file with this salt.
    pub fn new(disk_key: &DiskKey, salt: &[u8; SALT_BYTES]) -> Self {
        Self { key: file_key(disk_key, salt), salt: *salt }
    }

    /// The file's salt.
    pub fn salt(&self) -> [u8; SALT_BYTES] {
        self.salt
    }

    /// Decrypts the chunk with this number.
    ///
    /// # Errors
    /// [`CryptoError::Damaged`] if it is altered, or of another position, file or disk key.
    pub fn decrypt(&self, number: u64, mut chunk: Vec<u8>) -> Result<Vec<u8>, CryptoError> {
        let tag = *chunk.last_chunk::<TAG_BYTES>().ok_or(CryptoError::Damaged)?;
        chunk.truncate(chunk.len() - TAG_BYTES);
        aead::decrypt(&self.key, &iv(number), &[], &mut chunk, &tag).ok_or(CryptoError::Damaged)?;
        Ok(chunk)
    }
}

fn file_key(disk_key: &DiskKey, salt: &[u8; SALT_BYTES]) -> LockedKey {
    LockedKey::new(&kdf::derive(disk_key.as_bytes(), Purpose::DiskFile, salt).encryption)
}

fn iv(chunk: u64) -> [u8; IV_BYTES] {
    let mut iv = [0; IV_BYTES];
    iv[IV_BYTES - size_of::<u64>()..].copy_from_slice(&chunk.to_be_bytes());
    iv
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The vector was computed with Python's `hmac` and `cryptography`.
    #[test]
    fn a_chunk_matches_an_independent_computation() {
        let decryptor = FileDecryptor::new(&DiskKey::from_bytes(&[1; 32]), &[2; SALT_BYTES]);
        let chunk = hex::decode("b864d0363353d303ed442b3c82f022dccd404bf4b1").unwrap();
        assert_eq!(decryptor.decrypt(3, chunk.clone()), Ok(b"chunk".to_vec()));
        assert_eq!(decryptor.decrypt(4, chunk), Err(CryptoError::Damaged));
    }
}
