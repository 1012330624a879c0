//! Single sign-on in a terminal, and the commands of its administrator.

mod admin;
mod aws_config;
mod browser;
mod cache;
mod login;
mod session;
mod support;

pub use admin::{sessions, sso};
pub use login::login;
pub use session::{credentials, logout, whoami};

use anyhow::Result;
use std::process::ExitCode;

/// Runs one of the commands.
///
/// # Errors
/// Those of the command.
pub fn run(command: impl Future<Output = Result<()>>) -> Result<ExitCode> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(command)?;
    Ok(ExitCode::SUCCESS)
}
