//! Runs the conformance scripts of tests/python.

use crate::{ACCOUNT, Cluster};
use anyhow::{Context, Result, bail};
use std::io::Write as _;
use std::path::PathBuf;
use std::process::Command;

/// Declares a test for each script, with the script's name: `scripts!(run => [test_sts])` calls `run("test_sts.py")`.
#[macro_export]
macro_rules! scripts {
    ($run:expr => [$($name:ident),+ $(,)?]) => {$(
        #[test]
        fn $name() -> anyhow::Result<()> {
            $run(concat!(stringify!($name), ".py"))
        }
    )+};
}

/// A run of one script.
pub struct Pytest<'a> {
    /// File name in tests/python.
    pub script: &'a str,
    /// URL of the node that it calls.
    pub endpoint: &'a str,
    /// Further arguments, such as `-k name`.
    pub arguments: &'a [&'a str],
    /// Further variables.
    pub environment: &'a [(&'a str, &'a str)],
}

/// Runs a script of tests/python, and prints its summary. Fails if one of its tests fails or is skipped.
pub fn pytest(cluster: &Cluster, run: &Pytest<'_>) -> Result<()> {
    start(cluster.region(), cluster.credentials(), run)
}

/// Runs a script on a development cluster, in which the root users of accounts need no secret.
pub fn pytest_in_dev(region: &str, run: &Pytest<'_>) -> Result<()> {
    start(region, (ACCOUNT, "anything"), run)
}

fn start(region: &str, (access_key_id, secret): (&str, &str), run: &Pytest<'_>) -> Result<()> {
    let directory = crate::checkout().join("tests/python");
    let mut command = Command::new(python()?);
    command.args(["-m", "pytest", "-q", "--tb=short", "-p", "no:cacheprovider", run.script]).args(run.arguments);
    command.current_dir(directory).env("PYTHONDONTWRITEBYTECODE", "1");
    command.env("LOCKSTEP_ENDPOINT", run.endpoint).env("LOCKSTEP_REGION", region).env("LOCKSTEP_ACCOUNT", ACCOUNT);
    command.env("LOCKSTEP_TEST_PROGRAM", crate::program());
    command.envs(run.environment.iter().copied());
    command.env("AWS_ACCESS_KEY_ID", access_key_id).env("AWS_SECRET_ACCESS_KEY", secret);

    let output = command.output().context("python cannot be started")?;
    let printed = String::from_utf8_lossy(&output.stdout);
    if !output.status.success() {
        bail!("{}\n{printed}{}", run.script, String::from_utf8_lossy(&output.stderr));
    }

    // Servers of a script can print after pytest has ended.
    let summary = printed.lines().rev().find(|line| line.contains(" passed") && line.contains(" in "));
    let summary = summary.with_context(|| format!("{}: no test passed\n{printed}", run.script))?;
    let others = run.arguments.iter().filter(|word| word.ends_with(".py")).count();
    let others = if others == 0 { String::new() } else { format!(" and {others} more") };
    report(&format!("pytest {}{others}: {summary}", run.script))
}

/// Prints a line even if the test passes. The test harness captures only `eprintln!` and its like.
pub(crate) fn report(line: &str) -> Result<()> {
    Ok(std::io::stderr().write_all(format!("{line}\n").as_bytes())?)
}

/// Returns the Python environment with the AWS clients, which `LOCKSTEP_TEST_PYTHON` names.
pub fn python() -> Result<PathBuf> {
    let python = std::env::var_os("LOCKSTEP_TEST_PYTHON");
    Ok(python.context("LOCKSTEP_TEST_PYTHON is not set: run the tests by `cargo xtask test`")?.into())
}
