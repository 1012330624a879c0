//! Mutual TLS between the nodes. They share the key of an authority, and each issues its own certificate.

use anyhow::Result;
use raft::{Caller, CallerStatus, PeerName, PeerTls};
use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair};
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use std::sync::Arc;

pub(crate) fn of_node(authority_key_pem: &str, name: PeerName) -> Result<PeerTls> {
    let authority_key = KeyPair::from_pem(authority_key_pem)?;
    let mut authority = CertificateParams::default();
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let mut roots = RootCertStore::empty();
    roots.add(authority.self_signed(&authority_key)?.der().clone())?;
    let roots = Arc::new(roots);

    let key = KeyPair::generate()?;
    let issuer = Issuer::new(authority, authority_key);
    let certificate = CertificateParams::new(vec![name.to_string()])?.signed_by(&key, &issuer)?;
    let chain = vec![certificate.der().clone()];
    let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());

    let provider = Arc::new(default_provider());
    let verifier = WebPkiClientVerifier::builder_with_provider(Arc::clone(&roots), Arc::clone(&provider)).build()?;
    let server = ServerConfig::builder_with_provider(Arc::clone(&provider))
        .with_safe_default_protocol_versions()?
        .with_client_cert_verifier(verifier)
        .with_single_cert(chain.clone(), key.clone_key())?;
    let client = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_client_auth_cert(chain, key)?;
    Ok(PeerTls { server: Arc::new(server), client: Arc::new(client), identify: Arc::new(identify) })
}

/// Trusts the name in the certificate. The handshake has verified the authority's signature.
fn identify(chain: &[CertificateDer<'_>]) -> Caller {
    let name = chain.first().and_then(PeerName::in_certificate);
    Caller::fixed(name.map_or(CallerStatus::Unknown, CallerStatus::Member))
}
