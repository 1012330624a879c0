//! `lockstep exec`: runs a command with parameters and secrets as environment variables.

mod composed;
mod mask;
mod variables;

use crate::args::Exec;
use crate::follow::{ChildOutcome, supervise};
use crate::output::complain;
use anyhow::Result;
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::os::unix::process::CommandExt as _;
use std::process::{Command, ExitCode};
use variables::Reader;

/// Exit codes of shells for a command that cannot be run, and for a command that does not exist.
const CANNOT_RUN: u8 = 126;
const NOT_FOUND: u8 = 127;

/// Replaces this process with the command. The command gets all signals, and its exit code is that of the process. Returns only
/// if this fails, or with `--follow`.
///
/// # Errors
/// If a parameter cannot be read, or would set a variable that controls loading and is not allowed.
pub fn run(arguments: &Exec) -> Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let reader = runtime.block_on(async { Reader::new(arguments) })?;
    let (program, rest) = arguments.command.split_first().expect("the command line requires a command");

    // Both branches yield a value only if the command could not be started.
    let cause = if arguments.follow {
        let command = |variables: &BTreeMap<String, String>| {
            let mut command = Command::new(program);
            command.args(rest).envs(variables);
            command
        };
        let following = async {
            let changes = reader.watch().await?;
            supervise(&changes, async || reader.read().await, command, arguments.signal.as_deref()).await
        };
        match runtime.block_on(following)? {
            ChildOutcome::Exited(code) => return Ok(code.into()),
            ChildOutcome::SpawnFailed(cause) => cause,
        }
    } else {
        let variables = runtime.block_on(reader.read())?;
        drop((reader, runtime));
        Command::new(program).args(rest).envs(variables).exec()
    };

    complain(&format!("{}: {cause}", program.display()));
    Ok(if cause.kind() == ErrorKind::NotFound { NOT_FOUND } else { CANNOT_RUN }.into())
}
