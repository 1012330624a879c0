//! The campaign `models`: the exhaustive checks of `tests/models` with their larger bounds, which are its ignored tests.

use crate::builds::Build;
use crate::environment::run;
use anyhow::{Result, ensure};
use std::process::{Command, Stdio};

/// Builds the tests, and returns their names.
pub fn tests() -> Result<Vec<String>> {
    let output = harness()?.arg("--list").stderr(Stdio::inherit()).output()?;
    ensure!(output.status.success(), "cannot list the tests of the models");

    let listing = String::from_utf8(output.stdout)?;
    Ok(listing.lines().filter_map(|line| line.strip_suffix(": test")).map(str::to_owned).collect())
}

/// Runs one test. It has no seed, so every round explores the same states.
pub fn run_test(name: &str) -> Result<()> {
    run(harness()?.args(["--nocapture", "--exact", name]))
}

fn harness() -> Result<Command> {
    let mut command = Build::Test.cargo("test")?;
    command.args(["--test=models", "--", "--ignored"]);
    Ok(command)
}
