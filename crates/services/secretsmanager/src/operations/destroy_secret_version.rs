//! DestroySecretVersion: deletes one version of a secret for good, after a leak. AWS has no such operation.
//!
//! Replicas get the change like any other. Unlike other writes, the call fails unless all of them have confirmed it,
//! because its success promises that no call returns the value. [`crate::destroyed_versions`] keeps it from coming back.

use crate::limits::DESTROYED_VERSIONS_MAX;
use crate::secret_id::SecretId;
use crate::service::{Changed, Permitted};
use crate::stages::{self, CURRENT, PENDING};
use crate::tables::state::DestroySecretVersionCommand;
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager, replica_link, replication};
use operation::replicated::{self, Agreement};
use operation::{Call, Conditions, one};
use proto::secret_versions::v1::{DestroySecretVersionRequest, DestroySecretVersionResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, feature_level, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: DestroySecretVersionRequest,
) -> Result<DestroySecretVersionResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let version_id = request.version_id.unwrap_or_default();
    let conditions = |key: &str| if key == "secretsmanager:VersionId" { one(&version_id) } else { None };
    let find = |view: &dyn View| -> Result<Permitted, SecretsError> {
        let secret =
            secrets.permitted(view, &call, "secretsmanager:DestroySecretVersion", &id, Conditions::of(&conditions))?;
        if feature_level::of(view) < DestroySecretVersionCommand::LEVEL {
            return Err(SecretsError::InvalidRequest(
                "You can't destroy a version until all nodes are upgraded.".to_owned(),
            ));
        }
        Ok(secret)
    };
    let response = |arn: String, name: String| {
        DestroySecretVersionResponse::default().with_arn(arn).with_name(name).with_version_id(version_id.clone())
    };

    if request.dry_run.unwrap_or_default() {
        let view = secrets.host.read().await?;
        let Permitted { record, arn, .. } = find(&*view)?;
        check_destroyable(&record, &version_id)?;
        return Ok(response(arn.to_string(), record.name));
    }

    let command = |record: &SecretRecord| DestroySecretVersionCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        version_id: version_id.clone(),
    };
    let Changed { arn, name, reply: () } = secrets.change(&call, find, command).await?;

    check_replicas(&secrets, id.account(), &name).await?;
    check_compared(&*secrets.host.read().await?)?;
    Ok(response(arn, name))
}

/// Fails unless every replica confirms the secret's state during this call. Its Region may have lost an earlier confirmation.
async fn check_replicas(secrets: &Arc<SecretsManager>, account: &AccountId, name: &str) -> Result<(), SecretsError> {
    let view = secrets.host.read().await?;
    let record = tables::secret(&*view, account, name).unwrap_or_default();
    let removals = replica_link::unsent_removals(&*view, account, name);
    drop(view);

    let mut unconfirmed = unconfirmed_replicas(&record);
    for replica in record.replicas() {
        if !unconfirmed.contains(&replica.region)
            && !matches!(secrets.confirm_replica(account, &record, replica).await, Ok(Agreement::Agrees))
        {
            unconfirmed.push(replica.region.clone());
        }
    }
    for removal in removals {
        let region = removal.to.clone();
        if !unconfirmed.contains(&region) && secrets.clone().send_unlink(removal).await.is_err() {
            unconfirmed.push(region);
        }
    }

    if unconfirmed.is_empty() {
        return Ok(());
    }
    Err(SecretsError::DestructionUnconfirmed { replicas: unconfirmed.join(", ") })
}

/// Fails while another Region can have a replica that the secret does not list.
fn check_compared(view: &dyn View) -> Result<(), SecretsError> {
    let regions = replicated::regions_in(view, &replicated::comparison_rows());
    match regions.iter().find(|region| replicated::awaits_comparison(view, region.as_str())) {
        None => Ok(()),
        Some(region) => Err(SecretsError::InvalidRequest(format!(
            "The version is destroyed in this Region, but {region} may still return it: one of the two may have lost \
             writes. Destroy it again when `lockstep operator region list` shows that Region as compared or removed."
        ))),
    }
}

/// The Regions or ARNs of the replicas that are behind, or whose last update has failed.
fn unconfirmed_replicas(record: &SecretRecord) -> Vec<String> {
    let revision = record.replication.as_ref().map_or(0, |replication| replication.revision);
    let in_regions =
        record.replicas().iter().filter(|replica| replica.revision < revision || !replica.failure.is_empty());
    let in_account = record.associated_replica().filter(|link| link.copied < link.revision || !link.failure.is_empty());
    in_regions.map(|replica| replica.region.clone()).chain(in_account.map(|link| link.arn.clone())).collect()
}

impl Command for DestroySecretVersionCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 25;
    const LEVEL: u32 = feature_level::DESTROYED_VERSIONS;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::same_secret(view, &account, &self.name, &self.suffix)?;
        check_destroyable(&record, &self.version_id)?;

        let mut writes = Writes::new();
        let mut changed = record.clone();
        if record.has_destroyed(&self.version_id) {
            retry_failed_replicas(at, &mut changed);
        } else {
            tables::delete_version(&mut writes, &account, &self.name, &self.version_id);
            changed.versions.retain(|version| version.version_id != self.version_id);
            changed.destroyed_versions.push(self.version_id);
            let forgotten = changed.destroyed_versions.len().saturating_sub(DESTROYED_VERSIONS_MAX);
            changed.destroyed_versions.drain(..forgotten);
            changed.changed_at = at.as_millis();
            // A concurrent change of the key may have encrypted the version again. The new revision makes it start over.
            changed.revision += 1;
        }

        if changed != record {
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
        }
        Ok(writes.into())
    }
}

/// Accepts a secret that is scheduled for deletion: restoring it first would make the value readable again.
fn check_destroyable(record: &SecretRecord, version_id: &str) -> Result<(), SecretsError> {
    replication::check_primary(record)?;
    if record.account_primary.is_some() {
        return Err(SecretsError::IsAccountReplica);
    }

    let has_stage =
        |stage: &str| stages::holder(&record.versions, stage).is_some_and(|holder| holder.version_id == version_id);
    if has_stage(CURRENT) {
        return Err(SecretsError::DestroysCurrent);
    }

    // The database may already have this password, and no other.
    if let Some(rotation) = record.rotation.as_ref().filter(|rotation| rotation.enabled)
        && (has_stage(PENDING) || rotation.run.as_ref().is_some_and(|run| run.version_id == version_id))
    {
        return Err(SecretsError::DestroysPending);
    }

    // A version that was deleted to make room can still be in a backup or a replica.
    let is_known = stages::version(&record.versions, version_id).is_some()
        || record.has_destroyed(version_id)
        || record.deleted_versions.iter().any(|deleted| deleted == version_id);
    if is_known { Ok(()) } else { Err(SecretsError::ValueNotFound { what: format!("VersionId: {version_id}") }) }
}

/// Schedules another update of failed replicas, which would otherwise wait for the secret's next change.
fn retry_failed_replicas(at: Timestamp, record: &mut SecretRecord) {
    if let Some(replication) = &mut record.replication
        && replication.replicas.iter().any(|replica| !replica.failure.is_empty())
    {
        replication.revision = at.as_millis().max(replication.revision + 1);
    }
    if let Some(link) = record.account_replica.as_mut().filter(|link| !link.is_detached && !link.failure.is_empty()) {
        link.revision = at.as_millis().max(link.revision + 1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, FUNCTION, TOKEN, TOKEN_2, TOKEN_3, TestSecrets};
    use crate::{destroyed_versions, lost_destructions};
    use serde_json::{Value, json};

    /// The secret `a`, whose previous version is [`TOKEN`].
    fn two_versions() -> TestSecrets {
        let test = TestSecrets::new();
        test.create("a", "leaked");
        test.put("a", TOKEN_2, "new");
        test
    }

    /// Calls an operation on `a`. The error is the message.
    fn call(test: &TestSecrets, operation: &str, mut body: Value) -> Result<(), String> {
        body["SecretId"] = json!("a");
        testkit::one(operation, &test.service(), test.call(ACCOUNT), body).map(drop).map_err(|fault| fault.message)
    }

    fn destroy(test: &TestSecrets, version_id: &str) -> Result<(), String> {
        call(test, "DestroySecretVersion", json!({"VersionId": version_id}))
    }

    #[test]
    fn the_row_is_deleted_and_a_merge_finds_the_difference() {
        let test = two_versions();
        let account: AccountId = ACCOUNT.parse().expect("an account");
        let before = test.tables();
        destroy(&test, TOKEN).expect("destroyed");
        let after = test.tables();

        assert_eq!(tables::version(&after, &account, "a", TOKEN), None);
        let saved = tables::secret(&before, &account, "a").expect("the secret");
        assert_eq!(destroyed_versions::ids(&after, &account, &saved), [TOKEN]);
        assert!(destroyed_versions::ids(&before, &account, &saved).is_empty());
        assert_eq!(lost_destructions(&after, &before, &account, "a"), [TOKEN]);
        assert!(lost_destructions(&after, &after, &account, "a").is_empty());
    }

    #[test]
    fn no_write_takes_the_token_of_a_destroyed_version() {
        let test = two_versions();
        destroy(&test, TOKEN).expect("destroyed");
        let before = test.record("a");

        let put = json!({"ClientRequestToken": TOKEN, "SecretString": "leaked"});
        let rotate = json!({"ClientRequestToken": TOKEN, "RotationLambdaARN": FUNCTION});
        for (operation, body) in [("PutSecretValue", put.clone()), ("UpdateSecret", put), ("RotateSecret", rotate)] {
            let expected = SecretsError::VersionDestroyed { version: TOKEN.to_owned() };
            assert_eq!(call(&test, operation, body), Err(expected.to_string()), "{operation}");
        }
        destroy(&test, TOKEN).expect("a retry succeeds");
        assert_eq!(test.record("a"), before);
    }

    #[test]
    fn a_lagging_node_does_not_destroy_a_version_that_is_current_again() {
        let test = two_versions();
        test.freeze_local();
        let back = json!({"VersionStage": CURRENT, "MoveToVersionId": TOKEN, "RemoveFromVersionId": TOKEN_2});
        call(&test, "UpdateSecretVersionStage", back).expect("moved");
        assert_eq!(destroy(&test, TOKEN), Err(SecretsError::DestroysCurrent.to_string()));
    }

    #[test]
    fn the_version_of_a_rotation_stays_until_the_rotation_ends() {
        let test = two_versions();
        call(&test, "RotateSecret", json!({"ClientRequestToken": TOKEN_3, "RotationLambdaARN": FUNCTION}))
            .expect("begun");
        let put = json!({"ClientRequestToken": TOKEN_3, "SecretString": "next", "VersionStages": [PENDING]});
        call(&test, "PutSecretValue", put).expect("put");

        assert_eq!(destroy(&test, TOKEN_3), Err(SecretsError::DestroysPending.to_string()));
        destroy(&test, TOKEN).expect("not the rotation's version");
        call(&test, "CancelRotateSecret", json!({})).expect("cancelled");
        destroy(&test, TOKEN_3).expect("destroyed");
    }

    #[test]
    fn a_version_is_destroyed_during_the_recovery_window() {
        let test = two_versions();
        call(&test, "DeleteSecret", json!({})).expect("scheduled");
        destroy(&test, TOKEN).expect("destroyed");
        call(&test, "RestoreSecret", json!({})).expect("restored");
        call(&test, "GetSecretValue", json!({"VersionId": TOKEN})).expect_err("destroyed");
    }
}
