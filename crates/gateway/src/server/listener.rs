//! Accepts connections, limits their number, and lets them finish at shutdown.

use crate::overload::network_limit::NetworkPermit;
use crate::server::request::Peer;
use crate::server::router;
use crate::server::timeouts::{Activity, End};
use crate::{Gateway, limits, metrics};
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use rustls::ServerConfig;
use std::future::Future;
use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio_rustls::TlsAcceptor;

/// Serves `listener` until `shutdown`, then waits for open requests within their time.
pub(crate) async fn serve(
    gateway: &Arc<Gateway>,
    listener: TcpListener,
    tls: Option<Arc<ServerConfig>>,
    shutdown: impl Future<Output = ()> + Send,
) -> io::Result<()> {
    let tls = tls.map(|config| TlsAcceptor::from(offering_both(&config)));
    let (closing, receiver) = watch::channel(false); // each connection holds a receiver
    let mut shutdown = pin!(shutdown);
    loop {
        let accepted = tokio::select! {
            () = &mut shutdown => break,
            accepted = listener.accept() => accepted,
        };
        match accepted {
            Ok((stream, from)) => admit(gateway, stream, from, tls.clone(), receiver.clone()),
            Err(cause) if is_of_one_connection(&cause) => {}
            Err(cause) => {
                // Out of file descriptors. The open connections must still be served, and one of them will free its descriptor.
                tracing::warn!(%cause, "a connection could not be accepted");
                tokio::time::sleep(limits::ACCEPT_RETRY_DELAY).await;
            }
        }
    }
    drop((listener, receiver));
    closing.send_replace(true);
    if tokio::time::timeout(gateway.limits.drain_time, closing.closed()).await.is_err() {
        tracing::warn!("connections were still busy at the end of the drain time");
    }
    Ok(())
}

/// Returns the same configuration, with both versions of HTTP offered. gRPC clients require ALPN.
fn offering_both(config: &ServerConfig) -> Arc<ServerConfig> {
    let mut config = config.clone();
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    Arc::new(config)
}

fn is_of_one_connection(cause: &io::Error) -> bool {
    use io::ErrorKind::{ConnectionAborted, ConnectionRefused, ConnectionReset};
    matches!(cause.kind(), ConnectionAborted | ConnectionRefused | ConnectionReset)
}

/// Serves a connection in its own task, if the limit on connections permits it.
fn admit(
    gateway: &Arc<Gateway>,
    stream: TcpStream,
    from: SocketAddr,
    tls: Option<TlsAcceptor>,
    closing: watch::Receiver<bool>,
) {
    let peer = Peer { ip: from.ip().to_canonical(), tls: tls.is_some() };
    let Some(permit) = gateway.connections.acquire(peer.network()) else {
        metrics::connection_refused();
        return; // dropped, and so closed
    };
    let _ = stream.set_nodelay(true); // fails if the connection is closed, and then the first read fails too
    let unread_millis = u32::try_from(limits::UNREAD_TIME.as_millis()).expect("a small constant");
    let _ = rustix::net::sockopt::set_tcp_user_timeout(&stream, unread_millis);
    let gateway = gateway.clone();
    tokio::spawn(async move {
        match tls {
            None => serve_connection(gateway, stream, peer, permit, closing).await,
            Some(acceptor) => {
                let handshake = tokio::time::timeout(limits::HANDSHAKE_TIME, acceptor.accept(stream)).await;
                let Ok(Ok(stream)) = handshake else { return };
                serve_connection(gateway, stream, peer, permit, closing).await;
            }
        }
    });
}

/// Serves HTTP/1.1 or HTTP/2, as the client chooses, until either side ends the connection.
async fn serve_connection<S>(
    gateway: Arc<Gateway>,
    stream: S,
    peer: Peer,
    _permit: NetworkPermit,
    mut closing: watch::Receiver<bool>,
) where
    S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
{
    let activity = Activity::new(&gateway.limits);
    let service = service_fn(|request| router::answer(gateway.clone(), peer, activity.begin(), request));
    let builder = builder();
    let mut connection = pin!(builder.serve_connection(TokioIo::new(stream), service));
    let mut is_closing = false;
    loop {
        tokio::select! {
            result = connection.as_mut() => {
                if let Err(cause) = result {
                    tracing::debug!(%cause, "a connection ended early");
                }
                return;
            }
            _ = closing.wait_for(|closing| *closing), if !is_closing => {}
            end = activity.end() => if end == End::Stalled || is_closing { return },
        }
        // Requests that have begun are answered. HTTP/2 tells the client to open another connection.
        is_closing = true;
        activity.extend();
        connection.as_mut().graceful_shutdown();
    }
}

fn builder() -> Builder<TokioExecutor> {
    let mut builder = Builder::new(TokioExecutor::new());
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(limits::HEAD_TIME)
        // The number of headers is not set: `HEADERS_MAX` is the default, with which the parser is faster.
        .max_buf_size(limits::HEAD_BYTES_MAX);
    builder
        .http2()
        .timer(TokioTimer::new())
        .max_concurrent_streams(limits::STREAMS_MAX)
        .max_pending_accept_reset_streams(limits::RESET_STREAMS_MAX)
        .max_local_error_reset_streams(limits::LOCAL_ERROR_RESETS_MAX)
        .max_header_list_size(limits::HEADER_LIST_BYTES_MAX)
        .initial_stream_window_size(limits::STREAM_WINDOW_BYTES)
        .initial_connection_window_size(limits::CONNECTION_WINDOW_BYTES)
        .keep_alive_interval(limits::KEEPALIVE_INTERVAL)
        .keep_alive_timeout(limits::KEEPALIVE_TIME);
    builder
}
