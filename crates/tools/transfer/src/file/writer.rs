//! Writes the values of a place as a file that [`super::parse`] reads.
//!
//! The file is flat, because `db` and `db/host` can both have a value. Only the members of a JSON secret can stay nested, in JSON.

use super::env::{self, Dialect};
use crate::abridged;
use crate::limits::{FILE_BYTES_MAX, SETTINGS_MAX};
use crate::object::quote;
use crate::place::{Entry, ValueType, is_name_character, members};
use crate::variable::{self, Case};
use anyhow::{Context as _, Result, bail, ensure};
use std::collections::BTreeMap;

/// The format of a written file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// `.env`, for one program or for as many as possible.
    Env(Option<Dialect>),
    /// One object.
    Json,
    /// One map of strings.
    Yaml,
}

/// A file. It contains values, so it has no Debug.
pub struct Written {
    /// In plaintext.
    pub text: String,
    /// What the file does not keep, or some program would misread. They quote no value.
    pub notes: Vec<String>,
}

/// Writes values, which are by their names within their place.
///
/// # Errors
/// If the format cannot hold a name or a value.
pub fn write(entries: &BTreeMap<String, Entry>, format: Format) -> Result<Written> {
    for (name, entry) in entries {
        ensure!(entry.value_type != ValueType::Binary, "{name} is binary. Use `lockstep secret get` or `copy`");
    }

    let mut notes = Vec::new();
    if format != Format::Json && entries.values().any(|entry| entry.value_type == ValueType::Json) {
        notes.push(
            "Members that are numbers, lists or other JSON become strings. The format json keeps them.".to_owned(),
        );
    }

    let pairs = entries.iter().map(|(name, entry)| {
        let value = if format == Format::Json { members::json(entry) } else { quote(&entry.value) };
        format!("{}: {value}", quote(name))
    });
    let text = match format {
        Format::Env(dialect) => write_env(entries, dialect, &mut notes)?,
        Format::Json => format!("{{\n  {}\n}}\n", pairs.collect::<Vec<_>>().join(",\n  ")),
        Format::Yaml => format!("---\n{}\n", pairs.collect::<Vec<_>>().join("\n")),
    };

    if text.len() > FILE_BYTES_MAX || entries.len() > SETTINGS_MAX {
        notes.push("This export is too large for one import. Export its paths one by one, or use `copy`.".to_owned());
    }
    Ok(Written { text, notes })
}

fn write_env(entries: &BTreeMap<String, Entry>, dialect: Option<Dialect>, notes: &mut Vec<String>) -> Result<String> {
    let mut text = String::new();
    let mut names_by_variable = BTreeMap::new();
    let mut renamed = Vec::new();
    let mut not_for_shells = Vec::new();
    let mut misread: BTreeMap<Vec<Dialect>, Vec<String>> = BTreeMap::new();
    for (name, entry) in entries {
        ensure!(!name.is_empty(), "a name is empty. Use the format json");
        ensure!(!entry.value.contains('\0'), "{name} has a NUL, which no variable can hold. Use the format json");

        let variable = variable_of(name, dialect);
        if let Some(other) = names_by_variable.insert(variable.clone(), name) {
            bail!("{other} and {name} would both be {variable}. Use the format json");
        }
        if variable != *name {
            renamed.push(format!("{} to {variable}", quote(name)));
        }

        // A shell would take the line for a command, and print it with its value.
        let is_command = variable.contains(['.', '-']) || variable.starts_with(|first: char| first.is_ascii_digit());
        ensure!(
            !is_command || dialect != Some(Dialect::Sh),
            "{name} begins with a digit, which no variable of a shell can. Use another dialect, or the format json"
        );
        if is_command && dialect.is_none() {
            not_for_shells.push(variable.clone());
        }

        let line = env::write(&variable, &entry.value, dialect).with_context(|| {
            let reader = dialect.unwrap_or(Dialect::Sh).name();
            format!(
                "the dialect {reader} has no way to quote the value of {name}. Use `lockstep exec`, or the format json"
            )
        })?;
        text += &line.text;
        if !line.misread_by.is_empty() {
            misread.entry(line.misread_by).or_default().push(variable);
        }
    }

    if !not_for_shells.is_empty() {
        notes.push(format!(
            "warning: {}: a shell has no such variable, and would print the value in its error. For a shell, name the dialect sh.",
            not_for_shells.join(", ")
        ));
    }
    for (dialects, variables) in misread {
        let (variables, dialects) = (variables.join(", "), Dialect::list(&dialects));
        notes.push(format!(
            "warning: {variables}: read differently by {dialects}. Name the dialect to write for one of them."
        ));
    }
    if !renamed.is_empty() {
        notes.push(format!("Renamed {}. JSON and YAML keep all names.", abridged(&renamed, ", ")));
    }
    Ok(text)
}

/// Without a dialect, `.` and `-` stay, as in version 0.3.0: dotenv libraries and `import` read such names.
fn variable_of(name: &str, dialect: Option<Dialect>) -> String {
    match dialect {
        Some(_) => variable::of(name, Case::Kept),
        None => name.replace(|character: char| !is_name_character(character), "_"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::file;
    use crate::place::Layout;

    #[test]
    fn every_short_value_survives_every_format() {
        let pieces = ["", "'", "\"", "\\", "\r", "\n", " #", "$", "n", "\u{85}", "\u{feff}", "😀", r"'\''", "~"];
        let mut values = vec![String::new()];
        for _ in 0..3 {
            values = values.iter().flat_map(|value| pieces.map(|piece| format!("{value}{piece}"))).collect();
        }
        let numbered = values.into_iter().enumerate();
        let entries: BTreeMap<String, Entry> =
            numbered.map(|(index, value)| (format!("v{index}"), Entry { value, ..Entry::default() })).collect();

        for format in [Format::Env(None), Format::Json, Format::Yaml] {
            let settings = file::parse(&write(&entries, format).unwrap().text, Layout::Members, None).unwrap();
            assert_eq!(settings.len(), entries.len());
            for setting in settings {
                assert_eq!(setting.value, entries[&setting.name].value, "{format:?}");
            }
        }
    }
}
