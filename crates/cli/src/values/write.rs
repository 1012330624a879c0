//! Writes a new version to either store, optionally on the condition that the current version is a known one.

use super::store::{Kind, Store, VersionedValue, with_remedy};
use crate::args::PutParameter;
use anyhow::{Context as _, Result, ensure};
use api::{CallError, Condition, required};
use proto::secretsmanager::v1::{CreateSecretRequest, PutSecretValueRequest, UpdateSecretRequest};
use proto::ssm::v1::{ParameterTier, ParameterType, PutParameterRequest};
use proto::{Enumeration as _, Operation};

/// The longest value of a parameter in the standard tier.
const STANDARD_BYTES_MAX: usize = 4_096;

/// What a write requires of the current version.
#[derive(Clone, Default, PartialEq, Eq)]
pub(super) enum Expected {
    /// Nothing. A new name is created.
    #[default]
    Any,
    /// There is none.
    Absent,
    /// It has this id or number.
    Version(String),
    /// There is one. For servers without conditional writes.
    Present,
}

impl Expected {
    /// Reads `--if-version`.
    pub(super) fn parse(option: Option<&str>) -> Self {
        match option {
            None => Self::Any,
            Some("none") => Self::Absent,
            Some(version) => Self::Version(version.to_owned()),
        }
    }

    /// Checks a version that was read. Only the server's check is atomic with the write.
    pub(super) fn check(&self, current: Option<&VersionedValue>) -> Result<()> {
        let current = current.map(|current| current.version.as_str());
        let holds = match self {
            Self::Any => true,
            Self::Absent => current.is_none(),
            Self::Version(version) => current == Some(version.as_str()),
            Self::Present => current.is_some(),
        };
        ensure!(holds, "PreconditionFailedException: the current version is {}", current.unwrap_or("none"));
        Ok(())
    }

    fn allows_creation(&self) -> bool {
        matches!(self, Self::Any | Self::Absent)
    }
}

/// How a value is written. What is not set stays as it is.
#[derive(Default)]
pub(super) struct Settings {
    pub description: Option<String>,
    pub key: Option<String>,
    pub parameter: PutParameter,
    pub expected: Expected,
    /// Stores a secret as `SecretBinary` even if it is valid UTF-8.
    pub is_binary: bool,
}

impl Settings {
    /// Changes only the value, and only if `current` is still the current version.
    pub(super) fn replacing(current: &VersionedValue) -> Self {
        Self { expected: Expected::Version(current.version.clone()), is_binary: current.is_binary, ..Self::default() }
    }
}

impl Store {
    /// Returns the new version. Needs no permission to read.
    pub(super) async fn put(&self, name: &str, value: &[u8], settings: &Settings) -> Result<String> {
        match self.kind {
            Kind::Secret => self.put_secret(name, value, settings).await,
            Kind::Parameter => self.put_parameter(name, value, settings).await,
        }
    }

    async fn put_secret(&self, name: &str, value: &[u8], settings: &Settings) -> Result<String> {
        let Settings { description, key, expected, .. } = settings;
        let text = std::str::from_utf8(value).ok().filter(|_| !settings.is_binary);
        let request = || UpdateSecretRequest {
            secret_id: Some(name.to_owned()),
            client_request_token: Some(uuid::Uuid::new_v4().to_string()),
            secret_string: text.map(str::to_owned),
            secret_binary: text.is_none().then(|| value.to_vec().into()),
            description: description.clone(),
            kms_key_id: key.clone(),
            ..Default::default()
        };

        let may_create = expected.allows_creation() && !name.starts_with("arn:");
        let mut version = self.update_secret(name, request(), expected).await;
        // A writer may choose the key of a new secret, though not change that of an existing one.
        let may_be_missing =
            |error: &CallError| error.is("ResourceNotFound") || (key.is_some() && error.is("AccessDenied"));
        if may_create && version.as_ref().is_err_and(may_be_missing) {
            version = self.call(name, &creation_of(request())).await.map(|response| response.version_id);
        }
        // Another caller may have created the secret between the two calls.
        if version.as_ref().is_err_and(|error| error.is("ResourceExists")) {
            version = self.update_secret(name, request(), expected).await;
        }
        Ok(required(version?, "VersionId")?)
    }

    /// Returns the id of the new version. A change of the value alone needs only the permission for PutSecretValue.
    async fn update_secret(
        &self,
        name: &str,
        request: UpdateSecretRequest,
        expected: &Expected,
    ) -> Result<Option<String>, CallError> {
        if request.description.is_some() || request.kms_key_id.is_some() {
            return Ok(self.call_if(name, &request, expected).await?.version_id);
        }
        let UpdateSecretRequest { secret_id, client_request_token, secret_string, secret_binary, .. } = request;
        let request = PutSecretValueRequest {
            secret_id,
            client_request_token,
            secret_string,
            secret_binary,
            ..Default::default()
        };
        Ok(self.call_if(name, &request, expected).await?.version_id)
    }

    async fn put_parameter(&self, name: &str, value: &[u8], settings: &Settings) -> Result<String> {
        let Settings { description, key, parameter, expected, .. } = settings;
        let value = parameter_text(value)?;

        // Without a tier, the account's default applies, and could make the parameter advanced for good.
        // Intelligent-Tiering leaves an existing parameter in its tier if the value fits into both.
        let keeps_tier = !expected.allows_creation() && value.len() <= STANDARD_BYTES_MAX;
        let tier = parameter.tier.as_deref().or(keeps_tier.then_some("Intelligent-Tiering"));
        let tier = tier.map(|tier| ParameterTier::from_aws_name(tier).expect("--tier accepts only tiers"));
        let request = |kind: Option<ParameterType>, overwrite: bool| PutParameterRequest {
            name: Some(name.to_owned()),
            value: Some(value.to_owned()),
            r#type: kind.map(i32::from),
            overwrite: Some(overwrite),
            tier: tier.map(i32::from),
            description: description.clone(),
            key_id: key.clone(),
            ..Default::default()
        };

        // Without a given type, a new parameter is a SecureString and an existing one keeps its type. So try to create
        // it first, and overwrite it without a type if it exists.
        let kind = parameter.kind.as_deref();
        let kind = kind.map(|kind| ParameterType::from_aws_name(kind).expect("--type accepts only types"));
        if kind.is_none() && expected.allows_creation() {
            match self.call(name, &request(Some(ParameterType::SecureString), false)).await {
                Err(error) if error.is("ParameterAlreadyExists") => {}
                response => return Ok(required(response?.version, "Version")?.to_string()),
            }
        }
        let response = self.call_if(name, &request(kind, true), expected).await?;
        Ok(required(response.version, "Version")?.to_string())
    }

    async fn call_if<R: Operation>(
        &self,
        name: &str,
        request: &R,
        expected: &Expected,
    ) -> Result<R::Output, CallError> {
        let condition = match expected {
            Expected::Any | Expected::Present => None,
            Expected::Absent => Some(Condition::Absent),
            Expected::Version(version) => Some(Condition::Version(version.clone())),
        };
        api::call_if(&self.client, request, condition.as_ref()).await.map_err(|error| with_remedy(error, name))
    }
}

fn creation_of(update: UpdateSecretRequest) -> CreateSecretRequest {
    CreateSecretRequest {
        name: update.secret_id,
        client_request_token: update.client_request_token,
        secret_string: update.secret_string,
        secret_binary: update.secret_binary,
        description: update.description,
        kms_key_id: update.kms_key_id,
        ..Default::default()
    }
}

/// Checks that a parameter can hold these bytes.
pub(super) fn parameter_text(value: &[u8]) -> Result<&str> {
    std::str::from_utf8(value).ok().context("a parameter holds text in UTF-8. A secret can hold other bytes")
}
