//! Prints the accounts and Regions that depend on an account.

use node::v1::AccountDependent;
use serde_json::{Value, json};

/// One indented line for each.
pub(super) fn describe(dependents: &[AccountDependent]) -> String {
    dependents.iter().map(line).collect::<Vec<_>>().join("\n")
}

pub(super) fn to_json(dependents: &[AccountDependent]) -> Value {
    let entry = |AccountDependent { who, reason, resource, count }: &AccountDependent| json!({ "who": who, "reason": reason, "resource": resource, "count": count });
    dependents.iter().map(entry).collect()
}

fn line(dependent: &AccountDependent) -> String {
    let AccountDependent { who, reason, resource, count } = dependent;
    let who = if who == "*" { "any account" } else { who };
    let more = if *count > 1 { format!(", and {} more", count - 1) } else { String::new() };
    format!("  {who}: {reason} {resource}{more}")
}
