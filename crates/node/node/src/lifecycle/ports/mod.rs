//! The ports on which clients and peers reach a node.

use crate::NodeError;
use std::io;
use std::net::SocketAddr;
use tokio::net::TcpListener;

pub(crate) mod client_port;
pub(crate) mod peer_port;
pub(crate) mod region_requests;

/// Binds a port.
///
/// # Errors
/// [`NodeError::Listen`]
pub(crate) async fn listen(what: &'static str, address: SocketAddr) -> Result<TcpListener, NodeError> {
    TcpListener::bind(address).await.map_err(failed(what, address))
}

/// For `map_err` after the use of a listener.
pub(crate) fn failed(what: &'static str, address: SocketAddr) -> impl FnOnce(io::Error) -> NodeError {
    move |cause| NodeError::Listen { what, address, cause }
}
