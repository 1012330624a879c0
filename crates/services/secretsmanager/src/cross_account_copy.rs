//! Copies the changes of a secret to its replica in another account.
//!
//! A change raises the revision of the link. While the replica lacks it, the due queue holds [`CopyToAccountCommand`]. Its preparation
//! encrypts the missing values under the replica's key, and its apply writes both secrets. The call that made the change takes the same
//! steps, so that the replica has the change before the response.

use crate::cross_account_replica::{self, ACCEPT, shares_organization};
use crate::decrypt_permit::{ANY_VERSION, DecryptPermit, READ};
use crate::limits::{COPIES_PER_CALL, REPLICA_VALUES_BYTES_MAX};
use crate::secret_id::arn_of_record;
use crate::secret_replica::UpdatedReplica;
use crate::synchronization::{FAILED, in_other_region, lasting_failure};
use crate::tables::state::{AccountReplica, CopiedValues, CopyToAccountCommand, NewVersion, Version};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager};
use access::{Caller, Denied};
use operation::{Call, Conditions, Fault};
use prost::Message as _;
use state_machine::{
    AccountId, Applied, Arn, Command, Partition, Refusal, Timestamp, View, Writes, cluster, due, feature_level, kind,
};
use std::borrow::Cow;
use std::sync::Arc;

/// The principal in the trust policy of a replication role.
pub(crate) const SERVICE: &str = "secretsmanager.amazonaws.com";
/// The name of that role's session.
const SESSION: &str = "SecretsManagerReplication";

/// A secret and its account.
pub(crate) type AccountAndSecret<'a> = (&'a AccountId, &'a SecretRecord);

/// The record, with a new revision if its replica needs the changes since `previous`.
pub(crate) fn revised<'a>(previous: Option<&SecretRecord>, record: &'a SecretRecord) -> Cow<'a, SecretRecord> {
    let shared = |record: &SecretRecord| copied(record, &SecretRecord::default());
    let Some(replica) = record.associated_replica() else { return Cow::Borrowed(record) };
    if previous.is_none_or(|previous| shared(previous) == shared(record)) {
        return Cow::Borrowed(record);
    }
    let revision = record.changed_at.max(replica.revision + 1);
    Cow::Owned(SecretRecord { account_replica: Some(AccountReplica { revision, ..replica.clone() }), ..record.clone() })
}

/// The record of `replica`, with the versions, description and type of its `primary` secret.
fn copied(primary: &SecretRecord, replica: &SecretRecord) -> SecretRecord {
    let version = |version: &Version| Version { kms_key_id: String::new(), accessed_on: 0, ..version.clone() };
    SecretRecord {
        versions: primary.versions.iter().map(version).collect(),
        destroyed_versions: primary.destroyed_versions.clone(),
        description: primary.description.clone(),
        partner: primary.partner.clone(),
        ..replica.clone()
    }
}

/// Replaces the due command of the `previous` record with that of the new one.
pub(crate) fn reschedule(
    writes: &mut Writes,
    account: &AccountId,
    previous: Option<&SecretRecord>,
    record: &SecretRecord,
) {
    let old_command = previous.and_then(|previous| pending_copy_command(account, previous));
    let new_command = pending_copy_command(account, record);
    due::replace(writes, old_command, new_command, |command| command.revision);
}

/// The command that updates the replica of a secret, if it is outdated.
fn pending_copy_command(account: &AccountId, record: &SecretRecord) -> Option<CopyToAccountCommand> {
    let revision = record.associated_replica().filter(|replica| replica.copied < replica.revision)?.revision;
    let account = account.to_string();
    let name = record.name.clone();
    let suffix = record.suffix.clone();
    Some(CopyToAccountCommand { account, name, suffix, revision, values: None })
}

impl SecretsManager {
    /// Updates the replica of a secret within the call that changed it. After a failure, the due queue continues.
    pub(crate) async fn copy_now(&self, account: &AccountId, name: &str) {
        for _ in 0..COPIES_PER_CALL {
            if self.copy_once(account, name).await != Ok(true) {
                return;
            }
        }
    }

    /// Returns false if the replica was up to date.
    async fn copy_once(&self, account: &AccountId, name: &str) -> Result<bool, SecretsError> {
        let record = tables::secret(&*self.host.read().await?, account, name);
        let Some(command) = record.and_then(|record| pending_copy_command(account, &record)) else { return Ok(false) };
        let command = self.with_values(command).await?;
        self.host.propose_without_call::<_, SecretsError>(command).await.map(|()| true)
    }

    /// Completes the due command.
    pub(crate) async fn copy_to_account(
        self: Arc<Self>,
        command: CopyToAccountCommand,
    ) -> Result<CopyToAccountCommand, Fault> {
        // No other Region is involved. The error is marked so that the due queue continues with other commands.
        self.with_values(command).await.map_err(in_other_region)
    }

    /// Adds the values that the replica lacks, or the reason why it cannot get them. The replica's account gets an audit record.
    async fn with_values(&self, command: CopyToAccountCommand) -> Result<CopyToAccountCommand, SecretsError> {
        let view = self.host.read().await?;
        if let Some(account) = command.inactive_account(&*view) {
            return Err(Denied::Suspended { account: account.to_string() }.into());
        }
        let Some(LinkedSecrets { account, primary, link, replica_account, replica }) = command.linked_secrets(&*view)
        else {
            return Ok(command);
        };

        let region = cluster::region(&*view);
        let kms_key_id = replica.kms_key_id.clone();
        let primary_arn = arn_of_record(&region, &account, &primary);
        let sealed = if link.is_within_organization && !shares_organization(&*view, primary_arn.as_str(), &link.arn) {
            let text = "The replica's account is no longer in your organization.".to_owned();
            Err(Denied::Reworded { text, message: None }.into())
        } else {
            self.missing_values(&*view, (&account, &primary), &link.role_arn, (&replica_account, &replica)).await
        };
        // A lasting failure becomes the replica's status. A transient one is returned, and the copy is retried.
        let values = match sealed.clone() {
            Ok(versions) => CopiedValues { versions, kms_key_id, failure: String::new() },
            Err(error @ SecretsError::Denied(Denied::Suspended { .. })) => return Err(error),
            Err(error @ SecretsError::Denied(_)) => {
                CopiedValues { versions: Vec::new(), kms_key_id, failure: format!("{FAILED}{error}") }
            }
            Err(error) => CopiedValues { versions: Vec::new(), kms_key_id, failure: lasting_failure(error)? },
        };

        let arn = arn_of_record(&region, &replica_account, &replica);
        let fault = sealed.err().map(Fault::from);
        let name = if fault.is_some() { "ReplicationFailed" } else { "ReplicationSucceeded" };
        let at = self.service_call(&*view, &arn, primary.changed_at).received_at;
        self.record_event(&region, at, name, &arn, fault.as_ref())?;
        Ok(CopyToAccountCommand { values: Some(values), ..command })
    }

    /// The values that the replica lacks, under its key: at least one, and as many as fit into a command.
    async fn missing_values(
        &self,
        view: &dyn View,
        (account, primary): AccountAndSecret<'_>,
        role_arn: &str,
        (replica_account, replica): AccountAndSecret<'_>,
    ) -> Result<Vec<NewVersion>, SecretsError> {
        let call = self.copying_call(view, (account, primary), role_arn, (replica_account, replica))?;
        let arn = arn_of_record(&call.region, replica_account, replica);

        let mut versions = Vec::new();
        let mut bytes = 0;
        let update = UpdatedReplica::new(Timestamp::default(), Some(replica), copied(primary, replica), &[]);
        for version_id in update.missing {
            let permit = DecryptPermit::for_replicas(&call.region, account, primary, &version_id);
            let value = self.read_version(view, &call, &permit.ok_or(SecretsError::Contended)?).await?;
            let version = self.seal_for_account(view, &call, &arn, &version_id, &replica.kms_key_id, &value).await?;
            bytes += version.encoded_len();
            if bytes > REPLICA_VALUES_BYTES_MAX && !versions.is_empty() {
                break;
            }
            versions.push(version);
        }
        Ok(versions)
    }

    /// Authorizes the copy to a replica, and returns the call that makes it. The caller is the role `role_arn` or, if
    /// that is empty, this service with the rights of the primary secret's account.
    pub(crate) fn copying_call(
        &self,
        view: &dyn View,
        (account, primary): AccountAndSecret<'_>,
        role_arn: &str,
        replica: AccountAndSecret<'_>,
    ) -> Result<Call, SecretsError> {
        let mut call =
            self.service_call(view, &arn_of_record(&cluster::region(view), account, primary), primary.changed_at);
        if !role_arn.is_empty() {
            call.caller = Arc::new(self.assume_role(view, &call, role_arn)?);
            self.check_record(view, &call, READ, (account, primary), ANY_VERSION)?;
        }
        self.check_record(view, &call, ACCEPT, replica, Conditions::NONE)?;
        Ok(call)
    }

    /// A session of a role of the account, if its trust policy allows this service.
    fn assume_role(&self, view: &dyn View, service_call: &Call, role_arn: &str) -> Result<Caller, Denied> {
        let authority = &self.host.authority;
        let account = service_call.caller.account.clone();
        let conditions =
            |key: &str| if key.starts_with("aws:Source") { service_call.condition(view, key) } else { None };
        let role = role_arn
            .parse()
            .ok()
            .filter(|role: &Arn| authority.trusts(view, role, SERVICE, Conditions::of(&conditions)));
        let untrusted =
            || Denied::Reworded { text: format!("{SERVICE} cannot assume the role {role_arn}."), message: None };
        let partition = Partition::of(&service_call.region);
        role.and_then(|role| authority.role_caller(view, &role, account, &partition, SESSION)).ok_or_else(untrusted)
    }
}

/// The two secrets of an association.
struct LinkedSecrets {
    account: AccountId,
    primary: SecretRecord,
    link: AccountReplica,
    /// The replica's account.
    replica_account: AccountId,
    replica: SecretRecord,
}

impl CopyToAccountCommand {
    /// The account of either secret, if it is not active.
    fn inactive_account(&self, view: &dyn View) -> Option<AccountId> {
        let linked = self.linked_secrets(view)?;
        let is_inactive = |account: &AccountId| !state_machine::account::is_active(view, account.as_str());
        [linked.account, linked.replica_account].into_iter().find(is_inactive)
    }

    /// `None` if the replica has this revision, if there is a later one, or if the association has ended.
    fn linked_secrets(&self, view: &dyn View) -> Option<LinkedSecrets> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let primary = tables::same_secret(view, &account, &self.name, &self.suffix).ok()?;
        let link = primary
            .associated_replica()
            .filter(|link| link.revision == self.revision && link.copied < link.revision)?;
        let (replica_account, replica) = cross_account_replica::find(view, &link.arn)?;
        Some(LinkedSecrets { account, link: link.clone(), primary, replica_account, replica })
    }
}

impl Command for CopyToAccountCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 24;
    const LEVEL: u32 = feature_level::CROSS_ACCOUNT_REPLICAS;
    type Reply = ();

    /// The command stays due until the replica has all values, or the copy has failed.
    fn apply(mut self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let values = self.values.take();
        let mut writes = Writes::new();
        let Some(LinkedSecrets { account, primary, link, replica_account, replica }) = self.linked_secrets(view) else {
            due::cancel(&mut writes, Timestamp::from_millis(self.revision), &self);
            return Ok(writes.into());
        };

        // If the replica's key has changed since the values were sealed, the command stays due and is prepared again.
        let Some(values) = values.filter(|values| values.kms_key_id == replica.kms_key_id) else {
            return Ok(writes.into());
        };

        if values.failure.is_empty() {
            let wanted = SecretRecord { changed_at: at.as_millis(), ..copied(&primary, &replica) };
            let updated = UpdatedReplica::new(at, Some(&replica), wanted, &values.versions);
            let is_complete = updated.missing.is_empty();
            updated.put(view, &mut writes, &replica_account, Some(&replica), values.versions);
            if !is_complete {
                return Ok(writes.into());
            }
        }

        let account_replica = Some(AccountReplica { copied: self.revision, failure: values.failure, ..link });
        tables::put_secret(&mut writes, &account, Some(&primary), &SecretRecord { account_replica, ..primary.clone() });
        Ok(writes.into())
    }
}
