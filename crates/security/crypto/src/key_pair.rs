//! Key pairs: generate, import, sign, verify, encrypt, agree on secrets.
//!
//! Private keys are PKCS#8 (RFC 5958) and public keys SubjectPublicKeyInfo (RFC 5280), both in DER and compatible with OpenSSL.
//! Each algorithm family has its own file.
//!
//! `docs/decisions/0051-libraries-of-key-pairs.md` has the reasons.

mod ec;
mod ed25519;
mod ml_dsa;
mod ml_kem;
mod queue;
mod rsa;
mod spec;

use crate::key_material::{cache_key, with_owner};
use crate::random::reseed_aws_lc;
use crate::{CryptoError, KeyIdentity, Secret, Vault};
use aws_lc_rs::rsa::KeySize;
use ec::Curve;
pub(crate) use queue::KeyPairQueue;
pub(crate) use rsa::PrivateKey as RsaPrivateKey;
pub use spec::{KeyPairSpec, Message, Sha, SignatureScheme};
use std::sync::Arc;
use std::time::Instant;

/// A new key pair, as the cluster stores it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SealedKeyPair {
    /// The private key, a sealed record.
    pub sealed: Vec<u8>,
    /// The public key: SubjectPublicKeyInfo, DER.
    pub public_key: Vec<u8>,
}

/// PKCS#8 and SubjectPublicKeyInfo, both in DER.
type Encoded = (Secret, Vec<u8>);

impl Vault {
    /// Generates a key pair and seals its private key. Blocks for up to some seconds for RSA: async callers use
    /// [`Vault::prepared_key_pair`].
    ///
    /// # Errors
    /// [`CryptoError::Locked`].
    pub fn new_key_pair(&self, identity: &KeyIdentity, spec: KeyPairSpec) -> Result<SealedKeyPair, CryptoError> {
        self.seal_key_pair(identity, generate_key_pair(spec)?)
    }

    /// As [`Vault::new_key_pair`], for async callers such as CreateKey. A separate thread generates RSA key pairs.
    ///
    /// # Errors
    /// [`CryptoError::Locked`].
    pub async fn prepared_key_pair(
        &self,
        identity: &KeyIdentity,
        spec: KeyPairSpec,
    ) -> Result<SealedKeyPair, CryptoError> {
        self.seal_key_pair(identity, self.prepared_data_key_pair(&identity.account, spec).await?)
    }

    /// As [`generate_key_pair`], for async callers such as GenerateDataKeyPair: see [`Vault::prepared_key_pair`]. The accounts that wait for an
    /// RSA key pair take turns.
    ///
    /// # Errors
    /// As [`generate_key_pair`].
    pub async fn prepared_data_key_pair(
        &self,
        account: &str,
        spec: KeyPairSpec,
    ) -> Result<(Secret, Vec<u8>), CryptoError> {
        if rsa_size(spec).is_some() { self.key_pairs.take(account, spec).await } else { generate_key_pair(spec) }
    }

    /// Seals an imported private key.
    ///
    /// # Errors
    /// [`CryptoError::Locked`], [`CryptoError::Malformed`] if it is not a valid key of this spec.
    pub fn import_key_pair(
        &self,
        identity: &KeyIdentity,
        spec: KeyPairSpec,
        pkcs8: &Secret,
    ) -> Result<SealedKeyPair, CryptoError> {
        self.seal_key_pair(identity, read_key_pair(spec, pkcs8.expose_secret())?)
    }

    /// Signs a message. The signature has the format of AWS KMS: DER for ECDSA, otherwise a fixed length.
    ///
    /// # Errors
    /// [`CryptoError::Locked`], [`CryptoError::Damaged`] if the record is not such a key of this identity,
    /// [`CryptoError::Malformed`] if the spec does not support the scheme, or the scheme this kind of message.
    pub fn sign(
        &self,
        sealed: &[u8],
        identity: &KeyIdentity,
        spec: KeyPairSpec,
        scheme: SignatureScheme,
        message: Message<'_>,
    ) -> Result<Vec<u8>, CryptoError> {
        let key = self.private_key(sealed, identity, Some(spec))?;
        key.sign(scheme, message).ok_or(CryptoError::Malformed)
    }

    /// Decrypts by RSAES-OAEP with an empty label. MGF1 uses the same hash.
    ///
    /// # Errors
    /// [`CryptoError::Locked`], [`CryptoError::Damaged`] if the record is not an RSA key of this identity,
    /// [`CryptoError::InvalidCiphertext`].
    pub fn decrypt_oaep(
        &self,
        sealed: &[u8],
        identity: &KeyIdentity,
        hash: Sha,
        ciphertext: &[u8],
    ) -> Result<Secret, CryptoError> {
        let key = self.private_key(sealed, identity, None)?;
        let PrivateKey::Rsa(key) = &*key else { return Err(CryptoError::Damaged) };
        key.decrypt(hash, ciphertext).ok_or(CryptoError::InvalidCiphertext)
    }

    /// Derives a shared secret by ECDH. It is as long as the field of the curve. The peer's public key is a SubjectPublicKeyInfo
    /// in DER.
    ///
    /// # Errors
    /// [`CryptoError::Locked`], [`CryptoError::Damaged`] if the record is not such a key of this identity,
    /// [`CryptoError::Malformed`] if the peer's key is not a valid key of this curve, or the curve does not support ECDH.
    pub fn agree(
        &self,
        sealed: &[u8],
        identity: &KeyIdentity,
        spec: KeyPairSpec,
        peer_public_key: &[u8],
    ) -> Result<Secret, CryptoError> {
        let key = self.private_key(sealed, identity, Some(spec))?;
        let PrivateKey::Ec(key) = &*key else { return Err(CryptoError::Malformed) };
        key.agree(peer_public_key).ok_or(CryptoError::Malformed)
    }

    /// Decapsulates a secret of 32 bytes by ML-KEM. If a ciphertext of the right length was altered or belongs to another key,
    /// the secret is pseudorandom.
    ///
    /// # Errors
    /// [`CryptoError::Locked`], [`CryptoError::Damaged`] if the record is not such a key of this identity,
    /// [`CryptoError::InvalidCiphertext`] if the ciphertext has the wrong length.
    pub fn decapsulate(
        &self,
        sealed: &[u8],
        identity: &KeyIdentity,
        spec: KeyPairSpec,
        ciphertext: &[u8],
    ) -> Result<Secret, CryptoError> {
        let key = self.private_key(sealed, identity, Some(spec))?;
        let PrivateKey::MlKem(key) = &*key else { return Err(CryptoError::Malformed) };
        key.decapsulate(ciphertext).ok_or(CryptoError::InvalidCiphertext)
    }

    fn seal_key_pair(
        &self,
        identity: &KeyIdentity,
        (pkcs8, public_key): Encoded,
    ) -> Result<SealedKeyPair, CryptoError> {
        let sealed = with_owner(identity, |owner| self.seal_record(owner, pkcs8.expose_secret()))?;
        Ok(SealedKeyPair { sealed, public_key })
    }

    /// The decrypted private key, from the cache or from its record. Without a spec, an RSA key of any size.
    fn private_key(
        &self,
        sealed: &[u8],
        identity: &KeyIdentity,
        spec: Option<KeyPairSpec>,
    ) -> Result<Arc<PrivateKey>, CryptoError> {
        // A locked vault must fail even if the key is cached.
        self.keyrings()?;

        let now = Instant::now();
        let cache_key = cache_key(sealed, identity).text(&format!("{spec:?}"));
        if let Some(key) = self.private_keys.get(cache_key.as_bytes(), now) {
            return Ok(key);
        }

        let pkcs8 = with_owner(identity, |owner| self.open_record(owner, sealed))?;
        let key = match spec {
            Some(spec) => PrivateKey::read(spec, pkcs8.expose_secret()),
            None => rsa::PrivateKey::read(pkcs8.expose_secret()).map(PrivateKey::Rsa),
        };
        Ok(self.private_keys.put(cache_key.into_bytes(), key.ok_or(CryptoError::Damaged)?, now))
    }
}

/// True if the signature is valid. The public key is a SubjectPublicKeyInfo in DER. False also if the spec does not support the
/// scheme, or the scheme this kind of message.
pub fn verify(
    spec: KeyPairSpec,
    scheme: SignatureScheme,
    public_key: &[u8],
    message: Message<'_>,
    signature: &[u8],
) -> bool {
    use KeyPairSpec::*;
    let verified = match spec {
        Rsa2048 | Rsa3072 | Rsa4096 => rsa::verify(scheme, public_key, message, signature),
        P256 | P384 | P521 | Secp256k1 => {
            Curve::of(spec).and_then(|curve| ec::verify(curve, scheme, public_key, message, signature))
        }
        Ed25519 => ed25519::verify(scheme, public_key, message, signature),
        MlDsa44 | MlDsa65 | MlDsa87 => ml_dsa::verify(spec, scheme, public_key, message, signature),
        MlKem512 | MlKem768 | MlKem1024 => None,
    };
    verified.is_some()
}

/// Encrypts by RSAES-OAEP with an empty label. The ciphertext is as long as the modulus.
///
/// # Errors
/// [`CryptoError::Malformed`] if the plaintext is too long for the key, or the public key is not an RSA key.
pub fn encrypt_oaep(public_key: &[u8], hash: Sha, plaintext: &[u8]) -> Result<Vec<u8>, CryptoError> {
    reseed_aws_lc();
    rsa::encrypt(public_key, hash, plaintext).ok_or(CryptoError::Malformed)
}

/// Generates a secret of 32 bytes and encapsulates it by ML-KEM. Returns the ciphertext and the secret.
///
/// # Errors
/// [`CryptoError::Malformed`] if the public key does not have this spec.
pub fn encapsulate(spec: KeyPairSpec, public_key: &[u8]) -> Result<(Vec<u8>, Secret), CryptoError> {
    reseed_aws_lc();
    ml_kem::encapsulate(spec, public_key).ok_or(CryptoError::Malformed)
}

/// Generates a key pair that the cluster does not store: PKCS#8 and SubjectPublicKeyInfo, both in DER. Blocks for up to some seconds
/// for RSA: async callers use [`Vault::prepared_data_key_pair`].
///
/// # Errors
/// [`CryptoError::Malformed`] if the library fails.
pub fn generate_key_pair(spec: KeyPairSpec) -> Result<(Secret, Vec<u8>), CryptoError> {
    reseed_aws_lc();
    PrivateKey::generate(spec).and_then(PrivateKey::encode).ok_or(CryptoError::Malformed)
}

/// Parses an imported private key.
pub(crate) fn read_key_pair(spec: KeyPairSpec, pkcs8: &[u8]) -> Result<Encoded, CryptoError> {
    PrivateKey::read(spec, pkcs8).and_then(PrivateKey::encode).ok_or(CryptoError::Malformed)
}

/// A decrypted private key.
pub(crate) enum PrivateKey {
    Rsa(rsa::PrivateKey),
    Ec(ec::PrivateKey),
    Ed25519(ed25519::PrivateKey),
    MlDsa(ml_dsa::PrivateKey),
    MlKem(ml_kem::PrivateKey),
}

impl PrivateKey {
    fn generate(spec: KeyPairSpec) -> Option<Self> {
        use KeyPairSpec::*;
        match spec {
            Rsa2048 | Rsa3072 | Rsa4096 => rsa::PrivateKey::generate(rsa_size(spec)?).map(Self::Rsa),
            P256 | P384 | P521 | Secp256k1 => ec::PrivateKey::generate(Curve::of(spec)?).map(Self::Ec),
            Ed25519 => ed25519::PrivateKey::generate().map(Self::Ed25519),
            MlDsa44 | MlDsa65 | MlDsa87 => ml_dsa::PrivateKey::generate(spec).map(Self::MlDsa),
            MlKem512 | MlKem768 | MlKem1024 => ml_kem::PrivateKey::generate(spec).map(Self::MlKem),
        }
    }

    /// Parses PKCS#8. Returns `None` if it is not a valid key of this spec.
    fn read(spec: KeyPairSpec, pkcs8: &[u8]) -> Option<Self> {
        use KeyPairSpec::*;
        // Parse strictly first, because aws-lc ignores trailing bytes after the key.
        pkcs8::PrivateKeyInfoRef::try_from(pkcs8).ok()?;

        match spec {
            Rsa2048 | Rsa3072 | Rsa4096 => {
                let size = rsa_size(spec)?;
                rsa::PrivateKey::read(pkcs8).filter(|key| key.has_size(size)).map(Self::Rsa)
            }
            P256 | P384 | P521 | Secp256k1 => ec::PrivateKey::read(Curve::of(spec)?, pkcs8).map(Self::Ec),
            Ed25519 => ed25519::PrivateKey::read(pkcs8).map(Self::Ed25519),
            MlDsa44 | MlDsa65 | MlDsa87 => ml_dsa::PrivateKey::read(spec, pkcs8).map(Self::MlDsa),
            MlKem512 | MlKem768 | MlKem1024 => ml_kem::PrivateKey::read(spec, pkcs8).map(Self::MlKem),
        }
    }

    fn encode(self) -> Option<Encoded> {
        match self {
            Self::Rsa(key) => key.encode(),
            Self::Ec(key) => key.encode(),
            Self::Ed25519(key) => key.encode(),
            Self::MlDsa(key) => key.encode(),
            Self::MlKem(key) => Some(key.encode()),
        }
    }

    fn sign(&self, scheme: SignatureScheme, message: Message<'_>) -> Option<Vec<u8>> {
        match self {
            Self::Rsa(key) => key.sign(scheme, message),
            Self::Ec(key) => key.sign(scheme, message),
            Self::Ed25519(key) => key.sign(scheme, message),
            Self::MlDsa(key) => key.sign(scheme, message),
            Self::MlKem(_) => None,
        }
    }
}

fn rsa_size(spec: KeyPairSpec) -> Option<KeySize> {
    match spec {
        KeyPairSpec::Rsa2048 => Some(KeySize::Rsa2048),
        KeyPairSpec::Rsa3072 => Some(KeySize::Rsa3072),
        KeyPairSpec::Rsa4096 => Some(KeySize::Rsa4096),
        _ => None,
    }
}

#[cfg(test)]
mod openssl;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod wycheproof;
