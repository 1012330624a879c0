//! The reads that describe a secret. Each `read_` function has an `add_` function for its response.

use super::{Described, Response, non_empty, split_tags};
use crate::Kind;
use crate::resource::{CURRENT, Content, Guard, History, Policy, Resource, ValueType, Version, customer_key};
use api::CallError;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use proto::Timestamp;
use proto::secretsmanager::v1::{
    DescribeSecretRequest, GetResourcePolicyRequest, GetSecretValueRequest, GetSecretValueResponse,
    ListSecretVersionIdsRequest,
};
use std::collections::BTreeSet;

/// What ListSecretVersionIds calls the service's default key.
const DEFAULT_KEY: &str = "DefaultEncryptionKey";

pub fn read_description(name: &str) -> DescribeSecretRequest {
    DescribeSecretRequest { secret_id: Some(name.to_owned()) }
}

/// Returns a secret with its guards other than the policy, and with its staged versions without their values.
pub fn from_description(name: &str, response: Response<DescribeSecretRequest>) -> Described {
    let described = match response {
        Err(error) if error.is("ResourceNotFound") => return Ok(None),
        response => response?,
    };

    let staged = described.version_ids_to_stages.into_iter();
    let (tags, reserved_tags) = split_tags(described.tags);
    Ok(Some(Resource {
        kind: Kind::Secret,
        name: name.to_owned(),
        arn: non_empty(described.arn),
        history: History::Staged,
        versions: staged.map(|(id, stages)| Version { id, labels: stages.items, ..Version::default() }).collect(),
        description: non_empty(described.description),
        parameter_policies: None,
        key: Guard::Known(customer_key(described.kms_key_id)),
        earlier_keys: Vec::new(),
        tags: Guard::Known(tags),
        reserved_tags,
        policies: Guard::NotApplicable,
        is_deleted: described.deleted_date.is_some(),
        is_replicated: !described.replication_status.is_empty() || !described.cross_account_replicas.is_empty(),
    }))
}

/// `None` for a secret that is scheduled for deletion. Its policy cannot be read, and applies again when it is restored.
pub fn read_policy(secret: &Resource) -> Option<GetResourcePolicyRequest> {
    (!secret.is_deleted).then(|| GetResourcePolicyRequest { secret_id: Some(secret.name.clone()), policy_name: None })
}

pub fn add_policy(secret: &mut Resource, response: Response<GetResourcePolicyRequest>) -> Result<(), CallError> {
    let policy = non_empty(response?.resource_policy).map(|document| Policy { document, handle: None });
    secret.policies = Guard::Known(policy.into_iter().collect());
    Ok(())
}

pub fn read_versions(secret: &Resource) -> ListSecretVersionIdsRequest {
    let secret_id = Some(secret.name.clone());
    ListSecretVersionIdsRequest { secret_id, include_deprecated: Some(true), ..Default::default() }
}

/// Adds the versions without a stage, and the dates of all.
pub fn add_versions(secret: &mut Resource, response: Response<ListSecretVersionIdsRequest>) -> Result<(), CallError> {
    for listed in response?.versions {
        let Some(id) = non_empty(listed.version_id) else { continue };
        let created = listed.created_date.map(seconds);
        match secret.versions.iter_mut().find(|version| version.id == id) {
            Some(version) => version.created = created,
            None => secret.versions.push(Version { id, created, ..Version::default() }),
        }
    }
    Ok(())
}

pub fn read_keys(secret: &Resource) -> ListSecretVersionIdsRequest {
    ListSecretVersionIdsRequest { secret_id: Some(secret.name.clone()), ..Default::default() }
}

/// Adds the keys of the versions that the secret has been read with. A caller who may not list them sees only the secret's own key.
pub fn add_keys(secret: &mut Resource, response: Response<ListSecretVersionIdsRequest>) -> Result<(), CallError> {
    let listed = match response {
        Err(CallError::Refused { .. }) => return Ok(()),
        response => response?.versions,
    };

    let own_key = secret.key.seen().cloned().flatten().unwrap_or_default();
    let is_read = |id: &str| secret.versions.iter().any(|version| version.id == id);
    let keys =
        listed.into_iter().filter(|version| is_read(version.version_id())).flat_map(|version| version.kms_key_ids);
    let is_other = |key: &String| key != DEFAULT_KEY && *key != own_key && !crate::plan::is_same_key(key, &own_key);
    let keys: BTreeSet<String> = keys.filter(is_other).filter_map(|key| customer_key(Some(key))).collect();
    secret.earlier_keys = keys.into_iter().collect();
    Ok(())
}

/// Without an id, it reads the current version.
pub fn read_value(name: &str, id: Option<&str>) -> GetSecretValueRequest {
    GetSecretValueRequest { secret_id: Some(name.to_owned()), version_id: id.map(str::to_owned), version_stage: None }
}

/// Adds the value of the current version. That may be another one than when the secret was described.
pub fn add_current_value(secret: &mut Resource, response: Response<GetSecretValueRequest>) -> Result<(), CallError> {
    secret.versions.iter_mut().for_each(|version| version.labels.retain(|stage| stage != CURRENT));
    let response = match response {
        Err(error) if error.is("ResourceNotFound") => return Ok(()),
        response => response?,
    };

    let id = response.version_id().to_owned();
    secret.versions.retain(|version| version.id != id);
    let created = response.created_date.map(seconds);
    secret.versions.push(Version { id, labels: vec![CURRENT.to_owned()], created, content: Some(content(response)) });
    Ok(())
}

/// Reads the response of GetSecretValue.
pub fn content(response: GetSecretValueResponse) -> Content {
    match response.secret_binary.filter(|bytes| !bytes.is_empty()) {
        Some(bytes) => {
            Content { value: BASE64_STANDARD.encode(bytes), value_type: ValueType::Binary, ..Content::default() }
        }
        None => Content { value: response.secret_string.unwrap_or_default(), ..Content::default() },
    }
}

#[allow(clippy::cast_precision_loss, reason = "a timestamp is far below 2^53 seconds")]
fn seconds(time: Timestamp) -> f64 {
    time.seconds as f64 + f64::from(time.nanos) / 1e9
}
