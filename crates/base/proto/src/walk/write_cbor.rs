//! Writes messages as CBOR, for responses of Smithy RPC v2.
//!
//! <https://smithy.io/2.0/additional-specs/protocols/smithy-rpc-v2.html>, RFC 8949

use super::fields::{self, EMPTY_LIST, Fields, Value};
use crate::model::{Arity, Kind, Member, Message};

/// The major types of items.
const POSITIVE: u8 = 0;
const NEGATIVE: u8 = 1;
const BYTES: u8 = 2;
const TEXT: u8 = 3;
const ARRAY: u8 = 4;
const MAP: u8 = 5;
const TAG: u8 = 6;

const FALSE: u8 = 0xf4;
const TRUE: u8 = 0xf5;
const DOUBLE: u8 = 0xfb;
/// The tag of a time in seconds since 1970.
const EPOCH_TIME: u64 = 1;

/// Returns a message in canonical protobuf as CBOR.
pub(crate) fn write_cbor(message: &Message, bytes: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(bytes.len() + 2);
    structure(&mut out, message, bytes);
    out
}

/// Appends a string.
pub fn text(out: &mut Vec<u8>, text: &str) {
    head(out, TEXT, text.len() as u64);
    out.extend_from_slice(text.as_bytes());
}

/// Appends the head of a map with this number of entries.
pub fn map(out: &mut Vec<u8>, entries: usize) {
    head(out, MAP, entries as u64);
}

/// Appends the head of an item: its major type, and its value or length.
fn head(out: &mut Vec<u8>, major: u8, value: u64) {
    // The low five bits are the value itself if it is below 24. 24 to 27 mean that 1, 2, 4 or 8 bytes follow.
    let major = major << 5;
    match value {
        0..24 => out.push(major | value.to_le_bytes()[0]),
        24..0x100 => out.extend([major | 24, value.to_le_bytes()[0]]),
        0x100..0x1_0000 => {
            out.push(major | 25);
            out.extend_from_slice(&value.to_be_bytes()[6..]);
        }
        0x1_0000..0x1_0000_0000 => {
            out.push(major | 26);
            out.extend_from_slice(&value.to_be_bytes()[4..]);
        }
        _ => {
            out.push(major | 27);
            out.extend_from_slice(&value.to_be_bytes());
        }
    }
}

fn structure(out: &mut Vec<u8>, message: &Message, bytes: &[u8]) {
    // A map's head has the number of its entries, so collect the members first.
    let mut fields = Fields::of(bytes);
    let mut present = Vec::new();
    for member in message.members {
        let values = fields.clone();
        if fields.take_all(member.number).count() > 0 || member.is_written_empty {
            present.push((member, values));
        }
    }

    // Marker fields after all members name the lists that are present but empty.
    let empty: Vec<_> =
        message.members.iter().filter(|member| fields.take(EMPTY_LIST + member.number).is_some()).collect();

    map(out, present.len() + empty.len());
    for (member, mut values) in present {
        text(out, member.name);
        member_values(out, member, values.take_all(member.number));
    }
    for member in empty {
        text(out, member.name);
        head(out, ARRAY, 0);
    }
}

fn member_values<'a>(out: &mut Vec<u8>, member: &Member, values: impl Iterator<Item = Value<'a>>) {
    match member.arity {
        Arity::One => values.take(1).for_each(|field| value(out, member.kind, field)),
        Arity::List(_) => list(out, member.kind, values),
        Arity::Map(..) => {
            let entries: Vec<_> = values.map(fields::entry).collect();
            map(out, entries.len());
            for (key, inner) in entries {
                text(out, key.text());
                value(out, member.kind, inner);
            }
        }
    }
}

fn list<'a>(out: &mut Vec<u8>, kind: Kind, fields: impl Iterator<Item = Value<'a>>) {
    let entries: Vec<_> = match kind {
        Kind::Truth | Kind::Integer(_) | Kind::Long(_) | Kind::Enumeration(_) => {
            fields.flat_map(Value::numbers).collect()
        }
        Kind::Double => fields.flat_map(Value::doubles).collect(),
        _ => fields.collect(),
    };
    head(out, ARRAY, entries.len() as u64);
    entries.into_iter().for_each(|entry| value(out, kind, entry));
}

fn value(out: &mut Vec<u8>, kind: Kind, value: Value<'_>) {
    match kind {
        Kind::Text(_) => text(out, value.text()),
        Kind::Blob(_) => {
            head(out, BYTES, value.bytes().len() as u64);
            out.extend_from_slice(value.bytes());
        }
        Kind::Truth => out.push(if value.number() == 0 { FALSE } else { TRUE }),
        Kind::Integer(_) | Kind::Long(_) => match u64::try_from(value.number()) {
            Ok(number) => head(out, POSITIVE, number),
            Err(_) => head(out, NEGATIVE, (-1 - value.number()).cast_unsigned()),
        },
        Kind::Double => double(out, value.double()),
        Kind::Time => {
            head(out, TAG, EPOCH_TIME);
            #[allow(clippy::cast_precision_loss, reason = "2^53 ms are 285 thousand years")]
            double(out, value.millis() as f64 / 1000.0);
        }
        Kind::Enumeration(names) => {
            let name = usize::try_from(value.number()).ok().and_then(|at| names.get(at));
            text(out, name.copied().unwrap_or_default());
        }
        Kind::Structure(message) => structure(out, message, value.bytes()),
        Kind::Items(message) => {
            let items = &message.members[0];
            member_values(out, items, Fields::of(value.bytes()).take_all(items.number));
        }
    }
}

fn double(out: &mut Vec<u8>, value: f64) {
    out.push(DOUBLE);
    out.extend_from_slice(&value.to_be_bytes());
}
