//! A seal whose key is split into shares (Shamir's secret sharing), which several people keep. A number of them together open it.
//!
//! The key is an X25519 key pair. Every node has the public key in its configuration, so that it can wrap without the shares. The
//! private key exists only when the shares are made, and while a node combines them.
//! ```text
//! public key: "lockstep-shares-" hex(format u8 | needed u8 | total u8 | X25519 public key 32 | checksum 4)
//! share:      "lockstep-share-"  hex(format u8 | needed u8 | start of the public key 4 | number u8 | share 32 | checksum 4)
//! wrapped:    format u8 | X25519 public key 32 | envelope
//! ```
//! The envelope's key is derived as in [`crate::keyring_transfer`].

use crate::bound::Bound;
use crate::envelope::{self, Nonce, Sealing};
use crate::keyring_transfer::{PUBLIC_KEY_BYTES, shared_key};
use crate::purpose::Purpose;
use crate::random::{SystemRng, ephemeral_x25519_key};
use crate::{CryptoError, Seal, Secret, SharesMacKey, sha256};
use aws_lc_rs::agreement::{PrivateKey, X25519};
use std::fmt;
use std::str::FromStr;
use vsss_rs::Gf256;
use zeroize::Zeroizing;

const NAME: &str = "shares";
const FORMAT: u8 = 1;
const KEY_PREFIX: &str = "lockstep-shares-";
const SHARE_PREFIX: &str = "lockstep-share-";
const CHECKSUM_BYTES: usize = 4;
const FINGERPRINT_BYTES: usize = 4;
/// Length of a share with its number.
const SHARE_BYTES: usize = 33;

/// The public key of a set of shares.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SharesKey {
    /// How many shares open the seal.
    pub needed: u8,
    /// How many shares there are.
    pub total: u8,
    public: [u8; PUBLIC_KEY_BYTES],
}

impl SharesKey {
    /// Generates a key and splits it.
    ///
    /// # Errors
    /// [`CryptoError::Share`] unless 2 <= `needed` <= `total`.
    pub fn split(needed: u8, total: u8) -> Result<(Self, Vec<Share>), CryptoError> {
        let private = Zeroizing::new(crate::random_bytes::<32>());
        Self::split_key(needed, total, &private)
    }

    fn split_key(needed: u8, total: u8, private: &[u8; 32]) -> Result<(Self, Vec<Share>), CryptoError> {
        let invalid = CryptoError::Share { reason: "at least 2 shares must be needed, and not more than there are" };
        let split = Gf256::split_bytes(needed.into(), total.into(), private, SystemRng).map_err(|_| invalid)?;

        let key = Self { needed, total, public: public_key(private)? };
        let fingerprint = key.fingerprint();
        let shares = split.into_iter().map(|bytes| Share { needed, fingerprint, bytes: Secret::new(bytes) }).collect();
        Ok((key, shares))
    }

    /// Opens the seal.
    ///
    /// # Errors
    /// [`CryptoError::Share`] if there are too few shares, one of them is of another set, or one was forged.
    pub fn combine(&self, shares: &[Share]) -> Result<SharesSeal, CryptoError> {
        shares.iter().try_for_each(|share| self.check(share))?;
        if shares.len() < usize::from(self.needed) {
            return Err(CryptoError::Share { reason: "more shares are needed" });
        }

        let forged = CryptoError::Share { reason: "the shares do not fit together: one of them is wrong" };
        let bytes = Zeroizing::new(shares.iter().map(|share| share.bytes.expose_secret().to_vec()).collect::<Vec<_>>());
        let private = Zeroizing::new(Gf256::combine_bytes(&*bytes).map_err(|_| forged)?);
        let private = private.as_slice().try_into().map_err(|_| forged)?;

        // Shamir's scheme does not detect a wrong share: it yields another key.
        if public_key(private)? != self.public {
            return Err(forged);
        }
        let mac_key = SharesMacKey::derive(*self, private);
        let private = PrivateKey::from_private_key(&X25519, private).map_err(|_| forged)?;
        Ok(SharesSeal { key: *self, private: Some(private), mac_key: Some(mac_key) })
    }

    /// Checks that a share is of this set.
    ///
    /// # Errors
    /// [`CryptoError::Share`]
    pub fn check(&self, share: &Share) -> Result<(), CryptoError> {
        if share.fingerprint == self.fingerprint() && share.needed == self.needed {
            return Ok(());
        }
        Err(CryptoError::Share { reason: "this share is of another set than the node's seal" })
    }

    /// A seal that can wrap, but cannot unwrap.
    pub fn seal(&self) -> SharesSeal {
        SharesSeal { key: *self, private: None, mac_key: None }
    }

    fn fingerprint(&self) -> [u8; FINGERPRINT_BYTES] {
        *self.public.first_chunk().expect("a public key has 32 bytes")
    }
}

impl fmt::Display for SharesKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let bytes = [&[FORMAT, self.needed, self.total][..], &self.public].concat();
        f.write_str(&to_text(KEY_PREFIX, &bytes))
    }
}

impl FromStr for SharesKey {
    type Err = CryptoError;

    fn from_str(text: &str) -> Result<Self, CryptoError> {
        let malformed = CryptoError::Share { reason: "this is no public key of shares, or it is mistyped" };
        let bytes = from_text(KEY_PREFIX, text).ok_or(malformed)?;
        let [FORMAT, needed, total, public @ ..] = bytes.as_slice() else { return Err(malformed) };
        Ok(Self { needed: *needed, total: *total, public: public.try_into().map_err(|_| malformed)? })
    }
}

/// One share. Secret: `needed` of them open the seal.
#[derive(Debug)]
pub struct Share {
    needed: u8,
    fingerprint: [u8; FINGERPRINT_BYTES],
    /// The share's number, then the share.
    bytes: Secret,
}

impl Share {
    /// Parses the text of a share.
    ///
    /// # Errors
    /// [`CryptoError::Share`]
    pub fn parse(text: &str) -> Result<Self, CryptoError> {
        let malformed = CryptoError::Share { reason: "this is no share, or it is mistyped" };
        let bytes = from_text(SHARE_PREFIX, text).ok_or(malformed)?;
        let [FORMAT, needed, rest @ ..] = bytes.as_slice() else { return Err(malformed) };
        let (fingerprint, share) = rest.split_first_chunk().ok_or(malformed)?;
        if share.len() != SHARE_BYTES {
            return Err(malformed);
        }
        Ok(Self { needed: *needed, fingerprint: *fingerprint, bytes: Secret::new(share.to_vec()) })
    }

    /// The number of the share, from 1.
    pub fn number(&self) -> u8 {
        self.bytes.expose_secret()[0]
    }

    /// The text for the share's owner.
    pub fn to_text(&self) -> Secret {
        let head = [&[FORMAT, self.needed][..], &self.fingerprint].concat();
        let bytes = Zeroizing::new([&head, self.bytes.expose_secret()].concat());
        Secret::new(to_text(SHARE_PREFIX, &bytes).into_bytes())
    }
}

/// The seal of a set of shares.
pub struct SharesSeal {
    key: SharesKey,
    /// Absent until enough shares were combined.
    private: Option<PrivateKey>,
    mac_key: Option<SharesMacKey>,
}

impl Seal for SharesSeal {
    fn name(&self) -> &'static str {
        NAME
    }

    fn wrap(&self, plaintext: &[u8], bound: &[u8]) -> Result<Vec<u8>, CryptoError> {
        let ephemeral = ephemeral_x25519_key()?;
        self.wrap_with(&ephemeral, &Nonce::random(), plaintext, bound)
    }

    fn unwrap(&self, wrapped: &[u8], bound: &[u8]) -> Result<Secret, CryptoError> {
        let locked = CryptoError::SealUnusable { reason: "it needs more shares" };
        let private = self.private.as_ref().ok_or(locked)?;

        let (header, envelope) = wrapped.split_at_checked(1 + PUBLIC_KEY_BYTES).ok_or(CryptoError::Damaged)?;
        let peer_key = header.strip_prefix(&[FORMAT]).and_then(|peer_key| peer_key.try_into().ok());
        let peer_key = peer_key.ok_or(CryptoError::Damaged)?;

        let key =
            shared_key(Purpose::Shares, private, peer_key, &self.key.public, header).ok_or(CryptoError::Damaged)?;
        let bound = self.bound(header, bound);
        envelope::open(Sealing::On, &key, Purpose::Shares, bound.as_bytes(), envelope).ok_or(CryptoError::Damaged)
    }
}

impl SharesSeal {
    /// The key that authenticates files; `None` until enough shares were combined.
    pub fn mac_key(&self) -> Option<&SharesMacKey> {
        self.mac_key.as_ref()
    }

    fn wrap_with(
        &self,
        ephemeral: &PrivateKey,
        nonce: &Nonce,
        plaintext: &[u8],
        bound: &[u8],
    ) -> Result<Vec<u8>, CryptoError> {
        let public = ephemeral.compute_public_key().map_err(|_| CryptoError::Malformed)?;
        let mut wrapped = [&[FORMAT][..], public.as_ref()].concat();
        // The seal's public key is both the peer's key and the first half of the salt.
        let key = shared_key(Purpose::Shares, ephemeral, &self.key.public, &self.key.public, &wrapped)
            .ok_or(CryptoError::Malformed)?;

        let bound = self.bound(&wrapped, bound);
        envelope::seal(Sealing::On, &key, Purpose::Shares, bound.as_bytes(), nonce, plaintext, &mut wrapped);
        Ok(wrapped)
    }

    fn bound(&self, header: &[u8], bound: &[u8]) -> Bound {
        Bound::new(Purpose::Shares.label()).bytes(&self.key.public).bytes(header).bytes(bound)
    }
}

fn public_key(private: &[u8; 32]) -> Result<[u8; PUBLIC_KEY_BYTES], CryptoError> {
    let private = PrivateKey::from_private_key(&X25519, private).map_err(|_| CryptoError::Malformed)?;
    let public = private.compute_public_key().map_err(|_| CryptoError::Malformed)?;
    public.as_ref().try_into().map_err(|_| CryptoError::Malformed)
}

fn to_text(prefix: &str, bytes: &[u8]) -> String {
    let digits = Zeroizing::new(hex::encode(bytes));
    format!("{prefix}{}{}", *digits, hex::encode(&sha256(bytes)[..CHECKSUM_BYTES]))
}

/// Reads a string with its prefix and its checksum. Spaces are ignored: people write long strings in groups.
fn from_text(prefix: &str, text: &str) -> Option<Zeroizing<Vec<u8>>> {
    let text = Zeroizing::new(text.chars().filter(|char| !char.is_whitespace()).collect::<String>());
    let mut bytes = Zeroizing::new(hex::decode(text.strip_prefix(prefix)?).ok()?);
    let end = bytes.len().checked_sub(CHECKSUM_BYTES)?;
    let checksum = bytes.split_off(end);
    (sha256(&bytes)[..CHECKSUM_BYTES] == checksum).then_some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::fixed_nonce;
    use expect_test::expect;
    use proptest::prelude::*;

    fn reread(shares: &[Share]) -> Vec<Share> {
        let text = |share: &Share| String::from_utf8(share.to_text().expose_secret().to_vec()).unwrap();
        shares.iter().map(|share| Share::parse(&text(share)).unwrap()).collect()
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        /// Any `needed` shares in any order open what was wrapped without them. Fewer do not.
        #[test]
        fn m_of_n_shares_open(needed in 2_u8..8, more in 0_u8..5, order in any::<u64>()) {
            let (key, shares) = SharesKey::split(needed, needed + more).unwrap();
            let wrapped = key.seal().wrap(b"root", b"here").unwrap();
            let mut chosen = reread(&shares);
            chosen.sort_by_key(|share| sha256(&[&order.to_be_bytes()[..], &[share.number()]].concat()));
            chosen.truncate(needed.into());
            let opened = key.combine(&chosen).unwrap();
            let root = opened.unwrap(&wrapped, b"here").unwrap();
            prop_assert_eq!(root.expose_secret(), b"root");
            prop_assert!(opened.unwrap(&wrapped, b"there").is_err());
            chosen.pop();
            prop_assert!(key.combine(&chosen).is_err());
            // Fewer shares give another key also where nobody counts them.
            let fewer = SharesKey { needed: needed - 1, ..key };
            let disguised = chosen.iter().map(|share| Share { needed: needed - 1, ..clone(share) }).collect::<Vec<_>>();
            prop_assert!(fewer.combine(&disguised).is_err());
        }
    }

    fn clone(share: &Share) -> Share {
        let Share { needed, fingerprint, bytes } = share;
        Share { needed: *needed, fingerprint: *fingerprint, bytes: Secret::new(bytes.expose_secret().to_vec()) }
    }

    /// Pins the strings, and the field of the shares: in that of AES, 0x53 and 0xca are inverse (FIPS 197).
    #[test]
    fn golden_texts() {
        let (key, _) = SharesKey::split_key(2, 3, &[7; 32]).unwrap();
        expect!["lockstep-shares-01020313be4feaeaf204c7fd3358fc9c00721881d174278128227ec674f37f7fe97b6df7c367a8"]
            .assert_eq(&key.to_string());
        assert_eq!(key.to_string().parse(), Ok(key));
        // Each byte is on the line 7 + 0x53 x.
        let share = |number: u8, y: u8| Share {
            needed: 2,
            fingerprint: key.fingerprint(),
            bytes: Secret::new([vec![number], vec![y; 32]].concat()),
        };
        let shares = [share(1, 7 ^ 0x53), share(0xca, 7 ^ 1)];
        expect![
            "lockstep-share-010213be4fea0154545454545454545454545454545454545454545454545454545454545454544539588f"
        ]
        .assert_eq(std::str::from_utf8(shares[0].to_text().expose_secret()).unwrap());
        let ephemeral = PrivateKey::from_private_key(&X25519, &[9; 32]).unwrap();
        let wrapped = key.seal().wrap_with(&ephemeral, &fixed_nonce(), b"root", b"").unwrap();
        expect!["0157db4b359f23ae5e146e4e2512056704722506348c150c14753d0c933d04d421a0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babb21e647cd6a7aec3b00befbaef52688a29a730575e16d46c4491e9a29dc97656ad5389fd9"].assert_eq(&hex::encode(&wrapped));
        assert_eq!(key.combine(&shares).unwrap().unwrap(&wrapped, b"").unwrap().expose_secret(), b"root");
    }

    #[test]
    fn each_wrong_share_has_its_own_error() {
        let (key, shares) = SharesKey::split(2, 3).unwrap();
        let (_, others) = SharesKey::split(2, 3).unwrap();
        let rejected = |shares: &[Share]| key.combine(shares).map(drop).unwrap_err().to_string();
        let twice = [clone(&shares[0]), clone(&shares[0])];
        assert!(rejected(&twice).contains("do not fit together"));
        assert!(rejected(&[clone(&shares[0]), clone(&others[1])]).contains("another set"));
        assert!(rejected(&shares[..1]).contains("more shares are needed"));
        let mut forged = clone(&shares[1]);
        forged.bytes = Secret::new([vec![2], vec![0; 32]].concat());
        assert!(rejected(&[clone(&shares[0]), forged]).contains("one of them is wrong"));
    }

    #[test]
    fn parsing_a_share_rejects_typos_and_ignores_spaces() {
        let (_, shares) = SharesKey::split(2, 3).unwrap();
        let text = String::from_utf8(shares[0].to_text().expose_secret().to_vec()).unwrap();
        let last = if text.ends_with('0') { "1" } else { "0" };
        for wrong in ["", "lockstep-share-", "hunter2", &text[1..], &format!("{}{last}", &text[..text.len() - 1])] {
            assert!(matches!(Share::parse(wrong), Err(CryptoError::Share { .. })), "{wrong}");
        }
        let grouped = text.replace("-share-", "-share- ").replacen("01", "01 ", 1) + "\n";
        assert!(Share::parse(&grouped).is_ok());
    }

    #[test]
    fn the_threshold_must_be_between_two_and_the_total() {
        for (needed, total) in [(0, 3), (1, 3), (4, 3)] {
            assert!(SharesKey::split(needed, total).is_err(), "{needed} of {total}");
        }
    }
}
