//! The command that `lockstep dev` runs with its cluster, such as a test suite. It inherits the umask of this process, so only the
//! user can read its files.

use super::guard::Guard;
use super::layout::{Layout, Zone};
use super::signals::EndSignals;
use super::zones::signal;
use anyhow::{Context as _, Result};
use rustix::process::Signal;
use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;
use tokio::process::Command;

/// The cluster's services in variables such as `AWS_ENDPOINT_URL_SSM`. These take precedence over `AWS_ENDPOINT_URL`, and the user's shell
/// may have those of a production cluster.
const SERVICES: [&str; 15] = [
    "ACM",
    "ACM_PCA",
    "CLOUDFORMATION",
    "CLOUDTRAIL",
    "CLOUDWATCH",
    "EVENTBRIDGE",
    "IAM",
    "KMS",
    "RAM",
    "RESOURCE_GROUPS_TAGGING_API",
    "ROLESANYWHERE",
    "SECRETS_MANAGER",
    "SNS",
    "SSM",
    "STS",
];

/// Runs a command as a client of the cluster in the directory `data`, and returns its exit code.
///
/// # Errors
/// If the command cannot be started.
pub async fn run(
    program: &OsString,
    arguments: &[OsString],
    endpoint: &str,
    layout: &Layout,
    data: &Path,
    signals: &mut EndSignals,
) -> Result<ExitCode> {
    let mut command = Command::new(program);
    command.args(arguments).env_remove("AWS_PROFILE").env_remove("AWS_SESSION_TOKEN");
    command.env_remove("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS");
    for service in SERVICES {
        command.env_remove(format!("AWS_ENDPOINT_URL_{service}"));
    }

    // Without this, `lockstep status` may show another cluster, because the port can change with every start.
    command.env("LOCKSTEP_NODE", data);
    let zone_endpoints: Vec<String> = layout.zones.iter().map(Zone::endpoint).collect();
    command.env("LOCKSTEP_ZONE_ENDPOINTS", zone_endpoints.join(","));
    let region = &layout.region;
    command.env("AWS_ENDPOINT_URL", endpoint).env("AWS_REGION", region).env("AWS_DEFAULT_REGION", region);
    command.env("AWS_ACCESS_KEY_ID", "test").env("AWS_SECRET_ACCESS_KEY", "test");

    let mut child = command.kill_on_drop(true).spawn().with_context(|| program.display().to_string())?;
    let _guard = child.id().map(Guard::start).transpose()?;
    let status = loop {
        tokio::select! {
            status = child.wait() => break status?,
            // The terminal sends ^C to the command too, so it is not forwarded.
            received = signals.next() => if received != Signal::INT {
                signal(child.id().unwrap_or_default(), Signal::TERM);
            }
        }
    };

    let code = status.code().and_then(|code| u8::try_from(code).ok());
    Ok(code.map_or(ExitCode::FAILURE, ExitCode::from))
}
