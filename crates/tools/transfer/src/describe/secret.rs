//! The reads that describe a secret. Each `read_` function has an `add_` function for its response.

use super::{Described, Response, reserved_tags, tags, text};
use crate::place::view::Read;
use crate::resource::{CURRENT, Content, Guard, History, Policy, Resource, ValueType, Version, customer_key};
use crate::{CallError, Kind};
use serde::Deserialize as _;
use serde_json::{Value, json};

pub fn read_description(name: &str) -> Read {
    Read { operation: "DescribeSecret", request: json!({"SecretId": name}) }
}

/// Returns a secret with its guards other than the policy, and with its staged versions without their values.
pub fn from_description(name: &str, response: Response) -> Described {
    let described = match response {
        Err(error) if error.is("ResourceNotFound") => return Ok(None),
        response => response?,
    };

    let staged = described["VersionIdsToStages"].as_object().into_iter().flatten();
    let version = |(id, stages): (&String, &Value)| Version {
        id: id.clone(),
        labels: Vec::deserialize(stages).unwrap_or_default(),
        ..Version::default()
    };
    let has_items = |member: &str| described[member].as_array().is_some_and(|items| !items.is_empty());
    Ok(Some(Resource {
        kind: Kind::Secret,
        name: name.to_owned(),
        arn: text(&described, "ARN"),
        history: History::Staged,
        versions: staged.map(version).collect(),
        description: text(&described, "Description"),
        parameter_policies: None,
        key: Guard::Known(customer_key(text(&described, "KmsKeyId"))),
        tags: Guard::Known(tags(&described["Tags"])),
        reserved_tags: reserved_tags(&described["Tags"]),
        policies: Guard::NotApplicable,
        is_deleted: !described["DeletedDate"].is_null(),
        is_replicated: has_items("ReplicationStatus") || has_items("CrossAccountReplicas"),
    }))
}

/// `None` for a secret that is scheduled for deletion. Its policy cannot be read, and applies again when it is restored.
pub fn read_policy(secret: &Resource) -> Option<Read> {
    (!secret.is_deleted).then(|| Read { operation: "GetSecretPolicy", request: json!({"SecretId": secret.name}) })
}

pub fn add_policy(secret: &mut Resource, response: Response) -> Result<(), CallError> {
    let policy = text(&response?, "ResourcePolicy").map(|document| Policy { document, handle: None });
    secret.policies = Guard::Known(policy.into_iter().collect());
    Ok(())
}

pub fn read_versions(secret: &Resource) -> Read {
    Read { operation: "ListSecretVersionIds", request: json!({"SecretId": secret.name, "IncludeDeprecated": true}) }
}

/// Adds the versions without a stage, and the dates of all.
pub fn add_versions(secret: &mut Resource, response: Response) -> Result<(), CallError> {
    for listed in response?["Versions"].as_array().into_iter().flatten() {
        let Some(id) = text(listed, "VersionId") else { continue };
        let created = listed["CreatedDate"].as_f64();
        match secret.versions.iter_mut().find(|version| version.id == id) {
            Some(version) => version.created = created,
            None => secret.versions.push(Version { id, created, ..Version::default() }),
        }
    }
    Ok(())
}

/// Without an id, it reads the current version.
pub fn read_value(name: &str, id: Option<&str>) -> Read {
    let mut request = json!({"SecretId": name});
    if let Some(id) = id {
        request["VersionId"] = id.into();
    }
    Read { operation: "GetSecretValue", request }
}

/// Adds the value of the current version. That may be another one than when the secret was described.
pub fn add_current_value(secret: &mut Resource, response: Response) -> Result<(), CallError> {
    secret.versions.iter_mut().for_each(|version| version.labels.retain(|stage| stage != CURRENT));
    let response = match response {
        Err(error) if error.is("ResourceNotFound") => return Ok(()),
        response => response?,
    };

    let id = text(&response, "VersionId").unwrap_or_default();
    secret.versions.retain(|version| version.id != id);
    let created = response["CreatedDate"].as_f64();
    secret.versions.push(Version { id, labels: vec![CURRENT.to_owned()], created, content: Some(content(&response)) });
    Ok(())
}

/// Reads the response of GetSecretValue.
pub fn content(response: &Value) -> Content {
    match text(response, "SecretBinary") {
        Some(value) => Content { value, value_type: ValueType::Binary, ..Content::default() },
        None => Content { value: text(response, "SecretString").unwrap_or_default(), ..Content::default() },
    }
}
