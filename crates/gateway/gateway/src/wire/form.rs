//! `application/x-www-form-urlencoded`, as in AWS Query and in the query strings of REST-JSON.

/// Returns the pairs of a form, in the order sent; `None` for a pair with malformed escapes or UTF-8.
pub(super) fn pairs(form: &[u8]) -> impl Iterator<Item = Option<(String, String)>> {
    form.split(|&byte| byte == b'&').filter(|piece| !piece.is_empty()).map(pair)
}

/// Returns the first value of this name, which must not be escaped. Other pairs are not decoded: this runs before authentication.
pub(super) fn value(form: &[u8], name: &str) -> Option<String> {
    let is_named = |piece: &&[u8]| {
        let rest = piece.strip_prefix(name.as_bytes());
        rest.is_some_and(|rest| matches!(rest.first(), None | Some(b'=')))
    };
    form.split(|&byte| byte == b'&').filter(is_named).find_map(pair).map(|(_, value)| value)
}

fn pair(piece: &[u8]) -> Option<(String, String)> {
    let end = piece.iter().position(|&byte| byte == b'=').unwrap_or(piece.len());
    let value = piece.get(end + 1..).unwrap_or_default();
    Some((decoded(&piece[..end])?, decoded(value)?))
}

/// Decodes a segment of a path, in which a plus sign is not a space. `None` if its escapes or UTF-8 are malformed.
pub(super) fn segment(text: &str) -> Option<String> {
    decoded(text.replace('+', "%2B").as_bytes())
}

fn decoded(text: &[u8]) -> Option<String> {
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text.iter();
    while let Some(&byte) = rest.next() {
        bytes.push(match byte {
            b'+' => b' ',
            b'%' => digit(*rest.next()?)? * 16 + digit(*rest.next()?)?,
            plain => plain,
        });
    }
    String::from_utf8(bytes).ok()
}

fn digit(letter: u8) -> Option<u8> {
    char::from(letter).to_digit(16).and_then(|digit| u8::try_from(digit).ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forms_are_read_or_rejected() {
        let rows = [
            ("", Some(vec![])),
            ("Action=A&Version=1", Some(vec![("Action", "A"), ("Version", "1")])),
            ("a=b+c%26%3D%C3%A4&&d", Some(vec![("a", "b c&=ä"), ("d", "")])),
            ("a=b=c", Some(vec![("a", "b=c")])),
            ("a=%", None),
            ("a=%zz", None),
            ("a=%ff", None),
        ];
        for (body, expected) in rows {
            let found: Option<Vec<_>> = pairs(body.as_bytes()).collect();
            let found: Option<Vec<_>> =
                found.as_ref().map(|pairs| pairs.iter().map(|(key, value)| (key.as_str(), value.as_str())).collect());
            assert_eq!(found, expected, "{body}");
        }
    }

    #[test]
    fn the_first_value_of_a_name_is_found() {
        for (body, expected) in [
            ("b=1&Action=A+b&Action=C", Some("A b")),
            ("Actions=1&Action", Some("")),
            ("Action=%&Action=B", Some("B")),
            ("Act=1&a=Action=2", None),
        ] {
            assert_eq!(value(body.as_bytes(), "Action").as_deref(), expected, "{body}");
        }
    }
}
