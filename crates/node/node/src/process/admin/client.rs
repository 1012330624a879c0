//! The client of the admin socket.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::admin_service_client::AdminServiceClient;
use futures::future::BoxFuture;
use hyper_util::rt::TokioIo;
use std::path::Path;
use tokio::net::UnixStream;
use tonic::transport::{Channel, Endpoint};
use tower::service_fn;

/// The client of one node's admin socket.
pub type AdminClient = AdminServiceClient<Channel>;

/// Connects to a node's admin socket.
///
/// # Errors
/// [`NodeError::File`] when no node listens there.
pub fn connect(socket: &Path) -> BoxFuture<'_, Result<AdminClient, NodeError>> {
    Box::pin(async move {
        // Probe the socket directly, because tonic's error does not tell a missing socket from a missing permission.
        UnixStream::connect(socket).await.map_err(NodeError::file("cannot reach the node at", socket))?;

        let path = socket.to_owned();
        let connector = service_fn(move |_| {
            let path = path.clone();
            async move { Ok::<_, std::io::Error>(TokioIo::new(UnixStream::connect(path).await?)) }
        });

        // The URI is only for HTTP/2's headers. Keep-alive ends a call to a paused process, which accepts connections and never
        // responds.
        let endpoint = Endpoint::from_static("http://admin.lockstep")
            .http2_keep_alive_interval(limits::ADMIN_KEEP_ALIVE)
            .keep_alive_timeout(limits::ADMIN_KEEP_ALIVE);
        Ok(AdminServiceClient::new(endpoint.connect_with_connector_lazy(connector)))
    })
}
