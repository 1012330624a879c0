//! One connection to one server, and the requests that it carries.

use crate::proxy::{Proxy, refused};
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
use tokio::net::lookup_host;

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
        let written = url.host().ok_or_else(|| HttpError::Url(url.to_string()))?;
        // IPv6 addresses in URLs have brackets.
        let (host, port) = (written.trim_matches(['[', ']']), url.port_u16().unwrap_or(port));
        let stream = match (Proxy::of(url)?, is_allowed) {
            (None, None) => dial::tcp((host, port)).await?,
            (None, Some(is_allowed)) => dial::tcp(&*allowed((host, port), is_allowed).await?).await?,
            (Some(proxy), None) => proxy.tunnel(&format!("{written}:{port}")).await?,
            // The proxy gets an address that was checked. It could resolve the name to another one.
            (Some(proxy), Some(is_allowed)) => {
                let addresses = allowed((host, port), is_allowed).await?;
                let address = addresses.iter().find(|address| address.is_ipv4()).unwrap_or(&addresses[0]);
                proxy.tunnel(&address.to_string()).await?
            }
        };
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

    /// Sends a request whose URL is a path, and reads the whole answer.
    ///
    /// # Errors
    /// [`HttpError::Http`]; [`HttpError::Body`], also for more than `answer_bytes_max`
    pub async fn send(
        &mut self,
        request: Request<Vec<u8>>,
        answer_bytes_max: usize,
    ) -> Result<Response<Vec<u8>>, HttpError> {
        self.sender.ready().await?;
        let (head, body) = self.sender.send_request(request.map(|body| Full::new(body.into()))).await?.into_parts();
        let body = Limited::new(body, answer_bytes_max).collect().await.map_err(HttpError::Body)?;
        Ok(Response::from_parts(head, body.to_bytes().into()))
    }

    /// True after the server has closed the connection.
    pub fn is_closed(&self) -> bool {
        self.sender.is_closed()
    }
}

/// The allowed addresses of a server: at least one.
async fn allowed(server: (&str, u16), is_allowed: fn(IpAddr) -> bool) -> std::io::Result<Vec<SocketAddr>> {
    let allowed: Vec<SocketAddr> = lookup_host(server).await?.filter(|address| is_allowed(address.ip())).collect();
    if allowed.is_empty() {
        return Err(refused("connections to the addresses of this host are not allowed".to_owned()));
    }
    Ok(allowed)
}
