//! Wildcards: `*` matches any characters, `\*` matches an asterisk, and `\\` matches a backslash.

/// A string with wildcards, split at the wildcards.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Wildcard(Vec<String>);

impl Wildcard {
    /// Parses a string. Errors are AWS's messages, with positions in the bytes of the quoted text.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut pieces = vec![String::new()];
        let mut letters = text.char_indices().peekable();
        while let Some((at, letter)) = letters.next() {
            let next = letters.peek().map(|(_, next)| *next);
            let piece = pieces.last_mut().expect("there is always a piece");
            match (letter, next) {
                ('*', Some('*')) => return Err(format!("Consecutive wildcard characters at pos {}", at + 1)),
                ('*', _) => pieces.push(String::new()),
                ('\\', Some(escaped @ ('*' | '\\'))) => {
                    piece.push(escaped);
                    letters.next();
                }
                ('\\', _) => return Err(format!("Invalid escape character at pos {}", at + 1)),
                _ => piece.push(letter),
            }
        }
        Ok(Self(pieces))
    }

    /// Returns the number of pieces between the wildcards.
    pub fn pieces(&self) -> usize {
        self.0.len()
    }

    /// Returns true if a string matches. Searches each piece after the previous one, which takes linear time.
    pub fn matches(&self, text: &str) -> bool {
        let (first, others) = self.0.split_first().expect("there is always a piece");
        let Some((last, inner)) = others.split_last() else { return text == first };

        // The first and last pieces are anchored at the ends. For the others, the leftmost match leaves the most room.
        let Some(mut rest) = text.strip_prefix(first.as_str()).and_then(|rest| rest.strip_suffix(last.as_str())) else {
            return false;
        };
        for piece in inner {
            let Some(at) = rest.find(piece.as_str()) else { return false };
            rest = &rest[at + piece.len()..];
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// A reference implementation that backtracks, in exponential time.
    fn matches_slowly(pattern: &[char], text: &[char]) -> bool {
        match pattern.split_first() {
            None => text.is_empty(),
            Some(('*', rest)) => (0..=text.len()).any(|at| matches_slowly(rest, &text[at..])),
            Some((letter, rest)) => text.first() == Some(letter) && matches_slowly(rest, &text[1..]),
        }
    }

    proptest! {
        #[test]
        fn a_wildcard_matches_as_its_definition(pattern in "[ab*]{0,7}", text in "[ab]{0,9}") {
            let letters = |text: &str| text.chars().collect::<Vec<_>>();
            if let Ok(wildcard) = Wildcard::parse(&pattern) {
                prop_assert_eq!(wildcard.matches(&text), matches_slowly(&letters(&pattern), &letters(&text)));
            }
        }
    }

    #[test]
    fn escapes_are_characters() {
        let matches = |pattern: &str, text: &str| Wildcard::parse(pattern).map(|wildcard| wildcard.matches(text));
        assert_eq!(matches(r"a\*b*", "a*bc"), Ok(true));
        assert_eq!(matches(r"a\*b*", "axbc"), Ok(false));
        assert_eq!(matches(r"a\\*", r"a\c"), Ok(true));
        assert_eq!(matches(r"a\b", "a"), Err("Invalid escape character at pos 2".to_owned()));
        assert_eq!(matches("z**z", "z"), Err("Consecutive wildcard characters at pos 2".to_owned()));
    }
}
