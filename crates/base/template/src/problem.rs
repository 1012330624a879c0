//! Errors in templates.

use std::fmt;

/// An error. Its text contains names from the template, but no secrets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Problem {
    /// The line in the template, starting at 1. 0 if the error is not in the template.
    pub line: usize,
    /// The part of the template and the reason.
    pub text: String,
}

impl Problem {
    pub(crate) fn new(line: usize, text: impl Into<String>) -> Self {
        Self { line, text: text.into() }
    }

    /// The same problem, at this line if it has none.
    pub(crate) fn or_line(self, line: usize) -> Self {
        Self { line: if self.line == 0 { line } else { self.line }, ..self }
    }

    /// The same problem, with the name of the part that contains it.
    pub(crate) fn within(self, part: &str) -> Self {
        Self { text: format!("{part}: {}", self.text), ..self }
    }
}

impl std::error::Error for Problem {}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            0 => f.write_str(&self.text),
            line => write!(f, "line {line}: {}", self.text),
        }
    }
}
