//! Installs the client packages for Python and Node with the oldest interpreters and libraries that their metadata allow.

use super::NAME;
use crate::clients::npm;
use crate::conda;
use crate::environment::{cache, note, run};
use crate::package::{TEST_EXTRA, write};
use crate::version::{self, VERSION};
use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The variable through which the tests find the installation.
const VARIABLE: &str = "LOCKSTEP_TEST_OLDEST_CLIENTS";

/// Returns the variable that names a directory with the virtual environment `python`, and with `node/node` and its modules.
pub fn install() -> Result<(&'static str, PathBuf)> {
    let packages = super::install()?;
    let home = cache()?.join("oldest-clients");

    note("installing the client packages with their oldest dependencies");
    if home.exists() {
        fs::remove_dir_all(&home)?;
    }
    install_for_python(&packages, &home.join("python"))?;
    install_for_node(&packages, &home.join("node"))?;
    Ok((VARIABLE, home))
}

/// The environment also gets the dependencies of the pytest plugin, which is in the program's wheel.
fn install_for_python(packages: &Path, environment: &Path) -> Result<()> {
    let distribution = format!("{}-{}", NAME.replace('-', "_"), version::for_python(VERSION));
    let metadata = fs::read_to_string(packages.join(format!("python/{distribution}.dist-info/METADATA")))?;

    let range = metadata.lines().find_map(|line| line.strip_prefix("Requires-Python: "));
    let python = format!("python=={}", lower_bound(range.context("the wheel has no Requires-Python")?)?);
    let programs = conda::fetch("oldest-python", &[python.as_str()])?;
    run(Command::new(programs.join("python")).args(["-m", "venv"]).arg(environment))?;

    let requirements =
        metadata.lines().chain(TEST_EXTRA.lines()).filter_map(|line| line.strip_prefix("Requires-Dist: "));
    let pins = requirements.map(pin).collect::<Result<Vec<_>>>()?;
    let mut pip = Command::new(environment.join("bin/python"));
    pip.args(["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--only-binary=:all:"]);
    run(pip.args(pins).arg(packages.join(format!("{distribution}-py3-none-any.whl"))))
}

fn install_for_node(packages: &Path, project: &Path) -> Result<()> {
    let manifest = fs::read(packages.join(format!("node/node_modules/{NAME}/package.json")))?;
    let manifest: Value = serde_json::from_slice(&manifest)?;

    let range = manifest["engines"]["node"].as_str().context("the package names no version of Node")?;
    let node = format!("nodejs=={}", lower_bound(range)?);
    let programs = conda::fetch("oldest-node", &[node.as_str()])?;
    write(project, &[("package.json", "{}")])?;
    std::os::unix::fs::symlink(programs.join("node"), project.join("node"))?;

    // npm gives the package the project's version of a library, because it is in the package's range.
    let mut npm = npm()?;
    npm.args(["install", "--save-exact", "--ignore-scripts", "--no-audit", "--no-fund"]);
    for (name, range) in manifest["dependencies"].as_object().context("the package has no dependencies")? {
        npm.arg(format!("{name}@{}", lower_bound(range.as_str().unwrap_or_default())?));
    }
    run(npm.arg(packages.join(format!("{NAME}-{VERSION}.tgz"))).current_dir(project))
}

/// Turns a requirement such as `boto3>=1.28; extra == 'test'` into `boto3==1.28`, which pip reads as 1.28.0.
fn pin(requirement: &str) -> Result<String> {
    let without_marker = requirement.split(';').next().unwrap_or_default();
    let name_end = without_marker.find(">=").with_context(|| format!("{requirement} has no lower bound"))?;
    let (name, range) = without_marker.split_at(name_end);
    Ok(format!("{name}=={}", lower_bound(range)?))
}

/// Returns the version of a range such as `>=3.10`, `^2.17.0` or `~1.14.7`.
fn lower_bound(range: &str) -> Result<&str> {
    let version = [">=", "^", "~"].into_iter().find_map(|operator| range.strip_prefix(operator)).unwrap_or_default();
    let is_plain = version.split('.').all(|number| number.parse::<u32>().is_ok());
    ensure!(is_plain, "cannot find the oldest version in the range {range:?}");
    Ok(version)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_requirement_is_pinned_to_its_lower_bound() {
        assert_eq!(pin("protobuf>=4.25").unwrap(), "protobuf==4.25");
        assert_eq!(pin("boto3>=1.28; extra == 'test'").unwrap(), "boto3==1.28");
        assert_eq!(lower_bound("~1.14.7").unwrap(), "1.14.7");
    }

    #[test]
    fn a_range_without_a_plain_lower_bound_is_an_error() {
        for requirement in ["types-protobuf; extra == 'types'", "grpcio>1.60", "grpcio>=1.60,!=1.60.0"] {
            assert!(pin(requirement).is_err(), "{requirement}");
        }
        assert!(lower_bound("*").is_err());
    }
}
