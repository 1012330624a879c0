//! Captures what a command prints.

use anyhow::{Context as _, Result, ensure};
use std::process::{Command, Stdio};

/// Runs a command and returns its standard output. Returns an error if it fails.
pub fn output_of(command: &mut Command) -> Result<String> {
    let program = command.get_program().to_string_lossy().into_owned();
    let output = command.stderr(Stdio::inherit()).output().with_context(|| format!("cannot start {program}"))?;
    ensure!(output.status.success(), "{program} failed: {}", output.status);
    Ok(String::from_utf8(output.stdout)?)
}
