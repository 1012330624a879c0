//! Certificates of the connections between peers, replaceable while the node runs.

use crate::Caller;
use arc_swap::ArcSwap;
use rustls_pki_types::CertificateDer;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// Identifies the caller by the certificate chain of an incoming connection.
pub type Identify = Arc<dyn Fn(&[CertificateDer<'_>]) -> Caller + Send + Sync>;

/// TLS configurations for connections between peers.
#[derive(Clone)]
pub struct PeerTls {
    /// For incoming connections. A client certificate is optional: a joining node has none.
    pub server: Arc<rustls::ServerConfig>,
    /// Identifies the client by its certificate.
    pub identify: Identify,
    /// For outgoing connections: verifies the certificate of the peer and sends the certificate of this node.
    pub client: Arc<rustls::ClientConfig>,
}

/// [`PeerTls`] that can be replaced: new connections use the new one.
pub struct SharedTls {
    current: ArcSwap<PeerTls>,
    is_replaced: AtomicBool,
}

impl SharedTls {
    /// Starts with `tls`.
    pub fn new(tls: PeerTls) -> Self {
        Self { current: ArcSwap::from_pointee(tls), is_replaced: AtomicBool::new(false) }
    }

    /// Replaces the configuration.
    pub fn set(&self, tls: PeerTls) {
        self.is_replaced.store(true, Ordering::SeqCst);
        self.current.store(Arc::new(tls));
    }

    /// True once [`Self::set`] was called.
    pub(crate) fn is_replaced(&self) -> bool {
        self.is_replaced.load(Ordering::SeqCst)
    }

    /// The configuration for new connections.
    pub fn get(&self) -> Arc<PeerTls> {
        self.current.load_full()
    }
}
