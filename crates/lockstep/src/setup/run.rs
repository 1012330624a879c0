//! The steps of `lockstep server --init`, `--join` and `--install`.

use super::begin::{NotReady, advise, begin};
use super::{files, install, program};
use crate::args::{JOIN_TOKEN, Server};
use crate::server;
use anyhow::{Context as _, Result};
use node::{Config, DataDirectory, JoinToken};
use std::ffi::OsString;
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt as _;
use std::process::{Command, ExitCode};

/// Turns this machine into a node. Returns when the node is ready if it has its own process, and otherwise runs it.
///
/// # Errors
/// If a setup step fails.
pub fn run(arguments: &Server) -> Result<ExitCode> {
    let token = arguments.join.as_deref();
    // A token that is not from the environment is in the arguments, where other users can read it.
    if let Some(token) = token.filter(|token| std::env::var_os(JOIN_TOKEN).is_none_or(|known| known != *token)) {
        return hide_token(token);
    }

    if arguments.install && !arguments.allow_downgrade {
        program::reject_downgrade()?;
    }

    let parsed = token.map(JoinToken::parse).transpose()?;
    let config = files::configuration(&arguments.config, &arguments.machine, parsed.as_ref())?;
    let is_running = UnixStream::connect(DataDirectory::admin_socket_in(&config.data_dir)).is_ok();
    if arguments.install {
        // Restart a running node if it is empty: it may have started with another configuration.
        install::install(&config, is_running && !DataDirectory::identity_in(&config.data_dir).exists())?;
    }

    if arguments.install || is_running {
        if arguments.init || token.is_some() {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            runtime.block_on(begin(arguments, &config, token))?;
        }
        return Ok(ExitCode::SUCCESS);
    }
    in_foreground(arguments, config)
}

/// Starts this command again with the token in its environment. Other users can read a process's arguments, but not its environment.
fn hide_token(token: &str) -> Result<ExitCode> {
    let mut again = Command::new(std::env::current_exe()?);
    again.args(without_token(std::env::args_os().skip(1))).env(JOIN_TOKEN, token);
    Err(again.exec()).context("the node's process cannot be started")
}

fn without_token(mut arguments: impl Iterator<Item = OsString>) -> Vec<OsString> {
    let mut kept = Vec::new();
    while let Some(argument) = arguments.next() {
        if argument == "--join" {
            arguments.next();
        } else if !argument.as_encoded_bytes().starts_with(b"--join=") {
            kept.push(argument);
        }
    }
    kept
}

/// Runs the node in this process, and bootstraps or joins a cluster once it responds. If that fails, the node exits.
fn in_foreground(arguments: &Server, config: Config) -> Result<ExitCode> {
    let steps = async {
        match begin(arguments, &config, arguments.join.as_deref()).await {
            // A member must not end: the nodes that it waits for may need its vote.
            Err(cause) if cause.is::<NotReady>() => {
                cli::output::complain(&cause.to_string());
                Ok(())
            }
            done => done,
        }
    };
    server::serve(config.clone(), arguments, steps).map_err(|cause| advise(cause, &arguments.config))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_command_without_its_token() {
        for given in ["server --install --join T --name a", "server --install --join=T --name a"] {
            let kept = without_token(given.split(' ').map(OsString::from));
            assert_eq!(kept, ["server", "--install", "--name", "a"], "{given}");
        }
    }
}
