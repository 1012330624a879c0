//! The version and the commit of the measured program, which the page records with its figures.

use anyhow::{Context as _, Result};
use std::fmt::{self, Display};
use std::process::Command;

/// The source of a program.
#[derive(Debug)]
pub(crate) struct Origin {
    version: String,
    commit: String,
}

impl Origin {
    /// Asks the measured program.
    pub(crate) fn of_program() -> Result<Self> {
        let output = Command::new(::tests::program()).arg("--version").output().context("failed to start lockstep")?;
        let checkout_commit = std::env::var("LOCKSTEP_COMMIT").ok();
        Self::parse(&String::from_utf8(output.stdout)?, checkout_commit.as_deref())
    }

    /// Parses the output of `--version`. The program may be from another commit than the checkout, so its own one comes first.
    pub(crate) fn parse(printed: &str, checkout_commit: Option<&str>) -> Result<Self> {
        let version = printed.split_whitespace().nth(1);
        let version = version.with_context(|| format!("failed to find a version in {printed:?}"))?;

        let own_commit = printed.split_once("(commit ").and_then(|(_, rest)| rest.trim_end().strip_suffix(')'));
        let commit = own_commit.into_iter().chain(checkout_commit).find(|commit| !["", "unknown"].contains(commit));
        let commit = commit.context("the commit of the measured program is unknown: set LOCKSTEP_COMMIT")?;
        Ok(Self { version: version.to_owned(), commit: commit.to_owned() })
    }
}

impl Display for Origin {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} (commit {})", self.version, self.commit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_commit_is_the_programs_or_else_the_checkouts() {
        for (printed, checkout_commit, expected) in [
            ("lockstep 0.4.0-dev (commit 1234abcd)\n", Some("5678abcd"), Some("0.4.0-dev (commit 1234abcd)")),
            ("lockstep 0.4.0 (commit unknown)\n", Some("5678abcd"), Some("0.4.0 (commit 5678abcd)")),
            ("lockstep 0.4.0 (commit unknown)\n", Some(""), None),
            ("lockstep 0.4.0 (commit unknown)\n", None, None),
            ("", Some("5678abcd"), None),
        ] {
            let origin = Origin::parse(printed, checkout_commit).ok().map(|origin| origin.to_string());
            assert_eq!(origin.as_deref(), expected, "{printed}");
        }
    }
}
