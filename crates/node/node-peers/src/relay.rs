//! Connects to peers through the relay of `lockstep dev`, a proxy on a Unix socket. TLS still ends at the peer.
//!
//! The node sends the peer's address and a newline. The relay responds with one byte, or closes the connection if the peer refuses it.

use raft::{Connection, PeerName, SharedTls, Transport};
use rustls::pki_types::ServerName;
use std::io::{self, ErrorKind};
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixStream;
use tokio_rustls::TlsConnector;

/// The relay's response if it has connected to the peer.
pub const CONNECTED: u8 = b'+';
/// The relay's response if the address is not one of its zones. The node then connects directly.
pub const NOT_RELAYED: u8 = b'-';

/// The relay of this process. The nodes of all its Regions are in the same zone.
static SOCKET: OnceLock<PathBuf> = OnceLock::new();

/// Makes every node of this process use the relay at `socket`, if one listens there.
pub fn use_if_listening(socket: PathBuf) {
    // This connection also tells the relay that this process uses it.
    if std::os::unix::net::UnixStream::connect(&socket).is_ok() {
        SOCKET.get_or_init(|| socket);
    }
}

/// Connects to `address` through the relay. `None` if the caller has to connect directly.
pub(crate) async fn connect(address: &str) -> io::Result<Option<Connection>> {
    let Some(socket) = SOCKET.get() else { return Ok(None) };
    let mut stream = match UnixStream::connect(socket).await {
        Ok(stream) => stream,
        // `lockstep dev` has ended before this node.
        Err(cause) if matches!(cause.kind(), ErrorKind::NotFound | ErrorKind::ConnectionRefused) => return Ok(None),
        Err(cause) => return Err(cause),
    };

    stream.write_all(format!("{address}\n").as_bytes()).await?;
    match stream.read_u8().await {
        Ok(CONNECTED) => Ok(Some(Box::new(stream))),
        Ok(NOT_RELAYED) => Ok(None),
        _ => Err(ErrorKind::ConnectionRefused.into()),
    }
}

/// Raft's transport, which uses the relay if there is one.
pub struct PeerTransport(pub Arc<SharedTls>);

#[tonic::async_trait]
impl Transport for PeerTransport {
    async fn connect(&self, address: &str, peer: PeerName) -> io::Result<Connection> {
        let Some(relayed) = connect(address).await? else {
            return self.0.connect(address, peer).await;
        };
        let name = ServerName::try_from(peer.to_string()).map_err(io::Error::other)?;
        let connector = TlsConnector::from(self.0.get().client.clone());
        Ok(Box::new(connector.connect(name, relayed).await?))
    }

    fn has_renewed_key(&self) -> bool {
        self.0.has_renewed_key()
    }
}
