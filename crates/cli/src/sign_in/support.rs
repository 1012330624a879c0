//! Helpers of the sign-in commands, for gRPC results, environment variables and files.

use anyhow::{Context as _, Result, anyhow};
use std::path::{Path, PathBuf};
use tonic::{Code, Response, Status};

/// The error of a call that timed out or found the cluster unavailable, as opposed to one that was rejected.
#[derive(Debug)]
pub(super) struct NoAnswer(String);

impl std::fmt::Display for NoAnswer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

/// The response of a call, or the message of its error.
pub(super) fn response<T>(result: Result<Response<T>, Status>) -> Result<T> {
    result.map(Response::into_inner).map_err(|status| match status.code() {
        Code::Unavailable | Code::DeadlineExceeded => anyhow::Error::msg(NoAnswer(status.message().to_owned())),
        _ => anyhow!("{}", status.message()),
    })
}

/// Returns a string from another machine without terminal control characters.
pub(super) fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// Formats a Unix time as RFC 3339, for people and for `credential_process`.
pub(super) fn time(seconds: i64) -> String {
    jiff::Timestamp::from_second(seconds).unwrap_or_default().to_string()
}

/// Reads an environment variable. An empty one counts as unset.
pub(crate) fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

pub(super) fn home() -> Result<PathBuf> {
    std::env::home_dir().context("HOME is not set")
}

/// The content of a file; `None` if it does not exist.
pub(super) fn read(path: &Path) -> Result<Option<String>> {
    match std::fs::read_to_string(path) {
        Err(cause) if cause.kind() == std::io::ErrorKind::NotFound => Ok(None),
        read => read.map(Some).with_context(|| format!("{} cannot be read", path.display())),
    }
}
