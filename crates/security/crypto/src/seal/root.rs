//! The root key of a node. It encrypts every secret on the node's disk, and exists in memory only.
//!
//! Each configured seal wraps the root key in a stanza. Every secret has all stanzas in its header, so that any one of the seals decrypts
//! it, also in a snapshot file:
//! ```text
//! format u8 = 2 | header length u16 | header | envelope of the secret
//! header: count u8 | count x { kind of the seal | detail | wrapped root key }, each after its length u16
//! ```
//! The detail belongs to the seal, for example a data key that a KMS has encrypted. Secrets of format 1 have no header: the key file
//! wrapped them directly.

use crate::bound::Bound;
use crate::envelope::{self, Nonce, OVERHEAD_BYTES, Sealing};
use crate::locked::LockedKey;
use crate::purpose::Purpose;
use crate::{CryptoError, Seal, Secret, random_bytes};
use std::sync::{PoisonError, RwLock};
use zeroize::Zeroizing;

const FORMAT: u8 = 2;
/// Context of a wrapped root key.
const ROOT_KEY_AAD: &[u8] = b"lockstep root key";
/// Context of the list of previous root keys.
const PREVIOUS_KEYS_AAD: &[u8] = b"lockstep previous root keys";
/// Maximum length of that list. A secret under an older key needs one of its seals.
const PREVIOUS_KEYS_MAX: usize = 256;
/// Maximum length of a header. The keyring's file has two bytes for the length of the whole secret.
const HEADER_BYTES_MAX: usize = 32 * 1024;

/// A node's root key.
#[derive(Clone)]
pub struct RootKey(LockedKey);

/// A root key that one seal has wrapped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stanza {
    /// The kind of the seal.
    pub kind: String,
    /// What the seal needs to decrypt the stanza. Not secret.
    pub detail: Vec<u8>,
    pub(super) wrapped: Vec<u8>,
}

impl RootKey {
    /// Generates a root key.
    pub fn generate() -> Self {
        Self(LockedKey::new(&Zeroizing::new(random_bytes())))
    }

    /// Wraps this key by a seal. `kind` is the seal's kind in the configuration.
    ///
    /// # Errors
    /// Errors of the seal.
    pub fn stanza(&self, kind: &str, seal: &dyn Seal, detail: Vec<u8>) -> Result<Stanza, CryptoError> {
        Ok(Stanza { kind: kind.to_owned(), detail, wrapped: seal.wrap(&*self.0, ROOT_KEY_AAD)? })
    }

    /// The key in `secret`.
    pub(crate) fn of(secret: &Secret) -> Result<Self, CryptoError> {
        let key = secret.expose_secret().try_into().map_err(|_| CryptoError::Damaged)?;
        Ok(Self(LockedKey::new(key)))
    }

    /// The key's bytes, for another seal.
    pub(crate) fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }
}

impl Stanza {
    /// Decrypts the root key.
    ///
    /// # Errors
    /// [`CryptoError::Damaged`] if another seal wrapped it, and errors of the seal.
    pub fn open(&self, seal: &dyn Seal) -> Result<RootKey, CryptoError> {
        RootKey::of(&seal.unwrap(&self.wrapped, ROOT_KEY_AAD)?)
    }
}

/// Reads the stanzas of a secret that a [`RootSeal`] has wrapped. `None` for a secret of format 1, and for other bytes.
pub fn stanzas(wrapped: &[u8]) -> Option<Vec<Stanza>> {
    parse(split(wrapped)?.0)
}

/// The seal of a node: its root key with the stanzas. Secrets under previous root keys decrypt until [`RootSeal::forget_previous`].
pub struct RootSeal {
    /// The current root key first. Never empty.
    keys: RwLock<Vec<KeyWithHeader>>,
    /// Seals that wrapped secrets of format 1.
    direct: Vec<Box<dyn Seal>>,
}

#[derive(Clone)]
struct KeyWithHeader {
    root: RootKey,
    header: Vec<u8>,
}

impl RootSeal {
    /// The first byte of a secret that this seal wraps: its format.
    pub const FORMAT: u8 = FORMAT;

    /// A seal with this root key, which the seals of `stanzas` decrypt. The `direct` seals decrypt secrets of format 1.
    ///
    /// # Errors
    /// [`CryptoError::SealUnusable`] if the stanzas are too long.
    pub fn new(root: RootKey, stanzas: &[Stanza], direct: Vec<Box<dyn Seal>>) -> Result<Self, CryptoError> {
        let keys = vec![KeyWithHeader { root, header: header(stanzas)? }];
        Ok(Self { keys: RwLock::new(keys), direct })
    }

    /// Wraps with another root key from now on.
    ///
    /// # Errors
    /// As [`RootSeal::new`].
    pub fn replace(&self, root: RootKey, stanzas: &[Stanza]) -> Result<(), CryptoError> {
        let key = KeyWithHeader { root, header: header(stanzas)? };
        self.keys.write().unwrap_or_else(PoisonError::into_inner).insert(0, key);
        Ok(())
    }

    /// Also decrypts secrets under this root key.
    pub fn add_previous(&self, root: RootKey) {
        // Only wrapping needs the header, and a previous key only unwraps.
        let key = KeyWithHeader { root, header: Vec::new() };
        self.keys.write().unwrap_or_else(PoisonError::into_inner).push(key);
    }

    /// Wraps this seal's root keys by the seal that replaces it, newest first.
    pub fn wrap_keys_by(&self, successor: &Self) -> Vec<u8> {
        let mut list = Zeroizing::new(Vec::with_capacity(PREVIOUS_KEYS_MAX * 32));
        for key in self.keys.read().unwrap_or_else(PoisonError::into_inner).iter().take(PREVIOUS_KEYS_MAX) {
            list.extend_from_slice(key.root.as_bytes());
        }
        successor.wrap_with(&Nonce::random(), &list, PREVIOUS_KEYS_AAD)
    }

    /// Also decrypts secrets under the root keys of [`RootSeal::wrap_keys_by`].
    ///
    /// # Errors
    /// [`CryptoError::Damaged`]
    pub fn add_wrapped_keys(&self, wrapped: &[u8]) -> Result<(), CryptoError> {
        let list = self.unwrap(wrapped, PREVIOUS_KEYS_AAD)?;
        for bytes in list.expose_secret().as_chunks::<32>().0 {
            let root = RootKey(LockedKey::new(bytes));
            if !self.has(&root) {
                self.add_previous(root);
            }
        }
        Ok(())
    }

    /// Wipes all root keys but the current one.
    pub fn forget_previous(&self) {
        self.keys.write().unwrap_or_else(PoisonError::into_inner).truncate(1);
    }

    /// The stanzas of the current root key.
    pub fn stanzas(&self) -> Vec<Stanza> {
        parse(&self.current().header).expect("this seal has built its header")
    }

    /// The current root key with its stanzas, also during a replacement.
    pub fn root_and_stanzas(&self) -> (RootKey, Vec<Stanza>) {
        let KeyWithHeader { root, header } = self.current();
        (root, parse(&header).expect("this seal has built its header"))
    }

    /// The current root key.
    pub fn root(&self) -> RootKey {
        self.current().root
    }

    /// True if this seal has the root key.
    pub fn has(&self, root: &RootKey) -> bool {
        let keys = self.keys.read().unwrap_or_else(PoisonError::into_inner);
        keys.iter().any(|key| bool::from(subtle::ConstantTimeEq::ct_eq(&key.root.0[..], &root.0[..])))
    }

    fn current(&self) -> KeyWithHeader {
        self.keys.read().unwrap_or_else(PoisonError::into_inner).first().cloned().expect("a seal has a root key")
    }

    fn wrap_with(&self, nonce: &Nonce, plaintext: &[u8], bound: &[u8]) -> Vec<u8> {
        let KeyWithHeader { root, header } = self.current();
        let length = u16::try_from(header.len()).expect("a header is shorter than its maximum");
        let mut wrapped = Vec::with_capacity(3 + header.len() + OVERHEAD_BYTES + plaintext.len());
        wrapped.push(FORMAT);
        wrapped.extend_from_slice(&length.to_be_bytes());
        wrapped.extend_from_slice(&header);

        let bound = aad(&header, bound);
        envelope::seal(Sealing::On, &root.0, Purpose::Root, bound.as_bytes(), nonce, plaintext, &mut wrapped);
        wrapped
    }
}

impl Seal for RootSeal {
    fn name(&self) -> &'static str {
        "root"
    }

    fn is_insecure(&self) -> bool {
        self.stanzas().iter().any(|stanza| stanza.kind == "dev")
    }

    fn wrap(&self, plaintext: &[u8], bound: &[u8]) -> Result<Vec<u8>, CryptoError> {
        Ok(self.wrap_with(&Nonce::random(), plaintext, bound))
    }

    fn unwrap(&self, wrapped: &[u8], bound: &[u8]) -> Result<Secret, CryptoError> {
        let Some((header, envelope)) = split(wrapped) else {
            // Format 1 has no header, and no root key.
            let secret = self.direct.iter().find_map(|seal| seal.unwrap(wrapped, bound).ok());
            return secret.ok_or(CryptoError::Damaged);
        };

        let bound = aad(header, bound);
        let root_keys = self.keys.read().unwrap_or_else(PoisonError::into_inner);
        root_keys
            .iter()
            .find_map(|key| envelope::open(Sealing::On, &key.root.0, Purpose::Root, bound.as_bytes(), envelope))
            .ok_or(CryptoError::Damaged)
    }
}

fn aad(header: &[u8], bound: &[u8]) -> Bound {
    Bound::new(Purpose::Root.label()).bytes(header).bytes(bound)
}

/// Splits a secret of format 2 into its header and the envelope.
fn split(wrapped: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = wrapped.strip_prefix(&[FORMAT])?.split_first_chunk::<2>()?;
    rest.split_at_checked(usize::from(u16::from_be_bytes(*length)))
}

fn header(stanzas: &[Stanza]) -> Result<Vec<u8>, CryptoError> {
    let too_long = CryptoError::SealUnusable { reason: "the seals need more room than a file's header has" };
    let mut header = vec![u8::try_from(stanzas.len()).map_err(|_| too_long)?];
    for Stanza { kind, detail, wrapped } in stanzas {
        for field in [kind.as_bytes(), detail, wrapped] {
            header.extend_from_slice(&u16::try_from(field.len()).map_err(|_| too_long)?.to_be_bytes());
            header.extend_from_slice(field);
        }
    }
    if header.len() <= HEADER_BYTES_MAX { Ok(header) } else { Err(too_long) }
}

fn parse(header: &[u8]) -> Option<Vec<Stanza>> {
    let (count, mut rest) = header.split_first()?;
    let mut stanzas = Vec::new();
    for _ in 0..*count {
        let kind = String::from_utf8(take_field(&mut rest)?).ok()?;
        let detail = take_field(&mut rest)?;
        let wrapped = take_field(&mut rest)?;
        stanzas.push(Stanza { kind, detail, wrapped });
    }
    rest.is_empty().then_some(stanzas)
}

/// Reads a length-prefixed field, and advances `input` past it.
fn take_field(input: &mut &[u8]) -> Option<Vec<u8>> {
    let (length, rest) = input.split_first_chunk::<2>()?;
    let (field, rest) = rest.split_at_checked(usize::from(u16::from_be_bytes(*length)))?;
    *input = rest;
    Some(field.to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{fixed_nonce, for_each_damage, seal_of};
    use expect_test::expect;

    fn stanza(kind: &str, detail: &[u8], wrapped: &[u8]) -> Stanza {
        Stanza { kind: kind.to_owned(), detail: detail.to_vec(), wrapped: wrapped.to_vec() }
    }

    #[test]
    fn golden_bytes() {
        let stanzas = [stanza("file", b"", &[1, 2, 3]), stanza("kms", b"blob", &[4])];
        let seal = RootSeal::new(RootKey(LockedKey::new(&[7; 32])), &stanzas, Vec::new()).unwrap();
        let wrapped = seal.wrap_with(&fixed_nonce(), b"secret", b"here");
        expect!["02001c02000466696c650000000301020300036b6d730004626c6f62000104a0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbf285b7da4607141d4fdec5fedc17bbf39fdc2a7f21cf8a5ce10e9ec0b05c04543737cb336b14"].assert_eq(&hex::encode(&wrapped));
        assert_eq!(seal.unwrap(&wrapped, b"here").unwrap().expose_secret(), b"secret");
        assert_eq!(super::stanzas(&wrapped).unwrap(), stanzas);
    }

    #[test]
    fn each_of_several_seals_decrypts_and_no_other() {
        let directory = tempfile::tempdir().unwrap();
        let seals = [1, 2, 3].map(|byte| seal_of(directory.path(), byte));
        let root = RootKey::generate();
        let stanzas = [&seals[0], &seals[1]].map(|seal| root.stanza("file", seal, Vec::new()).unwrap());
        let wrapped = RootSeal::new(root, &stanzas, Vec::new()).unwrap().wrap(b"secret", b"here").unwrap();
        for (number, seal) in seals.iter().enumerate() {
            let found = super::stanzas(&wrapped).unwrap();
            let opened = found.iter().find_map(|stanza| stanza.open(seal).ok());
            assert_eq!(opened.is_some(), number < 2, "seal {number}");
            let Some(root) = opened else { continue };
            let again = RootSeal::new(root, &found, Vec::new()).unwrap();
            assert_eq!(again.unwrap(&wrapped, b"here").unwrap().expose_secret(), b"secret");
            assert!(matches!(again.unwrap(&wrapped, b"there"), Err(CryptoError::Damaged)));
            for_each_damage(&wrapped, |what, damaged| assert!(again.unwrap(damaged, b"here").is_err(), "{what}"));
        }
    }

    #[test]
    fn secrets_of_format_1_and_under_previous_root_keys_decrypt() {
        let directory = tempfile::tempdir().unwrap();
        let direct = seal_of(directory.path(), 1);
        let old = direct.wrap(b"old", b"").unwrap();
        assert_eq!(super::stanzas(&old), None);
        let seal = RootSeal::new(RootKey::generate(), &[], vec![Box::new(direct)]).unwrap();
        assert_eq!(seal.unwrap(&old, b"").unwrap().expose_secret(), b"old");
        let previous = seal.wrap(b"former", b"").unwrap();
        seal.replace(RootKey::generate(), &[stanza("kms", b"", b"")]).unwrap();
        assert_eq!(seal.unwrap(&previous, b"").unwrap().expose_secret(), b"former");
        assert_eq!(seal.stanzas().len(), 1);
        seal.forget_previous();
        assert!(seal.unwrap(&previous, b"").is_err());
    }

    #[test]
    fn a_successor_decrypts_the_secrets_of_all_previous_root_keys() {
        let seals = [(); 3].map(|()| RootSeal::new(RootKey::generate(), &[], Vec::new()).unwrap());
        let [first, second, third] = &seals;
        second.add_wrapped_keys(&first.wrap_keys_by(second)).unwrap();
        let list = second.wrap_keys_by(third);
        assert_eq!(second.add_wrapped_keys(&list), Err(CryptoError::Damaged));

        third.add_wrapped_keys(&list).unwrap();
        assert!(third.unwrap(&first.wrap(b"old", b"").unwrap(), b"").is_ok());
        assert!(second.unwrap(&third.wrap(b"new", b"").unwrap(), b"").is_err());
    }

    #[test]
    fn a_header_has_a_maximum() {
        let long = stanza("kms", &[0; 20_000], b"");
        assert!(RootSeal::new(RootKey::generate(), std::slice::from_ref(&long), Vec::new()).is_ok());
        assert!(RootSeal::new(RootKey::generate(), &[long.clone(), long], Vec::new()).is_err());
    }
}
