//! The webhooks for events.

use super::Config;
use super::value::{ConfigError, invalid_value, is_https_or_loopback, require_absolute};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// A service that receives events.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EventWebhook {
    /// Its name in the ARN of a target, `arn:aws:events:REGION:ACCOUNT:api-destination/NAME`.
    pub name: String,
    /// The URL for requests. `http` is for this machine only.
    pub url: String,
    /// File with the key that signs the requests: `whsec_` and base64.
    pub key: PathBuf,
    /// Authorities of the service's certificate, as a PEM file; the system's if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
    /// The accounts that can have it as a target. Every account if there is no list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accounts: Option<Vec<String>>,
}

impl Config {
    pub(super) fn validate_event_webhooks(&self) -> Result<(), ConfigError> {
        let mut names = Vec::new();
        for EventWebhook { name, url, key, ca, .. } in &self.event_webhooks {
            let is_name_byte = |b: u8| b.is_ascii_alphanumeric() || b"-_.".contains(&b);
            if name.is_empty() || !name.bytes().all(is_name_byte) || names.contains(&name) {
                return Err(invalid_value("event_webhooks.name", name, "a name that no other webhook has"));
            }
            if !is_https_or_loopback(url) {
                return Err(invalid_value("event_webhooks.url", url, "an https URL"));
            }
            require_absolute("event_webhooks.key", key)?;
            ca.iter().try_for_each(|ca| require_absolute("event_webhooks.ca", ca))?;
            names.push(name);
        }
        Ok(())
    }
}
