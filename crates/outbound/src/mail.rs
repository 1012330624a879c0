//! Sends e-mails through a mail server (SMTP).

use crate::limits::MAIL_TIMEOUT;

use lettre::address::Envelope;
use lettre::message::Mailbox;
use lettre::message::header::ContentType;
use lettre::transport::smtp::authentication::Credentials;
use lettre::transport::smtp::client::{Certificate, CertificateStore, Tls, TlsParameters};
use lettre::{AsyncSmtpTransport, AsyncTransport as _, Message, Tokio1Executor};
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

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

type Transport = AsyncSmtpTransport<Tokio1Executor>;

impl MailServer {
    /// Reads the URL and the sender's address. The error names what is wrong.
    ///
    /// # Errors
    /// For a URL that is not SMTP's, and for a sender that is no address.
    pub fn check(&self) -> Result<(), String> {
        Transport::from_url(&self.url).map_err(|cause| cause.to_string())?;
        if self.ca.as_ref().is_some_and(|ca| !ca.is_absolute()) {
            return Err("ca must be an absolute path".to_owned());
        }
        self.from.parse::<Mailbox>().map(drop).map_err(|cause| cause.to_string())
    }

    fn transport(&self) -> Result<Transport, String> {
        let mut builder = Transport::from_url(&self.url).map_err(|cause| cause.to_string())?;
        if let Some(ca) = &self.ca {
            builder = builder.tls(self.tls(ca)?);
        }
        let Some(path) = &self.credentials else { return Ok(builder.build()) };
        let text = std::fs::read_to_string(path).map_err(|cause| format!("{}: {cause}", path.display()))?;
        let (user, password) =
            text.trim().split_once(':').ok_or_else(|| format!("{} is not USER:PASSWORD", path.display()))?;
        Ok(builder.credentials(Credentials::new(user.to_owned(), password.to_owned())).build())
    }

    /// The kind of TLS that the URL asks for, with the authorities in `ca`.
    fn tls(&self, ca: &Path) -> Result<Tls, String> {
        let url: http::Uri = self.url.parse().map_err(|_| "the URL of the mail server is malformed")?;
        let host = url.host().unwrap_or_default().trim_matches(['[', ']']);
        let mut parameters = TlsParameters::builder(host.to_owned()).certificate_store(CertificateStore::None);
        for authority in crate::authorities(Some(ca))? {
            let authority = Certificate::from_der(authority.to_vec()).map_err(|cause| cause.to_string())?;
            parameters = parameters.add_root_certificate(authority);
        }
        let parameters = parameters.build().map_err(|cause| cause.to_string())?;
        // Every other case requires STARTTLS: whoever names authorities wants the server verified.
        Ok(if url.scheme_str() == Some("smtps") { Tls::Wrapper(parameters) } else { Tls::Required(parameters) })
    }

    /// Sends a plain text to some mailboxes. It is not repeated, because it could arrive twice.
    ///
    /// # Errors
    /// Why no mailbox got it, for the operator.
    pub async fn send(&self, to: &[String], subject: &str, text: &str) -> Result<(), String> {
        let sent = tokio::time::timeout(MAIL_TIMEOUT, self.send_patiently(to, subject, text)).await;
        sent.map_err(|_| "the mail server did not answer in time".to_owned())?
    }

    async fn send_patiently(&self, to: &[String], subject: &str, text: &str) -> Result<(), String> {
        let mailbox = |address: &str| address.parse::<Mailbox>().map_err(|cause| format!("{address}: {cause}"));
        let mut email = Message::builder().from(mailbox(&self.from)?).subject(subject).header(ContentType::TEXT_PLAIN);
        for address in to {
            email = email.to(mailbox(address)?);
        }
        let email = email.body(text.to_owned()).map_err(|cause| cause.to_string())?;
        let (transport, envelope, content) = (self.transport()?, email.envelope().clone(), email.formatted());
        let mut outcome = match transport.send_raw(&envelope, &content).await {
            Err(cause) if cause.is_permanent() => Err(cause.to_string()),
            sent => return sent.map(drop).map_err(|cause| cause.to_string()),
        };
        // A server that refuses one recipient takes the e-mail for none, and few domains have all mailboxes.
        for to in envelope.to() {
            let single =
                Envelope::new(envelope.from().cloned(), vec![to.clone()]).map_err(|cause| cause.to_string())?;
            let sent = transport.send_raw(&single, &content).await;
            outcome = outcome.or(sent.map(drop).map_err(|cause| cause.to_string()));
        }
        outcome
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn server(url: &str, from: &str) -> MailServer {
        MailServer { url: url.into(), from: from.into(), credentials: None, ca: None }
    }

    #[tokio::test]
    async fn a_silent_server_costs_only_the_timeout() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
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
