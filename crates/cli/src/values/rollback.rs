//! `rollback`: makes an earlier value the current one.

use super::logins::{self, Validity};
use super::outcome::Outcome;
use super::store::{Kind, Store};
use super::write::{Expected, Settings};
use crate::args::Rollback;
use crate::output;
use anyhow::{Result, ensure};
use proto::secret_versions::v1::ListSecretLoginsRequest;
use proto::secretsmanager::v1::UpdateSecretVersionStageRequest;

pub(super) async fn run(store: &Store, Rollback { name, to, if_version, options }: &Rollback) -> Result<()> {
    let current = store.get(name, None).await?;
    Expected::parse(if_version.as_deref()).check(Some(&current))?;

    // Reading the value also proves that its key still decrypts it.
    let target = match to.as_deref() {
        Some(version) => store.get(name, Some(version)).await?,
        None => store.previous(name, &current).await?,
    };
    if target.version == current.version {
        // After a write between the two reads, AWSPREVIOUS is the version that was read as the current one.
        Expected::Version(target.version).check(Some(&store.get(name, None).await?))?;
        return Outcome::unchanged(name, current.version).print(options);
    }
    ensure!(
        current.is_encrypted || !target.is_encrypted,
        "version {} is a SecureString, and would be stored unencrypted. Use `get --at` and `put --type SecureString`",
        target.version
    );

    if store.kind == Kind::Secret
        && let Some(warning) = login_warning(store, name, to.as_deref(), &target.version).await
    {
        output::complain(&format!(
            "warning: {warning}. A rollback changes only the secret, not the server that checks it."
        ));
    }

    if options.dry_run {
        let summary = format!("Would roll {name} back from version {} to {}.", current.version, target.version);
        return Outcome::without_version(name, summary).print(options);
    }

    // A conflict is not retried: that would undo a change that the user has not seen.
    let version = match store.kind {
        Kind::Parameter => store.put(name, &target.value, &Settings::replacing(&current)).await?,
        Kind::Secret => {
            // `RemoveFromVersionId` is the condition: apply rejects the move if the label is elsewhere.
            let request = UpdateSecretVersionStageRequest {
                secret_id: Some(name.clone()),
                version_stage: Some("AWSCURRENT".to_owned()),
                remove_from_version_id: Some(current.version),
                move_to_version_id: Some(target.version.clone()),
            };
            store.call(name, &request).await?;
            target.version
        }
    };
    Outcome::stored(name, version).print(options)
}

/// Why applications may fail to log in with `version`, which the user has named as `to`.
async fn login_warning(store: &Store, name: &str, to: Option<&str>, version: &str) -> Option<String> {
    // Select the version as its read did, so that the same permission applies.
    let request = ListSecretLoginsRequest::default().with_secret_id(name);
    let request = match to == Some(version) {
        true => request.with_version_id(version),
        false => request.with_version_stage(to.unwrap_or("AWSPREVIOUS")),
    };
    let unknown = format!("cannot know whether a rotation has ended the password of version {version}");

    match logins::list(store, &request).await {
        Ok(Some(logins)) => match logins.iter().find(|login| login.version_id == version) {
            Some(login) if login.was_ended => Some(format!("a rotation has ended the password of version {version}")),
            Some(login) if matches!(login.validity, Validity::Works | Validity::NoRotator) => None,
            _ => Some(unknown),
        },
        Ok(None) => {
            let described = store.describe_secret(name).await;
            let never_rotated = described
                .is_ok_and(|secret| secret.rotation_lambda_arn.is_none() && secret.last_rotated_date.is_none());
            (!never_rotated).then_some(unknown)
        }
        Err(cause) => Some(format!("{unknown} ({cause})")),
    }
}
