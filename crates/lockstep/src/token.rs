//! `lockstep token` and `lockstep vault-token`: tokens of the caller's access key. They need no cluster.

use crate::{cli, output};
use anyhow::Result;
use clap::builder::PossibleValuesParser;
use client::Client;
use std::process::ExitCode;
use std::time::Duration;

const MINUTE: Duration = Duration::from_secs(60);
const DAY: Duration = Duration::from_secs(24 * 60 * 60);

/// Prints a bearer token.
///
/// # Errors
/// If the caller's settings are invalid, or standard output is closed.
pub fn bearer(arguments: &cli::Token) -> Result<ExitCode> {
    let services: Vec<_> = arguments.services.iter().map(String::as_str).collect();
    output::print(&client(&arguments.caller)?.token(MINUTE * arguments.minutes, &services))?;
    Ok(ExitCode::SUCCESS)
}

/// Prints a token for clients of Vault's transit API.
///
/// # Errors
/// As [`bearer`].
pub fn vault(arguments: &cli::VaultToken) -> Result<ExitCode> {
    output::print(&client(&arguments.caller)?.bearer_token(DAY * arguments.days))?;
    Ok(ExitCode::SUCCESS)
}

/// The signing names of the services that accept bearer tokens.
pub fn services() -> PossibleValuesParser {
    let names = proto::services().into_iter().chain([&proto::cluster::SERVICE]).map(|service| service.name);
    PossibleValuesParser::new(names.filter(|name| *name != "iam"))
}

fn client(caller: &cli::Caller) -> Result<Client> {
    // A client opens its channels in a runtime.
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async { caller.client() })
}
