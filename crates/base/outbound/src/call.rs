//! An HTTP request with retries. Each attempt uses a new connection.

use crate::limits::ATTEMPTS_MAX;
use crate::{Connection, HttpError, retry, tls};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::uri::{Authority, PathAndQuery};
use http::{HeaderValue, Method, Request, Response, header};
use percent_encoding::percent_decode_str;
use rustls::ClientConfig;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// How a request is sent.
#[derive(Debug, Clone)]
#[must_use]
pub struct Call {
    timeout: Duration,
    response_bytes_max: usize,
    ca: Option<PathBuf>,
    tls: Option<Arc<ClientConfig>>,
    is_allowed: Option<fn(IpAddr) -> bool>,
    is_idempotent: bool,
}

impl Call {
    /// A call that trusts the system's authorities, and is only retried if the server asks for that. The timeout is for all attempts.
    pub fn new(timeout: Duration, response_bytes_max: usize) -> Self {
        Self { timeout, response_bytes_max, ca: None, tls: None, is_allowed: None, is_idempotent: false }
    }

    /// Trusts the authorities in a PEM file instead, if there is one. It is only read for `https`.
    pub fn ca(self, ca: Option<&Path>) -> Self {
        Self { ca: ca.map(Path::to_owned), ..self }
    }

    /// Verifies the server with this configuration instead.
    pub fn tls(self, tls: Arc<ClientConfig>) -> Self {
        Self { tls: Some(tls), ..self }
    }

    /// Connects only to addresses for which `is_allowed` returns true, also through a proxy.
    pub fn within(self, is_allowed: fn(IpAddr) -> bool) -> Self {
        Self { is_allowed: Some(is_allowed), ..self }
    }

    /// Also retries the request after a lost connection and after a server's error. It may then arrive twice.
    pub fn idempotent(self) -> Self {
        Self { is_idempotent: true, ..self }
    }

    /// Sends a request to its URL, and returns the last response. A user and a password in the URL become the header `Authorization`,
    /// unless the request has one.
    ///
    /// # Errors
    /// [`HttpError`]
    pub async fn send(&self, mut request: Request<Vec<u8>>) -> Result<Response<Vec<u8>>, HttpError> {
        let url = request.uri().clone();
        let deadline = Instant::now() + self.timeout;

        let mut host = url.authority().map_or("", Authority::as_str);
        if let Some((login, server)) = host.rsplit_once('@') {
            request.headers_mut().entry(header::AUTHORIZATION).or_insert_with(|| basic_authorization(login));
            host = server;
        }
        let host_header = HeaderValue::from_str(host).map_err(|_| HttpError::Url(host.into()))?;
        request.headers_mut().insert(header::HOST, host_header);
        *request.uri_mut() = url.path_and_query().cloned().unwrap_or_else(|| PathAndQuery::from_static("/")).into();

        // hyper omits the length of an empty body, and S3 rejects a PUT without one.
        if request.body().is_empty() && [Method::PUT, Method::POST].contains(request.method()) {
            request.headers_mut().insert(header::CONTENT_LENGTH, HeaderValue::from(0));
        }

        let tls = match &self.tls {
            None if url.scheme_str() == Some("https") => Some(tls::trusting_file(self.ca.as_deref())?),
            given => given.clone(),
        };

        let mut attempt = 0;
        loop {
            let exchange = async {
                let mut connection = Connection::open_within(&url, tls.as_ref(), self.is_allowed).await?;
                connection.send(request.clone(), self.response_bytes_max).await
            };
            let outcome = tokio::time::timeout_at(deadline, exchange).await.map_err(|_| HttpError::Timeout)?;

            let retry_at = retry::pause(&outcome, attempt, self.is_idempotent).map(|pause| Instant::now() + pause);
            attempt += 1;
            match retry_at {
                Some(retry_at) if attempt < ATTEMPTS_MAX && retry_at < deadline => {
                    tokio::time::sleep_until(retry_at).await
                }
                _ => return outcome,
            }
        }
    }

    /// Like [`Call::send`], with an error for operators. It names only the host, because the rest of a URL may be a secret.
    ///
    /// # Errors
    /// Why there is no response.
    pub async fn ask(&self, request: Request<Vec<u8>>) -> Result<Response<Vec<u8>>, String> {
        let host = request.uri().host().unwrap_or_default().to_owned();
        self.send(request).await.map_err(|cause| format!("{host}: {cause}"))
    }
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

    /// A server that echoes one request.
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

    const TIMEOUT: Duration = Duration::from_secs(60);

    /// A server that sends these heads, one for each connection, and then stays silent. An empty one closes the connection.
    async fn scripted(heads: &'static [&'static str]) -> Request<Vec<u8>> {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("bound"));
        tokio::spawn(async move {
            for head in heads {
                let (mut stream, _) = listener.accept().await.expect("a client");
                assert_ne!(stream.read(&mut [0; 1024]).await.expect("a request"), 0);
                if !head.is_empty() {
                    let response = format!("HTTP/1.1 {head}\r\ncontent-length: 0\r\n\r\n");
                    stream.write_all(response.as_bytes()).await.expect("sent");
                }
            }
            std::future::pending::<()>().await;
        });
        Request::get(url).body(Vec::new()).expect("a request")
    }

    #[tokio::test]
    async fn a_call_is_retried_while_that_is_safe_and_there_is_time() {
        let once = Call::new(TIMEOUT, 0);
        let again = Call::new(TIMEOUT, 0).idempotent();
        for (call, heads, expected) in [
            (&again, &["", "503 Slow Down", "200 OK"] as &[&str], 200),
            (&again, &["500 A", "500 B", "500 C", "502 D", "200 OK"], 502),
            (&again, &["429 Later\r\nretry-after: 3600", "200 OK"], 429),
            (&once, &["500 A", "200 OK"], 500),
            (&once, &["429 Soon\r\nretry-after: 1", "200 OK"], 200),
        ] {
            assert_eq!(call.send(scripted(heads).await).await.expect("an answer").status(), expected, "{heads:?}");
        }
        let silent = Call::new(Duration::from_millis(50), 0).idempotent().send(scripted(&[]).await).await;
        assert!(matches!(silent, Err(HttpError::Timeout)), "{silent:?}");
    }

    #[tokio::test]
    async fn an_error_does_not_show_the_url() {
        let url = format!("{}/hunter2?token=hunter2", echo().await.replace("//", "//ann:hunter2@"));
        let request = Request::post(url).body(Vec::new()).expect("a request");
        let cause = Call::new(TIMEOUT, 1).ask(request).await.expect_err("too long");
        assert!(cause.starts_with("127.0.0.1: ") && !cause.contains("hunter2"), "{cause}");
    }

    async fn response(url: &str, bytes_max: usize) -> Result<String, HttpError> {
        let request = Request::get(url).body(Vec::new()).expect("a request");
        let response = Call::new(TIMEOUT, bytes_max).send(request).await?;
        Ok(String::from_utf8(response.into_body()).expect("text"))
    }

    #[tokio::test]
    async fn a_server_gets_the_path_and_its_name() {
        let server = echo().await;
        let request = response(&format!("{server}/a?b=c"), 1024).await.expect("an answer");
        let host = server.trim_start_matches("http://");
        assert_eq!(request, format!("GET /a?b=c HTTP/1.1\r\nhost: {host}\r\n\r\n"));
    }

    #[tokio::test]
    async fn a_login_in_the_url_is_sent_as_basic_authentication() {
        // The first one is the example of RFC 7617.
        for (login, expected) in [("Aladdin:open%20sesame", "QWxhZGRpbjpvcGVuIHNlc2FtZQ=="), ("token", "dG9rZW46")] {
            let server = echo().await;
            let host = server.trim_start_matches("http://");
            let request = response(&format!("http://{login}@{host}/"), 1024).await.expect("an answer");
            assert_eq!(request, format!("GET / HTTP/1.1\r\nauthorization: Basic {expected}\r\nhost: {host}\r\n\r\n"));
        }
    }

    #[tokio::test]
    async fn a_host_without_an_allowed_address_gets_no_request() {
        let server = echo().await;
        for host in ["127.0.0.1", "localhost", "[::ffff:127.0.0.1]"] {
            let request = Request::get(server.replace("127.0.0.1", host)).body(Vec::new()).expect("a request");
            let response = Call::new(TIMEOUT, 1024).within(crate::is_remote).send(request).await;
            assert!(matches!(response, Err(HttpError::Connection(_))), "{host}: {response:?}");
        }
    }

    #[tokio::test]
    async fn failures_name_their_kind() {
        let long = response(&echo().await, 10).await;
        assert!(matches!(long, Err(HttpError::Body(_))), "{long:?}");
        for url in ["ftp://127.0.0.1/", "/a"] {
            assert!(matches!(response(url, 10).await, Err(HttpError::Url(_))), "{url}");
        }
        // Nobody listens on the port, and nobody else gets it.
        let socket = TcpSocket::new_v4().expect("a socket");
        socket.bind("127.0.0.1:0".parse().expect("an address")).expect("a port");
        let address = socket.local_addr().expect("bound");
        assert!(matches!(response(&format!("http://{address}"), 10).await, Err(HttpError::Connection(_))));
        let plain = response(&echo().await.replace("http:", "https:"), 10).await;
        assert!(matches!(plain, Err(HttpError::Tls(_))), "{plain:?}");
    }
}
