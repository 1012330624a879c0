//! The section `[acme]`.

use super::Config;
use super::value::{ConfigError, invalid_value};
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;

/// How ACME servers are reached, and how they check that a client controls a name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Acme {
    /// The URL of the clients' port, such as `https://lockstep.example:8443`, for the URLs that `DescribeAcmeEndpoint` shows. The
    /// node's endpoint in `lockstep status` when absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// The DNS server that is asked for names and their records; those of the system when absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dns: Option<SocketAddr>,
    /// The port of web servers for the challenge http-01. Public authorities use 80 alone.
    pub http_port: u16,
    /// The port of TLS servers for the challenge tls-alpn-01. Public authorities use 443 alone.
    pub tls_port: u16,
}

impl Default for Acme {
    fn default() -> Self {
        Self { url: None, dns: None, http_port: 80, tls_port: 443 }
    }
}

impl Config {
    /// The URL of a site of this Region, such as `acme`, without a slash at its end.
    pub fn site_url(&self, site: &str) -> String {
        let port = self.acme.url.clone().unwrap_or_else(|| self.clients_url());
        format!("{}/{site}/{}", port.trim_end_matches('/'), self.region)
    }

    pub(super) fn validate_acme(&self) -> Result<(), ConfigError> {
        if let Some(url) =
            self.acme.url.as_ref().filter(|url| !url.starts_with("https://") && !url.starts_with("http://"))
        {
            return Err(invalid_value("acme.url", url, "a URL that starts with https://"));
        }
        Ok(())
    }
}
