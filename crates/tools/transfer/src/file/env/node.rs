//! Reads an assignment as npm's dotenv does. It has three kinds of quotes, no escape for any of them, and no references.

use super::syntax::{Assignment, LINE_ENDS, first_line, split_name, with_line_feeds};
use anyhow::{Result, ensure};

const QUOTES: [char; 3] = ['\'', '"', '`'];
/// JavaScript's patterns also end a line at these.
const SEPARATORS: [char; 2] = ['\u{2028}', '\u{2029}'];

pub fn read(text: &str) -> Result<Assignment<'_>> {
    let (name, after) = split_name(text)?;
    let written = after.trim_start_matches(is_space);
    let (token, rest) = match quoted_length(written) {
        Some(length) => written.split_at(length),
        None => {
            let token = first_line(written).split('#').next().unwrap_or_default();
            ensure!(!token.contains(SEPARATORS), "the value has a Unicode line separator outside of quotes");
            (token.trim_end_matches(is_space), written)
        }
    };
    ensure!(!first_line(rest).contains(SEPARATORS), "the line has a Unicode line separator outside of quotes");

    let inner = QUOTES.into_iter().find_map(|quote| token.strip_prefix(quote)?.strip_suffix(quote));
    let mut value = with_line_feeds(inner.unwrap_or(token));
    if token.starts_with('"') {
        value = value.replace(r"\n", "\n").replace(r"\r", "\r");
    }
    Ok(Assignment { name, value, rest })
}

/// Returns the length of the longest quoted value that ends its line. A quote after a backslash may close it, but need not.
fn quoted_length(written: &str) -> Option<usize> {
    let quote = written.chars().next().filter(|first| QUOTES.contains(first))?;
    let mut length = None;
    for (position, _) in written.match_indices(quote).skip(1) {
        let next = written[position + 1..].trim_start_matches(is_space).chars().next();
        if next.is_none_or(|next| next == '#' || LINE_ENDS.contains(&next) || SEPARATORS.contains(&next)) {
            length = Some(position + 1);
        }
        if !written[..position].ends_with('\\') {
            break;
        }
    }
    length
}

/// JavaScript's white space within a line.
fn is_space(character: char) -> bool {
    let ends_line = LINE_ENDS.contains(&character) || SEPARATORS.contains(&character);
    character == '\u{feff}' || (character.is_whitespace() && character != '\u{85}' && !ends_line)
}
