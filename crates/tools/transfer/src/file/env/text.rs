//! Reads a whole `.env` file, one assignment after the other.

use super::dialect::{self, Dialect};
use super::reference::Earlier;
use super::syntax::{LINE_ENDS, first_line, is_blank, next_line};
use crate::file::Setting;
use crate::limits::FILE_BYTES_MAX;
use anyhow::{Context as _, Result, ensure};
use std::collections::BTreeMap;

pub fn parse(text: &str, dialect: Option<Dialect>, settings_max: usize) -> Result<Vec<Setting>> {
    let settings = settings_with_source(text, dialect, settings_max)?;
    Ok(settings.into_iter().map(|(setting, _)| setting).collect())
}

/// Names the lines that some dialect reads differently than [`parse`] does without one. An invalid file has none.
pub fn warnings(text: &str, settings_max: usize) -> Vec<String> {
    let mut lines_by_dialects: BTreeMap<Vec<Dialect>, Vec<String>> = BTreeMap::new();
    for (Setting { line, name, value, .. }, source) in
        settings_with_source(text, None, settings_max).unwrap_or_default()
    {
        let assignment = if source.ends_with(LINE_ENDS) { source.to_owned() } else { format!("{source}\n") };
        let dialects = dialect::disagreeing(&assignment, &value);
        if !dialects.is_empty() {
            lines_by_dialects.entry(dialects).or_default().push(format!("line {line} ({name})"));
        }
    }

    let warning = |(dialects, lines): (Vec<Dialect>, Vec<String>)| {
        format!("{}: read differently by {}", lines.join(", "), Dialect::list(&dialects))
    };
    lines_by_dialects.into_iter().map(warning).collect()
}

/// Returns each setting with the lines that it was read from.
fn settings_with_source(text: &str, dialect: Option<Dialect>, settings_max: usize) -> Result<Vec<(Setting, &str)>> {
    let mut settings = Vec::new();
    let mut earlier = Earlier::new();
    let mut value_bytes = 0;
    let mut rest = text;
    let mut line = 1;
    while !rest.is_empty() {
        let assignment = (!is_blank(first_line(rest))).then(|| dialect::read(dialect, rest, &earlier));
        let assignment = assignment.transpose().with_context(|| format!("line {line}"))?;
        let following = next_line(assignment.as_ref().map_or(rest, |assignment| assignment.rest));
        let source = &rest[..rest.len() - following.len()];

        if let Some(assignment) = assignment {
            value_bytes += assignment.value.len();
            ensure!(value_bytes <= 2 * FILE_BYTES_MAX, "line {line}: the references expand to too much text");
            ensure!(settings.len() < settings_max, "line {line}: the file has more than {settings_max} settings");
            if dialect.is_some() {
                earlier.insert(assignment.name, assignment.value.clone());
            }
            let name = assignment.name.to_owned();
            settings.push((Setting { line, name, value: assignment.value, value_type: None }, source));
        }
        line += source.matches(LINE_ENDS).count() - source.matches("\r\n").count();
        rest = following;
    }
    Ok(settings)
}
