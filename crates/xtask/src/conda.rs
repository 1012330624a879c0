//! Packages from conda-forge: programs for the second tier of tests, and RocksDB.

use crate::environment::{cache, note, run};
use anyhow::{Context as _, Result};
use std::fs;
use std::path::PathBuf;
use std::process::Command;

/// Returns true if this machine has micromamba.
pub fn is_available() -> bool {
    Command::new("micromamba").arg("--version").output().is_ok_and(|output| output.status.success())
}

/// Fetches packages into a named environment in the cache directory, unless they are there. Returns the directory of its programs.
pub fn fetch(environment: &str, packages: &[&str]) -> Result<PathBuf> {
    let directory = cache()?.join("tools").join(environment);
    let stamp = directory.join("installed");
    let wanted = packages.join(" ");
    if !fs::read_to_string(&stamp).is_ok_and(|installed| installed == wanted) {
        note(&format!("fetching {wanted} from conda-forge"));
        let mut create = Command::new("micromamba");
        create.args(["create", "--yes", "--quiet", "--channel", "conda-forge", "--prefix"]);
        run(create.arg(&directory).args(packages))
            .context("these tests need micromamba: https://mamba.readthedocs.io")?;
        fs::write(stamp, wanted)?;
    }
    Ok(directory.join("bin"))
}
