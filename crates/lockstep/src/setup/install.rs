//! Installs the program, its user and its systemd unit on this machine, as the Debian package does.

use crate::args::{DEFAULT_CONFIG, JOIN_TOKEN};
use crate::status::DEFAULT_DATA;
use anyhow::{Context as _, Result, ensure};
use node::{Config, DataDirectory, SealConfig};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::Path;
use std::process::Command;

/// The same unit as in the Debian package.
const UNIT: &str = include_str!("../../../../deploy/systemd/lockstep.service");
/// Where the unit expects the program.
const PROGRAM: &str = "/usr/bin/lockstep";
/// The unit's user and group.
const USER: &str = "lockstep";
/// The unit of the Debian package, and that of this command.
const PACKAGED_UNITS: [&str; 2] = ["/usr/lib/systemd/system/lockstep.service", "/lib/systemd/system/lockstep.service"];
const OWN_UNIT: &str = "/etc/systemd/system/lockstep.service";
/// The runbook of the Debian package, and that of a node's console.
const PACKAGED_RUNBOOK: &str = "file:/usr/share/doc/lockstep/deploy/runbook.md";
const SERVED_RUNBOOK: &str = "/console/deploy/runbook.md";

/// Installs everything that is missing, and starts the unit. Restarts it if `restarts`.
///
/// # Errors
/// If a step fails, for example because the user is not root.
pub fn install(config: &Config, restarts: bool) -> Result<()> {
    ensure!(rustix::process::geteuid().is_root(), "--install needs root: use sudo");
    install_program()?;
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
    for seal in config.seal.iter() {
        if let SealConfig::File { path } = seal {
            run("chown", &[&owner, &path.display().to_string()])?;
        }
    }
    if Path::new(DEFAULT_DATA).exists() {
        // The node may have run in the foreground as root.
        run("chown", &["--recursive", &owner, DEFAULT_DATA])?;
    }

    if !PACKAGED_UNITS.iter().any(|unit| Path::new(unit).exists()) {
        DataDirectory::replace(Path::new(OWN_UNIT), own_unit(config).as_bytes())?;
        std::fs::set_permissions(OWN_UNIT, std::fs::Permissions::from_mode(0o644))?;
    }

    run("systemctl", &["daemon-reload"]).context(
        "systemd does not respond. Without systemd, leave out --install: the node then runs in the foreground",
    )?;
    run("systemctl", &["enable", "lockstep"])?;
    run("systemctl", &[if restarts { "restart" } else { "start" }, "lockstep"])
        .context("the node does not start: `journalctl --unit lockstep` shows the reason")
}

/// The unit for a machine without the files of the Debian package.
fn own_unit(config: &Config) -> String {
    UNIT.replace(PACKAGED_RUNBOOK, &format!("{}{SERVED_RUNBOOK}", config.clients_url()))
}

/// Copies this program to where the unit expects it. A running node keeps the previous one.
fn install_program() -> Result<()> {
    let own = std::env::current_exe()?;
    let file_id = |path: &Path| std::fs::metadata(path).ok().map(|found| (found.dev(), found.ino()));
    if file_id(&own) == file_id(Path::new(PROGRAM)) {
        return Ok(());
    }

    let temporary = format!("{PROGRAM}.new");
    std::fs::copy(&own, &temporary).with_context(|| format!("cannot write {temporary}"))?;
    std::fs::set_permissions(&temporary, std::fs::Permissions::from_mode(0o755))?;
    std::fs::rename(&temporary, PROGRAM).with_context(|| format!("cannot replace {PROGRAM}"))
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
