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
mod kubernetes_kms;
mod loader_variables;
mod operator;
mod output;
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

use clap::Parser as _;
use cli::{Certificate, Cli, Command};
use std::process::ExitCode;

/// Runs the command line.
pub fn main() -> ExitCode {
    let cli = Cli::parse();
    let protected = match cli.command {
        Command::Exec(_) | Command::Certificate(_) | Command::Login(_) => exec::protect(),
        _ => node::harden(),
    };
    if let Err(cause) = protected {
        output::complain(&format!("this process cannot protect its memory: {cause}"));
        return ExitCode::FAILURE;
    }
    let outcome = match cli.command {
        Command::Dev(arguments) => dev::run(arguments),
        Command::Server(arguments) => server::run(&arguments),
        Command::Status(arguments) => status::run(&arguments),
        Command::Apply(arguments) => apply::run(arguments),
        Command::Render(arguments) => render::run(&arguments),
        Command::Exec(arguments) => exec::run(&arguments),
        Command::Certificate(Certificate::Follow(arguments)) => certificate::follow(&arguments),
        Command::Import(arguments) => copy::import(&arguments),
        Command::Mirror(arguments) => copy::mirror(&arguments),
        Command::KubernetesKms(arguments) => kubernetes_kms::run(&arguments),
        Command::VaultToken(arguments) => token::vault(&arguments),
        Command::Login(arguments) => sign_in::run(sign_in::login(arguments)),
        Command::Logout(arguments) => sign_in::run(sign_in::logout(&arguments.name())),
        Command::Whoami(arguments) => sign_in::run(sign_in::whoami(arguments)),
        Command::Credentials(arguments) => sign_in::run(sign_in::credentials(&arguments.name())),
        Command::Sso(arguments) => sign_in::run(sign_in::sso(arguments)),
        Command::Sessions(arguments) => sign_in::run(sign_in::sessions(arguments)),
        Command::Token(arguments) => token::bearer(&arguments),
        Command::Explain(arguments) => explain::run(&arguments),
        Command::Events(arguments) => events::run(&arguments),
        Command::Audit(arguments) => audit::run(&arguments),
        Command::Operator(arguments) => operator::run(arguments),
    };
    outcome.unwrap_or_else(|cause| {
        output::complain(&format!("{cause:#}"));
        ExitCode::FAILURE
    })
}
