//! ReplicateSecretToRegions: adds replicas of a secret in other Regions, or retries failed ones.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_ReplicateSecretToRegions.html>. The command adds
//! the replicas to the secret's record. [`crate::synchronization`] creates them.

use crate::decrypt_permit::{ANY_VERSION, READ};
use crate::secret_id::SecretId;
use crate::secret_value::{account_of, is_default_key};
use crate::service::{Changed, Permitted};
use crate::stages::CURRENT;
use crate::tables::SecretRecord;
use crate::tables::state::{ReplicateSecretCommand, Replication, ReplicationReply};
use crate::{SecretsError, SecretsManager, replication, tables};
use operation::{Call, Conditions, one};
use proto::secretsmanager::v1::{
    GetSecretValueRequest, ReplicateSecretToRegionsRequest, ReplicateSecretToRegionsResponse,
};
use state_machine::{AccountId, Applied, Arn, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: ReplicateSecretToRegionsRequest,
) -> Result<ReplicateSecretToRegionsResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let replication = replication::parse(request.add_replica_regions, request.force_overwrite_replica_secret, &call)?;

    let find = |view: &dyn View| {
        let conditions = |key: &str| condition(replication.as_ref(), key);
        secrets.permitted(view, &call, ACTION, &id, Conditions::of(&conditions))?.changeable()
    };
    let command = |secret| command(&secrets, &call, &id, replication.clone(), secret);
    let Changed { arn, reply, .. } = secrets.change_with_async_command(&call, find, command).await?;

    let replication_status = replication::statuses(&*secrets.host.replica.local(), reply.replication.as_ref());
    Ok(ReplicateSecretToRegionsResponse { arn: Some(arn), replication_status })
}

/// The command, if the caller may read the secret.
async fn command(
    secrets: &SecretsManager,
    call: &Call,
    id: &SecretId,
    replication: Option<Replication>,
    found: Permitted,
) -> Result<(ReplicateSecretCommand, Permitted), SecretsError> {
    let view = secrets.host.read().await?;
    // If the secret was deleted meanwhile, apply does not find it, and the request starts over.
    if let Ok(present) = tables::same_secret(&*view, id.account(), &found.record.name, &found.record.suffix) {
        secrets.check_readable(&*view, call, &found.arn, &present).await?;
        secrets.read_for_copy(&*view, call, &found.arn, &present)?;
    }

    let with_requester = |new| secrets.with_requester(&*view, call, (id.account(), &found.record), new);
    let replication = replication.map(with_requester).transpose()?;
    let name = found.record.name.clone();
    let suffix = found.record.suffix.clone();
    Ok((ReplicateSecretCommand { account: id.account().to_string(), name, suffix, replication }, found))
}

/// The action that CreateSecret also needs if it adds replicas.
pub(crate) const ACTION: &str = "secretsmanager:ReplicateSecretToRegions";

/// The condition keys of new replicas.
pub(crate) fn condition(replication: Option<&Replication>, key: &str) -> Option<Vec<String>> {
    let replicas = &replication?.replicas;
    match key {
        "secretsmanager:AddReplicaRegions" => Some(replicas.iter().map(|replica| replica.region.clone()).collect()),
        "secretsmanager:ForceOverwriteReplicaSecret" => one(replicas.iter().any(|replica| replica.overwrite)),
        _ => None,
    }
}

impl SecretsManager {
    /// Authorizes a copy of all versions as GetSecretValue, and records it so.
    pub(crate) fn read_for_copy(
        &self,
        view: &dyn View,
        call: &Call,
        arn: &Arn,
        record: &SecretRecord,
    ) -> Result<(), SecretsError> {
        // The caller is authorized as for a direct call. The shared `details` carry the secret into the inner record.
        let recorded = call.through("secretsmanager", 0);
        let reading = Call { details: recorded.details.clone(), ..call.clone() };
        self.check_record(view, &reading, READ, (&account_of(arn), record), ANY_VERSION)?;

        let request = GetSecretValueRequest { secret_id: Some(arn.to_string()), ..GetSecretValueRequest::default() };
        self.record(&recorded, "GetSecretValue", &request, None)
    }

    /// Rejects a caller who may not decrypt every version, or those that the secret's key will encrypt. The service
    /// would copy them under a key of this caller's choice. A version without a label counts, because it can get one.
    pub(crate) async fn check_readable(
        &self,
        view: &dyn View,
        call: &Call,
        arn: &Arn,
        record: &SecretRecord,
    ) -> Result<(), SecretsError> {
        let versions: Vec<_> = record.versions.iter().filter(|version| !version.lacks_value).collect();
        for version in &versions {
            let must_decrypt = !record.is_replica() && version.stages.iter().any(|stage| stage == CURRENT);
            match self.probe_version(view, call, arn, &record.name, version).await {
                // KMS has permitted the call, but the key is disabled or deleted.
                Err(SecretsError::NotDecrypted { store_failed: false, .. }) if !must_decrypt => {}
                probed => probed?,
            }
        }

        // Without a version to probe, a customer managed key is probed itself. Only a denial rejects the caller.
        if !versions.is_empty() || is_default_key(&record.kms_key_id, call, &account_of(arn)) {
            return Ok(());
        }
        match self.probe_key(view, call, arn, &record.kms_key_id).await {
            Err(denied @ SecretsError::Denied(_)) => Err(denied),
            _ => Ok(()),
        }
    }
}

impl Command for ReplicateSecretCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 15;
    type Reply = ReplicationReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ReplicationReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::changeable_secret(view, &account, &self.name, &self.suffix)?;
        let mut changed = record.clone();
        let mut writes = Writes::new();
        replication::add(at, &mut changed, self.replication.unwrap_or_default());
        if changed != record {
            changed.changed_at = at.as_millis();
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
        }
        Ok(Applied { writes, reply: ReplicationReply { replication: changed.replication } })
    }
}
