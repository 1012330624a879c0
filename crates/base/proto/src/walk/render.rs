//! Values as AWS's validation messages show them.

/// Maximum number of characters of a value in a message. gRPC sends the message in a header, and clients accept 8 KiB by default.
const SHOWN_CHARS_MAX: usize = 2048;

/// `Value 'x'`; `Value` alone for a sensitive member.
pub(super) fn value(shown: Option<&str>) -> String {
    match shown {
        None => "Value".to_owned(),
        Some(text) => match text.char_indices().nth(SHOWN_CHARS_MAX) {
            None => format!("Value '{text}'"),
            Some((end, _)) => format!("Value '{}...'", &text[..end]),
        },
    }
}

/// Returns only the size of a blob, as AWS's Java does.
pub(super) fn blob(length: usize) -> String {
    format!("java.nio.HeapByteBuffer[pos=0 lim={length} cap={length}]")
}

/// Returns a list as `[a, b]`. Entries that [`value`] would cut off are omitted.
pub(super) fn list(entries: impl IntoIterator<Item: AsRef<str>>) -> String {
    let mut out = "[".to_owned();
    for (index, entry) in entries.into_iter().enumerate() {
        if out.len() > 4 * SHOWN_CHARS_MAX {
            break; // a character has up to four bytes
        }
        out.push_str(if index == 0 { "" } else { ", " });
        out.push_str(entry.as_ref());
    }
    out.push(']');
    out
}

/// Returns the constraints for each entry of a list.
pub(super) fn each(constraints: &[String]) -> String {
    format!("Member must satisfy constraint: {}", list(constraints))
}

/// Renders a map: `{a=b, c=d}`.
pub(super) fn map<'a>(entries: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let shown = list(entries.into_iter().map(|(key, value)| format!("{key}={value}")));
    format!("{{{}}}", &shown[1..shown.len() - 1])
}

/// Renders the constraints of a map's keys.
pub(super) fn each_key(constraints: &[String]) -> String {
    format!("Map keys must satisfy constraint: {}", list(constraints))
}

/// Renders the constraints of a map's values.
pub(super) fn each_value(constraints: &[String]) -> String {
    format!("Map value must satisfy constraint: {}", list(constraints))
}

/// Returns the values of an enumeration. AWS shows them in the order of a hash table with 32 buckets. A later value
/// comes before earlier ones in the same bucket.
pub(super) fn value_set(names: &[&str]) -> String {
    let mut names: Vec<&str> = names.iter().rev().copied().filter(|name| !name.is_empty()).collect();
    names.sort_by_key(|name| java_hash(name) % 32);
    format!("Member must satisfy enum value set: {}", list(names))
}

/// Java's `String.hashCode`, without its sign. AWS shows some sets in the order of a hash table.
pub fn java_hash(text: &str) -> u32 {
    text.encode_utf16().fold(0, |hash: u32, unit| hash.wrapping_mul(31).wrapping_add(unit.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// AWS's messages from <https://github.com/aws/aws-cli/pull/3116> and <https://github.com/boto/boto3/issues/3428>.
    #[test]
    fn values_are_ordered_as_in_aws_messages() {
        for (model, shown) in [
            ("String StringList SecureString", "SecureString, StringList, String"),
            (
                "RSA_2048 RSA_3072 RSA_4096 ECC_NIST_P256 ECC_NIST_P384 ECC_NIST_P521 ECC_SECG_P256K1 SYMMETRIC_DEFAULT \
                 HMAC_224 HMAC_256 HMAC_384 HMAC_512",
                "RSA_2048, ECC_NIST_P384, ECC_NIST_P256, ECC_NIST_P521, HMAC_384, RSA_3072, ECC_SECG_P256K1, RSA_4096, \
                 SYMMETRIC_DEFAULT, HMAC_256, HMAC_224, HMAC_512",
            ),
        ] {
            let names: Vec<&str> = model.split(' ').collect();
            assert_eq!(value_set(&names), format!("Member must satisfy enum value set: [{shown}]"));
        }
    }
}
