//! Tunnels through the proxy in `HTTPS_PROXY` (RFC 9110, section 9.3.6). Hosts in `NO_PROXY` and this machine are reached directly.

use crate::dial;
use crate::limits::PROXY_RESPONSE_BYTES_MAX;
use http::Uri;
use hyper_util::client::proxy::matcher::{Intercept, Matcher};
use std::io;
use std::net::IpAddr;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

/// An HTTP proxy that supports CONNECT.
pub(crate) struct Proxy(Intercept);

impl Proxy {
    /// The proxy that the variables name for a URL.
    pub(crate) fn of(url: &Uri) -> io::Result<Option<Self>> {
        let variable = |name: &str| {
            let mut values = [name, &name.to_lowercase()].map(std::env::var).into_iter().flatten();
            values.find(|value| !value.trim().is_empty()).unwrap_or_default()
        };
        Self::choose(url, variable("HTTPS_PROXY").trim(), &variable("NO_PROXY"))
    }

    pub(crate) fn choose(url: &Uri, proxy: &str, exceptions: &str) -> io::Result<Option<Self>> {
        let host = url.host().unwrap_or_default().trim_matches(['[', ']']);
        let is_loopback =
            host.eq_ignore_ascii_case("localhost") || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
        if proxy.is_empty() || url.scheme_str() != Some("https") || is_loopback {
            return Ok(None);
        }

        // The error does not quote the value, which may contain a password.
        let invalid = || rejected("HTTPS_PROXY must be a URL such as http://proxy.example.com:3128".to_owned());
        let matcher = Matcher::builder().https(proxy).no(exceptions).build_strict().map_err(|_| invalid())?;
        match matcher.intercept(url) {
            Some(proxy) if proxy.uri().scheme_str() != Some("http") => Err(invalid()),
            intercept => Ok(intercept.map(Self)),
        }
    }

    /// Opens a tunnel to `HOST:PORT`.
    pub(crate) async fn tunnel(&self, target: &str) -> io::Result<TcpStream> {
        let url = self.0.uri();
        let host = url.host().unwrap_or_default().trim_matches(['[', ']']);
        let unreachable = |cause: io::Error| io::Error::new(cause.kind(), format!("the proxy {host}: {cause}"));
        let mut stream = dial::tcp((host, url.port_u16().unwrap_or(80))).await.map_err(unreachable)?;

        let login = self.0.basic_auth().and_then(|login| login.to_str().ok());
        let login = login.map_or_else(String::new, |login| format!("Proxy-Authorization: {login}\r\n"));
        let request = format!("CONNECT {target} HTTP/1.1\r\nHost: {target}\r\n{login}\r\n");
        stream.write_all(request.as_bytes()).await.map_err(unreachable)?;

        // Byte by byte, because what follows belongs to TLS.
        let mut head = Vec::new();
        while !head.ends_with(b"\r\n\r\n") && head.len() < PROXY_RESPONSE_BYTES_MAX {
            head.push(stream.read_u8().await.map_err(unreachable)?);
        }

        // The status code follows `HTTP/1.1 `.
        match head.get(9..12).and_then(|status| http::StatusCode::from_bytes(status).ok()) {
            Some(status) if status.is_success() => Ok(stream),
            Some(status) if status.is_server_error() => {
                Err(io::Error::other(format!("the proxy {host} answered {status}")))
            }
            Some(status) => Err(rejected(format!("the proxy {host} answered {status}"))),
            None => Err(rejected(format!("the proxy {host} does not speak HTTP"))),
        }
    }
}

/// A permanent error: a retry would fail in the same way.
pub(crate) fn rejected(cause: String) -> io::Error {
    io::Error::new(io::ErrorKind::PermissionDenied, cause)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn https_goes_through_the_proxy_unless_it_is_excepted() {
        let choose = |url: &str, proxy| Proxy::choose(&url.parse().unwrap(), proxy, ".internal, 10.0.0.0/8");
        for (url, expected) in [
            ("https://s3.example.com", true),
            ("https://192.0.2.1:9000", true),
            ("http://s3.example.com", false),
            ("https://s3.internal", false),
            ("https://10.1.2.3", false),
            ("https://localhost", false),
            ("https://[::1]", false),
        ] {
            for proxy in ["http://proxy:3128", "proxy:3128", "http://ann:hunter2@proxy:3128/"] {
                assert_eq!(choose(url, proxy).unwrap().is_some(), expected, "{url} {proxy}");
            }
        }
        for proxy in ["socks5://ann:hunter2@proxy", "https://proxy", "not a URL"] {
            let cause = choose("https://s3.example.com", proxy).err().unwrap().to_string();
            assert!(cause.starts_with("HTTPS_PROXY must be") && !cause.contains("hunter2"), "{cause}");
        }
    }
}
