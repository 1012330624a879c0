//! Messages in the format of the AWS Encryption SDK: its version 2, with one data key and one frame. The algorithm suite is
//! AES-256-GCM with HKDF-SHA512 and key commitment, without a signature.
//!
//! <https://docs.aws.amazon.com/encryption-sdk/latest/developer-guide/message-format.html>
//!
//! ```text
//! header = version u8 | suite u16 | message id 32 | context | number of data keys u16 | data key
//!          | framed u8 | frame length u32 | commitment 32
//! header's tag 16
//! frame  = last frame u32 | frame number u32 | IV 12 | length u32 | ciphertext | tag 16
//! ```
//!
//! `docs/decisions/0091-advanced-secure-strings-are-messages-of-the-encryption-sdk.md` has the reasons.

use crate::aead::{self, IV_BYTES, TAG_BYTES};
use crate::envelope::Sealing;
use crate::hash::hmac_sha256_parts;
use crate::{CryptoError, Secret, Vault, random_bytes};
use aws_lc_rs::hkdf::{HKDF_SHA256, HKDF_SHA512, Salt};
use std::collections::BTreeMap;
use subtle::ConstantTimeEq;
use zeroize::Zeroizing;

const VERSION_AND_SUITE: [u8; 3] = [2, 0x04, 0x78];
const ID_BYTES: usize = 32;
const PROVIDER: &[u8] = b"aws-kms";
const FRAMED: u8 = 2;
/// Values of parameters are shorter, so that every message has one frame.
const FRAME_BYTES_MAX: u32 = 64 * 1_024;
const LAST_FRAME: u32 = u32::MAX;
const FRAME_NUMBER: u32 = 1;

/// A data key as KMS returns it beside the plaintext.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EncryptedDataKey {
    /// ARN of the KMS key.
    pub key_arn: String,
    /// The data key, encrypted under that key.
    pub ciphertext: Vec<u8>,
}

impl Vault {
    /// Encrypts a value of at most 64 KiB under a 256-bit data key. `encrypted` is the same key, and `context` its encryption
    /// context.
    ///
    /// # Errors
    /// [`CryptoError::Malformed`] if the data key does not have 32 bytes, or a part is too long for the format.
    pub fn seal_message(
        &self,
        data_key: &Secret,
        encrypted: &EncryptedDataKey,
        context: &BTreeMap<String, String>,
        value: &[u8],
    ) -> Result<Vec<u8>, CryptoError> {
        if value.len() > FRAME_BYTES_MAX as usize || data_key.expose_secret().len() != 32 {
            return Err(CryptoError::Malformed);
        }
        seal(self.sealing, data_key, encrypted, context, &random_bytes(), value).ok_or(CryptoError::Malformed)
    }

    /// Decrypts a message of [`Vault::seal_message`] with the same data key and context.
    ///
    /// # Errors
    /// [`CryptoError::Damaged`] if it does not decrypt.
    pub fn open_message(
        &self,
        data_key: &Secret,
        context: &BTreeMap<String, String>,
        message: &[u8],
    ) -> Result<Secret, CryptoError> {
        open(self.sealing, data_key, context, message).ok_or(CryptoError::Damaged)
    }
}

impl EncryptedDataKey {
    /// The data key of a message; `None` if the bytes are not a message of [`Vault::seal_message`].
    pub fn of_message(message: &[u8]) -> Option<Self> {
        let (_id, rest) = message.strip_prefix(&VERSION_AND_SUITE)?.split_first_chunk::<ID_BYTES>()?;
        let (_context, rest) = read_field(rest)?;
        // The 1 is the number of data keys.
        let (provider, rest) = read_field(rest.strip_prefix(&1_u16.to_be_bytes())?)?;
        let (key_arn, rest) = read_field(rest)?;
        let (ciphertext, _rest) = read_field(rest)?;
        if provider != PROVIDER {
            return None;
        }
        let key_arn = std::str::from_utf8(key_arn).ok()?.to_owned();
        Some(Self { key_arn, ciphertext: ciphertext.to_vec() })
    }
}

fn seal(
    sealing: Sealing,
    data_key: &Secret,
    encrypted: &EncryptedDataKey,
    context: &BTreeMap<String, String>,
    id: &[u8; ID_BYTES],
    value: &[u8],
) -> Option<Vec<u8>> {
    let keys = Keys::derive(data_key, id);
    let header = header(&keys, encrypted, context, id)?;
    let start = frame_start(value.len())?;

    // Reserved before, because growing would leave a copy of the value in freed memory.
    let mut message = Vec::with_capacity(header.len() + start.len() + value.len() + 2 * TAG_BYTES);
    message.extend_from_slice(&header);
    // The header's tag comes from encrypting nothing, with the header as authenticated data.
    message.extend_from_slice(&encrypt(sealing, &keys, &iv(0), &header, &mut []));

    message.extend_from_slice(&start);
    let value_start = message.len();
    message.extend_from_slice(value);
    let tag = encrypt(sealing, &keys, &iv(FRAME_NUMBER), &frame_aad(id, value.len()), &mut message[value_start..]);
    message.extend_from_slice(&tag);
    Some(message)
}

fn open(sealing: Sealing, data_key: &Secret, context: &BTreeMap<String, String>, message: &[u8]) -> Option<Secret> {
    let encrypted = EncryptedDataKey::of_message(message)?;
    let id = message[VERSION_AND_SUITE.len()..].first_chunk::<ID_BYTES>()?;
    let keys = Keys::derive(data_key, id);

    // Rebuild the header. Comparing it with the message's own checks the key commitment and the context.
    let header = header(&keys, &encrypted, context, id)?;
    let (tag, frame) = message.strip_prefix(header.as_slice())?.split_first_chunk::<TAG_BYTES>()?;
    decrypt(sealing, &keys, &iv(0), &header, &mut [], tag)?;

    // The start of a frame has the same size for every length.
    let length = frame.len().checked_sub(frame_start(0)?.len() + TAG_BYTES)?;
    let (ciphertext, tag) = frame.strip_prefix(frame_start(length)?.as_slice())?.split_last_chunk::<TAG_BYTES>()?;
    let mut value = Zeroizing::new(ciphertext.to_vec());
    decrypt(sealing, &keys, &iv(FRAME_NUMBER), &frame_aad(id, length), &mut value, tag)?;
    Some(Secret::new(std::mem::take(&mut *value)))
}

/// The keys of one message.
struct Keys {
    encryption: Zeroizing<[u8; 32]>,
    commitment: Zeroizing<[u8; 32]>,
}

impl Keys {
    fn derive(data_key: &Secret, id: &[u8; ID_BYTES]) -> Self {
        let extracted = Salt::new(HKDF_SHA512, id).extract(data_key.expose_secret());
        let expand = |info: &[&[u8]]| {
            let mut key = Zeroizing::new([0; 32]);
            // The second argument only gives the length.
            let expanded = extracted.expand(info, HKDF_SHA256).and_then(|expanded| expanded.fill(&mut *key));
            expanded.expect("32 bytes are less than HKDF's limit");
            key
        };
        Self { encryption: expand(&[&VERSION_AND_SUITE[1..], b"DERIVEKEY"]), commitment: expand(&[b"COMMITKEY"]) }
    }
}

/// The header without its tag; `None` if a part is too long.
fn header(
    keys: &Keys,
    encrypted: &EncryptedDataKey,
    context: &BTreeMap<String, String>,
    id: &[u8; ID_BYTES],
) -> Option<Vec<u8>> {
    let mut pairs = Vec::new();
    if !context.is_empty() {
        pairs.extend_from_slice(&u16::try_from(context.len()).ok()?.to_be_bytes());
    }
    for text in context.iter().flat_map(|(key, value)| [key, value]) {
        write_field(&mut pairs, text.as_bytes())?;
    }

    let mut header = VERSION_AND_SUITE.to_vec();
    header.extend_from_slice(id);
    write_field(&mut header, &pairs)?;
    // The number of data keys.
    header.extend_from_slice(&1_u16.to_be_bytes());
    for part in [PROVIDER, encrypted.key_arn.as_bytes(), &encrypted.ciphertext] {
        write_field(&mut header, part)?;
    }
    header.push(FRAMED);
    header.extend_from_slice(&FRAME_BYTES_MAX.to_be_bytes());
    header.extend_from_slice(&*keys.commitment);
    Some(header)
}

/// The fields of the frame before its ciphertext.
fn frame_start(length: usize) -> Option<Vec<u8>> {
    let mut start = Vec::with_capacity(12 + IV_BYTES);
    start.extend_from_slice(&LAST_FRAME.to_be_bytes());
    start.extend_from_slice(&FRAME_NUMBER.to_be_bytes());
    start.extend_from_slice(&iv(FRAME_NUMBER));
    start.extend_from_slice(&u32::try_from(length).ok()?.to_be_bytes());
    Some(start)
}

/// The authenticated data of the frame.
fn frame_aad(id: &[u8; ID_BYTES], length: usize) -> Vec<u8> {
    let label = b"AWSKMSEncryptionClient Final Frame";
    [id.as_slice(), label, &FRAME_NUMBER.to_be_bytes(), &(length as u64).to_be_bytes()].concat()
}

/// The IV of a frame; 0 is the header. They may be predictable, because every message has its own key.
fn iv(frame: u32) -> [u8; IV_BYTES] {
    let mut iv = [0; IV_BYTES];
    iv[IV_BYTES - 4..].copy_from_slice(&frame.to_be_bytes());
    iv
}

fn write_field(out: &mut Vec<u8>, field: &[u8]) -> Option<()> {
    out.extend_from_slice(&u16::try_from(field.len()).ok()?.to_be_bytes());
    out.extend_from_slice(field);
    Some(())
}

/// A field after its length of two bytes, and the rest.
fn read_field(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = bytes.split_first_chunk::<2>()?;
    rest.split_at_checked(u16::from_be_bytes(*length).into())
}

fn encrypt(sealing: Sealing, keys: &Keys, iv: &[u8; IV_BYTES], aad: &[u8], buffer: &mut [u8]) -> [u8; TAG_BYTES] {
    match sealing {
        Sealing::On => aead::encrypt(&keys.encryption, iv, aad, buffer),
        Sealing::Off => plaintext_tag(keys, iv, aad, buffer),
    }
}

fn decrypt(
    sealing: Sealing,
    keys: &Keys,
    iv: &[u8; IV_BYTES],
    aad: &[u8],
    buffer: &mut [u8],
    tag: &[u8; TAG_BYTES],
) -> Option<()> {
    match sealing {
        Sealing::On => aead::decrypt(&keys.encryption, iv, aad, buffer, tag),
        Sealing::Off => bool::from(plaintext_tag(keys, iv, aad, buffer).ct_eq(tag)).then_some(()),
    }
}

/// With encryption off, damaged messages are still rejected.
fn plaintext_tag(keys: &Keys, iv: &[u8; IV_BYTES], aad: &[u8], clear: &[u8]) -> [u8; TAG_BYTES] {
    let mac = hmac_sha256_parts(&*keys.encryption, &[iv, &crate::bound::length(aad.len()), aad, clear]);
    *mac.first_chunk().expect("32 bytes have 16")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{for_each_damage, open_vault};
    use expect_test::expect;

    fn data_key(byte: u8) -> Secret {
        Secret::new(vec![byte; 32])
    }

    fn encrypted() -> EncryptedDataKey {
        EncryptedDataKey { key_arn: "arn".to_owned(), ciphertext: vec![1, 2, 3] }
    }

    fn context(pairs: &[(&str, &str)]) -> BTreeMap<String, String> {
        pairs.iter().map(|(key, value)| (key.to_string(), value.to_string())).collect()
    }

    /// A conformance test decrypts such messages with the AWS Encryption SDK.
    #[test]
    fn golden_bytes() {
        let context = context(&[("PARAMETER_ARN", "arn")]);
        let message = seal(Sealing::On, &data_key(7), &encrypted(), &context, &[9; 32], b"value").unwrap();
        expect!["020478090909090909090909090909090909090909090909090909090909090909090900160001000d504152414d455445525f41524e000361726e000100076177732d6b6d73000361726e00030102030200010000d1ac5ee351a846a01d34cd11a8226526313944d84a0a9619cbf85212ca7bb21d7affcfeed9065eed9ae87d21efcf7034ffffffff0000000100000000000000000000000100000005c821bd006b1e96774204a760ad6e3e17400fef25a1"].assert_eq(&hex::encode(&message));
        assert_eq!(open(Sealing::On, &data_key(7), &context, &message).unwrap().expose_secret(), b"value");
    }

    #[test]
    fn a_message_decrypts_under_its_own_key_and_context_alone() {
        let vault = open_vault();
        let own = context(&[("a", "bc")]);
        for length in [0, 1, 8_192, 65_536] {
            let value = vec![0x42; length];
            let message = vault.seal_message(&data_key(1), &encrypted(), &own, &value).unwrap();
            assert_eq!(EncryptedDataKey::of_message(&message), Some(encrypted()));
            assert_eq!(vault.open_message(&data_key(1), &own, &message).unwrap().expose_secret(), value);
            assert!(vault.open_message(&data_key(2), &own, &message).is_err());
            for other in [context(&[("ab", "c")]), context(&[]), context(&[("a", "bc"), ("d", "")])] {
                assert_eq!(vault.open_message(&data_key(1), &other, &message).err(), Some(CryptoError::Damaged));
            }
        }
        let malformed = Some(CryptoError::Malformed);
        let short = Secret::new(vec![1; 31]);
        assert_eq!(vault.seal_message(&short, &encrypted(), &own, b"").err(), malformed);
        assert_eq!(vault.seal_message(&data_key(1), &encrypted(), &own, &[0; 65_537]).err(), malformed);
        let long = context(&[("a", &"b".repeat(65_536))]);
        assert_eq!(vault.seal_message(&data_key(1), &encrypted(), &long, b"").err(), malformed);
    }

    #[test]
    fn every_damage_is_rejected() {
        for sealing in [Sealing::On, Sealing::Off] {
            let message = seal(sealing, &data_key(7), &encrypted(), &context(&[]), &[9; 32], b"value").unwrap();
            for_each_damage(&message, |what, damaged| {
                assert!(open(sealing, &data_key(7), &context(&[]), damaged).is_none(), "{what} opens");
            });
        }
    }
}
