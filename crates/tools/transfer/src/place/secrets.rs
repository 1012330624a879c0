//! Reads the secrets with a prefix.

use super::view::{self, NoView, Results};
use super::{Consistency, Contents, Entry, Keep, Place, ValueType};
use crate::describe::secret::read_value;
use crate::limits::{CALLS_MAX, LISTED_SECRETS_MAX, SECRET_NAME_BYTES_MAX};
use crate::{Progress, ReadError};
use api::CallError;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use futures::future::join_all;
use proto::secretsmanager::v1::{
    Filter, FilterNameStringType, GetSecretValueRequest, GetSecretValueResponse, ListSecretsRequest,
    ListSecretsResponse, SecretListEntry,
};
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
    given: Option<Vec<SecretListEntry>>,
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
    let deleted = secrets_in(place, &listed).filter(|secret| secret.deleted_date.is_some());
    contents.deleted.extend(deleted.map(|secret| place.relative_name(secret.name()).to_owned()));

    let mut results = results.into_iter().flatten();
    for secrets in readable(place, &listed).chunks(CALLS_MAX) {
        let responses = match contents.consistency {
            Consistency::OneView => results.by_ref().take(secrets.len()).collect(),
            _ => join_all(secrets.iter().map(|secret| get_value(place, secret.name()))).await,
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
    Ok(readable(place, &listed).into_iter().map(|secret| place.relative_name(secret.name()).to_owned()).collect())
}

/// Returns `None` if the secret does not exist, or has no value.
pub async fn get(place: &Place<'_>, full_name: &str) -> Result<Option<Entry>, ReadError> {
    match get_value(place, full_name).await {
        Err(error) if error.is("ResourceNotFound") => Ok(None),
        response => entry_of(full_name, response?).map(Some),
    }
}

/// Returns the list, and a result for each of its [`readable`] secrets.
async fn read_view(
    place: &Place<'_>,
    given: Option<Vec<SecretListEntry>>,
) -> Result<(Vec<SecretListEntry>, Results<GetSecretValueRequest>), NoView> {
    let reads_of = |listed: &[SecretListEntry]| -> Vec<GetSecretValueRequest> {
        readable(place, listed).into_iter().map(|secret| read_value(secret.name(), None)).collect()
    };
    if let Some(listed) = given {
        let results = view::read(place.api, &reads_of(&listed)).await?;
        return Ok((listed, results));
    }

    let reads_of_page = |page: &ListSecretsResponse| reads_of(&page.secret_list);
    let (page, results) = view::read_listed(place.api, &list_request(place), reads_of_page).await?;
    Ok((page.secret_list, results))
}

async fn list(place: &Place<'_>) -> Result<Vec<SecretListEntry>, CallError> {
    api::pages(place.api, list_request(place)).all(|page| page.secret_list).await
}

fn list_request(place: &Place<'_>) -> ListSecretsRequest {
    ListSecretsRequest {
        max_results: Some(LISTED_SECRETS_MAX),
        filters: vec![prefix_filter(&place.path)],
        include_planned_deletion: Some(true),
        ..Default::default()
    }
}

/// Selects the secrets with a prefix, and some others, because the server ignores some characters.
pub fn prefix_filter(prefix: &str) -> Filter {
    Filter { key: Some(FilterNameStringType::Name.into()), values: vec![prefix.to_owned()] }
}

/// Returns names as ListSecrets would list them. No secret has an invalid name.
fn as_listed(place: &Place<'_>, names: &BTreeSet<String>) -> Vec<SecretListEntry> {
    let is_allowed = |character: char| character.is_ascii_alphanumeric() || "/_+=.@-".contains(character);
    let full_names = names.iter().map(|name| place.full_name(name));
    let valid = full_names.filter(|name| name.len() <= SECRET_NAME_BYTES_MAX && name.chars().all(is_allowed));
    valid.map(|name| SecretListEntry { name: Some(name), ..Default::default() }).collect()
}

/// The server's filter ignores some characters, so this checks the prefix again.
fn secrets_in<'a>(place: &Place<'_>, listed: &'a [SecretListEntry]) -> impl Iterator<Item = &'a SecretListEntry> {
    listed.iter().filter(move |secret| secret.name().starts_with(place.path.as_str()) && place.is_read(secret.name()))
}

fn readable<'a>(place: &Place<'_>, listed: &'a [SecretListEntry]) -> Vec<&'a SecretListEntry> {
    secrets_in(place, listed).filter(|secret| secret.deleted_date.is_none()).collect()
}

async fn get_value(place: &Place<'_>, full_name: &str) -> Result<GetSecretValueResponse, CallError> {
    api::call(place.api, &read_value(full_name, None)).await
}

/// Adds a listed secret, with the response of GetSecretValue.
fn insert(
    contents: &mut Contents,
    place: &Place<'_>,
    secret: &SecretListEntry,
    response: Result<GetSecretValueResponse, CallError>,
    keep: Keep,
) -> Result<(), ReadError> {
    let full_name = secret.name();
    let name = place.relative_name(full_name);
    match response {
        // Unless the secret was listed, only the message shows that it exists.
        Err(error) if error.is("ResourceNotFound") && secret.arn.is_none() && !lacks_value(&error) => {}
        Err(error) if error.is("ResourceNotFound") => {
            let entry = Entry { arn: secret.arn.clone(), key: secret.kms_key_id.clone(), ..Entry::default() };
            contents.without_value.insert(name.to_owned(), entry);
        }
        // AWS's code is too general for this, so the message decides.
        Err(error) if error.is("InvalidRequest") && error.to_string().contains("marked for deletion") => {
            contents.deleted.insert(name.to_owned());
        }
        Err(cause) => return Err(ReadError::Value { name: full_name.to_owned(), cause }),
        Ok(response) => {
            let mut entry = entry_of(full_name, response)?;
            entry.description.clone_from(&secret.description);
            entry.key.clone_from(&secret.kms_key_id);
            contents.insert(name, entry, keep);
        }
    }
    Ok(())
}

fn lacks_value(error: &CallError) -> bool {
    error.to_string().contains("secret value for")
}

fn entry_of(full_name: &str, response: GetSecretValueResponse) -> Result<Entry, ReadError> {
    let (value_type, value) = match response.secret_string {
        Some(value) => (ValueType::String, Some(value)),
        None => (ValueType::Binary, response.secret_binary.map(|bytes| BASE64_STANDARD.encode(bytes))),
    };
    let (Some(value), Some(version)) = (value, response.version_id) else {
        return Err(ReadError::Invalid(format!("the response has no value or no version for {full_name}")));
    };
    Ok(Entry { value, value_type, version, arn: response.arn, ..Entry::default() })
}
