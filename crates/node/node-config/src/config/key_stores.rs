//! Backends of custom key stores: external key store proxies and PKCS#11 modules.

use super::value::{ConfigError, invalid_value, require_absolute};
use keystore::SecurityModule;
use state_machine::AccountId;

pub(super) fn validate_proxy(host: &str) -> Result<(), ConfigError> {
    let is_host = |b: u8| b.is_ascii_alphanumeric() || b == b'.' || b == b'-';
    if host.is_empty() || !host.bytes().all(is_host) {
        return Err(invalid_value(
            "key_store_proxies",
            host,
            "a host such as xks.example.com, without https:// and port",
        ));
    }
    Ok(())
}

pub(super) fn validate_module(module: &SecurityModule) -> Result<(), ConfigError> {
    let SecurityModule { cluster_id, account, library, token } = module;
    let is_digit = |b: u8| b.is_ascii_alphabetic() || (b'2'..=b'7').contains(&b);
    let digits = cluster_id.strip_prefix("cluster-").unwrap_or_default();
    if !(11..=16).contains(&digits.len()) || !digits.bytes().all(is_digit) {
        let rule = "cluster- and 11 to 16 of a-z, A-Z and 2-7, as AWS names a cluster";
        return Err(invalid_value("security_modules.cluster_id", cluster_id, rule));
    }
    if account.parse::<AccountId>().is_err() {
        return Err(invalid_value("security_modules.account", account, "the number of an account"));
    }
    if token.is_empty() {
        return Err(invalid_value("security_modules.token", token, "the label of a token"));
    }
    require_absolute("security_modules.library", library)
}
