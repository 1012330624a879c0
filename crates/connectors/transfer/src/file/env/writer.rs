//! Writes an assignment. It tries the known ways to quote a value, and takes one that the dialect's reader gives back unchanged.

use super::dialect::{Dialect, disagreeing, reads_as};
use super::plain::APOSTROPHE;
use super::python::LITERAL_OPENING;

/// A written assignment. It contains a value, so it has no Debug.
pub struct Line {
    /// With its line end.
    pub text: String,
    /// The dialects that would misread it. Empty if it was written for one.
    pub misread_by: Vec<Dialect>,
}

/// Returns `None` if the dialect cannot express the variable or the value.
///
/// Without a dialect, the line is right for `import` and for shells, and for as many others as possible.
pub fn write(variable: &str, value: &str, dialect: Option<Dialect>) -> Option<Line> {
    let candidates = quotings(value).into_iter().map(|quoted| format!("{variable}={quoted}\n"));
    let mut correct = candidates.filter(|text| reads_as(dialect, text, value));
    if dialect.is_some() {
        return correct.next().map(|text| Line { text, misread_by: Vec::new() });
    }

    let mut best: Option<Line> = None;
    for text in correct {
        let misread_by = disagreeing(&text, value);
        if misread_by.is_empty() {
            return Some(Line { text, misread_by });
        }
        let is_better = best.as_ref().is_none_or(|best| misread_by.len() < best.misread_by.len());
        if is_better && !misread_by.contains(&Dialect::Sh) {
            best = Some(Line { text, misread_by });
        }
    }
    best
}

/// The plainest come first.
fn quotings(value: &str) -> [String; 10] {
    let escaped = value.replace('\\', r"\\").replace('"', "\\\"");
    let without_returns = escaped.replace('\r', r"\r");
    [
        format!("'{value}'"),
        format!("\"{value}\""),
        format!("\"{escaped}\""),
        format!("\"{}\"", without_returns.replace('$', r"\$")),
        format!("\"{}\"", without_returns.replace("${", LITERAL_OPENING)),
        format!("\"{}\"", escaped.replace('$', r"\$").replace('`', r"\`")),
        format!("\"{}\"", value.replace('\r', r"\r").replace('\n', r"\n")),
        format!("'{}'", value.replace('\'', APOSTROPHE)),
        format!("`{value}`"),
        value.to_owned(),
    ]
}
