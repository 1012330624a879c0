//! Writes messages as XML, for responses of AWS Query.
//!
//! The service IAM itself URL-encodes the policy documents in its responses, because the model does not distinguish
//! them from other strings.
//!
//! <https://smithy.io/2.0/aws/protocols/aws-query-protocol.html#response-serialization>

use super::fields::{self, EMPTY_LIST, Fields, Value};
use crate::model::{Arity, Kind, Member, Message};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

/// Times that have milliseconds, as on AWS. SAM and the CDK tell new events of a stack from old ones by them.
const WITH_MILLIS: [&str; 2] = ["CreationTime", "Timestamp"];

/// Returns the members of a message in canonical protobuf, each as an element.
pub(crate) fn write_xml(message: &Message, bytes: &[u8]) -> String {
    let mut out = String::new();
    members(&mut out, message, bytes);
    out
}

/// Appends an element with the content that `inner` appends. Names come from AWS's model and need no escapes.
pub fn element(out: &mut String, name: &str, inner: impl FnOnce(&mut String)) {
    out.extend(["<", name, ">"]);
    inner(out);
    out.extend(["</", name, ">"]);
}

/// Appends text with the necessary escapes.
pub fn escape(out: &mut String, text: &str) {
    for letter in text.chars() {
        match letter {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            '\'' => out.push_str("&apos;"),
            '\t' | '\n' | '\r' => out.push_str(&format!("&#{};", u32::from(letter))),
            // XML 1.0 cannot represent other control characters.
            letter if letter.is_control() => out.push('\u{fffd}'),
            letter => out.push(letter),
        }
    }
}

fn members(out: &mut String, message: &Message, bytes: &[u8]) {
    let mut fields = Fields::of(bytes);
    for member in message.members {
        let mut values = fields.clone();
        if fields.take_all(member.number).count() > 0 || member.is_written_empty {
            element(out, member.name, |out| content(out, member, values.take_all(member.number)));
        }
    }

    // Marker fields after all members name the lists that are present but empty.
    for member in message.members.iter().filter(|member| fields.take(EMPTY_LIST + member.number).is_some()) {
        element(out, member.name, |_| {});
    }
}

fn content<'a>(out: &mut String, member: &Member, values: impl Iterator<Item = Value<'a>>) {
    for field in values {
        match member.arity {
            Arity::One if matches!(member.kind, Kind::Time) && WITH_MILLIS.contains(&member.name) => {
                out.push_str(&jiff::Timestamp::from_millisecond(field.millis()).unwrap_or_default().to_string());
            }
            Arity::One => value(out, member.kind, field),
            Arity::List(_) if matches!(member.kind, Kind::Enumeration(_)) => {
                field.numbers().for_each(|entry| element(out, "member", |out| value(out, member.kind, entry)));
            }
            Arity::List(_) if matches!(member.kind, Kind::Double) => {
                field.doubles().for_each(|entry| element(out, "member", |out| value(out, member.kind, entry)));
            }
            Arity::List(_) => element(out, "member", |out| value(out, member.kind, field)),
            Arity::Map(..) => element(out, "entry", |out| {
                let (key, inner) = fields::entry(field);
                element(out, "key", |out| escape(out, key.text()));
                element(out, "value", |out| value(out, member.kind, inner));
            }),
        }
    }
}

fn value(out: &mut String, kind: Kind, value: Value<'_>) {
    match kind {
        Kind::Text(_) => escape(out, value.text()),
        Kind::Blob(_) => STANDARD.encode_string(value.bytes(), out),
        Kind::Truth => out.push_str(if value.number() == 0 { "false" } else { "true" }),
        Kind::Integer(_) | Kind::Long(_) => out.push_str(&value.number().to_string()),
        Kind::Double => out.push_str(&format!("{:?}", value.double())),
        Kind::Time => out.push_str(&iso_8601(value.millis())),
        Kind::Enumeration(names) => {
            let name = usize::try_from(value.number()).ok().and_then(|at| names.get(at));
            escape(out, name.copied().unwrap_or_default());
        }
        Kind::Structure(message) | Kind::Items(message) => members(out, message, value.bytes()),
    }
}

/// Returns the time in whole seconds, as in STS and IAM.
fn iso_8601(millis: i64) -> String {
    jiff::Timestamp::from_second(millis.div_euclid(1000)).unwrap_or_default().to_string()
}
