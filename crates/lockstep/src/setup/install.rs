//! Installs the program, its user and its systemd unit on this machine, as the Debian package does.

use super::{files, program, unit};
use crate::args::{DEFAULT_CONFIG, JOIN_TOKEN};
use crate::status::DEFAULT_DATA;
use anyhow::{Context as _, Result, ensure};
use node::Config;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Command;

/// The unit's user and group.
const USER: &str = "lockstep";

/// Installs everything that is missing, and starts the unit. Restarts it if `restarts`.
///
/// # Errors
/// If a step fails, for example because the user is not root.
pub fn install(config: &Config, restarts: bool) -> Result<()> {
    ensure!(rustix::process::geteuid().is_root(), "--install needs root: use sudo");
    program::install()?;
    if !succeeds("getent", &["passwd", USER])? {
        run(
            "useradd",
            &["--system", "--user-group", "--home-dir", DEFAULT_DATA, "--shell", "/usr/sbin/nologin", USER],
        )?;
    }

    let owner = format!("{USER}:{USER}");
    let readers = format!("root:{USER}");
    run("chown", &[&readers, DEFAULT_CONFIG])?;
    std::fs::set_permissions(DEFAULT_CONFIG, std::fs::Permissions::from_mode(0o640))?;
    for path in files::seal_keys(config) {
        run("chown", &[&owner, &path.display().to_string()])?;
    }
    if Path::new(DEFAULT_DATA).exists() {
        // The node may have run in the foreground as root.
        run("chown", &["--recursive", &owner, DEFAULT_DATA])?;
    }

    unit::install(config)?;
    run("systemctl", &["daemon-reload"]).context(
        "systemd does not respond. Without systemd, leave out --install: the node then runs in the foreground",
    )?;
    run("systemctl", &["enable", "lockstep"])?;
    run("systemctl", &[if restarts { "restart" } else { "start" }, "lockstep"])
        .context("the node does not start: `journalctl --unit lockstep` shows the reason")
}

fn succeeds(program: &str, arguments: &[&str]) -> Result<bool> {
    let output = Command::new(program).args(arguments).output();
    Ok(output.with_context(|| format!("{program} cannot be started"))?.status.success())
}

fn run(program: &str, arguments: &[&str]) -> Result<()> {
    let output = Command::new(program).args(arguments).env_remove(JOIN_TOKEN).output();
    let output = output.with_context(|| format!("{program} cannot be started"))?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{program} {}: {}", arguments.join(" "), stderr.trim());
    Ok(())
}
