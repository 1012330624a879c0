//! The parser of patterns, with AWS's error messages.

use crate::address::Block;
use crate::condition::Test;
use crate::json::{Malformed, Reader, Token, path_segments};
use crate::number::{Number, Range};
use crate::pattern::{Conditions, Pattern, Tests};
use crate::wildcard::Wildcard;

const ONE_KEY: &str = "Only one key allowed in match expression";
const TOO_MANY: &str = "Too many elements in numeric expression";
/// Names that fields inside `$or` cannot have.
const RESERVED: [&str; 22] = [
    "exactly",
    "equals-ignore-case",
    "prefix",
    "suffix",
    "anything-but",
    "exists",
    "wildcard",
    "numeric",
    "cidr",
    "=",
    "<",
    "<=",
    ">",
    ">=",
    "regex",
    "not-wildcard",
    "not-equals-ignore-case",
    "date-after",
    "date-on-or-after",
    "date-before",
    "date-on-or-before",
    "in-date-range",
];

pub(crate) fn pattern(document: &str) -> Result<Pattern, Malformed> {
    let mut parser = Parser { reader: Reader::new(document), path: Vec::new(), absences: Vec::new(), alternatives: 0 };
    parser.expect(Token::ObjectStart, "Filter is not an object")?;
    let mut conditions = Conditions::default();
    parser.object(&mut conditions)?;
    parser.reader.end()?;
    Ok(Pattern { conditions, absences: parser.absences })
}

struct Parser<'a> {
    reader: Reader<'a>,
    /// The names of the objects that are open.
    path: Vec<String>,
    /// The paths of the fields with `{"exists": false}`.
    absences: Vec<Vec<String>>,
    /// The number of open `$or`.
    alternatives: usize,
}

impl Parser<'_> {
    fn expect(&mut self, wanted: Token, reason: &str) -> Result<(), Malformed> {
        if self.reader.next()? == wanted { Ok(()) } else { Err(self.reader.error(reason)) }
    }

    fn text(&mut self, reason: &str) -> Result<String, Malformed> {
        self.expect(Token::Text, reason)?;
        self.reader.text()
    }

    /// Adds the members of an object to its conditions. If a pattern names a field twice, only the last tests of the field count.
    fn object(&mut self, conditions: &mut Conditions) -> Result<(), Malformed> {
        let mut is_empty = true;
        while let Token::Name(name) = self.reader.next()? {
            if name == "$or" {
                conditions.alternatives.push(self.alternatives()?);
            } else {
                self.member(&name, conditions)?;
            }
            is_empty = false;
        }
        if is_empty { Err(self.reader.error("Empty objects are not allowed")) } else { Ok(()) }
    }

    fn alternatives(&mut self) -> Result<Vec<Conditions>, Malformed> {
        self.expect(Token::ListStart, "It must be an Array followed with $or.")?;
        let mut alternatives = Vec::new();
        self.alternatives += 1;
        loop {
            match self.reader.next()? {
                Token::ListEnd => break,
                Token::ObjectStart => {
                    let mut conditions = Conditions::default();
                    self.object(&mut conditions)?;
                    alternatives.push(conditions);
                }
                _ => return Err(self.reader.error("Only JSON object is allowed in array of $or relationship.")),
            }
        }
        self.alternatives -= 1;
        if alternatives.len() < 2 {
            return Err(self.reader.error("There must have at least 2 Objects in $or relationship."));
        }
        Ok(alternatives)
    }

    /// Reads a member. A dot in its name separates levels.
    fn member(&mut self, name: &str, conditions: &mut Conditions) -> Result<(), Malformed> {
        if self.alternatives > 0 && RESERVED.contains(&name) {
            return Err(self
                .reader
                .error(format_args!("{name} is Ruler reserved fieldName which cannot be used inside $or.")));
        }

        let depth = self.path.len();
        let segments: Vec<String> = path_segments(name, depth).map(str::to_owned).collect();
        self.path.extend(segments.iter().cloned());
        let (last, outer) = segments.split_last().expect("a name has a segment");
        let parent = outer.iter().fold(conditions, |outer, segment| outer.objects.entry(segment));

        match self.reader.next()? {
            Token::ObjectStart => self.object(parent.objects.entry(last))?,
            Token::ListStart => *parent.values.entry(last) = self.tests()?,
            _ => return Err(self.reader.error(format_args!("\"{name}\" must be an object or an array"))),
        }
        self.path.truncate(depth);
        Ok(())
    }

    fn tests(&mut self) -> Result<Tests, Malformed> {
        let mut tests = Tests::default();
        loop {
            let test = match self.reader.next()? {
                Token::ListEnd => break,
                Token::ObjectStart => match self.expression()? {
                    Some(test) => test,
                    None => {
                        self.absences.push(self.path.clone());
                        tests.absence = Some(self.absences.len() - 1);
                        continue;
                    }
                },
                Token::Text => Test::text(self.reader.text()?),
                Token::Number(text) => Test::Number(Number::new(text)),
                Token::Word(word) => Test::Word(word),
                _ => return Err(self.reader.error("Match value must be String, number, true, false, or null")),
            };
            tests.any.push(test);
        }
        let is_empty = tests.any.is_empty() && tests.absence.is_none();
        if is_empty { Err(self.reader.error("Empty arrays are not allowed")) } else { Ok(tests) }
    }

    /// Reads a match expression such as `{"prefix": "a"}`. Returns `None` for `{"exists": false}`.
    fn expression(&mut self) -> Result<Option<Test>, Malformed> {
        let Token::Name(name) = self.reader.next()? else {
            return Err(self.reader.error("Match expression name not found"));
        };
        let test = match name.as_str() {
            "exactly" => Test::text(self.text("exact match pattern must be a string")?),
            "prefix" => self.affix("prefix", Test::Prefix, Test::PrefixIgnoreCase)?,
            "suffix" => self.affix("suffix", Test::Suffix, Test::SuffixIgnoreCase)?,
            "equals-ignore-case" => {
                Test::EqualsIgnoreCase(self.text("equals-ignore-case match pattern must be a string")?)
            }
            "wildcard" => {
                let text = self.text("wildcard match pattern must be a string")?;
                self.wildcard(&text)?
            }
            // AWS says "prefix" here.
            "cidr" => Test::Cidr(Block::parse(&self.text("prefix match pattern must be a string")?)?),
            "exists" => {
                let token = self.reader.next()?;
                if !matches!(token, Token::Word("true" | "false")) {
                    return Err(self.reader.error("exists match pattern must be either true or false."));
                }
                self.expect(Token::ObjectEnd, ONE_KEY)?;
                return Ok((token == Token::Word("true")).then_some(Test::Exists));
            }
            "numeric" => {
                self.expect(Token::ListStart, "Value of numeric must be an array.")?;
                let test = self.numeric()?;
                self.expect(Token::ObjectEnd, TOO_MANY)?;
                return Ok(Some(test));
            }
            "anything-but" => {
                let test = Test::AnythingBut(self.anything_but()?);
                self.expect(Token::ObjectEnd, TOO_MANY)?;
                return Ok(Some(test));
            }
            _ => return Err(self.reader.error(format_args!("Unrecognized match type {name}"))),
        };
        self.expect(Token::ObjectEnd, ONE_KEY)?;
        Ok(Some(test))
    }

    /// Reads the value of `prefix` or `suffix`: a string, or `{"equals-ignore-case": text}`.
    fn affix(
        &mut self,
        name: &str,
        exact: fn(String) -> Test,
        ignoring_case: fn(String) -> Test,
    ) -> Result<Test, Malformed> {
        match self.reader.next()? {
            Token::Text => Ok(exact(self.reader.text()?)),
            Token::ObjectStart => {
                match self.reader.next()? {
                    Token::Name(inner) if inner == "equals-ignore-case" => {}
                    Token::Name(inner) => {
                        return Err(self.reader.error(format_args!("Unsupported {name} pattern: {inner}")));
                    }
                    _ => {
                        let name = if name == "prefix" { "Prefix" } else { "Suffix" };
                        return Err(self.reader.error(format_args!("{name} expression name not found")));
                    }
                }
                let text = self.text("equals-ignore-case match pattern must be a string")?;
                self.expect(Token::ObjectEnd, ONE_KEY)?;
                Ok(ignoring_case(text))
            }
            _ => Err(self.reader.error(format_args!("{name} match pattern must be a string"))),
        }
    }

    fn wildcard(&self, text: &str) -> Result<Test, Malformed> {
        Wildcard::parse(text).map(Test::Wildcard).map_err(|reason| self.reader.error(reason))
    }

    /// Reads the value of `anything-but`: a value, a list of values, or an expression with one or more strings.
    fn anything_but(&mut self) -> Result<Vec<Test>, Malformed> {
        match self.reader.next()? {
            Token::ObjectStart => {
                let Token::Name(name) = self.reader.next()? else {
                    return Err(self.reader.error("Anything-But expression name not found"));
                };
                if !["equals-ignore-case", "prefix", "suffix", "wildcard"].contains(&name.as_str()) {
                    return Err(self.reader.error(format_args!("Unsupported anything-but pattern: {name}")));
                }
                let tests = self.excluded_texts(&name)?;
                self.expect(Token::ObjectEnd, TOO_MANY)?;
                Ok(tests)
            }
            Token::ListStart => self.excluded_values(),
            Token::Text => Ok(vec![Test::text(self.reader.text()?)]),
            Token::Number(text) => Ok(vec![Test::Number(self.number(text)?)]),
            _ => Err(self.not_excludable()),
        }
    }

    fn not_excludable(&self) -> Malformed {
        self.reader.error("Value of anything-but must be an array or single string/number value.")
    }

    fn excluded_values(&mut self) -> Result<Vec<Test>, Malformed> {
        let mut tests = Vec::new();
        loop {
            tests.push(match self.reader.next()? {
                Token::ListEnd => break,
                Token::Text => Test::text(self.reader.text()?),
                Token::Number(text) => Test::Number(self.number(text)?),
                _ => return Err(self.reader.error("Inside anything but list, start|null|boolean is not supported.")),
            });
        }

        let numbers = tests.iter().filter(|test| matches!(test, Test::Number(_))).count();
        if tests.is_empty() || numbers != 0 && numbers != tests.len() {
            return Err(self.reader.error(
                "Inside anything but list, either all values are number or string, mixed type is not supported",
            ));
        }
        Ok(tests)
    }

    fn excluded_texts(&mut self, name: &str) -> Result<Vec<Test>, Malformed> {
        match self.reader.next()? {
            Token::ListStart => {}
            Token::Text => return Ok(vec![self.excluded_text(name)?]),
            Token::Number(_) => return Err(self.not_text(name)),
            _ => return Err(self.not_excludable()),
        }

        let mut tests = Vec::new();
        loop {
            match self.reader.next()? {
                Token::ListEnd => return Ok(tests),
                Token::Text => tests.push(self.excluded_text(name)?),
                _ => return Err(self.not_text(name)),
            }
        }
    }

    fn not_text(&self, name: &str) -> Malformed {
        self.reader.error(match name {
            "equals-ignore-case" => {
                "Inside anything-but/equals-ignore-case list, number|start|null|boolean is not supported."
            }
            "wildcard" => "wildcard match pattern must be a string",
            _ => "prefix/suffix match pattern must be a string",
        })
    }

    fn excluded_text(&mut self, name: &str) -> Result<Test, Malformed> {
        let text = self.reader.text()?;
        Ok(match name {
            "equals-ignore-case" => Test::EqualsIgnoreCase(text),
            "wildcard" => return self.wildcard(&text),
            _ if text.is_empty() => return Err(self.reader.error("Null prefix/suffix not allowed")),
            "prefix" => Test::Prefix(text),
            _ => Test::Suffix(text),
        })
    }

    /// `["=", 1]`, or one or two bounds: `[">", 0, "<=", 5]`.
    fn numeric(&mut self) -> Result<Test, Malformed> {
        let operator = match self.reader.next()? {
            Token::Text => self.reader.text()?,
            Token::Number(text) => {
                return Err(self.reader.error(format_args!("Invalid member in numeric match: {text}")));
            }
            Token::Word(word) => {
                return Err(self.reader.error(format_args!("Invalid member in numeric match: {word}")));
            }
            _ => return Err(self.reader.error("Invalid member in numeric match: ")),
        };

        let token = self.reader.next()?;
        // The 0 is a dummy: this only checks that the operator is known.
        if bound(&operator, 0).is_none() {
            return Err(self.reader.error(format_args!("Unrecognized numeric range operator: {operator}")));
        }
        let range = match (token, operator.as_str()) {
            (Token::Number(text), _) => self.bounded(&operator, text)?,
            (_, "=") => return Err(self.reader.error("Value of equals must be numeric")),
            _ => return Err(self.reader.error(format_args!("Value of {operator} must be numeric"))),
        };

        // Only a lower bound can be followed by a second one.
        let is_lower = operator.starts_with('>');
        let range = match self.reader.next()? {
            Token::ListEnd => return Ok(Test::Numeric(range)),
            Token::Text if is_lower => self.upper(range)?,
            Token::Number(text) if is_lower => {
                return Err(self.reader.error(format_args!("Bad value in numeric range: {text}")));
            }
            _ => return Err(self.reader.error(TOO_MANY)),
        };
        self.expect(Token::ListEnd, "Too many terms in numeric range expression")?;
        if range.min > range.max {
            return Err(self.reader.error("Bottom must be less than top"));
        }
        Ok(Test::Numeric(range))
    }

    fn upper(&mut self, lower: Range) -> Result<Range, Malformed> {
        let operator = self.reader.text()?;
        if !operator.starts_with('<') || bound(&operator, 0).is_none() {
            return Err(self.reader.error(format_args!("Bad numeric range operator: {operator}")));
        }
        match self.reader.next()? {
            Token::Number(text) => Ok(Range { min: lower.min, ..self.bounded(&operator, text)? }),
            _ => Err(self.reader.error(format_args!("Value of {operator} must be numeric"))),
        }
    }

    fn bounded(&self, operator: &str, text: String) -> Result<Range, Malformed> {
        let value = self.number(text)?.millionths.expect("the number is in the range");
        Ok(bound(operator, value).expect("the operator is known"))
    }

    fn number(&self, text: String) -> Result<Number, Malformed> {
        let number = Number::new(text);
        match number.millionths {
            Some(_) => Ok(number),
            None => Err(self.reader.error("Value must be between -5.0E9 and 5.0E9, inclusive")),
        }
    }
}

/// Returns the range of an operator, in millionths.
fn bound(operator: &str, value: i64) -> Option<Range> {
    Some(match operator {
        "=" => Range { min: value, max: value },
        ">" => Range { min: value + 1, ..Range::ALL },
        ">=" => Range { min: value, ..Range::ALL },
        "<" => Range { max: value - 1, ..Range::ALL },
        "<=" => Range { max: value, ..Range::ALL },
        _ => return None,
    })
}
