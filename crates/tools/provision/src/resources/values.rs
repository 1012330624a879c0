//! Code that all types share: members of requests and responses, tags and policies.

use percent_encoding::percent_decode_str;
use serde_json::{Map, Value, json};
use template::{Attribute, Attributes, Edit, Found, Wanted};

/// Adds a member to a request.
pub(super) fn with(mut request: Map<String, Value>, name: &str, value: impl Into<Value>) -> Map<String, Value> {
    request.insert(name.to_owned(), value.into());
    request
}

/// Returns the existing members of a response, for [`Found::members`].
pub(super) fn members(response: &Value, names: &[&'static str]) -> Found {
    let existing_member = |name: &&'static str| Some((*name, response.get(*name)?.clone()));
    Found { members: names.iter().filter_map(existing_member).collect(), ..Found::default() }
}

/// Returns the request of an operation that writes all these members at once. Those that the template does not change keep their values.
pub(super) fn kept(found: &Found, wanted: &Wanted<'_>, names: &[&str]) -> Map<String, Value> {
    let mut request = Map::new();
    for name in names.iter().filter(|name| !wanted.is_removed(name)) {
        let new_value = if wanted.is_changed(name) { wanted.value(name) } else { None };
        if let Some(value) = new_value.or(found.members.get(name)) {
            request.insert((*name).to_owned(), value.clone());
        }
    }
    request
}

/// Returns attributes that all have one value.
pub(super) fn attributes(names: &[&'static str], value: &str) -> Attributes {
    names.iter().map(|name| (*name, Attribute::Text(value.to_owned()))).collect()
}

/// Returns an attribute that `find` has set.
pub(super) fn attribute<'a>(found: &'a Found, name: &str) -> &'a str {
    match found.attributes.get(name) {
        Some(Attribute::Text(text)) => text,
        _ => "",
    }
}

/// Returns a string itself, and any other value as JSON.
pub(super) fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// Returns the strings of a property that is a set.
pub(super) fn keys(wanted: &Wanted<'_>, name: &str) -> Vec<String> {
    wanted.value(name).and_then(Value::as_object).into_iter().flat_map(Map::keys).cloned().collect()
}

/// Converts a list of tags to an object, without AWS's own tags. KMS has other member names than the other services.
pub(super) fn tags(list: &Value, [key, value]: [&str; 2]) -> Value {
    let entries = list.as_array().into_iter().flatten();
    let named = entries.filter_map(|tag| Some((tag[key].as_str()?.to_owned(), tag[value].clone())));
    Value::Object(named.filter(|(key, _)| !key.starts_with("aws:")).collect())
}

/// Converts tags to a list.
pub(super) fn tag_list<'a>(tags: impl IntoIterator<Item = (&'a String, &'a Value)>, [key, value]: [&str; 2]) -> Value {
    tags.into_iter().map(|(name, text)| json!({ key: name, value: text })).collect()
}

/// Returns the wanted tags as a list.
pub(super) fn wanted_tags(wanted: &Wanted<'_>, names: [&str; 2]) -> Value {
    tag_list(wanted.value("Tags").and_then(Value::as_object).into_iter().flatten(), names)
}

/// Returns the entries that an edit adds, as a list of tags.
pub(super) fn added_tags(edit: &Edit, names: [&str; 2]) -> Value {
    tag_list(edit.added.iter().map(|(name, value)| (name, value)), names)
}

/// Parses a policy from an AWS response. It is a JSON string, which IAM percent-encodes.
pub(super) fn policy(text: &Value) -> Value {
    let text = text.as_str().unwrap_or_default();
    let decoded = if text.starts_with('%') { percent_decode_str(text).decode_utf8_lossy() } else { text.into() };
    serde_json::from_str(&decoded).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_policy_is_read_in_either_form() {
        for text in [r#"{"a": "é%41"}"#, "%7B%22a%22%3A%20%22%C3%A9%2541%22%7D"] {
            assert_eq!(policy(&json!(text)), json!({ "a": "é%41" }), "{text}");
        }
        assert_eq!(policy(&Value::Null), Value::Null);
    }

    #[test]
    fn tags_are_an_object_without_those_of_aws() {
        let list = json!([{ "TagKey": "team", "TagValue": "red" }, { "TagKey": "aws:stack", "TagValue": "s" }]);
        let names = ["TagKey", "TagValue"];
        let found = tags(&list, names);
        assert_eq!(found, json!({ "team": "red" }));
        assert_eq!(tag_list(found.as_object().expect("an object"), names), json!([list[0]]));
        assert_eq!(tags(&Value::Null, names), json!({}));
    }
}
