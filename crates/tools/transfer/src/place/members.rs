//! Reads and changes the members of one JSON secret. Everything else in its text stays as it is written.

use super::{Contents, Entry, Keep, Place, ValueType, Write, secrets};
use crate::ReadError;
use crate::object::{Member, Object, offset, quote};
use std::collections::{BTreeMap, BTreeSet};

pub(super) const PREFIX_HINT: &str = "For whole secrets, give a prefix that ends with /";

pub(super) async fn read(place: &Place<'_>, keep: Keep) -> Result<Contents, ReadError> {
    let mut contents = Contents::default();
    let Some(secret) = secrets::get(place, &place.path).await? else { return Ok(contents) };
    for Member { name, written } in parse(&secret.value)? {
        if contents.entries.contains_key(&name) {
            return Err(ReadError::Invalid(format!("the member {name} is there twice")));
        }

        let entry = if written.starts_with('"') {
            let unpaired = |_| ReadError::Invalid(format!("{name} has half of a surrogate pair"));
            Entry { value: serde_json::from_str(written).map_err(unpaired)?, ..Entry::default() }
        } else {
            Entry { value: written.to_owned(), value_type: ValueType::Json, ..Entry::default() }
        };
        contents.insert(&name, entry, keep);
    }
    contents.secret = Some(secret);
    Ok(contents)
}

/// Returns the secret after the writes. New members come last.
pub(crate) fn merge(secret: Option<&Entry>, writes: &[Write<'_>]) -> Entry {
    let text = secret.map_or("{}", |secret| secret.value.as_str());
    let members = parse(text).expect("the secret was parsed when it was read");
    let mut pending: BTreeMap<&str, String> = writes.iter().map(|write| (write.name, json(write.new))).collect();

    let mut position = text.find('{').expect("an object has a brace") + 1;
    let mut merged = text[..position].to_owned();
    for member in &members {
        let start = offset(text, member.written);
        merged += &text[position..start];
        merged += pending.remove(member.name.as_str()).as_deref().unwrap_or(member.written);
        position = start + member.written.len();
    }

    let mut separator = if members.is_empty() { "" } else { "," };
    for (name, written) in pending {
        merged += &format!("{separator}{}:{written}", quote(name));
        separator = ",";
    }
    merged += &text[position..];
    Entry { value: merged, ..Entry::default() }
}

/// Returns the secret without these members.
pub(crate) fn without(secret: &Entry, names: &BTreeSet<&str>) -> Entry {
    let text = secret.value.as_str();
    let members = parse(text).expect("the secret was parsed when it was read");

    let mut position = text.find('{').expect("an object has a brace") + 1;
    let mut kept = text[..position].to_owned();
    let mut has_member = false;
    for member in &members {
        // All that follows the previous value: a comma unless it is the first member, the name, and the value.
        let end = offset(text, member.written) + member.written.len();
        let written = &text[position..end];
        position = end;
        if !names.contains(member.name.as_str()) {
            let without_comma = written.trim_start().strip_prefix(',').filter(|_| !has_member);
            kept += without_comma.unwrap_or(written);
            has_member = true;
        }
    }
    kept += &text[position..];
    Entry { value: kept, ..Entry::default() }
}

fn parse(text: &str) -> Result<Vec<Member<'_>>, ReadError> {
    let object = serde_json::from_str::<Object<'_>>(text.trim_start_matches(textfile::BYTE_ORDER_MARK)).ok();
    Ok(object.ok_or_else(|| ReadError::Invalid(format!("the secret is not a JSON object. {PREFIX_HINT}")))?.members)
}

/// Returns a value as it is written in a JSON object.
pub fn json(entry: &Entry) -> String {
    if entry.value_type == ValueType::Json { entry.value.clone() } else { quote(&entry.value) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn merge_keeps_the_rest_of_the_text() {
        let entry = |value: &str| Entry { value: value.to_owned(), ..Entry::default() };
        let new = entry("x");
        for (before, after) in [
            ("{ }", r#"{"a":"x" }"#),
            (r#"{"z": 1.10, "a" : [] }"#, r#"{"z": 1.10, "a" : "x" }"#),
            ("\u{feff}{\"z\": {}}\n", "\u{feff}{\"z\": {},\"a\":\"x\"}\n"),
        ] {
            let writes = [Write { name: "a", new: &new, previous: None }];
            assert_eq!(merge(Some(&entry(before)), &writes).value, after);
        }
    }

    #[test]
    fn without_keeps_the_rest_of_the_text() {
        for (before, after) in [
            (r#"{"a":1}"#, "{}"),
            (r#"{"a":1,"b":2,"z,":1.10}"#, r#"{"z,":1.10}"#),
            (r#"{"y": {"a": 1} , "a": [1, 2], "z": ","}"#, r#"{"y": {"a": 1}, "z": ","}"#),
            ("\u{feff}{\n  \"a\": 1,\n  \"z\": 2,\n  \"b\": 3\n}\n", "\u{feff}{\n  \"z\": 2\n}\n"),
        ] {
            let secret = Entry { value: before.to_owned(), ..Entry::default() };
            assert_eq!(without(&secret, &BTreeSet::from(["a", "b"])).value, after);
        }
    }
}
