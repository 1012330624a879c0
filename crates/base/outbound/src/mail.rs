//! Sends e-mails through a mail server (SMTP).

use crate::limits::MAIL_TIMEOUT;
use crate::smtp::Endpoint;
use lettre::Message;
use lettre::address::Envelope;
use lettre::message::Mailbox;
use lettre::message::header::ContentType;
use lettre::transport::smtp::Error as SmtpError;
use lettre::transport::smtp::authentication::Credentials;
use serde::{Deserialize, Serialize};
use std::error::Error;
use std::path::PathBuf;

/// A mail server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MailServer {
    /// `smtps://HOST` for TLS from the start, `smtp://HOST:587?tls=required` for STARTTLS, `smtp://HOST` for a server without TLS.
    pub url: String,
    /// The sender of the e-mails.
    pub from: String,
    /// A file with `USER:PASSWORD`, for servers that ask for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub credentials: Option<PathBuf>,
    /// Authorities of the server's certificate, as a PEM file; the system's if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
}

impl MailServer {
    /// Reads the URL and the sender's address. The error names what is wrong.
    ///
    /// # Errors
    /// For a URL that is not SMTP's, and for a sender that is no address.
    pub fn check(&self) -> Result<(), String> {
        Endpoint::parse(&self.url)?;
        if self.ca.as_ref().is_some_and(|ca| !ca.is_absolute()) {
            return Err("ca must be an absolute path".to_owned());
        }
        self.from.parse::<Mailbox>().map(drop).map_err(|cause| cause.to_string())
    }

    fn endpoint(&self) -> Result<Endpoint, String> {
        let mut endpoint = Endpoint::parse(&self.url)?;
        let Some(path) = &self.credentials else { return Ok(endpoint) };
        let text = textfile::read(path).map_err(|error| error.to_string())?;
        let (user, password) =
            text.trim().split_once(':').ok_or_else(|| format!("{} is not USER:PASSWORD", path.display()))?;
        endpoint.credentials = Some(Credentials::new(user.to_owned(), password.to_owned()));
        Ok(endpoint)
    }

    /// Sends a plain-text e-mail to some mailboxes. It is not retried, because it could arrive twice.
    ///
    /// # Errors
    /// Why no mailbox got it, for the operator.
    pub async fn send(&self, to: &[String], subject: &str, text: &str) -> Result<(), String> {
        let sent = tokio::time::timeout(MAIL_TIMEOUT, self.send_without_timeout(to, subject, text)).await;
        sent.map_err(|_| "the mail server did not answer in time".to_owned())?
    }

    /// As [`Self::send`], without the timeout.
    async fn send_without_timeout(&self, to: &[String], subject: &str, text: &str) -> Result<(), String> {
        let mailbox = |address: &str| address.parse::<Mailbox>().map_err(|cause| format!("{address}: {cause}"));
        let mut email = Message::builder().from(mailbox(&self.from)?).subject(subject).header(ContentType::TEXT_PLAIN);
        for address in to {
            email = email.to(mailbox(address)?);
        }
        let email = email.body(text.to_owned()).map_err(|cause| cause.to_string())?;

        let endpoint = self.endpoint()?;
        let envelope = email.envelope().clone();
        let content = email.formatted();
        let mut outcome = match self.submit(&endpoint, &envelope, &content).await {
            Err(cause) if cause.downcast_ref().is_some_and(SmtpError::is_permanent) => Err(cause.to_string()),
            sent => return sent.map_err(|cause| cause.to_string()),
        };

        // One rejected recipient fails the e-mail for all. So try each separately, and succeed if any is accepted.
        for to in envelope.to() {
            let single =
                Envelope::new(envelope.from().cloned(), vec![to.clone()]).map_err(|cause| cause.to_string())?;
            let sent = self.submit(&endpoint, &single, &content).await;
            outcome = outcome.or(sent.map_err(|cause| cause.to_string()));
        }
        outcome
    }

    /// Sends one e-mail on a new connection.
    async fn submit(
        &self,
        endpoint: &Endpoint,
        envelope: &Envelope,
        content: &[u8],
    ) -> Result<(), Box<dyn Error + Send + Sync>> {
        let mut connection = endpoint.connect(self.ca.as_deref()).await?;
        connection.send(envelope, content).await?;
        // Sends QUIT and ignores a failure, because the server has accepted the e-mail.
        connection.abort().await;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustls::ServerConfig;
    use rustls::pki_types::PrivatePkcs8KeyDer;
    use std::io;
    use std::sync::Arc;
    use tempfile::NamedTempFile;
    use tokio::io::{AsyncBufReadExt as _, AsyncRead, AsyncWrite, AsyncWriteExt as _, BufReader};
    use tokio::net::TcpListener;
    use tokio_rustls::TlsAcceptor;

    fn server(url: &str, from: &str) -> MailServer {
        MailServer { url: url.into(), from: from.into(), credentials: None, ca: None }
    }

    /// A self-signed certificate for 127.0.0.1: its PEM file, and the server's end of TLS.
    fn certificate() -> (NamedTempFile, TlsAcceptor) {
        let generated = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        let file = NamedTempFile::new().unwrap();
        std::fs::write(&file, generated.cert.pem()).unwrap();
        let config = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()))
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(
                vec![generated.cert.der().clone()],
                PrivatePkcs8KeyDer::from(generated.signing_key.serialize_der()).into(),
            );
        (file, Arc::new(config.unwrap()).into())
    }

    /// Responds to commands until STARTTLS or the end of the connection. Returns the lines that it read.
    async fn serve_smtp(
        stream: impl AsyncRead + AsyncWrite + Unpin,
        greeting: &str,
        offers_tls: bool,
    ) -> io::Result<String> {
        let mut stream = BufReader::new(stream);
        let mut lines = String::new();
        let mut is_data = false;
        stream.write_all(greeting.as_bytes()).await?;
        loop {
            let start = lines.len();
            stream.flush().await?;
            if stream.read_line(&mut lines).await.unwrap_or(0) == 0 {
                return Ok(lines);
            }
            let word = lines[start..].split_whitespace().next().unwrap_or_default();
            let response = match word {
                "." => "250 queued\r\n",
                _ if is_data => continue,
                "EHLO" if offers_tls => "250-mail\r\n250-STARTTLS\r\n250 AUTH PLAIN\r\n",
                "EHLO" => "250-mail\r\n250 AUTH PLAIN\r\n",
                "STARTTLS" => return stream.write_all(b"220 ready\r\n").await.map(|()| lines),
                "AUTH" => "235 ok\r\n",
                "DATA" => "354 go on\r\n",
                _ => "250 ok\r\n",
            };
            is_data = word == "DATA";
            stream.write_all(response.as_bytes()).await?;
        }
    }

    #[tokio::test]
    async fn a_server_gets_mail_and_password_only_if_ca_has_its_authority() {
        const GREETING: &str = "220 mail\r\n";
        let (server_ca, acceptor) = certificate();
        let (unrelated_ca, _) = certificate();
        for (scheme, query, offers_tls, ca, expected) in [
            ("smtps", "", true, Some(&server_ca), Ok(())),
            ("smtp", "?tls=required", true, Some(&server_ca), Ok(())),
            ("smtp", "", true, Some(&server_ca), Ok(())),
            ("smtps", "", true, Some(&unrelated_ca), Err("invalid peer certificate")),
            ("smtp", "?tls=required", true, Some(&unrelated_ca), Err("invalid peer certificate")),
            ("smtps", "", true, None, Err("invalid peer certificate")),
            ("smtp", "?tls=opportunistic", true, None, Err("invalid peer certificate")),
            ("smtp", "?tls=opportunistic", false, Some(&server_ca), Err("STARTTLS is not supported")),
            ("smtp", "?tls=required", false, None, Err("STARTTLS is not supported")),
        ] {
            let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
            let url = format!("{scheme}://ann:a%20b@{}/node{query}", listener.local_addr().unwrap());
            let client = MailServer { ca: ca.map(|ca| ca.path().to_owned()), ..server(&url, "a@example.com") };
            let serving = async {
                let (mut stream, _) = listener.accept().await?;
                if scheme == "smtp" {
                    let plain = serve_smtp(&mut stream, GREETING, offers_tls).await?;
                    assert!(!plain.contains("AUTH") && !plain.contains("MAIL"), "{url}: {plain}");
                }
                serve_smtp(acceptor.accept(stream).await?, if scheme == "smtp" { "" } else { GREETING }, false).await
            };
            let to = ["b@example.com".to_owned()];
            let (sent, received) = tokio::join!(client.send(&to, "a subject", "a text"), serving);
            match (sent, expected) {
                (Ok(()), Ok(())) => {
                    let received = received.unwrap();
                    let parts = ["EHLO node", "AUTH PLAIN AGFubgBhIGI=", "RCPT TO:<b@example.com>", "a text"];
                    assert!(parts.iter().all(|part| received.contains(part)), "{url}: {received}");
                }
                (Err(cause), Err(expected)) => assert!(cause.contains(expected) && received.is_err(), "{url}: {cause}"),
                (sent, _) => panic!("{url}: {sent:?}"),
            }
        }
    }

    #[tokio::test]
    async fn a_silent_server_costs_only_the_timeout() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let silent = server(&format!("smtp://{}", listener.local_addr().unwrap()), "a@example.com");
        let cause = silent.send(&["b@example.com".to_owned()], "a", "b").await.unwrap_err();
        assert_eq!(cause, "the mail server did not answer in time");
    }

    #[test]
    fn a_mail_server_has_a_url_and_a_sender() {
        for (url, from, is_good) in [
            ("smtps://mail.example.com", "a@example.com", true),
            ("smtp://mail.example.com:587?tls=required", "Certificates <a@example.com>", true),
            ("https://mail.example.com", "a@example.com", false),
            ("smtp://mail.example.com", "example.com", false),
        ] {
            assert_eq!(server(url, from).check().is_ok(), is_good, "{url} {from}");
        }
    }
}
