//! Replicas of secrets in other accounts of the Region: the link between the two records. [`crate::cross_account_copy`] copies the values.
//!
//! Both accounts consent. One creates an empty replica that names the primary secret, and the other associates it. The replica gets the
//! versions, the description and the type. Its name, key, tags and policy are its own.
//!
//! `docs/decisions/0068-replicas-of-secrets.md` has the reasons.

use crate::SecretsError;
use crate::secret_id::{SecretId, arn_of_record};
use crate::secret_value::is_default_key;
use crate::tables::state::{AccountReplica, Association};
use crate::tables::{self, SecretRecord};
use operation::{Call, ResourceArn, ResourceType};
use proto::secretsmanager::v1::{CrossAccountPrimaryType, CrossAccountReplicaEntry, StatusType};
use serde_json::json;
use state_machine::{AccountId, Arn, Timestamp, View, Writes, access_version, cluster, feature_level};

/// The action on a replica that lets its primary secret's account write it.
pub(crate) const ACCEPT: &str = "secretsmanager:AcceptCrossAccountReplication";

impl SecretRecord {
    /// The replica in another account that follows this secret.
    pub(crate) fn associated_replica(&self) -> Option<&AccountReplica> {
        self.account_replica.as_ref().filter(|replica| !replica.is_detached)
    }

    /// Rejects the deletion of a secret at either end of an association.
    pub(crate) fn check_unassociated(&self) -> Result<(), SecretsError> {
        if let Some(replica) = self.associated_replica() {
            return Err(SecretsError::HasAccountReplica { arn: replica.arn.clone() });
        }
        let is_associated =
            self.account_primary.as_ref().is_some_and(|primary| primary.association() == Association::Associated);
        if is_associated { Err(SecretsError::IsAccountReplica) } else { Ok(()) }
    }

    /// The policy by which a replica permits [`ACCEPT`] to its primary secret's account. A Deny in the replica's own policy holds.
    pub(crate) fn acceptance_policy(&self) -> Option<String> {
        let primary: Arn = self.account_primary.as_ref()?.arn.parse().expect("a replica names its primary secret");
        let statement =
            json!({"Effect": "Allow", "Principal": {"AWS": primary.account()}, "Action": ACCEPT, "Resource": "*"});
        Some(json!({"Version": "2012-10-17", "Statement": statement}).to_string())
    }

    /// The primary secret of a replica in the wire format. The record of the primary secret has the progress.
    pub(crate) fn shown_primary(&self, view: &dyn View) -> Option<CrossAccountPrimaryType> {
        let primary = self.account_primary.as_ref()?;
        let (status, status_message) = match primary.association() {
            Association::Pending => (StatusType::Pending, None),
            Association::Detached => (StatusType::Detached, None),
            Association::Associated => {
                let (_, primary_record) = find(view, &primary.arn)?;
                primary_record.account_replica?.status()
            }
        };
        let primary_secret_arn = Some(primary.arn.clone());
        let replication_status = Some(status.into());
        Some(CrossAccountPrimaryType { primary_secret_arn, replication_status, status_message })
    }

    /// The same replica in another state.
    pub(crate) fn with_association(&self, at: Timestamp, association: Association) -> Self {
        let mut changed = Self { changed_at: at.as_millis(), ..self.clone() };
        if let Some(primary) = &mut changed.account_primary {
            primary.set_association(association);
        }
        changed
    }
}

impl AccountReplica {
    /// Its status, and the message of a failure.
    pub(crate) fn status(&self) -> (StatusType, Option<String>) {
        match self.failure.as_str() {
            _ if self.is_detached => (StatusType::Detached, None),
            _ if self.copied < self.revision => (StatusType::InProgress, None),
            "" => (StatusType::InSync, None),
            failure => (StatusType::Failed, Some(failure.to_owned())),
        }
    }

    /// The replica in the wire format.
    pub(crate) fn shown(&self) -> CrossAccountReplicaEntry {
        let (status, status_message) = self.status();
        CrossAccountReplicaEntry {
            replica_secret_arn: Some(self.arn.clone()),
            replication_role_arn: Some(self.role_arn.clone()).filter(|arn| !arn.is_empty()),
            replication_status: Some(status.into()),
            status_message,
        }
    }
}

/// Rejects a `member` that is not the complete ARN of a secret in this Region, in another account than `own`.
pub(crate) fn check_arn(member: &str, arn: &str, call: &Call, own: &AccountId) -> Result<(), SecretsError> {
    let id = SecretId::parse(arn, call).ok();
    if id.is_some_and(|id| id.is_complete() && id.account() != own) {
        return Ok(());
    }
    let text = format!("{member} must be the complete ARN of a secret in another account and in the same Region.");
    Err(SecretsError::invalid(text))
}

/// Rejects the default key for a replica of `owner`. No other account can encrypt with it.
pub(crate) fn check_key(key_id: Option<&str>, call: &Call, owner: &AccountId) -> Result<(), SecretsError> {
    if is_default_key(key_id.unwrap_or_default(), call, owner) {
        return Err(SecretsError::invalid("The replica of another account's secret needs a customer managed key."));
    }
    Ok(())
}

/// Rejects a new replica while a node does not know such replicas.
pub(crate) fn check_level(view: &dyn View) -> Result<(), SecretsError> {
    if feature_level::of(view) >= feature_level::CROSS_ACCOUNT_REPLICAS {
        return Ok(());
    }
    let text = "Replicas in other accounts need the new version on every node. Finish the upgrade first.";
    Err(SecretsError::InvalidRequest(text.to_owned()))
}

/// The secret with this complete ARN, and its account.
pub(crate) fn find(view: &dyn View, arn: &str) -> Option<(AccountId, SecretRecord)> {
    let arn = ResourceArn::parse(ResourceType::Secret, &cluster::region(view), arn)?;
    let account = arn.owner()?;
    let (name, suffix) = arn.name().rsplit_once('-')?;
    let record = tables::same_secret(view, &account, name, suffix).ok()?;
    Some((account, record))
}

/// The secret `arn`, if it is a live replica of `primary_arn`. The error does not reveal whether the secret exists.
pub(crate) fn replica_of(
    view: &dyn View,
    primary_arn: &str,
    arn: &str,
) -> Result<(AccountId, SecretRecord), SecretsError> {
    let names_primary =
        |record: &SecretRecord| record.account_primary.as_ref().is_some_and(|primary| primary.arn == primary_arn);
    let replica = find(view, arn).filter(|(_, record)| names_primary(record) && record.deletion_due_at == 0);
    replica.ok_or_else(|| SecretsError::NotReplica { arn: arn.to_owned() })
}

/// True if the accounts of two ARNs are in one organization.
pub(crate) fn shares_organization(view: &dyn View, primary_arn: &str, replica_arn: &str) -> bool {
    let organization = |arn: &str| access::organization::of(view, arn.split(':').nth(4)?);
    organization(primary_arn).is_some_and(|own| Some(own) == organization(replica_arn))
}

/// Makes a replica an independent secret, as apply. Its primary secret shows it as detached.
pub(crate) fn promote(at: Timestamp, view: &dyn View, account: &AccountId, record: &SecretRecord) -> Writes {
    let mut writes = Writes::new();
    detach_primary(view, &mut writes, account, record);

    let promoted = SecretRecord { account_primary: None, changed_at: at.as_millis(), ..record.clone() };
    tables::put_secret(&mut writes, account, Some(record), &promoted);
    access_version::raise(view, &mut writes, account);
    writes
}

/// If `record` is an associated replica, makes its primary secret show it as detached.
pub(crate) fn detach_primary(view: &dyn View, writes: &mut Writes, account: &AccountId, record: &SecretRecord) {
    let arn = arn_of_record(&cluster::region(view), account, record);
    if let Some((owner, primary)) = record.account_primary.as_ref().and_then(|primary| find(view, &primary.arn))
        && let Some(replica) = primary.associated_replica().filter(|replica| replica.arn == arn.as_str())
    {
        let account_replica = Some(AccountReplica { is_detached: true, ..replica.clone() });
        tables::put_secret(writes, &owner, Some(&primary), &SecretRecord { account_replica, ..primary.clone() });
    }
}
