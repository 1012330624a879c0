//! The connection to one node. It is replaced when the client certificate is renewed.

use crate::client::is_https;
use crate::{ClientCertificate, ConfigError, tls};
use rustls::ClientConfig;
use rustls::sign::CertifiedKey;
use std::sync::{Arc, Mutex, PoisonError};
use tonic::transport::{Channel, Endpoint};

/// One endpoint of a client.
pub(crate) struct Node {
    pub(crate) authority: String,
    endpoint: Endpoint,
    /// `None` for `http`.
    tls: Option<Arc<ClientConfig>>,
    certificate: Option<ClientCertificate>,
    connection: Mutex<Connection>,
}

struct Connection {
    channel: Channel,
    /// The client certificate in the channel's handshakes.
    presented: Option<Arc<CertifiedKey>>,
}

impl Node {
    /// `tls` must be set for an `https` endpoint. The first call connects.
    pub(crate) fn new(
        endpoint: Endpoint,
        tls: Option<Arc<ClientConfig>>,
        certificate: Option<ClientCertificate>,
    ) -> Result<Self, ConfigError> {
        let uri = endpoint.uri();
        let bad = || ConfigError::BadEndpoint(uri.to_string());
        let authority = uri.authority().ok_or_else(bad)?.to_string();

        let tls = tls.filter(|_| is_https(uri));
        let presented = certificate.as_ref().map(ClientCertificate::current);
        let connection = Connection::new(&endpoint, tls.as_ref(), presented).ok_or_else(bad)?;
        Ok(Self { authority, endpoint, tls, certificate, connection: Mutex::new(connection) })
    }

    /// Returns the channel for the next call.
    pub(crate) fn channel(&self) -> Channel {
        let mut connection = self.connection.lock().unwrap_or_else(PoisonError::into_inner);

        // A node checks the certificate of the handshake at every call, so a renewed one needs a new connection.
        // The previous connection closes after its last call.
        let current = self.certificate.as_ref().map(ClientCertificate::current);
        if current.as_ref().map(Arc::as_ptr) != connection.presented.as_ref().map(Arc::as_ptr) {
            *connection = Connection::new(&self.endpoint, self.tls.as_ref(), current).expect("`new` checked the host");
        }
        connection.channel.clone()
    }
}

impl Connection {
    /// `None` if the host is not valid as a TLS server name.
    fn new(endpoint: &Endpoint, tls: Option<&Arc<ClientConfig>>, presented: Option<Arc<CertifiedKey>>) -> Option<Self> {
        let channel = match (tls, &presented) {
            (None, _) => endpoint.connect_lazy(),
            (Some(config), None) => tls::channel(endpoint, Arc::clone(config))?,
            (Some(config), Some(key)) => tls::channel(endpoint, tls::with_certificate(config, Arc::clone(key)))?,
        };
        Some(Self { channel, presented })
    }
}
