//! The first request of a client's connection, which decides whether a zone or the control interface gets the connection. The proxy
//! does not parse what follows.

use super::control::http::PATH;
use super::limits;
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpStream;
use tokio::time::timeout;

const END_OF_HEAD: &[u8] = b"\r\n\r\n";

/// The bytes that were read from a new connection.
pub struct FirstRequest(Vec<u8>);

impl FirstRequest {
    /// Reads the head of a GET or POST, and the first bytes of anything else. `None` if the client sends nothing.
    pub async fn read(client: &mut TcpStream) -> Option<Self> {
        let mut request = Self(Vec::with_capacity(limits::HEAD_BYTES_MAX));
        let length = timeout(limits::FIRST_BYTE_WITHIN, client.read_buf(&mut request.0)).await.ok()?.ok()?;
        if length == 0 {
            return None;
        }

        let rest_of_head = async {
            while request.is_incomplete() {
                if client.read_buf(&mut request.0).await.unwrap_or(0) == 0 {
                    break;
                }
            }
        };
        // A zone gets a slow or overlong head as it is, and applies its own limits.
        let _ = timeout(limits::HEAD_WITHIN, rest_of_head).await;
        Some(request)
    }

    /// True if the request has the path of the control interface.
    pub fn is_for_control(&self) -> bool {
        self.0.split(|byte| matches!(byte, b' ' | b'?')).nth(1) == Some(PATH.as_bytes())
    }

    /// Returns the bytes to pass on. A browser's connection ends after this request: a page cannot choose its connection, so the
    /// console's next request for the control interface would otherwise reach a zone.
    pub fn into_bytes(self) -> Vec<u8> {
        let Some(head_length) = self.head_length() else { return self.0 };
        let (head, rest) = self.0.split_at(head_length);
        if !String::from_utf8_lossy(head).to_ascii_lowercase().contains("\r\nuser-agent: mozilla/") {
            return self.0;
        }
        [head, b"\r\nconnection: close".as_slice(), rest].concat()
    }

    fn is_incomplete(&self) -> bool {
        let is_get_or_post = self.0.starts_with(b"GET ") || self.0.starts_with(b"POST ");
        is_get_or_post && self.0.len() < limits::HEAD_BYTES_MAX && self.head_length().is_none()
    }

    fn head_length(&self) -> Option<usize> {
        self.0.windows(END_OF_HEAD.len()).position(|window| window == END_OF_HEAD)
    }
}
