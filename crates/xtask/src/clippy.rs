//! Clippy as the compiler of the tests' build.
//!
//! `cargo clippy` would check every dependency a second time. Here clippy's driver compiles the crates of the workspace, and lints
//! them on the way. Cargo stores the warnings and repeats them, so linting a finished build costs nothing.

use crate::builds::{Build, TEST_FEATURES};
use crate::environment::{cargo_for_tests, checkout, note, run};
use crate::output::output_of;
use anyhow::{Result, ensure};
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

/// Returns the path of clippy's driver, unless the toolchain lacks it.
pub fn driver() -> Option<&'static Path> {
    static DRIVER: OnceLock<Option<PathBuf>> = OnceLock::new();
    let find = || {
        let path = output_of(Command::new("rustup").args(["which", "clippy-driver"]).current_dir(checkout())).ok()?;
        Some(PathBuf::from(path.trim_end()))
    };
    DRIVER.get_or_init(find).as_deref()
}

/// Builds all programs, tests and examples, and fails if there is a warning. Returns cargo's messages.
pub fn lint() -> Result<Vec<Value>> {
    build_without_warnings(Build::Test.cargo("build")?.args(["--bins", "--tests", "--examples"]))
}

/// Lints the client-only program.
pub fn lint_without_server() -> Result<()> {
    // With `--workspace`, the dependencies keep their features, and are not compiled again.
    let features = TEST_FEATURES.replace("lockstep/inject,", "");
    // `cargo build` would replace the program that tests and development clusters run.
    let mut build = cargo_for_tests("test")?;
    build.args(["--no-run", "--workspace", "--no-default-features", "--features", &features, "--bin", "lockstep"]);
    build_without_warnings(&mut build).map(drop)
}

fn build_without_warnings(build: &mut Command) -> Result<Vec<Value>> {
    ensure!(driver().is_some(), "the toolchain has no clippy: rustup component add clippy");
    run(build)?;

    // This second run compiles nothing.
    let output = output_of(build.args(["--quiet", "--message-format=json"]))?;
    let messages: Vec<Value> = output.lines().map(serde_json::from_str).collect::<Result<_, _>>()?;

    let warnings = warnings(&messages);
    // The build has printed them too, but far above the end of its log.
    warnings.iter().for_each(|warning| note(warning));
    ensure!(warnings.is_empty(), "{} warnings", warnings.len());
    Ok(messages)
}

/// Returns each warning once. A crate is compiled both as a library and with its unit tests.
fn warnings(messages: &[Value]) -> BTreeSet<&str> {
    let diagnostics = messages.iter().filter(|message| message["reason"] == "compiler-message");
    let warnings = diagnostics.map(|message| &message["message"]).filter(|diagnostic| diagnostic["level"] == "warning");
    warnings.map(|warning| warning["rendered"].as_str().unwrap_or("a warning without a text")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::environment::plain_cargo;
    use std::fs;

    #[test]
    fn a_lint_fails_the_build_and_every_cached_build_after_it() {
        let package = std::env::temp_dir().join(format!("lockstep-xtask-clippy-{}", std::process::id()));
        fs::create_dir_all(package.join("src")).unwrap();
        fs::write(package.join("Cargo.toml"), "[package]\nname = \"case\"\nedition = \"2024\"\n[workspace]\n").unwrap();
        let lint = || {
            let mut build = plain_cargo("build").unwrap();
            build.arg("--manifest-path").arg(package.join("Cargo.toml"));
            build.env("CARGO_TARGET_DIR", package.join("target")).env("RUSTC_WORKSPACE_WRAPPER", driver().unwrap());
            build_without_warnings(&mut build).map(drop).map_err(|error| error.to_string())
        };

        // rustc alone accepts this.
        fs::write(package.join("src/lib.rs"), "pub fn one() -> u8 { return 1; }").unwrap();
        assert_eq!(lint(), Err("1 warnings".to_owned()));
        assert_eq!(lint(), Err("1 warnings".to_owned()));

        fs::write(package.join("src/lib.rs"), "pub fn one() -> u8 { 1 }").unwrap();
        assert_eq!(lint(), Ok(()));
        fs::remove_dir_all(package).unwrap();
    }
}
