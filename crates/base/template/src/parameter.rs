//! The parameters of a template, and their constraints.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/parameters-section-structure.html>

use crate::document::{Entry, Node};
use crate::limits::PATTERN_BYTES_MAX;
use crate::value::Value;
use crate::{Declaration, Problem};
use regex::{Regex, RegexBuilder};
use std::collections::{BTreeMap, BTreeSet};

/// Stands in for a missing `/cdk-bootstrap/…/version`, and is high enough for the CDK's rule against old versions. The
/// bootstrap stack is not needed: it holds assets, which no supported type has.
const CDK_BOOTSTRAP_VERSION: &str = "1000";

/// A parameter's declaration.
pub(crate) struct Parameter {
    pub(crate) declared: Declaration,
    line: usize,
    form: Form,
    /// True if the given value is the name of a parameter in Parameter Store, which has the real value.
    is_stored: bool,

    allowed_values: Option<BTreeSet<String>>,
    allowed_pattern: Option<Regex>,
    /// `MinLength` and `MaxLength`.
    lengths: Bounds,
    /// `MinValue` and `MaxValue`.
    numbers: Bounds,
    /// `ConstraintDescription`, which replaces the message of a violated constraint.
    constraint: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Text,
    Number,
    Texts,
    Numbers,
    /// The name of a parameter that exists in Parameter Store.
    Name,
}

/// An inclusive range in which either end is optional.
#[derive(Clone, Copy, Default)]
struct Bounds {
    min: Option<f64>,
    max: Option<f64>,
}

impl Bounds {
    fn contains(self, number: f64) -> bool {
        self.min.is_none_or(|min| number >= min) && self.max.is_none_or(|max| number <= max)
    }
}

impl Parameter {
    /// Reads a declaration.
    ///
    /// # Errors
    /// If a type or member is unknown.
    pub(crate) fn read(entry: Entry) -> Result<Self, Problem> {
        let Entry { line, name, value } = entry;
        let mut parameter = Self {
            declared: Declaration { name, ..Declaration::default() },
            line,
            form: Form::Text,
            is_stored: false,

            allowed_values: None,
            allowed_pattern: None,
            lengths: Bounds::default(),
            numbers: Bounds::default(),
            constraint: None,
        };

        for Entry { line, name, value } in value.entries()? {
            match name.as_str() {
                "Type" => {
                    parameter.declared.kind = value.text()?;
                    (parameter.form, parameter.is_stored) = form(line, &parameter.declared.kind)?;
                }
                "Default" => parameter.declared.default = Some(default(value)?),
                "NoEcho" => parameter.declared.is_secret = crate::property::flag(&value.text()?) == Some(true),
                "AllowedValues" => {
                    parameter.declared.allowed_values = value.texts()?;
                    parameter.allowed_values = Some(parameter.declared.allowed_values.iter().cloned().collect());
                }
                "AllowedPattern" => parameter.allowed_pattern = Some(pattern(value)?),
                "MinLength" => parameter.lengths.min = Some(number(value)?),
                "MaxLength" => parameter.lengths.max = Some(number(value)?),
                "MinValue" => parameter.numbers.min = Some(number(value)?),
                "MaxValue" => parameter.numbers.max = Some(number(value)?),
                "ConstraintDescription" => parameter.constraint = Some(value.text()?),
                "Description" => parameter.declared.description = value.text().ok(),
                _ => return Err(Problem::new(line, format!("a parameter has no member {name}"))),
            }
        }
        if parameter.declared.kind.is_empty() { Err(Problem::new(line, "Type is missing")) } else { Ok(parameter) }
    }

    /// The parts of the declaration that can reveal something about the value, by name. A missing `NoEcho` is one.
    pub(crate) fn constraints(&self) -> impl Iterator<Item = (&'static str, String)> {
        let all = [
            ("Type", Some(self.declared.kind.clone())),
            ("NoEcho", (!self.declared.is_secret).then(String::new)),
            ("AllowedValues", self.allowed_values.as_ref().map(|values| format!("{values:?}"))),
            ("AllowedPattern", self.allowed_pattern.as_ref().map(Regex::to_string)),
            ("MinLength", self.lengths.min.as_ref().map(f64::to_string)),
            ("MaxLength", self.lengths.max.as_ref().map(f64::to_string)),
            ("MinValue", self.numbers.min.as_ref().map(f64::to_string)),
            ("MaxValue", self.numbers.max.as_ref().map(f64::to_string)),
        ];
        all.into_iter().filter_map(|(name, value)| Some((name, value?)))
    }

    /// The name that has to be read from Parameter Store.
    pub(crate) fn stored_name<'a>(&'a self, given: Option<&'a str>) -> Option<&'a str> {
        given.or(self.declared.default.as_deref()).filter(|_| self.is_stored)
    }

    /// The members of a list that is not in Parameter Store and not secret.
    pub(crate) fn members<'a>(&'a self, given: Option<&'a str>) -> Option<Vec<&'a str>> {
        let is_usable = self.is_list() && !self.is_stored && !self.declared.is_secret;
        given.or(self.declared.default.as_deref()).filter(|_| is_usable).map(|text| self.parts(text))
    }

    /// The given value, or the default. `stored` has the values of Parameter Store.
    ///
    /// # Errors
    /// If there is none, or if it is not allowed. The error does not contain the value.
    pub(crate) fn value(&self, given: Option<&str>, stored: &BTreeMap<String, String>) -> Result<Value, Problem> {
        let problem = |text: &str| Problem::new(self.line, text).within(&self.declared.name);
        let text = given.or(self.declared.default.as_deref());
        let mut text = text.ok_or_else(|| {
            problem(&format!("the parameter has no value; give it with --parameter {}=...", self.declared.name))
        })?;

        // For a value in Parameter Store, the constraints apply to its name.
        let checked = if self.is_stored { vec![text] } else { self.parts(text) };
        if let Some(reason) = checked.iter().find_map(|part| self.violated_constraint(part)) {
            return Err(problem(self.constraint.as_deref().unwrap_or(&reason)));
        }

        if self.is_stored {
            let is_bootstrap = text.starts_with("/cdk-bootstrap/") && text.ends_with("/version");
            let value = stored.get(text).map(String::as_str).or(is_bootstrap.then_some(CDK_BOOTSTRAP_VERSION));
            let name = if self.declared.is_secret { "of this name" } else { text };
            let value = value.ok_or_else(|| problem(&format!("Parameter Store has no parameter {name}")))?;
            text = if self.form == Form::Name { text } else { value };
        }

        let mut values = self.parts(text).into_iter().map(Value::text);
        Ok(match self.is_list() {
            true => Value::List(values.collect()),
            false => values.next().expect("a text is one part"),
        })
    }

    fn is_list(&self) -> bool {
        matches!(self.form, Form::Texts | Form::Numbers)
    }

    fn parts<'a>(&self, text: &'a str) -> Vec<&'a str> {
        if self.is_list() { text.split(',').map(str::trim).collect() } else { vec![text] }
    }

    fn violated_constraint(&self, part: &str) -> Option<String> {
        if matches!(self.form, Form::Number | Form::Numbers) {
            match part.parse::<f64>() {
                Ok(number) if self.numbers.contains(number) => {}
                Ok(_) => return Some("the number is out of range".to_owned()),
                Err(_) => return Some("the value is not a number".to_owned()),
            }
        }

        let length = u32::try_from(part.chars().count()).unwrap_or(u32::MAX);
        if !self.lengths.contains(length.into()) {
            return Some("the value is too short or too long".to_owned());
        }
        if self.allowed_pattern.as_ref().is_some_and(|pattern| !pattern.is_match(part)) {
            return Some("the value does not match AllowedPattern".to_owned());
        }
        let allowed = self.allowed_values.as_ref()?;
        let all = || allowed.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
        (!allowed.contains(part)).then(|| format!("the value is not one of {}", all()))
    }
}

/// The form of a type's values, and whether they are in Parameter Store.
fn form(line: usize, name: &str) -> Result<(Form, bool), Problem> {
    let stored = name.strip_prefix("AWS::SSM::Parameter::Value<").and_then(|inner| inner.strip_suffix('>'));
    match (stored.unwrap_or(name), stored.is_some()) {
        ("String", is_stored) => Ok((Form::Text, is_stored)),
        ("CommaDelimitedList" | "List<String>", is_stored) => Ok((Form::Texts, is_stored)),
        ("Number", false) => Ok((Form::Number, false)),
        ("List<Number>", false) => Ok((Form::Numbers, false)),
        ("AWS::SSM::Parameter::Name", false) => Ok((Form::Name, true)),
        _ => Err(Problem::new(line, format!("parameters of the type {name} are not supported"))),
    }
}

fn default(node: Node) -> Result<String, Problem> {
    let line = node.line;
    let text = match Value::literal(node) {
        Value::List(list) => {
            list.into_iter().map(Value::into_text).collect::<Result<Vec<_>, _>>().map(|all| all.join(","))
        }
        value => value.into_text(),
    };
    text.map_err(|problem| problem.or_line(line).within("Default"))
}

/// Compiles a pattern of Java, whose classes `\w`, `\d` and `\s` have only ASCII characters.
fn pattern(node: Node) -> Result<Regex, Problem> {
    let line = node.line;
    let text = node.text()?;
    let mut ascii = String::new();
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        let escaped = if character == '\\' { characters.next() } else { None };
        let class = match escaped.map(|letter| letter.to_ascii_lowercase()) {
            Some('w') => "word",
            Some('d') => "digit",
            Some('s') => "space",
            _ => {
                ascii.extend(std::iter::once(character).chain(escaped));
                continue;
            }
        };
        let not = if escaped.is_some_and(char::is_uppercase) { "^" } else { "" };
        ascii += &format!("[[:{not}{class}:]]");
    }

    let reason = |cause| match cause {
        regex::Error::CompiledTooBig(_) => format!("needs more than the limit of {PATTERN_BYTES_MAX} bytes"),
        _ => "is invalid, or has a look-around or a backreference, which are not supported".to_owned(),
    };
    let built = RegexBuilder::new(&format!("^(?:{ascii})$")).size_limit(PATTERN_BYTES_MAX).build();
    built.map_err(|cause| Problem::new(line, format!("AllowedPattern {}", reason(cause))))
}

fn number(node: Node) -> Result<f64, Problem> {
    let line = node.line;
    node.text()?.parse().map_err(|_| Problem::new(line, "a number is expected"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn given(declaration: &str, given: Option<&str>) -> String {
        let entries = Node::parse(&format!("P: {declaration}")).and_then(Node::entries).expect("YAML");
        let parameter = entries.into_iter().next().map(Parameter::read).expect("an entry");
        let stored = BTreeMap::from([("/stored".to_owned(), "a,b".to_owned())]);
        match parameter.and_then(|parameter| parameter.value(given, &stored)) {
            Ok(Value::Scalar { text, .. }) => text,
            Ok(Value::List(list)) => format!("{} values", list.len()),
            Ok(Value::Map(_) | Value::Absent | Value::Unknown) => unreachable!("parameters are texts and lists"),
            Err(problem) => problem.text,
        }
    }

    #[test]
    fn a_parameter_takes_the_values_that_it_declares() {
        for (declaration, value, expected) in [
            ("{Type: String, Default: a}", None, "a"),
            ("{Type: String, Default: a}", Some("b"), "b"),
            ("{Type: String}", None, "P: the parameter has no value; give it with --parameter P=..."),
            ("{Type: String, AllowedValues: [a, b]}", Some("c"), "P: the value is not one of a, b"),
            ("{Type: String, AllowedPattern: '[a-z]+'}", Some("a1"), "P: the value does not match AllowedPattern"),
            ("{Type: String, AllowedPattern: '[a-z]+'}", Some("ab"), "ab"),
            ("{Type: String, MinLength: 2}", Some("é"), "P: the value is too short or too long"),
            ("{Type: String, MaxLength: 2, ConstraintDescription: two}", Some("abc"), "P: two"),
            ("{Type: Number, MinValue: 1, MaxValue: 9}", Some("7"), "7"),
            ("{Type: Number, MinValue: 1, MaxValue: 9}", Some("10"), "P: the number is out of range"),
            ("{Type: Number}", Some("x"), "P: the value is not a number"),
            ("{Type: CommaDelimitedList}", Some("a, b"), "2 values"),
            ("{Type: List<Number>, Default: '1,2,3'}", None, "3 values"),
            ("{Type: 'AWS::EC2::VPC::Id'}", None, "parameters of the type AWS::EC2::VPC::Id are not supported"),
            (r"{Type: String, AllowedPattern: '^[\w.-]{1,900}$'}", Some("a.b_1"), "a.b_1"),
            (r"{Type: String, AllowedPattern: '\w'}", Some("é"), "P: the value does not match AllowedPattern"),
            (r"{Type: String, AllowedPattern: '\\d\S\p{L}'}", Some(r"\d-é"), r"\d-é"),
            ("{Type: String, Default: null}", None, "Default: a text is expected, and null without quotes is null"),
            ("{Type: 'AWS::SSM::Parameter::Value<String>'}", Some("/stored"), "a,b"),
            ("{Type: 'AWS::SSM::Parameter::Value<List<String>>'}", Some("/stored"), "2 values"),
            ("{Type: 'AWS::SSM::Parameter::Name'}", Some("/stored"), "/stored"),
            ("{Type: 'AWS::SSM::Parameter::Name'}", Some("/other"), "P: Parameter Store has no parameter /other"),
            ("{Default: a}", None, "Type is missing"),
            ("{Type: String, Echo: a}", None, "a parameter has no member Echo"),
        ] {
            assert_eq!(given(declaration, value), expected, "{declaration}");
        }
    }
}
