//! The program `lockstep`: a development cluster, a node, and the commands of operators.
//!
//! The exit codes are in `docs/commands.md`, and must not change. Standard output has only the result. Everything else goes to standard error.

mod apply;
mod audit;
mod caller;
mod certificate;
mod cli;
mod copy;
mod dev;
mod events;
mod exec;
mod explain;
mod files;
mod follow;
mod installation;
mod key;
mod kubernetes_kms;
mod loader_variables;
mod operator;
mod output;
mod progress;
#[cfg(test)]
mod reference;
mod render;
mod server;
mod setup;
mod sign_in;
mod signals;
mod status;
mod systemd;
mod token;
mod values;

use anyhow::Context as _;
use clap::FromArgMatches as _;
use cli::{Certificate, Cli, Command, SecretCommand};
use client::ConfigError;
use std::process::ExitCode;
use values::Kind;

/// Runs the command line. `commit` is the one that the program was built from.
pub fn main(commit: Option<&'static str>) -> ExitCode {
    if let Some(commit) = commit {
        node::set_commit(commit);
    }

    let cli = Cli::from_arg_matches(&cli::command().get_matches()).unwrap_or_else(|error| error.exit());
    let protected = match cli.command {
        Command::Exec(_)
        | Command::Certificate(_)
        | Command::Login(_)
        | Command::Render(cli::Render { exec: Some(_), .. })
        | Command::Secret(SecretCommand::Values(cli::Values::Edit { .. }))
        | Command::Parameter(cli::Values::Edit { .. }) => exec::protect(),
        _ => node::harden(),
    };
    if let Err(cause) = protected {
        output::complain(&format!("this process cannot protect its memory: {cause}"));
        return ExitCode::FAILURE;
    }
    let outcome = match cli.command {
        Command::Secret(SecretCommand::Values(command)) => {
            run(values::run(Kind::Secret, command, |_| cli::PutParameter::default()))
        }
        Command::Secret(SecretCommand::Restore { name, caller }) => run(values::restore_secret(&name, &caller)),
        Command::Parameter(command) => run(values::run(Kind::Parameter, command, std::convert::identity)),
        Command::Key(command) => run(key::run(command)),
        Command::Dev(arguments) => dev::run(arguments),
        Command::Server(arguments) => server::run(&arguments),
        Command::Status(arguments) => status::run(&arguments),
        Command::Apply(arguments) => apply::run(arguments),
        Command::Render(arguments) => run(render::run(&arguments)),
        Command::Exec(arguments) => exec::run(&arguments),
        Command::Certificate(Certificate::Follow(arguments)) => certificate::follow(&arguments),
        Command::Import(arguments) => copy::import(&arguments),
        Command::Mirror(arguments) => copy::mirror(&arguments),
        Command::KubernetesKms(arguments) => kubernetes_kms::run(&arguments),
        Command::VaultToken(arguments) => token::vault(&arguments),
        Command::Login(arguments) => run(sign_in::login(arguments)),
        Command::Logout(arguments) => run(sign_in::logout(&arguments.name())),
        Command::Whoami(arguments) => run(sign_in::whoami(arguments)),
        Command::Credentials(arguments) => run(sign_in::credentials(&arguments.name())),
        Command::Sso(arguments) => run(sign_in::sso(arguments)),
        Command::Sessions(arguments) => run(sign_in::sessions(arguments)),
        Command::Token(arguments) => token::bearer(&arguments),
        Command::Explain(arguments) => explain::run(&arguments),
        Command::Events(arguments) => events::run(&arguments),
        Command::Audit(arguments) => audit::run(&arguments),
        Command::Operator(arguments) => operator::run(arguments),
        Command::Completions { shell } => completions(shell),
        Command::Man { directory } => manual(&directory),
    };
    outcome.unwrap_or_else(|cause| {
        output::complain(&describe(&cause));
        ExitCode::FAILURE
    })
}

/// The message for an error that ends the program. The client library does not know which options the program has.
fn describe(error: &anyhow::Error) -> String {
    if error.chain().any(|cause| matches!(cause.downcast_ref::<ConfigError>(), Some(ConfigError::InClear(_)))) {
        return format!(
            "{error:#}\nNo option allows http beyond loopback. For a cluster of `dev --listen`, forward its port with \
             `docker run -p` or `ssh -L`, and use http://localhost:PORT."
        );
    }
    format!("{error:#}")
}

fn run(command: impl Future<Output = anyhow::Result<()>>) -> anyhow::Result<ExitCode> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(command)?;
    Ok(ExitCode::SUCCESS)
}

fn completions(shell: clap_complete::Shell) -> anyhow::Result<ExitCode> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut cli::command(), "lockstep", &mut script);
    output::print_bytes(&script)?;
    Ok(ExitCode::SUCCESS)
}

fn manual(directory: &std::path::Path) -> anyhow::Result<ExitCode> {
    clap_mangen::generate_to(cli::command(), directory).with_context(|| directory.display().to_string())?;
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn http_beyond_loopback_names_the_way_round() {
        let rejected = anyhow::Error::new(ConfigError::InClear("URL".to_owned())).context("db");
        assert!(describe(&rejected).contains("use http://localhost:PORT"));
        assert_eq!(describe(&anyhow::Error::new(ConfigError::NoEndpoint)), "no endpoint was given");
    }
}
