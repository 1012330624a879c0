//! Seals: they protect the keyring's file on disk.
//!
//! `docs/decisions/0109-seals-wrap-a-root-key.md` has the reasons.

mod dev;
mod generated_key;
mod key_file;
mod local_key;
mod root;
mod shares;
mod shares_mac;

pub use dev::DevSeal;
pub use generated_key::GeneratedKeySeal;
pub use key_file::KeyFileSeal;
pub use root::{RootKey, RootSeal, Stanza, stanzas};
pub use shares::{Share, SharesKey, SharesSeal};
pub use shares_mac::SharesMacKey;

use crate::{CryptoError, Secret};

/// Wraps small secrets with a key outside of the database.
///
/// A node's secrets (the keyring's file key, its TLS key) are wrapped by its [`RootSeal`], whose key the configured seals wrap.
pub trait Seal: Send + Sync {
    /// The name in `status` and logs.
    fn name(&self) -> &'static str;

    /// True if this seal does not protect against readers of the data directory. `status` and logs show it.
    fn is_insecure(&self) -> bool {
        false
    }

    /// Encrypts `plaintext` with `bound` as authenticated data. [`Seal::unwrap`] needs the same bytes.
    ///
    /// # Errors
    /// [`CryptoError::SealUnusable`] if the seal cannot be reached.
    fn wrap(&self, plaintext: &[u8], bound: &[u8]) -> Result<Vec<u8>, CryptoError>;

    /// Decrypts the result of [`Seal::wrap`].
    ///
    /// # Errors
    /// [`CryptoError::Damaged`] if it does not decrypt, [`CryptoError::SealUnusable`] if the seal cannot be reached.
    fn unwrap(&self, wrapped: &[u8], bound: &[u8]) -> Result<Secret, CryptoError>;
}
