//! The licence texts of all crates, as cargo-bundle-licenses collects them (decision 186).

use crate::environment::{cache, checkout, run};
use anyhow::Result;
use std::path::Path;
use std::process::Command;

const TOOL: &str = "cargo-bundle-licenses";
const TOOL_VERSION: &str = "5.0.0";

/// Writes the texts to a YAML file, whose path must be absolute.
pub fn bundle(file: &Path) -> Result<()> {
    let root = std::path::absolute(cache()?.join("tools").join(format!("{TOOL}-{TOOL_VERSION}")))?;
    let program = root.join("bin").join(TOOL);
    if !program.exists() {
        let mut install = Command::new("cargo");
        install.args(["install", "--debug", "--locked", TOOL, "--version", TOOL_VERSION]);
        run(install.arg("--root").arg(root).env_remove("CARGO_TARGET_DIR"))?;
    }

    let mut bundle = Command::new(program);
    bundle.args(["--format", "yaml", "--output"]).arg(file);
    // It warns of each text that differs from the licence's template, as hundreds do.
    run(bundle.env("RUST_LOG", "error").current_dir(checkout().join("crates/lockstep")))
}
