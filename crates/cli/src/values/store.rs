//! Secrets Manager and Parameter Store, as stores of named values with versions.

use crate::output;
use anyhow::{Context as _, Result};
use client::{CallError, Client};
use proto::secret_versions::v1::ListSecretVersionAuthorsRequest;
use proto::secretsmanager::v1::{self as secrets, FilterNameStringType, GetSecretValueRequest, GetSecretValueResponse};
use proto::ssm::v1::{self as ssm, ParameterType};
use proto::{Operation, Timestamp};
use serde_json::Value;
use std::collections::HashMap;

/// The service that holds a value.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Secrets Manager.
    Secret,
    /// Parameter Store.
    Parameter,
}

/// Secrets Manager or Parameter Store of a cluster.
pub struct Store {
    pub kind: Kind,
    pub client: Client,
}

/// A version of a value.
pub struct VersionedValue {
    /// The name, also if the caller has given an ARN.
    pub name: String,
    pub version: String,
    pub value: Vec<u8>,
    /// Whether it is a `SecretBinary`.
    pub is_binary: bool,
    /// Whether it is a secret or a SecureString.
    pub is_encrypted: bool,
}

impl VersionedValue {
    /// The version in a response of GetSecretValue.
    pub fn of_secret(response: GetSecretValueResponse) -> Self {
        Self {
            name: response.name().to_owned(),
            version: response.version_id().to_owned(),
            is_binary: response.secret_string.is_none(),
            value: response
                .secret_string
                .map_or_else(|| response.secret_binary.unwrap_or_default().into(), String::into_bytes),
            is_encrypted: true,
        }
    }
}

/// Whether a call has failed with this error code of AWS.
pub(super) fn has_code(error: &anyhow::Error, code: &str) -> bool {
    error.downcast_ref::<CallError>().is_some_and(|error| error.is(code))
}

/// To the second, in ISO 8601.
pub(super) fn time(date: Option<Timestamp>) -> Option<String> {
    Some(jiff::Timestamp::from_second(date?.seconds).ok()?.to_string())
}

/// Adds the command that helps. AWS's codes are too general to tell these errors from others, so the message decides.
pub fn with_remedy(mut error: CallError, name: &str) -> CallError {
    if let CallError::Refused { message, .. } = &mut error {
        if message.contains("marked for deletion") {
            *message = format!("{message}\n`lockstep secret restore {name}` cancels the deletion.");
        } else if message.starts_with("Standard tier parameters support a maximum") {
            message.push_str("\n`lockstep parameter put --tier Advanced` stores up to 8,192 characters.");
        }
    }
    error
}

impl Store {
    /// Calls an operation on the value `name`.
    pub(super) async fn call<R: Operation>(&self, name: &str, request: &R) -> Result<R::Output, CallError> {
        api::call(&self.client, request).await.map_err(|error| with_remedy(error, name))
    }

    pub(super) async fn describe_secret(&self, name: &str) -> Result<secrets::DescribeSecretResponse, CallError> {
        self.call(name, &secrets::DescribeSecretRequest { secret_id: Some(name.to_owned()) }).await
    }

    /// Also those without a label.
    pub(super) async fn secret_versions(&self, name: &str) -> Result<Vec<secrets::SecretVersionsListEntry>, CallError> {
        let secret_id = Some(name.to_owned());
        let request =
            secrets::ListSecretVersionIdsRequest { secret_id, include_deprecated: Some(true), ..Default::default() };
        api::pages(&self.client, request).all(|page| page.versions).await
    }

    /// The version with this id or label, or the current one.
    ///
    /// # Errors
    /// If the call fails.
    pub async fn get(&self, name: &str, at: Option<&str>) -> Result<VersionedValue> {
        if self.kind == Kind::Parameter {
            let selector = at.map_or_else(|| name.to_owned(), |at| format!("{name}:{at}"));
            let request = ssm::GetParameterRequest { name: Some(selector), with_decryption: Some(true) };
            let parameter = api::required(self.call(name, &request).await?.parameter, "Parameter")?;
            return Ok(VersionedValue {
                name: parameter.name().to_owned(),
                version: parameter.version().to_string(),
                is_binary: false,
                is_encrypted: parameter.r#type() == ParameterType::SecureString,
                value: api::required(parameter.value, "Value")?.into_bytes(),
            });
        }

        Ok(VersionedValue::of_secret(self.get_secret_value(name, at).await?))
    }

    /// The current version, if there is one.
    pub(super) async fn find(&self, name: &str) -> Result<Option<VersionedValue>> {
        match self.get(name, None).await {
            Err(error) if has_code(&error, "ResourceNotFound") || has_code(&error, "ParameterNotFound") => Ok(None),
            result => result.map(Some),
        }
    }

    /// A secret's AWSPREVIOUS, or the version of a parameter before `newer`.
    pub(super) async fn previous(&self, name: &str, newer: &VersionedValue) -> Result<VersionedValue> {
        let version = match self.kind {
            Kind::Secret => "AWSPREVIOUS".to_owned(),
            Kind::Parameter => {
                let previous = newer.version.parse::<u64>()?.checked_sub(1).filter(|version| *version > 0);
                previous.context("it has only one version")?.to_string()
            }
        };
        match self.get(name, Some(&version)).await {
            Err(error) if has_code(&error, "ResourceNotFound") => anyhow::bail!("it has no previous version"),
            result => result,
        }
    }

    /// Version ids have 32 to 64 characters, and so can labels. Such a string is tried as an id first, then as a label.
    async fn get_secret_value(&self, name: &str, at: Option<&str>) -> Result<GetSecretValueResponse, CallError> {
        let request = GetSecretValueRequest { secret_id: Some(name.to_owned()), ..Default::default() };
        let at = at.map(str::to_owned);
        if at.as_ref().is_some_and(|id| (32..=64).contains(&id.len())) {
            match self.call(name, &GetSecretValueRequest { version_id: at.clone(), ..request.clone() }).await {
                Err(error) if error.is("ResourceNotFound") => {}
                result => return result,
            }
        }
        self.call(name, &GetSecretValueRequest { version_stage: at, ..request }).await
    }

    /// Name, time of the last change, and description.
    pub(super) async fn list(&self, prefix: &str) -> Result<Vec<[Value; 3]>> {
        let values = (!prefix.is_empty()).then(|| vec![prefix.to_owned()]);
        let row = |name: Option<String>, changed, description: Option<String>| -> [Value; 3] {
            [name.into(), time(changed).into(), description.into()]
        };

        let mut rows: Vec<_> = if self.kind == Kind::Secret {
            let key = Some(FilterNameStringType::Name.into());
            let filters = Vec::from_iter(values.map(|values| secrets::Filter { key, values }));
            let request = secrets::ListSecretsRequest { max_results: Some(100), filters, ..Default::default() };
            let listed = api::pages(&self.client, request).all(|page| page.secret_list).await?;
            listed.into_iter().map(|entry| row(entry.name, entry.last_changed_date, entry.description)).collect()
        } else {
            let filter = |values| ssm::ParameterStringFilter {
                key: Some("Name".to_owned()),
                option: Some("BeginsWith".to_owned()),
                values,
            };
            let parameter_filters = Vec::from_iter(values.map(filter));
            let request =
                ssm::DescribeParametersRequest { max_results: Some(50), parameter_filters, ..Default::default() };
            let listed = api::pages(&self.client, request).all(|page| page.parameters).await?;
            listed.into_iter().map(|entry| row(entry.name, entry.last_modified_date, entry.description)).collect()
        };
        rows.sort_by(|[one, ..], [other, ..]| one.as_str().cmp(&other.as_str()));
        Ok(rows)
    }

    /// Version, time, labels and author, the newest last.
    pub(super) async fn history(&self, name: &str) -> Result<Vec<[Value; 4]>> {
        let order = |date: Option<Timestamp>| date.map(|date| (date.seconds, date.nanos));
        if self.kind == Kind::Secret {
            let mut versions = self.secret_versions(name).await?;
            versions.sort_by_key(|version| order(version.created_date));
            let mut authors = self.secret_authors(name).await;
            let row = |version: secrets::SecretVersionsListEntry| {
                let author = authors.remove(version.version_id());
                [
                    version.version_id.into(),
                    time(version.created_date).into(),
                    version.version_stages.into(),
                    author.into(),
                ]
            };
            return Ok(versions.into_iter().map(row).collect());
        }

        let request = ssm::GetParameterHistoryRequest { name: Some(name.to_owned()), ..Default::default() };
        let mut versions = api::pages(&self.client, request).all(|page| page.parameters).await?;
        versions.sort_by_key(|version| order(version.last_modified_date));
        let row = |version: ssm::ParameterHistory| {
            let number = version.version().to_string();
            [
                number.into(),
                time(version.last_modified_date).into(),
                version.labels.into(),
                version.last_modified_user.into(),
            ]
        };
        Ok(versions.into_iter().map(row).collect())
    }

    /// The authors by version id. The history is useful without them, so a failure is only a warning.
    async fn secret_authors(&self, name: &str) -> HashMap<String, String> {
        let request = ListSecretVersionAuthorsRequest::default().with_secret_id(name);
        let authors = match self.client.secret_versions().list_secret_version_authors(request).await {
            Ok(response) => response.into_inner().authors,
            // Older servers record none.
            Err(status) if status.code() == tonic::Code::Unimplemented => Vec::new(),
            Err(status) => {
                output::warn(&format!("failed to list the authors: {}", status.message()));
                Vec::new()
            }
        };
        authors.into_iter().filter_map(|entry| entry.version_id.zip(entry.author)).collect()
    }
}
