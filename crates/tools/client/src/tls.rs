//! TLS to a node. Certificates are verified against the system's CAs, or against the caller's CAs.

use crate::ConfigError;
use crate::limits::{CONNECT_TIME_MAX, TLS_CONNECT_TIME_MAX};
use http::Uri;
use hyper_util::rt::TokioIo;
use rustls::client::Resumption;
use rustls::crypto::aws_lc_rs;
use rustls::pki_types::ServerName;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, RootCertStore};
use std::sync::Arc;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tonic::transport::{Channel, Endpoint};
use tower::service_fn;

/// The default port of an `https` endpoint.
const PORT_DEFAULT: u16 = 443;

/// Returns a configuration for HTTP/2 that trusts the CAs in `authorities`, or the system's CAs for `None`.
///
/// # Errors
/// [`ConfigError::NoCa`]
pub(crate) fn config(authorities: Option<&[u8]>) -> Result<Arc<ClientConfig>, ConfigError> {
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

    let mut config = ClientConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .expect("the provider has cipher suites of both versions")
        .with_root_certificates(roots)
        .with_no_client_auth();
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(Arc::new(config))
}

/// Returns a copy of a configuration that presents a client certificate.
pub(crate) fn with_certificate(config: &ClientConfig, certificate: Arc<CertifiedKey>) -> Arc<ClientConfig> {
    let mut config = config.clone();
    config.client_auth_cert_resolver = Arc::new(SingleCertAndKey::from(certificate));
    // A resumed session would keep the previous certificate.
    config.resumption = Resumption::default();
    Arc::new(config)
}

/// True if an error's message says that rustls has rejected the node's certificate. That cause is reported even if a later node is down.
pub(crate) fn is_untrusted(message: &str) -> bool {
    message.contains("invalid peer certificate")
}

/// Returns a configuration for HTTP/1.1 that trusts the CAs in `authorities`.
///
/// # Errors
/// [`ConfigError::NoCa`]
pub(crate) fn http1_config(authorities: &[u8]) -> Result<Arc<ClientConfig>, ConfigError> {
    let mut config = Arc::unwrap_or_clone(config(Some(authorities))?);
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

    // tonic's timeout covers the whole connector, including the handshake.
    let endpoint = endpoint.clone().connect_timeout(TLS_CONNECT_TIME_MAX);
    Some(endpoint.connect_with_connector_lazy(service_fn(move |_: Uri| {
        let connector = connector.clone();
        let host = host.clone();
        let name = name.clone();
        async move {
            let stream = timeout(CONNECT_TIME_MAX, TcpStream::connect((host.as_str(), port))).await??;
            stream.set_nodelay(true)?;
            Ok::<_, std::io::Error>(TokioIo::new(connector.connect(name, stream).await?))
        }
    })))
}
