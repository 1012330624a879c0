//! Protobuf's encoding: reads and appends the fields of a message.
//!
//! <https://protobuf.dev/programming-guides/encoding/>

/// The wire type of numbers.
const VARINT: u32 = 0;
/// The wire type of numbers of double precision.
const FIXED_64: u32 = 1;
/// The wire type of text, bytes, messages and packed lists.
const LENGTH_DELIMITED: u32 = 2;

/// The field with the key in a map's entry.
pub(crate) const ENTRY_KEY: u32 = 1;
/// The field with the value in a map's entry.
pub(crate) const ENTRY_VALUE: u32 = 2;

/// A field with this number plus N means that the response contains list N although it is empty; see `build/empty_lists.rs`.
pub(crate) const EMPTY_LIST: u32 = 536_000_000;

/// The value of a field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Value<'a> {
    /// A number, an enumeration's value, or a boolean. For double precision it is the number's bits.
    Number(u64),
    /// Text, bytes, a message or a packed list.
    Bytes(&'a [u8]),
}

impl<'a> Value<'a> {
    /// Returns the bytes; empty for a number.
    pub fn bytes(self) -> &'a [u8] {
        match self {
            Self::Bytes(bytes) => bytes,
            Self::Number(_) => &[],
        }
    }

    /// Returns the text; empty if the value is not text.
    pub fn text(self) -> &'a str {
        std::str::from_utf8(self.bytes()).unwrap_or_default()
    }

    /// Returns the number; 0 if the value is not a number.
    pub fn number(self) -> i64 {
        match self {
            Self::Number(number) => number.cast_signed(),
            Self::Bytes(_) => 0,
        }
    }

    /// Returns the number of double precision; 0 if the value is not a number.
    pub fn double(self) -> f64 {
        match self {
            Self::Number(bits) => f64::from_bits(bits),
            Self::Bytes(_) => 0.0,
        }
    }

    /// Returns the numbers of double precision in a field of a list, which may be packed.
    pub fn doubles(self) -> impl Iterator<Item = Value<'a>> {
        let (single, mut packed) = match self {
            Self::Number(_) => (Some(self), &[][..]),
            Self::Bytes(packed) => (None, packed),
        };
        single.into_iter().chain(std::iter::from_fn(move || fixed_64(&mut packed).map(Value::Number)))
    }

    /// Returns the numbers in a field of a list, which may be packed.
    pub fn numbers(self) -> impl Iterator<Item = Value<'a>> {
        let (single, mut packed) = match self {
            Self::Number(_) => (Some(self), &[][..]),
            Self::Bytes(packed) => (None, packed),
        };
        single.into_iter().chain(std::iter::from_fn(move || varint(&mut packed).map(Value::Number)))
    }

    /// Returns the seconds and nanoseconds of a timestamp; `None` if it is not canonical.
    pub fn time(self) -> Option<(i64, i64)> {
        let mut parts = Fields::of(self.bytes());
        let mut part = |number| parts.take(number).map_or(0, Value::number);
        let time = (part(1), part(2));
        parts.is_done().then_some(time)
    }

    /// Returns a timestamp in milliseconds since 1970. Protobuf's message has seconds and nanoseconds.
    pub fn millis(self) -> i64 {
        let mut parts = Fields::of(self.bytes());
        let mut part = |number| parts.take(number).map_or(0, Value::number);
        part(1).saturating_mul(1000).saturating_add(part(2) / 1_000_000)
    }
}

/// Reads the fields of a message in order.
#[derive(Debug, Clone)]
pub(crate) struct Fields<'a> {
    next: Option<(u32, Value<'a>)>,
    rest: &'a [u8],
}

impl<'a> Fields<'a> {
    pub fn of(message: &'a [u8]) -> Self {
        let mut fields = Self { next: None, rest: message };
        fields.advance();
        fields
    }

    /// Returns the value of the next field, if it has this number.
    pub fn take(&mut self, number: u32) -> Option<Value<'a>> {
        let (_, value) = self.next.filter(|(next, _)| *next == number)?;
        self.advance();
        Some(value)
    }

    /// Returns the values of all next fields with this number.
    pub fn take_all(&mut self, number: u32) -> impl Iterator<Item = Value<'a>> {
        std::iter::from_fn(move || self.take(number))
    }

    /// Returns true if every field was read. This is never true for a message with unknown fields, wrong order or wrong types.
    pub fn is_done(&self) -> bool {
        self.next.is_none() && self.rest.is_empty()
    }

    fn advance(&mut self) {
        let mut rest = self.rest;
        self.next = field(&mut rest);
        if self.next.is_some() {
            self.rest = rest;
        }
    }
}

/// Reads the next field of a message that may have unknown fields, with its number. `None` if it is malformed or a group.
pub(crate) fn any_field<'a>(rest: &mut &'a [u8]) -> Option<(u32, Value<'a>)> {
    const FIXED_32: u64 = 5; // the type of no member
    let mut after_tag = *rest;
    let tag = varint(&mut after_tag)?;
    if tag & 7 != FIXED_32 {
        return field(rest);
    }
    let (value, after) = after_tag.split_first_chunk()?;
    *rest = after;
    Some((u32::try_from(tag >> 3).ok()?, Value::Number(u32::from_le_bytes(*value).into())))
}

/// Reads one field. The low three bits of its tag are the wire type, and the others the field's number.
fn field<'a>(rest: &mut &'a [u8]) -> Option<(u32, Value<'a>)> {
    let tag = u32::try_from(varint(rest)?).ok()?;
    let value = match tag & 7 {
        VARINT => Value::Number(varint(rest)?),
        FIXED_64 => Value::Number(fixed_64(rest)?),
        LENGTH_DELIMITED => {
            let length = usize::try_from(varint(rest)?).ok()?;
            let (bytes, after) = rest.split_at_checked(length)?;
            *rest = after;
            Value::Bytes(bytes)
        }
        _ => return None,
    };
    Some((tag >> 3, value))
}

/// Returns true if a map's entry is canonical: the key, the value and nothing else.
pub(crate) fn is_entry(entry: Value<'_>) -> bool {
    let mut parts = Fields::of(entry.bytes());
    let _ = (parts.take(ENTRY_KEY), parts.take(ENTRY_VALUE));
    parts.is_done()
}

/// Returns the key and the value of a map's entry. Parts that protobuf omits are empty.
pub(crate) fn entry(entry: Value<'_>) -> (Value<'_>, Value<'_>) {
    let mut parts = Fields::of(entry.bytes());
    let mut part = |number| parts.take(number).unwrap_or(Value::Bytes(&[]));
    (part(ENTRY_KEY), part(ENTRY_VALUE))
}

/// Reads a base-128 number; `None` if it is incomplete or longer than 64 bits.
pub(crate) fn varint(rest: &mut &[u8]) -> Option<u64> {
    let mut number = 0;
    for (at, byte) in rest.iter().enumerate().take(10) {
        number |= u64::from(byte & 0x7f) << (7 * at);
        if byte & 0x80 == 0 {
            *rest = &rest[at + 1..];
            return Some(number);
        }
    }
    None
}

/// Reads eight bytes; `None` if there are fewer.
fn fixed_64(rest: &mut &[u8]) -> Option<u64> {
    let (bytes, after) = rest.split_first_chunk()?;
    *rest = after;
    Some(u64::from_le_bytes(*bytes))
}

/// Appends a field with a number of double precision.
pub(crate) fn put_double(out: &mut Vec<u8>, number: u32, value: f64) {
    put_varint(out, u64::from(number << 3 | FIXED_64));
    out.extend_from_slice(&value.to_le_bytes());
}

/// Appends a field with a number.
pub(crate) fn put_number(out: &mut Vec<u8>, number: u32, value: u64) {
    put_varint(out, u64::from(number << 3 | VARINT));
    put_varint(out, value);
}

/// Appends a field with bytes.
pub(crate) fn put_bytes(out: &mut Vec<u8>, number: u32, bytes: &[u8]) {
    put_varint(out, u64::from(number << 3 | LENGTH_DELIMITED));
    put_varint(out, bytes.len() as u64);
    out.extend_from_slice(bytes);
}

/// Appends the tag of a field whose bytes follow. [`end_bytes`] inserts their length.
pub(crate) fn begin_bytes(out: &mut Vec<u8>, number: u32) -> usize {
    put_varint(out, u64::from(number << 3 | LENGTH_DELIMITED));
    out.len()
}

/// Ends a field that [`begin_bytes`] began at `start`.
pub(crate) fn end_bytes(out: &mut Vec<u8>, start: usize) {
    // The length precedes the bytes, but is known only now. So append it, and rotate it to the front.
    let length = out.len() - start;
    put_varint(out, length as u64);
    let length_bytes = out.len() - start - length;
    out[start..].rotate_right(length_bytes);
}

fn put_varint(out: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn appended_fields_are_read_back() {
        let mut out = Vec::new();
        put_number(&mut out, 1, u64::MAX);
        put_bytes(&mut out, 2, b"ab");
        let start = begin_bytes(&mut out, 300);
        put_bytes(&mut out, 1, &[7; 200]);
        end_bytes(&mut out, start);
        let mut fields = Fields::of(&out);
        assert_eq!(fields.take(2), None);
        assert_eq!(fields.take(1), Some(Value::Number(u64::MAX)));
        assert_eq!(fields.take(2), Some(Value::Bytes(b"ab")));
        assert!(!fields.is_done());
        let Some(Value::Bytes(inner)) = fields.take(300) else { panic!("a message") };
        assert_eq!(Fields::of(inner).take(1), Some(Value::Bytes(&[7; 200])));
        assert!(fields.is_done());
    }

    #[test]
    fn damaged_messages_are_never_done() {
        for damaged in [&[0x08][..], &[0x08, 0x80], &[0x12, 5, 1], &[0x0d, 1, 2, 3, 4], &[0x0b], &[0xff; 11]] {
            let mut fields = Fields::of(damaged);
            assert_eq!((fields.take(1), fields.is_done()), (None, false), "{damaged:?}");
        }
    }
}
