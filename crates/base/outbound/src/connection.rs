//! One connection to one server, and the requests that it carries.

use crate::proxy::{Proxy, rejected};
use crate::{HttpError, dial, tls};
use http::{Request, Response, Uri};
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::body::Bytes;
use hyper::client::conn::http1::{self, SendRequest};
use hyper_util::rt::TokioIo;
use rustls::ClientConfig;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, lookup_host};

/// A connection, which carries one request at a time. Its user sets the timeout.
#[derive(Debug)]
pub struct Connection {
    sender: SendRequest<Full<Bytes>>,
    /// The server's certificate, as DER.
    certificate: Option<Vec<u8>>,
}

impl Connection {
    /// Connects to the host of an `http` or `https` URL. Without `tls`, the system's root certificates are trusted.
    ///
    /// # Errors
    /// [`HttpError::Url`], [`HttpError::Connection`], [`HttpError::Tls`], [`HttpError::Http`]
    pub async fn open(url: &Uri, tls: Option<&Arc<ClientConfig>>) -> Result<Self, HttpError> {
        Self::open_within(url, tls, None).await
    }

    pub(crate) async fn open_within(
        url: &Uri,
        tls: Option<&Arc<ClientConfig>>,
        is_allowed: Option<fn(IpAddr) -> bool>,
    ) -> Result<Self, HttpError> {
        let (is_tls, port) = match url.scheme_str() {
            Some("https") => (true, 443),
            Some("http") => (false, 80),
            _ => return Err(HttpError::Url(url.to_string())),
        };
        let url_host = url.host().ok_or_else(|| HttpError::Url(url.to_string()))?;
        // IPv6 addresses in URLs have brackets.
        let host = url_host.trim_matches(['[', ']']);
        let port = url.port_u16().unwrap_or(port);

        let stream = connect((host, port), Proxy::of(url)?, is_allowed).await?;
        if !is_tls {
            return Self::over(stream, None).await;
        }

        let stream = dial::secure(stream, host, tls.unwrap_or_else(|| tls::system()).clone()).await?;
        let certificate = stream.get_ref().1.peer_certificates().and_then(|chain| Some(chain.first()?.to_vec()));
        Self::over(stream, certificate).await
    }

    async fn over(
        stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
        certificate: Option<Vec<u8>>,
    ) -> Result<Self, HttpError> {
        let (sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
        tokio::spawn(connection);
        Ok(Self { sender, certificate })
    }

    /// The server's certificate, as DER. `None` without TLS.
    pub fn certificate(&self) -> Option<&[u8]> {
        self.certificate.as_deref()
    }

    /// Sends a request whose URL is a path, and reads the whole response.
    ///
    /// # Errors
    /// [`HttpError::Http`]; [`HttpError::Body`], also for more than `response_bytes_max`
    pub async fn send(
        &mut self,
        request: Request<Vec<u8>>,
        response_bytes_max: usize,
    ) -> Result<Response<Vec<u8>>, HttpError> {
        self.sender.ready().await?;
        let (head, body) = self.sender.send_request(request.map(|body| Full::new(body.into()))).await?.into_parts();
        let body = Limited::new(body, response_bytes_max).collect().await.map_err(HttpError::Body)?;
        Ok(Response::from_parts(head, body.to_bytes().into()))
    }

    /// True after the server has closed the connection.
    pub fn is_closed(&self) -> bool {
        self.sender.is_closed()
    }
}

/// Connects directly or through a proxy, to an allowed address.
async fn connect(
    (host, port): (&str, u16),
    proxy: Option<Proxy>,
    is_allowed: Option<fn(IpAddr) -> bool>,
) -> std::io::Result<TcpStream> {
    match (proxy, is_allowed) {
        (None, None) => dial::tcp((host, port)).await,
        (None, Some(is_allowed)) => dial::tcp(&*allowed((host, port), is_allowed).await?).await,
        (Some(proxy), None) if host.contains(':') => proxy.tunnel(&format!("[{host}]:{port}")).await,
        (Some(proxy), None) => proxy.tunnel(&format!("{host}:{port}")).await,
        // The proxy gets a checked address instead of the name, which it could resolve to a forbidden one.
        (Some(proxy), Some(is_allowed)) => {
            let addresses = allowed((host, port), is_allowed).await?;
            let address = addresses.iter().find(|address| address.is_ipv4()).unwrap_or(&addresses[0]);
            proxy.tunnel(&address.to_string()).await
        }
    }
}

/// The allowed addresses of a server: at least one.
async fn allowed(server: (&str, u16), is_allowed: fn(IpAddr) -> bool) -> std::io::Result<Vec<SocketAddr>> {
    let allowed: Vec<SocketAddr> = lookup_host(server).await?.filter(|address| is_allowed(address.ip())).collect();
    if allowed.is_empty() {
        return Err(rejected("connections to the addresses of this host are not allowed".to_owned()));
    }
    Ok(allowed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
    use tokio::net::TcpListener;

    /// Connects through a mock proxy, which forwards nothing, to that proxy's own port. Returns the host in its CONNECT request.
    async fn requested_host(host: &str, is_allowed: Option<fn(IpAddr) -> bool>) -> Result<String, std::io::ErrorKind> {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let proxy = Proxy::choose(&Uri::from_static("https://example.com"), &address.to_string(), "").unwrap();
        let serving = tokio::spawn(async move {
            let mut stream = BufReader::new(listener.accept().await.unwrap().0);
            let mut head = String::new();
            while !head.ends_with("\r\n\r\n") {
                assert_ne!(stream.read_line(&mut head).await.unwrap(), 0, "the client bypassed the proxy");
            }
            stream.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await.unwrap();
            head
        });
        connect((host, address.port()), proxy, is_allowed).await.map_err(|cause| cause.kind())?;
        let head = serving.await.unwrap();
        let target = head.strip_prefix("CONNECT ").unwrap().split(' ').next().unwrap();
        Ok(target.strip_suffix(&format!(":{}", address.port())).unwrap().to_owned())
    }

    #[tokio::test]
    async fn a_proxy_gets_the_checked_address_instead_of_the_name() {
        assert_eq!(requested_host("localhost", None).await.unwrap(), "localhost");
        assert_eq!(requested_host("::1", None).await.unwrap(), "[::1]");
        assert_eq!(requested_host("localhost", Some(|_| true)).await.unwrap(), "127.0.0.1");
        for host in ["localhost", "127.0.0.1", "::ffff:127.0.0.1"] {
            let rejected = requested_host(host, Some(crate::is_remote)).await;
            assert_eq!(rejected, Err(std::io::ErrorKind::PermissionDenied), "{host}");
        }
    }
}
