//! A JSON tokenizer. Errors contain the same position as those of Jackson, which AWS uses.

/// Maximum nesting depth of objects and lists.
const DEPTH_MAX: usize = 100;
/// Maximum number of characters of a document in an error text.
const SHOWN_CHARS_MAX: usize = 500;

/// An invalid pattern or event. Displays AWS's error text.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Malformed(pub(crate) String);

impl Malformed {
    /// The place in the document, as AWS's errors show it.
    pub fn place(&self) -> &str {
        self.0.split_once("\n at ").map_or("", |(_, place)| place)
    }
}

/// Reads a whole JSON document.
///
/// # Errors
/// [`Malformed`]
pub fn check_json(document: &str) -> Result<(), Malformed> {
    let mut reader = Reader::new(document);
    reader.skip_value()?;
    reader.end()
}

/// Reads the JSON value with which the input begins.
///
/// # Errors
/// [`Malformed`]
pub fn check_json_start(text: &str) -> Result<(), Malformed> {
    Reader::new(text).skip_value()
}

/// Splits a name at its dots. `depth` is the number of names above. Beyond [`DEPTH_MAX`], a dot separates nothing: trees are walked
/// recursively, and a name can have thousands of dots.
pub(crate) fn path_segments(name: &str, depth: usize) -> impl Iterator<Item = &str> {
    name.splitn(DEPTH_MAX.saturating_sub(depth).max(1), '.')
}

/// A token. The text of a string is read by [`Reader::text`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Token {
    ObjectStart,
    ObjectEnd,
    ListStart,
    ListEnd,
    /// The name of a member. Its value is the next token.
    Name(String),
    Text,
    /// A number as it was written.
    Number(String),
    /// `true`, `false` or `null`.
    Word(&'static str),
}

/// An object or list whose end has not been read yet.
#[derive(Clone, Copy)]
struct Container {
    is_object: bool,
    /// After an entry, a comma must precede the next one.
    has_entry: bool,
}

/// Reads the tokens of a document.
pub(crate) struct Reader<'a> {
    document: &'a str,
    /// The current position, in bytes.
    offset: usize,
    /// The value of the last name. Like Jackson, the reader reads the start of a value together with its name.
    next: Option<Token>,
    /// True after the opening quote of a string that was not read.
    in_text: bool,
    /// The open objects and lists, with the innermost last.
    open: Vec<Container>,
}

impl<'a> Reader<'a> {
    pub fn new(document: &'a str) -> Self {
        Self { document, offset: 0, next: None, in_text: false, open: Vec::new() }
    }

    /// Returns an error with the current position.
    pub fn error(&self, reason: impl std::fmt::Display) -> Malformed {
        let read = &self.document[..self.offset];
        let line = read.matches('\n').count() + 1;
        let column = read.rsplit('\n').next().unwrap_or_default().chars().count() + 1;
        let (shown, rest) = match self.document.char_indices().nth(SHOWN_CHARS_MAX) {
            None => (self.document, String::new()),
            Some((end, _)) => {
                let (shown, rest) = self.document.split_at(end);
                (shown, format!("[truncated {} chars]", rest.chars().count()))
            }
        };
        Malformed(format!("{reason}\n at [Source: (String)\"{shown}\"{rest}; line: {line}, column: {column}]"))
    }

    /// Reads the next token.
    pub fn next(&mut self) -> Result<Token, Malformed> {
        if let Some(token) = self.next.take() {
            return Ok(token);
        }
        if self.in_text {
            self.text()?;
        }

        let character = self.next_non_space()?;
        let Some(container) = self.open.last_mut() else { return self.value(character) };
        let Container { is_object, has_entry } = *container;
        container.has_entry = true;

        let closing_bracket = if is_object { '}' } else { ']' };
        if character == closing_bracket {
            self.open.pop();
            return Ok(if is_object { Token::ObjectEnd } else { Token::ListEnd });
        }
        if !has_entry {
            return self.entry(is_object, character);
        }
        if character != ',' {
            let kind = if is_object { "Object" } else { "Array" };
            return Err(self.unexpected(character, &format!("was expecting comma to separate {kind} entries")));
        }
        let character = self.next_non_space()?;
        self.entry(is_object, character)
    }

    /// Reads the text of the string that [`Self::next`] returned.
    pub fn text(&mut self) -> Result<String, Malformed> {
        self.in_text = false;
        let mut text = String::new();
        loop {
            match self.next_char() {
                None => {
                    return Err(self.error("Unexpected end-of-input: was expecting closing quote for a string value"));
                }
                Some('"') => return Ok(text),
                Some('\\') => text.push(self.escaped()?),
                Some(character) if character < ' ' => {
                    let code = u32::from(character);
                    return Err(self.error(format_args!(
                        "Illegal unquoted character ((CTRL-CHAR, code {code})): has to be escaped using backslash to be included in string value"
                    )));
                }
                Some(character) => text.push(character),
            }
        }
    }

    /// Reads a whole value.
    fn skip_value(&mut self) -> Result<(), Malformed> {
        loop {
            self.next()?;
            if self.open.is_empty() && self.next.is_none() {
                break;
            }
        }
        if self.in_text { self.text().map(drop) } else { Ok(()) }
    }

    /// Fails if more than white space follows.
    pub fn end(&mut self) -> Result<(), Malformed> {
        match self.document[self.offset..].trim_start_matches([' ', '\t', '\n', '\r']).chars().next() {
            None => Ok(()),
            Some(character) => Err(self.unexpected(character, "was expecting the end of the document")),
        }
    }

    fn entry(&mut self, is_object: bool, character: char) -> Result<Token, Malformed> {
        if !is_object {
            return self.value(character);
        }
        if character != '"' {
            return Err(self.unexpected(character, "was expecting double-quote to start field name"));
        }

        let name = self.text()?;
        let colon = self.next_non_space()?;
        if colon != ':' {
            return Err(self.unexpected(colon, "was expecting a colon to separate field name and value"));
        }
        let character = self.next_non_space()?;
        self.next = Some(self.value(character)?);
        Ok(Token::Name(name))
    }

    fn value(&mut self, character: char) -> Result<Token, Malformed> {
        match character {
            '{' | '[' if self.open.len() == DEPTH_MAX => Err(self.error("The document is nested too deeply")),
            '{' | '[' => {
                self.open.push(Container { is_object: character == '{', has_entry: false });
                Ok(if character == '{' { Token::ObjectStart } else { Token::ListStart })
            }
            '"' => {
                self.in_text = true;
                Ok(Token::Text)
            }
            '-' | '0'..='9' => self.number(),
            _ => self.word(character),
        }
    }

    fn number(&mut self) -> Result<Token, Malformed> {
        // The first character has been read already.
        let start = self.offset - 1;
        let is_part = |character: char| character.is_ascii_digit() || matches!(character, '.' | 'e' | 'E' | '+' | '-');
        let rest = &self.document[self.offset..];
        self.offset += rest.find(|character| !is_part(character)).unwrap_or(rest.len());
        let number = &self.document[start..self.offset];

        let digits = number.strip_prefix('-').unwrap_or(number);
        let whole = digits.split(['.', 'e', 'E']).next().unwrap_or_default();
        let has_leading_zero = whole.len() > 1 && whole.starts_with('0');
        // What Rust reads and JSON does not: `1.` and `.5`.
        let has_bare_point =
            digits.ends_with('.') || digits.contains(".e") || digits.contains(".E") || whole.is_empty();
        if has_leading_zero || has_bare_point || number.parse::<f64>().is_err() {
            return Err(self.error(format_args!("Invalid numeric value: {number}")));
        }
        Ok(Token::Number(number.to_owned()))
    }

    fn word(&mut self, character: char) -> Result<Token, Malformed> {
        let start = self.offset - character.len_utf8();
        let rest = &self.document[start..];
        let found = &rest[..rest.find(|character: char| !character.is_alphanumeric()).unwrap_or(rest.len())];
        if let Some(word) = ["true", "false", "null"].into_iter().find(|word| *word == found) {
            self.offset = start + word.len();
            return Ok(Token::Word(word));
        }

        let expected = "(JSON String, Number, Array, Object or token 'null', 'true' or 'false')";
        if found.is_empty() {
            return Err(self.unexpected(character, &format!("expected a valid value {expected}")));
        }
        self.offset = start + found.len();
        Err(self.error(format_args!("Unrecognized token '{found}': was expecting {expected}")))
    }

    fn escaped(&mut self) -> Result<char, Malformed> {
        let character = self.next_char();
        Ok(match character {
            Some('"' | '\\' | '/') => character.unwrap_or_default(),
            Some('b') => '\u{8}',
            Some('f') => '\u{c}',
            Some('n') => '\n',
            Some('r') => '\r',
            Some('t') => '\t',
            Some('u') => return self.code_point(),
            _ => return Err(self.error("Unrecognized character escape")),
        })
    }

    /// Reads a character that is escaped as one or two UTF-16 units.
    fn code_point(&mut self) -> Result<char, Malformed> {
        let mut units = vec![self.unit()?];
        // A high surrogate needs a second unit.
        if (0xD800..0xDC00).contains(&units[0]) && self.document[self.offset..].starts_with("\\u") {
            self.offset += 2;
            units.push(self.unit()?);
        }
        let mut letters = char::decode_utf16(units);
        match (letters.next(), letters.next()) {
            (Some(Ok(character)), None) => Ok(character),
            _ => Err(self.error("Unpaired surrogate in a character escape")),
        }
    }

    fn unit(&mut self) -> Result<u16, Malformed> {
        let digits = self
            .document
            .get(self.offset..self.offset + 4)
            .filter(|text| text.bytes().all(|byte| byte.is_ascii_hexdigit()));
        let unit = digits.and_then(|digits| u16::from_str_radix(digits, 16).ok());
        let unit = unit.ok_or_else(|| self.error("expected a hex-digit for character escape sequence"))?;
        self.offset += 4;
        Ok(unit)
    }

    fn next_char(&mut self) -> Option<char> {
        let character = self.document[self.offset..].chars().next()?;
        self.offset += character.len_utf8();
        Some(character)
    }

    /// Reads the next character after white space.
    fn next_non_space(&mut self) -> Result<char, Malformed> {
        loop {
            match self.next_char() {
                None => return Err(self.error("Unexpected end-of-input")),
                Some(' ' | '\t' | '\n' | '\r') => {}
                Some(character) => return Ok(character),
            }
        }
    }

    fn unexpected(&self, character: char, expected: &str) -> Malformed {
        self.error(format_args!("Unexpected character ('{character}' (code {})): {expected}", u32::from(character)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tokens(document: &str) -> Result<Vec<Token>, Malformed> {
        let mut reader = Reader::new(document);
        let mut tokens = Vec::new();
        loop {
            tokens.push(reader.next()?);
            if reader.open.is_empty() && reader.next.is_none() {
                if reader.in_text {
                    reader.text()?;
                }
                reader.end()?;
                return Ok(tokens);
            }
        }
    }

    #[test]
    fn a_document_becomes_tokens() {
        use Token::*;
        let a = Name("a".to_owned());
        let b = Name("b\u{1F600}".to_owned());
        assert_eq!(
            tokens(r#" {"a" : [1e3, true, "x,\"]"], "b\uD83D\uDE00": {}} "#),
            Ok(vec![
                ObjectStart,
                a,
                ListStart,
                Number("1e3".to_owned()),
                Word("true"),
                Text,
                ListEnd,
                b,
                ObjectStart,
                ObjectEnd,
                ObjectEnd
            ])
        );
    }

    #[test]
    fn malformed_documents_are_rejected() {
        for document in [
            "",
            "{",
            "[1",
            "{,}",
            "[1 2]",
            "[,]",
            "[1,]",
            r#"{"a"}"#,
            r#"{"a":}"#,
            r#"{"a":1,}"#,
            "{a:1}",
            "[tru]",
            "[01]",
            "[1.]",
            "[-]",
            "[.5]",
            r#"["\x"]"#,
            r#"["\u12"]"#,
            r#"["\uD800"]"#,
            "[\"\n\"]",
            "[\"",
            "{} x",
            "[}",
            "{]",
        ] {
            assert!(tokens(document).is_err(), "{document}");
        }
        let nested = |depth| "[".repeat(depth) + &"]".repeat(depth);
        assert!(tokens(&nested(DEPTH_MAX)).is_ok() && tokens(&nested(DEPTH_MAX + 1)).is_err());
    }

    #[test]
    fn an_error_shows_the_document_and_the_place() {
        let mut reader = Reader::new("{\n  \"ä\": \"x\"}");
        assert_eq!(
            (reader.next(), reader.next(), reader.next()),
            (Ok(Token::ObjectStart), Ok(Token::Name("ä".to_owned())), Ok(Token::Text))
        );
        let error = reader.error("No");
        assert_eq!(error.to_string(), "No\n at [Source: (String)\"{\n  \"ä\": \"x\"}\"; line: 2, column: 9]");
        let long = "x".repeat(600);
        assert!(Reader::new(&long).error("No").to_string().contains("x\"[truncated 100 chars]; line: 1"));
    }
}
