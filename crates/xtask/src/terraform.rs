//! Finds Terraform and its AWS provider. They are the only parts of the tests that may be absent, because no package
//! registry has them.

use anyhow::{Context, Result, ensure};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The variable that names the plugin directory for the tests.
pub const PLUGINS_VARIABLE: &str = "TF_PLUGIN_DIR";

/// The prefix of the names of the tests that run Terraform.
pub const TESTS: &str = "programs::terraform::";

/// Terraform's own places for plugins, below the home directory or absolute.
const USUAL_DIRECTORIES: [&str; 4] = [
    ".terraform.d/plugins",
    ".local/share/terraform/plugins",
    "/usr/local/share/terraform/plugins",
    "/usr/share/terraform/plugins",
];

/// Returns the plugin directory, or the reason why Terraform cannot run. A directory that the variable names is not
/// checked: a wrong one fails the tests.
pub fn plugins() -> Result<PathBuf> {
    let version = Command::new("terraform").arg("version").env("CHECKPOINT_DISABLE", "1").output();
    ensure!(version.is_ok(), "there is no terraform in PATH");

    if let Some(named) = std::env::var_os(PLUGINS_VARIABLE).filter(|named| !named.is_empty()) {
        return Ok(std::path::absolute(named)?);
    }

    let home = PathBuf::from(std::env::var_os("HOME").unwrap_or_default());
    let cache = std::env::var_os("TF_PLUGIN_CACHE_DIR").map(PathBuf::from);
    // `join` leaves an absolute directory unchanged.
    let mut directories = cache.into_iter().chain(USUAL_DIRECTORIES.map(|directory| home.join(directory)));
    directories
        .find(|directory| has_provider(directory))
        .with_context(|| format!("{PLUGINS_VARIABLE} does not name a directory with its AWS provider"))
}

fn has_provider(directory: &Path) -> bool {
    directory.is_absolute() && directory.join("registry.terraform.io/hashicorp/aws").is_dir()
}
