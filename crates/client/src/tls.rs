//! TLS to a node. Certificates are verified against the system's CAs, or against the caller's CAs.

use crate::ConfigError;
use http::Uri;
use hyper_util::rt::TokioIo;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, RootCertStore};
use std::sync::Arc;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tonic::transport::{Channel, Endpoint};
use tower::service_fn;
use zeroize::Zeroizing;

/// The default port of an `https` endpoint.
const PORT_DEFAULT: u16 = 443;

/// A client certificate with its chain, and its private key, in PEM.
pub(crate) struct Identity {
    pub(crate) chain: Vec<u8>,
    pub(crate) key: Zeroizing<Vec<u8>>,
}

/// Returns a configuration for HTTP/2 that trusts the CAs in `authorities`, or the system's CAs for `None`.
///
/// # Errors
/// [`ConfigError::NoCa`], [`ConfigError::BadCertificate`]
pub(crate) fn config(
    authorities: Option<&[u8]>,
    identity: Option<&Identity>,
) -> Result<Arc<ClientConfig>, ConfigError> {
    let certificates = match authorities {
        Some(pem) => textfile::pem::certificates(pem).map_err(|_| ConfigError::NoCa)?,
        None => outbound::system_authorities(),
    };
    let mut roots = RootCertStore::empty();
    // Unusable certificates are allowed in the system's store, but not in the caller's CAs.
    let (_, unusable) = roots.add_parsable_certificates(certificates);
    if roots.is_empty() || (authorities.is_some() && unusable > 0) {
        return Err(ConfigError::NoCa);
    }
    let builder = ClientConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .expect("the provider has cipher suites of both versions")
        .with_root_certificates(roots);
    let mut config = match identity {
        None => builder.with_no_client_auth(),
        Some(Identity { chain, key }) => {
            let chain = textfile::pem::certificates(chain);
            let chain = chain.map_err(|_| ConfigError::BadCertificate("the chain is not a certificate in PEM"))?;
            let key = textfile::pem::private_key(key);
            let key =
                key.map_err(|_| ConfigError::BadCertificate("the key is not an unencrypted private key in PEM"))?;
            let config = builder.with_client_auth_cert(chain, key);
            config.map_err(|_| {
                ConfigError::BadCertificate("the key is unsupported, or not that of the first certificate")
            })?
        }
    };
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(Arc::new(config))
}

/// Returns a configuration for HTTP/1.1 that trusts the CAs in `authorities`.
///
/// # Errors
/// [`ConfigError::NoCa`]
pub(crate) fn http1_config(authorities: &[u8]) -> Result<Arc<ClientConfig>, ConfigError> {
    let mut config = Arc::unwrap_or_clone(config(Some(authorities), None)?);
    config.alpn_protocols.clear();
    Ok(Arc::new(config))
}

/// Returns a channel to an `https` endpoint. It connects at the first call. `None` if the host is not valid as a TLS server name.
pub(crate) fn channel(endpoint: &Endpoint, tls: Arc<ClientConfig>) -> Option<Channel> {
    let uri: &Uri = endpoint.uri();
    // A URI has an IPv6 address in brackets.
    let host = uri.host()?.trim_matches(['[', ']']).to_owned();
    let port = uri.port_u16().unwrap_or(PORT_DEFAULT);
    let name = ServerName::try_from(host.clone()).ok()?;
    let connector = TlsConnector::from(tls);
    Some(endpoint.connect_with_connector_lazy(service_fn(move |_: Uri| {
        let (connector, host, name) = (connector.clone(), host.clone(), name.clone());
        async move {
            let stream = TcpStream::connect((host.as_str(), port)).await?;
            stream.set_nodelay(true)?;
            Ok::<_, std::io::Error>(TokioIo::new(connector.connect(name, stream).await?))
        }
    })))
}
