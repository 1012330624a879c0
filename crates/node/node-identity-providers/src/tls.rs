//! Which certificates of identity providers are trusted: those of the system's authorities, and those that a thumbprint names.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/id_roles_providers_create_oidc_verify-thumbprint.html>

use crypto::certificate_thumbprint;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{WebPkiServerVerifier, verify_server_name};
use rustls::crypto::{CryptoProvider, aws_lc_rs, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use std::sync::{Arc, OnceLock};

/// The system's authorities, read when a provider is first asked.
#[derive(Default)]
pub(crate) struct Roots(OnceLock<Option<Arc<WebPkiServerVerifier>>>);

#[derive(Debug)]
struct Verifier {
    /// `None` on a system without authorities.
    system: Option<Arc<WebPkiServerVerifier>>,
    /// SHA-1 of certificates, hex digits in lower case.
    thumbprints: Vec<String>,
    provider: Arc<CryptoProvider>,
}

impl Roots {
    /// A configuration that also trusts servers whose chain has one of the certificates that `thumbprints` name.
    pub fn trusting(&self, thumbprints: &[String]) -> Arc<ClientConfig> {
        let provider = Arc::new(aws_lc_rs::default_provider());
        let system = self.0.get_or_init(|| {
            let mut roots = RootCertStore::empty();
            roots.add_parsable_certificates(outbound::system_authorities());
            WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider.clone()).build().ok()
        });

        let system = system.clone();
        let thumbprints = thumbprints.to_vec();
        let verifier = Verifier { system, thumbprints, provider: provider.clone() };
        let config = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .expect("the provider has cipher suites of both versions")
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier))
            .with_no_client_auth();
        Arc::new(config)
    }
}

impl Verifier {
    fn is_pinned(&self, certificate: &CertificateDer<'_>) -> bool {
        !self.thumbprints.is_empty() && self.thumbprints.contains(&hex::encode(certificate_thumbprint(certificate)))
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let verify = |by: &WebPkiServerVerifier| {
            by.verify_server_cert(end_entity, intermediates, server_name, ocsp_response, now)
        };
        let unknown = Error::InvalidCertificate(rustls::CertificateError::UnknownIssuer);
        let system_error = match self.system.as_deref().map(verify) {
            Some(Ok(verified)) => return Ok(verified),
            Some(Err(system_error)) => system_error,
            None => unknown,
        };

        // A server of Kubernetes may present nothing but its own certificate, which then is the one with the thumbprint.
        if self.is_pinned(end_entity) {
            verify_server_name(&ParsedCertificate::try_from(end_entity)?, server_name)?;
            return Ok(ServerCertVerified::assertion());
        }

        // Otherwise, the intermediates with a listed thumbprint are the roots. Without any, `build` fails.
        let mut roots = RootCertStore::empty();
        roots
            .add_parsable_certificates(intermediates.iter().filter(|certificate| self.is_pinned(certificate)).cloned());
        match WebPkiServerVerifier::builder_with_provider(Arc::new(roots), self.provider.clone()).build() {
            Ok(pinned) => verify(&pinned),
            Err(_) => Err(system_error),
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signed, &self.provider.signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signed, &self.provider.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
