//! The programs whose `.env` files can be read and written.

use super::reference::Earlier;
use super::syntax::{Assignment, next_line};
use super::{bare, compose, node, plain, python, sh};
use anyhow::Result;

/// Follows an assignment that is tried alone. A quote that could swallow the later lines of a file swallows these.
const LATER_LINES: &str = "A='#'\nB=\"#\"\nC=`#`\n";

/// The program that a file is for, or from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Dialect {
    /// A POSIX shell.
    Sh,
    /// npm's dotenv.
    Node,
    /// python-dotenv.
    Python,
    /// Docker Compose.
    Compose,
    /// The output of `chamber export --format dotenv`.
    Chamber,
    /// `kubectl --from-env-file` and `docker run --env-file`, which know no quotes.
    Bare,
}

impl Dialect {
    /// In the order of messages.
    pub const ALL: [Self; 6] = [Self::Sh, Self::Node, Self::Python, Self::Compose, Self::Chamber, Self::Bare];
    /// Those that warnings and hints consider. [`Self::Bare`] accepts nearly every file, and differs in every line with quotes.
    pub const QUOTING: [Self; 5] = [Self::Sh, Self::Node, Self::Python, Self::Compose, Self::Chamber];

    /// Its name as the value of `--dialect`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Sh => "sh",
            Self::Node => "node",
            Self::Python => "python",
            Self::Compose => "compose",
            Self::Chamber => "chamber",
            Self::Bare => "bare",
        }
    }

    /// Returns the dialect with this [`Self::name`].
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|dialect| dialect.name() == name)
    }

    /// Joins the names for a message.
    pub fn list(dialects: &[Self]) -> String {
        dialects.iter().map(|dialect| dialect.name()).collect::<Vec<_>>().join(", ")
    }
}

/// Reads the assignment at the start of `text`.
pub fn read<'a>(dialect: Option<Dialect>, text: &'a str, earlier: &Earlier<'_>) -> Result<Assignment<'a>> {
    match dialect {
        None => plain::read(text),
        Some(Dialect::Sh) => sh::read(text, earlier),
        Some(Dialect::Node) => node::read(text),
        Some(Dialect::Python) => python::read(text, earlier),
        Some(Dialect::Compose) => compose::read(text, earlier),
        Some(Dialect::Chamber) => plain::read_chamber(text),
        Some(Dialect::Bare) => bare::read(text),
    }
}

/// True if the dialect reads `value` from the assignment, in any file. `assignment` includes its line end.
pub fn reads_as(dialect: Option<Dialect>, assignment: &str, value: &str) -> bool {
    let text = format!("{assignment}{LATER_LINES}");
    read(dialect, &text, &Earlier::new()).is_ok_and(|read| read.value == value && next_line(read.rest) == LATER_LINES)
}

/// Returns the dialects that reject the assignment, or read another value from it.
pub fn disagreeing(assignment: &str, value: &str) -> Vec<Dialect> {
    Dialect::QUOTING.into_iter().filter(|dialect| !reads_as(Some(*dialect), assignment, value)).collect()
}
