//! Rewrites the escaped surrogate pairs of a YAML file, such as `"\ud83d\ude00"`. Writers of JSON produce them, and the YAML parser
//! rejects them. Outside of double quotes, the same characters are no escapes.

use regex::{Captures, Regex};
use saphyr_parser::{Event, Marker, Parser, ScalarStyle, ScanError};
use std::borrow::Cow;
use std::sync::LazyLock;

/// A pair, or an escaped backslash, which begins none.
static ESCAPE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"\\\\|\\u([dD][89abAB][[:xdigit:]]{2})\\u([dD][c-fC-F][[:xdigit:]]{2})").expect("a valid pattern")
});

/// Returns the file with an escape such as `\U0001F600` for each pair in a double-quoted scalar.
pub fn join_pairs(text: &str) -> Result<Cow<'_, str>, ScanError> {
    // Only the parser knows where those scalars are. It gets valid escapes of the same length.
    let masked = replace_pairs(text, |_| r"\u0020\u0020".to_owned());
    if masked == text {
        return Ok(Cow::Borrowed(text));
    }

    // A marker's own index is wrong after a directive that is not ASCII.
    let line_starts = line_starts(text);
    let index = |marker: Marker| line_starts[marker.line() - 1] + marker.col();

    let mut joined = String::with_capacity(text.len());
    let mut rest = text.chars();
    let mut position = 0;
    for event in Parser::new_from_str(&masked) {
        let (Event::Scalar(_, ScalarStyle::DoubleQuoted, ..), span) = event? else { continue };
        joined.extend(rest.by_ref().take(index(span.start) - position));
        let scalar: String = rest.by_ref().take(index(span.end) - index(span.start)).collect();
        joined.push_str(&replace_pairs(&scalar, |code_point| format!(r"\U{code_point:08X}")));
        position = index(span.end);
    }
    joined.extend(rest);
    Ok(Cow::Owned(joined))
}

/// Returns the number of characters before each line.
fn line_starts(text: &str) -> Vec<usize> {
    let mut starts = vec![0];
    for ((offset, character), count) in text.char_indices().zip(1..) {
        if matches!(character, '\r' | '\n') && !text[offset..].starts_with("\r\n") {
            starts.push(count);
        }
    }
    starts
}

/// `replacement` gets the code point of each pair.
fn replace_pairs(text: &str, replacement: fn(u32) -> String) -> Cow<'_, str> {
    ESCAPE.replace_all(text, |escape: &Captures<'_>| {
        let unit = |group| u32::from_str_radix(escape.get(group)?.as_str(), 16).ok();
        match (unit(1), unit(2)) {
            (Some(high), Some(low)) => replacement(0x1_0000 + ((high - 0xD800) << 10) + (low - 0xDC00)),
            _ => escape[0].to_owned(),
        }
    })
}
