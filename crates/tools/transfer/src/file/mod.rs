//! Parses and writes files of settings. Errors name a line, and never quote a value.
//!
//! `tests/python/settings_files.toml` has examples.

mod encrypted;
pub mod env;
mod exports;
mod json;
mod kubernetes;
mod surrogates;
mod tree;
mod writer;
mod yaml;

pub use encrypted::EncryptedBySops;
pub use writer::{Format, Written, write};

use crate::limits::SETTINGS_MAX;
use crate::place::{Layout, ValueType};
use anyhow::{Result, ensure};
use env::Dialect;
use std::borrow::Cow;
use std::collections::BTreeSet;

/// A name and its value. The levels of a nested name are joined by slashes, and `null` is an empty value.
pub struct Setting {
    /// From 1.
    pub line: usize,
    /// No other setting of the file has it.
    pub name: String,
    /// In plaintext.
    pub value: String,
    /// Known only for the members of a JSON file that are kept as they are written.
    pub value_type: Option<ValueType>,
}

/// Parses a file. With a dialect it is a `.env` file. Otherwise its first line with content determines the format.
///
/// A JSON file for one JSON secret keeps its types and nesting. All others become flat strings.
///
/// # Errors
/// If the file is invalid, encrypted or empty, or has more than [`SETTINGS_MAX`] settings.
pub fn parse(text: &str, layout: Layout, dialect: Option<Dialect>) -> Result<Vec<Setting>> {
    parse_up_to(text, layout, dialect, SETTINGS_MAX)
}

/// As [`parse`], with another limit. Each nested name repeats those around it, so the limit also bounds the memory.
///
/// # Errors
/// As [`parse`]
pub fn parse_up_to(text: &str, layout: Layout, dialect: Option<Dialect>, settings_max: usize) -> Result<Vec<Setting>> {
    let text = &*with_line_ends(text);
    if dialect.is_some() || is_env(text) {
        return checked(env::parse(text, dialect, settings_max)?, settings_max);
    }

    let is_json = first_content(text).is_some_and(|first| first.trim_start().starts_with(['{', '[']));
    let root = if is_json { json::parse(text)? } else { parse_yaml(text)? };
    encrypted::check_document(&root)?;
    if let Some(settings) = kubernetes::settings(&root, settings_max)?.or(exports::infisical(&root)?) {
        return checked(settings, settings_max);
    }

    let path = exports::vault_path(&root)?;
    let values = path.iter().fold(&root, |node, name| node.get(name).expect("the path was found in this tree"));
    let keeps_types = is_json && layout == Layout::Members && matches!(values.content, tree::Content::Map(_));
    let settings = if keeps_types { json::members(text, path, values)? } else { values.settings(settings_max)? };
    checked(settings, settings_max)
}

/// Returns the dialects that can read a file. They are a hint for one that [`parse_up_to`] has rejected without a dialect.
pub fn readers(text: &str, layout: Layout, settings_max: usize) -> Vec<Dialect> {
    let can_read = |dialect: &Dialect| parse_up_to(text, layout, Some(*dialect), settings_max).is_ok();
    Dialect::QUOTING.into_iter().filter(can_read).collect()
}

/// Names the lines of a `.env` file that some dialect reads differently than [`parse`] does without one.
pub fn warnings(text: &str) -> Vec<String> {
    if is_env(text) { env::warnings(&with_line_ends(text), SETTINGS_MAX) } else { Vec::new() }
}

/// A file of another format gets here if its first line hides the format. The error then names that line.
fn parse_yaml(text: &str) -> Result<tree::Node> {
    let parsed = yaml::parse(text);
    if parsed.as_ref().is_ok_and(|root| matches!(root.content, tree::Content::Map(_))) {
        return parsed;
    }

    let Some((index, first)) = text.lines().enumerate().find(|(_, line)| !env::is_blank(line)) else { return parsed };
    let line = index + 1;
    let first = first.trim_start();
    ensure!(!first.starts_with("```"), "line {line}: this is the fence of a Markdown code block. Remove both fences");
    ensure!(!first.starts_with("//") && !first.starts_with("/*"), "line {line}: JSON has no comments. Remove them");
    parsed
}

/// In a file without any LF, CR ends the lines, also those of a quoted value.
fn with_line_ends(text: &str) -> Cow<'_, str> {
    if text.contains('\n') { text.into() } else { text.replace('\r', "\n").into() }
}

fn first_content(text: &str) -> Option<&str> {
    text.split(env::LINE_ENDS).find(|line| !env::is_blank(line))
}

/// Also true for a file without content.
fn is_env(text: &str) -> bool {
    first_content(text).is_none_or(|first| first.split_once('=').is_some_and(|(name, _)| !name.contains([':', '{'])))
}

fn checked(settings: Vec<Setting>, settings_max: usize) -> Result<Vec<Setting>> {
    ensure!(!settings.is_empty(), "the file has no settings");
    ensure!(settings.len() <= settings_max, "the file has more than {settings_max} settings");

    let mut names = BTreeSet::new();
    for Setting { line, name, .. } in &settings {
        ensure!(names.insert(name), "line {line}: {name} is there twice");
    }
    encrypted::check_settings(&settings)?;
    Ok(settings)
}
