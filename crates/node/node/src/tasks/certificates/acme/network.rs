//! Network access for checking challenges.
//!
//! A client that may order certificates chooses the hosts that the leader connects to. So the leader connects to two ports only,
//! follows no redirects, sends one request, reveals nothing of the response, and rejects loopback and link-local addresses, where
//! clouds serve credentials (RFC 8555, section 10.4).

use crate::base::limits::{CHALLENGE_RESPONSE_BYTES_MAX, CHALLENGE_TIMEOUT};
use acme::{Network, OrderError, TLS_ALPN_PROTOCOL};
use async_trait::async_trait;
use hickory_resolver::TokioResolver;
use hickory_resolver::config::{NameServerConfig, ResolverConfig};
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::proto::rr::{RData, RecordType};
use http::{Request, StatusCode, Uri, header};
use node_config::Acme;
use outbound::{Connection, is_remote};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, aws_lc_rs};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{ClientConfig, DigitallySignedStruct, Error, SignatureScheme};
use std::future::Future;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

/// Opens the connections that check challenges.
pub(crate) struct ChallengeNetwork {
    config: Acme,
    /// `None` on a system without a configuration for DNS.
    resolver: Option<TokioResolver>,
    tls: Arc<ClientConfig>,
    /// Whether names may lead to this machine: in development clusters.
    is_dev: bool,
}

fn error(kind: &str, detail: &str) -> OrderError {
    OrderError { kind: kind.to_owned(), detail: detail.to_owned() }
}

impl ChallengeNetwork {
    /// Reads the system's configuration of DNS, unless `config` names a server.
    pub(crate) fn new(config: &Acme, is_dev: bool) -> Self {
        let builder = match config.dns {
            None => TokioResolver::builder_tokio(),
            Some(address) => {
                let mut server = NameServerConfig::udp_and_tcp(address.ip());
                server.connections.iter_mut().for_each(|connection| connection.port = address.port());
                let servers = ResolverConfig::from_name_servers(vec![server]);
                Ok(TokioResolver::builder_with_config(servers, TokioRuntimeProvider::default()))
            }
        };
        let resolver = builder.and_then(|mut builder| {
            // A record that a client has just added must be seen.
            builder.options_mut().cache_size = 0;
            builder.build()
        });
        let resolver = resolver
            .inspect_err(|cause| tracing::warn!(%cause, "failed to configure the DNS resolver for ACME challenges"))
            .ok();
        Self { config: config.clone(), resolver, tls: any_certificate(), is_dev }
    }

    fn resolver(&self) -> Result<&TokioResolver, OrderError> {
        self.resolver.as_ref().ok_or_else(|| error("dns", "The server has no resolver."))
    }

    /// Where the server of a name may be.
    async fn addresses(&self, name: &str, port: u16) -> Result<Vec<SocketAddr>, OrderError> {
        let unknown = |_| error("dns", "The name has no address.");
        let lookup = self.resolver()?.lookup_ip(absolute(name)).await.map_err(unknown)?;
        let allowed = lookup.iter().filter(|address| self.is_dev || is_remote(*address));
        Ok(allowed.map(|address| SocketAddr::new(address, port)).collect())
    }
}

fn unreachable() -> OrderError {
    error("connection", "No server responds at the addresses of the name.")
}

/// Runs a check. The due queue limits how many run at a time.
async fn with_timeout<T>(running: impl Future<Output = Result<T, OrderError>>) -> Result<T, OrderError> {
    let response = tokio::time::timeout(CHALLENGE_TIMEOUT, running).await;
    response.unwrap_or_else(|_| Err(error("connection", "The name's server did not respond in time.")))
}

#[async_trait]
impl Network for ChallengeNetwork {
    async fn file(&self, name: &str, path: &str) -> Result<Vec<u8>, OrderError> {
        with_timeout(async {
            for address in self.addresses(name, self.config.http_port).await? {
                let url: Uri = format!("http://{address}").parse().expect("an address is a URL's host");
                if let Ok(connection) = Connection::open(&url, None).await {
                    return read(connection, name, path).await;
                }
            }
            Err(unreachable())
        })
        .await
    }

    async fn texts(&self, name: &str) -> Result<Vec<String>, OrderError> {
        let missing = |_| error("dns", "The TXT record was not found.");
        let lookup = self.resolver()?.lookup(absolute(name), RecordType::TXT).await.map_err(missing)?;
        let text = |data: &RData| match data {
            RData::TXT(text) => Some(String::from_utf8_lossy(&text.txt_data.concat()).into_owned()),
            _ => None,
        };
        Ok(lookup.answers().iter().filter_map(|record| text(&record.data)).collect())
    }

    async fn alias(&self, name: &str) -> Result<Option<String>, OrderError> {
        let missing = |_| error("dns", "The CNAME record was not found.");
        let lookup = self.resolver()?.lookup(absolute(name), RecordType::CNAME).await.map_err(missing)?;
        let target = |data: &RData| match data {
            RData::CNAME(target) => Some(target.0.to_ascii().trim_end_matches('.').to_ascii_lowercase()),
            _ => None,
        };
        Ok(lookup.answers().iter().find_map(|record| target(&record.data)))
    }

    async fn certificate(&self, name: &str) -> Result<Vec<u8>, OrderError> {
        let server =
            ServerName::try_from(name.to_owned()).map_err(|_| error("malformed", "This is not a DNS name."))?;
        with_timeout(async {
            for address in self.addresses(name, self.config.tls_port).await? {
                if let Ok(stream) = TcpStream::connect(address).await {
                    let stream = TlsConnector::from(self.tls.clone()).connect(server, stream).await;
                    return stream
                        .ok()
                        .and_then(|stream| challenge_certificate(&stream))
                        .ok_or_else(|| error("tls", "The name's server does not support acme-tls/1."));
                }
            }
            Err(unreachable())
        })
        .await
    }
}

/// The file at a path, unless it is too long for a challenge response.
async fn read(mut connection: Connection, name: &str, path: &str) -> Result<Vec<u8>, OrderError> {
    let request = Request::get(path).header(header::HOST, name).body(Vec::new()).expect("a name and a path are valid");
    let response = connection.send(request, CHALLENGE_RESPONSE_BYTES_MAX).await;
    let response = response.map_err(|_| error("connection", "The name's web server sends no short file."))?;
    match response.status() {
        StatusCode::OK => Ok(response.into_body()),
        _ => Err(error("incorrectResponse", "The name's web server does not have the file.")),
    }
}

/// The certificate of a server that speaks the protocol of the challenge.
fn challenge_certificate(stream: &TlsStream<TcpStream>) -> Option<Vec<u8>> {
    let (_, session) = stream.get_ref();
    let certificate = session.peer_certificates()?.first()?;
    (session.alpn_protocol() == Some(TLS_ALPN_PROTOCOL)).then(|| certificate.to_vec())
}

/// Appends the root's dot, so that the resolver does not try the system's search domains.
fn absolute(name: &str) -> String {
    format!("{name}.")
}

/// A client that accepts any certificate: the check is about its content.
fn any_certificate() -> Arc<ClientConfig> {
    let provider = Arc::new(aws_lc_rs::default_provider());
    let mut config = ClientConfig::builder_with_provider(provider.clone())
        .with_safe_default_protocol_versions()
        .expect("the provider has cipher suites of both versions")
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(AnyCertificate(provider)))
        .with_no_client_auth();
    config.alpn_protocols = vec![TLS_ALPN_PROTOCOL.to_vec()];
    Arc::new(config)
}

/// Verifies no signature. The certificate is self-signed, so its signatures prove nothing. rustls would also reject its critical extension,
/// which holds the client's response.
#[derive(Debug)]
struct AnyCertificate(Arc<CryptoProvider>);

impl ServerCertVerifier for AnyCertificate {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}
