//! Reads the secrets with a prefix.

use super::view::{self, NoView, Read, Results};
use super::{Consistency, Contents, Entry, Keep, Place, ValueType};
use crate::limits::{CALLS_MAX, LISTED_SECRETS_MAX, SECRET_NAME_BYTES_MAX};
use crate::{CallError, Progress, ReadError};
use futures::future::join_all;
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub async fn read(place: &Place<'_>, keep: Keep, progress: Progress<'_>) -> Result<Contents, ReadError> {
    match (read_listed(place, None, keep, progress).await, &place.only) {
        (Err(ReadError::Call(error)), Some(names)) if error.is("AccessDenied") => {
            read_listed(place, Some(as_listed(place, names)), keep, progress).await
        }
        (contents, _) => contents,
    }
}

/// `given` replaces the response of ListSecrets.
async fn read_listed(
    place: &Place<'_>,
    given: Option<Value>,
    keep: Keep,
    progress: Progress<'_>,
) -> Result<Contents, ReadError> {
    let mut contents = Contents::default();
    let (listed, results) = match read_view(place, given.clone()).await {
        Ok((listed, results)) => (listed, Some(results)),
        Err(NoView::Failed(error)) => return Err(error),
        Err(NoView::Fallback(consistency)) => {
            contents.consistency = consistency;
            (if let Some(listed) = given { listed } else { list(place).await? }, None)
        }
    };
    let deleted = secrets_in(place, &listed).filter(|secret| !secret["DeletedDate"].is_null());
    contents.deleted.extend(deleted.map(|secret| place.relative_name(name_of(secret)).to_owned()));

    let mut results = results.into_iter().flatten();
    for secrets in readable(place, &listed).chunks(CALLS_MAX) {
        let responses = match contents.consistency {
            Consistency::OneView => results.by_ref().take(secrets.len()).collect(),
            _ => join_all(secrets.iter().map(|secret| get_value(place, name_of(secret)))).await,
        };
        for (secret, response) in secrets.iter().zip(responses) {
            insert(&mut contents, place, secret, response, keep)?;
        }
        progress(secrets.len());
    }
    Ok(contents)
}

/// Lists the names within the place, without those that are scheduled for deletion.
pub async fn names(place: &Place<'_>) -> Result<BTreeSet<String>, ReadError> {
    let listed = list(place).await?;
    Ok(readable(place, &listed).into_iter().map(|secret| place.relative_name(name_of(secret)).to_owned()).collect())
}

/// Returns `None` if the secret does not exist, or has no value.
pub async fn get(place: &Place<'_>, full_name: &str) -> Result<Option<Entry>, ReadError> {
    match get_value(place, full_name).await {
        Err(error) if error.is("ResourceNotFound") => Ok(None),
        response => entry_of(full_name, &response?).map(Some),
    }
}

/// Returns the list, and a result for each of its [`readable`] secrets.
async fn read_view(place: &Place<'_>, given: Option<Value>) -> Result<(Value, Results), NoView> {
    let reads_of = |listed: &Value| -> Vec<Read> {
        let read = |secret| Read { operation: "GetSecretValue", request: json!({"SecretId": name_of(secret)}) };
        readable(place, listed).into_iter().map(read).collect()
    };
    if let Some(listed) = given {
        let results = view::read(place.api, &reads_of(&listed)).await?;
        return Ok((listed, results));
    }
    view::read_listed(place, &Read { operation: "ListSecrets", request: list_request(place) }, reads_of).await
}

/// Returns a response of ListSecrets with the secrets of all pages.
async fn list(place: &Place<'_>) -> Result<Value, ReadError> {
    let mut request = list_request(place);
    let mut listed = Vec::new();
    loop {
        let mut page = place.call("secretsmanager", "ListSecrets", &request).await?;
        listed.append(page["SecretList"].as_array_mut().unwrap_or(&mut Vec::new()));
        match page["NextToken"].take() {
            Value::Null => return Ok(json!({"SecretList": listed})),
            token => request["NextToken"] = token,
        }
    }
}

fn list_request(place: &Place<'_>) -> Value {
    let filters = json!([{"Key": "name", "Values": [place.path]}]);
    json!({"MaxResults": LISTED_SECRETS_MAX, "Filters": filters, "IncludePlannedDeletion": true})
}

/// Returns names as ListSecrets would list them. No secret has an invalid name.
fn as_listed(place: &Place<'_>, names: &BTreeSet<String>) -> Value {
    let is_allowed = |character: char| character.is_ascii_alphanumeric() || "/_+=.@-".contains(character);
    let full_names = names.iter().map(|name| place.full_name(name));
    let valid = full_names.filter(|name| name.len() <= SECRET_NAME_BYTES_MAX && name.chars().all(is_allowed));
    json!({"SecretList": valid.map(|name| json!({"Name": name})).collect::<Vec<_>>()})
}

/// The server's filter ignores some characters, so this checks the prefix again.
fn secrets_in<'a>(place: &Place<'_>, listed: &'a Value) -> impl Iterator<Item = &'a Value> {
    let secrets = listed["SecretList"].as_array().into_iter().flatten();
    secrets.filter(move |secret| name_of(secret).starts_with(place.path.as_str()) && place.is_read(name_of(secret)))
}

fn readable<'a>(place: &Place<'_>, listed: &'a Value) -> Vec<&'a Value> {
    secrets_in(place, listed).filter(|secret| secret["DeletedDate"].is_null()).collect()
}

async fn get_value(place: &Place<'_>, full_name: &str) -> Result<Value, CallError> {
    place.call("secretsmanager", "GetSecretValue", &json!({"SecretId": full_name})).await
}

/// Adds a listed secret, with the response of GetSecretValue.
fn insert(
    contents: &mut Contents,
    place: &Place<'_>,
    secret: &Value,
    response: Result<Value, CallError>,
    keep: Keep,
) -> Result<(), ReadError> {
    let full_name = name_of(secret);
    let name = place.relative_name(full_name);
    match response {
        // Unless the secret was listed, only the message shows that it exists.
        Err(error) if error.is("ResourceNotFound") && secret["ARN"].is_null() && !lacks_value(&error) => {}
        Err(error) if error.is("ResourceNotFound") => {
            let text = |member: &str| secret[member].as_str().map(str::to_owned);
            let entry = Entry { arn: text("ARN"), key: text("KmsKeyId"), ..Entry::default() };
            contents.without_value.insert(name.to_owned(), entry);
        }
        // AWS's code is too general for this, so the message decides.
        Err(error) if error.is("InvalidRequest") && error.to_string().contains("marked for deletion") => {
            contents.deleted.insert(name.to_owned());
        }
        Err(cause) => return Err(ReadError::Value { name: full_name.to_owned(), cause }),
        Ok(response) => {
            let mut entry = entry_of(full_name, &response)?;
            entry.description = secret["Description"].as_str().map(str::to_owned);
            entry.key = secret["KmsKeyId"].as_str().map(str::to_owned);
            contents.insert(name, entry, keep);
        }
    }
    Ok(())
}

fn lacks_value(error: &CallError) -> bool {
    error.to_string().contains("secret value for")
}

fn entry_of(full_name: &str, response: &Value) -> Result<Entry, ReadError> {
    let text = |member: &str| response[member].as_str().map(str::to_owned);
    let (value_type, value) = match text("SecretString") {
        Some(value) => (ValueType::String, Some(value)),
        None => (ValueType::Binary, text("SecretBinary")),
    };
    let (Some(value), Some(version)) = (value, text("VersionId")) else {
        return Err(ReadError::Invalid(format!("the response has no value or no version for {full_name}")));
    };
    Ok(Entry { value, value_type, version, arn: text("ARN"), ..Entry::default() })
}

fn name_of(secret: &Value) -> &str {
    secret["Name"].as_str().unwrap_or_default()
}
