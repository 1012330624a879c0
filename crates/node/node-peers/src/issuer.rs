//! Finds the CA that signed a peer's certificate. Only members without a registered key are authenticated by it.

use crypto::sha256;
use rustls::RootCertStore;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::WebPkiClientVerifier;
use std::sync::Arc;
use std::time::Duration;

/// The fingerprint of the second certificate of a chain, if that one signed the first.
///
/// Like that of any other member, the certificate may have expired: a node renews it only once its peers accept it.
pub(crate) fn fingerprint(chain: &[CertificateDer<'static>]) -> Option<[u8; 32]> {
    let [own, ca, ..] = chain else { return None };
    let (_, parsed) = x509_parser::parse_x509_certificate(own).ok()?;
    let issued_at = Duration::from_secs(parsed.validity().not_before.timestamp().try_into().ok()?);
    let mut roots = RootCertStore::empty();
    roots.add(ca.clone()).ok()?;
    let provider = Arc::new(aws_lc_rs::default_provider());
    let verifier = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider).build().ok()?;
    verifier.verify_client_cert(own, &[], UnixTime::since_unix_epoch(issued_at)).ok()?;
    Some(sha256(ca))
}
