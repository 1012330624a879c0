//! The functions that rotate secrets.

use super::value::{ConfigError, invalid_value, is_https_or_loopback, require_absolute};
use super::{Config, SealConfig};
use rotators::WebhookRotator;
use serde::{Deserialize, Serialize};
use state_machine::Arn;
use std::collections::BTreeSet;
use std::num::NonZeroU16;
use std::path::PathBuf;

/// Where a function of `RotationLambdaARN` is called.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RotationFunction {
    /// Its ARN, or `*` for every function that has no entry of its own.
    pub arn: String,
    /// A URL that implements Lambda's Invoke, such as that of AWS's runtime interface emulator.
    pub url: String,
    /// Authorities of the server's certificate, as a PEM file; the system's if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
    /// How many invocations the URL takes at a time. One if absent, because AWS's emulator crashes with two.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub concurrency: Option<NonZeroU16>,
    /// The accounts that can use it, each by ARNs of its own account. Every account if there is no list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub accounts: Option<Vec<String>>,
}

impl Config {
    /// True if the entries for a URL let more than one account invoke it.
    pub fn is_function_url_shared(&self, url: &str) -> bool {
        let mut accounts = BTreeSet::new();
        for function in self.rotation_functions.iter().filter(|function| function.url == url) {
            match (function.arn.parse::<Arn>(), &function.accounts) {
                (Ok(arn), _) => accounts.extend([arn.account().to_owned()]),
                (Err(_), Some(listed)) => accounts.extend(listed.iter().cloned()),
                (Err(_), None) => return true,
            }
        }
        accounts.len() > 1
    }

    pub(super) fn validate_rotators(&self) -> Result<(), ConfigError> {
        let databases = self.database_rotators.iter().map(|rotator| (&rotator.function, &rotator.role, &rotator.ca));
        let webhooks = self.webhook_rotators.iter().map(|rotator| (&rotator.function, &rotator.role, &rotator.ca));
        let mut names = Vec::new();
        for (function, role, ca) in databases.chain(webhooks) {
            let is_name_byte = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_';
            if function.is_empty() || !function.bytes().all(is_name_byte) || names.contains(&function) {
                return Err(invalid_value("function", function, "the name of a function that no other rotator has"));
            }
            if role.is_none() && self.seal != SealConfig::Dev {
                return Err(invalid_value(
                    "role",
                    "",
                    format!("an IAM role with the permissions of the function {function}"),
                ));
            }
            ca.iter().try_for_each(|ca| require_absolute("ca", ca))?;
            names.push(function);
        }
        self.database_rotators.iter().flat_map(|rotator| &rotator.hosts).try_for_each(|host| validate_host(host))?;
        self.webhook_rotators.iter().try_for_each(validate_webhook)
    }
}

pub(super) fn validate_function(function: &RotationFunction) -> Result<(), ConfigError> {
    let RotationFunction { arn, url, .. } = function;
    if arn != "*" && !arn.starts_with("arn:") {
        return Err(invalid_value("rotation_functions.arn", arn, "the ARN of a function, or *"));
    }
    function.ca.iter().try_for_each(|ca| require_absolute("rotation_functions.ca", ca))?;
    let is_url = |url: http::Uri| matches!(url.scheme_str(), Some("http" | "https")) && url.host().is_some();
    if url.parse().is_ok_and(is_url) {
        Ok(())
    } else {
        Err(invalid_value("rotation_functions.url", url, "an http or https URL"))
    }
}

fn validate_host(host: &str) -> Result<(), ConfigError> {
    let is_host_byte = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'-' | b'_' | b':');
    if host.is_empty() || !host.strip_prefix('*').unwrap_or(host).bytes().all(is_host_byte) {
        return Err(invalid_value("database_rotators.hosts", host, "a host such as db.example.com or *.example.com"));
    }
    Ok(())
}

fn validate_webhook(rotator: &WebhookRotator) -> Result<(), ConfigError> {
    if !is_https_or_loopback(&rotator.url) {
        return Err(invalid_value("webhook_rotators.url", &rotator.url, "an https URL: the responses contain secrets"));
    }
    require_absolute("webhook_rotators.key", &rotator.key)
}
