//! Reads single strings of a message, for audit records and authorization.

use super::fields::{self, Fields, Value};
use crate::model::{Arity, Kind, Member, Message};

/// Maximum depth of messages that prost decodes.
const DECODED_DEPTH_MAX: u32 = 100;

/// Counts the messages inside of a message that is not checked yet. Its fields can have any order. `None` if it is malformed.
pub(crate) fn inner_messages(message: &Message, bytes: &[u8]) -> Option<usize> {
    count(message, bytes, DECODED_DEPTH_MAX)
}

fn count(message: &Message, mut rest: &[u8], depth: u32) -> Option<usize> {
    let mut messages = 0;
    while !rest.is_empty() {
        let (number, value) = fields::any_field(&mut rest)?;
        let Some(member) = message.members.iter().find(|member| member.number == number) else { continue };
        let (Kind::Structure(inner) | Kind::Items(inner)) = member.kind else { continue };
        messages += 1;

        // A map's entry counts as one, because its message has no lists.
        let is_map_entry = matches!(member.arity, Arity::Map(..));
        if depth > 0 && !is_map_entry {
            messages += count(inner, value.bytes(), depth - 1)?;
        }
    }
    Some(messages)
}

/// Returns the text of an outermost member.
pub(crate) fn text<'a>(message: &Message, bytes: &'a [u8], name: &str) -> Option<&'a str> {
    let (mut fields, number) = fields_from(message, bytes, name)?;
    fields.take(number).map(Value::text)
}

/// Returns the strings of an outermost member, which may be a list.
pub(crate) fn member_texts<'a>(message: &Message, bytes: &'a [u8], name: &str) -> Vec<&'a str> {
    let Some((mut fields, number)) = fields_from(message, bytes, name) else { return Vec::new() };
    fields.take_all(number).map(Value::text).collect()
}

/// Returns the fields from an outermost member on, and its number.
fn fields_from<'a>(message: &Message, bytes: &'a [u8], name: &str) -> Option<(Fields<'a>, u32)> {
    let (_, member) = message.member(name)?;
    let mut fields = Fields::of(bytes);
    for other in message.members.iter().take_while(|other| other.number < member.number) {
        fields.take_all(other.number).for_each(drop);
    }
    Some((fields, member.number))
}

/// Calls `visit` with every text that audit records show, `depth` levels deep. 0 means only the outermost members.
pub(crate) fn texts<'a>(message: &Message, bytes: &'a [u8], depth: usize, visit: &mut impl FnMut(&'a str)) {
    let mut fields = Fields::of(bytes);
    for member in message.members {
        let mut values = fields.clone();
        let count = fields.take_all(member.number).count();
        if count > 0 && !member.is_hidden {
            values.take_all(member.number).for_each(|value| texts_of(member, value, depth, visit));
        }
    }
}

fn texts_of<'a>(member: &Member, value: Value<'a>, depth: usize, visit: &mut impl FnMut(&'a str)) {
    let value = if matches!(member.arity, Arity::Map(..)) { fields::entry(value).1 } else { value };
    match member.kind {
        Kind::Text(_) => visit(value.text()),
        Kind::Structure(message) | Kind::Items(message) if depth > 0 => texts(message, value.bytes(), depth - 1, visit),
        _ => {}
    }
}
