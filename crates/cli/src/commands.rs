//! The asynchronous commands, as the crate `lockstep` calls them.
//!
//! The state machine of an `async fn` is compiled in the crate that polls it. So each command is boxed here, and none is generic.

use crate::apply::{self, StackFile};
use crate::args::{self, ChangeOptions, PutParameter, PutSecret, Values};
use crate::values::{self, Kind};
use crate::{access, key, project, render, sign_in};
use anyhow::Result;
use futures::future::LocalBoxFuture;
use std::process::ExitCode;

/// A command that has not begun.
pub type Command<'a, T = ()> = LocalBoxFuture<'a, Result<T>>;

/// The commands of `lockstep secret` that parameters have, too.
pub fn secret(command: Values<PutSecret>) -> Command<'static> {
    Box::pin(values::run(Kind::Secret, command, |_| PutParameter::default()))
}

/// `lockstep secret restore`.
pub fn restore_secret<'a>(name: &'a str, options: &'a ChangeOptions) -> Command<'a> {
    Box::pin(values::restore_secret(name, options))
}

/// `lockstep secret destroy`.
pub fn destroy_secret_version(arguments: &args::Destroy) -> Command<'_> {
    Box::pin(values::destroy_secret_version(arguments))
}

/// `lockstep secret rotate`.
pub fn rotate_secret(arguments: &args::RotateSecret) -> Command<'_, ExitCode> {
    Box::pin(values::rotate_secret(arguments))
}

/// `lockstep parameter`.
pub fn parameter(command: Values<PutParameter>) -> Command<'static> {
    Box::pin(values::run(Kind::Parameter, command, std::convert::identity))
}

/// `lockstep key`.
pub fn key(command: args::Key) -> Command<'static> {
    Box::pin(key::run(command))
}

/// `lockstep render`.
pub fn render(arguments: &args::Render) -> Command<'_> {
    Box::pin(render::run(arguments))
}

/// `lockstep setup`.
pub fn setup(arguments: &args::SetupProject) -> Command<'_> {
    Box::pin(project::setup(arguments))
}

/// `lockstep login`.
pub fn login(arguments: args::Login) -> Command<'static> {
    Box::pin(sign_in::login(arguments))
}

/// `lockstep logout`.
pub fn logout(profile: &str) -> Command<'_> {
    Box::pin(sign_in::logout(profile))
}

/// `lockstep whoami`.
pub fn whoami(arguments: args::Whoami) -> Command<'static> {
    Box::pin(sign_in::whoami(arguments))
}

/// `lockstep credentials`.
pub fn credentials(profile: &str) -> Command<'_> {
    Box::pin(sign_in::credentials(profile))
}

/// `lockstep sso`.
pub fn sso(command: args::Sso) -> Command<'static, ExitCode> {
    Box::pin(sign_in::sso(command))
}

/// `lockstep sessions`.
pub fn sessions(command: args::Sessions) -> Command<'static, ExitCode> {
    Box::pin(sign_in::sessions(command))
}

/// `lockstep access`.
pub fn access(command: args::Access) -> Command<'static, ExitCode> {
    Box::pin(access::run(command))
}

/// Applies the seed template of `lockstep dev`.
pub fn seed<'a>(file: &'a StackFile, endpoint: &'a str, region: &'a str, account: &'a str) -> Command<'a> {
    Box::pin(apply::seed(file, endpoint, region, account))
}
