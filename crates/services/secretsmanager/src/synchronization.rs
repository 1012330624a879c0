//! Sends changes of a secret to its replicas. Each Region has its own log, so a change takes several commits. The due
//! queue of the primary secret's Region makes them, and every step is idempotent:
//!
//! 1. A change of a replicated secret raises its revision ([`replication::revised`]). While a replica lacks the revision, the due queue
//!    holds [`SynchronizeSecretCommand`].
//! 2. Its preparation has each such Region apply an [`UpdateSecretReplicaCommand`]. The Region replies with the values it lacks, and gets
//!    them sealed to its public key.
//! 3. The command then records which replicas have the revision, and why others do not.
//!
//! The call that made the change takes the same steps, so that a reachable Region has the change before the response.

use crate::decrypt_permit::DecryptPermit;
use crate::limits::{REPLICA_VALUES_BYTES_MAX, REPLICA_WAIT};
use crate::replication::{self, replica_record};
use crate::secret_id::arn_of_record;
use crate::tables::state::{
    NewVersion, Replica, SendUnlinkCommand, SynchronizeSecretCommand, SynchronizedReplica, UpdateSecretReplicaCommand,
    UpdateSecretReplicaReply,
};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager, replica_divergence, requester};
use access::Denied;
use futures::FutureExt as _;
use futures::future::join_all;
use operation::{
    Fault, FaultKind, NoRegion, Region, RegionResponse, RequesterRights, ServiceError as _, Unsent, apply_in,
};
use prost::Message as _;
use state_machine::due::{self, Due};
use state_machine::{
    AccountId, Applied, Arn, Command, Refusal, Timestamp, Unavailable, View, Writes, cluster, feature_level, kind,
};
use std::sync::Arc;

/// The start of AWS's StatusMessage for a failed replica.
pub(crate) const FAILED: &str = "Replication failed: ";

/// Marks a failure as one of another Region, so that the due queue continues with this Region's other commands.
pub(crate) fn in_other_region(error: SecretsError) -> Fault {
    // Such as the owner of the secret's key. No attempt can succeed before it is resumed.
    if let SecretsError::Denied(Denied::Suspended { account }) = &error
        && let Ok(account) = account.parse()
    {
        return Fault::until_active(&account);
    }
    Fault { kind: FaultKind::State, ..error.into() }
}

/// AWS's StatusMessage for a failure that lasts until someone changes the configuration. After other errors a later
/// attempt may succeed; they are returned as errors.
pub(crate) fn lasting_failure(error: SecretsError) -> Result<String, SecretsError> {
    match error {
        SecretsError::Denied(Denied::Policy { .. } | Denied::Reworded { .. })
        | SecretsError::DefaultKeyAcrossAccounts
        | SecretsError::InvalidKey { .. }
        | SecretsError::NotEncrypted { .. }
        | SecretsError::NotDecrypted { .. } => Ok(format!("{FAILED}{error}")),
        error => Err(error),
    }
}

impl SecretsManager {
    /// Updates the outdated replicas.
    pub(crate) async fn synchronize(
        self: Arc<Self>,
        command: SynchronizeSecretCommand,
    ) -> Result<SynchronizeSecretCommand, Fault> {
        self.update_replicas(command).await
    }

    /// Updates the replicas of a secret within the call that changed it. After a failure or [`REPLICA_WAIT`], the due queue continues.
    pub(crate) async fn wait_for_replicas(&self, account: &AccountId, name: &str) {
        self.regions.wait_for(Box::pin(self.synchronize_now(account, name).map(drop)), REPLICA_WAIT).await;
    }

    async fn synchronize_now(&self, account: &AccountId, name: &str) -> Result<(), Fault> {
        let record = tables::secret(&*self.host.read().await?, account, name);
        let Some(command) = record.and_then(|record| replication::synchronization(account, &record)) else {
            return Ok(());
        };
        let command = self.update_replicas(command).await?;
        Ok(self.host.propose_without_call::<_, SecretsError>(command).await?)
    }

    /// Updates the outdated replicas at the same time, and adds the results to the command.
    async fn update_replicas(&self, command: SynchronizeSecretCommand) -> Result<SynchronizeSecretCommand, Fault> {
        let account: AccountId = command.account.parse().expect("a command names an account");
        let (region, record) = {
            let view = self.host.read().await?;
            (cluster::region(&*view), tables::same_secret(&*view, &account, &command.name, &command.suffix))
        };
        let Ok(record) = record else { return Ok(command) };

        let mut updates = Vec::new();
        let mut synchronized = Vec::new();
        let mut failure = None;
        for replica in record.outdated_replicas() {
            updates.push(self.update_replica(&region, &account, &record, replica));
        }
        let updates = join_all(updates).await;
        // A suspended account's changes are replicated. But a new replica needs its requester's permissions, so it has to wait.
        let is_active = state_machine::account::is_active(&*self.host.replica.local(), account.as_str());
        let mut must_wait = false;
        for updated in updates {
            match updated {
                Ok(result) if !is_active && !result.failure.is_empty() => must_wait = true,
                Err(SecretsError::Denied(_)) if !is_active => must_wait = true,
                Ok(result) => synchronized.push(result),
                // This error parks the command, which would end the retries for the other Regions.
                Err(SecretsError::Denied(Denied::Suspended { .. })) if failure.is_some() => {}
                Err(error) => failure = Some(error),
            }
        }

        faults::point("secretsmanager.replicas.updated");
        match failure {
            // If none succeeded, there is nothing to record. A later attempt may succeed.
            Some(error) if synchronized.is_empty() => Err(in_other_region(error)),
            None if synchronized.is_empty() && must_wait => Err(Fault::until_active(&account)),
            _ => Ok(SynchronizeSecretCommand { synchronized, ..command }),
        }
    }

    /// Creates or updates one replica.
    pub(crate) async fn update_replica(
        &self,
        region: &Region,
        account: &AccountId,
        record: &SecretRecord,
        replica: &Replica,
    ) -> Result<SynchronizedReplica, SecretsError> {
        let replica_region: Region = replica.region.parse().expect("a record names Regions");
        let mut secret = replica_record(region, record, replica);
        replica_divergence::name_sender(&*self.host.replica.local(), &mut secret);
        let mut command = UpdateSecretReplicaCommand {
            account: account.to_string(),
            secret: Some(secret),
            confirmed_revision: Some(replica.applied_revision()),
            create: !replica.created,
            overwrite: replica.overwrite,
            ..UpdateSecretReplicaCommand::default()
        };
        let failed = |failure| {
            let reply = UpdateSecretReplicaReply { failure, ..UpdateSecretReplicaReply::default() };
            Ok(outcome(record, replica, reply))
        };

        if let Some(requester) = &replica.requester {
            let view = self.host.read().await?;
            let call = requester.call(region, None);
            let rights = call.as_ref().and_then(|call| self.regions.rights_to_carry(&*view, &call.caller));
            let (Some(call), Some(rights)) = (call, rights) else {
                return failed(format!(
                    "Replication failed: The credentials of {} are no longer valid.",
                    requester.arn
                ));
            };
            command.requester = Some(requester.clone().with_documents(&rights));
            command.rights = Some(RequesterRights::of(&rights));

            // A Region of version 0.1.0 ignores the requester, so the checks that need none of its tables are made here, too.
            let checked = self.check_addition(&*view, &call, (account, record), replica);
            drop(view);
            if let Err(error) = checked {
                let failure = lasting_failure(error)?;
                // The Region creates nothing, but records the attempt.
                let attempt = UpdateSecretReplicaCommand { create: false, failure: failure.clone(), ..command };
                if matches!(apply_in(&*self.regions, &replica_region, &attempt).await, Err(NoRegion::Unavailable)) {
                    return Err(Unavailable::NotReady.into());
                }
                return failed(failure);
            }
        }

        // The key that the next round uses in the other Region. Without new values, an existing replica needs none.
        let mut needed_key = (!replica.created).then(|| replica.kms_key_id.clone());

        // Each reply lists the values that the replica lacks, and the next round sends at least one of them. So the
        // number of versions limits the rounds.
        for _ in 0..=record.versions.len() {
            let response = match apply_in(&*self.regions, &replica_region, &command).await {
                Ok(response) => response.map_err(|refusal| SecretsError::of_refusal(&refusal))?,
                Err(NoRegion::Unavailable) if faults::planted(faults::Bug::ForgetRegion) => {
                    let kms_key_id = replica.kms_key_id.clone();
                    return Ok(outcome(record, replica, UpdateSecretReplicaReply { kms_key_id, ..Default::default() }));
                }
                Err(NoRegion::Unavailable) => return Err(self.cause_of_failed_round(needed_key.as_deref())),
                Err(NoRegion::Unknown | NoRegion::Disabled) => {
                    return failed(format!("Replication failed: The Region {replica_region} is not enabled."));
                }
            };

            let RegionResponse { outcome: reply, region_key } = response;
            if reply.missing.is_empty() {
                return Ok(outcome(record, replica, reply));
            }
            match self.values_for(&replica_region, &region_key, region, account, record, &reply.missing).await {
                Ok(versions) => command.versions = versions,
                Err(error) => return failed(lasting_failure(error)?),
            }
            needed_key = Some(reply.kms_key_id);
        }
        Err(SecretsError::Contended)
    }

    /// A Region does not say why it has not applied a command. If that needs the key of a suspended account, retries are useless.
    fn cause_of_failed_round(&self, needed_key: Option<&str>) -> SecretsError {
        let key_arn = needed_key.and_then(|key| key.parse::<Arn>().ok());
        match key_arn.map(|arn| access::check_active(&*self.host.replica.local(), arn.account())) {
            Some(Err(suspended)) => suspended.into(),
            Some(Ok(())) | None => Unavailable::NotReady.into(),
        }
    }

    /// The values of these versions, sealed for another Region: at least one, and as many as fit into a message.
    async fn values_for(
        &self,
        replica_region: &Region,
        region_key: &[u8],
        region: &Region,
        account: &AccountId,
        record: &SecretRecord,
        version_ids: &[String],
    ) -> Result<Vec<NewVersion>, SecretsError> {
        let replica_arn = arn_of_record(replica_region, account, record);
        let view = self.host.read().await?;
        let call = self.service_call(&*view, &arn_of_record(region, account, record), record.changed_at);
        let mut versions = Vec::new();
        let mut bytes = 0;
        for version_id in version_ids {
            let permit =
                DecryptPermit::for_replicas(region, account, record, version_id).ok_or(SecretsError::Contended)?;
            let value = self.read_version(&*view, &call, &permit).await?;
            let version = value.seal_for_region(&self.host.vault, &replica_arn, version_id, region_key)?;
            bytes += version.encoded_len();
            if bytes > REPLICA_VALUES_BYTES_MAX && !versions.is_empty() {
                break;
            }
            versions.push(version);
        }
        Ok(versions)
    }
}

/// The result of an update, for the record of the primary secret.
fn outcome(record: &SecretRecord, replica: &Replica, reply: UpdateSecretReplicaReply) -> SynchronizedReplica {
    let kms_key_id = if reply.failure.is_empty() { reply.kms_key_id } else { replica.kms_key_id.clone() };
    SynchronizedReplica {
        region: replica.region.clone(),
        since: replica.since,
        revision: record.replication.as_ref().map_or(0, |replication| replication.revision),
        failure: reply.failure,
        kms_key_id,
        gone: reply.gone,
    }
}

/// The changes of secrets that other Regions have not received at `now`.
pub(crate) fn unsent(view: &dyn View, now: Timestamp) -> Vec<Unsent> {
    let unsent = |region: &str, since| {
        let region = region.parse().expect("a record names Regions");
        let since = Timestamp::from_millis(since);
        Unsent { region, since }
    };

    let of_due = |due: Due| match due.kind {
        SynchronizeSecretCommand::KIND => {
            let command = SynchronizeSecretCommand::decode(&*due.body).ok()?;
            let account = command.account.parse().ok()?;
            let record = tables::same_secret(view, &account, &command.name, &command.suffix).ok()?;
            Some(record.outdated_replicas().map(|replica| unsent(&replica.region, command.revision)).collect())
        }
        SendUnlinkCommand::KIND => {
            let command = SendUnlinkCommand::decode(&*due.body).ok()?;
            Some(vec![unsent(&command.to, command.due_at)])
        }
        _ => None,
    };
    due::until(view, now, crate::limits::UNSENT_MAX).into_iter().filter_map(of_due).flatten().collect()
}

impl Command for SynchronizeSecretCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 17;
    type Reply = ();

    fn apply(mut self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        // The due row has the command without `synchronized`, so take that out before comparing or cancelling.
        let synchronized = std::mem::take(&mut self.synchronized);
        let mut writes = Writes::new();
        let record = tables::same_secret(view, &account, &self.name, &self.suffix).ok();

        // Deletes a due row that no longer matches the record. Otherwise `put_secret` updates the row.
        let wanted = record.as_ref().and_then(|record| replication::synchronization(&account, record));
        if wanted.as_ref() != Some(&self) {
            due::cancel(&mut writes, Timestamp::from_millis(self.revision), &self);
        }

        if let Some(record) = record {
            let mut changed = record.clone();
            synchronized.into_iter().for_each(|replica| record_result(view, &mut changed, replica));
            if changed != record {
                tables::put_secret(&mut writes, &account, Some(&record), &changed);
            }
        }
        Ok(writes.into())
    }
}

/// Records the result for a replica, unless it was removed meanwhile.
fn record_result(view: &dyn View, record: &mut SecretRecord, result: SynchronizedReplica) {
    let Some(replication) = &mut record.replication else { return };
    let is_same = |replica: &Replica| (&replica.region, replica.since) == (&result.region, result.since);
    if result.gone {
        replication.replicas.retain(|replica| !is_same(replica));
    } else if let Some(replica) =
        replication.replicas.iter_mut().find(|replica| is_same(replica) && !replica.is_unlinked)
    {
        replica.created |= result.failure.is_empty();
        if replica.requester.is_some() {
            // Only the first attempt may overwrite. A later one could meet another secret, or rights that the caller did not have.
            replica.overwrite = false;
            if replica.created {
                replica.requester = None;
            }
        }

        // Calls and the due queue update replicas concurrently, so an older result can arrive last. Ignoring it
        // depends on the feature level, which `can_be_stored` checks.
        if result.revision < replica.revision && requester::can_be_stored(view) {
            return;
        }
        if feature_level::of(view) >= feature_level::COMPARED_REGIONS {
            replica.confirmed_revision = if result.failure.is_empty() { 0 } else { replica.applied_revision() };
        }
        replica.revision = replica.revision.max(result.revision);
        replica.failure = result.failure;
        replica.kms_key_id = result.kms_key_id;
    }
}
