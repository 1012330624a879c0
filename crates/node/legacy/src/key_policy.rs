//! Rewrites legacy key policies.
//!
//! The legacy release accepted only policies that allow the account everything, but did not check their other members. Today's parser
//! rejects some of them, and nobody could use such a key.

use serde_json::{Map, Value, json};

/// Returns the policy that allows `root` everything, with the `Version`, `Id` and `Sid` of `document` where they are valid.
pub(crate) fn rewrite(document: &str, root: &str) -> String {
    let document: Value = serde_json::from_str(document).unwrap_or_default();
    // `Statement` is a list or a single object.
    let first = document["Statement"].get(0).unwrap_or(&document["Statement"]);
    let mut statement = Map::new();
    if first["Sid"].is_string() {
        statement.insert("Sid".to_owned(), first["Sid"].clone());
    }
    let grant = [
        ("Effect", json!("Allow")),
        ("Principal", json!({"AWS": root})),
        ("Action", json!("kms:*")),
        ("Resource", json!("*")),
    ];
    statement.extend(grant.map(|(name, value)| (name.to_owned(), value)));

    let mut policy = Map::new();
    if matches!(document["Version"].as_str(), Some("2008-10-17" | "2012-10-17")) {
        policy.insert("Version".to_owned(), document["Version"].clone());
    }
    if document["Id"].is_string() {
        policy.insert("Id".to_owned(), document["Id"].clone());
    }
    policy.insert("Statement".to_owned(), json!([statement]));
    Value::Object(policy).to_string()
}
