//! `rollback`: makes an earlier value the current one.

use super::logins::{self, Validity};
use super::outcome::Outcome;
use super::store::{Kind, Store, VersionedValue};
use super::write::Expected;
use crate::args::Rollback;
use crate::output;
use anyhow::{Result, anyhow};
use proto::secret_versions::v1::ListSecretLoginsRequest;
use proto::secretsmanager::v1::UpdateSecretVersionStageRequest;
use transfer::earlier::{self, Earlier, Exposure, VersionType};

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

    // A conflict is not retried: that would undo a change that the user has not seen.
    let summary = format!("Would roll {name} back from version {} to {}.", current.version, target.version);
    let version = match store.kind {
        Kind::Parameter => store_again(store, name, target, &current, options.dry_run).await?,
        Kind::Secret => {
            if let Some(warning) = login_warning(store, name, to.as_deref(), &target.version).await {
                output::warn(&format!("{warning}. A rollback changes only the secret, not the server that checks it."));
            }
            if options.dry_run { None } else { Some(make_current(store, name, target, current).await?) }
        }
    };
    match version {
        Some(version) => Outcome::stored(name, version).print(options),
        None => Outcome::without_version(name, summary).print(options),
    }
}

/// Stores the value of a parameter's `target` as a new version. Returns that version, or `None` in a dry run.
async fn store_again(
    store: &Store,
    name: &str,
    target: VersionedValue,
    current: &VersionedValue,
    is_dry: bool,
) -> Result<Option<String>> {
    let typed = |value: &VersionedValue| -> Result<VersionType> {
        Ok(VersionType { number: value.version.parse()?, is_encrypted: value.is_encrypted })
    };
    let (restored, current) = (typed(&target)?, typed(current)?);
    let earlier = Earlier { name: name.to_owned(), value: String::from_utf8(target.value)?, restored, current };

    let plan = earlier::plans(&store.client, &[earlier]).await?.remove(0).map_err(|exposure| {
        let option = if matches!(exposure, Exposure::Plaintext(_)) { "--type SecureString" } else { "--key KEY" };
        anyhow!("{exposure}. Use `get --at` and `put {option}`")
    })?;
    for note in &plan.notes {
        output::note(&note.to_string());
    }
    if is_dry {
        return Ok(None);
    }
    Ok(Some(earlier::store(&store.client, &plan).await?.to_string()))
}

/// Moves a secret's `AWSCURRENT` to `target`, and returns its id.
async fn make_current(store: &Store, name: &str, target: VersionedValue, current: VersionedValue) -> Result<String> {
    // `RemoveFromVersionId` is the condition: apply rejects the move if the label is elsewhere.
    let request = UpdateSecretVersionStageRequest {
        secret_id: Some(name.to_owned()),
        version_stage: Some("AWSCURRENT".to_owned()),
        remove_from_version_id: Some(current.version),
        move_to_version_id: Some(target.version.clone()),
    };
    store.call(name, &request).await?;
    Ok(target.version)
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
