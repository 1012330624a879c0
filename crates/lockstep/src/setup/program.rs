//! Copies this program to where the systemd unit expects it.

use crate::args::JOIN_TOKEN;
use anyhow::{Context as _, Result, ensure};
use std::fs::{self, File, Permissions};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::process::{Command, Stdio};

const DIRECTORY: &str = "/usr/bin";
const PROGRAM: &str = "/usr/bin/lockstep";
const OWN_VERSION: &str = env!("CARGO_PKG_VERSION");

/// A version such as 0.4.0 or 0.4.0-dev. The fields are in the order of their precedence.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Version {
    numbers: [u64; 3],
    /// A development version precedes the release with its numbers.
    is_release: bool,
}

impl Version {
    fn parse(text: &str) -> Option<Self> {
        let numbers = text.split('-').next()?.split('.').map(|number| number.parse().ok());
        let numbers: Vec<u64> = numbers.collect::<Option<_>>()?;
        Some(Self { numbers: numbers.try_into().ok()?, is_release: !text.contains('-') })
    }
}

/// Fails if the installed program is newer than this one, which may not be able to open the node's data.
pub fn reject_downgrade() -> Result<()> {
    if !fs::exists(PROGRAM)? || is_installed()? {
        return Ok(());
    }

    let text = installed_version().unwrap_or_default();
    let Some(installed) = Version::parse(&text) else {
        // Installing again is the repair for a damaged program.
        cli::output::complain(&format!("{PROGRAM} does not report its version, and will be replaced"));
        return Ok(());
    };

    let own = Version::parse(OWN_VERSION).expect("Cargo accepts only such versions");
    ensure!(
        installed <= own,
        "{PROGRAM} is version {text}, which is newer than this program, {OWN_VERSION}. Run the command with {PROGRAM}. \
         To go back, check `lockstep operator upgrade plan` with this program, then add --allow-downgrade"
    );
    Ok(())
}

/// Installs this program. Durable on return. A running node keeps the previous one.
pub fn install() -> Result<()> {
    if is_installed()? {
        return Ok(());
    }

    let temporary = format!("{PROGRAM}.new");
    let write = || {
        fs::copy(std::env::current_exe()?, &temporary)?;
        fs::set_permissions(&temporary, Permissions::from_mode(0o755))?;
        File::open(&temporary)?.sync_all()
    };
    write().with_context(|| format!("cannot write {temporary}"))?;

    let replaced = fs::rename(&temporary, PROGRAM).and_then(|()| File::open(DIRECTORY)?.sync_all());
    replaced.with_context(|| format!("cannot replace {PROGRAM}"))
}

/// Returns whether this process runs the installed file.
fn is_installed() -> Result<bool> {
    let own = fs::metadata(std::env::current_exe()?)?;
    Ok(fs::metadata(PROGRAM).is_ok_and(|installed| installed.dev() == own.dev() && installed.ino() == own.ino()))
}

/// Returns the version from a line such as "lockstep 0.3.0 (commit 0123abcd)".
fn installed_version() -> Option<String> {
    let output = Command::new(PROGRAM).arg("--version").env_remove(JOIN_TOKEN).stdin(Stdio::null()).output().ok()?;
    let line = String::from_utf8(output.stdout).ok()?;
    line.strip_prefix("lockstep ")?.split_whitespace().next().map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_ordered_by_number_and_then_by_suffix() {
        let ascending = ["0.3.0", "0.4.0-dev", "0.4.0", "0.4.1", "0.10.0", "1.0.0-dev"];
        let versions = ascending.map(|text| Version::parse(text).unwrap());
        assert!(versions.is_sorted_by(|earlier, later| earlier < later), "{versions:?}");

        assert!(Version::parse(OWN_VERSION).is_some());
        for text in ["", "0.4", "0.4.0.1", "v0.4.0"] {
            assert_eq!(Version::parse(text), None, "{text}");
        }
    }
}
