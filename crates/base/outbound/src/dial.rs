//! TCP connections, with TLS or without.

use crate::limits::KEEP_ALIVE;
use crate::{HttpError, tls};
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use socket2::{SockRef, TcpKeepalive};
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpStream, ToSocketAddrs};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

/// Connects, with keep-alive probes.
pub(crate) async fn tcp(address: impl ToSocketAddrs) -> io::Result<TcpStream> {
    let stream = TcpStream::connect(address).await?;
    stream.set_nodelay(true)?;
    SockRef::from(&stream).set_tcp_keepalive(&TcpKeepalive::new().with_time(KEEP_ALIVE).with_interval(KEEP_ALIVE))?;
    Ok(stream)
}

/// Begins TLS, and verifies that the server is `host`.
pub(crate) async fn secure(
    stream: TcpStream,
    host: &str,
    tls: Arc<ClientConfig>,
) -> Result<TlsStream<TcpStream>, HttpError> {
    let name = ServerName::try_from(host.to_owned()).map_err(|_| HttpError::Tls(rustls::Error::UnsupportedNameType))?;
    TlsConnector::from(tls).connect(name, stream).await.map_err(HttpError::of_handshake)
}

/// Writes bytes to `HOST:PORT`, for a protocol without responses. With `is_tls`, it trusts the authorities in `ca`, or the system's.
///
/// # Errors
/// [`HttpError`]
pub async fn deliver(
    address: &str,
    (is_tls, ca): (bool, Option<&Path>),
    bytes: &[u8],
    timeout: Duration,
) -> Result<(), HttpError> {
    let sending = async {
        let stream = tcp(address).await?;
        if !is_tls {
            return write(stream, bytes).await;
        }
        let host = address.rsplit_once(':').map_or(address, |(host, _)| host).trim_matches(['[', ']']);
        write(secure(stream, host, tls::trusting_file(ca)?).await?, bytes).await
    };
    tokio::time::timeout(timeout, sending).await.map_err(|_| HttpError::Timeout)?
}

async fn write(mut stream: impl AsyncRead + AsyncWrite + Unpin, bytes: &[u8]) -> Result<(), HttpError> {
    stream.write_all(bytes).await?;
    stream.shutdown().await?;

    // Closing a socket with unread bytes, such as TLS's session tickets, resets it, and the server may lose what it has not read yet.
    let drain_timeout = Duration::from_secs(1);
    let mut sink = tokio::io::sink();
    match tokio::time::timeout(drain_timeout, tokio::io::copy(&mut stream, &mut sink)).await {
        // A TLS alert, such as for a missing client certificate, may only be seen by this read.
        Ok(Err(cause)) if cause.kind() == io::ErrorKind::InvalidData => Err(HttpError::of_handshake(cause)),
        _ => Ok(()),
    }
}
