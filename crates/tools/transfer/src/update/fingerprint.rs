//! A digest of the values from which a job was planned.

use super::draft::{Goal, Removed, Wanted};
use crate::place::{Contents, Entry};
use aws_lc_rs::digest::{Context, SHA256};
use serde_json::{Value, json};

/// Covers each wanted value and the one that it replaces. Versions alone would not do: a parameter that is created again counts from 1.
pub(super) fn of(goal: &Goal, current: &Contents) -> Vec<u8> {
    let mut digest = Context::new(&SHA256);
    digest.update(json!(current.secret.as_ref().map(describe)).to_string().as_bytes());
    for Wanted { name, entry, origin: _ } in &goal.wanted {
        let previous = current.entries.get(name).or(current.without_value.get(name));
        digest.update(json!([name, describe(entry), previous.map(describe)]).to_string().as_bytes());
    }
    for Removed { name, condition } in &goal.removed {
        let previous = current.entries.get(name).map(describe);
        digest.update(json!([name, condition.token(), previous]).to_string().as_bytes());
    }
    digest.finish().as_ref().to_vec()
}

fn describe(entry: &Entry) -> Value {
    let Entry { value, value_type, version, arn, tier, data_type, allowed_pattern, description, key } = entry;
    json!([value, value_type, version, arn, tier, data_type, allowed_pattern, description, key])
}
