//! Reloads the configuration file of a running process, on SIGHUP and for `lockstep operator reload`.

use super::{config_check, logging};
use crate::base::messages::v1::ReloadResponse;
use crate::lifecycle::host::Host;
use crate::{Config, ConfigError, NodeError};
use node_base::problems::Problem;

/// Applies the options that need no restart, and lists those that need one. An invalid file changes nothing.
/// The node reports a needed restart or an invalid file as a problem, until the next reload or restart.
///
/// # Errors
/// [`NodeError::Refused`] if the file cannot be used.
pub(crate) fn reload(host: &Host) -> Result<ReloadResponse, NodeError> {
    let path = host
        .config_path
        .as_ref()
        .ok_or_else(|| NodeError::Refused("this node has no configuration file".to_owned()))?;
    let reloaded = Config::load(path).and_then(|file| apply(host, &file)).map_err(|cause| {
        // The parser quotes the line, which may have a password.
        format!("failed to reload the configuration, and kept the previous one: {}", cause.without_quotation())
    });

    let problem = match &reloaded {
        Ok(ReloadResponse { reloaded, need_restart, warnings }) => {
            for warning in warnings {
                tracing::warn!("{warning}");
            }
            logging::set_filter(&host.config().log.filter);
            tracing::info!(changed = reloaded.join(" "), "reloaded the configuration");
            let names = need_restart.join(", ");
            (!names.is_empty()).then(|| format!("restart the node to apply the changes of {names}"))
        }
        Err(failure) => {
            tracing::error!("{failure}");
            // The cause is left out, because anyone who reaches the metrics port can read the node's problems.
            Some(
                "the configuration is invalid, and the node kept the previous one: see lockstep operator reload"
                    .to_owned(),
            )
        }
    };

    // Forget the previous problem, so that this one is logged even if it is the same.
    let problems = &host.client_port.problems;
    if problem.is_some() {
        problems.forget(Problem::Configuration);
    }
    problems.set(Problem::Configuration, problem);
    reloaded.map_err(NodeError::Refused)
}

fn apply(host: &Host, file: &Config) -> Result<ReloadResponse, ConfigError> {
    let response = host.reload(file)?;
    let mut warnings = config_check::reloadable_warnings(file);

    // Clients may use a new name of `tls.names` as soon as the command has ended.
    if let Err(cause) = host.client_port.renew_certificate() {
        warnings.push(format!("clients still see the previous TLS certificate, and the node keeps trying: {cause}"));
    }
    Ok(ReloadResponse { warnings, ..response })
}
