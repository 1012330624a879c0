//! Connects to a peer for calls outside Raft: one connection for a few calls, over peer TLS.

use crate::{limits, relay};
use futures::future::BoxFuture;
use hyper_util::rt::TokioIo;
use node_base::NodeError;
use node_records::v1::peer_service_client::PeerServiceClient;
use raft::{Connection, PeerName};
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use std::net::IpAddr;
use std::sync::Arc;
use tokio::net::{TcpSocket, TcpStream};
use tokio_rustls::TlsConnector;
use tonic::transport::{Channel, Endpoint};
use tower::service_fn;

/// The name for a call that any member may respond to. The peer still has to show a member's key, or the pinned CA.
pub const ANY_MEMBER: &str = "member.lockstep";

/// A peer's client.
pub type Peer = PeerServiceClient<Channel>;

/// Connects to the node at `address`, which must show a certificate for `name`.
///
/// # Errors
/// [`NodeError::Peer`]
pub async fn dial(address: &str, name: &str, tls: Arc<ClientConfig>) -> Result<Peer, NodeError> {
    dial_from(None, address, name, tls).await
}

/// As [`dial`], from the IP address `source` if this machine has it. The system chooses by the route otherwise.
///
/// # Errors
/// [`NodeError::Peer`]
pub async fn dial_from(
    source: Option<IpAddr>,
    address: &str,
    name: &str,
    tls: Arc<ClientConfig>,
) -> Result<Peer, NodeError> {
    let channel = channel_from(source, address, name, tls).await?;
    Ok(PeerServiceClient::new(channel).max_decoding_message_size(limits::PEER_MESSAGE_BYTES_MAX))
}

/// Returns true if the node `name` runs at `address`. The connection alone proves its key.
pub async fn is_reachable(address: &str, name: PeerName, tls: &Arc<ClientConfig>) -> bool {
    channel(address, &name.to_string(), tls.clone()).await.is_ok()
}

async fn connect(source: Option<IpAddr>, address: &str) -> std::io::Result<Connection> {
    if let Some(relayed) = relay::connect(address).await? {
        return Ok(relayed);
    }
    let stream = connect_directly(source, address).await?;
    stream.set_nodelay(true)?;
    Ok(Box::new(stream))
}

/// Connects from `source` if possible, and otherwise from the address that the system chooses.
async fn connect_directly(source: Option<IpAddr>, address: &str) -> std::io::Result<TcpStream> {
    if let Some(source) = source {
        for target in tokio::net::lookup_host(address).await?.filter(|target| target.is_ipv4() == source.is_ipv4()) {
            let socket = if source.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
            if socket.bind((source, 0).into()).is_ok()
                && let Ok(stream) = socket.connect(target).await
            {
                return Ok(stream);
            }
        }
    }
    TcpStream::connect(address).await
}

/// As [`dial`], for another gRPC service than the peers'.
pub async fn channel(address: &str, name: &str, tls: Arc<ClientConfig>) -> Result<Channel, NodeError> {
    channel_from(None, address, name, tls).await
}

fn channel_from<'a>(
    source: Option<IpAddr>,
    address: &'a str,
    name: &'a str,
    tls: Arc<ClientConfig>,
) -> BoxFuture<'a, Result<Channel, NodeError>> {
    Box::pin(async move {
        let name = ServerName::try_from(name.to_owned()).map_err(|cause| NodeError::peer(address, cause))?;
        let connector = TlsConnector::from(tls);
        let target = address.to_owned();
        let connect = service_fn(move |_| {
            let connector = connector.clone();
            let target = target.clone();
            let name = name.clone();
            async move {
                let stream = self::connect(source, &target).await?;
                Ok::<_, std::io::Error>(TokioIo::new(connector.connect(name, stream).await?))
            }
        });

        // The URI is for HTTP/2's headers alone; the connector above goes to `address`.
        let endpoint = Endpoint::from_static("http://peer.lockstep")
            .connect_timeout(limits::CONNECT_TIMEOUT)
            .timeout(limits::PEER_CALL_TIMEOUT)
            .http2_keep_alive_interval(limits::PEER_KEEP_ALIVE)
            .keep_alive_timeout(limits::PEER_KEEP_ALIVE);
        tokio::time::timeout(limits::CONNECT_TIMEOUT, endpoint.connect_with_connector(connect))
            .await
            .map_err(|_| NodeError::peer(address, "no connection in time"))?
            .map_err(|cause| NodeError::peer(address, causes(&cause)))
    })
}

/// An error with all its causes: tonic's own message is only "transport error".
fn causes(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut next = error.source();
    while let Some(cause) = next {
        let words = cause.to_string();
        // Some errors only repeat their cause.
        if !text.ends_with(&words) {
            text = format!("{text}: {words}");
        }
        next = cause.source();
    }
    text
}
