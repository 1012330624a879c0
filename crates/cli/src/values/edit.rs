//! `edit`: opens a value in the user's editor.

use super::editor::Editor;
use super::outcome::Outcome;
use super::store::{Store, VersionedValue, has_code};
use super::write::{Expected, Settings};
use super::{VALUE_BYTES_MAX, json};
use crate::args::ChangeOptions;
use crate::files;
use anyhow::{Result, bail, ensure};
use std::path::Path;

pub(super) async fn run(store: &Store, name: &str, options: &ChangeOptions) -> Result<()> {
    let before = store.get(name, None).await?;
    ensure!(std::str::from_utf8(&before.value).is_ok(), "the value is binary");

    let file_name = if json::members(&before.value).is_some() { "value.json" } else { "value" };
    let editor = Editor::create(file_name, &before.value)?;
    editor.run(|path| read_edited(&before.value, path).map(drop)).await?;

    let saved = save(store, name, &before, editor.path(), options.dry_run).await;
    editor.finish(saved)?.print(options)
}

async fn save<'a>(
    store: &Store,
    name: &'a str,
    before: &VersionedValue,
    path: &Path,
    dry_run: bool,
) -> Result<Outcome<'a>> {
    let after = read_edited(&before.value, path)?;
    if after == before.value {
        return Ok(Outcome::unchanged(name, before.version.clone()));
    }

    check_still_current(store, name, before).await?;
    if dry_run {
        return Ok(Outcome::without_version(name, format!("Would replace version {} of {name}.", before.version)));
    }

    let mut settings = Settings::replacing(before);
    let version = match store.put(name, &after, &settings).await {
        Err(error) if has_code(&error, "PreconditionFailed") => {
            return Err(error.context("someone else has changed the value meanwhile"));
        }
        // An older server leaves only the check above, which misses a write at the same moment.
        Err(error) if has_code(&error, "UnsupportedCondition") => {
            settings.expected = Expected::Present;
            store.put(name, &after, &settings).await?
        }
        result => result?,
    };
    Ok(Outcome::stored(name, version))
}

async fn check_still_current(store: &Store, name: &str, before: &VersionedValue) -> Result<()> {
    let current = store.get(name, None).await?;
    // A parameter that was deleted and created again can have the same number.
    let is_same = current.version == before.version && current.value == before.value;
    ensure!(is_same, "someone else has stored version {} meanwhile", current.version);
    Ok(())
}

/// Reads the edited value, and checks that it can replace `before`.
fn read_edited(before: &[u8], path: &Path) -> Result<Vec<u8>> {
    let after = strip_editor_additions(before, files::read(path, VALUE_BYTES_MAX + "\u{feff}\r\n".len())?);
    ensure!(std::str::from_utf8(&after).is_ok() && !after.is_empty(), "the file is empty or not in UTF-8");
    if json::members(before).is_some() && json::members(&after).is_none() {
        match serde_json::from_slice::<serde::de::IgnoredAny>(&after) {
            Err(error) => bail!("the edited value is not valid JSON: {error}"),
            Ok(_) => bail!("the edited value must be a JSON object, like the stored value"),
        }
    }
    Ok(after)
}

/// Removes the byte order mark and the last line break that editors add.
fn strip_editor_additions(before: &[u8], after: Vec<u8>) -> Vec<u8> {
    let byte_order_mark = "\u{feff}".as_bytes();
    let mut text = after.as_slice();
    if !before.starts_with(byte_order_mark) {
        text = text.strip_prefix(byte_order_mark).unwrap_or(text);
    }

    if !before.ends_with(b"\n")
        && let Some(line) = text.strip_suffix(b"\n")
    {
        // If the value itself ended in `\r`, the editor has added only the `\n`.
        text = if before.ends_with(b"\r") { line } else { line.strip_suffix(b"\r").unwrap_or(line) };
    }
    text.to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_an_editor_adds_is_no_change() {
        for (before, after, meant) in
            [("a", "\u{feff}a\r\n", "a"), ("a", "b\n\n", "b\n"), ("a\n", "b\n", "b\n"), ("a\r", "a\r\n", "a\r")]
        {
            assert_eq!(strip_editor_additions(before.as_bytes(), after.into()), meant.as_bytes(), "{after:?}");
        }
    }
}
