//! AWS's validation. One error message lists every violation of a request, in AWS's words, but without the values of
//! sensitive members.
//!
//! The input is canonical protobuf: its fields are in ascending order, and none is unknown or duplicated.

use super::fields::{self, EMPTY_LIST, Fields, Value};
use super::render;
use crate::constraints::{Length, Text};
use crate::model::{Arity, Kind, Member, Message};
use std::borrow::Cow;
use std::collections::HashSet;
use std::ops::Range;

/// Maximum number of violations in an error text. The rest of the request is not checked, because a request of a
/// megabyte could have a violation in every second byte.
const VIOLATIONS_MAX: usize = 32;
/// Timestamps that every wire can send, in seconds since 1970: the years 1 to 9999.
const TIMES: Range<i64> = -62_135_596_800..253_402_300_800;
/// If the messages have this many bytes, no further violation is added.
const TEXT_BYTES_ENOUGH: usize = 16 * 1024;

/// The parts of a request's JSON that its message cannot hold. Empty for a request in protobuf.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Notes {
    /// Numbers of the outermost lists and maps that are present but empty.
    pub given_empty: Vec<u32>,
    /// Values that their enumeration does not have. In the message, -1 stands for the first one, and -2 for the second one.
    pub unknown_values: Vec<String>,
}

/// The violations of AWS's model by a request. Display gives AWS's text, the message of a ValidationException.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invalid(pub Vec<Violation>);

impl Invalid {
    /// IAM's text: it has no values, and another sentence for a wrong character in a name or path. IAM checks these characters
    /// last.
    #[must_use]
    pub fn text_of_iam(mut self) -> String {
        let sentence = self.0.iter().find_map(Violation::iam_character_message);
        self.0.retain(|violation| violation.iam_character_message().is_none());
        if let Some(sentence) = sentence.filter(|_| self.0.is_empty()) {
            return sentence;
        }
        for violation in self.0.iter_mut().filter(|violation| violation.value.starts_with("Value '")) {
            violation.value = render::value(None);
        }
        self.to_string()
    }
}

impl Violation {
    /// IAM's text for a name or path with a wrong character.
    fn iam_character_message(&self) -> Option<String> {
        let rule = match self.constraint.strip_prefix("Member must satisfy regular expression pattern: ")? {
            r"[\w+=,.@-]+" => "contain only alphanumeric characters and/or the following: +=,.@_-",
            r"(\u002F)|(\u002F[\u0021-\u007E]+\u002F)" => {
                "begin and end with / and contain only alphanumeric characters and/or / characters."
            }
            _ => return None,
        };
        Some(format!("The specified value for {} is invalid. It must {rule}", self.member))
    }
}

/// One violation of AWS's model.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    /// The path of the member in AWS's messages: `tags.2.member.tagKey`.
    pub member: String,
    /// The violated constraint.
    pub constraint: String,
    /// `Value 'x'`, `Value null`, or `Value` alone for a sensitive member.
    value: String,
}

/// Bytes that are not the canonical protobuf of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct NotCanonical;

impl std::fmt::Display for Invalid {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let plural = if self.0.len() == 1 { "" } else { "s" };
        write!(f, "{} validation error{plural} detected: ", self.0.len())?;
        for (at, Violation { member, constraint, value }) in self.0.iter().enumerate() {
            let separator = if at == 0 { "" } else { "; " };
            write!(f, "{separator}{value} at '{member}' failed to satisfy constraint: {constraint}")?;
        }
        Ok(())
    }
}

/// Checks a request against AWS's model. The inner result is the verdict.
///
/// # Errors
/// [`NotCanonical`] if the bytes are not canonical. The request may then still be valid.
pub(crate) fn check(message: &Message, bytes: &[u8], notes: &Notes) -> Result<Result<(), Invalid>, NotCanonical> {
    let mut check = Check { violations: Vec::new(), text_bytes: 0, notes, depth: 0 };
    check.message(message, bytes)?;
    Ok(if check.violations.is_empty() { Ok(()) } else { Err(Invalid(check.violations)) })
}

struct Check<'n> {
    violations: Vec<Violation>,
    /// The total length of their messages.
    text_bytes: usize,
    notes: &'n Notes,
    depth: u32,
}

impl Check<'_> {
    fn message(&mut self, message: &Message, bytes: &[u8]) -> Result<(), NotCanonical> {
        let mut fields = Fields::of(bytes);
        for member in message.members {
            let is_given = match &member.arity {
                Arity::One => match fields.take(member.number) {
                    Some(value) => {
                        self.single_value(member, value)?;
                        true
                    }
                    None => false,
                },
                Arity::List(length) => self.list(member, length, &mut fields)?,
                Arity::Map(length, keys) => self.map(member, length, keys, &mut fields)?,
            };
            if member.is_required && !is_given {
                self.fail(member, "Value null".to_owned(), "Member must not be null".to_owned());
            }
        }

        // Skip the markers of empty lists, which follow all members. Any other field that is left is not canonical.
        for list in message.members.iter().filter(|member| member.notes_empty) {
            fields.take(EMPTY_LIST + list.number);
        }
        if fields.is_done() { Ok(()) } else { Err(NotCanonical) }
    }

    fn single_value(&mut self, member: &Member, value: Value<'_>) -> Result<(), NotCanonical> {
        match (member.kind, value) {
            (Kind::Text(constraint), Value::Bytes(bytes)) => {
                let text = text(bytes)?;
                let shown = (!constraint.is_sensitive).then_some(text);
                self.fail_each(member, constraint.failures(text), || render::value(shown));
            }
            (Kind::Blob(constraint), Value::Bytes(bytes)) => {
                let shown = || (!constraint.is_sensitive).then(|| render::blob(bytes.len()));
                self.fail_each(member, constraint.length.failures(bytes.len()), || render::value(shown().as_deref()));
            }
            // prost would truncate this to 32 bits, so the check would not see the value that the service gets.
            (Kind::Integer(_) | Kind::Enumeration(_), Value::Number(_)) if i32::try_from(value.number()).is_err() => {
                return Err(NotCanonical);
            }
            (Kind::Integer(constraint) | Kind::Long(constraint), Value::Number(_)) => {
                let number = value.number();
                self.fail_each(member, constraint.failures(number), || render::value(Some(&number.to_string())));
            }
            (Kind::Enumeration(names), Value::Number(_)) => {
                let shown = self.enum_name(names, value.number());
                if !is_enum_name(names, &shown) {
                    self.fail(member, render::value(Some(&shown)), render::value_set(names));
                }
            }
            (Kind::Structure(message), Value::Bytes(bytes)) => {
                self.structure(name_in_errors(member), message, bytes)?
            }
            (Kind::Time, Value::Bytes(_)) => {
                let (seconds, nanos) = value.time().ok_or(NotCanonical)?;
                if !TIMES.contains(&seconds) || !(0..1_000_000_000).contains(&nanos) {
                    let constraint = "Member must be a time in the years 1 to 9999".to_owned();
                    self.fail(member, render::value(Some(&seconds.to_string())), constraint);
                }
            }
            (Kind::Double | Kind::Truth, Value::Number(_)) => {}
            _ => return Err(NotCanonical),
        }
        Ok(())
    }

    /// Checks a nested message, and prefixes its violations with `path`.
    fn structure(&mut self, path: String, message: &Message, bytes: &[u8]) -> Result<(), NotCanonical> {
        let first = self.violations.len();
        self.depth += 1;
        self.message(message, bytes)?;
        self.depth -= 1;
        for violation in &mut self.violations[first..] {
            violation.member = format!("{path}.{}", violation.member);
        }
        Ok(())
    }

    /// Checks a list and skips its fields. Returns true if it is present.
    fn list(&mut self, member: &Member, length: &Length, fields: &mut Fields<'_>) -> Result<bool, NotCanonical> {
        let mut entries = fields.clone();
        let count = fields.take_all(member.number).map(|value| count(member.kind, value)).sum();
        if count == 0 && !self.is_given_empty(member) {
            return Ok(false);
        }

        let entries = entries.take_all(member.number);
        match member.kind {
            Kind::Structure(message) => {
                // AWS's Java classes render structures. Their text is omitted here.
                let shown = || (count == 0).then(|| "[]".to_owned());
                if self.check_length(member, length, count, shown) {
                    self.structures(member, message, entries)?;
                }
            }
            Kind::Text(each) => {
                let texts = entries.map(entry_text).collect::<Result<Vec<_>, _>>()?;
                let shown = || (!each.is_sensitive).then(|| render::list(&texts));
                if self.check_length(member, length, count, shown) && texts.iter().any(|text| !each.accepts(text)) {
                    self.fail(member, render::value(shown().as_deref()), render::each(&each.all()));
                }
            }
            Kind::Enumeration(names) => {
                let texts: Vec<_> =
                    entries.flat_map(Value::numbers).map(|value| self.enum_name(names, value.number())).collect();
                let shown = || Some(render::list(&texts));
                if self.check_length(member, length, count, shown)
                    && !texts.iter().all(|text| is_enum_name(names, text))
                {
                    self.fail(member, render::value(shown().as_deref()), render::each(&[render::value_set(names)]));
                }
            }
            _ => {} // Lists of other kinds have no constraints. The generator refuses such a list.
        }
        Ok(true)
    }

    fn structures<'a>(
        &mut self,
        member: &Member,
        message: &Message,
        entries: impl Iterator<Item = Value<'a>>,
    ) -> Result<(), NotCanonical> {
        for (at, entry) in entries.enumerate() {
            let Value::Bytes(bytes) = entry else { return Err(NotCanonical) };
            self.structure(format!("{}.{}.member", name_in_errors(member), at + 1), message, bytes)?;
            if self.is_full() {
                break;
            }
        }
        Ok(())
    }

    /// Checks a map and removes it from the fields. Returns true if the request contains it.
    fn map(
        &mut self,
        member: &Member,
        length: &Length,
        keys: &Text,
        fields: &mut Fields<'_>,
    ) -> Result<bool, NotCanonical> {
        let entries = fields.take_all(member.number).map(|field| {
            if !fields::is_entry(field) {
                return Err(NotCanonical);
            }
            let (key, value) = fields::entry(field);
            Ok((entry_text(key)?, value))
        });
        let entries = entries.collect::<Result<Vec<_>, _>>()?;
        if entries.is_empty() && !self.is_given_empty(member) {
            return Ok(false);
        }

        // Duplicate keys are not canonical: prost keeps only the last entry.
        let mut seen_keys = HashSet::new();
        if entries.len() > 1 && !entries.iter().all(|(key, _)| seen_keys.insert(*key)) {
            return Err(NotCanonical);
        }

        let is_sensitive = matches!(member.kind, Kind::Text(each) if each.is_sensitive);
        let shown = || (!is_sensitive).then(|| render::map(entries.iter().map(|(key, value)| (*key, value.text()))));
        if !self.check_length(member, length, entries.len(), shown) {
            return Ok(true);
        }

        if entries.iter().any(|(key, _)| !keys.accepts(key)) {
            self.fail(member, render::value(shown().as_deref()), render::each_key(&keys.all()));
        }
        for (key, value) in &entries {
            match (member.kind, value) {
                (Kind::Text(each), value) if !each.accepts(entry_text(*value)?) => {
                    self.fail(member, render::value(shown().as_deref()), render::each_value(&each.all()));
                    break;
                }
                (Kind::Structure(message) | Kind::Items(message), Value::Bytes(bytes)) => {
                    self.structure(format!("{}.{key}.member", name_in_errors(member)), message, bytes)?;
                }
                _ => {} // No map of another kind has a constraint. The generator refuses such a map.
            }
        }
        Ok(true)
    }

    /// Checks the length of a list or map. Returns true if it is valid. Only then do callers check the entries.
    fn check_length(
        &mut self,
        member: &Member,
        length: &Length,
        count: usize,
        shown: impl Fn() -> Option<String>,
    ) -> bool {
        let failures = length.failures(count);
        let is_valid = failures.is_empty();
        self.fail_each(member, failures, || render::value(shown().as_deref()));
        is_valid
    }

    fn is_given_empty(&self, member: &Member) -> bool {
        self.depth == 0 && self.notes.given_empty.contains(&member.number)
    }

    /// Returns the text of an enumeration's value: AWS's string, the unknown string in the JSON, or else the number.
    fn enum_name(&self, names: &'static [&'static str], number: i64) -> Cow<'static, str> {
        let known = usize::try_from(number).ok().and_then(|at| names.get(at)).filter(|name| !name.is_empty());
        // -1 is the index 0 of `unknown_values`, -2 the index 1, and so on.
        let unknown = || self.notes.unknown_values.get(usize::try_from(-1 - number).ok()?);
        match known {
            Some(name) => Cow::Borrowed(name),
            None => Cow::Owned(unknown().cloned().unwrap_or_else(|| number.to_string())),
        }
    }

    fn fail_each(&mut self, member: &Member, constraints: Vec<String>, value: impl Fn() -> String) {
        for constraint in constraints {
            self.fail(member, value(), constraint);
        }
    }

    fn is_full(&self) -> bool {
        self.violations.len() >= VIOLATIONS_MAX || self.text_bytes >= TEXT_BYTES_ENOUGH
    }

    fn fail(&mut self, member: &Member, value: String, constraint: String) {
        if self.is_full() {
            return;
        }
        self.text_bytes += value.len() + constraint.len();
        self.violations.push(Violation { member: name_in_errors(member), constraint, value });
    }
}

/// Returns the spelling of a member in AWS's messages: `keyId` for `KeyId`.
fn name_in_errors(member: &Member) -> String {
    let mut name = member.name.to_owned();
    name[..1].make_ascii_lowercase();
    name
}

fn text(bytes: &[u8]) -> Result<&str, NotCanonical> {
    std::str::from_utf8(bytes).map_err(|_| NotCanonical)
}

fn entry_text(entry: Value<'_>) -> Result<&str, NotCanonical> {
    match entry {
        Value::Bytes(bytes) => text(bytes),
        Value::Number(_) => Err(NotCanonical),
    }
}

/// Returns true if an enumeration has the value. An empty name stands for a number without a value.
fn is_enum_name(names: &[&str], text: &str) -> bool {
    !text.is_empty() && names.contains(&text)
}

/// Returns the number of entries in a field of a list.
fn count(kind: Kind, field: Value<'_>) -> usize {
    match kind {
        Kind::Enumeration(_) => field.numbers().count(),
        Kind::Double => field.doubles().count(),
        _ => 1,
    }
}
