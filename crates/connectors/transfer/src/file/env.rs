//! The `.env` format. It has no standard, so what programs read in different ways is rejected. Variables are not expanded.

use super::Setting;
use crate::place::is_name_character;
use anyhow::{Context as _, Result, bail, ensure};

pub(super) const LINE_ENDS: [char; 2] = ['\r', '\n'];
const BLANKS: [char; 2] = [' ', '\t'];
/// How shells write an apostrophe between single quotes.
const APOSTROPHE: &str = r"'\''";

pub(super) fn parse(text: &str) -> Result<Vec<Setting>> {
    let mut settings = Vec::new();
    let mut rest = text;
    let mut line = 1;
    while !rest.is_empty() {
        let start = rest;
        if !is_blank(first_line(rest)) {
            settings.push(take_setting(&mut rest, line).with_context(|| format!("line {line}"))?);
        }
        rest = rest[first_line(rest).len()..].trim_start_matches(LINE_ENDS);

        let consumed = &start[..start.len() - rest.len()];
        line += consumed.matches(LINE_ENDS).count() - consumed.matches("\r\n").count();
    }
    Ok(settings)
}

/// Quotes a value so that [`super::parse`] and POSIX shells read it unchanged.
pub fn quote(value: &str) -> String {
    // Few dotenv libraries know `APOSTROPHE`, so prefer double quotes where nothing is special in them.
    if value.contains('\'') && !value.contains(['"', '\\', '$', '`', '!']) {
        return format!("\"{value}\"");
    }
    format!("'{}'", value.replace('\'', APOSTROPHE))
}

/// True for an empty line or a comment.
pub(super) fn is_blank(line: &str) -> bool {
    matches!(line.trim_start_matches(BLANKS).chars().next(), None | Some('#'))
}

fn first_line(text: &str) -> &str {
    text.split(LINE_ENDS).next().unwrap_or_default()
}

/// Parses the setting at the start of `rest`, and advances `rest` into its last line.
fn take_setting(rest: &mut &str, line: usize) -> Result<Setting> {
    let text = *rest;
    let (before, after) = first_line(text).split_once('=').context("expected NAME=value")?;
    let name = before.trim_start_matches(BLANKS);
    let name = name.strip_prefix("export").filter(|name| name.starts_with(BLANKS)).unwrap_or(name);
    let name = name.trim_matches(BLANKS).to_owned();
    ensure!(
        !name.is_empty() && name.chars().all(is_name_character),
        "there is no valid name before \"=\". A name has letters, digits and . _ -"
    );

    let written = text[before.len() + 1..].trim_start_matches(BLANKS);
    if !written.starts_with(['"', '\'']) {
        let comment = [" #", "\t#"].into_iter().filter_map(|start| after.find(start)).min();
        let value = after[..comment.unwrap_or(after.len())].trim_matches(BLANKS).to_owned();
        return Ok(Setting { line, name, value, value_type: None });
    }

    let end = closing_quote(written.as_bytes()).context("a quote is not closed")?;
    *rest = &written[end + 1..];
    let trailer = first_line(rest);
    ensure!(is_blank(trailer), "the value has text after its closing quote");

    // A CRLF belongs to the value only if the file's own lines end with LF.
    let inner = &written[1..end];
    let inner = if rest[trailer.len()..].starts_with('\n') { inner.to_owned() } else { inner.replace("\r\n", "\n") };
    let value = if written.starts_with('"') { unescape(&inner)? } else { inner.replace(APOSTROPHE, "'") };
    Ok(Setting { line, name, value, value_type: None })
}

/// Returns the position of the quote that closes the first byte.
fn closing_quote(written: &[u8]) -> Option<usize> {
    let mark = *written.first()?;
    let mut position = 1;
    loop {
        position += match *written.get(position)? {
            b'\\' if mark == b'"' => 2,
            _ if mark == b'\'' && written[position..].starts_with(APOSTROPHE.as_bytes()) => APOSTROPHE.len(),
            byte if byte == mark => return Some(position),
            _ => 1,
        };
    }
}

fn unescape(written: &str) -> Result<String> {
    let mut value = String::with_capacity(written.len());
    let mut characters = written.chars();
    while let Some(character) = characters.next() {
        if character != '\\' {
            value.push(character);
            continue;
        }
        match characters.next() {
            Some('n') => value.push('\n'),
            Some('r') => value.push('\r'),
            Some('t') => value.push('\t'),
            Some(escaped @ ('"' | '\\')) => value.push(escaped),
            Some('$' | '`' | '\r' | '\n') | None => {
                bail!("the value has a backslash that some programs keep and others remove. Use single quotes")
            }
            Some(other) => value.extend(['\\', other]),
        }
    }
    Ok(value)
}
