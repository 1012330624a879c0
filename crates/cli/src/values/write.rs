//! Writes a new version to either store, optionally on the condition that the current version is a known one.

use super::store::{Kind, Store, VersionedValue, text, with_remedy};
use crate::args::PutParameter;
use anyhow::{Context as _, Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use client::{CallError, Condition};
use serde_json::{Value, json};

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
        let request = |name_field: &str| {
            let mut request = json!({name_field: name, "ClientRequestToken": uuid::Uuid::new_v4().to_string()});
            match std::str::from_utf8(value) {
                Ok(text) if !settings.is_binary => request["SecretString"] = text.into(),
                _ => request["SecretBinary"] = BASE64_STANDARD.encode(value).into(),
            }
            for (member, value) in [("Description", description), ("KmsKeyId", key)] {
                value.iter().for_each(|value| request[member] = value.as_str().into());
            }
            request
        };

        let update = if description.is_some() || key.is_some() { "UpdateSecret" } else { "PutSecretValue" };
        let may_create = expected.allows_creation() && !name.starts_with("arn:");
        let mut response = self.call_if(update, request("SecretId"), expected).await;
        // A writer may choose the key of a new secret, though not change that of an existing one.
        let may_be_missing =
            |error: &CallError| error.is("ResourceNotFound") || (key.is_some() && error.is("AccessDenied"));
        if may_create && response.as_ref().is_err_and(may_be_missing) {
            response = self.call("CreateSecret", request("Name")).await;
        }
        // Another caller may have created the secret between the two calls.
        if response.as_ref().is_err_and(|error| error.is("ResourceExists")) {
            response = self.call_if(update, request("SecretId"), expected).await;
        }
        Ok(text(&response?["VersionId"]))
    }

    async fn put_parameter(&self, name: &str, value: &[u8], settings: &Settings) -> Result<String> {
        let Settings { description, key, parameter, expected, .. } = settings;
        let value = parameter_text(value)?;

        // Without a tier, the account's default applies, and could make the parameter advanced for good.
        // Intelligent-Tiering leaves an existing parameter in its tier if the value fits into both.
        let keeps_tier = !expected.allows_creation() && value.len() <= STANDARD_BYTES_MAX;
        let tier = parameter.tier.as_deref().or(keeps_tier.then_some("Intelligent-Tiering"));
        let request = |kind: Option<&str>, overwrite: bool| {
            json!({
                "Name": name, "Value": value, "Type": kind, "Overwrite": overwrite,
                "Tier": tier, "Description": description, "KeyId": key,
            })
        };

        // Without a given type, a new parameter is a SecureString and an existing one keeps its type. So try to create
        // it first, and overwrite it without a type if it exists.
        let kind = parameter.kind.as_deref();
        if kind.is_none() && expected.allows_creation() {
            match self.call("PutParameter", request(Some("SecureString"), false)).await {
                Err(error) if error.is("ParameterAlreadyExists") => {}
                response => return Ok(text(&response?["Version"])),
            }
        }
        let response = self.call_if("PutParameter", request(kind, true), expected).await?;
        Ok(text(&response["Version"]))
    }

    async fn call_if(&self, operation: &str, request: Value, expected: &Expected) -> Result<Value, CallError> {
        let condition = match expected {
            Expected::Any | Expected::Present => return self.call(operation, request).await,
            Expected::Absent => Condition::absent(),
            Expected::Version(version) => Condition::version(version),
        };
        let response = self.client.call_if(self.service(), operation, &request, &condition).await;
        response.map_err(|error| with_remedy(error, &request))
    }
}

/// Checks that a parameter can hold these bytes.
pub(super) fn parameter_text(value: &[u8]) -> Result<&str> {
    std::str::from_utf8(value).ok().context("a parameter holds text in UTF-8. A secret can hold other bytes")
}
