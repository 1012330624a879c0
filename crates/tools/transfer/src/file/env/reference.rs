//! Expands references to the earlier settings of a file. No error names the variable, because it may be a part of a password.

use crate::limits::FILE_BYTES_MAX;
use anyhow::{Context as _, Result, ensure};
use std::collections::BTreeMap;

const UNSUPPORTED: &str = "the value has a reference other than $NAME, ${NAME}, ${NAME-text} and ${NAME:-text}";

/// The values of the earlier lines, by name.
pub type Earlier<'a> = BTreeMap<&'a str, String>;

/// Appends the value of a reference. `None` is an error, because the real program would look in its own environment.
pub fn append(value: &mut String, referenced: Option<&str>) -> Result<()> {
    *value += referenced.context("the value refers to a variable that no earlier line sets")?;
    ensure!(value.len() <= FILE_BYTES_MAX, "the value expands to more than {FILE_BYTES_MAX} bytes");
    Ok(())
}

/// Expands what follows a `$` in sh and Compose, and returns the text after it. Without a reference, the `$` stands for itself.
pub fn expand<'a>(after: &'a str, earlier: &Earlier<'_>, value: &mut String) -> Result<&'a str> {
    let Some(braced) = after.strip_prefix('{') else {
        let (name, rest) = split_identifier(after);
        append(value, if name.is_empty() { Some("$") } else { earlier.get(name).map(String::as_str) })?;
        return Ok(rest);
    };

    let (inside, rest) = braced.split_once('}').context(UNSUPPORTED)?;
    let (name, modifier) = split_identifier(inside);
    ensure!(!name.is_empty() && !modifier.contains(['$', '\'', '"', '\\', '`', '{', '~', '\n']), UNSUPPORTED);

    let set = earlier.get(name).map(String::as_str);
    let referenced = if let Some(default) = modifier.strip_prefix(":-") {
        set.filter(|set| !set.is_empty()).or(Some(default))
    } else if let Some(default) = modifier.strip_prefix('-') {
        set.or(Some(default))
    } else {
        ensure!(modifier.is_empty(), UNSUPPORTED);
        set
    };
    append(value, referenced)?;
    Ok(rest)
}

/// Splits off the longest name of a shell variable, which may be empty.
pub fn split_identifier(text: &str) -> (&str, &str) {
    if text.starts_with(|first: char| first.is_ascii_digit()) {
        return ("", text);
    }
    let end = text.find(|character: char| !character.is_ascii_alphanumeric() && character != '_');
    text.split_at(end.unwrap_or(text.len()))
}
