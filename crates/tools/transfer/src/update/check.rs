//! The rules of PutParameter and CreateSecret that do not depend on policies, quotas or data types. They are repeated here, so that a
//! job that takes several calls is validated before its first write.

use crate::limits::{ADVANCED_CHARS_MAX, LEVELS_MAX, NAME_BYTES_MAX, SECRET_BYTES_MAX, SECRET_NAME_BYTES_MAX};
use crate::place::parameters::is_valid_name;
use crate::place::{Place, ValueType, Write};
use regex::Regex;

/// Returns why a parameter cannot be stored.
pub fn parameter(place: &Place<'_>, write: &Write<'_>) -> Option<String> {
    if !is_valid_name(write.name) {
        return Some("this is not a valid name. A name has letters, digits and . _ -".to_owned());
    }
    let name = place.full_name(write.name);
    let lowercase = name.to_ascii_lowercase();
    if lowercase.starts_with("/aws") || lowercase.starts_with("/ssm") {
        return Some(format!("{name} begins with aws or ssm"));
    }
    if name.matches('/').count() > LEVELS_MAX {
        return Some(format!("{name} has more than {LEVELS_MAX} levels"));
    }
    let arn = format!("arn:aws:ssm:{}:000000000000:parameter{name}", place.api.region());
    if arn.len() > NAME_BYTES_MAX {
        return Some(format!("the name has more than {NAME_BYTES_MAX} bytes with its ARN"));
    }

    let value = &write.new.value;
    if value.chars().count() > ADVANCED_CHARS_MAX {
        return Some(format!("{name} has more than {ADVANCED_CHARS_MAX} characters. Use a secret"));
    }
    if value.split_once("{{").is_some_and(|(_, rest)| rest.contains("}}")) {
        return Some(format!("{name} has text in double braces, which a parameter cannot hold. Use a secret"));
    }

    let previous = write.previous?;
    // A pattern that does not compile here is left to the server.
    if let Some(pattern) = previous.allowed_pattern.as_deref().filter(|pattern| !pattern.is_empty())
        && Regex::new(&format!("^(?:{pattern})$")).is_ok_and(|whole_value| !whole_value.is_match(value))
    {
        return Some(format!("the value does not match the allowed pattern of {name}: {pattern}"));
    }

    let loses_encryption =
        previous.value_type == ValueType::SecureString && write.new.value_type != previous.value_type;
    loses_encryption.then(|| format!("{name} is a SecureString, and would no longer be encrypted. Delete it first"))
}

/// Returns why a secret cannot be stored.
pub fn secret(place: &Place<'_>, write: &Write<'_>) -> Option<String> {
    let name = place.full_name(write.name);
    let is_allowed = |character: char| character.is_ascii_alphanumeric() || "/_+=.@-".contains(character);
    // A secret that exists may be named by its ARN.
    if write.previous.is_none() && (name.len() > SECRET_NAME_BYTES_MAX || !name.chars().all(is_allowed)) {
        return Some(format!(
            "this is not a valid name. A name has up to {SECRET_NAME_BYTES_MAX} letters, digits and / _ + = . @ -"
        ));
    }

    // A binary value comes from another secret, so it fits.
    let fits = write.new.value_type == ValueType::Binary || write.new.value.len() <= SECRET_BYTES_MAX;
    (!fits).then(|| format!("{name} would have more than {SECRET_BYTES_MAX} bytes"))
}
