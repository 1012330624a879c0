//! Writes an assignment. It tries the known ways to quote a value, and takes one that the dialect's reader gives back unchanged.

use super::dialect::{Dialect, disagreeing, reads_as};
use super::plain::APOSTROPHE;
use super::python::LITERAL_OPENING;

/// A name that every dialect reads.
const SAMPLE_VARIABLE: &str = "V";

/// A written assignment. It contains a value, so it has no Debug.
pub struct Line {
    /// With its line end.
    pub text: String,
    /// The dialects that would misread it. Empty if it was written for one.
    pub misread_by: Vec<Dialect>,
}

/// Returns `None` if the dialect cannot express the variable or the value.
///
/// Without a dialect, the value is quoted for `import` and for shells, and for as many others as possible. The variable is not checked.
pub fn write(variable: &str, value: &str, dialect: Option<Dialect>) -> Option<Line> {
    let line = |variable: &str, quoted: &str| format!("{variable}={quoted}\n");
    if dialect.is_some() {
        let mut candidates = quotings(value).into_iter().map(|quoted| line(variable, &quoted));
        return candidates
            .find(|text| reads_as(dialect, text, value))
            .map(|text| Line { text, misread_by: Vec::new() });
    }

    let mut best: Option<Line> = None;
    for quoted in quotings(value) {
        let sample = line(SAMPLE_VARIABLE, &quoted);
        if !reads_as(None, &sample, value) {
            continue;
        }

        let candidate = Line { text: line(variable, &quoted), misread_by: disagreeing(&sample, value) };
        if candidate.misread_by.is_empty() {
            return Some(candidate);
        }
        let is_better = best.as_ref().is_none_or(|best| candidate.misread_by.len() < best.misread_by.len());
        if is_better && !candidate.misread_by.contains(&Dialect::Sh) {
            best = Some(candidate);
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
