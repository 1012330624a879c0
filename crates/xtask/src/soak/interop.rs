//! The campaign `interop`: the tests with other people's programs that are too slow for `cargo xtask verify`.

use crate::builds::Build;
use crate::environment::{run, scratch};
use crate::nextest::Test;
use crate::prerequisites::Prerequisite;
use crate::{client_packages, deploy_tools, storage_servers};
use anyhow::{Result, ensure};
use std::process::{Command, Stdio};

const SUITE: &str = "tests::interop";
/// The module of these tests. They are marked as ignored, so no other command runs them.
const MODULE: &str = "slow::";

/// Builds the tests, and returns their names.
pub fn tests() -> Result<Vec<String>> {
    Build::Test.compile(&["lockstep"])?;
    let output = harness()?.arg("--list").stderr(Stdio::inherit()).output()?;
    ensure!(output.status.success(), "cannot list the tests of {SUITE}");

    let listing = String::from_utf8(output.stdout)?;
    let names = listing.lines().filter_map(|line| line.strip_prefix(MODULE)?.strip_suffix(": test"));
    Ok(names.map(str::to_owned).collect())
}

/// Fetches the programs of the tests, and runs one test.
pub fn run_test(name: &str) -> Result<()> {
    let mut test = harness()?;
    for needed in Prerequisite::of(&Test { suite: SUITE.to_owned(), name: name.to_owned(), is_of_first_tier: false }) {
        needed.provide(&mut test)?;
    }
    match name.split("::").next() {
        Some("chart") => test.envs(deploy_tools::kubernetes_clients()?),
        Some("oldest_clients") => test.envs([client_packages::oldest::install()?]),
        _ => test.envs(storage_servers::fetch()?),
    };
    test.envs(Build::Test.variables()?);
    test.envs(scratch().map(|directory| ("TMPDIR", directory)));
    run(test.args(["--exact", &format!("{MODULE}{name}")]))
}

fn harness() -> Result<Command> {
    let mut command = Build::Test.cargo("test")?;
    command.args(["--test=interop", "--", "--ignored"]);
    Ok(command)
}
