//! Reads an assignment as python-dotenv does. It expands `${NAME}` even between single quotes.

use super::reference::{self, Earlier};
use super::syntax::{Assignment, LINE_ENDS, c_escape, first_line, split_name, split_quoted, unescape, with_line_feeds};
use anyhow::Result;

/// There is no escape for `${`. This is the default value of a variable without a name, and then the brace.
pub const LITERAL_OPENING: &str = "${:-$}{";

pub fn read<'a>(text: &'a str, earlier: &Earlier<'_>) -> Result<Assignment<'a>> {
    let (name, after) = split_name(text)?;
    let written = after.trim_start_matches(|character| is_space(character) && !LINE_ENDS.contains(&character));
    if !written.starts_with(['\'', '"']) {
        let line = first_line(after);
        let comment =
            line.match_indices('#').map(|(start, _)| &line[..start]).find(|before| before.ends_with(is_space));
        let value = expand(comment.unwrap_or(line).trim_matches(is_space), earlier)?;
        return Ok(Assignment { name, value, rest: after });
    }

    let (inner, rest) = split_quoted(written)?;
    let unescaped = unescape(&with_line_feeds(inner), |escaped| {
        Ok(match escaped {
            '\'' => Some("'"),
            '\\' => Some("\\"),
            _ => c_escape(escaped).filter(|_| written.starts_with('"')),
        })
    })?;
    Ok(Assignment { name, value: expand(&unescaped, earlier)?, rest })
}

fn expand(mut rest: &str, earlier: &Earlier<'_>) -> Result<String> {
    let mut value = String::new();
    while let Some((before, after)) = rest.split_once("${") {
        let Some(name_end) = after.find(['}', ':']) else { break };
        let (name, modifier) = after.split_at(name_end);
        if modifier.starts_with(':') && !modifier.starts_with(":-") {
            value += &rest[..rest.len() - modifier.len()];
            rest = modifier;
            continue;
        }

        let Some((modifier, following)) = modifier.split_once('}') else { break };
        value += before;
        reference::append(&mut value, earlier.get(name).map(String::as_str).or(modifier.strip_prefix(":-")))?;
        rest = following;
    }
    Ok(value + rest)
}

/// Python's white space.
fn is_space(character: char) -> bool {
    character.is_whitespace() || ('\x1c'..='\x1f').contains(&character)
}
