//! Reads an assignment of a file without a dialect. Nothing is expanded. chamber writes the same, with one more escape.

use super::syntax::{Assignment, BLANKS, UNCLOSED, check_line_ends, first_line, split_name, split_quoted, unescape};
use anyhow::{Context as _, Result, bail};

/// How shells write an apostrophe between single quotes.
pub const APOSTROPHE: &str = r"'\''";

pub fn read(text: &str) -> Result<Assignment<'_>> {
    read_with(text, None)
}

pub fn read_chamber(text: &str) -> Result<Assignment<'_>> {
    read_with(text, Some("!"))
}

/// `exclamation` replaces `\!` between double quotes.
fn read_with<'a>(text: &'a str, exclamation: Option<&'static str>) -> Result<Assignment<'a>> {
    let (name, after) = split_name(text)?;
    let written = after.trim_start_matches(BLANKS);
    let (inner, rest) = match written.chars().next() {
        Some('"') => split_quoted(written)?,
        Some('\'') => split_single_quoted(written)?,
        _ => {
            let line = first_line(after);
            let comment = [" #", "\t#"].into_iter().filter_map(|start| line.find(start)).min();
            let value = line[..comment.unwrap_or(line.len())].trim_matches(BLANKS).to_owned();
            return Ok(Assignment { name, value, rest: after });
        }
    };

    // A CRLF belongs to the value only if the file's own lines end with LF.
    let ends_with_line_feed = rest[first_line(rest).len()..].starts_with('\n');
    let inner = if ends_with_line_feed { inner.to_owned() } else { inner.replace("\r\n", "\n") };
    if written.starts_with('\'') {
        return Ok(Assignment { name, value: inner.replace(APOSTROPHE, "'"), rest });
    }

    let value = unescape(&inner, |escaped| {
        Ok(match escaped {
            'n' => Some("\n"),
            'r' => Some("\r"),
            't' => Some("\t"),
            '"' => Some("\""),
            '\\' => Some("\\"),
            '$' => Some("$"),
            '`' => Some("`"),
            '!' => exclamation,
            '\r' | '\n' => {
                bail!("the value has a backslash that some programs keep and others remove. Use single quotes")
            }
            _ => None,
        })
    })?;
    Ok(Assignment { name, value, rest })
}

fn split_single_quoted(written: &str) -> Result<(&str, &str)> {
    let mut end = 1;
    loop {
        end += written[end..].find('\'').context(UNCLOSED)?;
        if !written[end..].starts_with(APOSTROPHE) {
            break;
        }
        end += APOSTROPHE.len();
    }
    let rest = &written[end + 1..];
    check_line_ends(rest)?;
    Ok((&written[1..end], rest))
}
