//! A client certificate with its private key, from memory or from files that are renewed.

use crate::limits::CERTIFICATE_CHECK_PAUSE;
use rustls::crypto::aws_lc_rs;
use rustls::sign::CertifiedKey;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::time::Instant;
use zeroize::Zeroizing;

/// A client certificate with its chain and private key, for [`crate::Builder::certificate`]. Cheap to clone.
#[derive(Clone)]
pub struct ClientCertificate(Source);

#[derive(Clone)]
enum Source {
    Fixed(Arc<CertifiedKey>),
    Files(Arc<Mutex<Files>>),
}

struct Files {
    chain_path: PathBuf,
    key_path: PathBuf,
    /// The last usable pair.
    certified: Arc<CertifiedKey>,
    /// The content of its chain's file, which may also contain the key.
    chain: Zeroizing<Vec<u8>>,
    checked_at: Instant,
}

/// The reason why a client certificate cannot be used. It contains no secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the client certificate cannot be used: {0}")]
pub struct CertificateError(String);

impl ClientCertificate {
    /// Reads a certificate followed by its intermediate CAs, and its private key.
    ///
    /// # Errors
    /// If one of them is not PEM, or if the key is encrypted or belongs to another certificate.
    pub fn from_pem(chain: impl AsRef<[u8]>, key: impl AsRef<[u8]>) -> Result<Self, CertificateError> {
        Ok(Self(Source::Fixed(parse(chain.as_ref(), key.as_ref())?)))
    }

    /// Like [`Self::from_pem`], from files. Calls use a renewed certificate within a second. While a file is missing or the two do
    /// not match, calls use the previous certificate.
    ///
    /// # Errors
    /// If a file cannot be read now, and those of [`Self::from_pem`].
    pub fn from_files(chain: impl AsRef<Path>, key: impl AsRef<Path>) -> Result<Self, CertificateError> {
        // The program may change its working directory. Links stay unresolved, because a renewal may replace them.
        let absolute = |path: &Path| std::path::absolute(path).map_err(|cause| unreadable(path, &cause));
        let chain_path = absolute(chain.as_ref())?;
        let key_path = absolute(key.as_ref())?;

        let chain = read(&chain_path)?;
        let certified = parse(&chain, &read(&key_path)?)?;
        let files = Files { chain_path, key_path, certified, chain, checked_at: Instant::now() };
        Ok(Self(Source::Files(Arc::new(Mutex::new(files)))))
    }

    /// Returns the certificate for the next call. It is the same allocation until the certificate is renewed.
    pub(crate) fn current(&self) -> Arc<CertifiedKey> {
        let mut files = match &self.0 {
            Source::Fixed(certified) => return Arc::clone(certified),
            Source::Files(files) => files.lock().unwrap_or_else(PoisonError::into_inner),
        };
        if files.checked_at.elapsed() >= CERTIFICATE_CHECK_PAUSE {
            files.checked_at = Instant::now();
            // A renewal replaces one file after the other. If it never completes, the node reports the expired certificate.
            let _ = files.reload();
        }
        Arc::clone(&files.certified)
    }
}

impl Files {
    fn reload(&mut self) -> Result<(), CertificateError> {
        let chain = read(&self.chain_path)?;
        if chain != self.chain {
            self.certified = parse(&chain, &read(&self.key_path)?)?;
            self.chain = chain;
        }
        Ok(())
    }
}

fn read(path: &Path) -> Result<Zeroizing<Vec<u8>>, CertificateError> {
    std::fs::read(path).map(Zeroizing::new).map_err(|cause| unreadable(path, &cause))
}

fn unreadable(path: &Path, cause: &std::io::Error) -> CertificateError {
    // A caller may have passed the key itself instead of its path.
    let path = path.to_string_lossy();
    if path.contains("-----BEGIN") {
        return CertificateError("expected the path of a file, not PEM".to_owned());
    }
    CertificateError(format!("failed to read {path}: {cause}"))
}

fn parse(chain: &[u8], key: &[u8]) -> Result<Arc<CertifiedKey>, CertificateError> {
    let error = |cause: &str| CertificateError(cause.to_owned());
    let chain = textfile::pem::certificates(chain).map_err(|_| error("the chain is not a certificate in PEM"))?;
    let key = textfile::pem::private_key(key).map_err(|_| error("the key is not an unencrypted private key in PEM"))?;
    let certified = CertifiedKey::from_der(chain, key, &aws_lc_rs::default_provider())
        .map_err(|_| error("the key is unsupported, or not that of the first certificate"))?;
    Ok(Arc::new(certified))
}
