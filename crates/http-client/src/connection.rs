//! One connection to one server, and the requests that it carries.

use crate::{HttpError, tls};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::uri::{Authority, PathAndQuery};
use http::{HeaderValue, Request, Response, Uri, header};
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::body::Bytes;
use hyper::client::conn::http1::{self, SendRequest};
use hyper_util::rt::TokioIo;
use percent_encoding::percent_decode_str;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, lookup_host};
use tokio_rustls::TlsConnector;

/// A connection, which carries one request at a time.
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
        Self::open_within(url, tls, |_| true).await
    }

    async fn open_within(
        url: &Uri,
        tls: Option<&Arc<ClientConfig>>,
        is_allowed: fn(IpAddr) -> bool,
    ) -> Result<Self, HttpError> {
        let (is_tls, port) = match url.scheme_str() {
            Some("https") => (true, 443),
            Some("http") => (false, 80),
            _ => return Err(HttpError::Url(url.to_string())),
        };
        // IPv6 addresses in URLs have brackets.
        let host = url.host().ok_or_else(|| HttpError::Url(url.to_string()))?.trim_matches(['[', ']']);
        let addresses = lookup_host((host, url.port_u16().unwrap_or(port))).await?;
        let allowed: Vec<SocketAddr> = addresses.filter(|address| is_allowed(address.ip())).collect();
        if allowed.is_empty() {
            return Err(std::io::Error::other("connections to the addresses of this host are not allowed").into());
        }
        let stream = TcpStream::connect(&*allowed).await?;
        stream.set_nodelay(true)?;
        if !is_tls {
            return Self::over(stream, None).await;
        }
        let name =
            ServerName::try_from(host.to_owned()).map_err(|_| HttpError::Tls(rustls::Error::UnsupportedNameType))?;
        let connector = TlsConnector::from(tls.unwrap_or_else(|| tls::system()).clone());
        let stream = connector.connect(name, stream).await.map_err(HttpError::of_handshake)?;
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

/// Sends a request to its URL on a new connection. Adds the header `Host`. A user and a password in the URL become the header
/// `Authorization`, unless the request has one.
///
/// # Errors
/// As [`Connection::open`] and [`Connection::send`]
pub async fn send(
    request: Request<Vec<u8>>,
    tls: Option<&Arc<ClientConfig>>,
    answer_bytes_max: usize,
) -> Result<Response<Vec<u8>>, HttpError> {
    send_within(request, tls, answer_bytes_max, |_| true).await
}

/// Like [`send`], but connects only to addresses for which `is_allowed` returns true.
///
/// # Errors
/// As [`send`]; [`HttpError::Connection`] if the host has no such address
pub async fn send_within(
    mut request: Request<Vec<u8>>,
    tls: Option<&Arc<ClientConfig>>,
    answer_bytes_max: usize,
    is_allowed: fn(IpAddr) -> bool,
) -> Result<Response<Vec<u8>>, HttpError> {
    let url = request.uri().clone();
    let mut connection = Connection::open_within(&url, tls, is_allowed).await?;
    let mut host = url.authority().map_or("", Authority::as_str);
    if let Some((login, server)) = host.rsplit_once('@') {
        request.headers_mut().entry(header::AUTHORIZATION).or_insert_with(|| basic_authorization(login));
        host = server;
    }
    request.headers_mut().insert(header::HOST, HeaderValue::from_str(host).map_err(|_| HttpError::Url(host.into()))?);
    *request.uri_mut() = url.path_and_query().cloned().unwrap_or_else(|| PathAndQuery::from_static("/")).into();
    connection.send(request, answer_bytes_max).await
}

/// The header of RFC 7617 for `user:password` of a URL. The password may be missing.
fn basic_authorization(login: &str) -> HeaderValue {
    let mut pair: Vec<u8> = percent_decode_str(login).collect();
    if !login.contains(':') {
        pair.push(b':');
    }
    let mut value = HeaderValue::try_from(format!("Basic {}", BASE64_STANDARD.encode(pair))).expect("base64 is ASCII");
    value.set_sensitive(true);
    value
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::{TcpListener, TcpSocket};

    /// A server that answers one request with the request itself.
    async fn echo() -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("bound");
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.expect("a client");
            let mut request = vec![0; 1024];
            let length = stream.read(&mut request).await.expect("a request");
            let head = format!("HTTP/1.1 200 OK\r\ncontent-length: {length}\r\n\r\n");
            stream.write_all(&[head.as_bytes(), &request[..length]].concat()).await.expect("sent");
        });
        format!("http://{address}")
    }

    async fn answer(url: &str, bytes_max: usize) -> Result<String, HttpError> {
        let request = Request::get(url).body(Vec::new()).expect("a request");
        let answer = send(request, None, bytes_max).await?;
        Ok(String::from_utf8(answer.into_body()).expect("text"))
    }

    #[tokio::test]
    async fn a_server_gets_the_path_and_its_name() {
        let server = echo().await;
        let request = answer(&format!("{server}/a?b=c"), 1024).await.expect("an answer");
        let host = server.trim_start_matches("http://");
        assert_eq!(request, format!("GET /a?b=c HTTP/1.1\r\nhost: {host}\r\n\r\n"));
    }

    #[tokio::test]
    async fn a_login_in_the_url_is_sent_as_basic_authentication() {
        // The first one is the example of RFC 7617.
        for (login, expected) in [("Aladdin:open%20sesame", "QWxhZGRpbjpvcGVuIHNlc2FtZQ=="), ("token", "dG9rZW46")] {
            let server = echo().await;
            let host = server.trim_start_matches("http://");
            let request = answer(&format!("http://{login}@{host}/"), 1024).await.expect("an answer");
            assert_eq!(request, format!("GET / HTTP/1.1\r\nauthorization: Basic {expected}\r\nhost: {host}\r\n\r\n"));
        }
    }

    #[tokio::test]
    async fn a_host_without_an_allowed_address_gets_no_request() {
        let server = echo().await;
        for host in ["127.0.0.1", "localhost", "[::ffff:127.0.0.1]"] {
            let request = Request::get(server.replace("127.0.0.1", host)).body(Vec::new()).expect("a request");
            let answer = send_within(request, None, 1024, crate::is_remote).await;
            assert!(matches!(answer, Err(HttpError::Connection(_))), "{host}: {answer:?}");
        }
    }

    #[tokio::test]
    async fn failures_name_their_kind() {
        let long = answer(&echo().await, 10).await;
        assert!(matches!(long, Err(HttpError::Body(_))), "{long:?}");
        for url in ["ftp://127.0.0.1/", "/a"] {
            assert!(matches!(answer(url, 10).await, Err(HttpError::Url(_))), "{url}");
        }
        // Nobody listens on the port, and nobody else gets it.
        let socket = TcpSocket::new_v4().expect("a socket");
        socket.bind("127.0.0.1:0".parse().expect("an address")).expect("a port");
        let address = socket.local_addr().expect("bound");
        assert!(matches!(answer(&format!("http://{address}"), 10).await, Err(HttpError::Connection(_))));
        let plain = answer(&echo().await.replace("http:", "https:"), 10).await;
        assert!(matches!(plain, Err(HttpError::Tls(_))), "{plain:?}");
    }
}
