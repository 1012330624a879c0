//! Connections to mail servers. `lettre` speaks SMTP over a connection from [`dial`], because its own have no keep-alive probes.

use crate::{dial, tls};
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{
    AsyncSmtpConnection, AsyncTokioStream, Certificate, CertificateStore, TlsParameters,
};
use lettre::transport::smtp::extension::ClientId;
use lettre::transport::smtp::{SMTP_PORT, SUBMISSION_PORT, SUBMISSIONS_PORT};
use percent_encoding::percent_decode_str;
use std::error::Error;
use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::pin::Pin;
use std::task::{Context, Poll};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio_rustls::client::TlsStream;
use url::Url;

/// When TLS begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Security {
    None,
    /// After STARTTLS, if the server offers it.
    Opportunistic,
    /// After STARTTLS.
    Required,
    /// Before the server's greeting.
    Implicit,
}

/// A parsed `smtp[s]://[USER:PASSWORD@]HOST[:PORT][/EHLO_NAME][?tls=required|opportunistic]`.
pub(crate) struct Endpoint {
    host: String,
    port: u16,
    security: Security,
    hello_name: ClientId,
    pub(crate) credentials: Option<Credentials>,
}

impl Endpoint {
    pub(crate) fn parse(url: &str) -> Result<Self, String> {
        let url = Url::parse(url).map_err(|cause| cause.to_string())?;
        let tls = url.query_pairs().find_map(|(name, value)| (name == "tls").then_some(value));
        let (security, port) = match (url.scheme(), tls.as_deref()) {
            ("smtp", None) => (Security::None, SMTP_PORT),
            ("smtp", Some("opportunistic")) => (Security::Opportunistic, SUBMISSION_PORT),
            ("smtp", Some("required")) => (Security::Required, SUBMISSION_PORT),
            ("smtps", _) => (Security::Implicit, SUBMISSIONS_PORT),
            _ => return Err("the scheme must be smtp or smtps, and tls must be required or opportunistic".to_owned()),
        };

        let decode = |text: &str| percent_decode_str(text).decode_utf8_lossy().into_owned();
        Ok(Self {
            host: url.host_str().ok_or("the URL has no host")?.trim_matches(['[', ']']).to_owned(),
            port: url.port().unwrap_or(port),
            security,
            hello_name: match url.path().trim_matches('/') {
                "" => ClientId::default(),
                name => ClientId::Domain(name.to_owned()),
            },
            credentials: url.password().map(|password| Credentials::new(decode(url.username()), decode(password))),
        })
    }

    /// Connects and authenticates. With `ca`, TLS is required: whoever names authorities wants the server verified.
    pub(crate) async fn connect(&self, ca: Option<&Path>) -> Result<AsyncSmtpConnection, Box<dyn Error + Send + Sync>> {
        let stream = dial::tcp((self.host.as_str(), self.port)).await?;
        let stream: Box<dyn AsyncTokioStream> = match self.security {
            Security::Implicit => Box::new(Encrypted(dial::secure(stream, &self.host, tls::trusting_file(ca)?).await?)),
            _ => Box::new(stream),
        };
        let mut connection = AsyncSmtpConnection::connect_with_transport(stream, &self.hello_name).await?;

        let starts_tls = match self.security {
            Security::None => ca.is_some(),
            Security::Opportunistic => ca.is_some() || connection.can_starttls(),
            Security::Required => true,
            Security::Implicit => false,
        };
        if starts_tls {
            connection.starttls(self.tls_parameters(ca)?, &self.hello_name).await?;
        }

        if let Some(credentials) = &self.credentials {
            connection.auth(DEFAULT_MECHANISMS, credentials).await?;
        }
        Ok(connection)
    }

    fn tls_parameters(&self, ca: Option<&Path>) -> Result<TlsParameters, Box<dyn Error + Send + Sync>> {
        let mut parameters = TlsParameters::builder(self.host.clone());
        if ca.is_some() {
            parameters = parameters.certificate_store(CertificateStore::None);
            for authority in tls::authorities(ca)? {
                parameters = parameters.add_root_certificate(Certificate::from_der(authority.to_vec())?);
            }
        }
        Ok(parameters.build()?)
    }
}

/// A TLS stream with `lettre`'s trait.
#[derive(Debug)]
struct Encrypted(TlsStream<TcpStream>);

impl AsyncTokioStream for Encrypted {
    fn peer_addr(&self) -> io::Result<SocketAddr> {
        self.0.get_ref().0.peer_addr()
    }
}

impl AsyncRead for Encrypted {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_read(context, buffer)
    }
}

impl AsyncWrite for Encrypted {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(context, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_url_sets_the_port_and_when_tls_begins() {
        for (url, expected) in [
            ("smtp://mail.example.com", Some((25, Security::None))),
            ("smtp://mail.example.com?tls=opportunistic", Some((587, Security::Opportunistic))),
            ("smtp://mail.example.com:2525?tls=required", Some((2525, Security::Required))),
            ("smtps://mail.example.com", Some((465, Security::Implicit))),
            ("smtp://mail.example.com?tls=yes", None),
            ("smtp:", None),
        ] {
            assert_eq!(Endpoint::parse(url).ok().map(|parsed| (parsed.port, parsed.security)), expected, "{url}");
        }
    }
}
