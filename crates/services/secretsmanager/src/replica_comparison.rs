//! Compares secrets with their replicas after a fork of either Region.
//!
//! A primary secret sends its state again. A replica that is behind takes it, and one that is ahead or missing becomes `Failed`
//! (see [`crate::replica_divergence`]). A replica reports itself, because its primary secret may not list it.

use crate::tables::state::{Replica, ReportSecretReplicaCommand, ReportSecretReplicaReply, SynchronizeSecretCommand};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager};
use async_trait::async_trait;
use operation::replicated::{Agreement, Replicated, Shared, comparison_rows};
use operation::{Fault, Region, ServiceError as _, apply_in};
use state_machine::{
    AccountId, Applied, Command, Refusal, Timestamp, Unavailable, View, Writes, cluster, feature_level, get_message,
    kind,
};
use std::sync::Arc;

const UNLINKED: &str = "Replication failed: The replica gets no updates, because a Region has lost writes. In the primary \
                        Region, ReplicateSecretToRegions links it again, and RemoveRegionsFromReplication deletes it.";
const ORPHANED: &str = "The primary secret does not exist. Merge the lost writes there, or promote this replica by \
                        StopReplicationToReplica.";
pub(crate) const REJECTED: &str = "Replication failed: The replica's Region has removed this Region. An operator takes it \
                                   back there by `lockstep operator region merge`.";

/// One field of `node`'s `RegionComparison`.
#[derive(Clone, PartialEq, prost::Message)]
struct Rejection {
    #[prost(bool, tag = "9")]
    is_rejected: bool,
}

/// True if a Region has removed this one. Its replicas get no updates, and may have been promoted.
pub(crate) fn is_rejected_by(view: &dyn View, region: &str) -> bool {
    get_message::<Rejection>(view, comparison_rows().text(region).as_bytes()).is_some_and(|last| last.is_rejected)
}

#[async_trait]
impl Replicated for SecretsManager {
    fn kind(&self) -> &'static str {
        "secret"
    }

    fn shared_with(&self, view: &dyn View, region: &Region) -> Vec<Shared> {
        let is_shared = |record: &SecretRecord| follows(record, region) || replica_in(record, region).is_some();
        let shared = tables::all_secrets(view).filter(|(_, record)| is_shared(record));
        shared.map(|(account, record)| Shared { account, name: record.name }).collect()
    }

    async fn compare(&self, region: &Region, secret: &Shared) -> Result<Agreement, Fault> {
        let record = tables::secret(&*self.host.read().await?, &secret.account, &secret.name).unwrap_or_default();
        if follows(&record, region) {
            return Ok(self.report_replica(region, &secret.account, record).await?);
        }
        let Some(replica) = replica_in(&record, region) else { return Ok(Agreement::Agrees) };
        Ok(self.confirm_replica(&secret.account, &record, replica).await?)
    }

    async fn give_up(&self, region: &Region, secret: &Shared) -> Result<&'static str, Fault> {
        let record = tables::secret(&*self.host.read().await?, &secret.account, &secret.name).unwrap_or_default();
        let Some(replica) = replica_in(&record, region) else {
            return Ok("gets no more updates: StopReplicationToReplica promotes it");
        };
        // A removed Region counts as disabled, so the update fails for good.
        self.confirm_replica(&secret.account, &record, replica).await?;
        Ok("its replica has failed: RemoveRegionsFromReplication takes it off the list")
    }
}

impl SecretsManager {
    /// Sends the secret to a replica, whatever that has confirmed before, and records the result.
    pub(crate) async fn confirm_replica(
        &self,
        account: &AccountId,
        record: &SecretRecord,
        replica: &Replica,
    ) -> Result<Agreement, SecretsError> {
        let agreement = |failure: &str| match failure {
            "" => Agreement::Agrees,
            failure => Agreement::Differs(failure.to_owned()),
        };
        // Only a caller's request creates or links a replica.
        if !replica.created || replica.is_unlinked {
            return Ok(agreement(&replica.failure));
        }

        let region = cluster::region(&*self.host.replica.local());
        let result = self.update_replica(&region, account, record, replica).await?;
        let agreement = agreement(&result.failure);
        if result.gone || result.failure != replica.failure || result.kms_key_id != replica.kms_key_id {
            let command = SynchronizeSecretCommand {
                account: account.to_string(),
                name: record.name.clone(),
                suffix: record.suffix.clone(),
                revision: result.revision,
                synchronized: vec![result],
            };
            self.host.propose_without_call::<_, SecretsError>(command).await?;
        }
        Ok(agreement)
    }

    async fn report_replica(
        &self,
        primary_region: &Region,
        account: &AccountId,
        replica: SecretRecord,
    ) -> Result<Agreement, SecretsError> {
        let report = ReportSecretReplicaCommand {
            account: account.to_string(),
            name: replica.name,
            suffix: replica.suffix,
            region: cluster::region(&*self.host.replica.local()).to_string(),
            since: replica.origin.unwrap_or_default().since,
            kms_key_id: replica.kms_key_id,
        };
        let response = apply_in(&*self.regions, primary_region, &report).await.map_err(|_| Unavailable::NotReady)?;
        Ok(match response.map_err(|refusal| SecretsError::of_refusal(&refusal))?.outcome {
            ReportSecretReplicaReply { has_primary: false, .. } => Agreement::Differs(ORPHANED.to_owned()),
            ReportSecretReplicaReply { is_linked: false, .. } => Agreement::Differs(UNLINKED.to_owned()),
            _ => Agreement::Agrees,
        })
    }

    /// Checks the report of a replica's Region.
    pub(crate) async fn accept_report(
        self: Arc<Self>,
        command: ReportSecretReplicaCommand,
    ) -> Result<ReportSecretReplicaCommand, Fault> {
        let here = cluster::region(&*self.host.replica.local());
        let is_from_elsewhere = command.region.parse::<Region>().is_ok_and(|region| region != here);
        if !is_from_elsewhere || command.account.parse::<AccountId>().is_err() {
            return Err(Fault::validation("The command is not about a replica in another Region."));
        }
        Ok(command)
    }
}

/// True for the replica of a secret in `region`.
fn follows(record: &SecretRecord, region: &Region) -> bool {
    record.is_replica() && record.primary_region() == Some(region.as_str())
}

fn replica_in<'a>(record: &'a SecretRecord, region: &Region) -> Option<&'a Replica> {
    record.replicas().iter().find(|replica| replica.region == region.as_str())
}

impl Command for ReportSecretReplicaCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 40;
    const LEVEL: u32 = feature_level::COMPARED_REGIONS;
    type Reply = ReportSecretReplicaReply;

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<ReportSecretReplicaReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        let record = tables::same_secret(view, &account, &self.name, &self.suffix).ok();
        let Some(record) = record.filter(|record| !record.is_replica()) else {
            return Ok(Applied { writes, reply: ReportSecretReplicaReply::default() });
        };

        let listed = record.replicas().iter().find(|replica| replica.region == self.region);
        let is_linked = listed.is_some_and(|replica| replica.since == self.since && !replica.is_unlinked);
        // The owner must see the replica, and DestroySecretVersion must count it. It gets no values, because the owner may have
        // removed it, and because no Region may fetch a secret by naming it.
        if listed.is_none_or(|replica| replica.since < self.since) {
            let mut changed = record.clone();
            let replication = changed.replication.get_or_insert_default();
            replication.region = cluster::region(view).to_string();
            replication.replicas.retain(|replica| replica.region != self.region);
            replication.replicas.push(Replica {
                region: self.region,
                kms_key_id: self.kms_key_id,
                since: self.since,
                failure: UNLINKED.to_owned(),
                created: true,
                is_unlinked: true,
                ..Replica::default()
            });
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
        }
        Ok(Applied { writes, reply: ReportSecretReplicaReply { has_primary: true, is_linked } })
    }
}
