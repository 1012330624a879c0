//! Programs that check the files in deploy/: promtool, systemd-analyze, helm and a TPM. They are this machine's own, or else those of Debian
//! and conda-forge, unpacked into the cache directory. Docker Compose, which reads `.env` files, is always conda-forge's.

mod tpm;

use crate::environment::{cache, note};
use crate::{conda, debian};
use anyhow::{Result, ensure};
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Variables with the paths of the programs. A program whose variable is set is not fetched.
const PROMTOOL_VARIABLE: &str = "LOCKSTEP_TEST_PROMTOOL";
const SYSTEMD_ANALYZE_VARIABLE: &str = "LOCKSTEP_TEST_SYSTEMD_ANALYZE";
const HELM_VARIABLE: &str = "LOCKSTEP_TEST_HELM";
const TPM_TOOLS_VARIABLE: &str = "LOCKSTEP_TEST_TPM_TOOLS";
const COMPOSE_VARIABLE: &str = "LOCKSTEP_TEST_COMPOSE";

/// conda-forge's package of Helm.
pub const HELM: &str = "kubernetes-helm=4.2";
/// A machine's own `docker-compose` can be version 1, which reads quotes differently.
const COMPOSE: &str = "docker-compose=5.5";
/// kubectl, and a Helm that cannot read TOML and applies changes on the client's side.
const KUBERNETES_CLIENTS: [&str; 2] = ["kubernetes-client=1.34", "kubernetes-helm=3.14"];

/// Fetches missing programs. Returns the variables that name them for the tests.
pub fn fetch() -> Result<Vec<(&'static str, OsString)>> {
    let directory = cache()?.join("tools/deploy");
    let mut variables = Vec::new();
    for (name, variable, unpack) in [
        ("promtool", PROMTOOL_VARIABLE, promtool as fn(&Path) -> Result<PathBuf>),
        ("systemd-analyze", SYSTEMD_ANALYZE_VARIABLE, systemd_analyze),
        ("helm", HELM_VARIABLE, |_| Ok(conda::fetch("helm", &[HELM])?.join("helm"))),
        ("tpm-tools", TPM_TOOLS_VARIABLE, tpm::fetch),
    ] {
        if std::env::var_os(variable).is_some() || runs(Path::new(name)) {
            continue;
        }
        match unpack(&directory.join(name)) {
            Ok(program) => variables.push((variable, program.into())),
            Err(cause) => note(&format!("no {name} ({variable} may name one): {cause:#}")),
        }
    }

    if std::env::var_os(COMPOSE_VARIABLE).is_none() {
        match conda::fetch("compose", &[COMPOSE]) {
            Ok(programs) => variables.push((COMPOSE_VARIABLE, programs.join("docker-compose").into())),
            Err(cause) => note(&format!("no docker-compose ({COMPOSE_VARIABLE} may name one): {cause:#}")),
        }
    }
    Ok(variables)
}

/// Fetches the further programs of the chart's test under Kubernetes. Returns the variables that name them.
pub fn kubernetes_clients() -> Result<[(&'static str, PathBuf); 2]> {
    let programs = conda::fetch("kubernetes-clients", &KUBERNETES_CLIENTS)?;
    Ok([("LOCKSTEP_TEST_KUBECTL", programs.join("kubectl")), ("LOCKSTEP_TEST_HELM3", programs.join("helm"))])
}

fn runs(program: &Path) -> bool {
    let runs = |word| Command::new(program).arg(word).output().is_ok_and(|output| output.status.success());
    runs("--version") || runs("version")
}

fn promtool(directory: &Path) -> Result<PathBuf> {
    let root = directory.join("root");
    let program = root.join("usr/bin/promtool");
    if !runs(&program) {
        note("fetching promtool from Debian (nothing is installed)");
        // The other dependencies are for Prometheus's web page.
        debian::unpack("prometheus", |_| false, &root)?;
    }
    ensure!(runs(&program), "{} does not run", program.display());
    Ok(program)
}

/// Fetches systemd-analyze, with Debian's libraries and units. Our unit refers to some of them.
fn systemd_analyze(directory: &Path) -> Result<PathBuf> {
    let root = directory.join("root");
    let script = directory.join("systemd-analyze");
    if !runs(&script) {
        note("fetching systemd-analyze from Debian (nothing is installed)");
        // Every machine already has its libc.
        debian::unpack("systemd", |name| name.starts_with("lib") && name != "libc6", &root)?;

        let libraries: Vec<String> =
            directories_of_libraries(&root)?.iter().map(|directory| directory.display().to_string()).collect();
        let units = ["lib/systemd/system", "usr/lib/systemd/system"].map(|path| root.join(path).display().to_string());
        let variables = format!("LD_LIBRARY_PATH='{}' SYSTEMD_UNIT_PATH='{}:'", libraries.join(":"), units.join(":"));
        let program = root.join("usr/bin/systemd-analyze");
        debian::write_script(&script, &format!("exec env {variables} '{}' \"$@\"", program.display()))?;
    }

    ensure!(runs(&script), "{} does not run", script.display());
    Ok(script)
}

/// Returns the directories with shared libraries, below lib and usr/lib.
pub fn directories_of_libraries(root: &Path) -> Result<BTreeSet<PathBuf>> {
    let mut with_libraries = BTreeSet::new();
    let mut pending: Vec<PathBuf> = ["lib", "usr/lib"].map(|name| root.join(name)).into();
    while let Some(directory) = pending.pop() {
        for entry in fs::read_dir(&directory).into_iter().flatten() {
            let path = entry?.path();
            if path.is_dir() && !path.is_symlink() {
                pending.push(path);
            } else if is_library(&path) {
                with_libraries.insert(directory.clone());
            }
        }
    }
    Ok(with_libraries)
}

/// Returns true for names such as `libc.so.6` or systemd's `libsystemd-shared-252.so`.
fn is_library(path: &Path) -> bool {
    path.file_name().is_some_and(|name| format!("{}.", name.display()).contains(".so."))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn libraries_are_found_wherever_they_lie() {
        let root = std::env::temp_dir().join(format!("lockstep-xtask-tools-{}", std::process::id()));
        for file in [
            "lib/x86/liba.so.1",
            "usr/lib/x86/systemd/libsystemd-shared-252.so",
            "usr/share/libb.so.1",
            "lib/units/a.service",
        ] {
            let file = root.join(file);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, "").unwrap();
        }
        let found = directories_of_libraries(&root).unwrap();
        assert_eq!(found.into_iter().collect::<Vec<_>>(), [root.join("lib/x86"), root.join("usr/lib/x86/systemd")]);
        fs::remove_dir_all(root).unwrap();
    }
}
