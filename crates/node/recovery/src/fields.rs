//! Reads the stored record of any service field by field, so that a comparison covers fields that nobody has listed.

use crate::tracked_tables::Tracked;
use prost::encoding::{WireType, decode_key, decode_varint};
use std::collections::{BTreeMap, BTreeSet};

/// The fields of all records in `proto/state`, sorted by message and number.
pub(crate) static SCHEMA: &[Field] = include!(concat!(env!("OUT_DIR"), "/schema.rs"));

/// The number of a value that is no message. Protobuf gives it to no field.
const WHOLE_VALUE: u32 = 0;

/// A field of a message.
pub(crate) struct Field {
    pub(crate) message: &'static str,
    pub(crate) number: u32,
    pub(crate) name: &'static str,
    /// Its type if that is a message, and otherwise empty.
    pub(crate) nested: &'static str,
    is_repeated: bool,
}

pub(crate) fn by_name(message: &str, name: &str) -> Option<&'static Field> {
    SCHEMA.iter().find(|field| field.message == message && field.name == name)
}

fn by_number(message: &str, number: u32) -> Option<&'static Field> {
    let index = SCHEMA.binary_search_by(|field| (field.message, field.number).cmp(&(message, number))).ok()?;
    Some(&SCHEMA[index])
}

/// The numbers and payloads of the fields in an encoded message. Other bytes count as a single field.
pub(crate) fn split(encoded: &[u8]) -> Vec<(u32, &[u8])> {
    let Some(fields) = try_split(encoded) else { return vec![(WHOLE_VALUE, encoded)] };
    fields.into_iter().map(|field| (field.number, field.payload)).collect()
}

/// An encoded message with only the fields whose numbers `is_wanted` accepts.
pub(crate) fn select(encoded: &[u8], is_wanted: impl Fn(u32) -> bool) -> Vec<u8> {
    let fields = try_split(encoded).expect("a stored record is a message").into_iter();
    fields.filter(|field| is_wanted(field.number)).flat_map(|field| field.whole).copied().collect()
}

struct EncodedField<'a> {
    number: u32,
    payload: &'a [u8],
    /// With its tag and length.
    whole: &'a [u8],
}

fn try_split(mut rest: &[u8]) -> Option<Vec<EncodedField<'_>>> {
    let mut fields = Vec::new();
    while !rest.is_empty() {
        let start = rest;
        let (number, wire_type) = decode_key(&mut rest).ok()?;
        let length = match wire_type {
            WireType::Varint => rest.iter().position(|byte| byte & 0x80 == 0)? + 1,
            WireType::ThirtyTwoBit => 4,
            WireType::SixtyFourBit => 8,
            WireType::LengthDelimited => usize::try_from(decode_varint(&mut rest).ok()?).ok()?,
            WireType::StartGroup | WireType::EndGroup => return None,
        };
        let (payload, after) = rest.split_at_checked(length)?;
        fields.push(EncodedField { number, payload, whole: &start[..start.len() - after.len()] });
        rest = after;
    }
    Some(fields)
}

/// The fields of a record that are not harmless, by paths such as `rotation.period_days`. Lists have no order.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Fields(BTreeMap<String, BTreeSet<Element>>);

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Element {
    Scalar(Vec<u8>),
    Message(Fields),
}

impl Fields {
    pub(crate) fn read(tracked: &Tracked, value: &[u8]) -> Self {
        let mut fields = Self::default();
        match tracked.message {
            Some(message) => fields.add_message(tracked, message, "", value),
            None => fields.add(tracked, "value".to_owned(), Element::Scalar(value.to_vec())),
        }
        fields
    }

    fn add_message(&mut self, tracked: &Tracked, message: &str, prefix: &str, encoded: &[u8]) {
        // An empty message can mean something else than an absent one.
        if encoded.is_empty() {
            self.add(tracked, format!("{prefix}empty"), Element::Scalar(Vec::new()));
        }

        for (number, payload) in split(encoded) {
            let Some(field) = by_number(message, number) else {
                self.add(tracked, format!("{prefix}field {number}"), Element::Scalar(payload.to_vec()));
                continue;
            };

            let path = format!("{prefix}{}", field.name);
            if field.nested.is_empty() {
                self.add(tracked, path, Element::Scalar(payload.to_vec()));
            } else if field.is_repeated {
                let mut element = Self::default();
                element.add_message(tracked, field.nested, &format!("{path}."), payload);
                self.add(tracked, path, Element::Message(element));
            } else if !tracked.is_harmless(&path) {
                self.add_message(tracked, field.nested, &format!("{path}."), payload);
            }
        }
    }

    fn add(&mut self, tracked: &Tracked, path: String, element: Element) {
        if !tracked.is_harmless(&path) {
            self.0.entry(path).or_default().insert(element);
        }
    }

    /// The paths at which two records differ.
    pub(crate) fn differences(&self, other: &Self) -> Vec<String> {
        let paths: BTreeSet<&String> = self.0.keys().chain(other.0.keys()).collect();
        paths.into_iter().filter(|path| self.0.get(*path) != other.0.get(*path)).cloned().collect()
    }

    /// The elements of a list of messages, or of a map. Their paths begin with `path`.
    pub(crate) fn messages(&self, path: &str) -> impl Iterator<Item = &Self> {
        self.0.get(path).into_iter().flatten().filter_map(|element| match element {
            Element::Message(fields) => Some(fields),
            Element::Scalar(_) => None,
        })
    }

    /// A field of bytes; empty if it is absent.
    pub(crate) fn bytes(&self, path: &str) -> &[u8] {
        match self.0.get(path).and_then(BTreeSet::first) {
            Some(Element::Scalar(payload)) => payload,
            Some(Element::Message(_)) | None => &[],
        }
    }

    /// A string field; empty if it is absent.
    pub(crate) fn text(&self, path: &str) -> String {
        String::from_utf8_lossy(self.bytes(path)).into_owned()
    }

    /// An unsigned field; 0 if it is absent.
    pub(crate) fn number(&self, path: &str) -> u64 {
        decode_varint(&mut self.bytes(path)).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tracked_tables;
    use state_machine::{Key, Table};

    #[test]
    fn every_field_differs_unless_it_is_harmless() {
        let key = tracked_tables::of_row(Key::cluster(Table::KmsKeys).as_bytes()).expect("keys are tracked");
        let read = |encoded: &str| Fields::read(&key, &hex::decode(encoded).expect("hexadecimal"));
        for (case, first, second, expected) in [
            ("a string", "2a0161", "2a0162", "description"),
            ("a harmless field", "2001", "2002", ""),
            ("a nested field", "620408011001", "620408021002", "rotation.period_days"),
            ("the order of tags", "42030a016142030a0162", "42030a016242030a0161", ""),
            ("an empty message", "0801", "08016200", "rotation.empty"),
            ("an unknown field", "0801", "0801f80701", "field 127"),
        ] {
            assert_eq!(read(first).differences(&read(second)).join(" "), expected, "{case}");
        }
    }
}
