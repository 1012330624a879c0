//! The entries for buckets: directories, servers with S3's API, and syslog servers.

use super::Config;
use super::value::{ConfigError, invalid_value, is_address, require_absolute};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// A directory in `buckets` that only some accounts can use.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LocalBucket {
    /// The name of the directory.
    pub name: String,
    /// The accounts that can write trails and audit reports to it.
    pub accounts: Vec<String>,
}

/// A bucket on a server with S3's API.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct S3Bucket {
    /// Its name.
    pub name: String,
    /// The server, such as `https://s3.example.com:9000`.
    pub url: String,
    /// The Region for signatures.
    pub region: String,
    /// A file with an access key, of the form of `~/.aws/credentials`.
    pub credentials: PathBuf,
    /// Puts the bucket's name in front of the server's, instead of into the path.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub virtual_host: bool,
    /// Authorities of the server's certificate, as a PEM file; the system's if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
    /// The accounts that can write trails and audit reports to it. Every account if there is no list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accounts: Option<Vec<String>>,
}

/// A syslog server in place of a bucket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SyslogBucket {
    /// The name that trails give the bucket.
    pub name: String,
    /// Host and TCP port.
    pub address: String,
    /// Whether the server has TLS (RFC 5425).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub tls: bool,
    /// Authorities of the server's certificate, as a PEM file; the system's if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
    /// The accounts whose trails can use it. Every account if there is no list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accounts: Option<Vec<String>>,
}

impl Config {
    pub(super) fn validate_buckets(&self) -> Result<(), ConfigError> {
        let local = self.local_buckets.iter().map(|bucket| &bucket.name);
        let names = local.chain(self.s3_buckets.iter().map(|bucket| &bucket.name));
        let mut seen = Vec::new();
        for name in names.chain(self.syslog_buckets.iter().map(|bucket| &bucket.name)) {
            let is_valid = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-' || b == b'.';
            if name.is_empty() || !name.bytes().all(is_valid) || seen.contains(&name) {
                return Err(invalid_value(
                    "name",
                    name,
                    "the name of a bucket, of a-z, 0-9, - and ., that no other bucket has",
                ));
            }
            seen.push(name);
        }
        for bucket in &self.s3_buckets {
            let url: Option<http::Uri> = bucket.url.parse().ok();
            let is_url =
                url.is_some_and(|url| matches!(url.scheme_str(), Some("http" | "https")) && url.host().is_some());
            if !is_url {
                return Err(invalid_value("s3_buckets.url", &bucket.url, "an http or https URL"));
            }
            require_absolute("s3_buckets.credentials", &bucket.credentials)?;
            bucket.ca.iter().try_for_each(|ca| require_absolute("s3_buckets.ca", ca))?;
        }
        for bucket in &self.syslog_buckets {
            if !is_address(&bucket.address) {
                return Err(invalid_value("syslog_buckets.address", &bucket.address, "a host and a port"));
            }
            if let Some(ca) = bucket.ca.as_ref().filter(|_| !bucket.tls) {
                return Err(invalid_value(
                    "syslog_buckets.ca",
                    &ca.display().to_string(),
                    "absent, unless tls is true",
                ));
            }
            bucket.ca.iter().try_for_each(|ca| require_absolute("syslog_buckets.ca", ca))?;
        }
        Ok(())
    }
}
