//! Reads an assignment as a POSIX shell does. Whatever would run a command, or depends on the machine, is an error.

use super::reference::{self, Earlier, split_identifier};
use super::syntax::{Assignment, BLANKS, LINE_ENDS, UNCLOSED, first_line, is_blank, split_name};
use anyhow::{Context as _, Result, bail, ensure};

const COMMAND: &str = "a shell would run a part of this line as a command";

pub fn read<'a>(text: &'a str, earlier: &Earlier<'_>) -> Result<Assignment<'a>> {
    let (name, mut rest) = split_name(text)?;
    let before_equals = &text[..text.len() - rest.len() - 1];
    ensure!(split_identifier(name).1.is_empty() && !before_equals.ends_with(BLANKS), COMMAND);

    let mut value = String::new();
    let mut expands_tilde = true;
    while let Some(character) = rest.chars().next().filter(|next| !BLANKS.contains(next) && !LINE_ENDS.contains(next)) {
        rest = &rest[character.len_utf8()..];
        match character {
            '\'' => {
                let (inner, after) = rest.split_once('\'').context(UNCLOSED)?;
                value += inner;
                rest = after;
            }
            '"' => rest = read_double_quoted(rest, earlier, &mut value)?,
            '\\' => {
                let escaped = rest.chars().next().context("the file ends with a backslash")?;
                rest = &rest[escaped.len_utf8()..];
                if escaped == '\n' {
                    continue;
                }
                value.push(escaped);
            }
            '$' if rest.starts_with(['\'', '"']) => bail!("shells disagree on a quote after $"),
            '$' => rest = expand(rest, earlier, &mut value)?,
            '~' if expands_tilde => bail!("a shell would replace ~ with a home directory"),
            '`' | ';' | '&' | '|' | '<' | '>' | '(' | ')' => bail!(COMMAND),
            _ => value.push(character),
        }
        expands_tilde = character == ':';
    }
    ensure!(is_blank(first_line(rest)), COMMAND);
    Ok(Assignment { name, value, rest })
}

/// Appends the text up to the closing quote, and returns the text after it.
fn read_double_quoted<'a>(mut rest: &'a str, earlier: &Earlier<'_>, value: &mut String) -> Result<&'a str> {
    loop {
        let character = rest.chars().next().context(UNCLOSED)?;
        rest = &rest[character.len_utf8()..];
        match character {
            '"' => return Ok(rest),
            '`' => bail!(COMMAND),
            '$' => rest = expand(rest, earlier, value)?,
            '\\' if rest.starts_with(['$', '`', '"', '\\', '\n']) => {
                *value += rest[..1].trim_start_matches('\n');
                rest = &rest[1..];
            }
            _ => value.push(character),
        }
    }
}

fn expand<'a>(after: &'a str, earlier: &Earlier<'_>, value: &mut String) -> Result<&'a str> {
    ensure!(!after.starts_with('('), COMMAND);
    let is_special = after.starts_with(|next: char| next.is_ascii_digit() || "@*#?-$![".contains(next));
    ensure!(!is_special, "the value refers to a special parameter of the shell");

    // A shell joins the lines first, so the name would go on in the next one.
    ensure!(!split_identifier(after).1.starts_with("\\\n"), "a reference continues on the next line");
    reference::expand(after, earlier, value)
}
