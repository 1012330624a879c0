//! The request and the response in a record.

use super::json::Object;
use crate::kms_members::Added;
use proto::Encoded;
use serde_json::Value;
use std::io::Write as _;

/// Maximum size of `requestParameters` and of `responseElements`, in bytes of JSON. This is CloudTrail's limit.
pub(super) const MEMBERS_BYTES_MAX: usize = 100 * 1024;

/// Writes the members of a message in CloudTrail's spelling, without secrets, blobs and tokens, and the `added` ones. Without members it
/// writes null. CloudTrail's marker replaces members that are too long.
pub(super) fn write_members<'m>(
    out: &mut Vec<u8>,
    message: Option<&Encoded>,
    added: impl IntoIterator<Item = (&'static str, Added<'m>)>,
) {
    let start = out.len();
    match message {
        Some(message) => message.write_record(out),
        None => out.extend_from_slice(b"{}"),
    }
    for (name, value) in added {
        append(out, start, name, value);
    }

    let size = out.len() - start;
    if size == b"{}".len() {
        out.truncate(start);
        out.extend_from_slice(b"null");
    } else if size > MEMBERS_BYTES_MAX {
        out.truncate(start);
        let _ = write!(out, r#"{{"omitted":true,"originalSize":{size}}}"#);
    }
}

/// Appends a member to the object that begins at `start`.
fn append(out: &mut Vec<u8>, start: usize, name: &'static str, value: Added<'_>) {
    // Reopen the object. If it is empty, take its `{` too, which `Object` writes again before the first member.
    assert_eq!(out.pop(), Some(b'}'), "an object ends so");
    let separator = if out.len() == start + 1 { out.pop() } else { Some(b',') };
    let mut object = Object { out, separator: separator.expect("an object begins with a brace") };

    match value {
        Added::Text(value) => object.text(name, value),
        Added::False => object.boolean(name, false),
    }
    object.end();
}

/// Writes a request as the owner of a resource sees it. GetParameters and PutEvents can name parameters or buses of
/// several accounts, so those of other accounts are removed.
pub(super) fn write_request_for<'m>(
    owner: &str,
    out: &mut Vec<u8>,
    request: Option<&Encoded>,
    added: impl IntoIterator<Item = (&'static str, Added<'m>)>,
) {
    let mut json = Vec::new();
    write_members(&mut json, request, added);
    let mut members = proto::read_document(&json).expect("members are JSON");

    let is_owners = |arn: &Value| arn.as_str().and_then(|arn| arn.split(':').nth(4)) == Some(owner);
    if let Some(names) = members.get_mut("names").and_then(Value::as_array_mut) {
        names.retain(is_owners);
    }
    if let Some(entries) = members.get_mut("entries").and_then(Value::as_array_mut) {
        entries.retain(|entry| is_owners(&entry["eventBusName"]));
    }

    let _ = write!(out, "{members}");
}
