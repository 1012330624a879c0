//! `lockstep access`: grants, revokes and reviews access to values, by the crate `access-grants`.

mod connection;
mod credentials_file;
mod grant;
mod history;
mod list;
mod offboard;
mod revoke;
mod trail;
pub mod who;

use crate::args::Access;
use std::process::ExitCode;

/// Runs a command.
///
/// # Errors
/// If an argument is invalid, a call fails, or access remains after `revoke`.
pub async fn run(command: Access) -> anyhow::Result<ExitCode> {
    match command {
        Access::Grant(arguments) => grant::run(&arguments).await?,
        Access::Revoke(arguments) => return revoke::run(&arguments).await,
        Access::List(arguments) => list::run(&arguments).await?,
        Access::Who(arguments) => who::run(arguments).await?,
        Access::History(arguments) => history::run(&arguments).await?,
        Access::Offboard(arguments) => return offboard::run(&arguments).await,
    }
    Ok(ExitCode::SUCCESS)
}
