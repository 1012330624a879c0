//! Converts AWS JSON 1.1 in requests to protobuf.
//!
//! The reader is strict where a client's mistake could pass unnoticed (duplicate keys, wrong types, depth). It is
//! lenient where AWS is: unknown members are ignored, and null means absent. A [`DecodeError`] never contains data from
//! the request.

use super::check::Notes;
use super::fields::{EMPTY_LIST, ENTRY_KEY, ENTRY_VALUE, begin_bytes, end_bytes, put_bytes, put_double, put_number};
use super::safeguard;
use crate::model::{Arity, Kind, Member, Message};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use std::borrow::Cow;

/// Maximum nesting depth of objects and lists.
pub const DEPTH_MAX: u32 = 32;

/// The first second after the year 9999, the upper bound of a timestamp.
const TIME_END: f64 = 253_402_300_800.0;
/// The first second of the year 1.
const TIME_BEGIN: f64 = -62_135_596_800.0;

/// The reason why JSON is not a valid message. Clients get a SerializationException.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DecodeError {
    /// Not JSON, or not UTF-8.
    Malformed,
    /// Nested deeper than [`DEPTH_MAX`].
    TooDeep,
    /// An object has the same key twice.
    DuplicateKey,
    /// A value does not fit the type of its member.
    WrongType(String),
}

impl std::fmt::Display for DecodeError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Malformed => f.write_str("The request body is not valid JSON"),
            Self::TooDeep => write!(f, "The request body is nested deeper than {DEPTH_MAX} levels"),
            Self::DuplicateKey => f.write_str("The request body has an object with a duplicate key"),
            Self::WrongType(text) => f.write_str(text),
        }
    }
}

impl std::error::Error for DecodeError {}

/// Reads a request or response as canonical protobuf, with notes on what only its JSON contains. An empty body is an
/// empty object.
///
/// # Errors
/// See [`DecodeError`].
pub fn read_json(message: &'static Message, body: &[u8]) -> Result<(Vec<u8>, Notes), DecodeError> {
    read_guarded_json(message, &[], body)
}

/// As [`read_json`], and rejects an unknown member that resembles one of [`crate::Model::SAFEGUARDS`].
pub(crate) fn read_guarded_json(
    message: &'static Message,
    safeguards: &'static [&'static str],
    body: &[u8],
) -> Result<(Vec<u8>, Notes), DecodeError> {
    let body = if body.trim_ascii().is_empty() { b"{}" } else { body };
    let mut reader = Reader { out: Vec::with_capacity(body.len()), safeguards, ..Reader::default() };
    let mut json = serde_json::Deserializer::from_slice(body);
    let root = Slot { reader: &mut reader, expected: Expected::Structure(message), number: None };
    let result = root.deserialize(&mut json).and_then(|_| json.end());
    match result {
        Ok(()) => Ok((reader.out, reader.notes)),
        Err(_) => Err(reader.error.unwrap_or(DecodeError::Malformed)),
    }
}

#[derive(Default)]
struct Reader {
    out: Vec<u8>,
    /// A stack with the members of all objects that are still being read.
    member_starts: Vec<MemberStart>,
    safeguards: &'static [&'static str],
    notes: Notes,
    depth: u32,
    /// The first error. serde's own error would contain data from the request.
    error: Option<DecodeError>,
}

/// Where the protobuf of a member starts in [`Reader::out`].
struct MemberStart {
    number: u32,
    offset: usize,
}

/// The expected type of the next JSON value.
#[derive(Clone, Copy)]
enum Expected {
    Structure(&'static Message),
    List(&'static Member),
    Map(&'static Member),
    /// The list in a map's value, which is its only member.
    Items(&'static Member),
    /// A string, number or other simple value.
    Scalar(Kind),
    /// A map's value. AWS also accepts numbers and booleans as text here.
    LooseText,
    /// Any value, because the member is unknown.
    Ignored,
}

/// Whether a value is present. Null means that the member is absent.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Presence {
    Null,
    Empty,
    Value,
}

/// The position of the next JSON value in the message.
struct Slot<'r> {
    reader: &'r mut Reader,
    expected: Expected,
    /// The number of the value's field. `None` for the outermost message, and for lists and maps, whose entries have the number.
    number: Option<u32>,
}

impl Expected {
    fn of(member: &'static Member) -> Self {
        match member.arity {
            Arity::One => Self::entry(member.kind),
            Arity::List(_) => Self::List(member),
            Arity::Map(..) => Self::Map(member),
        }
    }

    fn entry(kind: Kind) -> Self {
        match kind {
            Kind::Structure(message) => Self::Structure(message),
            Kind::Items(message) => Self::Items(&message.members[0]),
            scalar => Self::Scalar(scalar),
        }
    }
}

impl Reader {
    fn reject<E: Error>(&mut self, error: DecodeError) -> E {
        self.error.get_or_insert(error);
        E::custom("refused")
    }

    fn wrong_type<E: Error>(&mut self, text: impl Into<String>) -> E {
        self.reject(DecodeError::WrongType(text.into()))
    }

    fn enter<E: Error>(&mut self) -> Result<(), E> {
        self.depth += 1;
        if self.depth > DEPTH_MAX { Err(self.reject(DecodeError::TooDeep)) } else { Ok(()) }
    }

    fn leave(&mut self) {
        self.depth -= 1;
    }

    /// Rejects an object that has a key twice.
    fn check_keys<E: Error>(&mut self, mut keys: Vec<Cow<'_, str>>) -> Result<(), E> {
        keys.sort_unstable();
        if keys.windows(2).any(|pair| pair[0] == pair[1]) {
            return Err(self.reject(DecodeError::DuplicateKey));
        }
        Ok(())
    }

    /// Rejects the key of an unknown member if it is meant as a safeguard.
    fn check_unknown<E: Error>(&mut self, key: &str) -> Result<(), E> {
        match self.safeguards.iter().find(|name| safeguard::resembles(key, name)) {
            Some(name) => Err(self.wrong_type(format!("The member {name} is misspelt, or in the wrong place"))),
            None => Ok(()),
        }
    }

    /// Sorts the bytes of `member_starts[first..]` by field number, as the canonical form requires, and pops them.
    fn sort_members(&mut self, first: usize) {
        let members = &self.member_starts[first..];
        if !members.is_sorted_by_key(|member| member.number) {
            let mut fields = Vec::with_capacity(members.len());
            for (index, member) in members.iter().enumerate() {
                // Each member ends where the next one begins.
                let end = members.get(index + 1).map_or(self.out.len(), |next| next.offset);
                fields.push((member.number, &self.out[member.offset..end]));
            }
            fields.sort_unstable_by_key(|(number, _)| *number);

            let sorted: Vec<u8> = fields.into_iter().flat_map(|(_, bytes)| bytes).copied().collect();
            self.out[members[0].offset..].copy_from_slice(&sorted);
        }
        self.member_starts.truncate(first);
    }
}

impl Slot<'_> {
    fn structure<'de, A: MapAccess<'de>>(self, message: &'static Message, mut map: A) -> Result<Presence, A::Error> {
        let Slot { reader, number, .. } = self;
        let start = number.map(|number| begin_bytes(&mut reader.out, number));
        let first = reader.member_starts.len();
        let mut seen_members = 0_u64; // one bit for each member that was present
        let mut unknown_keys = Vec::new();

        while let Some(key) = map.next_key_seed(KeySeed)? {
            let Some((at, member)) = message.member(&key) else {
                reader.check_unknown(&key)?;
                map.next_value_seed(Slot { reader: &mut *reader, expected: Expected::Ignored, number: None })?;
                unknown_keys.push(key);
                continue;
            };
            if seen_members & 1 << at != 0 {
                return Err(reader.reject(DecodeError::DuplicateKey));
            }
            seen_members |= 1 << at;

            reader.member_starts.push(MemberStart { number: member.number, offset: reader.out.len() });
            let slot = Slot { reader: &mut *reader, expected: Expected::of(member), number: Some(member.number) };
            if map.next_value_seed(slot)? == Presence::Empty && reader.depth == 1 {
                reader.notes.given_empty.push(member.number);
            }
        }

        reader.check_keys(unknown_keys)?;
        reader.sort_members(first);

        // Protobuf has no empty lists. In the outermost message, marker fields after all members stand for them.
        if reader.depth == 1 && !reader.notes.given_empty.is_empty() {
            let emptied = message
                .members
                .iter()
                .filter(|member| member.notes_empty && reader.notes.given_empty.contains(&member.number));
            emptied.for_each(|member| put_number(&mut reader.out, EMPTY_LIST + member.number, 1));
        }
        if let Some(start) = start {
            end_bytes(&mut reader.out, start);
        }
        Ok(Presence::Value)
    }

    fn map<'de, A: MapAccess<'de>>(self, member: &'static Member, mut map: A) -> Result<Presence, A::Error> {
        let reader = self.reader;
        let mut keys = Vec::new();
        while let Some(key) = map.next_key_seed(KeySeed)? {
            let start = begin_bytes(&mut reader.out, member.number);
            put_bytes(&mut reader.out, ENTRY_KEY, key.as_bytes());
            let expected = match Expected::entry(member.kind) {
                Expected::Scalar(Kind::Text(_)) => Expected::LooseText,
                other => other,
            };
            let value = Slot { reader: &mut *reader, expected, number: Some(ENTRY_VALUE) };
            if map.next_value_seed(value)? == Presence::Null {
                return Err(reader.wrong_type(unexpected_null(expected)));
            }
            end_bytes(&mut reader.out, start);
            keys.push(key);
        }

        let presence = if keys.is_empty() { Presence::Empty } else { Presence::Value };
        reader.check_keys(keys)?;
        Ok(presence)
    }

    fn ignored_object<'de, A: MapAccess<'de>>(self, mut map: A) -> Result<Presence, A::Error> {
        let reader = self.reader;
        let mut keys = Vec::new();
        while let Some(key) = map.next_key_seed(KeySeed)? {
            reader.check_unknown(&key)?;
            map.next_value_seed(Slot { reader: &mut *reader, expected: Expected::Ignored, number: None })?;
            keys.push(key);
        }
        reader.check_keys(keys)?;
        Ok(Presence::Value)
    }

    /// Reads the entries of a list, each as its own field.
    fn list<'de, A: SeqAccess<'de>>(self, expected: Expected, number: u32, mut list: A) -> Result<Presence, A::Error> {
        let reader = self.reader;
        let mut presence = Presence::Empty;
        while let Some(entry) = list.next_element_seed(Slot { reader: &mut *reader, expected, number: Some(number) })? {
            if entry == Presence::Null && !matches!(expected, Expected::Ignored) {
                return Err(reader.wrong_type(unexpected_null(expected)));
            }
            presence = Presence::Value;
        }
        Ok(presence)
    }

    /// Writes a simple value that is text in JSON.
    fn text(&mut self, kind: Kind, text: &str) -> Result<(), String> {
        let out = &mut self.reader.out;
        let number = self.number.unwrap_or_default();
        match kind {
            Kind::Text(_) => put_bytes(out, number, text.as_bytes()),
            Kind::Enumeration(names) => match names.iter().position(|name| !text.is_empty() && *name == text) {
                Some(value) => put_number(out, number, value as u64),
                None => {
                    let unknown = &mut self.reader.notes.unknown_values;
                    unknown.push(text.to_owned());
                    // The n-th unknown value is written as -n, so that validation can quote it from the notes.
                    put_number(out, number, 0_u64.wrapping_sub(unknown.len() as u64));
                }
            },
            Kind::Blob(_) => {
                let start = begin_bytes(out, number);
                STANDARD.decode_vec(text, out).map_err(|_| "STRING_VALUE is not valid base64".to_owned())?;
                end_bytes(out, start);
            }
            // JSON has no numbers for these: <https://smithy.io/2.0/aws/protocols/aws-json-1_0-protocol.html>
            Kind::Double if text == "NaN" => self.double(f64::NAN),
            Kind::Double if text == "Infinity" => self.double(f64::INFINITY),
            Kind::Double if text == "-Infinity" => self.double(f64::NEG_INFINITY),
            _ => return Err(type_mismatch("STRING_VALUE", kind)),
        }
        Ok(())
    }

    /// Writes a simple value that is an integer in JSON.
    fn integer(&mut self, kind: Kind, value: i64) -> Result<(), String> {
        match kind {
            Kind::Integer(_) if i32::try_from(value).is_err() => {
                return Err("NUMBER_VALUE is out of range for an Integer".to_owned());
            }
            Kind::Integer(_) | Kind::Long(_) => {
                put_number(&mut self.reader.out, self.number.unwrap_or_default(), value.cast_unsigned());
            }
            #[allow(clippy::cast_precision_loss, reason = "timestamps are far below 2^53 seconds, or out of range")]
            Kind::Time => self.time(value as f64)?,
            #[allow(clippy::cast_precision_loss, reason = "the client chose a member of this precision")]
            Kind::Double => self.double(value as f64),
            _ => return Err(type_mismatch("NUMBER_VALUE", kind)),
        }
        Ok(())
    }

    fn double(&mut self, value: f64) {
        put_double(&mut self.reader.out, self.number.unwrap_or_default(), value);
    }

    /// Writes a timestamp as protobuf's message of seconds and nanoseconds.
    fn time(&mut self, seconds: f64) -> Result<(), String> {
        if !(TIME_BEGIN..TIME_END).contains(&seconds) {
            return Err("NUMBER_VALUE is out of range for a Timestamp".to_owned());
        }
        #[allow(clippy::cast_possible_truncation, reason = "checked above")]
        let millis = (seconds * 1000.0).round() as i64;
        let out = &mut self.reader.out;
        let start = begin_bytes(out, self.number.unwrap_or_default());
        for (number, value) in [(1, millis.div_euclid(1000)), (2, millis.rem_euclid(1000) * 1_000_000)] {
            if value != 0 {
                put_number(out, number, value.cast_unsigned());
            }
        }
        end_bytes(out, start);
        Ok(())
    }

    /// Writes a simple value with `write`. Writes it as text where any simple value is accepted as text.
    fn scalar<'t, E: Error>(
        mut self,
        as_text: impl FnOnce() -> Cow<'t, str>,
        write: impl FnOnce(&mut Self, Kind) -> Result<(), String>,
    ) -> Result<Presence, E> {
        let result = match self.expected {
            Expected::Scalar(kind) => write(&mut self, kind),
            Expected::LooseText => {
                put_bytes(&mut self.reader.out, self.number.unwrap_or_default(), as_text().as_bytes());
                Ok(())
            }
            Expected::Ignored => Ok(()),
            Expected::Structure(_) | Expected::Map(_) => Err("Expected map or null".to_owned()),
            Expected::List(_) | Expected::Items(_) => Err("Expected list or null".to_owned()),
        };
        result.map(|()| Presence::Value).map_err(|text| self.reader.wrong_type(text))
    }
}

/// AWS's text for a value that does not have the type of its member.
fn type_mismatch(found: &str, kind: Kind) -> String {
    let expected = match kind {
        Kind::Blob(_) => "a Blob",
        Kind::Truth => "a Boolean",
        Kind::Integer(_) => "an Integer",
        Kind::Long(_) => "a Long",
        Kind::Double => "a Double",
        Kind::Time => "a Timestamp",
        Kind::Text(_) | Kind::Enumeration(_) | Kind::Structure(_) | Kind::Items(_) => "a String",
    };
    format!("{found} can not be converted to {expected}")
}

/// AWS's text for null as an entry of a list or map.
fn unexpected_null(expected: Expected) -> String {
    match expected {
        Expected::Scalar(kind) => type_mismatch("NULL_VALUE", kind),
        Expected::LooseText => "NULL_VALUE can not be converted to a String".to_owned(),
        _ => "NULL_VALUE found where not expected".to_owned(),
    }
}

impl<'de> DeserializeSeed<'de> for Slot<'_> {
    type Value = Presence;
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Presence, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Slot<'_> {
    type Value = Presence;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("JSON")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Presence, E> {
        self.scalar(|| text.into(), |slot, kind| slot.text(kind, text))
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<Presence, E> {
        self.scalar(|| value.to_string().into(), |slot, kind| slot.integer(kind, value))
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<Presence, E> {
        match i64::try_from(value) {
            Ok(value) => self.visit_i64(value),
            #[allow(clippy::cast_precision_loss, reason = "only members of this precision take the number")]
            Err(_) => self.visit_f64(value as f64),
        }
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<Presence, E> {
        self.scalar(
            || value.to_string().into(),
            |slot, kind| match kind {
                Kind::Time => slot.time(value),
                Kind::Double => {
                    slot.double(value);
                    Ok(())
                }
                _ => Err(type_mismatch("NUMBER_VALUE", kind)),
            },
        )
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<Presence, E> {
        self.scalar(
            || value.to_string().into(),
            |slot, kind| match kind {
                Kind::Truth => {
                    put_number(&mut slot.reader.out, slot.number.unwrap_or_default(), u64::from(value));
                    Ok(())
                }
                _ => Err(type_mismatch(if value { "TRUE_VALUE" } else { "FALSE_VALUE" }, kind)),
            },
        )
    }

    fn visit_unit<E: Error>(self) -> Result<Presence, E> {
        match self.number {
            // The outermost message must not be null.
            None if !matches!(self.expected, Expected::Ignored) => {
                Err(self.reader.wrong_type(unexpected_null(self.expected)))
            }
            _ => Ok(Presence::Null),
        }
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Presence, A::Error> {
        let Slot { reader, expected, number } = self;
        reader.enter()?;
        let slot = Slot { reader: &mut *reader, expected, number };
        let presence = match expected {
            Expected::Structure(message) => slot.structure(message, map)?,
            Expected::Map(member) => slot.map(member, map)?,
            Expected::Ignored => slot.ignored_object(map)?,
            _ => return Err(reader.wrong_type("Start of structure or map found where not expected.")),
        };
        reader.leave();
        Ok(presence)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Presence, A::Error> {
        let Slot { reader, expected, number } = self;
        reader.enter()?;
        let slot = Slot { reader: &mut *reader, expected, number };
        let presence = match expected {
            Expected::List(member) => slot.list(Expected::entry(member.kind), member.number, list)?,
            Expected::Items(member) => {
                let start = begin_bytes(&mut slot.reader.out, number.unwrap_or_default());
                let slot = Slot { reader: &mut *reader, expected, number };
                slot.list(Expected::entry(member.kind), member.number, list)?;
                end_bytes(&mut reader.out, start);
                Presence::Value
            }
            Expected::Ignored => slot.list(Expected::Ignored, 0, list)?,
            _ => return Err(reader.wrong_type("Start of list found where not expected")),
        };
        reader.leave();
        Ok(presence)
    }
}

/// Reads a key, borrowed unless it has escapes.
struct KeySeed;

impl<'de> DeserializeSeed<'de> for KeySeed {
    type Value = Cow<'de, str>;
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl<'de> Visitor<'de> for KeySeed {
    type Value = Cow<'de, str>;
    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a key")
    }
    fn visit_borrowed_str<E>(self, key: &'de str) -> Result<Self::Value, E> {
        Ok(Cow::Borrowed(key))
    }
    fn visit_str<E>(self, key: &str) -> Result<Self::Value, E> {
        Ok(Cow::Owned(key.to_owned()))
    }
}
