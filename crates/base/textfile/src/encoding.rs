//! Decodes UTF-8 and UTF-16. Line breaks stay as they are, because the parsers of all formats accept CRLF.

use std::io::{self, ErrorKind};
use zeroize::Zeroizing;

/// The character that some editors write at the start of a file.
pub const BYTE_ORDER_MARK: &str = "\u{feff}";

/// Decodes UTF-8, or UTF-16 with a byte order mark. The result has no mark.
///
/// # Errors
/// [`ErrorKind::InvalidData`] for any other encoding.
pub fn decode(bytes: &[u8]) -> io::Result<Zeroizing<String>> {
    let text = decode_verbatim(bytes)?;

    // UTF-16 without a byte order mark can be valid UTF-8. Its zero bytes give it away.
    match text.find('\0') {
        Some(position) => Err(not_utf8(&text.as_bytes()[..position])),
        None => Ok(Zeroizing::new(text.trim_start_matches(BYTE_ORDER_MARK).to_owned())),
    }
}

/// Decodes as [`decode`] does, but returns valid UTF-8 unchanged, with its byte order mark.
///
/// # Errors
/// [`ErrorKind::InvalidData`] for any other encoding.
pub fn decode_verbatim(bytes: &[u8]) -> io::Result<Zeroizing<String>> {
    match bytes {
        // The byte order marks of UTF-16, little-endian and big-endian.
        [0xff, 0xfe, rest @ ..] => decode_utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => decode_utf16(rest, u16::from_be_bytes),
        _ => match std::str::from_utf8(bytes) {
            Ok(text) => Ok(Zeroizing::new(text.to_owned())),
            Err(cause) => Err(not_utf8(&bytes[..cause.valid_up_to()])),
        },
    }
}

fn decode_utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> io::Result<Zeroizing<String>> {
    let invalid = || io::Error::new(ErrorKind::InvalidData, "the text is not valid UTF-16. Save the file as UTF-8");
    let (pairs, rest) = bytes.as_chunks::<2>();
    if !rest.is_empty() {
        return Err(invalid());
    }

    // A string that grows leaves unwiped copies behind, so allocate once. A unit takes at most three bytes in UTF-8.
    let mut text = Zeroizing::new(String::with_capacity(3 * pairs.len()));
    for character in char::decode_utf16(pairs.iter().copied().map(unit)) {
        text.push(character.map_err(|_| invalid())?);
    }
    Ok(text)
}

/// The error for the byte that follows `valid`.
fn not_utf8(valid: &[u8]) -> io::Error {
    let line = valid.split(|byte| *byte == b'\n').count();
    io::Error::new(ErrorKind::InvalidData, format!("line {line}: the text is not UTF-8. Save the file as UTF-8"))
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    /// Returns a text in each supported encoding.
    pub(crate) fn encodings(text: &str) -> [Vec<u8>; 4] {
        let marked = format!("{BYTE_ORDER_MARK}{text}");
        [
            text.as_bytes().to_vec(),
            marked.as_bytes().to_vec(),
            marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        ]
    }

    #[test]
    fn every_encoding_gives_the_same_text() {
        for text in ["", "a", "Jürgen € 🔑\r\n\r\n"] {
            for bytes in encodings(text) {
                assert_eq!(decode(&bytes).unwrap().as_str(), text, "{bytes:?}");
            }
        }
    }

    #[test]
    fn verbatim_utf8_is_unchanged() {
        let text = "\u{feff} a\0\r\n";
        assert_eq!(decode_verbatim(text.as_bytes()).unwrap().as_str(), text);
    }

    #[test]
    fn other_encodings_are_rejected() {
        for (bytes, expected) in [
            (b"a\nJ\xfcrgen" as &[u8], "line 2: the text is not UTF-8"),
            (b"a\0b\0", "line 1: the text is not UTF-8"),
            (b"\xff\xfe\0\0a\0\0\0", "line 1: the text is not UTF-8"),
            (b"\xff\xfea\0b", "the text is not valid UTF-16"),
            (b"\xff\xfe\0\xd8", "the text is not valid UTF-16"),
        ] {
            let found = decode(bytes).unwrap_err().to_string();
            assert!(found.starts_with(expected), "{bytes:?}: {found}");
        }
    }
}
