//! The variables that a project composes of text and references.

use anyhow::{Result, ensure};
use client::{ReferencedValues, ResolvedPart};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

/// All but the unreserved characters of RFC 3986, so that a value stays one part wherever it is in a URL.
const ESCAPED_IN_URL: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// Linux starts no program with a longer variable.
const VARIABLE_BYTES_MAX: usize = 128 << 10;

/// A variable, with the values that went into it.
#[derive(Default)]
pub(super) struct Composed {
    pub value: String,
    /// Each as it is stored, and as it is in the variable.
    pub parts: Vec<String>,
    is_in_url: bool,
}

impl Composed {
    /// Replaces the references in `text`. Those that follow a `://` of the text are escaped.
    pub fn of(text: &str, values: &ReferencedValues<'_>) -> Result<Self> {
        let mut composed = Self::default();
        values.resolve_in(text, |part: ResolvedPart<'_>| composed.append(part.source, part.value))?;
        Ok(composed)
    }

    fn append(&mut self, source: &str, value: Option<&str>) -> Result<()> {
        match value {
            None => {
                self.is_in_url |= source.contains("://");
                self.value += source;
            }
            Some(value) if self.is_in_url => {
                let escaped = utf8_percent_encode(value, ESCAPED_IN_URL).to_string();
                self.value += &escaped;
                self.parts.extend([value.to_owned(), escaped]);
            }
            Some(value) => {
                self.value += value;
                self.parts.push(value.to_owned());
            }
        }
        ensure!(self.value.len() <= VARIABLE_BYTES_MAX, "it has more than the limit of {VARIABLE_BYTES_MAX} bytes");
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_parts_of_a_url_are_escaped() {
        for (before, value, expected) in [
            ("postgres://app:", "p@ss/w:rd#?%é ~", "postgres://app:p%40ss%2Fw%3Ard%23%3F%25%C3%A9%20~"),
            ("jdbc:mysql://db/shop?password=", "a&b=c+", "jdbc:mysql://db/shop?password=a%26b%3Dc%2B"),
            ("Bearer ", "a/b=", "Bearer a/b="),
            ("", "https://a/b", "https://a/b"),
        ] {
            let mut composed = Composed::default();
            composed.append(before, None).unwrap();
            composed.append("{{ssm:a}}", Some(value)).unwrap();
            assert_eq!(composed.value, expected);
        }
    }
}
