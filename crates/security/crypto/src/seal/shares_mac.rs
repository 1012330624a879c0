//! Authenticates the files that shares open.
//!
//! Anybody can wrap a root key for a set of shares, because its public key is in every file. So a node adds a stanza with a MAC of its
//! root key, under a key that derives from the shares. The root key authenticates the rest of the file.
//! ```text
//! stanza: kind "shares-mac" | no detail | HMAC-SHA256(MAC key, root key)
//! ```
//!
//! `docs/decisions/0037-a-snapshot-file-proves-that-a-node-saved-it.md` has the reasons.

use crate::kdf::{self, SALT_BYTES};
use crate::locked::LockedKey;
use crate::purpose::Purpose;
use crate::record::Owner;
use crate::{CryptoError, RootKey, SharesKey, Stanza, Vault, hmac_sha256, is_equal};
use zeroize::Zeroizing;

const KIND: &str = "shares-mac";

/// The MAC key of a set of shares. It decrypts nothing.
#[derive(Clone)]
pub struct SharesMacKey {
    set: SharesKey,
    key: LockedKey,
}

impl SharesMacKey {
    /// Derives the key from the private key of the set.
    pub(super) fn derive(set: SharesKey, private: &[u8; 32]) -> Self {
        // X25519 ignores five bits (RFC 7748, section 5). A share that is wrong only in these passes the comparison with the
        // public key, and must not yield another MAC key.
        let mut clamped = Zeroizing::new(*private);
        clamped[0] &= 0b1111_1000;
        clamped[31] = (clamped[31] & 0b0111_1111) | 0b0100_0000;

        let derived = kdf::derive(&clamped, Purpose::SharesMac, &[0; SALT_BYTES]);
        Self { set, key: LockedKey::new(&derived.encryption) }
    }

    /// The set of shares that it derives from.
    pub fn set(&self) -> SharesKey {
        self.set
    }

    /// The stanza that authenticates a root key.
    pub fn stanza(&self, root: &RootKey) -> Stanza {
        let mac = hmac_sha256(&*self.key, root.as_bytes());
        Stanza { kind: KIND.to_owned(), detail: Vec::new(), wrapped: mac.to_vec() }
    }

    /// True if one of the stanzas authenticates this root key.
    pub fn authenticates(&self, root: &RootKey, stanzas: &[Stanza]) -> bool {
        let expected = self.stanza(root);
        stanzas.iter().any(|stanza| stanza.is_mac() && is_equal(&stanza.wrapped, &expected.wrapped))
    }
}

impl Stanza {
    /// True if this stanza has a MAC of the root key, and belongs to no seal.
    pub fn is_mac(&self) -> bool {
        self.kind == KIND
    }
}

impl Vault {
    /// Seals a MAC key for the tables.
    ///
    /// # Errors
    /// [`CryptoError::Locked`].
    pub fn seal_shares_mac_key(&self, key: &SharesMacKey) -> Result<Vec<u8>, CryptoError> {
        self.seal_record(&Owner { purpose: Purpose::SharesMac, names: &[&key.set.to_string()] }, &*key.key)
    }

    /// Decrypts a record of [`Vault::seal_shares_mac_key`].
    ///
    /// # Errors
    /// [`CryptoError::Locked`], [`CryptoError::Damaged`].
    pub fn open_shares_mac_key(&self, set: SharesKey, record: &[u8]) -> Result<SharesMacKey, CryptoError> {
        let secret = self.open_record(&Owner { purpose: Purpose::SharesMac, names: &[&set.to_string()] }, record)?;
        let key = secret.expose_secret().try_into().map_err(|_| CryptoError::Damaged)?;
        Ok(SharesMacKey { set, key: LockedKey::new(key) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::open_vault;
    use crate::{RecordOwner, Secret};

    fn key_of(private: &[u8; 32]) -> SharesMacKey {
        SharesMacKey::derive(SharesKey::split(2, 3).unwrap().0, private)
    }

    /// The vector was computed with Python's `hmac` module.
    #[test]
    fn golden_mac() {
        let root = RootKey::of(&Secret::new(vec![9; 32])).unwrap();
        let stanza = key_of(&[7; 32]).stanza(&root);
        assert_eq!(hex::encode(stanza.wrapped), "054f0bac4ea76e6f75e4fe38f5becc59c264356adb9a7388ad95f9d50b09eddc");
    }

    #[test]
    fn a_mac_is_of_one_root_key_and_one_set() {
        let root = RootKey::generate();
        let key = key_of(&[7; 32]);
        let stanzas = [key.stanza(&root)];
        assert!(key.authenticates(&root, &stanzas));
        assert!(!key.authenticates(&root, &[]));
        assert!(!key.authenticates(&RootKey::generate(), &stanzas));
        assert!(!key_of(&[8; 32]).authenticates(&root, &stanzas));
    }

    #[test]
    fn bits_that_x25519_ignores_do_not_change_the_key() {
        let root = RootKey::generate();
        let mut equivalent = [7; 32];
        equivalent[0] ^= 0b0000_0111;
        equivalent[31] ^= 0b1100_0000;
        assert_eq!(key_of(&equivalent).stanza(&root), key_of(&[7; 32]).stanza(&root));
    }

    #[test]
    fn a_resealed_key_opens_only_for_its_set() {
        let vault = open_vault();
        let key = key_of(&[7; 32]);
        let owner = RecordOwner::SharesMacKey { public_key: key.set.to_string() };
        let record = vault.reseal(&owner, &vault.seal_shares_mac_key(&key).unwrap()).unwrap();

        let root = RootKey::generate();
        assert_eq!(vault.open_shares_mac_key(key.set, &record).unwrap().stanza(&root), key.stanza(&root));
        assert!(vault.open_shares_mac_key(key_of(&[7; 32]).set, &record).is_err());
    }
}
