//! Asks a secret's rotation function which versions still log in. [`crate::version_validity`] stores the responses.
//!
//! The function gets only values that its role may read, and each read is recorded as a call of that role.

use crate::SecretsManager;
use crate::limits::STATED_VERSIONS_MAX;
use crate::rotated_secret::{cause, next_call, role_call};
use crate::secret_value::account_of;
use crate::stages::{self, CURRENT, PREVIOUS};
use crate::tables::SecretRecord;
use crate::tables::state::{KnownLogin, KnownLogins, LoginEvidence, Version};
use crate::version_validity::{Validity, validity};
use crypto::Secret;
use operation::{Call, LoginFate, Logins, Probed, StoredLogin};
use proto::secretsmanager::v1::GetSecretValueRequest;
use state_machine::{Arn, Timestamp, View, feature_level};

/// A secret whose rotation function knows its logins. Errors say why something is unknown, and contain no password.
pub(crate) struct RotationLogins<'a> {
    secrets: &'a SecretsManager,
    record: &'a SecretRecord,
    arn: String,
    function: Box<dyn Logins>,
    /// The template for the calls of the function's role.
    call: Call,
}

impl<'a> RotationLogins<'a> {
    /// `at` is the time of the node's clock.
    pub(crate) fn new(
        secrets: &'a SecretsManager,
        view: &dyn View,
        arn: &Arn,
        record: &'a SecretRecord,
        at: Timestamp,
    ) -> Result<Self, String> {
        if feature_level::of(view) < feature_level::KNOWN_LOGINS {
            return Err("the cluster cannot try logins until all of its nodes are upgraded".to_owned());
        }
        let function_arn = record.rotation.as_ref().map_or("", |rotation| &rotation.function);
        if !secrets.functions.knows(function_arn, &account_of(arn)) {
            return Err("the node's configuration does not have the secret's rotation function".to_owned());
        }

        let function = secrets.functions.logins(function_arn)?;
        let call = role_call(secrets, view, arn, secrets.functions.role(function_arn).as_deref(), at)?;
        Ok(Self { secrets, record, arn: arn.to_string(), function, call })
    }

    /// What a rotation to the version `new_id` does to the others. A version that the role cannot read stays unknown.
    pub(crate) async fn statement(&self, new_id: &str) -> Option<KnownLogins> {
        let versions = &self.record.versions;
        let current = stages::holder(versions, CURRENT)?;
        let replaced = self.read(current).await.ok()?;
        let new = self.read(stages::version(versions, new_id)?).await.ok()?;
        let state = |version: &Version, old: &StoredLogin| match self.function.fate(old, &replaced, &new) {
            LoginFate::Kept => Some(KnownLogin::new(version, LoginEvidence::Kept)),
            LoginFate::Ended => Some(KnownLogin::new(version, LoginEvidence::Ended)),
            LoginFate::Unknown => None,
        };

        let may_work = |version: &&Version| {
            let is_other = version.version_id != new_id && version.version_id != current.version_id;
            is_other && !version.lacks_value && validity(self.record, &version.version_id) != Validity::Ended
        };
        let earlier: Vec<&Version> = versions.iter().rev().filter(may_work).take(STATED_VERSIONS_MAX).collect();

        let mut entries = Vec::new();
        for version in earlier {
            if let Ok(old) = self.read(version).await {
                entries.extend(state(version, &old));
            }
        }
        entries.extend(state(current, &replaced));
        let has_only_login = self.function.has_only_login(&new.value);
        Some(KnownLogins { current_version_id: current.version_id.clone(), entries, has_only_login })
    }

    /// Tries the login of a version.
    pub(crate) async fn probe(&self, version: &Version) -> Result<Probed, String> {
        if self.record.rotation.as_ref().is_some_and(|rotation| rotation.run.is_some()) {
            return Err("a rotation is running".to_owned());
        }

        let versions = &self.record.versions;
        let old = self.read(version).await?;
        let current = self.read(stages::holder(versions, CURRENT).ok_or("the secret has no current value")?).await?;
        // Only the other one of two users needs it. Without it, the function reports that it has no control.
        let previous = match stages::holder(versions, PREVIOUS) {
            Some(previous) => self.read(previous).await.ok().map(|login| login.value),
            None => None,
        };
        self.function.probe(&old.value, &current.value, previous.as_ref()).await
    }

    async fn read(&self, version: &Version) -> Result<StoredLogin, String> {
        // The request names a label too, so that the role's conditions on labels apply.
        let request = GetSecretValueRequest {
            secret_id: Some(self.arn.clone()),
            version_id: Some(version.version_id.clone()),
            version_stage: version.stages.iter().min_by_key(|stage| !stage.starts_with("AWS")).cloned(),
        };
        let response = self.secrets.get_secret_value(&next_call(&self.call), request).await;
        let text = response.map_err(|fault| cause(&fault))?.secret_string.ok_or("the value is binary")?;
        let value = Secret::new(text.into_bytes());
        Ok(StoredLogin { version_id: version.version_id.clone(), value, is_generated: version.by_rotation })
    }
}
