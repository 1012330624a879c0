//! Parses files of settings. Errors name a line, and never quote a value.
//!
//! `tests/python/settings_files.toml` has examples.

pub mod env;
mod json;
mod kubernetes;
mod surrogates;
mod tree;
mod yaml;

use crate::limits::SETTINGS_MAX;
use crate::place::{Layout, ValueType};
use anyhow::{Result, ensure};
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

/// Parses a file. Its first line with content determines the format.
///
/// A JSON file for one JSON secret keeps its types and nesting. All others become flat strings.
///
/// # Errors
/// If the file is invalid, ambiguous or empty, or has more than [`SETTINGS_MAX`] settings.
pub fn parse(text: &str, layout: Layout) -> Result<Vec<Setting>> {
    parse_up_to(text, layout, SETTINGS_MAX)
}

/// As [`parse`], with another limit. Each nested name repeats those around it, so the limit also bounds the memory.
///
/// # Errors
/// As [`parse`]
pub fn parse_up_to(text: &str, layout: Layout, settings_max: usize) -> Result<Vec<Setting>> {
    // In a file without any LF, CR ends the lines, also those of a quoted value.
    if text.contains('\r') && !text.contains('\n') {
        return parse_up_to(&text.replace('\r', "\n"), layout, settings_max);
    }
    let Some(first) = text.split(env::LINE_ENDS).find(|line| !env::is_blank(line)) else {
        anyhow::bail!("the file has no settings");
    };
    let settings = if first.trim_start().starts_with('{') {
        let root = json::parse(text)?;
        match manifest_settings(&root, settings_max)? {
            Some(settings) => settings,
            None if layout == Layout::Members => json::members(text, &root)?,
            None => root.settings(settings_max)?,
        }
    } else if first.split_once('=').is_some_and(|(name, _)| !name.contains(':')) {
        env::parse(text)?
    } else {
        let root = yaml::parse(text)?;
        manifest_settings(&root, settings_max)?.map_or_else(|| root.settings(settings_max), Ok)?
    };
    ensure!(!settings.is_empty(), "the file has no settings");
    ensure!(settings.len() <= settings_max, "the file has more than {settings_max} settings");

    let mut names = BTreeSet::new();
    for Setting { line, name, value, .. } in &settings {
        ensure!(names.insert(name), "line {line}: {name} is there twice");
        if name == "sops_mac" {
            reject_sops(*line, value)?;
        }
    }
    Ok(settings)
}

/// Returns the settings of a Kubernetes Secret, or `None` for another document. Rejects an encrypted one.
fn manifest_settings(root: &tree::Node, settings_max: usize) -> Result<Option<Vec<Setting>>> {
    if let Some(mac) = root.get("sops").and_then(|sops| sops.get("mac")) {
        reject_sops(mac.line, mac.text().unwrap_or_default())?;
    }
    kubernetes::settings(root, settings_max)
}

/// sops adds an encrypted MAC to every file.
fn reject_sops(line: usize, mac: &str) -> Result<()> {
    ensure!(!mac.starts_with("ENC["), EncryptedBySops { line });
    Ok(())
}

/// The error for a file that has to be decrypted first.
#[derive(Debug)]
pub struct EncryptedBySops {
    line: usize,
}

impl std::fmt::Display for EncryptedBySops {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "line {}: the file is encrypted by sops", self.line)
    }
}

impl std::error::Error for EncryptedBySops {}
