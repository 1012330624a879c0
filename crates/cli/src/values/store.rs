//! Secrets Manager and Parameter Store, as stores of named values with versions.

use crate::output;
use anyhow::{Context as _, Result};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use client::{CallError, Client};
use proto::secret_versions::v1::ListSecretVersionAuthorsRequest;
use serde_json::{Value, json};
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
    ///
    /// # Errors
    /// If a binary value is not base64.
    pub fn of_secret(response: &Value) -> Result<Self> {
        let value = match response["SecretString"].as_str() {
            Some(text) => text.as_bytes().to_vec(),
            None => BASE64_STANDARD.decode(response["SecretBinary"].as_str().unwrap_or_default())?,
        };
        Ok(Self {
            name: text(&response["Name"]),
            version: text(&response["VersionId"]),
            value,
            is_binary: response["SecretString"].is_null(),
            is_encrypted: true,
        })
    }
}

/// The entries in `member` of all pages of a list.
///
/// # Errors
/// If a call fails.
pub async fn pages(
    client: &Client,
    [service, operation, member]: [&str; 3],
    mut request: Value,
) -> Result<Vec<Value>, CallError> {
    let (next, from) = if service == "kms" { ("NextMarker", "Marker") } else { ("NextToken", "NextToken") };
    let mut all = Vec::new();
    loop {
        let mut page = client.call(service, operation, &request).await?;
        all.extend(page[member].as_array_mut().map(std::mem::take).unwrap_or_default());
        match page[next].take() {
            Value::Null => return Ok(all),
            token => request[from] = token,
        }
    }
}

/// Whether a call has failed with this error code of AWS.
pub(super) fn has_code(error: &anyhow::Error, code: &str) -> bool {
    error.downcast_ref::<CallError>().is_some_and(|error| error.is(code))
}

pub(super) fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

pub(super) fn time(seconds: &Value) -> Value {
    seconds
        .as_f64()
        .and_then(|seconds| jiff::Timestamp::from_second(seconds as i64).ok())
        .map(|time| time.to_string())
        .into()
}

fn list(value: &Value) -> Value {
    if value.is_null() { json!([]) } else { value.clone() }
}

/// Adds the command that helps. AWS's codes are too general to tell these errors from others, so the message decides.
pub fn with_remedy(mut error: CallError, request: &Value) -> CallError {
    if let CallError::Refused { message, .. } = &mut error {
        if message.contains("marked for deletion") {
            let name = text(&request["SecretId"]);
            *message = format!("{message}\n`lockstep secret restore {name}` cancels the deletion.");
        } else if message.starts_with("Standard tier parameters support a maximum") {
            message.push_str("\n`lockstep parameter put --tier Advanced` stores up to 8,192 characters.");
        }
    }
    error
}

impl Store {
    pub(super) fn service(&self) -> &'static str {
        match self.kind {
            Kind::Secret => "secretsmanager",
            Kind::Parameter => "ssm",
        }
    }

    /// Members that are `null` count as absent.
    pub(super) async fn call(&self, operation: &str, request: Value) -> Result<Value, CallError> {
        self.client.call(self.service(), operation, &request).await.map_err(|error| with_remedy(error, &request))
    }

    /// The version with this id or label, or the current one.
    ///
    /// # Errors
    /// If the call fails.
    pub async fn get(&self, name: &str, at: Option<&str>) -> Result<VersionedValue> {
        if self.kind == Kind::Parameter {
            let name = at.map_or_else(|| name.to_owned(), |at| format!("{name}:{at}"));
            let response =
                &self.call("GetParameter", json!({"Name": name, "WithDecryption": true})).await?["Parameter"];
            return Ok(VersionedValue {
                name: text(&response["Name"]),
                version: text(&response["Version"]),
                value: text(&response["Value"]).into_bytes(),
                is_binary: false,
                is_encrypted: response["Type"] == "SecureString",
            });
        }

        VersionedValue::of_secret(&self.get_secret_value(name, at).await?)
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
    async fn get_secret_value(&self, name: &str, at: Option<&str>) -> Result<Value, CallError> {
        if let Some(id) = at
            && (32..=64).contains(&id.len())
        {
            match self.call("GetSecretValue", json!({"SecretId": name, "VersionId": id})).await {
                Err(error) if error.is("ResourceNotFound") => {}
                result => return result,
            }
        }
        self.call("GetSecretValue", json!({"SecretId": name, "VersionStage": at})).await
    }

    /// Name, time of the last change, and description.
    pub(super) async fn list(&self, prefix: &str) -> Result<Vec<[Value; 3]>> {
        let (operation, member, changed, request) = match self.kind {
            Kind::Secret => {
                let filters = (!prefix.is_empty()).then(|| json!([{"Key": "name", "Values": [prefix]}]));
                ("ListSecrets", "SecretList", "LastChangedDate", json!({"MaxResults": 100, "Filters": filters}))
            }
            Kind::Parameter => {
                let filters =
                    (!prefix.is_empty()).then(|| json!([{"Key": "Name", "Option": "BeginsWith", "Values": [prefix]}]));
                (
                    "DescribeParameters",
                    "Parameters",
                    "LastModifiedDate",
                    json!({"MaxResults": 50, "ParameterFilters": filters}),
                )
            }
        };

        let mut all = pages(&self.client, [self.service(), operation, member], request).await?;
        all.sort_by(|one, other| one["Name"].as_str().cmp(&other["Name"].as_str()));
        Ok(all
            .iter()
            .map(|entry| [entry["Name"].clone(), time(&entry[changed]), entry["Description"].clone()])
            .collect())
    }

    /// Version, time, labels and author, the newest last.
    pub(super) async fn history(&self, name: &str) -> Result<Vec<[Value; 4]>> {
        let ([operation, member, version, created, labels], request) = match self.kind {
            Kind::Secret => (
                ["ListSecretVersionIds", "Versions", "VersionId", "CreatedDate", "VersionStages"],
                json!({"SecretId": name, "IncludeDeprecated": true}),
            ),
            Kind::Parameter => {
                (["GetParameterHistory", "Parameters", "Version", "LastModifiedDate", "Labels"], json!({"Name": name}))
            }
        };

        let mut all = pages(&self.client, [self.service(), operation, member], request).await?;
        all.sort_by(|one, other| {
            one[created].as_f64().unwrap_or_default().total_cmp(&other[created].as_f64().unwrap_or_default())
        });

        let authors = if self.kind == Kind::Secret { self.secret_authors(name).await } else { HashMap::new() };
        let row = |entry: &Value| {
            let id = text(&entry[version]);
            let author = authors.get(&id).map(String::as_str).or(entry["LastModifiedUser"].as_str());
            [Value::from(id), time(&entry[created]), list(&entry[labels]), Value::from(author)]
        };
        Ok(all.iter().map(row).collect())
    }

    /// The authors by version id. The history is useful without them, so a failure is only a warning.
    async fn secret_authors(&self, name: &str) -> HashMap<String, String> {
        let request = ListSecretVersionAuthorsRequest::default().with_secret_id(name);
        let authors = match self.client.secret_versions().list_secret_version_authors(request).await {
            Ok(response) => response.into_inner().authors,
            // Older servers record none.
            Err(status) if status.code() == tonic::Code::Unimplemented => Vec::new(),
            Err(status) => {
                output::complain(&format!("warning: failed to list the authors: {}", status.message()));
                Vec::new()
            }
        };
        authors.into_iter().filter_map(|entry| entry.version_id.zip(entry.author)).collect()
    }
}
