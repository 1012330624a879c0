//! Checks a configuration without running its node: whether the files that it names can be used.

use crate::state::client_tls;
use crate::{Config, NodeError, SealConfig};
use node_buckets::ConfiguredBuckets;
use node_config::Tls;
use node_keys::seal::open_key_file;
use tracing::level_filters::LevelFilter;

/// Loads the certificate of the clients' port, its key, and the seal. Changes nothing. Returns a warning for each fault with which
/// the node would start, but fail later, and for each webhook, function and bucket that serves every account.
///
/// # Errors
/// The error that would stop the node when it starts.
pub fn check(config: &Config) -> Result<Vec<String>, NodeError> {
    let expired = client_tls::server(config)?.and_then(|(_, certificate)| certificate.expiry_warning());

    for seal in config.seal.iter() {
        if let SealConfig::File { path } = seal {
            open_key_file(path)?;
        }
        // For a seal outside of the node, check only that its PIN or credentials file is readable.
        let secret_file = match seal {
            SealConfig::Pkcs11(module) => &module.pin,
            SealConfig::Kms(kms) => &kms.credentials,
            _ => continue,
        };
        std::fs::File::open(secret_file).map_err(NodeError::file("cannot read", secret_file))?;
    }

    for endpoint in &config.endpoints {
        endpoint.load().map_err(|cause| NodeError::Refused(cause.to_string()))?;
    }

    let buckets = ConfiguredBuckets::new(config);
    let mut warnings = Vec::from_iter(expired);
    warnings.extend(reloadable_warnings(config));
    for entry in config.entries_for_every_account() {
        warnings.push(format!("warning: {entry} serves every account: limit it with `accounts`"));
    }
    for name in buckets.directories_for_every_account() {
        warnings.push(format!(
            "warning: the directory {name:?} in `buckets` serves every account: limit it with `accounts` in [[local_buckets]]"
        ));
    }
    Ok(warnings)
}

/// Returns warnings about options that are valid but probably mistakes. Covers only those that a reload can change.
pub(super) fn reloadable_warnings(config: &Config) -> Vec<String> {
    let mut warnings = Vec::new();
    if let Some(backup) = &config.backup
        && let Err(cause) = ConfiguredBuckets::new(config).check(&backup.bucket)
    {
        warnings.push(format!("the bucket for backups: {cause}"));
    }

    if config.tls.as_ref().is_some_and(|tls| !tls.names.is_empty() && tls.certificate != Tls::OF_CLUSTER) {
        warnings.push("tls.names has no effect: only a certificate of the cluster's CA gets these names".to_owned());
    }

    let has_level = config.log.filter.split(',').any(|part| part.trim().parse::<LevelFilter>().is_ok());
    if !has_level {
        warnings.push("log.filter has no level for all modules, such as info: it hides their errors".to_owned());
    }
    warnings
}
