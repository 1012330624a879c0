//! `export`: writes the values of a place as a file that `import` reads.
//!
//! The file is flat, because `db` and `db/host` can both have a value. Only the members of a JSON secret can stay nested, in JSON.

use crate::args::{ExportFormat, ExportValues};
use crate::server::Server;
use crate::values::Kind;
use crate::{files, one_view, output, progress};
use anyhow::{Context as _, Result, bail, ensure};
use std::collections::BTreeMap;
use std::io::IsTerminal as _;
use std::path::Path;
use transfer::abridged;
use transfer::file::env::{self, Dialect};
use transfer::limits::{FILE_BYTES_MAX, SETTINGS_MAX};
use transfer::object::quote;
use transfer::place::{Entry, Keep, Place, ValueType, members};
use transfer::variable::{self, Case};

pub async fn run(kind: Kind, arguments: &ExportValues) -> Result<()> {
    ensure!(arguments.dialect.is_none() || arguments.format == ExportFormat::Env, "--dialect is only for --format env");
    let server = Server::Cluster(arguments.caller.client()?);
    let place = Place::new(kind.into(), &arguments.path, &server)?;
    let reading = progress::count("Reading");
    let contents = place.read_source(Keep::Value, &|count| reading.inc(count as u64)).await?;
    drop(reading);
    one_view::note_place(&place, &contents);
    let entries = contents.entries;

    let text = serialize(&entries, arguments.format, arguments.dialect)?;
    if text.len() > FILE_BYTES_MAX || entries.len() > SETTINGS_MAX {
        output::note("This export is too large for one import. Export its paths one by one, or use `copy`.");
    }

    if let Some(path) = arguments.out.as_deref().filter(|path| *path != Path::new("-")) {
        return files::replace(path, text.as_bytes());
    }

    let has_controls = text.contains(|character: char| character.is_control() && !"\n\t".contains(character));
    if has_controls && std::io::stdout().is_terminal() {
        bail!("a value has characters that would control the terminal. Use --out or --format json");
    }
    Ok(output::print_bytes(text.as_bytes())?)
}

fn serialize(entries: &BTreeMap<String, Entry>, format: ExportFormat, dialect: Option<Dialect>) -> Result<String> {
    for (name, entry) in entries {
        ensure!(entry.value_type != ValueType::Binary, "{name} is binary. Use `lockstep secret get` or `copy`");
    }

    if format != ExportFormat::Json && entries.values().any(|entry| entry.value_type == ValueType::Json) {
        output::note("Members that are numbers, lists or other JSON become strings. --format json keeps them.");
    }

    let pairs = entries.iter().map(|(name, entry)| {
        let value = if format == ExportFormat::Json { members::json(entry) } else { quote(&entry.value) };
        format!("{}: {value}", quote(name))
    });
    match format {
        ExportFormat::Env => serialize_env(entries, dialect),
        ExportFormat::Json => Ok(format!("{{\n  {}\n}}\n", pairs.collect::<Vec<_>>().join(",\n  "))),
        ExportFormat::Yaml => Ok(format!("---\n{}\n", pairs.collect::<Vec<_>>().join("\n"))),
    }
}

fn serialize_env(entries: &BTreeMap<String, Entry>, dialect: Option<Dialect>) -> Result<String> {
    let mut text = String::new();
    let mut names_by_variable = BTreeMap::new();
    let mut renamed = Vec::new();
    let mut misread: BTreeMap<Vec<Dialect>, Vec<String>> = BTreeMap::new();
    for (name, entry) in entries {
        ensure!(!name.is_empty(), "a name is empty. Use --format json");
        ensure!(!entry.value.contains('\0'), "{name} has a NUL, which no variable can hold. Use --format json");

        let variable = variable::of(name, Case::Kept);
        if let Some(other) = names_by_variable.insert(variable.clone(), name) {
            bail!("{other} and {name} would both be {variable}. Use --format json");
        }
        if variable != *name {
            renamed.push(format!("{} to {variable}", quote(name)));
        }

        // A shell would take the line for a command, and print it with its value.
        let is_for_shell = dialect.is_none_or(|dialect| dialect == Dialect::Sh);
        ensure!(
            !is_for_shell || !variable.starts_with(|first: char| first.is_ascii_digit()),
            "{name} begins with a digit, which no variable of a shell can. Use another --dialect, or --format json"
        );
        let line = env::write(&variable, &entry.value, dialect).with_context(|| {
            let reader = dialect.unwrap_or(Dialect::Sh).name();
            format!(
                "the dialect {reader} has no way to quote the value of {name}. Use `lockstep exec`, or --format json"
            )
        })?;
        text += &line.text;
        if !line.misread_by.is_empty() {
            misread.entry(line.misread_by).or_default().push(variable);
        }
    }

    for (dialects, variables) in misread {
        let (variables, dialects) = (variables.join(", "), Dialect::list(&dialects));
        output::note(&format!(
            "warning: {variables}: read differently by {dialects}. --dialect writes for one of them."
        ));
    }
    if !renamed.is_empty() {
        output::note(&format!("Renamed {}. JSON and YAML keep all names.", abridged(&renamed, ", ")));
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use transfer::file;
    use transfer::place::Layout;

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

        for format in [ExportFormat::Env, ExportFormat::Json, ExportFormat::Yaml] {
            let settings = file::parse(&serialize(&entries, format, None).unwrap(), Layout::Members, None).unwrap();
            assert_eq!(settings.len(), entries.len());
            for setting in settings {
                assert_eq!(setting.value, entries[&setting.name].value, "{format:?}");
            }
        }
    }
}
