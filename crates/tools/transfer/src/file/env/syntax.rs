//! The syntax that all dialects share: lines, comments and names.

use crate::place::is_name_character;
use anyhow::{Context as _, Result, bail, ensure};

pub const LINE_ENDS: [char; 2] = ['\r', '\n'];
pub const BLANKS: [char; 2] = [' ', '\t'];
pub const UNCLOSED: &str = "a quote is not closed";

/// What a reader takes from the start of a text.
pub struct Assignment<'a> {
    pub name: &'a str,
    pub value: String,
    /// The text from somewhere in the last line of the assignment. The remainder of that line has been read.
    pub rest: &'a str,
}

/// True for an empty line or a comment.
pub fn is_blank(line: &str) -> bool {
    matches!(line.trim_start_matches(BLANKS).chars().next(), None | Some('#'))
}

pub fn first_line(text: &str) -> &str {
    text.split(LINE_ENDS).next().unwrap_or_default()
}

/// Skips the first line, and the empty lines after it.
pub fn next_line(text: &str) -> &str {
    text[first_line(text).len()..].trim_start_matches(LINE_ENDS)
}

/// Returns the name at the start of `text`, and all that follows its `=`.
pub fn split_name(text: &str) -> Result<(&str, &str)> {
    let (before, _) = first_line(text).split_once('=').context("expected NAME=value")?;
    let name = before.trim_start_matches(BLANKS);
    let name = name.strip_prefix("export").filter(|name| name.starts_with(BLANKS)).unwrap_or(name);
    let name = name.trim_matches(BLANKS);
    ensure!(
        !name.is_empty() && name.chars().all(is_name_character),
        "there is no valid name before \"=\". A name has letters, digits and . _ -"
    );
    Ok((name, &text[before.len() + 1..]))
}

/// Returns the text between the quote at the start of `written` and the next one that no backslash escapes, and the text after it.
pub fn split_quoted(written: &str) -> Result<(&str, &str)> {
    let bytes = written.as_bytes();
    let mut position = 1;
    loop {
        position += match bytes.get(position) {
            None => bail!(UNCLOSED),
            Some(b'\\') => 2,
            Some(byte) if *byte == bytes[0] => break,
            Some(_) => 1,
        };
    }
    let rest = &written[position + 1..];
    check_line_ends(rest)?;
    Ok((&written[1..position], rest))
}

/// Checks the text after a closing quote.
pub fn check_line_ends(rest: &str) -> Result<()> {
    ensure!(is_blank(first_line(rest)), "the value has text after its closing quote");
    Ok(())
}

/// Replaces each backslash and the character after it, if `replacement` knows that character.
pub fn unescape(written: &str, replacement: impl Fn(char) -> Result<Option<&'static str>>) -> Result<String> {
    let mut value = String::with_capacity(written.len());
    let mut rest = written;
    while let Some((before, after)) = rest.split_once('\\') {
        let Some(escaped) = after.chars().next() else { break };
        let end = before.len() + 1 + escaped.len_utf8();
        value += before;
        value += replacement(escaped)?.unwrap_or(&rest[before.len()..end]);
        rest = &rest[end..];
    }
    Ok(value + rest)
}

/// The escapes of C that python-dotenv and Compose both have.
pub fn c_escape(escaped: char) -> Option<&'static str> {
    Some(match escaped {
        'a' => "\x07",
        'b' => "\x08",
        'f' => "\x0c",
        'n' => "\n",
        'r' => "\r",
        't' => "\t",
        'v' => "\x0b",
        '"' => "\"",
        '\\' => "\\",
        _ => return None,
    })
}

/// Turns CRLF and CR into LF, as some programs do with the whole file.
pub fn with_line_feeds(text: &str) -> String {
    text.replace("\r\n", "\n").replace('\r', "\n")
}
