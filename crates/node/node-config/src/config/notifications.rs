//! `[notifications]`: where messages of SNS may go.

use super::value::{ConfigError, invalid_value, require_absolute};
use outbound::MailServer;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// Where messages of SNS may go. The same on every node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Notifications {
    /// The web servers that can be subscribed to topics: `alerts.example.com`, or `*.example.com` for every name below. Otherwise a
    /// user could make nodes connect to an internal address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hosts: Vec<String>,
    /// Authorities of their certificates, as a PEM file; the system's if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
    /// Sends e-mails. Without it, no e-mail address can be subscribed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mail: Option<MailServer>,
    /// The accounts that can subscribe web servers and e-mail addresses. Every account if there is no list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accounts: Option<Vec<String>>,
}

impl Notifications {
    /// Returns true if nodes may send requests to a host.
    pub fn allows(&self, host: &str) -> bool {
        let host = host.to_ascii_lowercase();
        self.hosts.iter().any(|allowed| match allowed.strip_prefix('*') {
            Some(end) => host.len() > end.len() && host.ends_with(end),
            None => host == *allowed,
        })
    }

    pub(crate) fn validate(&self) -> Result<(), ConfigError> {
        let is_host_byte = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || matches!(b, b'.' | b'-' | b':');
        for host in &self.hosts {
            let name = host.strip_prefix("*.").unwrap_or(host);
            if name.is_empty() || !name.bytes().all(is_host_byte) {
                return Err(invalid_value(
                    "notifications.hosts",
                    host,
                    "a host such as alerts.example.com or *.example.com",
                ));
            }
        }
        self.ca.iter().try_for_each(|ca| require_absolute("notifications.ca", ca))?;
        let Some(mail) = &self.mail else { return Ok(()) };
        mail.credentials.iter().try_for_each(|path| require_absolute("notifications.mail.credentials", path))?;
        mail.check().map_err(|cause| {
            let rule = format!("a server such as smtps://mail.example.com, with a sender: {cause}");
            // The URL may have a user and a password before the server.
            let server = mail.url.rsplit_once('@').map_or(mail.url.as_str(), |(_, server)| server);
            invalid_value("notifications.mail.url", server, rule)
        })
    }
}
