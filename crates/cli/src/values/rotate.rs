//! `secret rotate`: starts a rotation, and waits for its end. [`super::invalidate`] builds on it.

use super::invalidate;
use super::outcome::Outcome;
use super::store::{Kind, Store};
use crate::args::RotateSecret;
use crate::endpoints::Service;
use crate::output;
use anyhow::{Context as _, Result, bail, ensure};
use client::CallError;
use proto::secretsmanager::v1::{DescribeSecretResponse, RotateSecretRequest};
use std::process::ExitCode;
use std::time::Duration;

/// Pause between two looks at a running rotation.
const POLL_PAUSE: Duration = Duration::from_millis(250);
/// The error of an earlier rotation stays until a step of this one ends, which takes a built-in function at most 30 s.
const EARLIER_ERROR_POLLS: u32 = 120;

/// Rotates a secret.
///
/// # Errors
/// If a call fails, or a rotation does not end.
pub async fn rotate_secret(arguments: &RotateSecret) -> Result<ExitCode> {
    run(arguments).await.with_context(|| arguments.name.clone())
}

async fn run(arguments: &RotateSecret) -> Result<ExitCode> {
    let RotateSecret { name, options, .. } = arguments;
    let store = Store { kind: Kind::Secret, client: options.shown.caller.client_for(&[Service::SecretsManager])? };
    let secret = store.describe_secret(name).await?;
    ensure!(
        arguments.function.is_some() || secret.rotation_lambda_arn.is_some(),
        "it has no rotation function. Name one with --function, or change the password where it is accepted and use `put`"
    );
    if secret.rotation_enabled == Some(false) && secret.rotation_rules.is_some() {
        output::warn("a rotation turns the secret's cancelled schedule on again");
    }

    let rotator = Rotator { store, arn: api::required(secret.arn, "ARN")?, arguments };
    if arguments.invalidate {
        return invalidate::run(&rotator).await;
    }
    let outcome = match options.dry_run {
        true => Outcome::without_version(name, format!("Would rotate {name}.")),
        false => Outcome::stored(name, rotator.rotate().await?),
    };
    outcome.print(options)?;
    Ok(ExitCode::SUCCESS)
}

/// Rotates one secret.
pub(super) struct Rotator<'a> {
    pub store: Store,
    /// Unlike the name, it cannot pass to another secret while the command runs.
    pub arn: String,
    pub arguments: &'a RotateSecret,
}

impl Rotator<'_> {
    /// Runs one rotation to its end. Returns the id of the new version.
    pub(super) async fn rotate(&self) -> Result<String> {
        let before = self.describe().await?;
        let version = uuid::Uuid::new_v4().to_string();
        let request = RotateSecretRequest {
            secret_id: Some(self.arn.clone()),
            client_request_token: Some(version.clone()),
            rotation_lambda_arn: self.arguments.function.clone(),
            ..Default::default()
        };
        if let Err(error) = self.store.call(&self.arn, &request).await {
            if let Some(pending) = holder(&before, "AWSPENDING").filter(|_| error.is("InvalidRequest")) {
                bail!(
                    "{error}\nVersion {pending} has AWSPENDING, and its password may work. Wait for that rotation, or \
                     store the login that works with `put`. If the label stays, remove it with UpdateSecretVersionStage."
                );
            }
            return Err(error.into());
        }

        let seconds = self.arguments.timeout;
        let ended = tokio::time::timeout(Duration::from_secs(seconds.into()), self.wait(&before, &version)).await;
        ended
            .ok()
            .with_context(|| format!("the rotation has not ended in {seconds} s, and may still be running"))??;
        Ok(version)
    }

    pub(super) async fn describe(&self) -> Result<DescribeSecretResponse, CallError> {
        self.store.describe_secret(&self.arn).await
    }

    /// `before` describes the secret before the rotation to `version`.
    async fn wait(&self, before: &DescribeSecretResponse, version: &str) -> Result<()> {
        // A cancelled rotation hides its error, which then shows again.
        let may_have_error = failure(before).is_some() || before.rotation_enabled == Some(false);
        let mut patience = if may_have_error { EARLIER_ERROR_POLLS } else { 0 };
        let mut had_label = false;

        loop {
            tokio::time::sleep(POLL_PAUSE).await;
            let secret = match self.describe().await {
                // A new leader continues the rotation.
                Err(CallError::NoAnswer(_)) => continue,
                response => response?,
            };
            // AWSCURRENT moves during the last step, and the date after it.
            if holder(&secret, "AWSCURRENT") == Some(version) && secret.last_rotated_date != before.last_rotated_date {
                warn(&secret);
                return Ok(());
            }

            // AWS can show the new version late.
            let has_label = ["AWSPENDING", "AWSCURRENT"].iter().any(|stage| holder(&secret, stage) == Some(version));
            let is_running = has_label && secret.rotation_enabled();
            had_label |= has_label;
            ensure!(is_running || !had_label, "the rotation was cancelled, or somebody has changed the secret");

            match failure(&secret) {
                Some(cause) if patience == 0 => {
                    warn(&secret);
                    bail!("the rotation failed, and will be retried: {cause}");
                }
                Some(_) => patience -= 1,
                None => patience = 0,
            }
        }
    }
}

/// The version with a label.
pub(super) fn holder<'a>(secret: &'a DescribeSecretResponse, stage: &str) -> Option<&'a str> {
    let (version, _) =
        secret.version_ids_to_stages.iter().find(|(_, stages)| stages.items.iter().any(|held| held == stage))?;
    Some(version)
}

fn failure(secret: &DescribeSecretResponse) -> Option<&str> {
    tag(secret, "aws:secretsmanager:rotationError")
}

fn warn(secret: &DescribeSecretResponse) {
    if let Some(warning) = tag(secret, "aws:secretsmanager:rotationWarning") {
        output::warn(warning);
    }
}

fn tag<'a>(secret: &'a DescribeSecretResponse, key: &str) -> Option<&'a str> {
    secret.tags.iter().find(|tag| tag.key() == key)?.value.as_deref()
}
