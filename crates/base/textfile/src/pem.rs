//! Certificates and private keys for TLS, in PEM (RFC 7468). Text around the sections is ignored, and need not be UTF-8.

use crate::encoding::{BYTE_ORDER_MARK, decode_verbatim};
use crate::file::{FileError, read_bytes};
use rustls::InconsistentKeys;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::{self, PemObject as _};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use std::path::Path;
use zeroize::Zeroizing;

/// Why the input has no usable certificate or key. The errors of rustls are not passed on, because they can quote a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PemError {
    /// Nothing but white space.
    #[error("it is empty")]
    Empty,
    /// Binary ASN.1.
    #[error(
        "it is DER or PKCS#12, not PEM. Convert it with `openssl x509 -inform der`, `openssl pkey -inform der` or `openssl pkcs12 -nodes`"
    )]
    Der,
    /// Such as UTF-16 without a byte order mark.
    #[error("the text is not UTF-8. Save the file as UTF-8")]
    Encoding,
    /// A key that needs a passphrase.
    #[error("the private key is encrypted. Decrypt it with `openssl pkey -in FILE -out NEW_FILE`")]
    Encrypted,
    /// A section that cannot be decoded.
    #[error("a PEM section is damaged: its BEGIN line, its base64 or its END line is invalid or missing")]
    Damaged,
    /// No section with a certificate.
    #[error("it has no certificate in PEM: no line starts with -----BEGIN CERTIFICATE-----")]
    NoCertificate,
    /// No section with a private key.
    #[error("it has no private key in PEM (PKCS#8, PKCS#1 or SEC1)")]
    NoKey,
}

/// Returns all certificates of the input, in order. There is at least one.
///
/// # Errors
/// [`PemError`]
pub fn certificates(bytes: &[u8]) -> Result<Vec<CertificateDer<'static>>, PemError> {
    let text = normalize(bytes);
    let found: Result<Vec<CertificateDer<'static>>, _> = CertificateDer::pem_slice_iter(&text).collect();
    match found {
        Ok(found) if found.is_empty() => Err(diagnose(&text, PemError::NoCertificate)),
        Ok(found) => Ok(found),
        Err(_) if is_encrypted(&text) => Err(PemError::Encrypted),
        Err(_) => Err(PemError::Damaged),
    }
}

/// Returns the first private key of the input.
///
/// # Errors
/// [`PemError`]
pub fn private_key(bytes: &[u8]) -> Result<PrivateKeyDer<'static>, PemError> {
    let text = normalize(bytes);
    PrivateKeyDer::from_pem_slice(&text).map_err(|cause| match cause {
        _ if is_encrypted(&text) => PemError::Encrypted,
        pem::Error::NoItemsFound => diagnose(&text, PemError::NoKey),
        _ => PemError::Damaged,
    })
}

/// Reads the [`certificates`] of a file.
///
/// # Errors
/// If it cannot be read, and for each [`PemError`].
pub fn read_certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, FileError> {
    certificates(&read_bytes(path)?).map_err(|cause| FileError::invalid(path, cause))
}

/// Reads a chain and the private key of its first certificate. Both can be in one file.
///
/// # Errors
/// If a file cannot be read, for each [`PemError`], and if the key is unsupported or not that of the first certificate.
pub fn read_pair(chain_path: &Path, key_path: &Path, provider: &CryptoProvider) -> Result<CertifiedKey, FileError> {
    let chain = read_certificates(chain_path)?;
    let key = private_key(&read_bytes(key_path)?).map_err(|cause| FileError::invalid(key_path, cause))?;
    let key = provider.key_provider.load_private_key(key).map_err(|_| {
        let supported = "RSA of at least 2048 bits, ECDSA on P-256, P-384 or P-521, or Ed25519";
        FileError::invalid(key_path, format!("the private key is damaged or unsupported. Use {supported}"))
    })?;

    let pair = CertifiedKey::new(chain, key);
    match pair.keys_match() {
        // `Unknown` means that the provider cannot compare the keys, not that they differ.
        Ok(()) | Err(rustls::Error::InconsistentKeys(InconsistentKeys::Unknown)) => Ok(pair),
        Err(cause) => Err(FileError::invalid(chain_path, mismatch(&pair, key_path, &cause))),
    }
}

/// Says why the key is not that of the first certificate.
fn mismatch(pair: &CertifiedKey, key_path: &Path, cause: &rustls::Error) -> String {
    let key = key_path.display();
    let has_key = |certificate: &CertificateDer<'static>| {
        CertifiedKey::new(vec![certificate.clone()], pair.key.clone()).keys_match().is_ok()
    };
    match (pair.cert.iter().position(has_key), cause) {
        (Some(index), _) => format!(
            "the chain is in the wrong order: the key in {key} matches certificate {} of {}. Put that one first, then its issuers",
            index + 1,
            pair.cert.len()
        ),
        (None, rustls::Error::InconsistentKeys(_)) => format!("the key in {key} does not match the certificate"),
        (None, _) => format!("its first certificate is not valid X.509 version 3: {cause}"),
    }
}

/// Decodes UTF-16, and replaces byte order marks by line breaks. Concatenated files have a mark before each part.
fn normalize(bytes: &[u8]) -> Zeroizing<Vec<u8>> {
    let mut text = Zeroizing::new(match decode_verbatim(bytes) {
        Ok(text) => text.as_bytes().to_vec(),
        // The text around the sections can have any encoding.
        Err(_) => bytes.to_vec(),
    });

    let mark = BYTE_ORDER_MARK.as_bytes();
    for start in 0..text.len() {
        if text[start..].starts_with(mark) {
            text[start..start + mark.len()].fill(b'\n');
        }
    }
    text
}

/// Describes an input that lacks the expected section.
fn diagnose(text: &[u8], otherwise: PemError) -> PemError {
    /// The tags of ASN.1 that every certificate and key has.
    const SEQUENCE: u8 = 0x30;
    const INTEGER: u8 = 0x02;

    if text.trim_ascii().is_empty() {
        PemError::Empty
    } else if text.starts_with(&[SEQUENCE]) && text.contains(&INTEGER) {
        PemError::Der
    } else if text.contains(&0) {
        PemError::Encoding
    } else {
        otherwise
    }
}

/// Whether there is an encrypted key, in PKCS#8 or in OpenSSL's traditional format.
fn is_encrypted(text: &[u8]) -> bool {
    let mut lines = text.split(|byte| matches!(*byte, b'\n' | b'\r'));
    lines.any(|line| line.starts_with(b"-----BEGIN ENCRYPTED ") || line.starts_with(b"Proc-Type: 4,ENCRYPTED"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::encoding::tests::encodings;
    use rcgen::{Certificate, CertificateParams, KeyPair};

    fn generate() -> (Certificate, KeyPair) {
        let key = KeyPair::generate().unwrap();
        let params = CertificateParams::new(["kms.example".to_owned()]).unwrap();
        (params.self_signed(&key).unwrap(), key)
    }

    /// Returns the number of certificates, or the error without the directory.
    fn check(chain: &[u8], key: &[u8]) -> Result<usize, String> {
        let directory = tempfile::tempdir().unwrap();
        let chain_path = directory.path().join("chain");
        let key_path = directory.path().join("key");
        std::fs::write(&chain_path, chain).unwrap();
        std::fs::write(&key_path, key).unwrap();
        let pair = read_pair(&chain_path, &key_path, &rustls::crypto::aws_lc_rs::default_provider());
        let prefix = format!("{}/", directory.path().display());
        pair.map(|pair| pair.cert.len()).map_err(|error| error.to_string().replace(&prefix, ""))
    }

    #[test]
    fn a_pair_is_read_however_it_was_saved() {
        let (leaf, key) = generate();
        let (issuer, _) = generate();
        let leaf = leaf.pem();
        let issuer = issuer.pem();
        let key = key.serialize_pem();
        let plain = format!("{leaf}{issuer}{key}");
        for text in [
            plain.replace('\n', "\r\n"),
            plain.trim_end().to_owned(),
            format!("Bag Attributes\n{plain}\n\n"),
            format!("{leaf}{BYTE_ORDER_MARK}{issuer}{BYTE_ORDER_MARK}{key}"),
        ] {
            for bytes in encodings(&text) {
                assert_eq!(check(&bytes, &bytes), Ok(2));
            }
        }
        let latin = [b"# J\xfcrgen\n".as_slice(), plain.as_bytes()].concat();
        assert_eq!(check(&latin, &latin), Ok(2));
    }

    #[test]
    fn errors_name_the_file_and_the_cause() {
        let (certificate, pair) = generate();
        let (other, _) = generate();
        let leaf = certificate.pem();
        let other = other.pem();
        let key = pair.serialize_pem();
        let leaf_der = certificate.der().to_vec();
        let key_der = pair.serialize_der();
        let reversed = format!("{other}{leaf}");
        let encrypted = key.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY");
        let traditional = key.replacen('\n', "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n", 1);
        let one_line = key.replace('\n', "");
        let unmarked: Vec<u8> = leaf.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let leaf = leaf.as_bytes();
        let key = key.as_bytes();
        for (chain, key, file, cause) in [
            (
                reversed.as_bytes(),
                key,
                "chain",
                "the chain is in the wrong order: the key in key matches certificate 2",
            ),
            (other.as_bytes(), key, "chain", "the key in key does not match the certificate"),
            (leaf_der.as_slice(), key, "chain", "it is DER"),
            (unmarked.as_slice(), key, "chain", "the text is not UTF-8"),
            (b"\r\n".as_slice(), key, "chain", "it is empty"),
            (&leaf[..100], key, "chain", "a PEM section is damaged"),
            (key, leaf, "chain", "it has no certificate"),
            (leaf, leaf, "key", "it has no private key"),
            (leaf, key_der.as_slice(), "key", "it is DER"),
            (leaf, encrypted.as_bytes(), "key", "the private key is encrypted"),
            (leaf, traditional.as_bytes(), "key", "the private key is encrypted"),
            (leaf, one_line.as_bytes(), "key", "a PEM section is damaged"),
        ] {
            let found = check(chain, key).unwrap_err();
            assert!(found.starts_with(&format!("{file} cannot be read: {cause}")), "{cause}: {found}");
        }
    }
}
