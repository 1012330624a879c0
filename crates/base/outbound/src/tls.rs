//! TLS client configuration: the certificate authorities that outbound connections trust.

use crate::HttpError;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::CertificateDer;
use rustls::{ClientConfig, RootCertStore};
use std::path::Path;
use std::sync::{Arc, OnceLock};

/// Trusts the system's authorities, which are read once.
pub(crate) fn system() -> &'static Arc<ClientConfig> {
    static SYSTEM: OnceLock<Arc<ClientConfig>> = OnceLock::new();
    SYSTEM.get_or_init(|| trusting(system_authorities()))
}

/// Trusts the authorities in a PEM file, or the system's for `None`. The file is read each time, so that a new one takes effect.
///
/// # Errors
/// [`HttpError::Authorities`]
pub fn trusting_file(ca: Option<&Path>) -> Result<Arc<ClientConfig>, HttpError> {
    match ca {
        Some(_) => authorities(ca).map(trusting).map_err(HttpError::Authorities),
        None => Ok(system().clone()),
    }
}

/// The certificates of the system's authorities.
pub fn system_authorities() -> Vec<CertificateDer<'static>> {
    rustls_native_certs::load_native_certs().certs
}

/// The certificates in a PEM file, or those of the system's authorities for `None`.
///
/// # Errors
/// Why the file cannot be read, for the operator.
pub fn authorities(file: Option<&Path>) -> Result<Vec<CertificateDer<'static>>, String> {
    let Some(path) = file else { return Ok(system_authorities()) };
    textfile::pem::read_certificates(path).map_err(|error| error.to_string())
}

/// A configuration that trusts these authorities. Certificates that cannot be parsed are left out.
pub fn trusting(authorities: Vec<CertificateDer<'static>>) -> Arc<ClientConfig> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(authorities);
    let config = ClientConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .expect("the provider has cipher suites of both versions")
        .with_root_certificates(roots)
        .with_no_client_auth();
    Arc::new(config)
}
