//! Reads an assignment as `kubectl --from-env-file` and `docker run --env-file` do. The value is the rest of the line, with its quotes.

use super::syntax::{Assignment, first_line, split_name};
use anyhow::{Result, ensure};

/// Both programs read lines with Go's `bufio.Scanner`, whose buffer has to hold the line and its end.
const LINE_BYTES_MAX: usize = 64 * 1024 - "\r\n".len();

pub fn read(text: &str) -> Result<Assignment<'_>> {
    let (name, after) = split_name(text)?;
    ensure!(first_line(text).len() <= LINE_BYTES_MAX, "the line has more than {LINE_BYTES_MAX} bytes");

    let (value, rest) = after.split_at(first_line(after).len());
    let ends_line = rest.strip_prefix('\r').is_none_or(|after_return| after_return.starts_with('\n'));
    ensure!(ends_line, "the value has a carriage return");
    Ok(Assignment { name, value: value.to_owned(), rest })
}

#[cfg(test)]
mod tests {
    use crate::file::env::{Dialect, write};

    #[test]
    fn a_value_is_written_as_it_is_or_not_at_all() {
        for value in ["8080", "'quoted'", " a # $B \\n ", ""] {
            assert_eq!(write("A", value, Some(Dialect::Bare)).unwrap().text, format!("A={value}\n"));
        }
        for value in ["a\nb", "a\r", "a\rB=b", &"a".repeat(65_536)] {
            assert!(write("A", value, Some(Dialect::Bare)).is_none());
        }
    }
}
