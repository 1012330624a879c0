//! Converts CBOR in requests to AWS JSON, which [`super::read_json`] reads: blobs become base64, and times lose their tag.
//!
//! RFC 8949. Also reads items of indefinite length, which some clients send.

use super::DEPTH_MAX;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ciborium_ll::{Decoder, Header, simple};

/// Returns a request in CBOR as JSON; `None` if it is malformed or nested too deeply. No body is an empty object.
pub fn cbor_to_json(body: &[u8]) -> Option<Vec<u8>> {
    if body.is_empty() {
        return Some(b"{}".to_vec());
    }
    let mut reader = Reader { input: Decoder::from(body), out: Vec::with_capacity(2 * body.len()) };
    let first = reader.next()?;
    reader.value(first, 0)?;
    // Nothing may follow.
    (reader.input.offset() == body.len()).then_some(reader.out)
}

struct Reader<'a> {
    input: Decoder<&'a [u8]>,
    out: Vec<u8>,
}

impl Reader<'_> {
    fn next(&mut self) -> Option<Header> {
        self.input.pull().ok()
    }

    fn value(&mut self, header: Header, depth: u32) -> Option<()> {
        if depth > DEPTH_MAX {
            return None;
        }
        match header {
            Header::Positive(number) => self.json(&number),
            // CBOR encodes the negative integer -1 - n as n.
            Header::Negative(number) => self.json(&(-1 - i128::from(number))),
            // AWS's strings for numbers that JSON does not have.
            Header::Float(number) if number.is_nan() => self.json("NaN"),
            Header::Float(f64::INFINITY) => self.json("Infinity"),
            Header::Float(f64::NEG_INFINITY) => self.json("-Infinity"),
            Header::Float(number) => self.json(&number),
            Header::Simple(simple::FALSE) => self.json(&false),
            Header::Simple(simple::TRUE) => self.json(&true),
            Header::Simple(simple::NULL | simple::UNDEFINED) => self.json(&()),
            Header::Tag(_) => {
                let tagged = self.next()?;
                self.value(tagged, depth + 1)?;
            }
            Header::Bytes(length) => {
                let bytes = self.bytes(length)?;
                self.json(&STANDARD.encode(bytes));
            }
            Header::Text(length) => {
                let text = self.text(length)?;
                self.json(&text);
            }
            Header::Array(length) => {
                self.entries(length, b'[', b']', |reader, entry| reader.value(entry, depth + 1))?
            }
            Header::Map(length) => self.entries(length, b'{', b'}', |reader, key| {
                let Header::Text(length) = key else { return None };
                let key = reader.text(length)?;
                reader.json(&key);
                reader.out.push(b':');
                let value = reader.next()?;
                reader.value(value, depth + 1)
            })?,
            Header::Break | Header::Simple(_) => return None,
        }
        Some(())
    }

    /// Reads the entries of an array or a map, up to its length or to a break.
    fn entries(
        &mut self,
        length: Option<usize>,
        begin: u8,
        end: u8,
        read: impl Fn(&mut Self, Header) -> Option<()>,
    ) -> Option<()> {
        self.out.push(begin);
        let mut count = 0;
        while length.is_none_or(|length| count < length) {
            let next = self.next()?;
            if length.is_none() && matches!(next, Header::Break) {
                break;
            }
            if count > 0 {
                self.out.push(b',');
            }
            read(self, next)?;
            count += 1;
        }
        self.out.push(end);
        Some(())
    }

    fn bytes(&mut self, length: Option<usize>) -> Option<Vec<u8>> {
        let mut bytes = Vec::new();
        let mut buffer = [0; 1024];
        let mut segments = self.input.bytes(length);
        while let Some(mut segment) = segments.pull().ok()? {
            while let Some(part) = segment.pull(&mut buffer).ok()? {
                bytes.extend_from_slice(part);
            }
        }
        Some(bytes)
    }

    fn text(&mut self, length: Option<usize>) -> Option<String> {
        let mut text = String::new();
        let mut buffer = [0; 1024];
        let mut segments = self.input.text(length);
        while let Some(mut segment) = segments.pull().ok()? {
            while let Some(part) = segment.pull(&mut buffer).ok()? {
                text.push_str(part);
            }
        }
        Some(text)
    }

    fn json<T: serde::Serialize + ?Sized>(&mut self, value: &T) {
        serde_json::to_writer(&mut self.out, value).expect("a Vec takes every byte");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cbor_becomes_json_or_is_rejected() {
        let nested = |depth: usize| [vec![0x81; depth], vec![0x01]].concat();
        for (cbor, expected) in [
            (&b""[..], Some("{}")),
            (b"\xa0", Some("{}")),
            (b"\xa2\x61a\x18\x18\x61b\x20", Some(r#"{"a":24,"b":-1}"#)),
            (b"\xbf\x61a\x9f\x01\xf5\xf6\xff\xff", Some(r#"{"a":[1,true,null]}"#)),
            (b"\xa1\x61t\xc1\xfb\x41\xda\x00\x00\x20\x20\x00\x00", Some(r#"{"t":1744830592.5}"#)),
            (b"\xa1\x61b\x42\x00\xff", Some(r#"{"b":"AP8="}"#)),
            (b"\x7f\x61a\x62\xc3\xa4\xff", Some("\"a\u{e4}\"")),
            (b"\xf9\x7e\x00", Some("\"NaN\"")),
            (b"\xa1\x01\x02", None),
            (b"\xa0\x00", None),
            (b"\xa1\x61a", None),
            (b"\xff", None),
            (b"\x61\xff", None),
            (b"\x9b\x7f\xff\xff\xff\xff\xff\xff\xff", None),
            (b"\x5b\x7f\xff\xff\xff\xff\xff\xff\xff", None),
        ] {
            let found = cbor_to_json(cbor).map(|json| String::from_utf8(json).expect("JSON is UTF-8"));
            assert_eq!(found.as_deref(), expected, "{cbor:x?}");
        }
        assert!(cbor_to_json(&nested(32)).is_some() && cbor_to_json(&nested(33)).is_none());
        assert!(cbor_to_json(&nested(1_000_000)).is_none());
    }
}
