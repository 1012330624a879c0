//! Writes the objects and times of a record, without a tree of values in between.

use jiff::fmt::temporal::DateTimePrinter;
use proto::walk::write_json_text;
use state_machine::Timestamp;

/// A JSON object that is being written.
pub(super) struct Object<'a> {
    pub(super) out: &'a mut Vec<u8>,
    /// The byte before the next member: `{` for the first one, then `,`.
    pub(super) separator: u8,
}

impl<'a> Object<'a> {
    pub(super) fn begin(out: &'a mut Vec<u8>) -> Self {
        Self { out, separator: b'{' }
    }

    /// Begins a member. The caller appends its value. Names are plain ASCII.
    pub(super) fn member(&mut self, name: &'static str) -> &mut Vec<u8> {
        self.out.extend_from_slice(&[self.separator, b'"']);
        self.out.extend_from_slice(name.as_bytes());
        self.out.extend_from_slice(b"\":");
        self.separator = b',';
        self.out
    }

    pub(super) fn text(&mut self, name: &'static str, value: &str) {
        write_json_text(self.member(name), value);
    }

    /// Writes a string that needs no escapes, such as an id that this node generated.
    pub(super) fn unescaped(&mut self, name: &'static str, value: &str) {
        let out = self.member(name);
        out.push(b'"');
        out.extend_from_slice(value.as_bytes());
        out.push(b'"');
    }

    pub(super) fn boolean(&mut self, name: &'static str, value: bool) {
        self.member(name).extend_from_slice(if value { b"true" } else { b"false" });
    }

    /// Closes the object. It must have a member, because the first member writes the opening brace.
    pub(super) fn end(self) {
        self.out.push(b'}');
    }
}

/// Appends a time in ISO 8601 and UTC, to the second.
pub(super) fn write_time(out: &mut Vec<u8>, at: Timestamp) {
    out.push(b'"');
    write_timestamp(out, at, 0);
    out.push(b'"');
}

/// Appends a time in ISO 8601 and UTC, with `fraction_digits` digits after the second.
pub(crate) fn write_timestamp(out: &mut Vec<u8>, at: Timestamp, fraction_digits: u8) {
    let millis = i64::try_from(at.as_millis()).unwrap_or(i64::MAX);
    let at = jiff::Timestamp::from_millisecond(millis).unwrap_or(jiff::Timestamp::MAX);
    let printer = DateTimePrinter::new().precision(Some(fraction_digits));
    printer.print_timestamp(&at, out).expect("a Vec takes every byte");
}
