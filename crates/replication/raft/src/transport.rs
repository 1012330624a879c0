//! The transport between nodes: TLS over TCP, or the network of a simulation.

use crate::limits::ACCEPT_TIME_MAX;
use crate::{Caller, CallerStatus, PeerName, SharedTls};
use async_trait::async_trait;
use futures::future::BoxFuture;
use rustls_pki_types::ServerName;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use tokio_rustls::{TlsAcceptor, TlsConnector};

/// A bidirectional byte stream.
pub trait Duplex: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Duplex for T {}

/// An open connection between two nodes.
pub type Connection = Box<dyn Duplex>;

/// Opens connections to peers.
#[async_trait]
pub trait Transport: Send + Sync {
    /// Connects to `address`, a `host:port`, and verifies that `peer` responds.
    ///
    /// # Errors
    /// If the connection fails, or another node responds.
    async fn connect(&self, address: &str, peer: PeerName) -> io::Result<Connection>;

    /// True if this node has got another key since it started. An older connection may still show the previous one.
    fn has_renewed_key(&self) -> bool {
        false
    }
}

/// The handshake of an incoming connection, which identifies the caller. Runs while further connections are accepted.
pub type Handshake = BoxFuture<'static, io::Result<(Connection, Caller)>>;

/// Accepts connections of peers.
#[async_trait]
pub trait PeerListener: Send {
    /// The next connection, before its handshake, and the remote address.
    ///
    /// # Errors
    /// Those of the listener.
    async fn accept(&mut self) -> io::Result<(Handshake, SocketAddr)>;
}

#[async_trait]
impl Transport for SharedTls {
    async fn connect(&self, address: &str, peer: PeerName) -> io::Result<Connection> {
        let tcp = TcpStream::connect(address).await?;
        tcp.set_nodelay(true)?;
        let name = ServerName::try_from(peer.to_string()).expect("a peer's name is a DNS name");
        let client = Arc::clone(&self.get().client);
        Ok(Box::new(TlsConnector::from(client).connect(name, tcp).await?))
    }

    fn has_renewed_key(&self) -> bool {
        self.is_replaced()
    }
}

/// Accepts TLS over TCP.
pub(crate) struct TlsListener {
    pub(crate) listener: TcpListener,
    pub(crate) tls: Arc<SharedTls>,
}

#[async_trait]
impl PeerListener for TlsListener {
    async fn accept(&mut self) -> io::Result<(Handshake, SocketAddr)> {
        let (tcp, from) = self.listener.accept().await?;
        let tls = self.tls.get();
        let handshake = async move {
            tcp.set_nodelay(true)?;
            let accepting = TlsAcceptor::from(Arc::clone(&tls.server)).accept(tcp);
            let stream = timeout(ACCEPT_TIME_MAX, accepting).await??;
            let certificates = stream.get_ref().1.peer_certificates();
            let caller =
                certificates.map_or_else(|| Caller::fixed(CallerStatus::Unknown), |chain| (tls.identify)(chain));
            let connection: Connection = Box::new(stream);
            Ok((connection, caller))
        };
        Ok((Box::pin(handshake), from))
    }
}
