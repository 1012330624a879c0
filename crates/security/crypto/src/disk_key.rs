//! The disk key of a node, which encrypts the values in its database with AES-256-GCM.
//!
//! ```text
//! stored value = ciphertext | tag (16 bytes) | nonce (12) | number of the subkey (2)
//! subkey       = the key that `kdf` derives with the salt: kind of the value (1 byte) | number (2) | zeros
//! ```
//! The associated data is the value's key in the database. Neither nonces nor numbers come from the disk, which can be rolled
//! back.

use crate::aead::{IV_BYTES, TAG_BYTES};
use crate::kdf::{self, MessageKeys, SALT_BYTES};
use crate::limits::DISK_SUBKEY_MESSAGES;
use crate::locked::LockedKey;
use crate::purpose::Purpose;
use crate::{CryptoError, Seal, random_bytes};
use aes_gcm::{AeadInOut, Aes256Gcm, KeyInit};
use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use zeroize::Zeroizing;

/// The kind of a stored value. Each has its own subkeys, so that a value never decrypts as another kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiskValue {
    /// A row of the tables. Its key begins with its table.
    Row = 1,
    /// An entry of the log. Its key is its index in eight bytes.
    Entry = 2,
    /// A small record, such as the vote. Its key is its name.
    Record = 3,
    /// The position of the state machine.
    Meta = 4,
}

/// A node's disk key. Clones share one key.
#[derive(Clone)]
pub struct DiskKey(Arc<Shared>);

struct Shared {
    key: LockedKey,
    id: u64,
    /// Counts messages, from the first one of a random subkey on.
    messages: AtomicU64,
    /// The key schedules in use, by kind and by the two bytes of their number. Reading one takes no lock.
    subkeys: ByByte<ByByte<ByByte<Aes256Gcm>>>,
}

/// Encrypts one batch of values with consecutive nonces from a random one.
pub struct DiskEncryptor<'a> {
    key: &'a DiskKey,
    nonce: u128,
}

impl DiskKey {
    /// A stored value is this much longer than its plaintext.
    pub const OVERHEAD_BYTES: usize = TAG_BYTES + IV_BYTES + size_of::<u16>();

    /// Generates a disk key.
    pub fn generate() -> Self {
        Self::from_bytes(&Zeroizing::new(random_bytes()))
    }

    /// Decrypts the result of [`DiskKey::wrap`].
    ///
    /// # Errors
    /// [`CryptoError::Damaged`] for another seal or `aad`, and errors of the seal.
    pub fn unwrap(seal: &dyn Seal, wrapped: &[u8], aad: &[u8]) -> Result<Self, CryptoError> {
        let secret = seal.unwrap(wrapped, aad)?;
        let key = secret.expose_secret().try_into().map_err(|_| CryptoError::Damaged)?;
        Ok(Self::from_bytes(key))
    }

    /// Encrypts this key with a seal.
    ///
    /// # Errors
    /// Errors of the seal.
    pub fn wrap(&self, seal: &dyn Seal, aad: &[u8]) -> Result<Vec<u8>, CryptoError> {
        seal.wrap(self.as_bytes(), aad)
    }

    /// Identifies the key. Not secret.
    pub fn id(&self) -> u64 {
        self.0.id
    }

    /// Begins a batch whose values are already determined. A machine that is cloned in the middle of it then repeats nonces only
    /// for the same values.
    pub fn encryptor(&self) -> DiskEncryptor<'_> {
        DiskEncryptor { key: self, nonce: u128::from_be_bytes(random_bytes()) }
    }

    /// Decrypts a stored value in place. `place` is its key in the database. Returns `None` if it was changed or moved, or is not
    /// under this key.
    pub fn decrypt(&self, kind: DiskValue, place: &[u8], mut stored: Vec<u8>) -> Option<Vec<u8>> {
        let (rest, number) = stored.split_last_chunk_mut::<2>()?;
        let (rest, nonce) = rest.split_last_chunk_mut::<IV_BYTES>()?;
        let (ciphertext, tag) = rest.split_last_chunk_mut::<TAG_BYTES>()?;
        let length = ciphertext.len();

        let subkey = self.subkey(kind, *number);
        subkey.decrypt_inout_detached((&*nonce).into(), place, ciphertext.into(), (&*tag).into()).ok()?;
        stored.truncate(length);
        Some(stored)
    }

    pub(crate) fn from_bytes(key: &[u8; 32]) -> Self {
        // No kind has the number 0.
        let commitment = derive(key, [0; 3]).commitment;
        let id = u64::from_be_bytes(*commitment.first_chunk().expect("a commitment has 16 bytes"));
        let first_subkey = u16::from_be_bytes(random_bytes());
        let messages = AtomicU64::new(u64::from(first_subkey) * DISK_SUBKEY_MESSAGES);
        Self(Arc::new(Shared { key: LockedKey::new(key), id, messages, subkeys: ByByte::new() }))
    }

    pub(crate) fn as_bytes(&self) -> &[u8; 32] {
        &self.0.key
    }

    /// Counts a message, and returns the number of its subkey. The numbers wrap around.
    fn next_subkey_number(&self) -> [u8; 2] {
        let message = self.0.messages.fetch_add(1, Ordering::Relaxed);
        ((message / DISK_SUBKEY_MESSAGES) as u16).to_be_bytes()
    }

    fn subkey(&self, kind: DiskValue, [high, low]: [u8; 2]) -> &Aes256Gcm {
        let of_kind = self.0.subkeys.get_or_init(kind as u8, ByByte::new);
        of_kind.get_or_init(high, ByByte::new).get_or_init(low, || {
            let keys = derive(self.as_bytes(), [kind as u8, high, low]);
            Aes256Gcm::new((&keys.encryption).into())
        })
    }
}

impl fmt::Debug for DiskKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "DiskKey({:016x})", self.id())
    }
}

impl DiskEncryptor<'_> {
    /// Replaces the content of `stored` by the encrypted `value`. `place` is the value's key in the database.
    pub fn encrypt(&mut self, kind: DiskValue, place: &[u8], value: &[u8], stored: &mut Vec<u8>) {
        self.nonce = self.nonce.wrapping_add(1);
        let counter = self.nonce.to_be_bytes();
        let nonce = counter.last_chunk::<IV_BYTES>().expect("the counter has 16 bytes");
        let number = self.key.next_subkey_number();

        stored.clear();
        stored.reserve(value.len() + DiskKey::OVERHEAD_BYTES);
        stored.extend_from_slice(value);
        let subkey = self.key.subkey(kind, number);
        let encrypted = subkey.encrypt_inout_detached(nonce.into(), place, stored.as_mut_slice().into());
        let tag: [u8; TAG_BYTES] = encrypted.expect("values are shorter than 64 GiB").into();

        stored.extend_from_slice(&tag);
        stored.extend_from_slice(nonce);
        stored.extend_from_slice(&number);
    }
}

fn derive(key: &[u8; 32], context: [u8; 3]) -> MessageKeys {
    let mut salt = [0; SALT_BYTES];
    salt[..context.len()].copy_from_slice(&context);
    kdf::derive(key, Purpose::DiskValue, &salt)
}

/// A value for each byte, created at its first use.
struct ByByte<T>([OnceLock<Box<T>>; 256]);

impl<T> ByByte<T> {
    fn new() -> Self {
        Self([const { OnceLock::new() }; 256])
    }

    fn get_or_init(&self, byte: u8, create: impl FnOnce() -> T) -> &T {
        self.0[usize::from(byte)].get_or_init(|| Box::new(create()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn encrypt(encryptor: &mut DiskEncryptor<'_>, value: &[u8]) -> Vec<u8> {
        let mut stored = Vec::new();
        encryptor.encrypt(DiskValue::Row, b"place", value, &mut stored);
        stored
    }

    /// The vector was computed with Python's `hmac` and `cryptography`.
    #[test]
    fn a_stored_value_matches_an_independent_computation() {
        let key = DiskKey::from_bytes(&[7; 32]);
        key.0.messages.store(0x0102 * DISK_SUBKEY_MESSAGES, Ordering::Relaxed);
        let stored = encrypt(&mut DiskEncryptor { key: &key, nonce: 4 }, b"value");
        assert_eq!(hex::encode(stored), "dd6c52203ab9dfdbe8836622db1c569f880372fc130000000000000000000000050102");
        assert_eq!(format!("{key:?}"), "DiskKey(f28fd6984a1f8632)");
    }

    #[test]
    fn a_value_decrypts_only_whole_and_at_its_place() {
        let key = DiskKey::generate();
        let stored = encrypt(&mut key.encryptor(), b"value");
        assert_eq!(key.decrypt(DiskValue::Row, b"place", stored.clone()).unwrap(), b"value");
        assert_eq!(key.decrypt(DiskValue::Row, b"other", stored.clone()), None);
        assert_eq!(key.decrypt(DiskValue::Record, b"place", stored.clone()), None);
        assert_eq!(DiskKey::generate().decrypt(DiskValue::Row, b"place", stored.clone()), None);

        for bit in 0..stored.len() * 8 {
            let mut changed = stored.clone();
            changed[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(key.decrypt(DiskValue::Row, b"place", changed), None, "bit {bit}");
            assert_eq!(key.decrypt(DiskValue::Row, b"place", stored[..bit / 8].to_vec()), None);
        }
    }

    #[test]
    fn the_subkey_changes_after_its_last_message_even_within_a_batch() {
        let key = DiskKey::generate();
        key.0.messages.store(0x1_0000 * DISK_SUBKEY_MESSAGES - 1, Ordering::Relaxed);
        let mut encryptor = key.encryptor();
        let restarted = DiskKey::from_bytes(key.as_bytes());
        for number in [[0xff, 0xff], [0, 0], [0, 0]] {
            let stored = encrypt(&mut encryptor, b"value");
            assert!(stored.ends_with(&number));
            assert_eq!(restarted.decrypt(DiskValue::Row, b"place", stored).unwrap(), b"value");
        }
    }

    #[test]
    fn nonces_repeat_neither_within_a_batch_nor_after_a_restart() {
        let mut nonces = BTreeSet::new();
        for _ in 0..10 {
            let key = DiskKey::from_bytes(&[7; 32]);
            for mut encryptor in [key.encryptor(), key.encryptor()] {
                for _ in 0..300 {
                    let stored = encrypt(&mut encryptor, b"");
                    assert!(nonces.insert(stored[TAG_BYTES..][..IV_BYTES].to_vec()));
                }
            }
        }
    }
}
