//! Configuration errors, and the checks that several sections share.

use crate::limits;
use crate::redaction::cut_urls;
use std::path::{Path, PathBuf};

/// Length of a DNS name, in bytes (RFC 1035).
const DNS_NAME_BYTES_MAX: usize = 253;

/// Why a configuration is invalid. The messages are for the operator who wrote it.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The file cannot be read.
    #[error("{path}: {cause}")]
    Unreadable {
        /// The file.
        path: PathBuf,
        /// The I/O error or the parse error.
        cause: std::io::Error,
    },
    /// It is not TOML, or not of this shape.
    #[error("{path}: {cause}")]
    Shape {
        /// The file.
        path: PathBuf,
        /// The parser's words, with line and column.
        cause: Box<toml::de::Error>,
    },
    /// A value is out of its range.
    #[error("{field} is {value:?}, but must be {rule}")]
    Value {
        /// Such as `listen.peers`.
        field: &'static str,
        /// The rejected value.
        value: String,
        /// The expected form.
        rule: String,
    },
}

impl ConfigError {
    /// The error in one line, without the line of the file that the parser quotes.
    pub fn without_quotation(&self) -> String {
        let Self::Shape { path, cause } = self else { return self.to_string() };
        let text = cause.to_string();
        format!("{}: {}: {}", path.display(), text.lines().next().unwrap_or_default(), cut_urls(cause.message()))
    }
}

/// The error for an option whose value breaks `rule`. Redacts the secrets that a URL may contain.
pub(super) fn invalid_value(field: &'static str, value: &str, rule: impl Into<String>) -> ConfigError {
    // A URL may have a password, also if its scheme is missing.
    let is_broken_url = field.ends_with("url") && !value.contains("://") && value.contains(['@', '/', '?']);
    let value = if is_broken_url { "[redacted]".to_owned() } else { cut_urls(value) };
    ConfigError::Value { field, value, rule: rule.into() }
}

/// Whether this is `host:port`, with a port that is not 0.
pub(super) fn is_address(text: &str) -> bool {
    text.rsplit_once(':')
        .is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok_and(|port| port != 0))
}

/// Whether this is a DNS name or an IP address.
pub(super) fn is_host(text: &str) -> bool {
    text.parse::<std::net::IpAddr>().is_ok()
        || text.split('.').all(|part| require_dns_label("", &part.to_ascii_lowercase()).is_ok())
            && text.len() <= DNS_NAME_BYTES_MAX
}

/// Checks that `text` is a lower-case DNS label (RFC 1035). The error names `field`.
pub fn require_dns_label(field: &'static str, text: &str) -> Result<(), ConfigError> {
    let has_valid_bytes = text.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-');
    let has_valid_ends = !text.starts_with('-') && !text.ends_with('-');
    if text.is_empty() || text.len() > limits::LABEL_BYTES_MAX || !has_valid_bytes || !has_valid_ends {
        return Err(invalid_value(field, text, "1 to 63 of a-z, 0-9 and -, with a letter or digit at both ends"));
    }
    Ok(())
}

/// Checks an address that another node claims.
pub fn check_address(text: &str) -> Result<(), ConfigError> {
    let is_plain = text.len() <= 2 * DNS_NAME_BYTES_MAX && text.bytes().all(|byte| byte.is_ascii_graphic());
    if is_plain && is_address(text) { Ok(()) } else { Err(invalid_value("the address", text, "host:port")) }
}

pub(super) fn require_absolute(field: &'static str, path: &Path) -> Result<(), ConfigError> {
    if !path.is_absolute() {
        return Err(invalid_value(field, &path.to_string_lossy(), "an absolute path"));
    }
    Ok(())
}

pub(super) fn is_url(url: &str) -> bool {
    let is_http = |url: http::Uri| matches!(url.scheme_str(), Some("http" | "https")) && url.host().is_some();
    url.parse().is_ok_and(is_http)
}

pub(super) fn require_range(field: &'static str, number: u64, min: u64, max: u64) -> Result<(), ConfigError> {
    if !(min..=max).contains(&number) {
        return Err(invalid_value(field, &number.to_string(), format!("from {min} to {max}")));
    }
    Ok(())
}

/// Returns true for an `https` URL, and for `http` on this machine.
pub(super) fn is_https_or_loopback(url: &str) -> bool {
    let is_safe = |url: http::Uri| match (url.scheme_str(), url.host()) {
        (Some("https"), Some(_)) => true,
        (Some("http"), Some(host)) => host == "localhost" || host == "127.0.0.1",
        _ => false,
    };
    url.parse().is_ok_and(is_safe)
}
