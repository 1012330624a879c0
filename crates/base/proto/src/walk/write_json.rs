//! Writes messages as JSON, for responses and for audit records.

use super::fields::{self, EMPTY_LIST, Fields, Value};
use crate::model::{Arity, Kind, Member, Message};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use std::io::Write as _;

/// Returns a message in canonical protobuf as AWS JSON.
pub(crate) fn write_json(message: &Message, bytes: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(2 * bytes.len() + 2);
    Writer { out: &mut out, is_record: false }.object(message, bytes);
    out
}

/// Appends a message in canonical protobuf as audit records show it: in CloudTrail's spelling (`keyId`) at every depth, with times as
/// text, and without secrets, blobs and tokens. The keys of maps are the caller's own and stay as they are.
pub(crate) fn write_record(message: &Message, bytes: &[u8], out: &mut Vec<u8>) {
    Writer { out, is_record: true }.object(message, bytes);
}

struct Writer<'o> {
    out: &'o mut Vec<u8>,
    is_record: bool,
}

impl Writer<'_> {
    fn object(&mut self, message: &Message, bytes: &[u8]) {
        let mut fields = Fields::of(bytes);
        // The opening brace serves as the first separator. `end` writes it if there was no member.
        let mut separator = b'{';
        for member in message.members {
            let mut values = fields.clone();
            let is_given = fields.take_all(member.number).count() > 0;
            if !(is_given || member.is_written_empty) || self.is_record && member.is_hidden {
                continue;
            }
            self.out.push(separator);
            separator = b',';
            self.key(member.name);
            self.member(member, values.take_all(member.number));
        }

        // Marker fields after all members name the lists that are present but empty.
        for member in message.members.iter().filter(|member| fields.take(EMPTY_LIST + member.number).is_some()) {
            self.out.push(separator);
            separator = b',';
            self.key(member.name);
            self.out.extend_from_slice(b"[]");
        }
        self.end(separator, b'{', b'}');
    }

    /// Writes the name of a member, which is plain ASCII. In a record it starts in lower case: `aWSAccountId`. Only `ARN` becomes
    /// `arn`: <https://docs.aws.amazon.com/secretsmanager/latest/userguide/cloudtrail_log_entries.html>.
    fn key(&mut self, name: &'static str) {
        self.out.push(b'"');
        let start = self.out.len();
        self.out.extend_from_slice(name.as_bytes());
        if self.is_record {
            let letters = if name == "ARN" { name.len() } else { 1 };
            self.out[start..start + letters].make_ascii_lowercase();
        }
        self.out.extend_from_slice(b"\":");
    }

    fn member<'a>(&mut self, member: &Member, mut values: impl Iterator<Item = Value<'a>>) {
        match member.arity {
            Arity::One if member.is_iso_8601 => values.take(1).for_each(|value| {
                self.text(&jiff::Timestamp::from_millisecond(value.millis()).unwrap_or_default().to_string());
            }),
            Arity::One => values.take(1).for_each(|value| self.value(member.kind, value)),
            Arity::List(_) => self.list(member.kind, values),
            Arity::Map(..) => {
                let mut separator = b'{';
                for (key, value) in values.by_ref().map(fields::entry) {
                    self.out.push(separator);
                    separator = b',';
                    self.text(key.text());
                    self.out.push(b':');
                    self.value(member.kind, value);
                }
                self.end(separator, b'{', b'}');
            }
        }
    }

    fn list<'a>(&mut self, kind: Kind, fields: impl Iterator<Item = Value<'a>>) {
        let mut separator = b'[';
        let mut entry = |value| {
            self.out.push(separator);
            separator = b',';
            self.value(kind, value);
        };
        match kind {
            Kind::Truth | Kind::Integer(_) | Kind::Long(_) | Kind::Enumeration(_) => {
                fields.flat_map(Value::numbers).for_each(entry);
            }
            Kind::Double => fields.flat_map(Value::doubles).for_each(entry),
            _ => fields.for_each(&mut entry),
        }
        self.end(separator, b'[', b']');
    }

    /// Ends an object or a list. If it has no entry, its start is written now.
    fn end(&mut self, separator: u8, begin: u8, end: u8) {
        if separator == begin {
            self.out.push(begin);
        }
        self.out.push(end);
    }

    fn value(&mut self, kind: Kind, value: Value<'_>) {
        match kind {
            Kind::Text(_) => self.text(value.text()),
            Kind::Blob(_) => self.base64(value.bytes()),
            Kind::Truth => self.out.extend_from_slice(if value.number() == 0 { b"false" } else { b"true" }),
            Kind::Integer(_) | Kind::Long(_) => self.json(&value.number()),
            Kind::Double => self.double(value.double()),
            Kind::Time => self.time(value.millis()),
            Kind::Enumeration(names) => {
                let name = usize::try_from(value.number()).ok().and_then(|at| names.get(at));
                self.text(name.copied().unwrap_or_default());
            }
            Kind::Structure(message) => self.object(message, value.bytes()),
            Kind::Items(message) => {
                let items = &message.members[0];
                self.member(items, Fields::of(value.bytes()).take_all(items.number));
            }
        }
    }

    fn text(&mut self, text: &str) {
        write_json_text(self.out, text);
    }

    /// JSON has no numbers for some values: see `read_json`.
    fn double(&mut self, value: f64) {
        match value {
            f64::INFINITY => self.text("Infinity"),
            f64::NEG_INFINITY => self.text("-Infinity"),
            _ if value.is_nan() => self.text("NaN"),
            _ => self.json(&value),
        }
    }

    fn json<T: serde::Serialize + ?Sized>(&mut self, value: &T) {
        serde_json::to_writer(&mut *self.out, value).expect("a Vec takes every byte");
    }

    fn base64(&mut self, bytes: &[u8]) {
        self.out.push(b'"');
        let start = self.out.len();
        let length = base64::encoded_len(bytes.len(), true).expect("messages are far smaller than memory");
        self.out.resize(start + length, 0);
        STANDARD.encode_slice(bytes, &mut self.out[start..]).expect("the length was asked for");
        self.out.push(b'"');
    }

    /// Writes epoch seconds with milliseconds. Whole seconds have a fraction, too (`1700000000.0`), because version 1 of the
    /// AWS CLI shows AWS's doubles as they are. Records have a string in UTC instead, such as `Aug 10, 2022, 10:38:27 PM`:
    /// <https://docs.aws.amazon.com/kms/latest/developerguide/ct-createkey.html>.
    fn time(&mut self, millis: i64) {
        if self.is_record {
            let at = jiff::Timestamp::from_millisecond(millis).unwrap_or_default();
            write!(self.out, "\"{}\"", at.strftime("%b %-d, %Y, %-I:%M:%S %p")).expect("a Vec takes every byte");
            return;
        }
        #[allow(clippy::cast_precision_loss, reason = "2^53 ms are 285 thousand years")]
        self.json(&(millis as f64 / 1000.0));
    }
}

/// Appends a string as JSON.
pub fn write_json_text(out: &mut Vec<u8>, text: &str) {
    // Few strings need an escape. `fold` has no early exit, unlike `any`, so the compiler checks 16 bytes at a time.
    let needs_escape = |byte: u8| byte < b' ' || byte == b'"' || byte == b'\\';
    if text.bytes().fold(false, |found, byte| found | needs_escape(byte)) {
        return serde_json::to_writer(out, text).expect("a Vec takes every byte");
    }
    out.push(b'"');
    out.extend_from_slice(text.as_bytes());
    out.push(b'"');
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_escaped_as_by_serde_json() {
        for letter in ('\0'..='\u{ff}').chain(['\u{2028}', '🔑']) {
            for before in [0, 15, 16, 70] {
                let text = format!("{}{letter}b", "a".repeat(before));
                let mut out = Vec::new();
                write_json_text(&mut out, &text);
                assert_eq!(out, serde_json::to_vec(&text).expect("a text"));
            }
        }
    }
}
