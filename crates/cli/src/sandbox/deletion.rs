//! Deletes the resources of one run. It can be interrupted and repeated, also by two processes at once.

use super::calls::{Retrying, call, list_parameters};
use super::limits::{CALL_PAUSE, DELETED_NAMES_MAX, DELETION_PASSES_MAX, KEY_DELETION_DAYS, KEY_PAUSE, SECRETS_MAX};
use super::names::Names;
use super::resources::Record;
use crate::progress;
use anyhow::{Context as _, Result, bail, ensure};
use client::{CallError, Client};
use proto::kms::v1::{self as kms, KeyState};
use proto::secretsmanager::v1::DeleteSecretRequest;
use proto::ssm::v1::DeleteParametersRequest;
use tokio::time::sleep;

pub async fn delete_run(client: &Client, names: &Names, record: &Record) -> Result<()> {
    let _progress = progress::waiting("Cleaning up");
    let (parameters, secrets, keys) = tokio::join!(
        delete_parameters(client, names),
        delete_secrets(client, names, record),
        delete_keys(client, names, record),
    );
    parameters.and(secrets).and(keys)?;

    // The record goes last, because the next attempt needs it.
    delete_batch(client, &[names.record()]).await
}

/// Ends when a list is empty. A delayed write, or a stale list, makes another pass necessary.
async fn delete_parameters(client: &Client, names: &Names) -> Result<()> {
    for _ in 0..DELETION_PASSES_MAX {
        let parameters = list_without_record(client, names).await?;
        if parameters.is_empty() {
            return Ok(());
        }
        for batch in parameters.chunks(DELETED_NAMES_MAX) {
            delete_batch(client, batch).await?;
            sleep(CALL_PAUSE).await;
        }
    }
    bail!("parameters below {} are still listed after their deletion", names.parameter_path())
}

async fn list_without_record(client: &Client, names: &Names) -> Result<Vec<String>> {
    let listed = list_parameters(client, &names.parameter_path()).await?;
    let mut parameters: Vec<String> = listed.into_iter().map(|parameter| parameter.name).collect();

    // A faulty cache could respond with the list of another path.
    let own_prefix = format!("{}/", names.parameter_path());
    ensure!(parameters.iter().all(|name| name.starts_with(&own_prefix)), "the list of {own_prefix} has other names");

    parameters.retain(|name| *name != names.record());
    Ok(parameters)
}

async fn delete_batch(client: &Client, parameters: &[String]) -> Result<()> {
    let request = DeleteParametersRequest { names: parameters.to_vec() };
    call(client, &request).await.context("failed to delete parameters")?;
    Ok(())
}

async fn delete_secrets(client: &Client, names: &Names, record: &Record) -> Result<()> {
    ensure!(record.secrets <= SECRETS_MAX, "{} names more secrets than a run can have", names.record());
    for number in 0..record.secrets {
        let name = names.secret(number);
        // A forced deletion also succeeds if the secret was never created.
        let request = DeleteSecretRequest {
            secret_id: Some(name.clone()),
            force_delete_without_recovery: Some(true),
            recovery_window_in_days: None,
        };
        let deleted = call(client, &request).await;
        deleted.with_context(|| format!("failed to delete the secret {name}"))?;
        sleep(CALL_PAUSE).await;
    }
    Ok(())
}

async fn delete_keys(client: &Client, names: &Names, record: &Record) -> Result<()> {
    let mut own_keys = Vec::new();
    // Only the tag proves whose key it is. Somebody with fewer permissions than this caller may have written the record.
    for key in &record.keys {
        if has_tag(client, names, key).await.with_context(|| format!("failed to read the tags of {key}"))? {
            own_keys.push(key.clone());
        }
    }
    if record.unknown_keys > 0 {
        own_keys = search_keys(client, names).await.context("failed to search for the run's keys")?;
    }

    for (index, key) in own_keys.iter().enumerate() {
        if index > 0 {
            sleep(KEY_PAUSE).await;
        }
        schedule_deletion(client, key).await.with_context(|| format!("failed to schedule the deletion of {key}"))?;
    }
    Ok(())
}

/// Returns all keys of the account that have the run's tag.
async fn search_keys(client: &Client, names: &Names) -> Result<Vec<String>> {
    let mut own_keys = Vec::new();
    let server = Retrying(client);
    let mut pages = api::pages(&server, kms::ListKeysRequest::default());
    while let Some(page) = pages.next().await? {
        for entry in &page.keys {
            let key = entry.key_arn.as_deref().context("a listed key has no ARN")?;
            match has_tag(client, names, key).await {
                Ok(true) => own_keys.push(key.to_owned()),
                Ok(false) => {}
                // The least policy hides the tags of others' keys. Failed calls have a low rate of their own.
                Err(error) if error.is("AccessDenied") => sleep(CALL_PAUSE).await,
                Err(error) => return Err(error.into()),
            }
        }
    }
    Ok(own_keys)
}

async fn has_tag(client: &Client, names: &Names, key: &str) -> Result<bool, CallError> {
    match call(client, &kms::ListResourceTagsRequest { key_id: Some(key.to_owned()), ..Default::default() }).await {
        Ok(response) => Ok(response.tags.contains(&names.tag())),
        Err(error) if error.is("NotFound") => Ok(false),
        Err(error) => Err(error),
    }
}

async fn schedule_deletion(client: &Client, key: &str) -> Result<(), CallError> {
    let key_id = Some(key.to_owned());
    let request =
        kms::ScheduleKeyDeletionRequest { key_id: key_id.clone(), pending_window_in_days: Some(KEY_DELETION_DAYS) };
    match call(client, &request).await {
        Err(error) if error.is("KMSInvalidState") => {
            let described = call(client, &kms::DescribeKeyRequest { key_id, ..Default::default() }).await?;
            let state = described.key_metadata.map(|metadata| metadata.key_state());
            if state == Some(KeyState::PendingDeletion) { Ok(()) } else { Err(error) }
        }
        outcome => outcome.map(drop),
    }
}
