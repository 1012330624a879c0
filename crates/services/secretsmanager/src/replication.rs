//! Replication of secrets to other Regions: the shared records of primary secrets and replicas.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/userguide/replicate-secrets.html>. A replica has the name,
//! suffix, values and metadata of the primary secret, and a key in its own Region. [`crate::synchronization`] sends
//! changes to it.
//!
//! `docs/decisions/0068-replicas-of-secrets.md` has the reasons.

use crate::SecretsError;
use crate::replica_comparison::{REJECTED, is_rejected_by};
use crate::secret_value::DEFAULT_KEY;
use crate::tables::SecretRecord;
use crate::tables::state::{Replica, ReplicaOrigin, Replication, Rotation, SynchronizeSecretCommand, Version};
use operation::{Call, Region, replicated};
use proto::secretsmanager::v1::{ReplicaRegionType, ReplicationStatusType, StatusType};
use state_machine::{AccountId, Partition, Timestamp, View, Writes, due};
use std::borrow::Cow;

impl SecretRecord {
    /// True for a replica of a secret in another Region. In its own Region, only its key can be changed.
    pub(crate) fn is_replica(&self) -> bool {
        self.origin.as_ref().is_some_and(|origin| !origin.primary_region.is_empty())
    }

    /// Its replicas in other Regions.
    pub(crate) fn replicas(&self) -> &[Replica] {
        self.replication.as_ref().map_or(&[], |replication| &replication.replicas)
    }

    /// True if it has a replica or is one, in another Region or account.
    pub(crate) fn is_replicated(&self) -> bool {
        self.primary_region().is_some() || self.check_unassociated().is_err()
    }

    /// The Region of the primary secret; `None` for a secret that is not replicated.
    pub(crate) fn primary_region(&self) -> Option<&str> {
        if self.is_replica() {
            return self.origin.as_ref().map(|origin| origin.primary_region.as_str());
        }
        let replication = self.replication.as_ref()?;
        if replication.replicas.is_empty() { None } else { Some(replication.region.as_str()) }
    }

    /// The replicas without the current revision.
    pub(crate) fn outdated_replicas(&self) -> impl Iterator<Item = &Replica> {
        let revision = self.replication.as_ref().map_or(0, |replication| replication.revision);
        self.replicas().iter().filter(move |replica| replica.awaits(revision))
    }
}

impl Replica {
    /// True if this revision has yet to be sent to it.
    fn awaits(&self, revision: u64) -> bool {
        self.revision < revision && !self.is_unlinked
    }

    /// The last revision that it has applied, as far as the primary secret knows.
    pub(crate) fn applied_revision(&self) -> u64 {
        if self.failure.is_empty() { self.revision } else { self.confirmed_revision }
    }
}

/// Parses the Regions in a request, each with the key of its replica. `None` if there are none.
///
/// # Errors
/// [`SecretsError::InvalidParameter`]
pub(crate) fn parse(
    requested: Vec<ReplicaRegionType>,
    overwrite: Option<bool>,
    call: &Call,
) -> Result<Option<Replication>, SecretsError> {
    let mut replicas: Vec<Replica> = Vec::new();
    for ReplicaRegionType { region, kms_key_id } in requested {
        let region = region.unwrap_or_default();
        let is_other = |parsed: Region| {
            parsed.is_of_aws_form() && parsed != call.region && Partition::of(&parsed) == Partition::of(&call.region)
        };
        if !region.parse().is_ok_and(is_other) || replicas.iter().any(|replica| replica.region == region) {
            return Err(SecretsError::InvalidReplicaRegion);
        }

        // Unlike other secrets, a replica shows the default key's name even if the request names no key.
        let kms_key_id = kms_key_id.filter(|key_id| !key_id.is_empty()).unwrap_or_else(|| DEFAULT_KEY.to_owned());
        let overwrite = overwrite.unwrap_or_default();
        replicas.push(Replica { region, kms_key_id, overwrite, ..Replica::default() });
    }
    let region = call.region.to_string();
    Ok((!replicas.is_empty()).then_some(Replication { region, revision: 0, replicas }))
}

/// Adds replicas to a secret. Existing ones stay unchanged unless they failed.
pub(crate) fn add(at: Timestamp, record: &mut SecretRecord, new: Replication) {
    let is_healthy =
        |new: &Replica| record.replicas().iter().any(|old| old.region == new.region && old.failure.is_empty());
    let added: Vec<Replica> = new.replicas.into_iter().filter(|new| !is_healthy(new)).collect();
    if added.is_empty() {
        return;
    }

    let replication = record.replication.get_or_insert_default();
    replication.region = new.region;
    // A revision is also the time at which the synchronization is due. It rises even within one millisecond.
    replication.revision = at.as_millis().max(replication.revision + 1);
    replication.replicas.retain(|old| added.iter().all(|new| new.region != old.region));
    let since = replication.revision;
    replication.replicas.extend(added.into_iter().map(|new| Replica { since, ..new }));
}

/// The record, with a new revision if its replicas need the changes since `previous`.
pub(crate) fn revised<'a>(previous: Option<&SecretRecord>, record: &'a SecretRecord) -> Cow<'a, SecretRecord> {
    if record.replicas().is_empty()
        || previous.is_none_or(|previous| replicated_fields(previous) == replicated_fields(record))
    {
        return Cow::Borrowed(record);
    }
    let mut revised = record.clone();
    let replication = revised.replication.as_mut().expect("the secret has replicas");
    replication.revision = record.changed_at.max(replication.revision + 1);
    Cow::Owned(revised)
}

/// The part of a record that replicas share.
fn replicated_fields(record: &SecretRecord) -> SecretRecord {
    let version = |version: &Version| Version { kms_key_id: String::new(), accessed_on: 0, ..version.clone() };
    // The other Region may be below the feature level of `logins`.
    let rotation = record.rotation.clone().map(|rotation| Rotation { run: None, logins: None, ..rotation });
    SecretRecord {
        versions: record.versions.iter().map(version).collect(),
        rotation,
        kms_key_id: String::new(),
        created_at: 0,
        changed_at: 0,
        accessed_on: 0,
        revision: 0,
        replication: None,
        origin: None,
        account_replica: None,
        ..record.clone()
    }
}

/// The record of a replica, made from the primary secret in `region`.
pub(crate) fn replica_record(region: &Region, record: &SecretRecord, replica: &Replica) -> SecretRecord {
    let revision = record.replication.as_ref().map_or(0, |replication| replication.revision);
    let origin = ReplicaOrigin {
        primary_region: region.to_string(),
        since: replica.since,
        revision,
        ..ReplicaOrigin::default()
    };
    SecretRecord {
        kms_key_id: replica.kms_key_id.clone(),
        changed_at: record.changed_at,
        origin: Some(origin),
        ..replicated_fields(record)
    }
}

/// The replicas in the wire format.
pub(crate) fn statuses(view: &dyn View, replication: Option<&Replication>) -> Vec<ReplicationStatusType> {
    let Some(replication) = replication else { return Vec::new() };
    let status = |replica: &Replica| {
        let (status, message) = match replica.failure.as_str() {
            _ if is_rejected_by(view, &replica.region) => (StatusType::Failed, Some(REJECTED.to_owned())),
            _ if replica.awaits(replication.revision) => (StatusType::InProgress, None),
            // Its confirmation is from before a fork.
            "" if replicated::awaits_comparison(view, &replica.region) => (StatusType::InProgress, None),
            "" => (StatusType::InSync, Some("Replication succeeded".to_owned())),
            failure => (StatusType::Failed, Some(failure.to_owned())),
        };
        let key_id = if replica.kms_key_id.is_empty() { DEFAULT_KEY } else { &replica.kms_key_id };
        ReplicationStatusType {
            region: Some(replica.region.clone()),
            kms_key_id: Some(key_id.to_owned()),
            status: Some(status.into()),
            status_message: message,
            last_accessed_date: None,
        }
    };
    replication.replicas.iter().map(status).collect()
}

/// Replaces the due command of the `previous` record with that of the new one.
pub(crate) fn reschedule(
    writes: &mut Writes,
    account: &AccountId,
    previous: Option<&SecretRecord>,
    record: Option<&SecretRecord>,
) {
    let synchronization = |record| synchronization(account, record);
    let old_command = previous.and_then(synchronization);
    let new_command = record.and_then(synchronization);
    due::replace(writes, old_command, new_command, |command| command.revision);
}

/// The command that updates the replicas of a secret, if any is outdated.
pub(crate) fn synchronization(account: &AccountId, record: &SecretRecord) -> Option<SynchronizeSecretCommand> {
    let _first_outdated = record.outdated_replicas().next()?;
    let revision = record.replication.as_ref()?.revision;
    let account = account.to_string();
    let name = record.name.clone();
    let suffix = record.suffix.clone();
    Some(SynchronizeSecretCommand { account, name, suffix, revision, synchronized: Vec::new() })
}

/// Rejects a replica. In its own Region, only its key can be changed.
pub(crate) fn check_primary(record: &SecretRecord) -> Result<(), SecretsError> {
    if record.is_replica() { Err(SecretsError::IsReplica) } else { Ok(()) }
}

/// Rejects to delete a secret with replicas.
pub(crate) fn check_unreplicated(arn: impl FnOnce() -> String, record: &SecretRecord) -> Result<(), SecretsError> {
    if record.replicas().is_empty() {
        return Ok(());
    }
    let regions: Vec<&str> = record.replicas().iter().map(|replica| replica.region.as_str()).collect();
    Err(SecretsError::HasReplicas { arn: arn(), regions: regions.join(", ") })
}
