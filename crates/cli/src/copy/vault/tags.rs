//! Turns Vault's custom metadata into tags.

use super::limits::TAG_VALUE_CHARS_MAX;
use std::collections::BTreeMap;
use transfer::resource::Tags;

/// Returns the entries that are valid as tags. Adds the others to `problems`.
pub fn of_metadata(mut metadata: BTreeMap<String, String>, problems: &mut Vec<String>) -> Tags {
    metadata.retain(|key, value| {
        let is_valid = !key.to_ascii_lowercase().starts_with("aws:") && value.chars().count() <= TAG_VALUE_CHARS_MAX;
        problems.extend((!is_valid).then(|| left_out(key, "it is not valid as a tag")));
        is_valid
    });
    metadata
}

/// Returns the problem of an entry that does not become a tag.
pub fn left_out(key: &str, reason: &str) -> String {
    format!("the metadata {key:?} is not carried: {reason}")
}
