//! A client certificate with its private key.

use rustls::crypto::aws_lc_rs;
use rustls::sign::CertifiedKey;
use std::sync::Arc;

/// A client certificate with its chain and private key, for [`crate::Builder::certificate`]. Cheap to clone.
#[derive(Clone)]
pub struct ClientCertificate(pub(crate) Arc<CertifiedKey>);

/// The reason why a client certificate cannot be used. It contains no secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the client certificate cannot be used: {0}")]
pub struct CertificateError(&'static str);

impl ClientCertificate {
    /// Reads a certificate followed by its intermediate CAs, and its private key.
    ///
    /// # Errors
    /// If one of them is not PEM, or if the key is encrypted or belongs to another certificate.
    pub fn from_pem(chain: impl AsRef<[u8]>, key: impl AsRef<[u8]>) -> Result<Self, CertificateError> {
        let chain = textfile::pem::certificates(chain.as_ref())
            .map_err(|_| CertificateError("the chain is not a certificate in PEM"))?;
        let key = textfile::pem::private_key(key.as_ref())
            .map_err(|_| CertificateError("the key is not an unencrypted private key in PEM"))?;
        let certified = CertifiedKey::from_der(chain, key, &aws_lc_rs::default_provider())
            .map_err(|_| CertificateError("the key is unsupported, or not that of the first certificate"))?;
        Ok(Self(Arc::new(certified)))
    }
}
