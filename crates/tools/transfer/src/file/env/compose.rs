//! Reads an assignment as Docker Compose does, in `.env` and in an `env_file`.

use super::reference::{self, Earlier};
use super::syntax::{Assignment, c_escape, first_line, split_name, split_quoted, unescape};
use anyhow::{Result, bail, ensure};

const SPACES: [char; 6] = [' ', '\t', '\x0b', '\x0c', '\u{85}', '\u{a0}'];

pub fn read<'a>(text: &'a str, earlier: &Earlier<'_>) -> Result<Assignment<'a>> {
    let (name, after) = split_name(text)?;
    let written = after.trim_start_matches(SPACES);
    if !written.starts_with(['\'', '"']) {
        let line = first_line(written);
        let end = &written[line.len()..];
        ensure!(!end.starts_with('\r') || end.starts_with("\r\n"), "the value has a CR outside of quotes");
        let value = expand(line.split(" #").next().unwrap_or_default().trim_end(), earlier)?;
        return Ok(Assignment { name, value, rest: written });
    }

    let (inner, rest) = split_quoted(written)?;
    if written.starts_with('\'') {
        let value = unescape(inner, |escaped| Ok((escaped == '\'').then_some("'")))?;
        return Ok(Assignment { name, value, rest });
    }

    let unescaped = unescape(inner, |escaped| match escaped {
        '$' => Ok(Some("$$")),
        '0' => bail!("the value has an octal escape, which is not supported"),
        _ => Ok(c_escape(escaped)),
    })?;
    Ok(Assignment { name, value: expand(&unescaped, earlier)?, rest })
}

fn expand(mut rest: &str, earlier: &Earlier<'_>) -> Result<String> {
    let mut value = String::new();
    while let Some((before, after)) = rest.split_once('$') {
        value += before;
        if let Some(following) = after.strip_prefix('$') {
            value.push('$');
            rest = following;
        } else {
            rest = reference::expand(after, earlier, &mut value)?;
        }
    }
    Ok(value + rest)
}
