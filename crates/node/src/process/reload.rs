//! Reloads the configuration file of a running process, on SIGHUP and for `lockstep operator reload`.

use super::{config_check, logging};
use crate::base::messages::v1::ReloadResponse;
use crate::base::problems::Problem;
use crate::lifecycle::host::Host;
use crate::{Config, NodeError};

/// Takes over the options that need no restart, and names the others. A file with a mistake changes nothing. Both stay a problem of
/// the node until the next reload or restart.
///
/// # Errors
/// [`NodeError::Refused`] if the file cannot be used.
pub(crate) fn reload(host: &Host) -> Result<ReloadResponse, NodeError> {
    let path = host
        .config_path
        .as_ref()
        .ok_or_else(|| NodeError::Refused("this node has no configuration file".to_owned()))?;
    let reloaded = Config::load(path)
        .and_then(|file| Ok(ReloadResponse { warnings: config_check::doubts(&file), ..host.reload(&file)? }));
    let reloaded = reloaded.map_err(|cause| {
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
            // Everybody who reaches the metrics port reads a problem.
            Some(
                "the configuration is invalid, and the node kept the previous one: see lockstep operator reload"
                    .to_owned(),
            )
        }
    };
    // Each reload logs its own result.
    let problems = &host.client_port.problems;
    if problem.is_some() {
        problems.forget(Problem::Configuration);
    }
    problems.set(Problem::Configuration, problem);
    reloaded.map_err(NodeError::Refused)
}
