//! `[public_certificates]`: who issues public certificates, and how domains are validated.

use super::value::{ConfigError, invalid_value, require_absolute};
use outbound::MailServer;
use public_ca::{AcmeServer, Binding, DnsZone, RateLimits};
use serde::{Deserialize, Serialize};
use state_machine::{AccountId, Arn};
use std::path::PathBuf;

/// The issuer of public certificates and its settings. The same on every node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PublicCertificates {
    /// The ARN of a private CA of this cluster that replaces the public one, or the URL of an ACME server's directory.
    pub issuer: String,
    /// An e-mail address for messages of the ACME server's operator.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contact: Option<String>,
    /// The authorities that the ACME server's own certificate comes from, PEM; the system's when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
    /// For an ACME server that asks for an external account binding.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub binding: Option<Binding>,
    /// The DNS zone that holds the responses to the ACME server's challenges.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub zone: Option<DnsZone>,
    /// Sends e-mails to the owners of domains. An ACME server needs the DNS instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mail: Option<MailServer>,
}

impl PublicCertificates {
    /// The private CA, if the issuer is one.
    pub fn authority(&self) -> Option<Arn> {
        self.issuer.parse().ok()
    }

    /// The ACME server, if the issuer is one.
    pub fn acme_server(&self) -> Option<AcmeServer> {
        self.issuer.starts_with("https://").then_some(AcmeServer {
            directory: self.issuer.clone(),
            contact: self.contact.clone(),
            ca: self.ca.clone(),
            binding: self.binding.clone(),
            zone: self.zone.clone()?,
            rate_limits: RateLimits::default(),
        })
    }

    pub(crate) fn validate(&self, region: &str) -> Result<(), ConfigError> {
        let is_here = |arn: Arn| {
            let is_authority = arn.service() == "acm-pca" && arn.resource().starts_with("certificate-authority/");
            is_authority && arn.region() == region && arn.account().parse::<AccountId>().is_ok()
        };
        if !self.authority().is_some_and(is_here) && self.acme_server().is_none() {
            let rule = "the ARN of a private CA of this Region, or an https URL with a zone";
            return Err(invalid_value("public_certificates.issuer", &self.issuer, rule));
        }
        if let Some(DnsZone { name, key, .. }) = &self.zone {
            let is_name_byte = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || matches!(b, b'.' | b'-' | b'_');
            if !name.contains('.') || name.ends_with('.') || !name.bytes().all(is_name_byte) {
                return Err(invalid_value("public_certificates.zone", name, "a DNS zone such as acme.example.com"));
            }
            key.iter().try_for_each(|path| require_absolute("public_certificates.zone.key", path))?;
        }
        self.ca.iter().try_for_each(|path| require_absolute("public_certificates.ca", path))?;
        self.binding
            .iter()
            .try_for_each(|binding| require_absolute("public_certificates.binding.key", &binding.key))?;
        let Some(mail) = &self.mail else { return Ok(()) };
        mail.credentials.iter().try_for_each(|path| require_absolute("public_certificates.mail.credentials", path))?;
        mail.check().map_err(|cause| {
            let rule = format!("a server such as smtps://mail.example.com, with a sender: {cause}");
            // The URL may have a user and a password before the server.
            let server = mail.url.rsplit_once('@').map_or(mail.url.as_str(), |(_, server)| server);
            invalid_value("public_certificates.mail.url", server, rule)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const AUTHORITY: &str = r#"issuer = "arn:aws:acm-pca:us-east-1:111122223333:certificate-authority/1""#;
    const ACME: &str = r#"
issuer = "https://acme.example/directory"
zone = { name = "acme.example.com", server = "10.0.0.2:53", key = "/etc/dns.key" }"#;
    const MAIL: &str = "\n[mail]\nurl = \"smtps://mail.example.com\"\nfrom = \"a@example.com\"";

    #[test]
    fn invalid_settings_of_the_issuer_are_rejected() {
        for (text, expected) in [
            (AUTHORITY.to_owned(), "good"),
            (AUTHORITY.to_owned() + MAIL, "good"),
            (ACME.to_owned(), "good"),
            (AUTHORITY.replace("us-east-1", "eu-west-1"), "issuer is"),
            (AUTHORITY.replace("acm-pca", "kms"), "issuer is"),
            (ACME.replace("https", "http"), "issuer is"),
            (ACME.lines().take(2).collect::<Vec<_>>().join("\n"), "issuer is"),
            (ACME.replace("acme.example.com", "acme"), "zone is"),
            (ACME.replace("/etc", "etc"), "zone.key is"),
            (AUTHORITY.to_owned() + &MAIL.replace("smtps", "https"), "mail.url is"),
        ] {
            let config: PublicCertificates = toml::from_str(&text).expect("the shape is right");
            let found = config.validate("us-east-1").map_or_else(|error| error.to_string(), |()| "good".to_owned());
            assert!(found.contains(expected), "{text}: {found}");
        }
    }
}
