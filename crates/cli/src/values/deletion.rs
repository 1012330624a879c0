//! `delete` and `restore` of a name, and `destroy` of one version of a secret.

use super::outcome::Outcome;
use super::store::{Kind, Store, time};
use crate::args::{ChangeOptions, Destroy};
use crate::endpoints::Service;
use crate::output;
use anyhow::{Context as _, Result, bail, ensure};
use client::Client;
use proto::secret_versions::v1::DestroySecretVersionRequest;
use proto::secretsmanager::v1::{DeleteSecretRequest, DescribeSecretRequest, RestoreSecretRequest};
use proto::ssm::v1::{DeleteParameterRequest, GetParameterRequest};

pub(super) async fn delete(store: &Store, name: &str, yes: bool, options: &ChangeOptions) -> Result<()> {
    let id = Some(name.to_owned());
    if options.dry_run {
        match store.kind {
            Kind::Secret => drop(store.describe_secret(name).await?),
            Kind::Parameter => drop(store.call(name, &GetParameterRequest { name: id, with_decryption: None }).await?),
        }
        return Outcome::without_version(name, format!("Would delete {name} with all of its versions.")).print(options);
    }

    ensure!(yes || output::confirm(&format!("Delete {name} with all of its versions?"))?, "nothing was deleted");
    let summary = match store.kind {
        Kind::Secret => {
            let deleted = store.call(name, &DeleteSecretRequest { secret_id: id, ..Default::default() }).await?;
            let date = api::required(time(deleted.deletion_date), "DeletionDate")?;
            format!("Until {date}, `lockstep secret restore {name}` brings it back.")
        }
        Kind::Parameter => {
            store.call(name, &DeleteParameterRequest { name: id }).await?;
            format!("{name} is deleted.")
        }
    };
    Outcome::without_version(name, summary).print(options)
}

/// Cancels the deletion of a secret.
///
/// # Errors
/// If the call fails.
pub async fn restore_secret(name: &str, options: &ChangeOptions) -> Result<()> {
    let client = options.shown.caller.client_for(&[Service::SecretsManager])?;
    let secret_id = Some(name.to_owned());
    let outcome = match options.dry_run {
        true => api::call(&client, &DescribeSecretRequest { secret_id }).await.map(drop),
        false => api::call(&client, &RestoreSecretRequest { secret_id }).await.map(drop),
    };
    outcome.with_context(|| name.to_owned())?;

    let summary = if options.dry_run { format!("Would restore {name}.") } else { format!("{name} is restored.") };
    Outcome::without_version(name, summary).print(options)
}

/// Destroys one version of a secret.
///
/// # Errors
/// If the user does not confirm, or the call fails.
pub async fn destroy_secret_version(arguments: &Destroy) -> Result<()> {
    let Destroy { name, version_id, yes, options } = arguments;
    let client = options.shown.caller.client_for(&[Service::SecretsManager])?;
    if !*yes && !options.dry_run {
        // Ask only about what the server would do.
        call_destroy(&client, arguments, true).await?;
        let question = format!("Destroy version {version_id} of {name}? This cannot be undone.");
        ensure!(output::confirm(&question)?, "nothing was destroyed");
    }
    call_destroy(&client, arguments, options.dry_run).await?;

    let summary = match options.dry_run {
        true => format!("Would destroy version {version_id} of {name}."),
        false => format!("Version {version_id} of {name} is destroyed. Earlier backups still hold it."),
    };
    Outcome { name, version: Some(version_id.clone()), changed: true, summary }.print(options)
}

async fn call_destroy(client: &Client, Destroy { name, version_id, .. }: &Destroy, dry_run: bool) -> Result<()> {
    let request = DestroySecretVersionRequest::default()
        .with_secret_id(name.clone())
        .with_version_id(version_id.clone())
        .with_dry_run(dry_run);
    match client.secret_versions().destroy_secret_version(request).await {
        Ok(_) => Ok(()),
        Err(status) if status.code() == tonic::Code::Unimplemented => {
            bail!("{name}: the cluster cannot destroy versions until all of its nodes are upgraded")
        }
        Err(status) => bail!("{name}: {}", status.message()),
    }
}
